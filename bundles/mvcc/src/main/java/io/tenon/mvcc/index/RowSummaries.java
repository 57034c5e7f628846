package io.tenon.mvcc.index;

import static io.tenon.mvcc.index.SummaryView.CHUNK_ROWS;
import static io.tenon.mvcc.index.SummaryView.REMOVED;
import static io.tenon.mvcc.index.SummaryView.cellOf;
import static io.tenon.mvcc.index.SummaryView.mainOf;
import static io.tenon.mvcc.index.SummaryView.rowsOf;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * The length and the checksum of every row of the keyspace, in the order of the rows and in 16 bytes each. With them, the hash of a compaction and the length
 * of a long answer are known without reading a value (ADR 47). {@link SummaryView} describes the chunks in which they are kept.
 *
 * <p>Owned by the apply loop. A view stays valid: a chunk changes only behind the rows that views know, and in a bit that views ignore.
 */
public final class RowSummaries {
    /** A chunk is rewritten when this part of its rows is removed, so a removal costs a constant on average. */
    private static final int GARBAGE_PARTS = 4;
    /** A gap between revisions that ends a chunk early costs a copy of the table of chunks. A restore that raises revisions leaves one. */
    private static final int MAX_GAPS = 1_024;

    private long[][] chunks = new long[0][];
    private int chunkCount;
    private int lastChunkRows;
    private int gaps;
    private long heapBytes;
    /** False once a row could not be added. There are no summaries then, and readers read the rows. */
    private boolean complete = true;

    /** The value's length and the CRC-32C of key and value, as one number. Thread-safe. */
    public static long summarize(byte[] rowKey, byte[] value) {
        CRC32C crc = new CRC32C();
        crc.update(rowKey);
        crc.update(value);
        return summary(value.length, (int) crc.getValue());
    }

    /** As {@link #summarize}, for a row whose length and checksum are known. */
    public static long summary(int valueBytes, int checksum) {
        return (long) valueBytes << Integer.SIZE | Integer.toUnsignedLong(checksum);
    }

    /** Adds a row behind all others. */
    public void add(RevisionRow row, long summary) {
        // No member writes such revisions, but a file may have them.
        if (row.main() < 0 || row.sub() < 0 || row.sub() > Integer.MAX_VALUE || gaps > MAX_GAPS) {
            complete = false;
            chunks = new long[0][];
            chunkCount = 0;
            heapBytes = 0;
        }
        if (!complete) {
            return;
        }
        if (chunkCount == 0 || lastChunkRows == CHUNK_ROWS || row.main() - chunks[chunkCount - 1][0] > Integer.MAX_VALUE) {
            beginChunk(row.main());
        }
        long[] chunk = chunks[chunkCount - 1];
        int cell = cellOf(lastChunkRows++);
        chunk[cell] = row.main() - chunk[0] << Integer.SIZE | SummaryView.subAndTombstone(row);
        chunk[cell + 1] = summary;
    }

    private void beginChunk(long main) {
        if (chunkCount > 0 && lastChunkRows < CHUNK_ROWS) {
            gaps++;
            chunks = chunks.clone();
            chunks[chunkCount - 1] = Arrays.copyOf(chunks[chunkCount - 1], cellOf(lastChunkRows));
            countBytes();
        }
        if (chunkCount == chunks.length) {
            chunks = Arrays.copyOf(chunks, chunkCount + chunkCount / 2 + 1);
        }
        long[] chunk = new long[cellOf(CHUNK_ROWS)];
        chunk[0] = main;
        chunks[chunkCount++] = chunk;
        heapBytes += bytesOf(chunk);
        lastChunkRows = 0;
        // The chunk before was not rewritten while it grew.
        if (chunkCount > 1 && hasGarbage(chunks[chunkCount - 2])) {
            BitSet before = new BitSet();
            before.set(chunkCount - 2);
            repack(before);
        }
    }

