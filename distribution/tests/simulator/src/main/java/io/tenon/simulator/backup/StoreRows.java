package io.tenon.simulator.backup;

import com.google.protobuf.InvalidProtocolBufferException;
import io.tenon.api.backup.ChangeFeed.Row;
import io.tenon.bolt.BoltBytes;
import io.tenon.bolt.BoltFile;
import io.tenon.bolt.BoltVisitor;
import io.tenon.bolt.Meta;
import io.tenon.spi.storage.Bucket;
import io.tenon.spi.storage.RowKeys;
import io.tenon.spi.storage.SealedBatch;
import io.tenon.wire.mvccpb.KeyValue;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** All rows of a store, as in etcd's database. */
final class StoreRows {
    static final byte[] SCHEDULED_COMPACTION = "scheduledCompactRev".getBytes(StandardCharsets.US_ASCII);
    static final byte[] FINISHED_COMPACTION = "finishedCompactRev".getBytes(StandardCharsets.US_ASCII);

    private final Map<Bucket, NavigableMap<byte[], byte[]>> buckets = new EnumMap<>(Bucket.class);

    /** Reads a snapshot. */
    static StoreRows ofDatabase(byte[] database) throws IOException {
        BoltBytes bytes = new BoltBytes() {
            @Override
            public ByteBuffer read(long offset, int sizeBytes) {
                return ByteBuffer.wrap(Arrays.copyOfRange(database, (int) offset, (int) Math.min(database.length, offset + sizeBytes)))
                        .order(ByteOrder.LITTLE_ENDIAN);
            }

            @Override
            public long sizeBytes() {
                return database.length;
            }
        };
        StoreRows rows = new StoreRows();
        try (BoltFile file = BoltFile.of(bytes, Meta.newest(bytes))) {
            file.read(new BoltVisitor() {
                private Bucket bucket = Bucket.META;

                @Override
                public void bucket(int depth, byte[] name) {
                    bucket = Bucket.of(new String(name, StandardCharsets.UTF_8)).orElseThrow();
                }

                @Override
                public void row(int depth, byte[] key, byte[] value) {
                    rows.of(bucket).put(key, value);
                }
            });
        }
        return rows;
    }

    NavigableMap<byte[], byte[]> of(Bucket bucket) {
        return buckets.computeIfAbsent(bucket, _ -> new TreeMap<>(Arrays::compareUnsigned));
    }

    StoreRows copy() {
        StoreRows copy = new StoreRows();
        buckets.forEach((bucket, rows) -> copy.of(bucket).putAll(rows));
        return copy;
    }

    void apply(List<Row> rows) {
        rows.forEach(row -> of(row.bucket()).compute(row.key(), (_, _) -> row.value().orElse(null)));
    }

    /** The revision of the newest row of the keyspace, from which etcdutl and Tenon raise the revision of a snapshot. */
    long newestRowRevision() {
        return of(Bucket.KEY).isEmpty() ? 0 : RowKeys.main(of(Bucket.KEY).lastKey());
    }

    long compactRevision() {
        return Optional.ofNullable(of(Bucket.META).get(SCHEDULED_COMPACTION)).map(RowKeys::main).orElse(0L);
    }

    /** The revision with which a member starts on these rows. */
    long revision() {
        return Math.max(1, Math.max(newestRowRevision(), compactRevision()));
    }

    boolean hasLease(long id) {
        return of(Bucket.LEASE).containsKey(ByteBuffer.allocate(Long.BYTES).putLong(id).array());
    }

    static KeyValue keyValue(byte[] row) {
        try {
            return KeyValue.parseFrom(row);
        } catch (InvalidProtocolBufferException malformed) {
            throw new UncheckedIOException(malformed);
        }
    }

    /** The keys at the newest revision. The row that a raised revision leaves has no key. */
    SortedMap<String, KeyValue> keys() {
        SortedMap<String, KeyValue> keys = new TreeMap<>();
        of(Bucket.KEY).forEach((rowKey, row) -> {
            KeyValue kv = keyValue(row);
            keys.compute(kv.getKey().toStringUtf8(), (key, _) -> RowKeys.isTombstone(rowKey) || key.isEmpty() ? null : kv);
        });
        return keys;
    }

    /** The leases and users, which change without a revision. */
    String tables() {
        StringBuilder text = new StringBuilder();
        for (Bucket bucket : List.of(Bucket.LEASE, Bucket.AUTH_USERS)) {
            of(bucket).forEach((key, value) -> text.append(bucket.bucketName()).append(' ').append(HexFormat.of().formatHex(key)).append('=')
                    .append(HexFormat.of().formatHex(value)).append(';'));
        }
        return text.toString();
    }

    /** All rows as one commit for an empty store. */
    SealedBatch batch() {
        return new SealedBatch() {
            @Override
            public int operations() {
                return buckets.values().stream().mapToInt(Map::size).sum();
            }

            @Override
            public long sizeBytes() {
                return buckets.values().stream().flatMap(rows -> rows.values().stream()).mapToLong(value -> value.length).sum();
            }

            @Override
            public void replay(Visitor visitor) {
                buckets.forEach((bucket, rows) -> rows.forEach((key, value) -> visitor.put(bucket, key, value)));
            }
        };
    }
}
