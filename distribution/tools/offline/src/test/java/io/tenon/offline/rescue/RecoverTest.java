package io.tenon.offline.rescue;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.api.disk.DurableFiles;
import io.tenon.api.encryption.Keyring;
import io.tenon.offline.UtilResult;
import io.tenon.offline.rescue.MemberHistory.State;
import io.tenon.offline.snapshot.OfflineMember;
import io.tenon.offline.snapshot.TestSnapshots;
import io.tenon.wal.DamagedLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code tenon util recover} on snapshots and data directories of real members. {@code RecoveryPageIT} has backups and whole clusters. */
@Tag("full")
class RecoverTest {
    private static final long BUMP = 1_000_000_000;
    private static final String THREE = "a=http://127.0.0.1:1,b=http://127.0.0.1:2,c=http://127.0.0.1:3";
    private static final Map<String, String> FLAGS = Map.of();

    /** One member, which began with a restore, so that its log alone gives no state. */
    @TempDir
    private static Path original;
    private static State early;
    private static State late;

    @TempDir
    private Path folder;

    @BeforeAll
    static void runMember() throws IOException {
        Random random = new Random(1);
        Path live = original.resolve("late");
        MemberHistory.run(original.resolve("first"), FLAGS, random);
        UtilResult.of("snapshot", "restore", MemberHistory.saveSnapshot(original.resolve("first"), "first"), "--data-dir", live).ok();
        early = MemberHistory.run(live, FLAGS, random);
        Files.delete(live.resolve("member/snap/db.imported"));
        UtilResult.of("snapshot", "save", original.resolve("early.db"), "--data-dir", live).ok();
        MemberHistory.copy(live, original.resolve("early"));
        late = MemberHistory.run(live, FLAGS, random);
        UtilResult.of("snapshot", "save", original.resolve("late.db"), "--data-dir", live).ok();
    }

    private Path copy(String name) throws IOException {
        return MemberHistory.copy(original.resolve(name), folder.resolve(name));
    }

    private Path target() {
        return folder.resolve("new");
    }

    private static UtilResult recover(Object... arguments) {
        return UtilResult.of(Stream.concat(Stream.of("recover"), Stream.of(arguments)).toArray());
    }

    private static String succeeds(Object... arguments) {
        UtilResult result = recover(arguments);
        assertEquals(0, result.exit(), result.toString());
        return result.out();
    }

    private void assertRefused(String reason, UtilResult result) {
        assertTrue(result.exit() != 0 && result.err().contains(reason), result.toString());
        assertFalse(Files.exists(target()), "the target is left");
    }

    private void assertServes(State wanted, long revision) throws IOException {
        assertEquals(new State(revision, wanted.rows()), MemberHistory.served(target()));
    }

    private static Map<Path, Integer> contents(Path root) throws IOException {
        Map<Path, Integer> contents = new TreeMap<>();
        try (Stream<Path> files = Files.walk(root)) {
            for (Path file : files.toList()) {
                contents.put(file, Files.isRegularFile(file) ? Arrays.hashCode(Files.readAllBytes(file)) : 0);
            }
        }
        return contents;
    }

    private static long clusterOf(Path directory) throws IOException {
        return DamagedLog.read(directory.resolve("member/wal"), new Keyring()).identity().orElseThrow().clusterId();
    }

    @Test
    void newestSourceIsRaisedAndNoSourceChanges() throws IOException {
        Map<Path, Integer> before = contents(original);
        succeeds(original.resolve("early.db"), original.resolve("late"), original.resolve("early"), "--data-dir", target());
        assertEquals(before, contents(original));
        assertServes(late, late.revision() + BUMP);
    }

    @Test
    void interruptedCommitChangesNeitherStateNorCluster() throws IOException {
        Path whole = TestSnapshots.snapshot(Files.createDirectory(folder.resolve("whole")));
        Path partial = TestSnapshots.withInterruptedCommit(Files.createDirectory(folder.resolve("partial")));
        Map<Path, Integer> before = contents(partial.getParent());
        succeeds(whole, "--data-dir", folder.resolve("wanted"));
        String report = succeeds(partial, "--data-dir", target());
        assertTrue(report.contains(partial + ", at revision " + (1 + TestSnapshots.KEYS)), report);
        assertEquals(clusterOf(folder.resolve("wanted")), clusterOf(target()));
        assertEquals(before, contents(partial.getParent()));
    }

    @Test
    void logOfOneDiskContinuesTheStoreOfAnother() throws IOException {
        DurableFiles.deleteTree(copy("late").resolve("member/tenon"));
        DurableFiles.deleteTree(copy("early").resolve("member/wal"));
        String report = succeeds(folder.resolve("late"), folder.resolve("early"), "--data-dir", target());
        assertTrue(report.contains("its log continues " + folder.resolve("early")), report);
        assertServes(late, late.revision() + BUMP);
    }

