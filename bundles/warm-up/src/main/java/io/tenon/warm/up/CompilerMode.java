package io.tenon.warm.up;

import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Keeps a {@link BlockingCompilation} open while a restarted member catches up and warms up (ADR 49). It has its own thread, because the JVM's management
 * classes take long to load, and the member's start must not wait for them. Thread-safe.
 */
final class CompilerMode {
    private static final long POLL_MILLIS = 20;
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(2);

    private final CountDownLatch ended = new CountDownLatch(1);
    private final Thread thread;

    /**
     * @param hasPeers begins the mode when it is true. A member knows its peers only after it has begun to apply its log.
     * @param leads ends the mode when it is true, because waiting for the compiler would delay a leader's heartbeats
     * @param timeout ends the mode of a member whose client ports never open
     */
    CompilerMode(Path directiveFile, BooleanSupplier hasPeers, BooleanSupplier leads, Duration timeout) {
        thread = Thread.ofPlatform().daemon().name("tenon-warm-up-compiler").unstarted(() -> run(directiveFile, hasPeers, leads, timeout));
    }

    /** Has no effect after {@link #end}. */
    void begin() {
        if (ended.getCount() > 0) {
            thread.start();
        }
    }

    private void run(Path directiveFile, BooleanSupplier hasPeers, BooleanSupplier leads, Duration timeout) {
        long beginNanos = System.nanoTime();
        BooleanSupplier isOver = () -> ended.getCount() == 0 || leads.getAsBoolean()
                || Duration.ofNanos(System.nanoTime() - beginNanos).compareTo(timeout) >= 0;
        try {
            await(() -> hasPeers.getAsBoolean() || isOver.getAsBoolean());
            if (!isOver.getAsBoolean()) {
                try (var _ = new BlockingCompilation(directiveFile)) {
                    await(isOver);
                }
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private void await(BooleanSupplier condition) throws InterruptedException {
        boolean hasEnded = false;
        while (!hasEnded && !condition.getAsBoolean()) {
            hasEnded = ended.await(POLL_MILLIS, TimeUnit.MILLISECONDS);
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
