package io.tenon.offline.snapshot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.api.config.DataVersions;
import io.tenon.api.consensus.LogMark;
import io.tenon.offline.UtilResult;
import io.tenon.offline.store.MemberFolder;
import io.tenon.offline.store.MemberStore;
import io.tenon.offline.store.RowChanges;
import io.tenon.offline.store.StoredVersion;
import io.tenon.runtime.member.folder.DataDirectory;
import io.tenon.spi.storage.Bucket;
import io.tenon.spi.storage.EngineView;
import io.tenon.spi.storage.RowKeys;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("full")
class RestorationTest {
    private static final String CLUSTER = "m1=http://127.0.0.1:1001,m2=http://127.0.0.1:1002,m3=http://127.0.0.1:1003";

    @TempDir
    private Path folder;
    private Path snapshot;
    private Path data;

    @BeforeEach
    void save() throws IOException {
        snapshot = TestSnapshots.snapshot(folder);
        data = folder.resolve("data");
    }

    private UtilResult restore(Object... more) {
        List<Object> words = new ArrayList<>(List.of("snapshot", "restore", snapshot, "--data-dir", data, "--name", "m2", "--initial-cluster", CLUSTER,
                "--initial-advertise-peer-urls", "http://127.0.0.1:1002"));
        words.addAll(List.of(more));
        return UtilResult.of(words.toArray());
    }

    private List<String> keys(Bucket bucket) throws IOException {
        List<String> keys = new ArrayList<>();
        try (MemberStore store = MemberStore.open(new MemberFolder(data, Optional.empty())); EngineView view = store.session().view()) {
            assertEquals(new LogMark(1, 3), view.applied());
            assertEquals(0, store.entriesBehind());
            assertEquals(TestSnapshots.KEYS, view.count(Bucket.KEY));
            view.scan(bucket, new byte[0], new byte[0], (key, value) -> keys.add(new String(key, StandardCharsets.UTF_8)));
        }
        return keys;
    }

    /** The ids are those that "etcdutl snapshot restore" gives with these flags. */
    @ParameterizedTest
    @ValueSource(strings = {"", "bolt", "mvstore", "rocksdb", "memory"})
    void directoryHasOnlyTheNewMembers(String engine) throws IOException {
        (engine.isEmpty() ? restore() : restore("--engine", engine)).ok();
        assertEquals(List.of("1ae846329d709b71", "78d3e013db408e51", "d7cd320dba482fdb"), keys(Bucket.MEMBERS));
        assertEquals(List.of(), keys(Bucket.MEMBERS_REMOVED));
        assertFalse(Files.exists(data.resolve(DataDirectory.UNFINISHED_RESTORE)));
    }

    @Test
    void rowsOfAnInterruptedCommitAreLeftOut() throws IOException {
        snapshot = TestSnapshots.withInterruptedCommit(Files.createDirectory(folder.resolve("interrupted")));
        restore().ok();
        assertFalse(keys(Bucket.META).contains("tenonSplitCommit"));
    }

    @Test
    void walDirectoryMayBeElsewhere() {
        Path wal = folder.resolve("wal");
        restore("--wal-dir", wal).ok();
        assertTrue(Files.exists(wal.resolve("0000000000000000-0000000000000000.wal")));
        assertFalse(Files.exists(data.resolve("member").resolve("wal")));
        assertEquals(TestSnapshots.KEYS + 1, Integer.parseInt(UtilResult.of("hashkv", snapshot).ok().split(", ")[1]));
        assertEquals("", UtilResult.of("defrag", "--data-dir", data, "--wal-dir", wal).err());
    }

    @Test
    void nonEmptyDirectoryIsRefused() throws IOException {
        Files.createDirectories(data);
        Files.writeString(data.resolve("mine"), "text");
        assertEquals(new UtilResult(1, "", "Error: data-dir \"" + data + "\" not empty or could not be read"), restore());
        assertEquals("text", Files.readString(data.resolve("mine")));
        Files.delete(data.resolve("mine"));
        restore().ok();
        assertEquals(1, restore().exit());
    }

    @Test
    void restorePrintsItsSourceAndTarget() {
        List<String> lines = restore("--bump-revision", 1000, "--mark-compacted").err().lines().toList();
        assertEquals(5, lines.size());
        assertTrue(lines.stream().anyMatch(line -> line.matches("added member name=m3 id=\\w{16} peer-urls=http://127.0.0.1:1003")), lines.toString());
        assertTrue(lines.getLast().startsWith("restored snapshot path=" + snapshot + " revision=1301 data-dir=" + data + " wal-dir="), lines.getLast());
    }

    private static Path file(Path path) throws IOException {
        Files.createDirectories(path.getParent());
        return Files.writeString(path, "text");
    }

    @Test
    void newVolumesKeepLostAndFound() throws IOException {
        Path wal = folder.resolve("wal");
        List<Path> recovered = List.of(file(data.resolve("lost+found/#1")), file(wal.resolve("lost+found/#2")));
        assertEquals(1, restore("--wal-dir", wal, "--bump-revision", Long.MAX_VALUE, "--mark-compacted").exit());
        restore("--wal-dir", wal).ok();
        assertTrue(recovered.stream().allMatch(Files::exists));
    }

    @Test
    void recordsOfManagedMembershipDoNotBlockRestore() throws IOException {
        List<Path> records = List.of(file(data.resolve("cluster-seen")), file(data.resolve("exclude-peers")));
        Path force = file(data.resolve("force-new-cluster"));
        assertEquals(1, restore().exit(), "the restored member would remove all others");
        Files.delete(force);
        restore().ok();
        assertTrue(records.stream().allMatch(Files::exists));
    }

