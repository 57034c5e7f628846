package io.tenon.offline.recover;

import com.google.protobuf.ByteString;
import io.tenon.api.cluster.ClusterMember;
import io.tenon.api.cluster.MemberJson;
import io.tenon.api.consensus.LogMark;
import io.tenon.api.encryption.EncryptableFile;
import io.tenon.api.memory.HeapBudget;
import io.tenon.bolt.BoltBucket;
import io.tenon.bolt.BoltFile;
import io.tenon.spi.storage.Bucket;
import io.tenon.spi.storage.RowKeys;
import io.tenon.wire.mvccpb.KeyValue;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The facts of a database of etcd that a few pages tell.
 *
 * @param revision  the one that a member would serve
 * @param compacted rows up to this revision may have been removed
 * @param place     the last applied entry; zero if it is unknown
 * @param memberIds of the members and of the removed ones, in hexadecimal digits
 */
record Contents(long revision, long compacted, LogMark place, List<ClusterMember> members, Set<String> memberIds) {
    private static final long MAX_COUNTING_BYTES = HeapBudget.TASK.bytes();
    private static final int KEY_HEAP_BYTES = 100;
    static final byte[] UNBOUNDED = {};
    static final String SCHEDULED_COMPACTION = "scheduledCompactRev";

    static Contents of(Path database) throws IOException {
        return of(EncryptableFile.plain(database));
    }

    static Contents of(EncryptableFile database) throws IOException {
        try (BoltFile file = BoltFile.open(database.open())) {
            List<ClusterMember> members = new ArrayList<>();
            Set<String> ids = new HashSet<>();
            scan(file, Bucket.MEMBERS, (id, member) -> {
                members.add(MemberJson.read(new String(member, StandardCharsets.UTF_8)).member());
                ids.add(new String(id, StandardCharsets.UTF_8));
                return true;
            });
            scan(file, Bucket.MEMBERS_REMOVED, (id, _) -> {
                ids.add(new String(id, StandardCharsets.UTF_8));
                return true;
            });
            long compacted = Math.max(number(file, SCHEDULED_COMPACTION), number(file, "finishedCompactRev"));
            return new Contents(Math.max(Math.max(1, compacted), newestRow(file)), compacted, new LogMark(number(file, "term"), number(file, "consistent_index")),
                    members, ids);
        } catch (IllegalArgumentException malformed) {
            throw new IOException("a row of the database is malformed: " + malformed.getMessage(), malformed);
        }
    }

    /** The number of keys at the last revision. Reads all rows, and holds the keys in memory. */
    static int countKeys(Path database) throws IOException {
        Set<ByteString> keys = new HashSet<>();
        long[] heapBytes = {0};
        try (BoltFile file = BoltFile.open(database)) {
            scan(file, Bucket.KEY, (row, value) -> {
                if (RowKeys.isTombstone(row)) {
                    heapBytes[0] -= keys.remove(keyOf(value)) ? KEY_HEAP_BYTES + keyOf(value).size() : 0;
                } else if (value.length > 0) { // An empty row only keeps a revision.
                    heapBytes[0] += keys.add(keyOf(value)) ? KEY_HEAP_BYTES + keyOf(value).size() : 0;
                }
                return heapBytes[0] <= MAX_COUNTING_BYTES;
            });
        } catch (UncheckedIOException malformed) {
            throw malformed.getCause();
        }
        if (heapBytes[0] > MAX_COUNTING_BYTES) {
            throw new IOException("at least " + keys.size() + " are too many for the heap");
        }
        return keys.size();
    }

    private static ByteString keyOf(byte[] value) {
        try {
            return KeyValue.parseFrom(value).getKey();
        } catch (IOException malformed) {
            throw new UncheckedIOException(malformed);
        }
    }

    static void scan(BoltFile file, Bucket bucket, BoltBucket.Rows rows) throws IOException {
        file.scan(bytes(bucket.bucketName()), UNBOUNDED, UNBOUNDED, rows);
    }

    static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static long number(BoltFile file, String name) throws IOException {
        return file.value(bytes(Bucket.META.bucketName()), bytes(name)).filter(value -> value.length >= Long.BYTES)
                .map(value -> ByteBuffer.wrap(value).getLong()).orElse(0L);
    }

    /** Found by bisection, because the file is only read forwards. */
    private static long newestRow(BoltFile file) throws IOException {
        long low = 0;
        long high = Long.MAX_VALUE;
        while (low < high) {
            long middle = high - (high - low) / 2;
            boolean[] found = {false};
            file.scan(bytes(Bucket.KEY.bucketName()), RowKeys.first(middle), UNBOUNDED, (_, _) -> {
                found[0] = true;
                return false;
            });
            low = found[0] ? middle : low;
            high = found[0] ? high : middle - 1;
        }
        return low;
    }

    /** True if the cluster has certainly begun with a restore: an entry makes at most one revision, and a restore begins a new log. */
    boolean showsRestore() {
        return place.index() > 0 && revision > place.index() + 1;
    }

    boolean sharesMemberWith(Contents other) {
        return !Collections.disjoint(memberIds, other.memberIds);
    }
}
