package io.tenon.mapengine;

import io.tenon.spi.storage.Bucket;
import io.tenon.spi.storage.EngineClosedException;
import io.tenon.spi.storage.EngineCorruptException;
import io.tenon.spi.storage.RowVisitor;
import io.tenon.spi.storage.session.HeldSnapshot;
import io.tenon.spi.storage.session.HeldView;
import io.tenon.spi.storage.session.SessionGuard;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Optional;

/** The newest rows of the map, with the changes of later commits undone. Its content is the number of its commit. Thread-safe. */
final class MapView extends HeldView<Long> {
    /** Many visitors stop early, so the pages of a scan begin small. */
    private static final int MIN_PAGE_ROWS = 8;
    private static final int MAX_PAGE_ROWS = 512;

    private final MapRows rows;
    private final UndoLog undo;

    MapView(HeldSnapshot<Long> commit, SessionGuard guard, MapRows rows, UndoLog undo) {
        super(commit, guard);
        this.rows = rows;
        this.undo = undo;
    }

    @Override
    public Optional<byte[]> get(Bucket bucket, byte[] key) {
        byte[] stored = MapRows.key(bucket, key);
        return valueOf(stored, rows.stored(stored));
    }

    private Optional<byte[]> valueOf(byte[] key, Optional<byte[]> newest) {
        Optional<byte[]> stored;
        try {
            stored = undo.valueAt(key, content(), newest);
        } catch (IOException failure) {
            requireOpen();
            throw new UncheckedIOException(failure);
        }
        requireOpen();
        return stored.map(value -> rows.verify(key, value));
    }

    /** If another thread has closed the view during a read, or if it is too old, the images that the read needed may have been pruned. */
    private void requireOpen() {
        if (!undo.reaches(content())) {
            throw new EngineClosedException();
        }
    }

    @Override
    protected boolean visit(Bucket bucket, byte[] from, byte[] toExclusive, RowVisitor visitor) {
        RowVisitor ofBucket = (key, value) -> visitor.row(MapRows.keyInBucket(bucket, key), value);
        byte[] next = MapRows.key(bucket, from);
        byte[] end = toExclusive.length == 0 ? MapRows.end(bucket) : MapRows.key(bucket, toExclusive);
        for (int maxRows = MIN_PAGE_ROWS; ; maxRows = Math.min(2 * maxRows, MAX_PAGE_ROWS)) {
            MapRows.Page page = rows.page(next, end, maxRows);
            for (MapRows.Row row : page.rows()) {
                if (!visitDeleted(next, row.key(), ofBucket) || !visitRow(row.key(), Optional.of(row.value()), ofBucket)) {
                    return false;
                }
                next = MapRows.successor(row.key());
            }
            if (page.isLast()) {
                return visitDeleted(next, end, ofBucket);
            }
        }
    }

    /** Visits the view's rows in a range that is empty in the map. */
    private boolean visitDeleted(byte[] from, byte[] toExclusive, RowVisitor visitor) {
        for (Optional<byte[]> key = undo.firstKey(from, toExclusive); key.isPresent(); key = undo.firstKey(MapRows.successor(key.get()), toExclusive)) {
            if (!visitRow(key.get(), Optional.empty(), visitor)) {
                return false;
            }
        }
        requireOpen();
        return true;
    }

    private boolean visitRow(byte[] key, Optional<byte[]> newest, RowVisitor visitor) {
        return valueOf(key, newest).map(value -> visitor.row(key, value)).orElse(true);
    }

    @Override
    protected EngineCorruptException corrupt(String damage) {
        return rows.corrupt(damage);
    }
}
