package io.tenon.simulator;

import io.tenon.simulator.check.EngineMatchesLog;
import io.tenon.simulator.check.KeyspaceHistory;
import io.tenon.simulator.check.LeasesNotRevokedEarly;
import io.tenon.simulator.check.LinearizableOperations;
import io.tenon.simulator.check.NoAttemptAfterTheCall;
import io.tenon.simulator.check.ObservedCluster;
import io.tenon.simulator.check.RaftInvariants;
import io.tenon.simulator.check.Violation;
import io.tenon.simulator.disk.EngineKind;
import io.tenon.simulator.managed.MembershipChecks;
import io.tenon.simulator.managed.Platform;
import io.tenon.simulator.managed.PlatformFaults;
import io.tenon.simulator.member.SimulatedMembers;
import io.tenon.simulator.member.SimulatedSettings;
import io.tenon.simulator.member.SimulationContext;
import io.tenon.simulator.world.EventSchedule;
import io.tenon.simulator.world.EventTrace;
import io.tenon.simulator.world.NetworkConditions;
import io.tenon.simulator.world.RandomStream;
import io.tenon.simulator.world.SimulatedNetwork;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * One run of one seed with managed membership (ADR 52). Real members found and change their cluster under the faults of a platform, while clients and the
 * invariants of Raft watch. After the last fault the wanted pods have to be the cluster, unless the majority of its voters is gone.
 */
final class ManagedSimulation {
    private static final long SECOND = 1_000_000_000L;
    /** A removal and a silent learner each wait for their timeout, and a list may be outdated for 15 s. */
    private static final long CONVERGENCE_TIMEOUT_NANOS = 90 * SECOND;
    /** Long enough for every answer that was under way when a second cluster was founded. */
    private static final long AFTER_FOUNDING_NANOS = 12 * SECOND;
    private static final int[] SIZES = {1, 2, 3, 3, 3, 3, 3, 4, 5};
    private static final int HEARTBEAT_MILLIS = 100;

    private final long seed;
    private final RandomStream random;
    private final EventSchedule schedule = new EventSchedule();
    private final EventTrace trace;
    private final ObservedCluster cluster = new ObservedCluster();
    private final LeasesNotRevokedEarly leases = new LeasesNotRevokedEarly(schedule);
    private final KeyspaceHistory history = new KeyspaceHistory(cluster, leases);
    private final SimulatedMembers members;
    private final SimulatedClients clients;
    private final Platform platform;

    ManagedSimulation(long seed, EngineKind engine, Optional<Consumer<String>> text) {
        this.seed = seed;
        random = new RandomStream(seed);
        trace = new EventTrace(schedule, text);
        SimulationContext context = new SimulationContext(schedule, new SimulatedNetwork(schedule, random.split(), trace, NetworkConditions.FAIR), trace,
                cluster);
        SimulatedSettings drawn = SimulatedSettings.drawn(SIZES[random.below(SIZES.length)], engine, random);
        SimulatedSettings settings = new SimulatedSettings(drawn.members(), engine, drawn.snapshotCount(), drawn.catchUp(), drawn.segmentBytes(),
                drawn.compactionBatch(), drawn.checkpointed(), HEARTBEAT_MILLIS);
        members = new SimulatedMembers(settings, context, new EngineMatchesLog(history::revisionAt), random.split());
        NoAttemptAfterTheCall attempts = new NoAttemptAfterTheCall(context.schedule(), context.trace());
        context.cluster().add(attempts);
        clients = new SimulatedClients(context, members,
                new SimulatedClients.Rules(history, new LinearizableOperations(history), leases, new RequestsSucceed(RunKind.FAULTS, context), attempts));
        platform = new Platform(context, members, random.split());
        cluster.add(leases);
        cluster.add(history);
        // The size may change before the cluster is founded, so the number of its first entries is not known.
        new RaftInvariants(cluster, IntStream.of(SIZES).max().orElseThrow()).all().forEach(cluster::add);
    }

    /** Runs to the end. A violation is in the outcome. */
    SimulationResult run() {
        long startNanos = System.nanoTime();
        Optional<Violation> violation = Optional.empty();
        try {
            runScenario();
        } catch (Violation found) {
            violation = Optional.of(found);
        } finally {
            members.dispose();
        }
        return new SimulationResult(seed, new SeedRunner.Variant(SeedRunner.Membership.MANAGED, members.settings().engine()), trace.hash(),
                new SimulationResult.Effort(schedule.happened(), schedule.nowNanos(), System.nanoTime() - startNanos),
                new SimulationResult.Work(cluster.lastCommitted(), clients.answers(), history.model().revision(), trace.counts()), violation);
    }

    private void runScenario() {
        PlatformFaults faults = new PlatformFaults(platform, random.split());
        MembershipChecks checks = platform.checks();
        clients.begin(new Workload(2, 4, SECOND / 2, 0, 0.3, 0, 0), random.split());
        faults.begin();
        runUntil(checks::isFoundedAgain, random.between(5, 60) * SECOND);
        faults.end();
        runUntil(() -> checks.isComplete() || checks.isFoundedAgain(), CONVERGENCE_TIMEOUT_NANOS);
        if (checks.isFoundedAgain()) {
            runUntil(() -> false, AFTER_FOUNDING_NANOS);
        } else if (checks.isComplete()) {
            trace.count("end: the wanted pods are the cluster");
        } else {
            checks.requireReasonToWait();
        }
    }

    private void runUntil(BooleanSupplier done, long maxNanos) {
        long deadlineNanos = schedule.nowNanos() + maxNanos;
        while (schedule.nowNanos() < deadlineNanos && !done.getAsBoolean()) {
            long untilNanos = schedule.nowNanos() + SECOND / 2;
            while (schedule.next(untilNanos)) {
                clients.verdict().require();
            }
        }
    }
}