    /** Frees the memory of rows that a compaction has removed. Later views may still have some of them. */
    public void remove(List<RevisionRow> rows) {
        SummaryView view = freeze();
        BitSet touched = new BitSet();
        for (RevisionRow row : rows) {
            int place = view.placeOf(row);
            if (place >= 0) {
                chunks[place / CHUNK_ROWS][cellOf(place % CHUNK_ROWS) + 1] |= REMOVED;
                touched.set(place / CHUNK_ROWS);
            }
        }
        BitSet due = new BitSet();
        touched.stream().filter(chunk -> chunk < chunkCount - 1 && hasGarbage(chunks[chunk])).forEach(due::set);
        if (!due.isEmpty()) {
            repack(due);
        }
    }

    private static boolean hasGarbage(long[] chunk) {
        int removed = 0;
        for (int row = 0; row < rowsOf(chunk); row++) {
            removed += chunk[cellOf(row) + 1] < 0 ? 1 : 0;
        }
        return removed * GARBAGE_PARTS >= rowsOf(chunk);
    }

    /** Rewrites these chunks without their removed rows, and joins each with the one before if they fit into one. The last chunk is not among them. */
    private void repack(BitSet due) {
        List<long[]> packed = new ArrayList<>(chunkCount);
        for (int at = 0; at < chunkCount; at++) {
            long[] chunk = due.get(at) ? joined(new long[] {chunks[at][0]}, chunks[at]) : chunks[at];
            if (due.get(at) && rowsOf(chunk) == 0) {
                continue;
            }
            if (due.get(at) && !packed.isEmpty() && rowsOf(packed.getLast()) + rowsOf(chunk) <= CHUNK_ROWS
                    && mainOf(chunk, rowsOf(chunk) - 1) - packed.getLast()[0] <= Integer.MAX_VALUE) {
                chunk = joined(packed.removeLast(), chunk);
            }
            packed.add(chunk);
        }
        chunks = packed.toArray(long[][]::new);
        chunkCount = chunks.length;
        countBytes();
    }

    /** A new chunk with all rows of the first one, and those of the second one that are not removed. */
    private static long[] joined(long[] first, long[] second) {
        long[] chunk = Arrays.copyOf(first, first.length + second.length - 1);
        int cell = first.length;
        for (int from = cellOf(0); from < second.length; from += 2) {
            if (second[from + 1] >= 0) {
                chunk[cell++] = second[from] + (second[0] - first[0] << Integer.SIZE);
                chunk[cell++] = second[from + 1];
            }
        }
        return Arrays.copyOf(chunk, cell);
    }

    /** The heap that the summaries take. Takes constant time. */
    public long heapBytes() {
        return heapBytes;
    }

    private void countBytes() {
        heapBytes = Arrays.stream(chunks, 0, chunkCount).mapToLong(RowSummaries::bytesOf).sum();
    }

    private static long bytesOf(long[] chunk) {
        return IndexNode.REFERENCE_BYTES + IndexNode.arrayBytes((long) Long.BYTES * chunk.length);
    }

    public SummaryView freeze() {
        return complete ? new SummaryView(chunks, chunkCount, lastChunkRows) : SummaryView.UNKNOWN;
    }

    /** The state in types of the JDK, for the next version of this bundle. This object is not used afterwards. */
    public Object[] park() {
        return complete ? new Object[] {Arrays.copyOf(chunks, chunkCount), lastChunkRows} : new Object[0];
    }

    /** The reverse of {@link #park}. */
    public static RowSummaries unpark(Object[] parked) {
        RowSummaries summaries = new RowSummaries();
        if (parked.length == 0) {
            summaries.complete = false;
            return summaries;
        }
        summaries.chunks = (long[][]) parked[0];
        summaries.chunkCount = summaries.chunks.length;
        summaries.lastChunkRows = (Integer) parked[1];
        summaries.countBytes();
        return summaries;
    }
}
