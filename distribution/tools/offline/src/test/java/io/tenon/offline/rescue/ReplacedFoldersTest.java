package io.tenon.offline.rescue;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.tenon.api.consensus.Entry;
import io.tenon.api.consensus.EntryType;
import io.tenon.api.consensus.HardState;
import io.tenon.api.disk.DurableFiles;
import io.tenon.api.encryption.Keyring;
import io.tenon.offline.UtilResult;
import io.tenon.offline.rescue.MemberHistory.State;
import io.tenon.offline.snapshot.OfflineMember;
import io.tenon.offline.store.MemberFolder;
import io.tenon.offline.store.OfflineLog;
import io.tenon.servers.Await;
import io.tenon.spi.log.LogBeginning;
import io.tenon.wal.DamagedLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runbooks for etcd copy, replace and empty {@code member/wal} and {@code member/snap}. A start does what the operator meant, or names the command. */
@Tag("full")
class ReplacedFoldersTest {
    private static final Map<String, String> FORCED = Map.of("force-new-cluster", "true");

    private final Random random = new Random(1);

    @TempDir
    private Path folder;
    private Path data;
    private Path restored;
    private State saved;
    private State latest;

    /** A member, and a directory that was restored from an earlier snapshot of it, with the same ids. */
    private void make(String engine) throws IOException {
        data = folder.resolve("data");
        restored = folder.resolve("restored");
        saved = MemberHistory.run(data, Map.of("tenon-storage-engine", engine), random);
        assertEquals(0, UtilResult.of("snapshot", "restore", MemberHistory.saveSnapshot(data, "earlier"), "--data-dir", restored).exit());
        latest = MemberHistory.run(data, Map.of(), random);
    }

    private void replace(Path from, String name) throws IOException {
        DurableFiles.deleteTree(data.resolve(name));
        MemberHistory.copy(from.resolve(name), data.resolve(name));
    }

    private String refusal() {
        return assertThrows(IOException.class, () -> MemberHistory.served(data)).getMessage();
    }

    private static String refusal(Path directory, Map<String, String> flags) {
        return assertThrows(IOException.class, () -> MemberHistory.served(directory, flags)).getMessage();
    }

    private void assertRefused(String advice) {
        String first = refusal();
        assertTrue(first.contains(advice), first);
        assertEquals(first, refusal(), "the second attempt");
    }

    @ParameterizedTest
    @ValueSource(strings = {"mvstore", "bolt"})
    void restoredLogAndDatabaseDisplaceTheStore(String engine) throws IOException {
        make(engine);
        Files.createDirectory(data.resolve("member/tenon/history"));
        replace(restored, "member/wal");
        replace(restored, "member/snap");
        assertEquals(saved, MemberHistory.served(data));
        assertEquals(saved, MemberHistory.served(data));
        for (String kept : List.of("MANIFEST", "1-" + engine, "history")) {
            assertTrue(Files.exists(data.resolve("member/tenon/displaced-1").resolve(kept)), kept);
        }
    }

    @Test
    void databaseCopiedBesideTheStoreIsRefused() throws IOException {
        make("mvstore");
        replace(restored, "member/snap/db");
        assertRefused("tenon util snapshot restore " + data.resolve("member/snap/db") + " --skip-hash-check");
        // A directory of an earlier version has no fingerprint.
        Files.delete(data.resolve("member/tenon/FINGERPRINT"));
        assertRefused("was put there without its log");
        Files.delete(data.resolve("member/snap/db"));
        assertEquals(latest, MemberHistory.served(data));
    }

    /** The log's entries must not be applied to it a second time. Without {@code member/tenon} the directory is one of etcd. */
    @ParameterizedTest
    @CsvSource({"restored,member/tenon/history", "restored,member/tenon", "snapshot,member/tenon/history", "snapshot,member/tenon"})
    void databaseCopiedOverTheStoreIsRefused(String source, String removed) throws IOException {
        make("bolt");
        Files.copy(source.equals("restored") ? restored.resolve("member/snap/db") : data.resolve("snapshots/earlier.db"), data.resolve("member/snap/db"),
                StandardCopyOption.REPLACE_EXISTING);
        DurableFiles.deleteTree(data.resolve(removed));
        assertRefused("tenon util ");
        UtilResult result = UtilResult.of("rescue", data, "--to", folder.resolve("rescued"));
        assertEquals(0, result.exit(), result.toString());
        assertEquals(latest, MemberHistory.served(folder.resolve("rescued")));
    }

    /** The other log has the same ids and terms, and is longer. */
    @ParameterizedTest
    @ValueSource(strings = {"mvstore", "bolt"})
    void logOfAnotherClusterIsRefused(String engine) throws IOException {
        make(engine);
        Path other = folder.resolve("other");
        for (int run = 0; run < 6; run++) {
            MemberHistory.run(other, Map.of(), random);
        }
        replace(other, "member/wal");
        assertRefused("is not the one that the store has applied");
        UtilResult result = UtilResult.of("rescue", data, "--to", folder.resolve("rescued"));
        assertEquals(2, result.exit(), result.toString());
        assertEquals(latest, MemberHistory.served(folder.resolve("rescued")));
    }