    @Test
    void storeThatWasWorkedAroundIsNamed() throws IOException {
        assertFalse(succeeds(original.resolve("late"), original.resolve("early.db")).contains("damage"));
        Path store = firstFile(copy("late"), "data.mv");
        Files.write(store, new byte[(int) Files.size(store)]);
        String report = succeeds(folder.resolve("late"), original.resolve("early.db"), "--data-dir", target());
        assertTrue(report.contains("damaged " + folder.resolve("late").relativize(store.getParent())), report);
        assertServes(late, late.revision() + BUMP);
    }

    @Test
    void logThatWasWorkedAroundIsNamed() throws IOException {
        Path segment = firstFile(copy("late"), ".wal");
        byte[] bytes = Files.readAllBytes(segment);
        bytes[600] ^= 1;
        Files.write(segment, bytes);
        String report = succeeds(folder.resolve("late"), "--data-dir", target());
        assertTrue(report.lines().anyMatch(line -> line.contains("damaged log: ") && line.contains(segment.getFileName().toString())), report);
        assertServes(late, late.revision() + BUMP);
    }

    private static Path firstFile(Path root, String ending) throws IOException {
        try (Stream<Path> files = Files.walk(root)) {
            return files.filter(file -> file.toString().endsWith(ending)).sorted().findFirst().orElseThrow();
        }
    }

    @Test
    void renamedMemberHasItsHash() throws IOException {
        Path directory = copy("late");
        String hash = UtilResult.of("hashkv", directory).ok();
        Path renamed = Files.move(directory.resolve("member"), directory.resolve("member.1"));
        assertEquals(List.of(hash, hash), List.of(UtilResult.of("hashkv", directory).out(), UtilResult.of("hashkv", renamed).out()));
        MemberHistory.copy(original.resolve("early/member"), directory.resolve("member.2"));
        assertRefused("name one of them: " + renamed + ", " + directory.resolve("member.2"), UtilResult.of("hashkv", directory));
        Path store = firstFile(renamed, "data.mv");
        Files.write(store, new byte[(int) Files.size(store)]);
        assertRefused(store.getParent().toString(), UtilResult.of("hashkv", renamed));
    }

    @Test
    void logWithoutBaseGivesNoState() throws IOException {
        DurableFiles.deleteTree(copy("late").resolve("member/tenon"));
        UtilResult result = recover(folder.resolve("late"), "--data-dir", target());
        assertRefused("none of the sources", result);
        assertTrue(result.out().contains("DAMAGED"), result.out());
    }

    @Test
    void limitTakesEarlierStateAndRaisesBeyondLater() throws IOException {
        String report = succeeds(original.resolve("late.db"), original.resolve("early.db"), "--revision", late.revision() - 1, "--data-dir", target());
        assertTrue(report.contains("shows that revision " + late.revision() + " existed"), report);
        assertServes(early, late.revision() + BUMP);
    }

    @Test
    void damagedSnapshotIsNamedAndTheNextOneTaken() throws IOException {
        Path snapshots = Files.createDirectory(folder.resolve("snapshots"));
        Files.copy(original.resolve("early.db"), snapshots.resolve("m-20260101T000000Z.db"));
        byte[] bytes = Files.readAllBytes(original.resolve("late.db"));
        bytes[bytes.length - 1] ^= 1;
        Files.write(snapshots.resolve("m-20260101T010000Z.db"), bytes);
        String report = succeeds(snapshots, "--data-dir", target(), "--bump-revision", 0);
        assertTrue(report.contains("T010000Z.db: DAMAGED") && report.contains("its hash does not match"), report);
        assertServes(early, early.revision());
    }

    @Test
    void revisionIsRaisedBeyondADamagedSnapshot() throws IOException {
        byte[] bytes = Files.readAllBytes(original.resolve("late.db"));
        bytes[bytes.length - 1] ^= 1;
        String report = succeeds(original.resolve("early.db"), Files.write(folder.resolve("late.db"), bytes), "--data-dir", target());
        assertTrue(report.contains("shows that revision " + late.revision() + " existed"), report);
        assertServes(early, late.revision() + BUMP);
    }

    @Test
    void restoreWithSameIdsIsNotComparedByNumber() throws IOException {
        Path other = folder.resolve("other");
        UtilResult.of("snapshot", "restore", original.resolve("early.db"), "--data-dir", other).ok();
        State diverged = MemberHistory.run(other, FLAGS, new Random(2));
        UtilResult refusal = recover(original.resolve("late"), other, "--data-dir", target());
        assertRefused("--from " + other, refusal);
        long keyCount = diverged.rows().keySet().stream().filter(row -> row.startsWith("key ")).count();
        assertTrue(refusal.err().lines().anyMatch(line -> line.contains("--from " + other) && line.endsWith("keys: " + keyCount)), refusal.toString());
        succeeds(original.resolve("late"), other, "--data-dir", target(), "--from", other);
        assertServes(diverged, Math.max(diverged.revision(), late.revision()) + BUMP);
    }

