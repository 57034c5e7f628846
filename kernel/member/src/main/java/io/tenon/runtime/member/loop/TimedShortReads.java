package io.tenon.runtime.member.loop;

import io.tenon.api.loop.ShortReads;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Tells from the mean duration of short reads whether they wait for a disk. No engine knows that before it reads. Thread-safe. */
final class TimedShortReads implements ShortReads {

    /** From this mean on, reads leave the loops. They return below half of it. */
    private static final long SLOW_NANOS = 250_000;
    /** The mean is that of about so many reads. */
    private static final int WINDOW = 64;
    /** One read of this length is enough to leave the loops. A longer one counts no more, because it may be a pause of the whole process. */
    private static final long MAX_COUNTED_NANOS = WINDOW * SLOW_NANOS;
    private static final long NEGLIGIBLE_NANOS = SLOW_NANOS / 4;

    private final Predicate<Runnable> threads;
    private final Predicate<Runnable> urgentThreads;
    private final LongSupplier nanoClock;
    /** Threads may overwrite each other's updates, which only makes the sample smaller. */
    private volatile long meanNanos;
    private volatile boolean fast = true;

    /** Each predicate queues work, unless its queue is full. */
    TimedShortReads(Predicate<Runnable> threads, Predicate<Runnable> urgentThreads, LongSupplier nanoClock) {
        this.urgentThreads = urgentThreads;
        this.threads = threads;
        this.nanoClock = nanoClock;
    }

    @Override
    public boolean execute(Runnable work) {
        return threads.test(work);
    }

    @Override
    public boolean executeUrgent(Runnable work) {
        return urgentThreads.test(work);
    }

    @Override
    public boolean areFast() {
        return fast;
    }

    @Override
    public <T> T timed(Supplier<T> read) {
        long begunNanos = nanoClock.getAsLong();
        T result = read.get();
        record(Math.min(nanoClock.getAsLong() - begunNanos, MAX_COUNTED_NANOS));
        return result;
    }

    private void record(long nanos) {
        long before = meanNanos;
        boolean wasFast = fast;
        // With a cached store, event loops do not write to shared memory.
        if (wasFast && Math.max(before, nanos) < NEGLIGIBLE_NANOS) {
            return;
        }
        long mean = before + (nanos - before) / WINDOW;
        meanNanos = mean;
        fast = mean < (wasFast ? SLOW_NANOS : SLOW_NANOS / 2);
    }
}
