package io.tenon.simulator;

import io.tenon.simulator.disk.EngineKind;
import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/** Runs many seeds, one after the other on each thread; prints its progress regularly, and a summary. */
public final class SeedRunner {
    private static final long PROGRESS_NANOS = Duration.ofSeconds(15).toNanos();
    private static final double NANOS = 1e9;

    private final Extent extent;
    private final int threads;
    private final OnViolation onViolation;
    private final PrintStream out;
    private final AtomicLong next;
    private final long startNanos = System.nanoTime();
    private final Map<String, Long> counts = new TreeMap<>();
    private final List<SimulationResult> violations = new ArrayList<>();
    private long seeds;
    private long events;
    private long virtualNanos;
    private long busyNanos;
    private long progressNanos = startNanos;

    /** Whether to run the remaining seeds after a violation. */
    public enum OnViolation { STOP, GO_ON }

    /** How the members change: by the simulation, by themselves, in their versions, or as the faults of the backup need it. */
    public enum Membership { STATIC, MANAGED, VERSIONS, BACKUP }

    /** The simulation that a seed is given to. */
    public record Variant(Membership membership, EngineKind engine) {

        /** @param text takes every line of the trace; empty for no text */
        SimulationResult run(long seed, Optional<Consumer<String>> text) {
            return switch (membership) {
                case STATIC -> new ClusterSimulation(seed, engine, text).run();
                case MANAGED -> new ManagedSimulation(seed, engine, text).run();
                case VERSIONS -> new VersionSimulation(seed, engine, text).run();
                case BACKUP -> new BackupSimulation(seed, text).run();
            };
        }

        /** The options of the command that choose it, each after a space. */
        String options() {
            return (membership == Membership.STATIC ? "" : " --" + membership.name().toLowerCase(Locale.ROOT))
                    + (engine == EngineKind.STRICT ? "" : " --engine " + engine.name().toLowerCase(Locale.ROOT));
        }
    }

    /** The seeds to run: a number of them, or as many as a time allows. */
    public record Extent(long first, Variant variant, Optional<Long> count, Optional<Duration> time) {

        public static Extent of(long first, Variant variant, long count) {
            return new Extent(first, variant, Optional.of(count), Optional.empty());
        }

        public static Extent lasting(long first, Variant variant, Duration time) {
            return new Extent(first, variant, Optional.empty(), Optional.of(time));
        }
    }

    public SeedRunner(Extent extent, int threads, OnViolation onViolation, PrintStream out) {
        this.extent = extent;
        this.threads = threads;
        this.onViolation = onViolation;
        this.out = out;
        next = new AtomicLong(extent.first());
    }

    /** Runs it; true when nothing was violated. */
    public boolean run() throws InterruptedException {
        out.println("seeds from " + extent.first() + extent.count().map(count -> ", " + count + " of them").orElse("")
                + extent.time().map(time -> ", for " + time.toSeconds() + " s").orElse("") + ", " + threads + (threads == 1 ? " thread" : " threads"));
        List<Thread> workers = new ArrayList<>();
        for (int number = 0; number < threads; number++) {
            workers.add(Thread.ofPlatform().name("simulation-" + number).start(this::work));
        }
        for (Thread worker : workers) {
            worker.join();
        }
        summarize();
        return violations.isEmpty();
    }

    /** Seeds that have run. */
    synchronized long seeds() {
        return seeds;
    }

    synchronized long events() {
        return events;
    }

    synchronized long violations() {
        return violations.size();
    }

    private void work() {
        while (true) {
            long seed = next.getAndIncrement();
            if (isOver(seed)) {
                return;
            }
            take(extent.variant().run(seed, Optional.empty()));
        }
    }

    private synchronized boolean isOver(long seed) {
        return onViolation == OnViolation.STOP && !violations.isEmpty() || extent.count().filter(count -> seed - extent.first() >= count).isPresent()
                || extent.time().filter(time -> System.nanoTime() - startNanos >= time.toNanos()).isPresent();
    }

    private synchronized void take(SimulationResult simulationResult) {
        seeds++;
        events += simulationResult.effort().events();
        virtualNanos += simulationResult.effort().virtualNanos();
        busyNanos += simulationResult.effort().nanos();
        simulationResult.work().counts().forEach((what, times) -> counts.merge(what, times, Long::sum));
        simulationResult.complaint().ifPresent(complaint -> {
            violations.add(simulationResult);
            out.println(complaint);
        });
        if (System.nanoTime() - progressNanos >= PROGRESS_NANOS) {
            progressNanos = System.nanoTime();
            out.println(totals());
        }
    }

    private String totals() {
        double seconds = (System.nanoTime() - startNanos) / NANOS;
        return String.format(Locale.ROOT, "%7.0f s  %,d seeds  %,d events  %,.0f virtual s  %,.0f events/s per thread  %d violations", seconds, seeds, events,
                virtualNanos / NANOS, events / Math.max(1e-9, busyNanos / NANOS), violations.size());
    }

    private void summarize() {
        out.println(totals());
        counts.forEach((what, times) -> out.printf(Locale.ROOT, "  %,13d  %s%n", times, what));
        violations.forEach(one -> out.println("violated " + one.violation().orElseThrow().invariant() + ": " + one.replay()));
    }
}
