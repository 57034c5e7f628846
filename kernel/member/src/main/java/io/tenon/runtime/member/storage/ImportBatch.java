package io.tenon.runtime.member.storage;

import io.tenon.spi.storage.Bucket;
import io.tenon.spi.storage.SealedBatch;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Rows for a store that is being filled. Used by one thread; not changed once it is given to the store. */
public final class ImportBatch implements SealedBatch {
    public static final int MOST_ROWS = 10_000;
    /**
     * Each commit has a fixed cost, so few are better. But MVStore allocates a new buffer for each commit of more than 3 MiB on the disk, and
     * two batches are in the heap at a time.
     */
    public static final long MOST_BYTES = 5L << 19;

    private final List<Row> rows = new ArrayList<>();
    private long sizeBytes;

    private record Row(Bucket bucket, byte[] key, Optional<byte[]> value) {
    }

    /** Rows come bucket by bucket, as a batch is to be replayed. */
    public void add(Bucket bucket, byte[] key, byte[] value) {
        change(bucket, key, Optional.of(value));
    }

    /** An absent value deletes the row. */
    public void change(Bucket bucket, byte[] key, Optional<byte[]> value) {
        rows.add(new Row(bucket, key, value));
        sizeBytes += key.length + (value.isPresent() ? value.get().length : 0);
    }

    /** A single row may exceed the limit of a batch. */
    public boolean hasRoomFor(byte[] key, byte[] value) {
        return rows.isEmpty() || rows.size() < MOST_ROWS && sizeBytes + key.length + value.length <= MOST_BYTES;
    }

    @Override
    public int operations() {
        return rows.size();
    }

    @Override
    public long sizeBytes() {
        return sizeBytes;
    }

    @Override
    public void replay(Visitor visitor) {
        rows.forEach(row -> row.value.ifPresentOrElse(value -> visitor.put(row.bucket, row.key, value), () -> visitor.delete(row.bucket, row.key)));
    }
}
