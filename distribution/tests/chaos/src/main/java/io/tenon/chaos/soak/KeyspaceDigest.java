package io.tenon.chaos.soak;

import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import io.tenon.wire.mvccpb.KeyValue;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** A checksum of all keys with their values, revisions and leases. It does not depend on the order of the changes. Not thread-safe. */
final class KeyspaceDigest {
    private final Map<ByteString, Long> hashes = new HashMap<>();
    private long checksum;

    record Sum(int keys, long checksum) {
    }

    void put(KeyValue row) {
        delete(row.getKey());
        long hash = hash(row);
        hashes.put(row.getKey(), hash);
        checksum += hash;
    }

    void delete(ByteString key) {
        checksum -= Objects.requireNonNullElse(hashes.remove(key), 0L);
    }

    /** True if the key has this row, or if both are absent. */
    boolean has(ByteString key, Optional<KeyValue> row) {
        return Optional.ofNullable(hashes.get(key)).equals(row.map(KeyspaceDigest::hash));
    }

    private static long hash(KeyValue row) {
        return Hashing.farmHashFingerprint64().hashBytes(row.toByteArray()).asLong();
    }

    Sum sum() {
        return new Sum(hashes.size(), checksum);
    }
}
