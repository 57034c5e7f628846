package io.tenon.mvcc.index;

/**
 * {@link RowSummaries} as they were when they were frozen. Any number of threads. A view has every row that existed then, and maybe some that a compaction had
 * removed before.
 *
 * <p>A chunk is an array: a main revision as its base, then two cells for each row. The first cell has the distance of the row's main revision from the base
 * (high half), and twice its sub revision, plus 1 for a tombstone (low half). The second has the value's length (high half) and the checksum (low half).
 * Chunks are never empty, and all but the last one have no unused cells.
 */
public final class SummaryView {
    /** Has no rows, although the keyspace may have some. */
    public static final SummaryView UNKNOWN = new SummaryView(new long[0][], 0, 0);
    static final int CHUNK_ROWS = 256;
    /** The writer's mark in the second cell of a row. */
    static final long REMOVED = Long.MIN_VALUE;

    private final long[][] chunks;
    private final int chunkCount;
    private final int lastChunkRows;

    /** Receives rows in their order. */
    @FunctionalInterface
    public interface Visitor {
        /** @param place names the row within this view */
        void row(int place, long main);
    }

    SummaryView(long[][] chunks, int chunkCount, int lastChunkRows) {
        this.chunks = chunks;
        this.chunkCount = chunkCount;
        this.lastChunkRows = lastChunkRows;
    }

    static int cellOf(int row) {
        return 1 + 2 * row;
    }

    static int rowsOf(long[] chunk) {
        return chunk.length / 2;
    }

    static long mainOf(long[] chunk, int row) {
        return chunk[0] + (chunk[cellOf(row)] >>> Integer.SIZE);
    }

    static long subAndTombstone(RevisionRow row) {
        return row.sub() << 1 | (row.tombstone() ? 1 : 0);
    }

    public boolean isKnown() {
        return this != UNKNOWN;
    }

    private int rows(int chunk) {
        return chunk == chunkCount - 1 ? lastChunkRows : rowsOf(chunks[chunk]);
    }

    /** The place of a row in this view, or -1 if it has none. */
    public int placeOf(RevisionRow row) {
        int low = 0;
        int high = chunkCount;
        while (low < high) {
            int middle = low + high >>> 1;
            if (compare(chunks[middle], 0, row) <= 0) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low == 0 ? -1 : placeIn(low - 1, row);
    }

    private int placeIn(int chunk, RevisionRow row) {
        int low = 0;
        int high = rows(chunk);
        while (low < high) {
            int middle = low + high >>> 1;
            int order = compare(chunks[chunk], middle, row);
            if (order == 0) {
                return chunk * CHUNK_ROWS + middle;
            } else if (order < 0) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return -1;
    }

    private static int compare(long[] chunk, int at, RevisionRow row) {
        int byMain = Long.compare(mainOf(chunk, at), row.main());
        return byMain != 0 ? byMain : Long.compare(Integer.toUnsignedLong((int) chunk[cellOf(at)]), subAndTombstone(row));
    }

    /** Visits the rows up to a main revision, which is included. */
    public void scan(long toRevision, Visitor visitor) {
        for (int chunk = 0; chunk < chunkCount; chunk++) {
            for (int row = 0; row < rows(chunk); row++) {
                long main = mainOf(chunks[chunk], row);
                if (main > toRevision) {
                    return;
                }
                visitor.row(chunk * CHUNK_ROWS + row, main);
            }
        }
    }

    private long cell(int place, int which) {
        return chunks[place / CHUNK_ROWS][cellOf(place % CHUNK_ROWS) + which];
    }

    public boolean isTombstone(int place) {
        return (cell(place, 0) & 1) != 0;
    }

    public int valueBytes(int place) {
        return (int) ((cell(place, 1) & ~REMOVED) >>> Integer.SIZE);
    }

    /** The CRC-32C of the row's key followed by its value. */
    public int checksum(int place) {
        return (int) cell(place, 1);
    }
}
