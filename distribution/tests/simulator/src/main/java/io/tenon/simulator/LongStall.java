package io.tenon.simulator;

import io.tenon.api.consensus.ConsensusStatus;
import io.tenon.api.loop.LoopRole;
import io.tenon.simulator.check.Violation;
import io.tenon.simulator.member.ReplaceableBundle;
import io.tenon.simulator.member.SimulatedMember;
import io.tenon.simulator.member.SimulatedMembers;
import io.tenon.simulator.member.SimulatedProcess;
import io.tenon.simulator.member.SimulationContext;
import io.tenon.simulator.world.RandomStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The last phase of the seeds that end in 6: one part of the leader, and often of other members, stalls for longer than {@link ServiceResumes} waits.
 * The stalls of {@link FaultInjector} are too short for that. Near the end, leadership has to be with a healthy member if these are a quorum, and stay
 * there when an operator moves it to a stalled one. If all members are stalled, the cluster has to keep one leader. Source: ADR 55.
 */
final class LongStall {
    private static final int LAST_DIGIT = 6;
    private static final long SECOND = 1_000_000_000;
    private static final long STALL_NANOS = 20 * SECOND;
    /** After the bound of {@link ServiceResumes}, and the time in which unsaved rows reach their limit. */
    private static final long SETTLED_NANOS = 17 * SECOND;
    private static final long MAX_UNSAVED_BYTES = 16 << 10;
    private static final double ALL_MEMBERS_SHARE = 0.2;
    private static final List<ReplaceableBundle> APPLYING_BUNDLES = List.of(ReplaceableBundle.ENGINE, ReplaceableBundle.LEASE, ReplaceableBundle.MVCC,
            ReplaceableBundle.AUTH, ReplaceableBundle.CLUSTER);
    /** If all logs hang, the leader's queue of writes overflows, and it resigns for lack of a quorum. */
    private static final List<Part> PARTS_OF_ALL = List.of(Part.STORE, Part.APPLY_LOOP, Part.BUNDLE);
    private static final List<Part> PARTS = List.of(Part.STORE, Part.STORE, Part.APPLY_LOOP, Part.BUNDLE, Part.LOG, Part.DISK);

    private final SimulationContext context;
    private final SimulatedMembers members;
    private final ServiceResumes service;

    /** The part that stalls. The store and the log are on disks of their own, except with {@code DISK}. */
    private enum Part { STORE, LOG, DISK, APPLY_LOOP, BUNDLE }

    private LongStall(SimulationContext context, SimulatedMembers members, ServiceResumes service) {
        this.context = context;
        this.members = members;
        this.service = service;
    }

    /** Empty for other seeds. Called before the members start: they get so little memory for unsaved rows that a stalled store soon blocks them. */
    static Optional<LongStall> of(long seed, SimulationContext context, SimulatedMembers members, ServiceResumes service) {
        if (Math.floorMod(seed, 10) != LAST_DIGIT) {
            return Optional.empty();
        }
        members.all().forEach(member -> member.maxUnsavedBytes(MAX_UNSAVED_BYTES));
        return Optional.of(new LongStall(context, members, service));
    }

    private long nowNanos() {
        return context.schedule().nowNanos();
    }

    /**
     * Called when the cluster has converged.
     *
     * @param configured the members in the leader's configuration
     * @param pass       lets about a tenth of a second pass
     */
    void run(Supplier<List<SimulatedMember>> configured, RandomStream random, Runnable pass) {
        long deadlineNanos = nowNanos() + 3 * STALL_NANOS;
        // A pause or the replacement of a bundle may still last.
        while (members.leader().isEmpty() || !members.up().stream().allMatch(SimulatedMember::isAwake)) {
            if (nowNanos() > deadlineNanos) {
                throw new Violation("Convergence", "the members do not come to rest after the faults");
            }
            pass.run();
        }
        List<SimulatedMember> cluster = configured.get().stream().filter(SimulatedMember::isUp).toList();
        boolean all = random.happens(ALL_MEMBERS_SHARE);
        List<SimulatedMember> stalled = all ? cluster : leaderAndSomeOthers(cluster, random);
        long beginNanos = nowNanos();
        stalled.forEach(member -> stall(member, random.of(all ? PARTS_OF_ALL : PARTS), random));
        while (nowNanos() < beginNanos + SETTLED_NANOS) {
            pass.run();
            service.look();
        }
        long term = leaderTerm();
        members.leader().flatMap(SimulatedMember::process).filter(_ -> !stalled.isEmpty())
                .ifPresent(up -> up.call(() -> up.consensus().ifPresent(now -> now.transferLeadership(stalled.getFirst().id()))));
        for (pass.run(); nowNanos() < beginNanos + STALL_NANOS; pass.run()) {
            service.look();
            if (all || service.hasHealthyQuorum()) {
                requireLeader(term, all ? List.of() : stalled);
            }
        }
    }

    private List<SimulatedMember> leaderAndSomeOthers(List<SimulatedMember> cluster, RandomStream random) {
        List<SimulatedMember> chosen = new ArrayList<>(List.of(members.leader().orElseThrow()));
        for (SimulatedMember member : cluster) {
            if (!chosen.contains(member) && 2 * (chosen.size() + 1) < cluster.size() && random.happens(0.4)) {
                chosen.add(member);
            }
        }
        return chosen;
    }

    private void stall(SimulatedMember member, Part part, RandomStream random) {
        long untilNanos = nowNanos() + STALL_NANOS;
        context.trace().note(part.ordinal(), () -> member.name() + " stalls: " + part);
        context.trace().count("long stall of " + part.name().toLowerCase(Locale.ROOT).replace('_', ' '));
        member.pace().impairedUntil(untilNanos);
        switch (part) {
            case STORE -> member.pace().hangsUntil(LoopRole.ENGINE, untilNanos);
            case LOG -> member.pace().hangsUntil(LoopRole.LOG, untilNanos);
            case APPLY_LOOP -> member.pace().hangsUntil(LoopRole.APPLY, untilNanos);
            case DISK -> member.pace().diskStallsUntil(untilNanos);
            case BUNDLE -> member.process().orElseThrow().keepAway(random.of(APPLYING_BUNDLES), untilNanos);
        }
    }

    private long leaderTerm() {
        return members.leader().flatMap(SimulatedMember::process).flatMap(SimulatedProcess::status).map(ConsensusStatus::term).orElse(0L);
    }

    private void requireLeader(long term, List<SimulatedMember> excluded) {
        Optional<SimulatedMember> leader = members.leader();
        if (leader.isEmpty() || leaderTerm() != term || excluded.contains(leader.get())) {
            throw new Violation("LeadershipSettles", "late in a long stall, %s leads in term %d after a leader of term %d; %s must not lead".formatted(
                    leader.map(SimulatedMember::name).orElse("no member"), leaderTerm(), term, excluded.stream().map(SimulatedMember::name).toList()));
        }
    }
}
