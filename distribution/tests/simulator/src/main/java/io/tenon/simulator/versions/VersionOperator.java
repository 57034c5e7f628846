package io.tenon.simulator.versions;

import io.tenon.api.CallContext;
import io.tenon.api.Reply;
import io.tenon.api.cluster.ClusterMember;
import io.tenon.api.cluster.MemberJson;
import io.tenon.api.consensus.ConfChange;
import io.tenon.simulator.check.Violation;
import io.tenon.simulator.member.SimulatedMember;
import io.tenon.simulator.member.SimulatedProcess;
import io.tenon.simulator.versions.Server.Kind;
import io.tenon.simulator.world.RandomStream;
import io.tenon.wire.etcdserverpb.AuthStatusRequest;
import io.tenon.wire.etcdserverpb.DowngradeRequest;
import io.tenon.wire.etcdserverpb.DowngradeRequest.DowngradeAction;
import io.tenon.wire.etcdserverpb.InternalRaftRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;

/**
 * Upgrades and downgrades a cluster, member by member in a random order. The operator keeps etcd's rules among the members of etcd, and may forget those of
 * Tenon, as the operator of a cluster with one learner does.
 */
public final class VersionOperator {
    private static final long SECOND = 1_000_000_000L;
    private static final int OLDEST = 4;
    private static final int OLDEST_OF_TENON = 5;
    private static final int NEWEST = 8;

    private final VersionedCluster cluster;
    private final RandomStream random;
    /** The version of the members of etcd between two rounds. */
    private int level;
    private int highestLevel;
    private boolean added;

    public VersionOperator(VersionedCluster cluster, RandomStream random) {
        this.cluster = cluster;
        this.random = random;
        level = OLDEST + random.below(NEWEST - OLDEST + 1);
        highestLevel = level;
    }

    /** Founds the cluster, runs some rounds, and requires that all members end with one version. */
    public void run() {
        found();
        for (int rounds = (int) random.between(1, 4); rounds > 0; rounds--) {
            if (level == NEWEST || (level > OLDEST_OF_TENON && random.happens(0.4))) {
                downgrade();
            } else {
                upgrade();
            }
        }
        align();
    }

    /** The first member is of etcd and the second of Tenon. */
    private void found() {
        List<SimulatedMember> founders = cluster.members().all();
        for (SimulatedMember member : founders) {
            int number = cluster.servers().size();
            Kind kind = number == 0 || (number > 1 && random.happens(0.5)) ? Kind.ETCD : random.happens(0.3) ? Kind.TENON_WITH_FLAG : Kind.TENON;
            Server.of(member, kind, kind == Kind.ETCD ? level : OLDEST_OF_TENON, cluster);
        }
        for (Server server : cluster.servers()) {
            // A founder of 3.4 has to be there: Tenon takes a member that it has never heard of for a newer one.
            boolean late = level > OLDEST && random.happens(0.3);
            cluster.context().schedule().after(late ? random.between(0, 4 * SECOND) : 0, server.member()::start);
        }
        cluster.awaitHealth();
    }

    private void upgrade() {
        if (level == OLDEST_OF_TENON && highestLevel == level) {
            cluster.await("no member can go back to 3.4", () -> cluster.hasVersion(level));
        }
        level++;
        highestLevel = Math.max(highestLevel, level);
        List<Server> moving = new ArrayList<>(cluster.of(Kind.ETCD));
        cluster.of(Kind.TENON_WITH_FLAG).stream().filter(server -> random.happens(0.5)).forEach(moving::add);
        roll(moving, level);
        if (random.happens(0.5)) {
            requireFollowedOrReported();
        }
    }

    private void downgrade() {
        align();
        int target = level - 1;
        callDowngrade(DowngradeAction.ENABLE, target);
        cluster.await("the cluster's version is lowered", () -> cluster.hasVersion(target));
        List<Server> moving = new ArrayList<>(cluster.of(Kind.ETCD));
        moving.addAll(cluster.of(Kind.TENON_WITH_FLAG));
        if (moving.size() > 1 && random.happens(0.25)) {
            Server first = random.of(moving);
            roll(List.of(first), target);
            // Members of etcd 3.5 and 3.7 must not meet, so the operator does not leave this member behind.
            if (cluster.of(Kind.ETCD).stream().anyMatch(server -> server.minor() == level)) {
                callDowngrade(DowngradeAction.CANCEL, target);
                roll(List.of(first), level);
                cluster.context().trace().count("downgrade cancelled");
                return;
            }
            moving.remove(first);
        }
        level = target;
        roll(moving, target);
        if (target == OLDEST_OF_TENON && cluster.of(Kind.ETCD).stream().anyMatch(server -> cluster.members().leader().equals(Optional.of(server.member())))) {
            endDowngradeEarly();
        }
        cluster.await("the downgrade has ended", () -> isAligned() && cluster.servers().stream().noneMatch(server -> server.machine().downgradeInfo().getEnabled()));
        cluster.context().trace().count("downgrade ended");
    }

    /** A real leader of etcd 3.5 ends a downgrade without waiting for the members that are still newer. It logs the same entry as a cancellation. */
    private void endDowngradeEarly() {
        // A real member that restarts during a downgrade takes its target from VERSIONS, which is not simulated. So each one has to notice the downgrade.
        cluster.await("the members of Tenon have noticed the downgrade", () -> cluster.of(Kind.TENON).stream()
                .allMatch(server -> server.minor() == level || server.machine().versionHold().isPresent()));
        if (cluster.of(Kind.TENON).stream().anyMatch(server -> server.minor() != level)) {
            callDowngrade(DowngradeAction.CANCEL, level);
            cluster.context().trace().count("downgrade ended early");
        }
    }

