package io.tenon.embedded.host;

import io.tenon.api.loop.Loop;
import io.tenon.api.loop.LoopHandle;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The time of the Raft loops of a cluster, which decides heartbeats and elections. It may stand, or run faster than real time, so a test need not wait for an
 * election timeout and the members keep etcd's timeouts, on which the shortest TTL of a lease depends. Thread-safe.
 */
final class ElectionClock {
    private final Set<LoopHandle> loops = ConcurrentHashMap.newKeySet();
    private long readAtNanos = System.nanoTime();
    private long nanos = readAtNanos;
    private int speed = 1;

    synchronized long nanos() {
        long nowNanos = System.nanoTime();
        nanos += (nowNanos - readAtNanos) * speed;
        readAtNanos = nowNanos;
        return nanos;
    }

    /** @param factor of real time; 0 stops the clock */
    void speed(int factor) {
        synchronized (this) {
            if (factor == speed) {
                return;
            }
            nanos();
            speed = factor;
        }
        loops.forEach(LoopHandle::wake);
    }

    private synchronized long realTimeOf(long atNanos) {
        long leftNanos = atNanos - nanos();
        return atNanos == Loop.NEVER || speed == 0 && leftNanos > 0 ? Loop.NEVER : readAtNanos + leftNanos / Math.max(1, speed);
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

    /** The loop is woken when the speed changes, until it is removed. */
    void add(LoopHandle loop) {
        loops.add(loop);
    }

    void remove(LoopHandle loop) {
        loops.remove(loop);
    }
}
