package io.tenon.watch;

import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;

/**
 * Passes the question of a compaction, whether watchers need its revisions, from the apply loop to the loop of the shard. The compaction repeats it at each
 * tick, and waits until the shard has said no. Thread-safe.
 */
final class WaitingCompaction {
    private final AtomicReference<Optional<Revisions>> asked = new AtomicReference<>(Optional.empty());
    private volatile Optional<Revisions> unneeded = Optional.empty();

    /** The revisions {@code [from, to)}. */
    record Revisions(long from, long to) {

        boolean contains(long revision) {
            return from <= revision && revision < to;
        }
    }

    /** If the result is true, the caller wakes the shard. */
    boolean ask(Revisions revisions) {
        if (unneeded.equals(Optional.of(revisions))) {
            return false;
        }
        asked.set(Optional.of(revisions));
        return true;
    }

    /** Called at each step of the shard. */
    void answer(Predicate<Revisions> areNeeded) {
        if (asked.get().isPresent()) {
            unneeded = asked.getAndSet(Optional.empty()).filter(areNeeded.negate());
        }
    }
}