    @Test
    void killedRestoreAndRefusedStartDoNotBlockRestore() throws IOException {
        Path wal = folder.resolve("wal");
        file(data.resolve("restore.unfinished/member/snap/db"));
        file(wal.resolve("restore.unfinished"));
        file(wal.resolve("0000000000000000-0000000000000000.wal"));
        file(data.resolve("member/tenon/felix-0.lock"));
        restore("--wal-dir", wal).ok();
        assertFalse(Files.exists(data.resolve("restore.unfinished")) || Files.exists(wal.resolve("restore.unfinished")));
        assertEquals("", UtilResult.of("defrag", "--data-dir", data, "--wal-dir", wal).err());
    }

    @ParameterizedTest
    @ValueSource(strings = {"wal/0000000000000000-0000000000000000.wal", "data/member/tenon/MANIFEST", "data/member/snap/db"})
    void dataBesideKilledRestoreIsKept(String name) throws IOException {
        file(data.resolve("restore.unfinished/member/snap/db"));
        Path kept = file(folder.resolve(name));
        assertTrue(restore("--wal-dir", folder.resolve("wal")).err().endsWith("not empty or could not be read"));
        assertEquals("text", Files.readString(kept));
    }

    @Test
    void runningRestoreIsNotDisturbed() throws IOException {
        try (RestoreTarget running = RestoreTarget.claim(new MemberFolder(data, Optional.empty()))) {
            Path copy = file(running.unfinished().database());
            assertTrue(restore().err().endsWith("has a restore that still runs"));
            assertTrue(Files.exists(copy));
        }
    }

    @Test
    void absentDatabaseStandsForTheStoreOfItsMember() throws IOException {
        Path old = folder.resolve("old");
        UtilResult.of("snapshot", "restore", snapshot, "--data-dir", old, "--engine", "mvstore").ok();
        snapshot = old.resolve("member/snap/db");
        assertTrue(UtilResult.of("snapshot", "status", snapshot).err().contains("tenon util snapshot save FILE --data-dir " + old));
        restore("--skip-hash-check").ok();
        assertEquals(3, keys(Bucket.MEMBERS).size());
    }

    private void saveWithVersion(String clusterVersion) throws IOException {
        snapshot = TestSnapshots.snapshot(Files.createDirectory(folder.resolve(clusterVersion)), clusterVersion);
    }

    private DataVersions versions() throws IOException {
        return DataVersions.of(Files.readString(DataVersions.file(data)));
    }

    @Test
    void soleMemberDecidesOnItsVersionAgain() throws IOException {
        saveWithVersion("3.7.0");
        UtilResult.of("snapshot", "restore", snapshot, "--data-dir", data).ok();
        assertEquals(new DataVersions(Optional.of("3.7"), Optional.empty(), Optional.empty()), versions());
        try (MemberStore store = MemberStore.open(new MemberFolder(data, Optional.empty())); EngineView view = store.session().view()) {
            assertEquals(Optional.empty(), StoredVersion.ofCluster(view));
        }
    }

    @Test
    void severalMembersKeepTheVersionOfTheSnapshot() throws IOException {
        saveWithVersion("3.6.0");
        restore("--tenon-compat", "3.7").ok();
        assertEquals(List.of("clusterVersion"), keys(Bucket.CLUSTER));
    }

    @Test
    void severalMembersAreRolledBackOnRequest() throws IOException {
        saveWithVersion("3.7.0");
        restore("--tenon-compat", "3.5").ok();
        assertEquals(List.of(), keys(Bucket.CLUSTER));
        assertEquals(Optional.of("3.5"), versions().played());
    }

    @Test
    void failedRestoreLeavesNoFiles() throws IOException {
        byte[] bytes = Files.readAllBytes(snapshot);
        bytes[5000] ^= 1;
        Files.write(snapshot, bytes);
        UtilResult refused = restore("--wal-dir", folder.resolve("wal"));
        assertEquals(1, refused.exit());
        assertTrue(refused.err().startsWith("Error: expected sha256 ["), refused.err());
        assertFalse(Files.exists(data));
        assertFalse(Files.exists(folder.resolve("wal")));
    }

    @ParameterizedTest
    @ValueSource(strings = {"scheduledCompactRev", "finishedCompactRev"})
    void revisionThatIsOnlyACompactionMarkIsShownAndBumped(String mark) throws IOException {
        RowChanges rows = new RowChanges();
        rows.put(Bucket.META, TestSnapshots.utf8(mark), RowKeys.put(5_000, 0));
        snapshot = TestSnapshots.snapshot(Files.createDirectory(folder.resolve("marked")), "3.5.0", rows);
        assertEquals("5000", UtilResult.of("snapshot", "status", snapshot).ok().split(", ")[1]);
        String report = restore("--bump-revision", 1000, "--mark-compacted").err();
        assertTrue(report.startsWith("Warning: the revision 5000 of ") && report.contains(" revision=6000 "), report);
        assertEquals("6000", UtilResult.of("hashkv", data).ok().split(", ")[1]);
    }

    @Test
    void revisionIsBumped() {
        assertEquals("Error: --mark-compacted required if --revision-bump > 0", restore("--bump-revision", 1000).err());
        restore("--bump-revision", 1000, "--mark-compacted").ok();
        String[] hash = UtilResult.of("hashkv", data).ok().split(", ");
        assertEquals(List.of(Integer.toString(TestSnapshots.KEYS + 1001), Integer.toString(TestSnapshots.KEYS + 1001)), List.of(hash[1], hash[2]));
    }
}
