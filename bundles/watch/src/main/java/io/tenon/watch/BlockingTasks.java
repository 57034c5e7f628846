package io.tenon.watch;

import io.tenon.api.RefusedException;
import io.tenon.api.loop.Inbox;
import io.tenon.api.loop.Loop;
import io.tenon.api.loop.ShortReads;
import io.tenon.api.loop.WorkerPool;
import io.tenon.spi.storage.EngineClosedException;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Runs tasks that may block on a worker, and their results on the loop of the shard. When the workers are busy, or history is unavailable, no task is
 * started for a moment. The callers limit the number of running tasks, so the queue of results is never full.
 */
final class BlockingTasks {
    private final WorkerPool workers;
    private final Inbox<Runnable> outcomes = new Inbox<>(WatchLimits.MOST_BACKGROUND_ANSWERS);
    private long nowNanos;
    private boolean resting;
    private long restUntilNanos;

    BlockingTasks(WorkerPool workers) {
        this.workers = workers;
    }

    void onResult(Runnable wake) {
        outcomes.onOffer(wake);
    }

    /** No task can be started now. */
    boolean resting() {
        return resting;
    }

    /**
     * Starts a task on a worker.
     *
     * @param work  returns what the loop runs with the result
     * @param again runs on the loop if history is unavailable at the moment
     * @return false when nothing was started; ask again at a later step
     */
    boolean start(Supplier<Runnable> work, Runnable again) {
        return start(workers::execute, work, again);
    }

    private boolean start(Predicate<Runnable> threads, Supplier<Runnable> work, Runnable again) {
        if (resting) {
            return false;
        }
        Runnable rest = () -> {
            rest();
            again.run();
        };
        boolean taken = threads.test(() -> finish(outcome(work, rest)));
        if (!taken) {
            rest();
        }
        return taken;
    }

    ShortReads shortReads() {
        return workers.shortReads();
    }

    /** As {@link #start(Supplier, Runnable)}, for a task of short reads. */
    boolean startOnDisk(Supplier<Runnable> work, Runnable again) {
        return start(shortReads()::executeUrgent, work, again);
    }

    /** Runs a task of a few fast reads on the loop, and then its result. If history is unavailable, ask again at a later step. */
    void runHere(Supplier<Runnable> work) {
        outcome(work, this::rest).run();
    }

    /** Runs the results. Called on the loop. */
    int step(long now) {
        nowNanos = now;
        resting = resting && now - restUntilNanos < 0;
        return outcomes.drain(Runnable::run, outcomes.capacity());
    }

    long wakeAtNanos() {
        return resting ? restUntilNanos : Loop.NEVER;
    }

    private void rest() {
        resting = true;
        restUntilNanos = nowNanos + WatchLimits.RETRY_NANOS;
    }

    private void finish(Runnable outcome) {
        if (!outcomes.offer(outcome)) {
            throw new IllegalStateException("more than " + outcomes.capacity() + " outcomes for a watch loop");
        }
    }

    private static Runnable outcome(Supplier<Runnable> work, Runnable again) {
        try {
            return work.get();
        } catch (RefusedException | EngineClosedException away) {
            return again;
        } catch (RuntimeException failure) {
            return () -> {
                throw new IllegalStateException("reading history for watchers failed", failure);
            };
        }
    }
}
