package io.tenon.fairness.schedule;

import java.time.Duration;
import java.util.Locale;

/** A kind of work with a queue and a window of its own, so that no kind waits for the end of another. */
enum Lane {
    /** Calls that go through the log. A write waits for the running sync and for its own. */
    WRITE(Duration.ofMillis(5), 5),
    /** Reads of single keys, which may wait for two rounds of the read index in the same way. */
    GET(Duration.ofMillis(5), 3),
    /** Reads of ranges, until the answer or its first piece is made. */
    LIST(Duration.ofMillis(10), 2),
    /** Later pieces of long answers. A list may wait for the memory that these answers hold, so they must not wait for lists. */
    PIECE(Duration.ofMillis(2), 2);

    static final int COUNT = values().length;
    private static final double MIN_SLOWDOWN = 2;
    /** With a window of this many times the smallest, the slowdown is halfway between its limits. */
    private static final double HALFWAY_WINDOW = 36;

    private final long minTargetNanos;
    private final double maxSlowdown;

    Lane(Duration minTarget, double maxSlowdown) {
        minTargetNanos = minTarget.toNanos();
        this.maxSlowdown = maxSlowdown;
    }

    /**
     * The time that admitted calls may take, if they take this long without a queue in the node.
     *
     * <p>By Little's law, a lane keeps half of its highest throughput if its calls spend half of their time on work that grows with the window. The other
     * half is two syncs. Many calls therefore need four base times, and a fifth pays for the probes. If a few calls fill the window, their base time is
     * mostly such work already, and a high target would only delay the light flows.
     *
     * @param window the size of the window, as a multiple of the smallest one that admits the call
     */
    long targetNanos(long baseNanos, double window) {
        double slowdown = MIN_SLOWDOWN + (maxSlowdown - MIN_SLOWDOWN) * window / (window + HALFWAY_WINDOW);
        return Math.max(minTargetNanos, Math.round(slowdown * baseNanos));
    }

    /**
     * The window before any backlog has been measured: the work that fills the highest target. A window of a few large calls has a low target, which a
     * wait for two syncs nearly uses up, so it would need dozens of syncs to grow.
     */
    double initialCost(long baseNanos) {
        return maxSlowdown * (double) baseNanos / ScheduledCall.WORK_NANOS_PER_UNIT;
    }

    String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
