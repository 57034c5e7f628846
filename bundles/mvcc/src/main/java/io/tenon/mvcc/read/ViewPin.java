package io.tenon.mvcc.read;

import io.tenon.mvcc.index.HeldIndexes;
import java.time.Duration;
import java.util.Optional;

/**
 * Keeps the rows of an answer readable while its client takes it. Rows are never rewritten, so the newest view is enough until a compaction removes
 * some of them, or the keyspace is handed over. From then on the answer has a view of its own, for a bounded time, because such a view keeps the
 * store from reusing the space.
 *
 * <p>Thread-safe.
 */
final class ViewPin {
    static final Duration LONGEST_OWN = Duration.ofSeconds(60);
    private final long revision;
    private final HeldIndexes indexes;
    private Optional<MvccView> own = Optional.empty();
    private Optional<HeldIndexes.Hold> ownIndex = Optional.empty();
    private long ownUntilNanos;
    private State state = State.NEWEST;

    /** The view that the answer reads from. */
    private enum State { NEWEST, OWN, OVER }

    /** @param revision compactions up to this one take none of the rows */
    ViewPin(long revision, HeldIndexes indexes) {
        this.revision = revision;
        this.indexes = indexes;
    }

    /** True if this compaction removes rows that the answer needs. */
    boolean isHurtBy(long compactRevision) {
        return revision < compactRevision;
    }

    /** Reads from this view from now on, unless the answer has its own view already. */
    synchronized void keep(MvccView view, long nowNanos) {
        if (state == State.NEWEST && view.rows().acquire()) {
            own = Optional.of(view);
            ownIndex = Optional.of(indexes.hold(view.index(), this::release));
            ownUntilNanos = nowNanos + LONGEST_OWN.toNanos();
            state = State.OWN;
        }
    }

    /** Empty for the newest rows. */
    synchronized Optional<MvccView> own() {
        return own;
    }

    /** The rows may be gone. */
    synchronized boolean isOver() {
        return state == State.OVER;
    }

    synchronized void expire(long nowNanos) {
        if (state == State.OWN && nowNanos - ownUntilNanos >= 0) {
            release();
        }
    }

    /** Idempotent. */
    synchronized void release() {
        own.ifPresent(view -> view.rows().release());
        own = Optional.empty();
        ownIndex.ifPresent(HeldIndexes.Hold::close);
        state = State.OVER;
    }
}
