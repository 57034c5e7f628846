package io.tenon.chaos.member;

import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import io.tenon.chaos.machine.Disks;
import io.tenon.chaos.machine.PlainDisks;
import io.tenon.chaos.network.ClusterNetwork;
import io.tenon.chaos.network.ProxyNetwork;
import io.tenon.harness.ManyProcessors;
import io.tenon.harness.ServerKind;
import io.tenon.servers.ServerAddresses;
import io.tenon.wire.etcdserverpb.MemberAddRequest;
import io.tenon.wire.etcdserverpb.MemberListRequest;
import io.tenon.wire.etcdserverpb.MemberPromoteRequest;
import io.tenon.wire.etcdserverpb.MemberRemoveRequest;
import io.tenon.wire.etcdserverpb.MoveLeaderRequest;
import io.tenon.wire.etcdserverpb.RangeRequest;
import io.tenon.wire.etcdserverpb.StatusRequest;
import io.tenon.wire.etcdserverpb.StatusResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Members that form one cluster, with their disks and the network between them. One thread changes it, any may read it. All started
 * processes end when it is closed, or with the JVM.
 */
public final class ProcessCluster implements AutoCloseable {
    private static final long CALL_MILLIS = 5_000;
    private static final long ASK_MILLIS = 1_000;
    private static final long LOOK_MILLIS = 50;
    /** Timeout of operations that need every member or a leader. */
    private static final long PATIENCE_SECONDS = 90;

    private final Path folder;
    private final List<String> flags;
    private final Disks disks;
    private final ClusterNetwork network;
    private final List<MemberProcess> members = new CopyOnWriteArrayList<>();
    /** Voters that have answered and will stay: clients use these. */
    private final List<MemberProcess> inService = new CopyOnWriteArrayList<>();
    private final Thread atExit = new Thread(this::leave);
    private int named;

    /** How a member joins. */
    public enum Role {
        VOTER,
        LEARNER
    }

    /** On loopback, with folders for data. */
    public ProcessCluster(Path folder, List<String> flags) {
        this(folder, flags, new PlainDisks(PlainDisks.FirstDisk.LIKE_OTHERS), new ProxyNetwork());
    }

    /**
     * @param folder  that is empty and stays the caller's
     * @param flags   of etcd that all members get
     * @param disks   of the members; closed with the cluster
     * @param network of the members; closed with the cluster
     */
    public ProcessCluster(Path folder, List<String> flags, Disks disks, ClusterNetwork network) {
        this.folder = folder;
        this.flags = List.copyOf(flags);
        this.disks = disks;
        this.network = network;
        Runtime.getRuntime().addShutdownHook(atExit);
    }

    /** Starts these members as a new cluster and waits until all of them serve. */
    public void start(List<ServerKind> kinds) {
        start(kinds, Map.of());
    }

    /** @param environment further variables for each of these members */
    public void start(List<ServerKind> kinds, Map<String, String> environment) {
        List<MemberProcess> first = kinds.stream().map(kind -> place(kind, environment)).toList();
        for (MemberProcess member : first) {
            member.launch(flags(first, "new"));
        }
        awaitServing();
    }

    private MemberProcess place(ServerKind kind, Map<String, String> environment) {
        return place(kind, (_, addresses) -> MemberProcess.Setup.plain(kind, addresses, environment));
    }

    /**
     * Gives one more member a disk and addresses. The caller starts it. A member of Tenon gets {@link ManyProcessors} if no other member has them.
     *
     * @param setup gets the member's folder and addresses
     */
    public MemberProcess place(ServerKind kind, BiFunction<Path, ServerAddresses, MemberProcess.Setup> setup) {
        String name = "m" + ++named;
        Path home = folder.resolve(name);
        Path data = disks.make(name, home);
        ServerAddresses addresses = network.join(name);
        MemberProcess.Setup own = setup.apply(home, addresses);
        if (kind == ServerKind.TENON && members.stream().noneMatch(MemberProcess::hasManyProcessors)) {
            own = own.withManyProcessors();
        }
        MemberProcess member = new MemberProcess(name, kind, new MemberProcess.Place(home, data, network.prefix(name)), own);
        members.add(member);
        return member;
    }

    private List<String> flags(List<MemberProcess> initial, String state) {
        List<String> all = new ArrayList<>(List.of("--initial-cluster",
                initial.stream().map(member -> member.name() + "=" + member.peerUrl()).collect(Collectors.joining(",")),
                "--initial-cluster-state", state, "--initial-cluster-token", "chaos-" + folder.getFileName()));
        all.addAll(flags);
        return all;
    }

