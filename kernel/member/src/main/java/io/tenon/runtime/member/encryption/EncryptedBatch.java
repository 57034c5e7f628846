package io.tenon.runtime.member.encryption;

import io.tenon.runtime.member.storage.ImportBatch;
import io.tenon.spi.storage.Bucket;
import io.tenon.spi.storage.BucketTally;
import io.tenon.spi.storage.EngineView;
import io.tenon.spi.storage.RowDigest;
import io.tenon.spi.storage.SealedBatch;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/** Turns the changes of one commit into those of the engine, and continues the store's header. Used by the thread that commits. */
final class EncryptedBatch implements SealedBatch.Visitor {
    private final EncryptedRows rows;
    private final EngineView stored;
    private final Map<Bucket, BucketTally> tallies = new EnumMap<>(Bucket.class);
    /** The last change of each key. The engine gets only these. */
    private final Map<Bucket, Map<ByteBuffer, Change>> changes = new EnumMap<>(Bucket.class);
    private final byte[] lastStoredKey;
    private byte[] lastKey;
    private long savedBytes;

    /** @param digest and {@code savedBytes} are the row's parts of the header */
    private record Change(byte[] storedKey, Optional<byte[]> value, long digest, long savedBytes) {
    }

    /** @param stored the engine's rows before the commit, whose header is {@code before} */
    EncryptedBatch(EncryptedRows rows, EngineView stored, StoreHeader before) {
        this.rows = rows;
        this.stored = stored;
        tallies.putAll(before.tallies());
        savedBytes = before.savedBytes();
        lastStoredKey = before.lastKey();
        lastKey = lastStoredKey;
    }

    @Override
    public void put(Bucket bucket, byte[] key, byte[] value) {
        EncryptedRows.Row row = rows.seal(bucket, key, value);
        replace(bucket, put(row.key(), row.value(), new EncryptedRows.Row(key, value)));
        if (bucket == Bucket.KEY && Arrays.compareUnsigned(key, lastKey) > 0) {
            lastKey = key;
        }
    }

    private static Change put(byte[] storedKey, byte[] storedValue, EncryptedRows.Row plain) {
        return new Change(storedKey, Optional.of(storedValue), RowDigest.of(plain.key(), plain.value()), Math.max(0, plain.value().length - storedValue.length));
    }

    @Override
    public void delete(Bucket bucket, byte[] key) {
        replace(bucket, new Change(rows.storedKey(bucket, key), Optional.empty(), 0, 0));
    }

    private void replace(Bucket bucket, Change next) {
        Change earlier = changes.computeIfAbsent(bucket, _ -> new LinkedHashMap<>()).put(ByteBuffer.wrap(next.storedKey), next);
        if (!EncryptedRows.isPosition(bucket, next.storedKey)) {
            Optional.ofNullable(earlier).or(() -> committed(bucket, next.storedKey)).ifPresent(replaced -> count(bucket, replaced, -1));
            count(bucket, next, 1);
        }
    }

    private Optional<Change> committed(Bucket bucket, byte[] storedKey) {
        if (bucket == Bucket.KEY && Arrays.compareUnsigned(storedKey, lastStoredKey) > 0) {
            return Optional.empty();
        }
        return stored.get(bucket, storedKey).map(value -> put(storedKey, value, rows.open(bucket, storedKey, value)));
    }

    private void count(Bucket bucket, Change change, int sign) {
        if (change.value.isPresent()) {
            BucketTally tally = tallies.getOrDefault(bucket, BucketTally.EMPTY);
            tallies.put(bucket, new BucketTally(tally.rows() + sign, tally.digest() + sign * change.digest));
            savedBytes += sign * change.savedBytes;
        }
    }

    /** The header after the changes. */
    StoreHeader header() {
        return new StoreHeader(tallies, savedBytes, lastKey);
    }

    /** The changes for the engine, with the header. Called once, after the last change. */
    SealedBatch finish() {
        changes.computeIfAbsent(Bucket.META, _ -> new LinkedHashMap<>())
                .put(ByteBuffer.wrap(EncryptedRows.HEADER), new Change(EncryptedRows.HEADER, Optional.of(header().seal(rows.key())), 0, 0));
        ImportBatch batch = new ImportBatch();
        changes.forEach((bucket, ofBucket) -> ofBucket.values().forEach(change -> batch.change(bucket, change.storedKey, change.value)));
        return batch;
    }
}
