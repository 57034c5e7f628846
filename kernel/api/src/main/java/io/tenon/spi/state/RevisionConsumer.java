package io.tenon.spi.state;

/**
 * Reads revisions from the store because they were too large for memory. A compaction removes no row while a consumer needs one of its revisions, for a
 * limited time (ADR 100).
 */
public interface RevisionConsumer {

    /**
     * True if the consumer may still have to read a revision in {@code [from, to)}. Called on the apply loop at each tick while a compaction waits, with the
     * same revisions until the result is false or the wait ends; returns at once.
     */
    default boolean needsRevisions(long from, long to) {
        return false;
    }
}