    /** Adds a member through the API of another, starts it, and waits until it serves. */
    public MemberProcess add(ServerKind kind, Role role) {
        MemberAddRequest.Builder request = MemberAddRequest.newBuilder().setIsLearner(role == Role.LEARNER);
        MemberProcess member = place(kind, Map.of());
        try {
            retried("member add", via -> via.client().call(EtcdMethod.ADD, request.clearPeerURLs().addPeerURLs(member.peerUrl()).build(), CALL_MILLIS),
                    () -> listed(member).isPresent());
        } catch (StuckException refused) {
            forget(member);
            throw refused;
        }
        learnIds();
        member.launch(flags(members.stream().filter(one -> listed(one).isPresent()).toList(), "existing"));
        awaitAnswer(member);
        return member;
    }

    /** Makes a learner a voter, when it has caught up. */
    public void promote(MemberProcess member) {
        long id = id(member);
        retried("promotion", via -> via.client().call(EtcdMethod.PROMOTE, MemberPromoteRequest.newBuilder().setID(id).build(), CALL_MILLIS),
                () -> listed(member).filter(one -> !one.getIsLearner()).isPresent());
        awaitServing();
    }

    /** Removes a member through the API of another and ends its process. */
    public void remove(MemberProcess member) {
        long id = id(member);
        inService.remove(member);
        retried("member remove", via -> {
            if (via != member) {
                via.client().call(EtcdMethod.REMOVE, MemberRemoveRequest.newBuilder().setID(id).build(), CALL_MILLIS);
            }
        }, () -> memberList().stream().noneMatch(one -> one.getID() == id));
        member.terminate();
        forget(member);
    }

    private void forget(MemberProcess member) {
        members.remove(member);
        inService.remove(member);
        member.close();
        network.leave(member.name());
        disks.release(member.name());
    }

    /** Tries through one running member after the other until the effect is visible: a failed attempt may have had it. */
    private void retried(String what, Consumer<MemberProcess> attempt, BooleanSupplier done) {
        long until = System.nanoTime() + TimeUnit.SECONDS.toNanos(PATIENCE_SECONDS);
        String last = "";
        while (System.nanoTime() - until < 0) {
            for (MemberProcess via : running()) {
                try {
                    attempt.accept(via);
                } catch (StatusRuntimeException refused) {
                    last = via.name() + ": " + refused.getMessage();
                }
                try {
                    if (done.getAsBoolean()) {
                        return;
                    }
                } catch (StatusRuntimeException unknown) {
                    last = last + "; " + unknown.getMessage();
                }
            }
            pause(LOOK_MILLIS * 4);
        }
        throw new StuckException(what + " not within " + PATIENCE_SECONDS + " s: " + last);
    }

    /** Moves the leadership here and waits until it is. */
    public void lead(MemberProcess member) {
        long id = id(member);
        retried("moving the leader to " + member.name(), via -> {
            if (leader().filter(via::equals).isPresent() && via != member) {
                via.client().call(EtcdMethod.MOVE_LEADER, MoveLeaderRequest.newBuilder().setTargetID(id).build(), CALL_MILLIS);
            }
        }, () -> leader().filter(member::equals).isPresent());
    }

    /** The running member that reports itself as leader, in the highest term. */
    public Optional<MemberProcess> leader() {
        Map<MemberProcess, StatusResponse> leaders = new LinkedHashMap<>();
        for (MemberProcess member : running()) {
            status(member).filter(status -> status.getLeader() == status.getHeader().getMemberId())
                    .ifPresent(status -> leaders.put(member, status));
        }
        return leaders.entrySet().stream().max(Map.Entry.comparingByValue((one, other) -> Long.compare(one.getRaftTerm(), other.getRaftTerm())))
                .map(Map.Entry::getKey);
    }

    /** The status of a member, if it answers soon. */
    public Optional<StatusResponse> status(MemberProcess member) {
        try {
            return Optional.of(member.client().call(EtcdMethod.STATUS, StatusRequest.getDefaultInstance(), ASK_MILLIS));
        } catch (StatusRuntimeException silent) {
            return Optional.empty();
        }
    }

    private Optional<io.tenon.wire.etcdserverpb.Member> listed(MemberProcess member) {
        return memberList().stream().filter(one -> one.getPeerURLsList().contains(member.peerUrl())).findFirst();
    }

