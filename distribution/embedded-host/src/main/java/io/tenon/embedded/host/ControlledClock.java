package io.tenon.embedded.host;

import io.tenon.api.loop.ExpiryClock;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * The clock of all members of a cluster. No two readings are equal, even while it is paused: leases of one TTL then end in the order of their grants, and
 * one that was just granted has a little less than its TTL left, as in etcd. Thread-safe.
 */
final class ControlledClock implements ExpiryClock {
    /** Times are compared by their difference, which must not overflow. */
    private static final Duration LONGEST_TOTAL = Duration.ofDays(100 * 365);

    private final long startEpochMillis = System.currentTimeMillis();
    private long elapsedNanos;
    private long readAtNanos = System.nanoTime();
    private boolean paused;

    @Override
    public synchronized long nanos(long loopNanos) {
        return read();
    }

    private long read() {
        long nowNanos = System.nanoTime();
        elapsedNanos += paused ? 1 : Math.max(1, nowNanos - readAtNanos);
        readAtNanos = nowNanos;
        return elapsedNanos;
    }

    @Override
    public synchronized long epochMillis() {
        return startEpochMillis + TimeUnit.NANOSECONDS.toMillis(read());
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

    synchronized void advance(Duration time) {
        if (time.isNegative() || time.compareTo(LONGEST_TOTAL.minusNanos(elapsedNanos)) > 0) {
            throw new IllegalArgumentException("the clock of a cluster goes forward, by 100 years in all, and not by " + time);
        }
        elapsedNanos += time.toNanos();
    }
}
