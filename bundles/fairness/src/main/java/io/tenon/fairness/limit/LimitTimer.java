package io.tenon.fairness.limit;

import java.time.Duration;

/** The clock and the thread of the limits. Thread-safe. */
interface LimitTimer {

    /** The clock by which calls arrive. */
    long nowNanos();

    /** Runs a task later, never within this call. False if the bundle has stopped; tasks that are not due by then are dropped. */
    boolean schedule(Duration delay, Runnable task);
}