    /** The members as the cluster has agreed on them. */
    public List<io.tenon.wire.etcdserverpb.Member> memberList() {
        StatusRuntimeException last = io.grpc.Status.UNAVAILABLE.withDescription("no member runs").asRuntimeException();
        for (MemberProcess member : running()) {
            try {
                return member.client().call(EtcdMethod.MEMBERS, MemberListRequest.newBuilder().setLinearizable(true).build(), ASK_MILLIS).getMembersList();
            } catch (StatusRuntimeException next) {
                last = next;
            }
        }
        throw last;
    }

    /** Its id in the cluster. */
    public long id(MemberProcess member) {
        long[] id = new long[1];
        await("the id of " + member.name(), () -> {
            id[0] = listed(member).map(io.tenon.wire.etcdserverpb.Member::getID).orElse(0L);
            return id[0] != 0;
        });
        return id[0];
    }

    /** Tells the network the ids of the members. */
    private void learnIds() {
        await("the ids of the members", () -> {
            for (io.tenon.wire.etcdserverpb.Member listed : memberList()) {
                members.stream().filter(one -> listed.getPeerURLsList().contains(one.peerUrl()))
                        .forEach(one -> network.know(listed.getID(), one.name()));
            }
            return true;
        });
    }

    /** Heals the network, restores all disks, resumes and starts every member, and waits until each answers linearizable reads. */
    public void recover() {
        network.heal();
        disks.restore();
        for (MemberProcess member : members) {
            member.resume();
            if (!member.isAlive()) {
                member.launch();
            }
        }
        awaitServing();
    }

    /** Waits until every member answers a linearizable read. */
    public void awaitServing() {
        members.forEach(this::awaitAnswer);
        learnIds();
    }

    /** Waits until the member answers linearizable reads; a learner, which refuses them, until it knows a leader. */
    public void awaitAnswer(MemberProcess member) {
        await(member.name() + " to serve; see " + member.logFile(), () -> {
            if (!member.isAlive()) {
                throw new StuckException(member.name() + " has ended; see " + member.logFile());
            }
            member.client().connectNow();
            Optional<StatusResponse> status = status(member);
            if (status.isPresent() && status.get().getIsLearner()) {
                return status.get().getLeader() != 0;
            }
            member.client().call(EtcdMethod.RANGE, RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("ready")).build(), ASK_MILLIS);
            if (!inService.contains(member)) {
                inService.add(member);
            }
            return status.isPresent();
        });
    }

    /** Waits for a condition; one that fails with a status does not hold. */
    public static void await(String what, BooleanSupplier condition) {
        long until = System.nanoTime() + TimeUnit.SECONDS.toNanos(PATIENCE_SECONDS);
        String last = "";
        while (System.nanoTime() - until < 0) {
            try {
                if (condition.getAsBoolean()) {
                    return;
                }
            } catch (StatusRuntimeException notYet) {
                last = ": " + notYet.getMessage();
            }
            pause(LOOK_MILLIS);
        }
        throw new StuckException("waited " + PATIENCE_SECONDS + " s for " + what + last);
    }

    static void pause(long millis) {
        try {
            TimeUnit.MILLISECONDS.sleep(millis);
        } catch (InterruptedException stop) {
            Thread.currentThread().interrupt();
            throw new StuckException("interrupted");
        }
    }

    public List<MemberProcess> members() {
        return List.copyOf(members);
    }

    /** The members that clients may use, running or not: voters that have served, until they are about to be removed. */
    public List<MemberProcess> inService() {
        return List.copyOf(inService);
    }

    /** The client of any member in service, whether it runs or not. */
    public MemberClient anyClient(SplittableRandom random) {
        List<MemberProcess> now = inService();
        return now.get(random.nextInt(now.size())).client();
    }

    /** Those whose process runs and is not paused. */
    public List<MemberProcess> running() {
        return members.stream().filter(member -> member.isAlive() && !member.isPaused()).toList();
    }

    public ClusterNetwork network() {
        return network;
    }

    public Disks disks() {
        return disks;
    }

    @Override
    public void close() {
        disks.letGo();
        List.copyOf(members).forEach(this::forget);
        network.close();
        disks.close();
        Runtime.getRuntime().removeShutdownHook(atExit);
    }

    /** Called at the end of the JVM, while the owner of this may still use it. */
    private void leave() {
        disks.letGo();
        members().forEach(MemberProcess::kill);
        disks.close();
    }

    /** A cluster did not reach an expected state in time. */
    public static final class StuckException extends RuntimeException {
        private static final long serialVersionUID = 1;

        public StuckException(String message) {
            super(message);
        }
    }
}
