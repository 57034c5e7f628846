package io.tenon.cli;

import java.time.Duration;
import java.util.function.LongSupplier;

/** Measures a stop against its time limit, which does not run while the kernel hands leadership over and answers open calls. Thread-safe. */
final class StopTimer {
    private final LongSupplier nanoClock;
    private volatile long postponedUntilNanos;

    StopTimer(LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
        postponedUntilNanos = nanoClock.getAsLong();
    }

    /** Time limits begin again after this delay, which replaces an earlier one. */
    void postpone(Duration delay) {
        postponedUntilNanos = nanoClock.getAsLong() + delay.toNanos();
    }

    /** @param begunNanos when the stop began, by the same clock */
    boolean isExpired(long begunNanos, Duration limit) {
        long nowNanos = nanoClock.getAsLong();
        return Math.min(nowNanos - begunNanos, nowNanos - postponedUntilNanos) >= limit.toNanos();
    }
}
