package io.tenon.offline.rescue;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.api.disk.DurableFiles;
import io.tenon.offline.UtilResult;
import io.tenon.offline.rescue.MemberHistory.State;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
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
