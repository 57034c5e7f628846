package io.tenon.simulator;

import io.tenon.simulator.member.ReplaceableBundle;
import io.tenon.simulator.member.SimulatedMember;
import io.tenon.simulator.member.SimulatedMembers;
import io.tenon.simulator.member.SimulatedProcess;
import io.tenon.simulator.member.SimulationContext;
import io.tenon.simulator.world.NetworkConditions;
import io.tenon.simulator.world.RandomStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * An operator who updates bundles, transfers leadership and restarts members, while disks and the network are slow but lose nothing. No request may fail
 * meanwhile ({@link RequestsSucceed}). Steps may follow one another at once, and two members may be updated at the same time.
 */
final class Maintenance {
    private static final long MILLISECOND = 1_000_000;
    private static final long MAX_SYNC_NANOS = 250 * MILLISECOND;
    private static final long MAX_AWAY_NANOS = 600 * MILLISECOND;
    /**
     * No step begins while a request has waited for longer than this. An endless series of elections would otherwise add up to the request timeout, although
     * no request is lost.
     */
    private static final long MAX_WAIT_NANOS = 1_000 * MILLISECOND;
    /** The member of these steps is the target of a transfer, so the leader is not preferred. */
    private static final List<Step> TRANSFERS = List.of(Step.UPDATE_IN_TRANSFER, Step.TRANSFER, Step.TRANSFER_TO_PAUSED);

    private final SimulationContext context;
    private final SimulatedMembers members;
    private final RequestsSucceed requests;
    private final RandomStream random;
    private final List<Step> steps = new ArrayList<>();
    private final long meanNanos;
    private final int maxUpdates;
    /** The members with a step in progress. */
    private final List<SimulatedMember> busy = new ArrayList<>();
    /** The step in progress is no update, so no other step may begin. */
    private boolean exclusive;
    private boolean stopped;

    private enum Step {
        UPDATE_CONSENSUS, UPDATE_IN_TRANSFER, UPDATE_STATE, UPDATE_ENGINE, TRANSFER, TRANSFER_TO_PAUSED, RESTART, KILL, POWER_FAILURE, KILL_IN_UPDATE
    }

    Maintenance(RunKind kind, SimulationContext context, SimulatedMembers members, RequestsSucceed requests, RandomStream random) {
        this.context = context;
        this.members = members;
        this.requests = requests;
        this.random = random;
        boolean toleratesLoss = members.all().size() >= 3;
        for (Step step : Step.values()) {
            boolean crash = step == Step.KILL || step == Step.POWER_FAILURE || step == Step.KILL_IN_UPDATE;
            if (crash ? kind == RunKind.MAINTENANCE_AND_CRASHES && toleratesLoss : step == Step.UPDATE_CONSENSUS || random.happens(0.6)) {
                steps.add(step);
            }
        }
        meanNanos = random.between(50, 1_000) * MILLISECOND;
        maxUpdates = toleratesLoss && random.happens(0.3) ? 2 : 1;
    }

    /** Begins when the new cluster has its first leader. */
    void begin() {
        if (members.leader().isEmpty()) {
            context.schedule().after(100 * MILLISECOND, this::begin);
            return;
        }
        if (random.happens(0.3)) {
            context.network().weather(NetworkConditions.slow(random.between(1, 10) * MILLISECOND));
        }
        double slowShare = random.of(List.of(0.0, 0.5, 1.0));
        for (SimulatedMember member : members.all()) {
            if (random.happens(slowShare)) {
                member.pace().slowDisk(random.between(1, 500) * MILLISECOND, MAX_SYNC_NANOS);
            }
        }
        next();
    }

    /** Begins no more steps; those in progress run to their end. */
    void end() {
        stopped = true;
    }

    boolean isIdle() {
        return busy.isEmpty();
    }

