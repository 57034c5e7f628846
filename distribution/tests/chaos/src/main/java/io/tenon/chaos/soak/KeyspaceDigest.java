package io.tenon.chaos.soak;

import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import io.tenon.wire.mvccpb.KeyValue;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/** A checksum of all keys with their values, revisions and leases. It does not depend on the order of the changes. Not thread-safe. */
final class KeyspaceDigest {
    private final Map<ByteString, Long> hashes = new HashMap<>();
    private long checksum;

    record Sum(int keys, long checksum) {
    }

    void put(KeyValue row) {
        delete(row.getKey());
        long hash = Hashing.farmHashFingerprint64().hashBytes(row.toByteArray()).asLong();
        hashes.put(row.getKey(), hash);
        checksum += hash;
    }

    void delete(ByteString key) {
        checksum -= Objects.requireNonNullElse(hashes.remove(key), 0L);
    }

    Sum sum() {
        return new Sum(hashes.size(), checksum);
    }
}