    @Test
    void secondLossTakesTheRecoveredCluster() throws IOException {
        Path second = folder.resolve("second");
        succeeds(original.resolve("late"), "--data-dir", second);
        State state = MemberHistory.run(second, FLAGS, new Random(3));
        succeeds(original.resolve("late"), second, "--data-dir", target());
        assertServes(state, state.revision() + BUMP);
    }

    @Test
    void unreadableSourceStopsUnlessItIsSkipped() throws IOException {
        Path absent = folder.resolve("unmounted");
        assertRefused("--skip-unreadable", recover(absent, original.resolve("early.db"), "--data-dir", target()));
        succeeds(absent, original.resolve("early.db"), "--data-dir", target(), "--skip-unreadable");
        assertServes(early, early.revision() + BUMP);
    }

    @Test
    void runningMemberIsNoSource() throws IOException {
        try (OfflineMember _ = MemberHistory.start(copy("late"), FLAGS)) {
            assertRefused("cannot be read", recover(folder.resolve("late"), original.resolve("early.db"), "--data-dir", target()));
        }
    }

    @Test
    void onlyEqualStatesGiveTheSameCluster() throws IOException {
        Path directory = original.resolve("late");
        Path snapshot = original.resolve("early.db");
        succeeds(directory, snapshot, "--initial-cluster", THREE, "--name", "a", "--data-dir", folder.resolve("a"));
        succeeds(snapshot, directory, "--initial-cluster", THREE, "--data-dirs", folder.resolve("all"));
        succeeds(directory, snapshot, "--initial-cluster", THREE, "--name", "c", "--data-dir", folder.resolve("c"), "--from", snapshot);
        assertEquals(clusterOf(folder.resolve("a")), clusterOf(folder.resolve("all/b.etcd")));
        assertNotEquals(clusterOf(folder.resolve("a")), clusterOf(folder.resolve("c")));
        // The members come from the source, unless the options say otherwise.
        assertTrue(succeeds(folder.resolve("a"), "--data-dirs", target(), "--dry-run").contains(THREE));
        assertRefused("one of a, b, c", recover(folder.resolve("a"), "--data-dir", target()));
        assertRefused("has no member d", recover(folder.resolve("a"), "--data-dir", target(), "--name", "d"));
    }

    @Test
    void movedDirectoriesAreNotStartedAtTheirOldPath() {
        String out = succeeds(original.resolve("late.db"), "--initial-cluster", THREE, "--data-dirs", target());
        assertTrue(out.contains("Start a, b, c with their usual flags."), out);
        assertFalse(out.contains("--data-dir "), out);
    }

    @Test
    void failureOfOneDirectoryLeavesNoOther() throws IOException {
        Files.createFile(Files.createDirectories(folder.resolve("c.etcd")).resolve("foreign"));
        Map<Path, Integer> before = contents(folder);
        assertRefused("not empty", recover(original.resolve("late.db"), "--initial-cluster", THREE, "--data-dirs", folder));
        assertEquals(before, contents(folder));
    }

    @Test
    void memberIsNeverOverwrittenButMayBeRenamed() throws IOException {
        MemberHistory.copy(original.resolve("late"), target());
        Map<Path, Integer> before = contents(target());
        List<UtilResult> results = new ArrayList<>();
        results.add(recover(target(), "--data-dir", target()));
        results.add(recover(target(), "--data-dir", target().resolve("member/inside")));
        results.add(recover(target(), "--data-dir", target(), "--if-empty", "-w", "json"));
        assertEquals(List.of(1, 1, 0), results.stream().map(UtilResult::exit).toList());
        assertEquals("{\"result\":\"kept\"}", results.getLast().out());
        assertEquals(before, contents(target()));
        Files.move(target().resolve("member"), target().resolve("member.old"));
        succeeds(target(), "--data-dir", target());
        assertServes(late, late.revision() + BUMP);
    }

    @Test
    void snapshotAsOutputIsRaisedAlready() throws IOException {
        String json = succeeds(original.resolve("late"), "--output", folder.resolve("out.db"), "-w", "json");
        assertTrue(json.startsWith("{\"sources\":[{") && json.contains("\"newRevision\":" + (late.revision() + BUMP) + ",\"lost\":[],")
                && json.contains("\"result\":\"recovered\""), json);
        UtilResult.of("snapshot", "restore", folder.resolve("out.db"), "--data-dir", target()).ok();
        assertServes(late, late.revision() + BUMP);
    }
}
