package io.tenon.runtime.member.storage;

import java.util.concurrent.TimeUnit;

/** Limits bytes per second: after each piece the next one waits until the time for it has passed. */
public final class Throttle {
    private final long bytesPerSecond;
    private long nextAtNanos;

    public Throttle(long bytesPerSecond, long nowNanos) {
        this.bytesPerSecond = bytesPerSecond;
        nextAtNanos = nowNanos;
    }

    public boolean mayGo(long nowNanos) {
        return nowNanos - nextAtNanos >= 0;
    }

    /** Counts a piece that begins now; unused time from before does not count. */
    public void took(long bytes, long nowNanos) {
        long begunNanos = mayGo(nowNanos) ? nowNanos : nextAtNanos;
        nextAtNanos = begunNanos + (long) ((double) bytes / bytesPerSecond * TimeUnit.SECONDS.toNanos(1));
    }

    public long nextAtNanos() {
        return nextAtNanos;
    }
}