    @Test
    void emptiedFoldersAreRefusedUntilTheStoreIsMoved() throws IOException {
        make("mvstore");
        DurableFiles.deleteTree(data.resolve("member/wal"));
        DurableFiles.deleteTree(data.resolve("member/snap"));
        assertRefused("mv " + data.resolve("member/tenon") + " " + data.resolve("member/tenon.old"));
        assertFalse(Files.exists(data.resolve("member/wal")));
        Files.move(data.resolve("member/tenon"), data.resolve("member/tenon.old"));
        assertEquals(1, MemberHistory.served(data).revision());
    }

    @Test
    void joiningMemberWithoutLogDisplacesTheStore() throws IOException {
        make("mvstore");
        DurableFiles.deleteTree(data.resolve("member/wal"));
        MemberHistory.start(data, Map.of("initial-cluster-state", "existing")).close();
        assertTrue(Files.exists(data.resolve("member/tenon/displaced-1/1-mvstore/data.mv")));
        assertEquals(1, MemberHistory.served(data).revision());
    }

    @Test
    void copyWithoutTheStoreIsFilledFromACompleteLog() throws IOException {
        make("mvstore");
        DurableFiles.deleteTree(data.resolve("member/tenon"));
        assertEquals(latest, MemberHistory.served(data));
    }

    /** Its log goes back to the first entry, but the restored keys were never in it. */
    @Test
    void copyOfARestoredMemberWithoutTheStoreIsRefused() throws IOException {
        make("mvstore");
        data = restored;
        MemberHistory.run(data, Map.of(), random);
        DurableFiles.deleteTree(data.resolve("member/tenon"));
        assertRefused("begins with a restored snapshot");
    }

    @Test
    void databaseWithoutAnyLogNamesTheRestore() throws IOException {
        make("bolt");
        DurableFiles.deleteTree(data.resolve("member/tenon"));
        DurableFiles.deleteTree(data.resolve("member/wal"));
        assertRefused("--skip-hash-check");
    }

    @Test
    void placeholderAloneIsRefusedUntilItIsRemoved() throws IOException {
        make("mvstore");
        DurableFiles.deleteTree(data.resolve("member/wal"));
        assertRefused("member/tenon.old && rm " + data.resolve("member/snap/db"));
        DurableFiles.deleteTree(data.resolve("member/tenon"));
        assertRefused("To start without data, run: rm " + data.resolve("member/snap/db"));
        Files.delete(data.resolve("member/snap/db"));
        assertEquals(1, MemberHistory.served(data).revision());
    }

    /** The position of a restored database is the number of members that the restore was given. */
    @ParameterizedTest
    @CsvSource({"mvstore,3", "bolt,3", "mvstore,1"})
    void restoredDatabaseGetsALogInTheWalDir(String engine, int members) throws IOException {
        make(engine);
        Path other = folder.resolve("other");
        UtilResult.of("snapshot", "restore", data.resolve("snapshots/earlier.db"), "--data-dir", other, "--initial-cluster",
                "default=http://localhost:2380" + (members == 3 ? ",b=http://localhost:2,c=http://localhost:3" : "")).ok();
        Map<String, String> flags = Map.of("tenon-storage-engine", engine, "wal-dir", folder.resolve("wal").toString());
        if (members == 3) {
            assertTrue(refusal(other, flags).contains("was restored for 3 members"));
            DurableFiles.deleteTree(other.resolve("member/wal"));
            Files.delete(other.resolve("member/snap/0000000000000001-0000000000000003.snap"));
        }
        assertEquals(saved, MemberHistory.served(other, flags));
        // The log of the restore lacks the member's votes.
        assertTrue(refusal(other, Map.of()).contains("there is no log in"));
        assertEquals(saved, MemberHistory.served(other, flags));
        // The new log knows that it lacks the restored keys.
        DurableFiles.deleteTree(other.resolve("member/tenon"));
        Files.delete(other.resolve("member/snap/db"));
        String refusal = refusal(other, flags);
        assertTrue(refusal.contains("begins with a restored snapshot"), refusal);
    }

    /** With the default flags, the member would form a cluster of its own. */
    @Test
    void mistypedWalDirOfARestoredClusterIsRefused() throws IOException {
        make("mvstore");
        Path other = folder.resolve("other");
        UtilResult.of("snapshot", "restore", data.resolve("snapshots/earlier.db"), "--data-dir", other, "--wal-dir", folder.resolve("wal"),
                "--initial-cluster", "default=http://localhost:2380,b=http://localhost:2,c=http://localhost:3").ok();
        Map<String, Integer> before = RescueTest.hashes(other.resolve("member/snap"));
        String refusal = assertThrows(IOException.class, () -> MemberHistory.start(other, Map.of("wal-dir", folder + "/wall")).close()).getMessage();
        assertTrue(refusal.contains("give the --wal-dir of the restore"), refusal);
        assertEquals(before, RescueTest.hashes(other.resolve("member/snap")));
        assertFalse(Files.exists(folder.resolve("wall")));
    }

