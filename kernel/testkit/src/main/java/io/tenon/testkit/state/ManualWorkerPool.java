package io.tenon.testkit.state;

import io.tenon.api.loop.ShortReads;
import io.tenon.api.loop.WorkerPool;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.Supplier;

/** A worker pool that runs its tasks on the test's thread, when the test calls {@link #runAll}. */
public final class ManualWorkerPool implements WorkerPool {
    private final Queue<Runnable> waiting = new ArrayDeque<>();
    private boolean full;
    private boolean slowDisk;
    private int timedReads;

    /** When set, every further work is refused. */
    public void full(boolean full) {
        this.full = full;
    }

    @Override
    public boolean execute(Runnable work) {
        return !full && waiting.add(work);
    }

    /** The number of short reads so far whose duration counts for the speed of the disk. */
    public int timedReads() {
        return timedReads;
    }

    /** When set, short reads wait for {@link #runAll}, too. */
    public void slowDisk(boolean slowDisk) {
        this.slowDisk = slowDisk;
    }

    @Override
    public ShortReads shortReads() {
        return new ShortReads() {
            @Override
            public boolean execute(Runnable work) {
                return ManualWorkerPool.this.execute(work);
            }

            @Override
            public boolean areFast() {
                return !slowDisk;
            }

            @Override
            public <T> T timed(Supplier<T> read) {
                timedReads++;
                return read.get();
            }
        };
    }

    public int waiting() {
        return waiting.size();
    }

    /** Runs the oldest task. */
    public void runNext() {
        waiting.remove().run();
    }

    /** Runs all queued tasks, including those that they add. */
    public void runAll() {
        for (Runnable work = waiting.poll(); work != null; work = waiting.poll()) {
            work.run();
        }
    }
}
