package io.tenon.warm.up;

import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Keeps a {@link BlockingCompilation} open while a restarted member catches up and warms up (ADR 81). It has its own thread, because the JVM's management
 * classes take long to load, and the member's start must not wait for them. Thread-safe.
 */
final class CompilerMode {
    private static final long POLL_MILLIS = 20;
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(2);

    private final CountDownLatch ended = new CountDownLatch(1);
    private final Thread thread;

    /**
     * @param leads ends the mode when it is true, because waiting for the compiler would delay a leader's heartbeats
     * @param timeout ends the mode of a member whose client ports never open
     */
    CompilerMode(Path directiveFile, BooleanSupplier leads, Duration timeout) {
        thread = Thread.ofPlatform().daemon().name("tenon-warm-up-compiler").unstarted(() -> block(directiveFile, leads, timeout));
    }

    /** Has no effect after {@link #end}. */
    void begin() {
        if (ended.getCount() > 0) {
            thread.start();
        }
    }

    private void block(Path directiveFile, BooleanSupplier leads, Duration timeout) {
        long beginNanos = System.nanoTime();
        try (var _ = new BlockingCompilation(directiveFile)) {
            while (!leads.getAsBoolean() && Duration.ofNanos(System.nanoTime() - beginNanos).compareTo(timeout) < 0) {
                if (ended.await(POLL_MILLIS, TimeUnit.MILLISECONDS)) {
                    return;
                }
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /** Returns at once. The JVM compiles as usual shortly afterwards. Idempotent. */
    void end() {
        ended.countDown();
    }

    /** Waits a short time for the thread, which needs the bundle's classes. */
    void awaitEnd() throws InterruptedException {
        if (thread.isAlive()) {
            thread.join(STOP_TIMEOUT);
        }
    }
}
