package io.tenon.backup.archive;

import io.tenon.spi.storage.Bucket;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** The rows outside of the keyspace: leases, users, roles and the cluster's version. They are in the heap, as in a member. Used by one thread. */
final class Tables {
    private final Map<Bucket, NavigableMap<byte[], byte[]>> buckets = new EnumMap<>(Bucket.class);

    /** The caller may change them. */
    NavigableMap<byte[], byte[]> of(Bucket bucket) {
        return buckets.computeIfAbsent(bucket, _ -> new TreeMap<>(Arrays::compareUnsigned));
    }

    /** Each change of a user or a role raises a revision in this bucket. */
    boolean hasAuthOf(Tables other) {
        return Arrays.deepEquals(of(Bucket.AUTH).values().toArray(), other.of(Bucket.AUTH).values().toArray());
    }
}
