package io.tenon.servers;

import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/** Waits for the effect of other processes and threads. */
public final class Await {
    private static final long LIMIT_SECONDS = 60;
    private static final long PAUSE_MILLIS = 10;
    /** A check may start a process, which takes processor time from the one that is awaited. So the pauses grow. */
    private static final long MAX_PAUSE_MILLIS = 100;

    private Await() {
    }

    /** Repeats a check until it is true; fails after a minute. */
    public static void until(String what, Callable<Boolean> check) {
        value(what, check, holds -> holds);
    }

    /** Repeats a call until its result is the wanted one, and returns it; fails after a minute, and tells the last result. */
    public static <T> T value(String what, Callable<T> call, Predicate<T> wanted) {
        return value(Duration.ofSeconds(LIMIT_SECONDS), what, call, wanted);
    }

    /** As {@link #value(String, Callable, Predicate)}, with another time limit. A longer limit also allows longer pauses. */
    public static <T> T value(Duration timeout, String what, Callable<T> call, Predicate<T> wanted) {
        long untilNanos = System.nanoTime() + timeout.toNanos();
        long scale = Math.max(1, timeout.toSeconds() / LIMIT_SECONDS);
        try {
            T last = call.call();
            for (long pauseMillis = PAUSE_MILLIS; !wanted.test(last); pauseMillis = Math.min(MAX_PAUSE_MILLIS, pauseMillis + PAUSE_MILLIS)) {
                if (System.nanoTime() - untilNanos > 0) {
                    throw new AssertionError("not within " + timeout.toSeconds() + " s: " + what + "; the last result is " + last);
                }
                TimeUnit.MILLISECONDS.sleep(pauseMillis * scale);
                last = call.call();
            }
            return last;
        } catch (InterruptedException stop) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted", stop);
        } catch (Exception failure) {
            throw new IllegalStateException("cannot wait for " + what, failure);
        }
    }
}
