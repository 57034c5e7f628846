package io.tenon.backup.scenario;

import com.google.protobuf.ByteString;
import io.tenon.api.backup.ChangeFeed;
import io.tenon.api.consensus.LogMark;
import io.tenon.backup.archive.StateHash;
import io.tenon.spi.storage.Bucket;
import io.tenon.spi.storage.EngineView;
import io.tenon.spi.storage.RowKeys;
import io.tenon.spi.storage.RowVisitor;
import io.tenon.wire.mvccpb.KeyValue;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;

/** The log of a cluster. Each entry from index 2 on puts one of a few keys, so its index is also its revision. */
final class ScenarioLog {
    private static final int KEYS = 4;

    private final String name;
    private final List<Write> writes = new ArrayList<>();
    private long compactRevision;

    /** @param checksum stands for the id of the request, so it differs between clusters */
    record Write(KeyValue kv, long trueMillis, int checksum) {

        ChangeFeed.Row row() {
            return new ChangeFeed.Row(Bucket.KEY, RowKeys.put(kv.getModRevision(), 0), Optional.of(kv.toByteArray()));
        }
    }

    ScenarioLog(String name) {
        this.name = name;
    }

    /** A cluster on a copy of this one's disk. */
    ScenarioLog copy(String copyName) {
        ScenarioLog copy = new ScenarioLog(copyName);
        copy.writes.addAll(writes);
        copy.compactRevision = compactRevision;
        return copy;
    }

    long lastIndex() {
        return writes.size() + 1L;
    }

    Write at(long index) {
        return writes.get((int) index - 2);
    }

    int checksum(long index) {
        return index == 1 ? name.hashCode() : at(index).checksum;
    }

    /** Equal seeds give equal rows at equal indexes. */
    void write(int sizeBytes, long seed, long trueMillis) {
        long revision = lastIndex() + 1;
        byte[] value = new byte[sizeBytes];
        new Random(31 * seed + revision).nextBytes(value);
        writes.add(new Write(KeyValue.newBuilder().setKey(ByteString.copyFromUtf8("k" + revision % KEYS)).setModRevision(revision)
                .setValue(ByteString.copyFrom(value)).build(), trueMillis, (name + revision).hashCode()));
    }

    void compact() {
        compactRevision = lastIndex();
    }

    StateHash hash(long revision) {
        StateHash hash = StateHash.EMPTY;
        for (long index = Math.max(2, revision - KEYS + 1); index <= revision; index++) {
            hash = hash.withKey(at(index).kv.toByteArray());
        }
        return hash;
    }

    EngineView view() {
        NavigableMap<byte[], byte[]> keys = new TreeMap<>(Arrays::compareUnsigned);
        for (long index = Math.max(2, compactRevision - KEYS + 1); index <= lastIndex(); index++) {
            keys.put(at(index).row().key(), at(index).kv.toByteArray());
        }
        NavigableMap<byte[], byte[]> meta = new TreeMap<>(Arrays::compareUnsigned);
        meta.put("finishedCompactRev".getBytes(StandardCharsets.US_ASCII), RowKeys.put(compactRevision, 0));
        return new View(Map.of(Bucket.KEY, keys, Bucket.META, meta), new LogMark(1, lastIndex()));
    }

    private record View(Map<Bucket, NavigableMap<byte[], byte[]>> buckets, LogMark applied) implements EngineView {

        private NavigableMap<byte[], byte[]> rows(Bucket bucket) {
            return buckets.getOrDefault(bucket, new TreeMap<>(Arrays::compareUnsigned));
        }

        @Override
        public Optional<byte[]> get(Bucket bucket, byte[] key) {
            return Optional.ofNullable(rows(bucket).get(key));
        }

        @Override
        public void scan(Bucket bucket, byte[] from, byte[] toExclusive, RowVisitor visitor) {
            for (Map.Entry<byte[], byte[]> row : rows(bucket).tailMap(from, true).entrySet()) {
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
            return rows(bucket).size();
        }

        @Override
        public void close() {
            // It holds nothing.
        }
    }
}
