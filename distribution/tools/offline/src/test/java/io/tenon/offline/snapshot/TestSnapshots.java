package io.tenon.offline.snapshot;

import com.google.protobuf.ByteString;
import io.tenon.api.consensus.LogMark;
import io.tenon.cluster.EtcdDatabase;
import io.tenon.mvcc.read.StoredKeyValue;
import io.tenon.offline.store.Engines;
import io.tenon.offline.store.RowChanges;
import io.tenon.spi.storage.Bucket;
import io.tenon.spi.storage.EngineSession;
import io.tenon.spi.storage.EngineView;
import io.tenon.spi.storage.RowKeys;
import io.tenon.spi.storage.export.ExportSource;
import io.tenon.storage.memory.MemoryEngine;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

/** Makes snapshots of a small store of keys that were changed and deleted, with several rows of a cluster, which is gone when the snapshot is restored. */
public final class TestSnapshots {
    /** Versions of keys, each a revision. */
    public static final int KEYS = 300;
    private static final int NAMES = 70;
    private static final int DELETION_EVERY = 9;

    private TestSnapshots() {
    }

    public static Path snapshot(Path folder) throws IOException {
        return snapshot(folder, "3.5.0");
    }

    public static Path snapshot(Path folder, String clusterVersion) throws IOException {
        return snapshot(folder, clusterVersion, new RowChanges());
    }

    /** A later state of the same members. */
    public static Path withFurtherPut(Path folder) throws IOException {
        RowChanges rows = new RowChanges();
        rows.put(Bucket.KEY, RowKeys.put(2 + KEYS, 0), StoredKeyValue.encode(utf8("further"), new StoredKeyValue.Numbers(2 + KEYS, 2 + KEYS, 1, 0),
                ByteString.EMPTY));
        return snapshot(folder, "3.5.0", rows);
    }

    /** Also has the first row of a further revision and the guard, as the database of a member that is between the commits of a large deletion. */
    public static Path withInterruptedCommit(Path folder) throws IOException {
        byte[] firstKey = RowKeys.tombstone(2 + KEYS, 0);
        byte[] marker = ByteBuffer.allocate(1 + Long.BYTES + firstKey.length).put((byte) 1).putLong(400).put(firstKey).array();
        RowChanges rows = new RowChanges();
        rows.put(Bucket.KEY, firstKey, StoredKeyValue.tombstone(utf8("key1")));
        rows.put(Bucket.KEY, RowKeys.put(2 + KEYS, 2), new byte[] {7});
        rows.put(Bucket.META, utf8("tenonSplitCommit"), marker);
        return snapshot(folder, "3.5.0", rows);
    }

    /** @param rows are in the snapshot, too */
    static Path snapshot(Path folder, String clusterVersion, RowChanges rows) throws IOException {
        Path file = folder.resolve("snapshot.db");
        try (EngineSession session = new MemoryEngine().open(folder.resolve("store"), Engines.OPTIONS)) {
            long[] created = new long[NAMES];
            long[] version = new long[NAMES];
            for (int revision = 2; revision < 2 + KEYS; revision++) {
                int name = revision % NAMES;
                if (revision % DELETION_EVERY == 0 && version[name] > 0) {
                    version[name] = 0;
                    rows.put(Bucket.KEY, RowKeys.tombstone(revision, 0), StoredKeyValue.tombstone(utf8("key" + name)));
                } else {
                    created[name] = version[name] == 0 ? revision : created[name];
                    version[name]++;
                    rows.put(Bucket.KEY, RowKeys.put(revision, 0), StoredKeyValue.encode(utf8("key" + name),
                            new StoredKeyValue.Numbers(created[name], revision, version[name], 0), ByteString.copyFromUtf8("value ".repeat(20))));
                }
            }
            rows.put(Bucket.MEMBERS, utf8("abc"), utf8("{\"id\":2748,\"peerURLs\":[\"http://127.0.0.1:1\"],\"name\":\"gone\"}"));
            rows.put(Bucket.MEMBERS_REMOVED, utf8("def"), utf8("removed"));
            rows.put(Bucket.CLUSTER, utf8("clusterVersion"), utf8(clusterVersion));
            rows.put(Bucket.META, utf8("confState"), utf8("{\"voters\":[2748],\"auto_leave\":false}"));
            session.commit(rows, new LogMark(3, 400));
            try (EngineView view = session.view(); SnapshotWriter snapshot = SnapshotWriter.at(file)) {
                snapshot.database(new EtcdDatabase().file(ExportSource.of(view))::writeTo);
            }
        }
        return file;
    }

    public static byte[] utf8(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
