package io.tenon.simulator.backup;

import io.tenon.simulator.check.Violation;
import io.tenon.simulator.world.EventSchedule;
import io.tenon.simulator.world.EventTrace;
import java.util.Optional;
import java.util.function.Supplier;

/** The time and the trace of one run, and its first violation. */
final class BackupWorld {
    static final long MILLISECOND = 1_000_000;
    static final long SECOND = 1_000 * MILLISECOND;
    /** The true time at the start of a run. */
    private static final long EPOCH_MILLIS = 1_700_000_000_000L;

    private final EventSchedule schedule;
    private final EventTrace trace;
    private long disturbedUntilNanos;
    private int disturbances;
    private Optional<Violation> violation = Optional.empty();

    BackupWorld(EventSchedule schedule, EventTrace trace) {
        this.schedule = schedule;
        this.trace = trace;
    }

    EventSchedule schedule() {
        return schedule;
    }

    long nowNanos() {
        return schedule.nowNanos();
    }

    /** The time of a correct clock. */
    long trueMillis() {
        return EPOCH_MILLIS + schedule.nowNanos() / MILLISECOND;
    }

    /** The time of the schedule at which a correct clock shows this. */
    static long nanosOf(long trueMillis) {
        return (trueMillis - EPOCH_MILLIS) * MILLISECOND;
    }

    /** A fault has an effect for this long from now. */
    void disturbFor(long nanos) {
        disturbedUntilNanos = Math.max(disturbedUntilNanos, nowNanos() + nanos);
    }

    /** A fault lasts until {@link #disturbEnds}. */
    void disturbBegins() {
        disturbances++;
    }

    void disturbEnds() {
        disturbances--;
        disturbFor(0);
    }

    /** When the last effect of a fault has ended or will end; the present time while that is not known. */
    long disturbedUntilNanos() {
        return Math.max(disturbedUntilNanos, disturbances > 0 ? nowNanos() : 0);
    }

    long counted(String what) {
        return trace.counts().getOrDefault(what, 0L);
    }

    void note(String line) {
        trace.note(line.hashCode(), () -> line);
    }

    void note(long what, Supplier<String> line) {
        trace.note(what, line);
    }

    void count(String what) {
        trace.count(what);
    }

    /** Ends the run after the present event. A check that runs within a call of the backup cannot throw, because the backup would catch that. */
    void report(Violation found) {
        violation = violation.or(() -> Optional.of(found));
    }

    void runFor(long nanos) {
        long untilNanos = nowNanos() + nanos;
        while (violation.isEmpty() && schedule.next(untilNanos)) {
            // The events do the work.
        }
        if (violation.isPresent()) {
            throw violation.get();
        }
    }
}
