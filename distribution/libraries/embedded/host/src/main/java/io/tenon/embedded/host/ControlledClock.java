package io.tenon.embedded.host;

import io.tenon.api.loop.ExpiryClock;
import java.time.Duration;
import java.time.Instant;

/**
 * The clock of all members of a cluster. No two readings are equal, even while it is paused: leases of one TTL then end in the order of their grants, and
 * one that was just granted has a little less than its TTL left, as in etcd. Thread-safe.
 */
final class ControlledClock implements ExpiryClock {
    /** Times are compared by their difference, which must not overflow. */
    private static final Duration LONGEST_BETWEEN_RESETS = Duration.ofDays(101 * 365);

    /** The time of day at the last reset. */
    private Instant base = Instant.now();
    /** The reading at the last reset. Readings may wrap, as those of {@link System#nanoTime} may. */
    private long baseNanos;
    private long elapsedNanos;
    private long readAtNanos = System.nanoTime();
    private boolean paused;

    @Override
    public synchronized long nanos(long loopNanos) {
        return baseNanos + read();
    }

    private long read() {
        long nowNanos = System.nanoTime();
        elapsedNanos += paused ? 1 : Math.max(1, nowNanos - readAtNanos);
        readAtNanos = nowNanos;
        return elapsedNanos;
    }

    @Override
    public synchronized long epochMillis() {
        return base.plusNanos(read()).toEpochMilli();
    }

    @Override
    public boolean isControlled() {
        return true;
    }

    synchronized void pause() {
        read();
        paused = true;
    }

    synchronized void resume() {
        read();
        paused = false;
    }

    /** All that had an earlier time is gone, so the limit of {@link #advance} counts from now. */
    synchronized void reset() {
        base = base.plusNanos(elapsedNanos);
        baseNanos += elapsedNanos;
        elapsedNanos = 0;
    }

    synchronized void advance(Duration time) {
        if (time.isNegative() || time.compareTo(LONGEST_BETWEEN_RESETS.minusNanos(elapsedNanos)) > 0) {
            throw new IllegalArgumentException("the clock goes forward, by 100 years between two resets, and not by another " + time.toDays() + " days");
        }
        elapsedNanos += time.toNanos();
    }
}
