package io.tenon.runtime.member.loop;

import io.tenon.api.loop.ShortReads;
import io.tenon.api.loop.WorkerPool;
import io.tenon.api.metrics.MetricSink;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The bounded pools for reads that do not belong on an event loop. */
public final class ReadWorkers implements WorkerPool, AutoCloseable {
    /** Reads that may wait; more are refused as too many requests. */
    public static final int MOST_WAITING = 4096;
    private static final Logger LOG = LoggerFactory.getLogger(ReadWorkers.class);
    /** They mostly wait, so their number does not follow the cores. At 2 ms for a page and two pages for a row, they read 4,000 rows a second. */
    private static final int DISK_THREADS = 16;
    /** Eight each for the current events of watchers, and for two passes over their history. */
    private static final int URGENT_THREADS = 24;

    private final ThreadPoolExecutor executor;
    private final LongAdder refused = new LongAdder();
    private final ThreadPoolExecutor diskExecutor = newPool("tenon-disk-", DISK_THREADS);
    private final ThreadPoolExecutor urgentExecutor = newPool("tenon-disk-urgent-", URGENT_THREADS);
    private final ShortReads shortReads = new TimedShortReads(work -> offer(diskExecutor, work), work -> offer(urgentExecutor, work), System::nanoTime);

    public ReadWorkers(int threads) {
        executor = newPool("tenon-read-", threads);
    }

    private static ThreadPoolExecutor newPool(String name, int threads) {
        var pool = new ThreadPoolExecutor(threads, threads, 10, TimeUnit.SECONDS, new ArrayBlockingQueue<>(MOST_WAITING),
                Thread.ofPlatform().name(name, 0).uncaughtExceptionHandler(ReadWorkers::onUncaught).factory());
        pool.allowCoreThreadTimeOut(true);
        return pool;
    }

    private static void onUncaught(Thread thread, Throwable failure) {
        LOG.error("a read failed without an answer thread={}", thread.getName(), failure);
    }

    /** Thread-safe. */
    public void report(MetricSink sink) {
        sink.gauge("tenon_read_workers_waiting", "Long reads that wait for a thread.", executor.getQueue().size());
        sink.gauge("tenon_read_workers_waiting_limit", "Long reads that may wait; more are refused.", MOST_WAITING);
        sink.counter("tenon_read_workers_refused_total", "Long reads that were refused because too many waited for a thread.", refused.sum());
        sink.gauge("tenon_short_reads_waiting", "Short reads that left their loop and wait for a thread.", diskExecutor.getQueue().size());
        sink.counter("tenon_short_reads_moved_total", "Short reads that left their loop, because recent ones were slow.", diskExecutor.getCompletedTaskCount());
    }

    @Override
    public ShortReads shortReads() {
        return shortReads;
    }

    @Override
    public boolean execute(Runnable work) {
        boolean accepted = offer(executor, work);
        if (!accepted) {
            refused.increment();
        }
        return accepted;
    }

    private static boolean offer(Executor pool, Runnable work) {
        try {
            pool.execute(work);
            return true;
        } catch (RejectedExecutionException rejected) {
            return false;
        }
    }

    /** Drops waiting reads, and waits a limited time for running ones. */
    @Override
    public void close() {
        List<ThreadPoolExecutor> pools = List.of(executor, diskExecutor, urgentExecutor);
        pools.forEach(ThreadPoolExecutor::shutdownNow);
        long deadlineNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(1);
        try {
            for (ThreadPoolExecutor pool : pools) {
                pool.awaitTermination(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
