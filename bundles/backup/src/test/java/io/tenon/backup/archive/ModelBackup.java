package io.tenon.backup.archive;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import io.tenon.backup.directory.DirectoryProvider;
import io.tenon.spi.backup.BackupTarget;
import io.tenon.spi.encryption.MasterKey;
import io.tenon.wire.mvccpb.KeyValue;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The backup of a {@link ModelCluster} in a directory. */
final class ModelBackup implements AutoCloseable {
    /** Not the folder of the backup, which may be among the sources. */
    private static final Path SCRATCH = Path.of(System.getProperty("java.io.tmpdir"));

    private final ModelCluster cluster;
    private final Path folder;
    private final BackupStore store;
    private final Timeline timeline;
    private BackupFile head;

    ModelBackup(ModelCluster cluster, Path folder, Optional<MasterKey> key) throws IOException {
        this(cluster, folder, key, 1);
    }

    ModelBackup(ModelCluster cluster, Path folder, Optional<MasterKey> key, long clusterId) throws IOException {
        this.cluster = cluster;
        this.folder = Files.createDirectories(folder);
        BackupTarget target = new DirectoryProvider().open(folder.toUri());
        store = new BackupStore(() -> target, key);
        timeline = store.open(store.nextName(clusterId, List.of()));
        head = cluster.draft(BackupFile.Kind.START, 0, 0);
    }

    Timeline timeline() {
        return timeline;
    }

    BackupFile marker(BackupFile.Kind kind, long index) throws IOException {
        store.announce(timeline.name());
        head = new FileUpload(timeline).marker(cluster.draft(kind, index, index), "the target was down");
        return head;
    }

    BackupFile base(long index) throws IOException {
        return new FileUpload(timeline).base(cluster.draft(BackupFile.Kind.BASE, index, index), cluster.view(index), _ -> { });
    }

    BackupFile changes(long from, long to) throws IOException {
        head = new FileUpload(timeline).changes(cluster.draft(BackupFile.Kind.CHANGES, from, to), head, cluster.entries(from, to), 0);
        return head;
    }

    BackupFile bridge(long from, long to) throws IOException {
        head = new FileUpload(timeline).bridge(cluster.draft(BackupFile.Kind.BRIDGE, from, to), cluster.draft(BackupFile.Kind.CHANGES, from, from),
                cluster.view(to), _ -> { });
        return head;
    }

    BackupFile hash(long index) throws IOException {
        return new FileUpload(timeline).hash(cluster.draft(BackupFile.Kind.VERIFIED, index, index), cluster.hash(index));
    }

    Path file(String object) {
        return folder.resolve(timeline.fullName(object));
    }

    Recovery recovery() {
        return new Recovery(timeline, SCRATCH, new Progress(_ -> { }));
    }

    Lineage lineage() throws IOException {
        return new Lineage(new Lineage.Context(store, SCRATCH, new Progress(_ -> { }), new HashMap<>()), timeline.name());
    }

    Verification verification() throws IOException {
        return new Verification(Catalog.of(timeline), SCRATCH, new Progress(_ -> { }));
    }

    RecoveredState at(long index) throws IOException {
        return recovery().stateAt(new RecoveryPoint.Time(Instant.ofEpochMilli(ModelCluster.millis(index) + 999)), ByteString.EMPTY);
    }

    static Map<ByteString, KeyValue> keys(RecoveredState state) throws IOException {
        Map<ByteString, KeyValue> keys = new HashMap<>();
        try (RecoveredState.Keys all = state.keys()) {
            for (Optional<RecoveredState.Key> key = all.next(); key.isPresent(); key = all.next()) {
                KeyValue kv = KeyValue.parseFrom(key.get().kv());
                keys.put(kv.getKey(), kv);
            }
        }
        return keys;
    }

    /** Checks keys, leases and users after an entry. */
    void assertRecovers(long index) throws IOException {
        try (RecoveredState state = at(index)) {
            assertEquals(cluster.revision(index), state.point().revision());
            assertEquals(cluster.hash(index), state.hash(), "at index " + index);
        }
    }

    @Override
    public void close() {
        store.close();
    }
}
