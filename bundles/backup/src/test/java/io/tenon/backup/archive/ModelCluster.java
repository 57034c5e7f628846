package io.tenon.backup.archive;

import com.google.protobuf.ByteString;
import io.tenon.api.backup.ChangeFeed;
import io.tenon.api.backup.ChangeFeed.Position;
import io.tenon.api.consensus.LogMark;
import io.tenon.spi.storage.Bucket;
import io.tenon.spi.storage.EngineView;
import io.tenon.spi.storage.RowKeys;
import io.tenon.spi.storage.RowVisitor;
import io.tenon.wire.mvccpb.KeyValue;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A history of random entries, with the state after each. The same seed gives the same history. */
public final class ModelCluster {
    public static final long TERM = 2;
    public static final long MEMBER_ID = 7;
    static final long FIRST_MILLIS = 1_700_000_000_000L;

    private final List<ChangeFeed.Entry> entries = new ArrayList<>();
    private final Map<String, KeyValue> live = new TreeMap<>();
    private final Set<Long> leases = new TreeSet<>();
    private final Random random;
    private final int maxValueBytes;
    private long revision = 1;

    /** The entries have the indexes from 1 to {@code count}, and are a second apart. */
    public ModelCluster(long seed, int count, int maxValueBytes) {
        random = new Random(seed);
        this.maxValueBytes = maxValueBytes;
        for (int index = 1; index <= count; index++) {
            List<ChangeFeed.Row> rows = nextRows(index);
            entries.add(new ChangeFeed.Entry(index, TERM, revision, millis(index), rows));
        }
    }

    public static long millis(long index) {
        return FIRST_MILLIS + 1_000 * index;
    }

    private List<ChangeFeed.Row> nextRows(long index) {
        int choice = random.nextInt(20);
        if (choice == 0) {
            leases.add(index);
            return List.of(new ChangeFeed.Row(Bucket.LEASE, id(index), Optional.of(new byte[] {0x10, (byte) (1 + index % 100)})));
        }
        if (choice == 1) {
            return List.of(new ChangeFeed.Row(Bucket.AUTH_USERS, id(index % 3), Optional.of(id(index))),
                    new ChangeFeed.Row(Bucket.AUTH, id(0), Optional.of(id(index))));
        }
        if (choice == 2 && !leases.isEmpty()) {
            long lease = leases.iterator().next();
            leases.remove(lease);
            return Stream.concat(delete(kv -> kv.getLease() == lease).stream(), Stream.of(new ChangeFeed.Row(Bucket.LEASE, id(lease), Optional.empty())))
                    .toList();
        }
        String folder = "/" + random.nextInt(8) + "/";
        List<ChangeFeed.Row> deleted = choice == 3 ? delete(kv -> kv.getKey().toStringUtf8().startsWith(folder)) : List.of();
        return deleted.isEmpty() ? put(folder, 1 + random.nextInt(3)) : deleted;
    }

    private static byte[] id(long number) {
        return ByteBuffer.allocate(Long.BYTES).putLong(number).array();
    }

    private List<ChangeFeed.Row> put(String folder, int count) {
        revision++;
        int first = random.nextInt(6);
        return IntStream.range(0, count).mapToObj(sub -> {
            String key = folder + (first + sub);
            byte[] value = new byte[random.nextInt(maxValueBytes)];
            random.nextBytes(value);
            KeyValue before = live.getOrDefault(key, KeyValue.newBuilder().setKey(ByteString.copyFromUtf8(key)).setCreateRevision(revision).build());
            live.put(key, before.toBuilder().setModRevision(revision).setVersion(before.getVersion() + 1).setValue(ByteString.copyFrom(value))
                    .setLease(random.nextInt(3) == 0 ? leases.stream().reduce(0L, Math::max) : 0).build());
            return new ChangeFeed.Row(Bucket.KEY, RowKeys.put(revision, sub), Optional.of(live.get(key).toByteArray()));
        }).toList();
    }

    private List<ChangeFeed.Row> delete(Predicate<KeyValue> which) {
        List<KeyValue> gone = live.values().stream().filter(which).toList();
        live.values().removeIf(which);
        revision += gone.isEmpty() ? 0 : 1;
        return IntStream.range(0, gone.size()).mapToObj(sub -> {
            byte[] rowKey = RowKeys.tombstone(revision, sub);
            return new ChangeFeed.Row(Bucket.KEY, rowKey, Optional.of(KeyValue.newBuilder().setKey(gone.get(sub).getKey()).build().toByteArray()));
        }).toList();
    }

    /** The entries after the first index, up to the second. */
    public List<ChangeFeed.Entry> entries(long from, long to) {
        return entries.subList((int) from, (int) to);
    }

    public long revision(long index) {
        return index == 0 ? 1 : entries.get((int) index - 1).revision();
    }

    public BackupFile draft(BackupFile.Kind kind, long from, long to) {
        return BackupFile.draft(kind, from, new BackupFile.State(new Position(to, TERM, revision(to), 0), millis(to)), MEMBER_ID);
    }

    /** The keys after an entry, by an obvious replay. */
    Map<ByteString, KeyValue> keys(long index) throws IOException {
        Map<ByteString, KeyValue> keys = new HashMap<>();
        for (Map.Entry<byte[], byte[]> row : tables(index).of(Bucket.KEY).entrySet()) {
            KeyValue kv = KeyValue.parseFrom(row.getValue());
            keys.compute(kv.getKey(), (_, _) -> RowKeys.isTombstone(row.getKey()) ? null : kv);
        }
        return keys;
    }

    StateHash hash(long index) throws IOException {
        StateHash hash = StateHash.ofTables(view(index));
        for (KeyValue kv : keys(index).values()) {
            hash = hash.withKey(kv.toByteArray());
        }
        return hash;
    }

    private Tables tables(long index) {
        Tables tables = new Tables();
        entries(0, index).forEach(entry -> entry.rows().forEach(row -> tables.of(row.bucket()).compute(row.key(), (_, _) -> row.value().orElse(null))));
        return tables;
    }

    /** The store after an entry, never compacted. */
    public EngineView view(long index) {
        return new View(tables(index), new LogMark(TERM, index));
    }

    private record View(Tables tables, LogMark applied) implements EngineView {

        @Override
        public Optional<byte[]> get(Bucket bucket, byte[] key) {
            return Optional.ofNullable(tables.of(bucket).get(key));
        }

        @Override
        public void scan(Bucket bucket, byte[] from, byte[] toExclusive, RowVisitor visitor) {
            for (Map.Entry<byte[], byte[]> row : tables.of(bucket).tailMap(from, true).entrySet()) {
                if (toExclusive.length > 0 && Arrays.compareUnsigned(row.getKey(), toExclusive) >= 0 || !visitor.row(row.getKey(), row.getValue())) {
                    return;
                }
            }
        }

        @Override
        public void scanVerified(Bucket bucket, RowVisitor visitor) {
            scan(bucket, new byte[0], new byte[0], visitor);
        }

        @Override
        public long count(Bucket bucket) {
            return tables.of(bucket).size();
        }

        @Override
        public void close() {
            // It holds nothing.
        }
    }
}
