package io.tenon.fairness.limit;

import java.time.Duration;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A thread that starts with its first task, and does not wake up without one. */
final class LimitThread implements LimitTimer {
    private static final Logger LOG = LoggerFactory.getLogger(LimitThread.class);
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(1);

    private final ScheduledThreadPoolExecutor executor = new ScheduledThreadPoolExecutor(1, Thread.ofPlatform().name("limits").daemon().factory());

    LimitThread() {
        executor.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    }

    @Override
    public long nowNanos() {
        return System.nanoTime();
    }

    @Override
    public boolean schedule(Duration delay, Runnable task) {
        try {
            var _ = executor.schedule(() -> run(task), delay.toNanos(), TimeUnit.NANOSECONDS);
            return true;
        } catch (RejectedExecutionException stopped) {
            return false;
        }
    }

    private static void run(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException bug) {
            LOG.error("a task of rate limits or quotas failed", bug);
        }
    }

    /** Runs the tasks that are due, and ends the thread. */
    void stop() throws InterruptedException {
        executor.shutdown();
        if (!executor.awaitTermination(STOP_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS)) {
            LOG.warn("the thread of rate limits and quotas has not ended in time timeout-ms={}", STOP_TIMEOUT.toMillis());
        }
    }
}
