package io.tenon.simulator.backup;

import com.google.protobuf.ByteString;
import io.tenon.api.backup.ChangeFeed.Row;
import io.tenon.simulator.world.RandomStream;
import io.tenon.spi.storage.Bucket;
import io.tenon.spi.storage.RowKeys;
import io.tenon.wire.mvccpb.KeyValue;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;

/** Commits the requests of clients to a history, with the rows that etcd writes for them. Every value names its history, unless two run the same script. */
final class ModelClients {
    private static final int KEYS = 6;
    private static final int TTL_TAG = 0x10;

    private final TrueHistory history;
    private final BackupWorld world;

    ModelClients(TrueHistory history, BackupWorld world) {
        this.history = history;
        this.world = world;
    }

    /** Commits one request of any kind but a compaction. */
    void any(RandomStream random, String tag) {
        switch (random.below(16)) {
            case 0 -> grantLease();
            case 1 -> revokeLease();
            case 2 -> commit(List.of(new Row(Bucket.AUTH_USERS, id(random.below(2)), Optional.of(utf8(tag + history.lastIndex())))), keys());
            case 3, 4 -> delete(List.copyOf(keys().values()).stream().filter(_ -> random.happens(0.4)).toList(), List.of());
            default -> put(IntStream.range(0, KEYS).filter(_ -> random.happens(0.2)).mapToObj(number -> "/" + number).toList(), utf8(tag),
                    random.happens(0.2) ? firstLease().orElse(0L) : 0);
        }
    }

    void put(String key, String value) {
        put(List.of(key), utf8(value), 0);
    }

    void publish(long member) {
        commit(List.of(new Row(Bucket.MEMBERS, id(member), Optional.of(id(member)))), keys());
    }

    /** Writes a value that cannot be compressed. */
    void putLarge(int bytes, RandomStream random) {
        ByteBuffer value = ByteBuffer.allocate(bytes);
        while (value.remaining() >= Long.BYTES) {
            value.putLong(random.bits());
        }
        put(List.of("/large"), value.array(), 0);
    }

    private void put(List<String> named, byte[] value, long lease) {
        SortedMap<String, KeyValue> keys = new TreeMap<>(keys());
        long revision = history.revision() + 1;
        List<Row> rows = new ArrayList<>();
        for (String key : named.isEmpty() ? List.of("/0") : named) {
            KeyValue before = keys.getOrDefault(key, KeyValue.newBuilder().setKey(ByteString.copyFromUtf8(key)).setCreateRevision(revision).build());
            keys.put(key, before.toBuilder().setModRevision(revision).setVersion(before.getVersion() + 1).setValue(ByteString.copyFrom(value)).setLease(lease)
                    .build());
            rows.add(new Row(Bucket.KEY, RowKeys.put(revision, rows.size()), Optional.of(keys.get(key).toByteArray())));
        }
        commit(rows, keys);
    }

    private void delete(List<KeyValue> doomed, List<Row> others) {
        SortedMap<String, KeyValue> keys = new TreeMap<>(keys());
        List<Row> rows = new ArrayList<>();
        for (KeyValue kv : doomed) {
            keys.remove(kv.getKey().toStringUtf8());
            rows.add(new Row(Bucket.KEY, RowKeys.tombstone(history.revision() + 1, rows.size()),
                    Optional.of(KeyValue.newBuilder().setKey(kv.getKey()).build().toByteArray())));
        }
        rows.addAll(others);
        commit(rows, keys);
    }

    private void grantLease() {
        long lease = history.revision() * 1_000 + history.lastIndex();
        commit(List.of(new Row(Bucket.LEASE, id(lease), Optional.of(new byte[] {TTL_TAG, (byte) (1 + lease % 100)}))), keys());
    }

    private void revokeLease() {
        firstLease().ifPresent(lease -> delete(keys().values().stream().filter(kv -> kv.getLease() == lease).toList(),
                List.of(new Row(Bucket.LEASE, id(lease), Optional.empty()))));
    }

    private Optional<Long> firstLease() {
        return history.rows().of(Bucket.LEASE).keySet().stream().findFirst().map(key -> ByteBuffer.wrap(key).getLong());
    }

    /** Removes every row up to a revision that the state of that revision does not need. */
    void compact(long revision) {
        if (revision <= history.rows().compactRevision()) {
            return;
        }
        List<Row> rows = new ArrayList<>(List.of(new Row(Bucket.META, StoreRows.SCHEDULED_COMPACTION, Optional.of(RowKeys.put(revision, 0)))));
        Set<ByteString> seen = new HashSet<>();
        history.rows().of(Bucket.KEY).headMap(RowKeys.first(revision + 1), false).descendingMap().forEach((rowKey, row) -> {
            if (!seen.add(StoreRows.keyValue(row).getKey()) || RowKeys.isTombstone(rowKey)) {
                rows.add(new Row(Bucket.KEY, rowKey, Optional.empty()));
            }
        });
        rows.add(new Row(Bucket.META, StoreRows.FINISHED_COMPACTION, Optional.of(RowKeys.put(revision, 0))));
        commit(rows, keys());
    }

    private SortedMap<String, KeyValue> keys() {
        return history.last().state().keys();
    }

    private void commit(List<Row> rows, SortedMap<String, KeyValue> keys) {
        history.commit(rows, keys, world.nowNanos());
        world.note(history.lastIndex(), () -> "%s commits index %d, revision %d: %s".formatted(history.name(), history.lastIndex(), history.revision(),
                rows.stream().map(row -> row.bucket().bucketName()).distinct().toList()));
    }

    private static byte[] id(long number) {
        return ByteBuffer.allocate(Long.BYTES).putLong(number).array();
    }

    private static byte[] utf8(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
