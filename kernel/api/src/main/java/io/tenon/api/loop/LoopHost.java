package io.tenon.api.loop;

/**
 * Runs loops on threads, by the node's thread plan. It is also their only source of time and of other threads, so that a test can run a whole
 * node on one thread with a simulated clock. Provided by the kernel as a slot.
 */
public interface LoopHost {

    /**
     * Starts to step the loop. When a step throws, the error is logged once with the loop's name and the node halts: state that
     * was half changed is not served.
     *
     * @param name for logs and thread dumps
     */
    LoopHandle attach(LoopRole role, String name, Loop loop);

    /** The clock whose time steps get: monotonic, of no particular origin. Thread-safe. */
    long nowNanos();

    /**
     * When periodic work is due next. Loops that use this are due together, so an idle node wakes up once for all of them. Thread-safe.
     *
     * @param nowNanos      this host's clock
     * @param intervalNanos the period; the next time may be nearer, never farther
     */
    default long nextBeatNanos(long nowNanos, long intervalNanos) {
        return nowNanos + intervalNanos;
    }

    /** How long the longest running step of a loop with this role has lasted, roughly; 0 on a host that does not measure it. Thread-safe. */
    default long runningStepNanos(LoopRole role) {
        return 0;
    }

    /**
     * Runs work that blocks on a disk or a network, on a thread that no loop uses. The caller limits how much work there is. Work must not
     * throw: it reports failures itself. Thread-safe.
     *
     * @param name for logs and thread dumps
     * @throws java.util.concurrent.RejectedExecutionException the member has stopped; that happens before the bundles stop, and while some may still start
     */
    void runBlocking(String name, Runnable work);
}
