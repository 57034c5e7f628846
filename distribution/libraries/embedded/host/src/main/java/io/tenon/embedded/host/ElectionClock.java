package io.tenon.embedded.host;

import io.tenon.api.loop.Loop;
import io.tenon.api.loop.LoopHandle;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The time of the Raft loops of a cluster, which decides heartbeats and elections. It may be paused, or skip time, so a test need not wait for an
 * election timeout and the members keep etcd's timeouts, on which the shortest TTL of a lease depends. Thread-safe.
 */
final class ElectionClock {
    private final Set<LoopHandle> loops = ConcurrentHashMap.newKeySet();
    private long readAtNanos = System.nanoTime();
    private long nanos = readAtNanos;
    private boolean paused;

    synchronized long nanos() {
        long nowNanos = System.nanoTime();
        nanos += paused ? 0 : nowNanos - readAtNanos;
        readAtNanos = nowNanos;
        return nanos;
    }

    synchronized void pause() {
        nanos();
        paused = true;
    }

    /** Resumes the clock if it is paused, and skips some time. */
    void run(Duration skipped) {
        synchronized (this) {
            if (!paused && skipped.isZero()) {
                return;
            }
            nanos = nanos() + skipped.toNanos();
            paused = false;
        }
        loops.forEach(LoopHandle::wake);
    }

    private synchronized long realTimeOf(long atNanos) {
        long leftNanos = atNanos - nanos();
        return atNanos == Loop.NEVER || paused && leftNanos > 0 ? Loop.NEVER : readAtNanos + leftNanos;
    }

    /** The loop with this clock in the place of its host's. */
    Loop drive(Loop raft) {
        return new Loop() {
            @Override
            public int step(long nowNanos) {
                return raft.step(nanos());
            }

            @Override
            public long wakeAtNanos() {
                return realTimeOf(raft.wakeAtNanos());
            }
        };
    }

    /** The loop is woken when the clock is resumed or skips, until it is removed. */
    void add(LoopHandle loop) {
        loops.add(loop);
    }

    void remove(LoopHandle loop) {
        loops.remove(loop);
    }
}
