package io.tenon.offline.store;

import io.tenon.spi.storage.Bucket;
import io.tenon.spi.storage.SealedBatch;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** A few changes of a store, made together. One owner; immutable once it is passed to the store. */
public final class RowChanges implements SealedBatch {
    private final List<One> changes = new ArrayList<>();
    private long sizeBytes;

    /** @param value empty for a deletion */
    private record One(Bucket bucket, byte[] key, Optional<byte[]> value) {
    }

    public void put(Bucket bucket, byte[] key, byte[] value) {
        changes.add(new One(bucket, key, Optional.of(value)));
        sizeBytes += key.length + value.length;
    }

    public void delete(Bucket bucket, byte[] key) {
        changes.add(new One(bucket, key, Optional.empty()));
        sizeBytes += key.length;
    }

    @Override
    public int operations() {
        return changes.size();
    }

    @Override
    public long sizeBytes() {
        return sizeBytes;
    }

    @Override
    public void replay(Visitor visitor) {
        for (Bucket bucket : Bucket.values()) {
            for (One change : changes) {
                if (change.bucket == bucket) {
                    change.value.ifPresentOrElse(value -> visitor.put(bucket, change.key, value), () -> visitor.delete(bucket, change.key));
                }
            }
        }
    }
}
