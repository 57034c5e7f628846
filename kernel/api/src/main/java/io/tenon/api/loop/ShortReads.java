package io.tenon.api.loop;

import java.util.function.Supplier;

/**
 * Decides where reads of a few rows run. From the system's cache they take less time than a hand-off to another thread, so loops run them. From a disk they
 * would delay everything else on the loop, so they run on threads of their own, many at a time (ADR 30). Thread-safe.
 */
public interface ShortReads {

    /** Queues work that makes short reads. False when the queue is full. */
    boolean execute(Runnable work);

    /** As {@link #execute}, but the work does not wait behind the reads of clients. For a caller that has only a few tasks at a time. */
    default boolean executeUrgent(Runnable work) {
        return execute(work);
    }

    /** True if recent reads were fast enough for a loop. */
    default boolean areFast() {
        return true;
    }

    /** Runs one read on this thread. Its duration counts for {@link #areFast}. */
    default <T> T timed(Supplier<T> read) {
        return read.get();
    }
}
