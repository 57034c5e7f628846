package io.tenon.runtime.member.loop;

import java.lang.management.ManagementFactory;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A thread that never waits for a disk. Ten times a second, or twice while the node is idle, it runs checks of threads that may. It also reports pauses of the whole process (a garbage
 * collection, a stopped process, an overloaded machine), which it notices because it wakes late.
 */
public final class PauseMonitor implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(PauseMonitor.class);
    private static final long SLEEP_MILLIS = 100;
    /** While the checks find idle threads alone. Each wake-up of an idle machine costs a tenth of a millisecond. */
    private static final long IDLE_SLEEP_MILLIS = 500;
    /** The time of garbage collections is read once in so many sleeps, so it is known to a few seconds. */
    private static final int SLEEPS_A_QUESTION = 10;

    private final long reportedFromMillis;
    private final BooleanSupplier look;
    private final Thread thread;
    private volatile boolean closed;

    /**
     * @param reportedFromMillis length of a pause that is logged: half an election timeout, after which other members begin to notice
     * @param look               called at each wake-up; must not block; true if the next call must not be delayed
     */
    public PauseMonitor(long reportedFromMillis, BooleanSupplier look) {
        this.look = look;
        this.reportedFromMillis = reportedFromMillis;
        thread = Thread.ofPlatform().name("tenon-pauses").daemon().start(this::watch);
    }

    private void watch() {
        long beforeNanos = System.nanoTime();
        // The JVM's beans are first read after a second, because loading them would slow down the start.
        long collectedBefore = 0;
        long sleepMillis = SLEEP_MILLIS;
        for (int sleeps = 1; !closed; sleeps++) {
            long sleptMillis = sleepMillis;
            try {
                Thread.sleep(sleptMillis);
            } catch (InterruptedException interrupted) {
                return;
            }
            try {
                sleepMillis = look.getAsBoolean() ? SLEEP_MILLIS : IDLE_SLEEP_MILLIS;
            } catch (RuntimeException | Error failure) {
                // The next look may succeed, and no other thread would do it.
                LOG.error("looking after loops and waiting calls failed", failure);
            }
            long nowNanos = System.nanoTime();
            long lateMillis = TimeUnit.NANOSECONDS.toMillis(nowNanos - beforeNanos) - sleptMillis;
            boolean late = lateMillis >= reportedFromMillis;
            if (late) {
                LOG.warn("the process was paused took-ms={} garbage-collection-ms={}", lateMillis, collectionMillis() - collectedBefore);
            }
            if (late || sleeps >= SLEEPS_A_QUESTION) {
                sleeps = 0;
                collectedBefore = collectionMillis();
            }
            beforeNanos = nowNanos;
        }
    }

    private static long collectionMillis() {
        return ManagementFactory.getGarbageCollectorMXBeans().stream().mapToLong(collector -> Math.max(0, collector.getCollectionTime())).sum();
    }

    /** Joins its thread. */
    @Override
    public void close() {
        closed = true;
        thread.interrupt();
        try {
            thread.join();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
