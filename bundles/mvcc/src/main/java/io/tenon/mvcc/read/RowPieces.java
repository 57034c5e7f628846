package io.tenon.mvcc.read;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.UnsafeByteOperations;
import com.google.protobuf.WireFormat;
import io.tenon.mvcc.index.RevisionRow;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * The rows that an answer lists, as the values of a repeated field. Their length is measured first. Rows that the {@link RowCacheBudget} can hold are read
 * for that, and kept. Others are measured by their summaries if possible, and read when their piece is sent. Used by one thread at a time, but for
 * {@link #forget}.
 *
 * <p>{@code 0 <= measured <= size}; the pieces cover exactly the rows that are measured.
 */
public final class RowPieces {
    /** A piece ends with the row that makes it this long or longer. */
    static final int PIECE_BYTES = 64 << 10;
    /** Rows that are read in one go. */
    private static final int WINDOW = 4096;
    /** Rows whose summaries are added up to decide whether to hold any. */
    private static final int MAX_FORECAST_ROWS = 16 * WINDOW;
    /** A row of this size or larger is passed on as it is, and not copied into its piece. */
    private static final int OWN_PART_BYTES = 8 << 10;
    /** The objects of a listing, and of its part in the encoded response. */
    private static final int OBJECT_BYTES = 512;

    private final RevisionList revisionList;
    private final int field;
    private final Projection projection;
    private int measured;
    private long sizeBytes;
    private int pieces;
    /** For each piece the position behind its last row, and its length. */
    private int[] ends = new int[4];
    private int[] lengths = new int[4];
    /** The rows of each window; empty once they are not held any more. */
    private Optional<List<byte[][]>> kept = Optional.of(new ArrayList<>());

    /** @param field number of the repeated field */
    RowPieces(RevisionList revisionList, int field, Projection projection) {
        this.revisionList = revisionList;
        this.field = field;
        this.projection = projection;
    }

    /** The only row was read already, and is held. */
    static RowPieces ofRead(RevisionList revisionList, int field, Projection projection, byte[] shown) {
        RowPieces rowPieces = new RowPieces(revisionList, field, projection);
        rowPieces.keep(new byte[][] {shown});
        rowPieces.add(CodedOutputStream.computeByteArraySize(field, shown));
        return rowPieces;
    }

    /** The same rows, none of which is measured or held. */
    RowPieces unread() {
        return new RowPieces(revisionList, field, projection);
    }

    int size() {
        return revisionList.size();
    }

    long heapBytes() {
        return OBJECT_BYTES + revisionList.heapBytes();
    }

    /** Reads all rows without keeping them; empty if they are longer than this together. */
    Optional<List<ByteString>> readIfWithin(MvccView view, int maxBytes) {
        ByteString[] rows = new ByteString[size()];
        long[] bytes = {0};
        RowFetch.fetch(view, revisionList, 0, rows.length, (position, row) -> {
            byte[] shown = projection.of(row);
            bytes[0] += shown.length;
            rows[position] = UnsafeByteOperations.unsafeWrap(shown);
            return bytes[0] <= maxBytes;
        });
        return bytes[0] <= maxBytes ? Optional.of(Arrays.asList(rows)) : Optional.empty();
    }

    /** Encoded length of the measured rows. */
    long sizeBytes() {
        return sizeBytes;
    }

    boolean isMeasured() {
        return measured == revisionList.size();
    }

    /** Measures some more rows; returns how many bytes they have. */
    long measure(MvccView view, RowCacheBudget cacheBudget) {
        int from = measured;
        int to = Math.min(revisionList.size(), from + WINDOW);
        if (from == 0 && exceeds(view, cacheBudget.maxBytes())) {
            cacheBudget.stop();
        }
        Optional<int[]> known = cacheBudget.holdsAll() ? Optional.empty() : knownLengths(view, from, to);
        long before = sizeBytes;
        for (int length : known.orElseGet(() -> readLengths(view, cacheBudget, from, to))) {
            add(length);
        }
        return sizeBytes - before;
    }

    /** True only if the rows are certain to be longer. The first row decides whether all are looked up, which short answers must not pay for. */
    boolean exceeds(MvccView view, long maxBytes) {
        int rows = Math.min(size(), MAX_FORECAST_ROWS);
        return rows > 0 && knownLengths(view, 0, 1).filter(first -> 2L * first[0] * rows > maxBytes).flatMap(_ -> knownLengths(view, 0, rows))
                .filter(all -> Arrays.stream(all).asLongStream().sum() > maxBytes).isPresent();
    }

    /** The encoded lengths of rows by their summaries; empty if the rows have to be read for that. */
    private Optional<int[]> knownLengths(MvccView view, int from, int to) {
        if (projection != Projection.WHOLE) {
            return Optional.empty();
        }
        int[] rowLengths = new int[to - from];
        for (int at = from; at < to; at++) {
            int place = view.summaries().placeOf(new RevisionRow(revisionList.main(at), revisionList.sub(at), false));
            if (place < 0) {
                return Optional.empty();
            }
            int rowBytes = view.summaries().valueBytes(place);
            rowLengths[at - from] = CodedOutputStream.computeTagSize(field) + CodedOutputStream.computeUInt32SizeNoTag(rowBytes) + rowBytes;
        }
        return Optional.of(rowLengths);
    }

    private int[] readLengths(MvccView view, RowCacheBudget cacheBudget, int from, int to) {
        int[] rowLengths = new int[to - from];
        byte[][] rows = new byte[to - from][];
        RowFetch.fetch(view, revisionList, from, to, (position, row) -> {
            byte[] shown = projection.of(row);
            rowLengths[position - from] = CodedOutputStream.computeByteArraySize(field, shown);
            if (cacheBudget.hasRoom(shown.length)) {
                rows[position - from] = shown;
            }
            return true;
        });
        if (cacheBudget.holdsAll()) {
            keep(rows);
        }
        return rowLengths;
    }

    private synchronized void keep(byte[][] rows) {
        kept.ifPresent(windows -> windows.add(rows));
    }

    /** Drops the held rows. Thread-safe. */
    synchronized void forget() {
        kept = Optional.empty();
    }

    private void add(int length) {
        measured++;
        sizeBytes += length;
        boolean begins = pieces == 0 || lengths[pieces - 1] >= PIECE_BYTES;
        if (begins && pieces++ == ends.length) {
            ends = Arrays.copyOf(ends, 2 * pieces);
            lengths = Arrays.copyOf(lengths, 2 * pieces);
        }
        ends[pieces - 1] = measured;
        lengths[pieces - 1] = begins ? length : lengths[pieces - 1] + length;
    }

    int pieces() {
        return pieces;
    }

    int pieceBytes(int piece) {
        return lengths[piece];
    }

    private int start(int piece) {
        return piece == 0 ? 0 : ends[piece - 1];
    }

    /** All rows as they are, without tag and length; empty when they are not held. */
    public synchronized Optional<List<ByteString>> rows() {
        return kept.map(windows -> {
            List<ByteString> rows = new ArrayList<>(revisionList.size());
            windows.forEach(window -> Arrays.stream(window).map(UnsafeByteOperations::unsafeWrap).forEach(rows::add));
            return rows;
        });
    }

    /** A piece, encoded, if its rows are held. */
    Optional<ByteString> keptPiece(int piece) {
        return keptRows(start(piece), ends[piece]).map(rows -> encode(piece, rows));
    }

    private synchronized Optional<byte[][]> keptRows(int from, int to) {
        return kept.map(windows -> {
            byte[][] rows = new byte[to - from][];
            for (int i = from; i < to; i++) {
                rows[i - from] = windows.get(i / WINDOW)[i % WINDOW];
            }
            return rows;
        });
    }

    /** Reads consecutive pieces again, and encodes each. Their rows are read together, in the order of the store. */
    List<ByteString> readPieces(int first, int count, MvccView view) {
        int from = start(first);
        byte[][] rows = new byte[ends[first + count - 1] - from][];
        RowFetch.fetch(view, revisionList, from, from + rows.length, (position, row) -> {
            rows[position - from] = projection.of(row);
            return true;
        });
        List<ByteString> encoded = new ArrayList<>(count);
        for (int piece = first; piece < first + count; piece++) {
            encoded.add(encode(piece, Arrays.copyOfRange(rows, start(piece) - from, ends[piece] - from)));
        }
        return encoded;
    }

    private ByteString encode(int piece, byte[][] rows) {
        ByteString encoded;
        try {
            encoded = encode(rows, lengths[piece] - Arrays.stream(rows).mapToInt(row -> row.length < OWN_PART_BYTES ? 0 : row.length).sum());
        } catch (IOException longer) {
            throw new IllegalStateException("rows of " + lengths[piece] + " bytes are longer when they are read again", longer);
        }
        if (encoded.size() != lengths[piece]) {
            throw new IllegalStateException("rows of " + lengths[piece] + " bytes are " + encoded.size() + " when they are read again");
        }
        return encoded;
    }

    /** Small rows share an array, large ones are parts of their own. */
    private ByteString encode(byte[][] rows, int sharedBytes) throws IOException {
        List<ByteString> parts = new ArrayList<>();
        byte[] shared = new byte[sharedBytes];
        CodedOutputStream out = CodedOutputStream.newInstance(shared);
        int partStart = 0;
        for (byte[] row : rows) {
            out.writeTag(field, WireFormat.WIRETYPE_LENGTH_DELIMITED);
            out.writeUInt32NoTag(row.length);
            if (row.length < OWN_PART_BYTES) {
                out.writeRawBytes(row);
            } else {
                parts.add(UnsafeByteOperations.unsafeWrap(shared, partStart, out.getTotalBytesWritten() - partStart));
                parts.add(UnsafeByteOperations.unsafeWrap(row));
                partStart = out.getTotalBytesWritten();
            }
        }
        parts.add(UnsafeByteOperations.unsafeWrap(shared, partStart, out.getTotalBytesWritten() - partStart));
        return ByteString.copyFrom(parts);
    }
}
