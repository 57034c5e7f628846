package io.tenon.mvcc.index;

import io.tenon.api.memory.HeapBudget;

/**
 * Puts stored rows into an index. They come in the order of their revisions, and their keys lie anywhere in the tree: inserted one by one, each costs
 * cache misses on its whole path, and the collector copies growing leaves repeatedly. So rows are
 * gathered, and go in by key. One owner.
 */
public final class RowLoader {
    /** The task has at least this many bytes for each gathered row, and for each byte of a key: so less than half of them are used. */
    private static final int HEAP_BYTES_A_ROW = 512;
    private static final int HEAP_BYTES_A_KEY_BYTE = 8;
    private static final int MOST_ROWS = 1 << 20;
    private static final int NUMBER_BYTES_PER_ROW = 4 * Long.BYTES + Integer.BYTES;

    private final KeyIndex index;
    private final int mostRows;
    private final long mostKeyBytes;
    private RowBuffer rows = new RowBuffer();

    public RowLoader(KeyIndex index) {
        this(index, (int) Math.min(HeapBudget.TASK.bytes() / HEAP_BYTES_A_ROW, MOST_ROWS));
    }

    RowLoader(KeyIndex index, int mostRows) {
        this.index = index;
        this.mostRows = mostRows;
        mostKeyBytes = (long) mostRows * HEAP_BYTES_A_ROW / HEAP_BYTES_A_KEY_BYTE;
    }

    /**
     * A put.
     *
     * @throws IllegalStateException a row is inconsistent with the rows before
     */
    public void put(byte[] key, RevisionRow row, long created, long version) {
        add(key, row, created, version);
    }

    /** A put without its creation revision and version: they follow from the rows before. @throws IllegalStateException as {@link #put} */
    public void bare(byte[] key, RevisionRow row) {
        add(key, row, NewRevision.DERIVED, 0);
    }

    /** A tombstone. What it ended may be compacted. @throws IllegalStateException as {@link #put} */
    public void tombstone(byte[] key, RevisionRow row) {
        add(key, row, NewRevision.TOMBSTONE, 0);
    }

    private void add(byte[] key, RevisionRow row, long created, long version) {
        if (rows.count() == mostRows || rows.keyBytes() > mostKeyBytes) {
            finish();
        }
        rows.add(key, row, created, version);
    }

    /** The most heap that the gathered rows take until they are inserted: in arrays that grow by doubling, and once more in the index. */
    public long reservedBytes() {
        return 3 * (rows.keyBytes() + (long) rows.count() * NUMBER_BYTES_PER_ROW);
    }

    /** Inserts the gathered rows. @throws IllegalStateException as {@link #put} */
    public void finish() {
        RowBuffer all = rows;
        rows = new RowBuffer();
        index.load(all);
    }
}