    @Test
    void unusableWalDirLeavesTheRestoreUnchanged() throws IOException {
        make("mvstore");
        Path unmounted = Files.createSymbolicLink(folder.resolve("wal"), folder.resolve("volume/wal"));
        Map<String, Integer> before = RescueTest.hashes(restored.resolve("member/snap"));
        String refusal = refusal(restored, Map.of("wal-dir", unmounted.toString(), "initial-cluster-token", "other"));
        assertTrue(refusal.contains("create the log in"), refusal);
        assertEquals(before, RescueTest.hashes(restored.resolve("member/snap")));
        assertEquals(saved, MemberHistory.served(restored));
    }

    @Test
    void newWalDirDoesNotHideALogWithLaterWrites() throws IOException {
        make("mvstore");
        replace(restored, "member/snap/db");
        DurableFiles.deleteTree(data.resolve("member/tenon"));
        String refusal = refusal(data, Map.of("wal-dir", folder.resolve("wal").toString()));
        assertTrue(refusal.contains("has more than the restored database"), refusal);
    }

    /** Replaces the log as "etcdctl backup" does, and leaves only etcd's folders. */
    private void blankLog() throws IOException {
        MemberFolder member = new MemberFolder(data, Optional.empty());
        LogBeginning blanked;
        try (OfflineLog log = OfflineLog.open(member.log())) {
            List<Entry> entries = log.inspected().read(1, log.inspected().recovery().lastIndex() + 1, Long.MAX_VALUE).stream()
                    .map(entry -> new Entry(entry.term(), entry.index(), EntryType.NORMAL, ByteString.EMPTY)).toList();
            blanked = new LogBeginning(log.inspected().identity(), entries, new HardState(entries.getLast().term(), 0, entries.size()));
        }
        DurableFiles.deleteTree(data.resolve("member/wal"));
        DurableFiles.deleteTree(data.resolve("member/tenon"));
        OfflineLog.create(member.log(), blanked).close();
    }

    @Test
    void backupIsRefusedWhileItHasThePlaceholder() throws IOException {
        make("mvstore");
        blankLog();
        String refusal = refusal(data, FORCED);
        assertTrue(refusal.contains("was made by \"etcdctl backup\""), refusal);
        Files.delete(data.resolve("member/snap/db"));
        assertEquals(1, MemberHistory.served(data, FORCED).revision());
    }

    /** The refusal of the start advises a recovery. */
    @Test
    void backupWithThePlaceholderIsNotRecoveredAsEmpty() throws IOException {
        make("mvstore");
        blankLog();
        DurableFiles.deleteTree(data.resolve("snapshots"));
        UtilResult rescue = UtilResult.of("rescue", data, "--to", folder.resolve("rescued"));
        UtilResult recover = UtilResult.of("recover", data, "--data-dir", folder.resolve("recovered"), "--bump-revision", 0, "--name", "m", "--alone");
        assertEquals(List.of(1, 1), List.of(rescue.exit(), recover.exit()), rescue + "\n" + recover);
    }

    @Test
    void backupWithADatabaseIsRescued() throws IOException {
        make("bolt");
        blankLog();
        UtilResult.of("rescue", data, "--to", folder.resolve("rescued")).ok();
        assertEquals(latest, MemberHistory.served(folder.resolve("rescued")));
    }

    @Test
    void backupWithADatabaseStartsAsANewCluster() throws IOException {
        make("bolt");
        blankLog();
        assertRefused("start once with --force-new-cluster");
        try (OfflineMember member = MemberHistory.start(data, FORCED)) {
            // Without a snapshot, a new member would get the blank entries instead of the keys.
            Await.until("a snapshot", () -> assertDoesNotThrow(() -> DamagedLog.newestSnapshot(data.resolve("member/snap"), new Keyring())).isPresent());
            member.flush();
        }
        assertEquals(latest, MemberHistory.served(data));
    }

    /** The init containers of k0smotron and HyperShift remove a member that lacks this file. Releases up to 0.2.0 did not write it. */
    @Test
    void startWritesAMissingPlaceholder() throws IOException {
        make("mvstore");
        Path file = data.resolve("member/snap/db");
        Files.delete(file);
        assertEquals(latest, MemberHistory.served(data));
        assertEquals("tenon placeholder 1\nThis file has no data, and is no backup. The store of this member is in member/tenon.\n", Files.readString(file));
    }

    @Test
    void placeholderIsRestoredOnlyWithItsStore() throws IOException {
        make("mvstore");
        Path file = data.resolve("member/snap/db");
        UtilResult copy = UtilResult.of("snapshot", "restore", Files.copy(file, folder.resolve("backup.db")), "--data-dir", folder.resolve("a"));
        assertTrue(copy.exit() != 0 && copy.toString().contains("has no data: it is the placeholder"), copy.toString());
        UtilResult.of("snapshot", "restore", file, "--skip-hash-check", "--data-dir", folder.resolve("b"), "--engine", "mvstore").ok();
        assertEquals(-1, Files.mismatch(file, folder.resolve("b/member/snap/db")));
        assertEquals(latest, MemberHistory.served(folder.resolve("b")));
    }
}
