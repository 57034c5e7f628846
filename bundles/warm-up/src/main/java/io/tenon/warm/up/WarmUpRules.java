package io.tenon.warm.up;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Decides from samples when a warm-up ends (ADR 49). It has no clock and no I/O. One thread.
 *
 * <pre>
 * a sample shows; the first row that applies counts                                                         the warm-up
 * the timeout has passed                                                                                    ends with TIMEOUT
 * WINDOW_CALLS calls have been refused                                                                      ends with REFUSED
 * a second is complete, with fewer than MIN_ENTRIES_PER_SECOND commits                                      ends with IDLE
 * a window is complete, MIN_CALLS are answered, and the compiler was busy for less than half of the window  ends with COMPILED
 * anything else                                                                                             continues
 * </pre>
 *
 * <p>No sample leads to {@link End#CLOSING}; the caller decides that.
 */
final class WarmUpRules {
    /** The JVM compiles a method after a few hundred calls, and the rarest kind of request is a quarter of all. */
    static final int MIN_CALLS = 1_500;
    /** A cluster with fewer writes in a second is idle: a cold member keeps up with it, or no member serves and this one is needed at once. */
    static final int MIN_ENTRIES_PER_SECOND = 10;

    private static final long SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);
    /** The compiler is judged over at least so many calls, so that it is not idle only because the calls wait. */
    private static final int WINDOW_CALLS = 250;

    private final long beginNanos;
    private final long timeoutNanos;
    /** Commits are counted from this sample. While the warm-up continues, it is less than a second older than the last one. */
    private Sample secondBegin;
    /** The compiler is judged from this sample. While the warm-up continues, it is fewer than {@link #WINDOW_CALLS} answers behind the last one. */
    private Sample windowBegin;

    /**
     * The counts of a member at one time.
     *
     * @param commitIndex   of the log
     * @param answers       the calls of the warm-up that have succeeded
     * @param refusals      those that have failed
     * @param compilerNanos as {@link CompilerTime#busyNanos}; 0 where the system does not tell, so that the number of calls decides
     */
    record Sample(long nowNanos, long commitIndex, long answers, long refusals, long compilerNanos) {
    }

    /** Why a warm-up ends. */
    enum End {
        COMPILED("the compiler has little left to do"),
        IDLE("the cluster is no longer busy"),
        REFUSED("the node refuses its calls"),
        TIMEOUT("--tenon-warm-up-timeout has passed"),
        CLOSING("the node, its client ports or this bundle are stopping");

        private final String text;

        End(String text) {
            this.text = text;
        }

        String text() {
            return text;
        }
    }

    WarmUpRules(Sample first, Duration timeout) {
        beginNanos = first.nowNanos;
        timeoutNanos = TimeUnit.NANOSECONDS.convert(timeout);
        secondBegin = first;
        windowBegin = first;
    }

    /** The time until the timeout; negative after it. */
    Duration remaining(long nowNanos) {
        return Duration.ofNanos(timeoutNanos - (nowNanos - beginNanos));
    }

    /** Takes the next sample. Empty if the warm-up goes on. */
    Optional<End> next(Sample now) {
        if (now.nowNanos - beginNanos >= timeoutNanos) {
            return Optional.of(End.TIMEOUT);
        }
        if (now.refusals >= WINDOW_CALLS) {
            return Optional.of(End.REFUSED);
        }
        long elapsedNanos = now.nowNanos - secondBegin.nowNanos;
        if (elapsedNanos >= SECOND_NANOS) {
            if (now.commitIndex - secondBegin.commitIndex < MIN_ENTRIES_PER_SECOND * elapsedNanos / SECOND_NANOS) {
                return Optional.of(End.IDLE);
            }
            secondBegin = now;
        }
        if (now.answers - windowBegin.answers >= WINDOW_CALLS) {
            // The sum falls when the JVM ends a compiler thread, and such a window says nothing.
            long busyNanos = now.compilerNanos - windowBegin.compilerNanos;
            if (now.answers >= MIN_CALLS && busyNanos >= 0 && 2 * busyNanos < now.nowNanos - windowBegin.nowNanos) {
                return Optional.of(End.COMPILED);
            }
            windowBegin = now;
        }
        return Optional.empty();
    }
}
