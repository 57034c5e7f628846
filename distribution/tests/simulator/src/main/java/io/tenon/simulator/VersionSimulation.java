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
import io.tenon.simulator.member.SimulatedMembers;
import io.tenon.simulator.member.SimulatedSettings;
import io.tenon.simulator.member.SimulationContext;
import io.tenon.simulator.versions.VersionOperator;
import io.tenon.simulator.versions.VersionedCluster;
import io.tenon.simulator.world.EventSchedule;
import io.tenon.simulator.world.EventTrace;
import io.tenon.simulator.world.NetworkConditions;
import io.tenon.simulator.world.RandomStream;
import io.tenon.simulator.world.SimulatedNetwork;
import java.util.ArrayList;
import java.util.Optional;
import java.util.function.Consumer;

/** One run of one seed with upgrades and downgrades of a cluster of etcd and Tenon (ADR 53), while a client and the invariants of Raft watch. */
final class VersionSimulation {
    private static final long SECOND = 1_000_000_000L;
    private static final int[] SIZES = {2, 3, 3, 3, 3, 4, 5};

    private final long seed;
    private final RandomStream random;
    private final EventSchedule schedule = new EventSchedule();
    private final EventTrace trace;
    private final ObservedCluster cluster = new ObservedCluster();
    private final LeasesNotRevokedEarly leases = new LeasesNotRevokedEarly(schedule);
    private final KeyspaceHistory history = new KeyspaceHistory(cluster, leases);
    private final SimulationContext context;
    private final SimulatedMembers members;
    private final SimulatedClients clients;

    VersionSimulation(long seed, EngineKind engine, Optional<Consumer<String>> text) {
        this.seed = seed;
        random = new RandomStream(seed);
        trace = new EventTrace(schedule, text);
        context = new SimulationContext(schedule, new SimulatedNetwork(schedule, random.split(), trace, NetworkConditions.FAIR), trace, cluster);
        // These settings keep the whole log, so a new member meets the entries of all earlier versions.
        SimulatedSettings settings = SimulatedSettings.drawn(SIZES[random.below(SIZES.length)], engine, random).forMaintenance();
        members = new SimulatedMembers(settings, context, new EngineMatchesLog(history::revisionAt), random.split());
        members.createInitial();
        NoAttemptAfterTheCall attempts = new NoAttemptAfterTheCall(context.schedule(), context.trace());
        context.cluster().add(attempts);
        clients = new SimulatedClients(context, members,
                new SimulatedClients.Rules(history, new LinearizableOperations(history), leases, new RequestsSucceed(RunKind.FAULTS, context), attempts));
        cluster.add(leases);
        cluster.add(history);
        new RaftInvariants(cluster, settings.members()).all().forEach(cluster::add);
    }

    /** Runs to the end. A violation is in the outcome. */
    SimulationResult run() {
        long startNanos = System.nanoTime();
        Optional<Violation> violation = Optional.empty();
        try {
            clients.begin(new Workload(1, 4, SECOND / 2, 0, 0.3, 0, 0), random.split());
            new VersionOperator(new VersionedCluster(context, members, new ArrayList<>(), this::runUntil), random.split()).run();
        } catch (Violation found) {
            violation = Optional.of(found);
        } finally {
            members.dispose();
        }
        return new SimulationResult(seed, new SeedRunner.Variant(SeedRunner.Membership.VERSIONS, members.settings().engine()), trace.hash(),
                new SimulationResult.Effort(schedule.happened(), schedule.nowNanos(), System.nanoTime() - startNanos),
                new SimulationResult.Work(cluster.lastCommitted(), clients.answers(), history.model().revision(), trace.counts()), violation);
    }

    private void runUntil(long untilNanos) {
        while (schedule.next(untilNanos)) {
            clients.verdict().require();
        }
    }
}
