package io.tenon.offline.convert;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.tenon.api.config.Compat;
import io.tenon.api.config.DatabasePlaceholder;
import io.tenon.api.consensus.Entry;
import io.tenon.api.consensus.EntryType;
import io.tenon.api.consensus.LogMark;
import io.tenon.api.consensus.Snapshot;
import io.tenon.api.v2.OmittedV2Keys;
import io.tenon.offline.UtilResult;
import io.tenon.offline.snapshot.TestSnapshots;
import io.tenon.offline.store.MemberFolder;
import io.tenon.offline.store.MemberStore;
import io.tenon.offline.store.OfflineLog;
import io.tenon.offline.store.RowChanges;
import io.tenon.runtime.member.proposal.RequestCodec;
import io.tenon.spi.storage.Bucket;
import io.tenon.spi.storage.EngineView;
import io.tenon.wire.etcdserverpb.InternalRaftRequest;
import io.tenon.wire.etcdserverpb.Request;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("full")
class ConversionTest {
    private static final String SELF = "8e9e05c52164694d";

    @TempDir
    private Path folder;
    private MemberFolder data;

    @BeforeEach
    void makeOneOfEtcd() throws IOException {
        data = new MemberFolder(folder.resolve("data"), Optional.empty());
        UtilResult.of("snapshot", "restore", TestSnapshots.snapshot(folder), "--data-dir", data.root()).ok();
    }

    private Map<String, String> rows(Bucket bucket) throws IOException {
        Map<String, String> rows = new TreeMap<>();
        try (MemberStore store = MemberStore.open(data); EngineView view = store.session().view()) {
            view.scan(bucket, new byte[0], new byte[0], (key, value) ->
                    rows.put(new String(key, StandardCharsets.UTF_8), new String(value, StandardCharsets.UTF_8)) == null);
        }
        return rows;
    }

    private Snapshot logged() throws IOException {
        try (OfflineLog log = OfflineLog.open(data.log())) {
            return log.inspected().recovery().snapshot();
        }
    }

    /** etcd 3.5 promotes a learner, or removes a member, in its v2 store, and may leave the rows as they were. */
    @Test
    void memberRowsMatchTheLog() throws IOException {
        try (MemberStore store = MemberStore.openForChange(data)) {
            RowChanges stale = new RowChanges();
            stale.put(Bucket.MEMBERS, TestSnapshots.utf8(SELF),
                    TestSnapshots.utf8("{\"id\":10276657743932975437,\"peerURLs\":[\"http://localhost:2380\"],\"isLearner\":true}"));
            stale.put(Bucket.MEMBERS, TestSnapshots.utf8("abc"), TestSnapshots.utf8("{\"id\":2748,\"peerURLs\":[\"http://127.0.0.1:1\"]}"));
            store.session().commit(stale, store.session().applied());
            store.session().flush();
        }
        UtilResult.of("convert", data.root(), "--to", "3.7").ok();
        assertEquals(Map.of(SELF, "{\"id\":10276657743932975437,\"peerURLs\":[\"http://localhost:2380\"]}"), rows(Bucket.MEMBERS));
        assertEquals("{\"voters\":[10276657743932975437],\"auto_leave\":false}", rows(Bucket.META).get("confState"));
        assertEquals(List.of(0x8e9e05c52164694dL), logged().confState().voters());
    }

    @Test
    void convertedVersionsAreAcceptedByEtcd() throws IOException {
        for (List<String> step : List.of(List.of("3.6", "3.5.0", "none"), List.of("3.7", "3.6.0", "3.6.0"), List.of("3.6", "3.6.0", "3.6.0"),
                List.of("3.5", "3.5.0", "none"))) {
            UtilResult.of("convert", data.root(), "--to", step.getFirst()).ok();
            assertEquals(step.get(1), rows(Bucket.CLUSTER).get("clusterVersion"), "to " + step.getFirst());
            assertEquals(step.get(2), rows(Bucket.META).getOrDefault("storageVersion", "none"), "to " + step.getFirst());
        }
    }

    @Test
    void directoryOf38GetsItsSnapshotFileBeforeAnOlderVersion() throws IOException {
        for (String version : List.of("3.6", "3.7", "3.8")) {
            UtilResult.of("convert", data.root(), "--to", version).ok();
        }
        String hash = UtilResult.of("hashkv", data.root()).ok();
        try (Stream<Path> files = Files.list(data.snap())) {
            for (Path file : files.filter(path -> path.toString().endsWith(".snap")).toList()) {
                Files.delete(file);
            }
        }
        // As after a purge, the log no longer begins at entry 0.
        Path log = data.log().walDirectory();
        Files.move(log.resolve("0000000000000000-0000000000000000.wal"), log.resolve("0000000000000001-0000000000000001.wal"));
        UtilResult.of("migrate", "--data-dir", data.root(), "--target-version", "3.6", "--force").ok();
        assertEquals(hash, UtilResult.of("hashkv", data.root()).ok());
    }

