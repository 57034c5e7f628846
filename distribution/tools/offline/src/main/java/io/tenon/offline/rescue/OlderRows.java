package io.tenon.offline.rescue;

import com.google.protobuf.ByteString;
import io.tenon.bolt.BoltFile;
import io.tenon.mvcc.read.StoredKeyValue;
import io.tenon.runtime.member.storage.SplitCommit;
import io.tenon.spi.storage.Bucket;
import io.tenon.spi.storage.EngineView;
import io.tenon.spi.storage.RowKeys;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Fills the gaps of a damaged store with the rows of an older state of the same member. A row of the keyspace never changes, so the older copy is right. */
final class OlderRows {
    private static final byte[] UNBOUNDED = {};

    private final StoreFindings damaged;
    private final EngineView kept;
    private final StoreFindings.Rows target;
    /** For each key, its newest version at the damaged store's last compaction, which has removed the versions before. */
    private final Map<ByteString, byte[]> compacted = new HashMap<>();
    private final Set<ByteString> unconfirmed = new HashSet<>();
    private long added;

    /**
     * @param kept   the rows that could be read of the damaged store
     * @param target gets the rows that it lacks
     */
    OlderRows(StoreFindings damaged, EngineView kept, StoreFindings.Rows target) {
        this.damaged = damaged;
        this.kept = kept;
        this.target = target;
    }

    /** Passes on the rows of an older database that are in the gaps. */
    void addFrom(Path database) throws IOException {
        try (BoltFile older = BoltFile.open(database)) {
            long[] lastRevision = {0};
            scan(older, Bucket.KEY, (_, row, value) -> {
                lastRevision[0] = RowKeys.uncheckedMain(row);
                if (lastRevision[0] <= damaged.compactRevision()) {
                    compacted.put(keyOf(value), row);
                }
            });
            scan(older, Bucket.KEY, (_, row, value) -> addVersion(row, value, lastRevision[0]));
            for (Bucket bucket : List.of(Bucket.LEASE, Bucket.AUTH, Bucket.AUTH_ROLES, Bucket.AUTH_USERS)) {
                scan(older, bucket, this::addIfLost);
            }
        }
    }

    private void addVersion(byte[] row, byte[] value, long lastOlderRevision) throws IOException {
        if (RowKeys.uncheckedMain(row) > damaged.compactRevision()) {
            addIfLost(Bucket.KEY, row, value);
        } else if (Arrays.equals(row, compacted.get(keyOf(value))) && !RowKeys.isTombstone(row) && addIfLost(Bucket.KEY, row, value)
                && lastOlderRevision < damaged.compactRevision()) {
            // The compaction may have removed this version together with a later deletion.
            unconfirmed.add(keyOf(value));
        }
    }

    private boolean addIfLost(Bucket bucket, byte[] row, byte[] value) throws IOException {
        boolean lost = damaged.isInGap(bucket, row) && kept.get(bucket, row).isEmpty();
        if (lost) {
            target.row(bucket, row, value);
            added++;
        }
        return lost;
    }

    private static ByteString keyOf(byte[] value) {
        return ByteString.copyFrom(StoredKeyValue.parse(value).keyBytes());
    }

    /** Passes on all rows of a bucket, except the guard of an interrupted commit. */
    static void scan(BoltFile file, Bucket bucket, StoreFindings.Rows rows) throws IOException {
        try {
            file.scan(bucket.bucketName().getBytes(StandardCharsets.US_ASCII), UNBOUNDED, UNBOUNDED, (key, value) -> {
                try {
                    if (bucket != Bucket.KEY || !SplitCommit.isGuard(key, value)) {
                        rows.row(bucket, key, value);
                    }
                    return true;
                } catch (IOException failed) {
                    throw new UncheckedIOException(failed);
                }
            });
        } catch (UncheckedIOException failed) {
            throw failed.getCause();
        }
    }

    /** The number of rows that were passed on. */
    long added() {
        return added;
    }

    /** Keys that came from the older state, and may have been deleted since. */
    Set<ByteString> unconfirmed() {
        return unconfirmed;
    }
}
