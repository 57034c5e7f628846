package io.tenon.storage.memory;

import io.tenon.api.consensus.LogMark;
import io.tenon.spi.storage.Bucket;
import io.tenon.spi.storage.BucketTally;
import io.tenon.spi.storage.RowKeys;
import io.tenon.spi.storage.RowVisitor;
import io.tenon.spi.storage.SealedBatch;
import io.tenon.spi.storage.export.ExportSource;
import io.tenon.spi.storage.session.AppliedRows;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;

/**
 * All rows at one commit. Immutable.
 *
 * @param sizeBytes of keys and values
 * @param heapBytes as {@link io.tenon.spi.storage.EngineSession#heapBytes}
 */
record MemoryState(Map<Bucket, SortedRows> buckets, long sizeBytes, long heapBytes) implements ExportSource {
    /** A row counts twice: for its tombstone, or for the rows of a snapshot that arrives beside it. So a tombstone does not count. */
    static final int COPIES = 2;
    /** The two arrays of a row, and its place in a block that is half full. */
    private static final int ROW_BYTES = 56;
    private static final byte[] NO_BOUND = {};
    static final MemoryState EMPTY = new MemoryState(Map.of(), 0, 0);

    SortedRows rows(Bucket bucket) {
        return buckets.getOrDefault(bucket, SortedRows.EMPTY);
    }

    @Override
    public void scan(Bucket bucket, RowVisitor visitor) {
        rows(bucket).scan(NO_BOUND, NO_BOUND, visitor);
    }

    @Override
    public BucketTally tally(Bucket bucket) {
        return rows(Bucket.TENON).get(BucketTally.key(bucket)).map(BucketTally::of).orElse(BucketTally.EMPTY);
    }

    static long heapBytesFor(long rows, long sizeBytes) {
        return COPIES * (rows * ROW_BYTES + sizeBytes);
    }

    private static long heapBytesOf(Bucket bucket, byte[] key, byte[] value) {
        return bucket == Bucket.KEY && key.length == RowKeys.TOMBSTONE_BYTES ? 0 : heapBytesFor(1, (long) key.length + value.length);
    }

    /** The rows after a batch. */
    MemoryState with(SealedBatch batch, LogMark applied) {
        Builder next = new Builder(this);
        batch.replay(next);
        AppliedRows.put(applied, next);
        return next.done();
    }

    /** Applies a batch to a state. One owner, one batch; dropped if the batch fails. */
    static final class Builder implements SealedBatch.Visitor {
        private final MemoryState before;
        private final Map<Bucket, SortedRows.Builder> edits = new EnumMap<>(Bucket.class);
        private final Map<Bucket, BucketTally> tallies = new EnumMap<>(Bucket.class);
        private long sizeBytes;
        private long heapBytes;

        Builder(MemoryState before) {
            this.before = before;
            sizeBytes = before.sizeBytes();
            heapBytes = before.heapBytes();
        }

        long heapBytes() {
            return heapBytes;
        }

        /** The rows put so far, with their tallies. */
        MemoryState done() {
            tallies.forEach((bucket, tally) -> edit(Bucket.TENON).put(BucketTally.key(bucket), tally.toBytes()));
            Map<Bucket, SortedRows> buckets = new EnumMap<>(Bucket.class);
            buckets.putAll(before.buckets());
            edits.forEach((bucket, rowsBuilder) -> buckets.put(bucket, rowsBuilder.done()));
            return new MemoryState(buckets, sizeBytes, heapBytes);
        }

        @Override
        public void put(Bucket bucket, byte[] key, byte[] value) {
            BucketTally tally = tally(bucket).plus(key, value);
            Optional<byte[]> old = edit(bucket).put(key, value);
            tallies.put(bucket, old.isPresent() ? tally.minus(key, old.get()) : tally);
            sizeBytes += value.length + (old.isPresent() ? -old.get().length : key.length);
            heapBytes += heapBytesOf(bucket, key, value) - (old.isPresent() ? heapBytesOf(bucket, key, old.get()) : 0);
        }

        @Override
        public void delete(Bucket bucket, byte[] key) {
            BucketTally tally = tally(bucket);
            edit(bucket).remove(key).ifPresent(old -> {
                tallies.put(bucket, tally.minus(key, old));
                sizeBytes -= key.length + old.length;
                heapBytes -= heapBytesOf(bucket, key, old);
            });
        }

        private BucketTally tally(Bucket bucket) {
            if (bucket == Bucket.TENON) {
                throw new IllegalArgumentException("bucket " + bucket.bucketName() + " belongs to the engine");
            }
            return tallies.computeIfAbsent(bucket, before::tally);
        }

        private SortedRows.Builder edit(Bucket bucket) {
            return edits.computeIfAbsent(bucket, b -> new SortedRows.Builder(before.rows(b)));
        }
    }
}
