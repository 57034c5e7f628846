package io.tenon.simulator;

import io.tenon.simulator.backup.BackupRun;
import io.tenon.simulator.check.Violation;
import io.tenon.simulator.disk.EngineKind;
import io.tenon.simulator.world.EventSchedule;
import io.tenon.simulator.world.EventTrace;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** One run of one seed with the continuous backup (ADR 9). */
final class BackupSimulation {
    private final long seed;
    private final EventSchedule schedule = new EventSchedule();
    private final EventTrace trace;

    BackupSimulation(long seed, Optional<Consumer<String>> text) {
        this.seed = seed;
        trace = new EventTrace(schedule, text);
    }

    /**
     * Runs to the end. A violation is in the outcome. The threads of the backup are virtual ones, and so is that of the simulation: then a change between them
     * does not involve the operating system.
     */
    SimulationResult run() {
        return CompletableFuture.supplyAsync(() -> {
            try {
                return simulate();
            } catch (IOException failure) {
                throw new UncheckedIOException(failure);
            }
        }, Thread::startVirtualThread).join();
    }

    private SimulationResult simulate() throws IOException {
        long startNanos = System.nanoTime();
        Optional<Violation> violation = Optional.empty();
        BackupRun run = new BackupRun(seed, schedule, trace);
        try {
            run.run();
        } catch (Violation found) {
            violation = Optional.of(found);
        } catch (RuntimeException failure) {
            violation = Optional.of(new Violation("NodesDoNotFail", "a status or a recovery fails: " + failure, failure));
        }
        return new SimulationResult(seed, new SeedRunner.Variant(SeedRunner.Membership.BACKUP, EngineKind.STRICT), trace.hash(),
                new SimulationResult.Effort(schedule.happened(), schedule.nowNanos(), System.nanoTime() - startNanos),
                new SimulationResult.Work(run.committed(), 0, 0, trace.counts()), violation);
    }
}
