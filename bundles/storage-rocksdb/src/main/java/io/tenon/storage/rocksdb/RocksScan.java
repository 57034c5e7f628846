package io.tenon.storage.rocksdb;

import io.tenon.spi.storage.Bucket;
import io.tenon.spi.storage.RowVisitor;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;

/**
 * One scan of a bucket's rows. Rows are read in pieces under the guard's lock and passed to the visitor outside of it, so that a session can be closed at any
 * time, whatever the visitor does. Not thread-safe.
 */
final class RocksScan extends NativeGuard.Resource {
    /** The first piece is small, since many scans stop early; each further one is twice as large. */
    private static final int FIRST_ROWS = 16;
    private static final int MOST_ROWS = 1024;
    private static final int MOST_BYTES = 256 << 10;

    private final Slice end;
    private final ReadOptions options;
    private final RocksIterator rows;
    private int pieceRows = FIRST_ROWS;

    private record Row(byte[] storedKey, byte[] storedValue) {
    }

    private RocksScan(RocksStore store, ReadOptions options, byte[] from, byte[] end) {
        this.options = options;
        this.end = new Slice(end);
        options.setIterateUpperBound(this.end);
        rows = store.iterator(options);
        rows.seek(from);
    }

    /**
     * Visits rows {@code [from, toExclusive)}; an empty bound means no bound. False if the visitor stopped.
     *
     * @param options makes options, which the scan closes
     */
    static boolean run(RocksStore store, Supplier<ReadOptions> options, NativeGuard guard, Range range, RowVisitor visitor) {
        if (range.isEmpty()) {
            return true;
        }
        RocksScan scan = guard.lend(() -> new RocksScan(store, options.get(), range.start(), range.end()));
        try {
            List<Row> piece = guard.read(scan::next);
            while (!piece.isEmpty()) {
                for (Row row : piece) {
                    if (!visitor.row(RowFormat.key(row.storedKey), guard.errors().value(row.storedKey, row.storedValue))) {
                        return false;
                    }
                }
                piece = guard.read(scan::next);
            }
            return true;
        } finally {
            guard.giveBack(scan);
        }
    }

    /** Rows of one bucket, {@code [from, toExclusive)}. */
    record Range(Bucket bucket, byte[] from, byte[] toExclusive) {
        private boolean isEmpty() {
            return toExclusive.length > 0 && Arrays.compareUnsigned(from, toExclusive) >= 0;
        }

        private byte[] start() {
            return RowFormat.storedKey(bucket, from);
        }

        private byte[] end() {
            return toExclusive.length == 0 ? RowFormat.endOf(bucket) : RowFormat.storedKey(bucket, toExclusive);
        }
    }

    private List<Row> next() throws RocksDBException {
        List<Row> piece = new ArrayList<>(pieceRows);
        int bytes = 0;
        while (piece.size() < pieceRows && bytes < MOST_BYTES && rows.isValid()) {
            Row row = new Row(rows.key(), rows.value());
            piece.add(row);
            bytes += row.storedValue.length;
            rows.next();
        }
        if (!rows.isValid()) {
            // Either the end, or an unreadable block: in that case the rows so far must not count as all.
            rows.status();
        }
        pieceRows = Math.min(MOST_ROWS, 2 * pieceRows);
        return piece;
    }

    @Override
    void free() {
        rows.close();
        options.close();
        end.close();
    }
}
