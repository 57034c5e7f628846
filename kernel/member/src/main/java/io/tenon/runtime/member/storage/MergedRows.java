package io.tenon.runtime.member.storage;

import static io.tenon.runtime.member.storage.MemTable.Slice.isBefore;

import io.tenon.spi.state.DerivedRows.EarlierRows;
import io.tenon.spi.state.Rows;
import io.tenon.spi.storage.Bucket;
import io.tenon.spi.storage.EngineClosedException;
import io.tenon.spi.storage.RowVisitor;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The engine's rows with the unsaved ones over them. Rows of the keyspace are never rewritten, so an unsaved row is simply a later one; a
 * row that was compacted but whose deletion is not saved yet may still be seen here, which readers must expect anyway: they ask for rows
 * that their index names.
 */
final class MergedRows implements Rows {
    private final List<MemTable> segments;
    private final MemTable.Slice[] slices;
    private final Optional<SharedView> view;

    /** @param segments oldest first; the last may still grow. Made by the apply loop */
    MergedRows(List<MemTable> segments, Optional<SharedView> view) {
        this.segments = segments;
        this.view = view;
        slices = new MemTable.Slice[segments.size()];
        EarlierRows earlier = EarlierRows.of(this);
        for (int at = 0; at < slices.length; at++) {
            slices[at] = segments.get(at).slice(earlier);
        }
    }

    @Override
    public boolean acquire() {
        return view.isEmpty() || view.get().acquire();
    }

    @Override
    public void release() {
        view.ifPresent(SharedView::release);
    }

    @Override
    public Optional<byte[]> get(Bucket bucket, byte[] key) {
        if (bucket != Bucket.KEY) {
            return Optional.ofNullable(merged(bucket, key, new byte[0]).get(key));
        }
        for (int at = slices.length - 1; at >= 0; at--) {
            if (slices[at].mayHold(key)) {
                Optional<byte[]> row = slices[at].get(key);
                if (row.isPresent()) {
                    return row;
                }
                break;
            }
        }
        return engine().view().get(bucket, key);
    }

    @Override
    public void scan(Bucket bucket, byte[] from, byte[] toExclusive, RowVisitor visitor) {
        if (bucket != Bucket.KEY) {
            for (Map.Entry<byte[], byte[]> row : merged(bucket, from, toExclusive).entrySet()) {
                if (!visitor.row(row.getKey(), row.getValue())) {
                    return;
                }
            }
            return;
        }
        boolean[] going = {true};
        byte[] engineEnd = firstUnsavedKey(toExclusive);
        if (isBefore(from, engineEnd)) {
            // The engine gets the reader's own end: without one, it need not cache the rows.
            engine().view().scan(bucket, from, toExclusive, (key, value) -> isBefore(key, engineEnd) && (going[0] = visitor.row(key, value)));
        }
        for (int at = 0; at < slices.length && going[0]; at++) {
            going[0] = slices[at].scan(from, toExclusive, visitor);
        }
    }

    /**
     * Where the engine's part of a scan ends: a saved segment may still be listed while the view already has its rows, and no row may be
     * visited twice.
     */
    private byte[] firstUnsavedKey(byte[] toExclusive) {
        for (MemTable.Slice slice : slices) {
            if (slice.count() > 0) {
                byte[] first = slice.keys()[0];
                return toExclusive.length == 0 || Arrays.compareUnsigned(first, toExclusive) < 0 ? first : toExclusive;
            }
        }
        return toExclusive;
    }

    private TreeMap<byte[], byte[]> merged(Bucket bucket, byte[] from, byte[] toExclusive) {
        TreeMap<byte[], byte[]> rows = new TreeMap<>(Arrays::compareUnsigned);
        engine().view().scan(bucket, from, toExclusive, (key, value) -> {
            rows.put(key, value);
            return true;
        });
        for (MemTable memTable : segments) {
            for (MemTable.Operation operation : memTable.others()) {
                if (operation.bucket() == bucket && Arrays.compareUnsigned(operation.key(), from) >= 0
                        && (toExclusive.length == 0 || Arrays.compareUnsigned(operation.key(), toExclusive) < 0)) {
                    operation.value().ifPresentOrElse(value -> rows.put(operation.key(), value), () -> rows.remove(operation.key()));
                }
            }
        }
        return rows;
    }

    private SharedView engine() {
        return view.orElseThrow(EngineClosedException::new);
    }
}