    private void next() {
        if (stopped) {
            return;
        }
        Step step = random.of(steps);
        boolean isUpdate = step == Step.UPDATE_CONSENSUS || step == Step.UPDATE_STATE || step == Step.UPDATE_ENGINE;
        SimulatedMember any = random.of(members.all());
        SimulatedMember member = step == Step.KILL_IN_UPDATE || !TRANSFERS.contains(step) && random.happens(0.4)
                ? members.leader().orElse(any) : any;
        boolean fits = busy.isEmpty() || isUpdate && !exclusive && busy.size() < maxUpdates && !busy.contains(member);
        if (fits && requests.longestWaitNanos() <= MAX_WAIT_NANOS) {
            busy.add(member);
            exclusive = !isUpdate;
            context.trace().note(step.ordinal(), () -> step + " of " + member.name());
            context.trace().count("maintenance " + step.name().toLowerCase(Locale.ROOT).replace('_', ' '));
            take(step, member, () -> busy.remove(member));
        }
        context.schedule().after(random.exponentialNanos(meanNanos), this::next);
    }

    private void take(Step step, SimulatedMember member, Runnable done) {
        SimulatedProcess process = member.process().orElseThrow();
        switch (step) {
            case UPDATE_CONSENSUS -> update(process, random.of(ReplaceableBundle.OF_CONSENSUS), done);
            case UPDATE_IN_TRANSFER -> {
                transferTo(member);
                context.schedule().after(random.exponentialNanos(random.of(List.of(1L, 100L)) * MILLISECOND),
                        () -> update(process, random.of(ReplaceableBundle.OF_CONSENSUS), done));
            }
            case UPDATE_STATE -> update(process, random.of(ReplaceableBundle.OF_STATE), done);
            case UPDATE_ENGINE -> update(process, ReplaceableBundle.ENGINE, done);
            case TRANSFER -> {
                transferTo(member);
                done.run();
            }
            case TRANSFER_TO_PAUSED -> {
                // The leader gives the transfer up after an election timeout, and the pause ends at about that time.
                long pauseNanos = members.settings().electionNanos() + random.between(-100, 400) * MILLISECOND;
                process.pause(pauseNanos);
                transferTo(member);
                context.schedule().after(pauseNanos, done);
            }
            case RESTART -> process.call(() -> process.drain(() -> !requests.hasOpen(process), () -> restart(member, member::stopped, done)));
            case KILL, POWER_FAILURE -> {
                requests.crashes(process);
                restart(member, step == Step.KILL ? member::killed : member::powerFailed, done);
            }
            case KILL_IN_UPDATE -> killInUpdate(member, done);
        }
    }

    /**
     * Kills the leader, whose last messages reach only a member that begins an update. That member is leaving, and has the only log that can win the next
     * election.
     */
    private void killInUpdate(SimulatedMember victim, Runnable done) {
        SimulatedMember updated = random.of(members.all().stream().filter(other -> other != victim).toList());
        members.all().stream().filter(other -> other != updated).forEach(other -> context.network().cut(victim.id(), other.id()));
        busy.add(updated);
        context.schedule().after(random.between(0, 100) * MILLISECOND, () -> {
            update(updated.process().orElseThrow(), random.of(ReplaceableBundle.OF_CONSENSUS), () -> busy.remove(updated));
            requests.crashes(victim.process().orElseThrow());
            victim.killed();
            context.network().mend();
            // Its own log could win, so it stays away for longer than the request timeout.
            startAfter(8_000 * MILLISECOND, victim, done);
        });
    }

    private void update(SimulatedProcess process, ReplaceableBundle bundle, Runnable done) {
        long awayNanos = random.between(0, MAX_AWAY_NANOS);
        context.trace().note(bundle.ordinal(), () -> "update of " + bundle);
        process.call(() -> process.update(bundle, awayNanos, done));
    }

    private void transferTo(SimulatedMember target) {
        Optional<SimulatedProcess> leader = members.leader().flatMap(SimulatedMember::process);
        leader.ifPresent(up -> up.call(() -> up.consensus().ifPresent(now -> now.transferLeadership(target.id()))));
    }

    /** A cluster of two has no quorum without the member, so there it is back soon. */
    private void restart(SimulatedMember member, Runnable end, Runnable done) {
        end.run();
        startAfter(random.between(0, members.all().size() >= 3 ? 5 * MAX_AWAY_NANOS : MAX_AWAY_NANOS), member, done);
    }

    private void startAfter(long awayNanos, SimulatedMember member, Runnable done) {
        context.schedule().after(awayNanos, () -> {
            member.start();
            done.run();
        });
    }
}
