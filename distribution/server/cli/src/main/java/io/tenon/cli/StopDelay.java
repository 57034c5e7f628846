package io.tenon.cli;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.slf4j.LoggerFactory;

/**
 * Lets a bundle delay the stop after a signal (ADR 68). Thread-safe.
 *
 * <p>The bundle registers a <i>guard</i>: a {@code Function<Duration, CompletableFuture<?>>} with the property {@value #PROPERTY}. The function gets the time
 * since the signal, and does not block. The guard completes the future when the process may stop, and cancels it when its bundle stops; the guard of the
 * bundle's next version is then asked. The launcher completes the future if it stops without waiting any longer.
 */
final class StopDelay {
    static final String PROPERTY = "tenon.stop.guard";

    private final Duration updateTimeout;
    /** These fields are guarded by this object. */
    private Optional<Function<Duration, CompletableFuture<?>>> guard = Optional.empty();
    private Optional<CompletableFuture<?>> pending = Optional.empty();
    /** Until when a missing guard is expected to come back. */
    private long expectedUntilNanos = System.nanoTime();
    private boolean ended;

    /** @param updateTimeout how long a guard may be away for an update of its bundle */
    StopDelay(Duration updateTimeout) {
        this.updateTimeout = updateTimeout;
    }

    synchronized void add(Function<Duration, CompletableFuture<?>> next) {
        guard = Optional.of(next);
        notifyAll();
    }

    synchronized void remove() {
        guard = Optional.empty();
        expectedUntilNanos = System.nanoTime() + updateTimeout.toNanos();
    }

    /** Ends the delay. */
    synchronized void end() {
        ended = true;
        pending.ifPresent(answer -> answer.complete(null));
        notifyAll();
    }

    /** Blocks until the process may stop. */
    void await() {
        long signalNanos = System.nanoTime();
        try {
            Optional<CompletableFuture<?>> answer = ask(signalNanos);
            while (answer.isPresent() && !isReleased(answer.get())) {
                answer = ask(signalNanos);
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | RuntimeException bug) {
            LoggerFactory.getLogger(StopDelay.class).error("the guard of the stop failed, so the node stops at once", bug);
        }
    }

    private static boolean isReleased(CompletableFuture<?> answer) throws InterruptedException, ExecutionException {
        try {
            answer.get();
            return true;
        } catch (CancellationException bundleStopped) {
            return false;
        }
    }

    /** Empty if there is no guard to wait for. */
    private synchronized Optional<CompletableFuture<?>> ask(long signalNanos) throws InterruptedException {
        while (!ended && guard.isEmpty() && expectedUntilNanos - System.nanoTime() > 0) {
            TimeUnit.NANOSECONDS.timedWait(this, expectedUntilNanos - System.nanoTime());
        }
        pending = guard.filter(_ -> !ended).map(present -> present.apply(Duration.ofNanos(System.nanoTime() - signalNanos)));
        return pending;
    }
}