    @Test
    void oldEngineFilesAreRemoved() throws IOException {
        String hash = UtilResult.of("hashkv", data.root()).ok();
        UtilResult.of("convert", data.root(), "--to", "3.5", "--engine", "mvstore").ok();
        assertTrue(DatabasePlaceholder.isAt(data.database()));
        // An interrupted attempt.
        Files.createDirectory(data.engines().resolve("7-bolt"));
        UtilResult.of("convert", data.root(), "--to", "3.5").ok();
        try (Stream<Path> left = Files.list(data.engines())) {
            assertEquals(List.of("8-bolt", "FINGERPRINT", "MANIFEST"), left.map(path -> path.getFileName().toString()).sorted().toList());
        }
        assertTrue(Files.exists(data.database()) && !DatabasePlaceholder.isAt(data.database()));
        assertEquals(hash, UtilResult.of("hashkv", data.root()).ok());
    }

    @Test
    void unappliedV2EntriesAreRefused() throws IOException {
        assertEquals("No custom content found in v2store.", UtilResult.of("check", "v2store", "--data-dir", data.root()).ok());
        Request put = Request.newBuilder().setMethod("PUT").setPath("/1/a").setVal("b").build();
        Entry entry = new Entry(1, 2, EntryType.NORMAL, new RequestCodec(Compat.V3_5).encode(InternalRaftRequest.newBuilder().setV2(put).build(), 7));
        try (OfflineLog log = OfflineLog.open(data.log())) {
            log.append(List.of(entry), log.inspected().recovery().hardState());
        }
        assertEquals(new UtilResult(1, "", "Error: detected custom content in v2store"), UtilResult.of("check", "v2store", "--data-dir", data.root()));
        UtilResult refused = UtilResult.of("convert", data.root(), "--to", "3.6");
        assertEquals(1, refused.exit());
        assertTrue(refused.err().contains("the log ends with 1 entries that are not applied"), refused.err());
        UtilResult.of("convert", data.root(), "--to", "3.5").ok();
        UtilResult.of("snapshot", "save", folder.resolve("late.db"), "--data-dir", data.root()).ok();
    }

    @Test
    void snapshotWithoutTheV2KeysIsRefusedFor35() throws IOException {
        UtilResult.of("convert", data.root(), "--to", "3.5", "--engine", "mvstore").ok();
        Snapshot complete = logged();
        String marked = complete.data().toStringUtf8().replace("\"members\":", "\"m\":{\"Path\":\"" + OmittedV2Keys.PATH + "\"},\"members\":");
        try (OfflineLog log = OfflineLog.open(data.log())) {
            log.save(new Snapshot(complete.index(), complete.term(), complete.confState(), ByteString.copyFromUtf8(marked)));
        }
        UtilResult refused = UtilResult.of("convert", data.root(), "--to", "3.5");
        assertTrue(refused.err().contains("the newest snapshot lacks keys of the v2 API"), refused.err());
        assertTrue(DatabasePlaceholder.isAt(data.database()));
        UtilResult.of("convert", data.root(), "--to", "3.6").ok();
    }

    @Test
    void backupIsASeparateDataDirectory() throws IOException {
        Path backup = folder.resolve("backups/today");
        UtilResult.of("backup", "--data-dir", data.root(), "--backup-dir", backup).ok();
        assertEquals(UtilResult.of("hashkv", data.root()).ok(), UtilResult.of("hashkv", backup).ok());
        try (Stream<Path> left = Files.list(backup.getParent())) {
            assertEquals(List.of(backup), left.toList());
        }
        assertEquals(1, UtilResult.of("backup", "--data-dir", data.root(), "--backup-dir", backup).exit());
    }

    @Test
    void migrateChangesOnlyTheStorageVersion() throws IOException {
        UtilResult.of("migrate", "--data-dir", data.root(), "--target-version", "3.6").ok();
        assertEquals("3.6.0", rows(Bucket.META).get("storageVersion"));
        assertEquals("3.5.0", rows(Bucket.CLUSTER).get("clusterVersion"));
        assertEquals("storage version up-to-date: 3.6", UtilResult.of("migrate", "--data-dir", data.root(), "--target-version", "3.6").ok());
        UtilResult.of("convert", data.root(), "--to", "3.7").ok();
        UtilResult refused = UtilResult.of("migrate", "--data-dir", data.root(), "--target-version", "3.5");
        assertTrue(refused.err().startsWith("Error: the cluster has version 3.6.0"), refused.err());
        UtilResult.of("migrate", "--data-dir", data.root(), "--target-version", "3.5", "--force").ok();
        assertEquals(null, rows(Bucket.META).get("storageVersion"));
        try (MemberStore store = MemberStore.open(data)) {
            assertEquals(new LogMark(1, 1), store.session().applied());
        }
    }
}