    /** Repeats the call until it has had its effect: it may meet the restart of a member. */
    private void callDowngrade(DowngradeAction action, int target) {
        DowngradeRequest request = DowngradeRequest.newBuilder().setAction(action).setVersion("3." + target).build();
        cluster.await("the downgrade is " + action + "D", () -> {
            cluster.awaitHealth();
            Server server = cluster.of(Kind.ETCD).getFirst();
            if (server.machine().downgradeInfo().getEnabled() == (action == DowngradeAction.ENABLE)) {
                return true;
            }
            call(server, (process, done) -> server.machine().downgrade(request, new CallContext(process.home(), ""), Reply.of(_ -> done.run(), _ -> done.run())));
            return false;
        });
    }

    private void roll(List<Server> servers, int minor) {
        List<Server> left = new ArrayList<>(servers);
        while (!left.isEmpty()) {
            disturb();
            cluster.awaitHealth();
            left.remove(random.below(left.size())).restartAs(minor);
            cluster.awaitHealth();
            cluster.context().trace().count("member restarted as 3." + minor);
        }
        disturb();
    }

    /** Something that makes Tenon log or send an entry which depends on versions. */
    private void disturb() {
        cluster.run(random.between(0, 2 * SECOND));
        cluster.awaitHealth();
        Server tenon = random.of(cluster.servers().stream().filter(server -> server.kind() != Kind.ETCD).toList());
        switch (random.below(6)) {
            case 0 -> tenon.restartAs(tenon.minor());
            case 1 -> propose(tenon, Server.v2Put(EtcdReadsAll.V2_KEY, "value"));
            case 2 -> propose(tenon, InternalRaftRequest.newBuilder().setAuthStatus(AuthStatusRequest.getDefaultInstance()).build());
            case 3 -> lead(tenon);
            case 4 -> addLearner(tenon);
            default -> { }
        }
        cluster.awaitHealth();
    }

    private void propose(Server server, InternalRaftRequest request) {
        call(server, (process, done) -> process.proposals().propose(request, Reply.of(_ -> done.run(), refusal -> {
            cluster.context().trace().count(refusal.text().contains("cannot apply") ? "request refused for a member's version" : "request failed");
            done.run();
        })));
    }

    private void lead(Server server) {
        cluster.members().leader().flatMap(SimulatedMember::process)
                .ifPresent(leader -> leader.call(() -> leader.consensus().ifPresent(now -> now.transferLeadership(server.member().id()))));
        cluster.run(SECOND);
    }

    /** A new member of etcd gets the log from its beginning. No version that the cluster has ever had may be newer than that member. */
    private void addLearner(Server tenon) {
        boolean uniform = cluster.of(Kind.ETCD).stream().allMatch(server -> server.minor() == level);
        if (added || !uniform || level < highestLevel || level == OLDEST || tenon.machine().downgradeInfo().getEnabled()) {
            return;
        }
        added = true;
        lead(tenon);
        SimulatedMember joining = cluster.members().join();
        String json = MemberJson.write(new ClusterMember(joining.id(), joining.peerUrls(), true, "", List.of()));
        cluster.await("the learner is added", () -> {
            cluster.awaitHealth();
            if (tenon.machine().members().stream().anyMatch(member -> member.id() == joining.id())) {
                return true;
            }
            call(tenon, (process, done) -> process.proposals().change(new ConfChange.Step(ConfChange.Kind.ADD_LEARNER, joining.id()), json,
                    Reply.of(_ -> done.run(), _ -> done.run())));
            return false;
        });
        Server.of(joining, Kind.ETCD, level, cluster);
        joining.start();
        cluster.context().trace().count("member of etcd added");
    }

    /** Waits for the end of the call or of the process. */
    private void call(Server server, BiConsumer<SimulatedProcess, Runnable> call) {
        SimulatedProcess process = server.member().process().orElseThrow();
        AtomicBoolean done = new AtomicBoolean();
        process.call(() -> call.accept(process, () -> done.set(true)));
        cluster.await("a call is answered", () -> done.get() || !process.isAlive());
    }

    /** Members without the flag follow unless one with the flag is behind, and such a member says that it holds the version back. */
    private void requireFollowedOrReported() {
        List<Server> behind = cluster.of(Kind.TENON_WITH_FLAG).stream().filter(server -> server.minor() < level).toList();
        if (behind.isEmpty()) {
            cluster.await("the members of Tenon have followed", this::isAligned);
            return;
        }
        cluster.await("members with the flag report it", () -> behind.stream().allMatch(server -> server.machine().versionHold().isPresent()));
        cluster.context().trace().count("version held back and reported");
    }

    private void align() {
        int minor = Math.max(level, OLDEST_OF_TENON);
        roll(cluster.of(Kind.TENON_WITH_FLAG).stream().filter(server -> server.minor() != minor).toList(), minor);
        cluster.await("all members have one version", this::isAligned);
        cluster.run(3 * SECOND);
        if (!isAligned()) {
            throw new Violation("VersionsConverge", "a member has left the version of all: " + cluster.servers());
        }
    }

    private boolean isAligned() {
        return cluster.hasVersion(level) && cluster.servers().stream().allMatch(server -> server.machine().versionHold().isEmpty()
                && server.minor() == (server.kind() == Kind.ETCD ? level : Math.max(level, OLDEST_OF_TENON)));
    }
}
