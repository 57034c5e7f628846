package io.tenon.mvcc;

import io.tenon.mvcc.index.IndexView;
import io.tenon.mvcc.index.KeyIndex;
import io.tenon.mvcc.index.RowSummaries;
import io.tenon.mvcc.read.MvccView;
import io.tenon.spi.state.Rows;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The keyspace's state in memory. Owned by the apply loop.
 *
 * <p>{@code finishedCompactRevision <= compactRevision <= revision}; the index has exactly the revisions that are rows in the store,
 * less those that a compaction is about to remove there.
 */
public final class Keyspace {
    /** Revision of a new keyspace; the first change makes 2. */
    public static final long FIRST_REVISION = 1;
    public static final long NEVER_COMPACTED = -1;
    /** Only a restore that raises revisions can reach it. Watchers and readers use the revisions beyond it. */
    static final long LAST_REVISION = Long.MAX_VALUE - (1L << 32);
    /** The most that the deletion of a key adds, as a rule: 16 bytes of summary, and as much in the index. */
    private static final int TOMBSTONE_BYTES = 32;
    /** A key is long if it takes more than this in the index. */
    private static final int LONG_KEY_BYTES = 140;
    /** Each change may copy a leaf of the index, whose old version stays in memory until readers get a newer index. */
    static final int MAX_UNSHARED_CHANGES = 512;
    private static final long MAX_UNSHARED_KEY_BYTES = 4 << 20;
    private KeyIndex index;
    private RowSummaries summaries;
    /** Written by the apply loop alone; read by any thread, for a header. */
    private final AtomicLong revision = new AtomicLong(MvccView.FIRST_REVISION);
    private long compactRevision = MvccView.NEVER_COMPACTED;
    private long finishedCompactRevision = MvccView.NEVER_COMPACTED;
    /** The index as it was last frozen. A compaction replaces the reference, so holders of the old one keep the revisions that it removes. */
    private AtomicReference<IndexView> frozen = new AtomicReference<>(IndexView.empty());
    /** Does nothing while readers still have the view of another keyspace, which this one replaces. */
    private Consumer<IndexView> readers = _ -> { };
    private Consumer<IndexView> onManyChanges = _ -> { };
    private long changes;
    private int unsharedChanges;
    private long unsharedKeyBytes;

    /** @param index has no rows yet */
    Keyspace(KeyIndex index) {
        this(index, new RowSummaries());
    }

    Keyspace(KeyIndex index, RowSummaries summaries) {
        this.index = index;
        this.summaries = summaries;
    }

    RowSummaries summaries() {
        return summaries;
    }

    KeyIndex index() {
        return index;
    }

    long heapBytes() {
        return index.heapBytes() + summaries.heapBytes();
    }

    /**
     * The heap that the deletion of all keys would add, and a quarter of the bytes that make keys long. A write of a long key also has longer copies: its
     * request, its rows and its leaf. So with keys of any length, a full state leaves about half of the heap free.
     */
    long reservedHeapBytes() {
        return index.current().size() * TOMBSTONE_BYTES + Math.max(0, index.heapBytes() - index.keyCount() * LONG_KEY_BYTES) / 4;
    }

    /** Frees the memory for another keyspace. Afterwards only the revisions may be used. */
    void discard() {
        index = new KeyIndex();
        summaries = new RowSummaries();
    }

    /** Thread-safe. */
    long revision() {
        return revision.getAcquire();
    }

    long compactRevision() {
        return compactRevision;
    }

    long finishedCompactRevision() {
        return finishedCompactRevision;
    }

    /** A revision was made. */
    void advance(long to) {
        if (to < revision()) {
            throw new IllegalStateException("revision " + to + " after " + revision());
        }
        revision.setRelease(to);
    }

    void compacted(long at) {
        if (at < compactRevision || at > revision()) {
            throw new IllegalStateException("compaction at " + at + ", last " + compactRevision + ", newest " + revision());
        }
        compactRevision = at;
        frozen = new AtomicReference<>(IndexView.empty());
    }

    void compactionFinished(long at) {
        if (at < finishedCompactRevision || at > compactRevision) {
            throw new IllegalStateException("compaction finished at " + at + ", scheduled " + compactRevision);
        }
        finishedCompactRevision = at;
    }

    /** The state in the middle of a change; for the apply loop alone, until the next change. */
    MvccView now(Rows rows) {
        return new MvccView(index.current(), rows, revision(), compactRevision);
    }

    /** The state as it is, for readers. */
    MvccView freeze(Rows rows) {
        return new MvccView(share(), rows, revision(), compactRevision, summaries.freeze());
    }

    /** Readers have a view of this keyspace. The receiver gives them a later index for that view. */
    void onLaterIndex(Consumer<IndexView> receiver) {
        readers = receiver;
    }

    /** The receiver gets the current index after every {@value #MAX_UNSHARED_CHANGES} changes. */
    void onManyChanges(Consumer<IndexView> receiver) {
        onManyChanges = receiver;
    }

    /** Called after each change of the index. Bounds the old nodes that stay in memory, however many changes come before the next {@link #freeze}. */
    void changed(byte[] key) {
        unsharedKeyBytes += key.length;
        if (++unsharedChanges >= MAX_UNSHARED_CHANGES || unsharedKeyBytes >= MAX_UNSHARED_KEY_BYTES) {
            readers.accept(share());
        }
        if (++changes % MAX_UNSHARED_CHANGES == 0) {
            onManyChanges.accept(index.current());
        }
    }

    private IndexView share() {
        unsharedChanges = 0;
        unsharedKeyBytes = 0;
        return freezeIndex();
    }

    /**
     * Supplies any thread with an index that has all revisions from the last compaction up to the last change. It follows later changes, so it keeps no old
     * nodes in memory before the next compaction.
     */
    Supplier<IndexView> followIndex() {
        freezeIndex();
        return frozen::getAcquire;
    }

    private IndexView freezeIndex() {
        IndexView now = index.freeze();
        frozen.setRelease(now);
        return now;
    }
}
