package io.tenon.offline.rescue;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.tenon.api.disk.DurableFiles;
import io.tenon.offline.UtilResult;
import io.tenon.offline.rescue.MemberHistory.State;
import io.tenon.offline.snapshot.OfflineMember;
import io.tenon.wire.etcdserverpb.InternalRaftRequest;
import io.tenon.wire.etcdserverpb.PutRequest;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A rescue of a member that has run: it uses every source, and names the keys that it lacks. */
@Tag("full")
class RescueSourcesTest {
    private static final int BLOCK_BYTES = 4096;
    private static final Map<String, String> BOLT = Map.of("tenon-storage-engine", "bolt");

    @TempDir
    private Path folder;
    private Path data;
    private Path rescued;

    @BeforeEach
    void nameFolders() {
        data = folder.resolve("data");
        rescued = folder.resolve("rescued");
    }

    /** Puts the keys {@code [from, to)}, each with a value of about 1 KiB that begins with its name and the tag. */
    private State put(int from, int to, String tag) throws IOException {
        try (OfflineMember member = MemberHistory.start(data, BOLT)) {
            for (int key = from; key < to; key++) {
                MemberHistory.propose(member, InternalRaftRequest.newBuilder().setPut(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("k" + key))
                        .setValue(ByteString.copyFromUtf8("k" + key + " " + tag + ".".repeat(1000)))));
            }
            member.flush();
        }
        return MemberHistory.served(data);
    }

    /** Zeroes each block that has this text, in the files of a folder. */
    private void zero(String name, String text) throws IOException {
        int found = 0;
        try (Stream<Path> files = Files.list(data.resolve(name))) {
            for (Path file : files.toList()) {
                byte[] bytes = Files.readAllBytes(file);
                String content = new String(bytes, StandardCharsets.ISO_8859_1);
                for (int at = content.indexOf(text); at >= 0; at = content.indexOf(text, at + 1), found++) {
                    int block = at - at % BLOCK_BYTES;
                    Arrays.fill(bytes, block, Math.min(bytes.length, block + BLOCK_BYTES), (byte) 0);
                }
                Files.write(file, bytes);
            }
        }
        assertTrue(found > 0, text);
    }

    private UtilResult rescue(int exit, Object... flags) {
        UtilResult result = UtilResult.of(Stream.concat(Stream.of("rescue", data, "--to", rescued), Stream.of(flags)).toArray());
        assertEquals(exit, result.exit(), result.toString());
        return result;
    }

    @Test
    void intactStoreIsKeptAfterAFailedStart() throws IOException {
        State truth = put(0, 25, "first");
        zero("member/wal", "k10 first");
        assertThrows(IOException.class, () -> MemberHistory.served(data));
        assertEquals(1, UtilResult.of("hashkv", data).exit());
        rescue(0);
        assertEquals(truth, MemberHistory.served(rescued));
    }

    @Test
    void snapshotAndLogReplaceALostStore() throws IOException {
        put(0, 40, "first");
        Path snapshot = Files.move(MemberHistory.saveSnapshot(data, "saved"), folder.resolve("elsewhere.db"));
        State truth = put(0, 20, "second");
        Files.delete(data.resolve("member/snap/db"));
        zero("member/wal", "k5 first");
        rescue(2);
        DurableFiles.deleteTree(rescued);
        assertTrue(rescue(0, "--snapshot", snapshot).out().startsWith("store    " + snapshot));
        assertEquals(truth.revision() + ", -1", UtilResult.of("hashkv", rescued).ok().split(", ", 2)[1]);
        assertEquals(truth, MemberHistory.served(rescued));
    }

    @Test
    void gapOfTheStoreIsFilledFromASnapshot() throws IOException {
        put(0, 40, "first");
        MemberHistory.saveSnapshot(data, "saved");
        State truth = put(40, 60, "second");
        DurableFiles.deleteTree(data.resolve("member/wal"));
        zero("member/snap", "k20 first");
        assertTrue(rescue(2).out().contains("\nfilled   "));
        assertEquals(truth, MemberHistory.served(rescued));
    }

    @Test
    void recoverFillsAGapFromAnotherSource() throws IOException {
        put(0, 40, "first");
        Path saved = Files.move(MemberHistory.saveSnapshot(data, "saved"), folder.resolve("saved.db"));
        State truth = put(40, 60, "second");
        DurableFiles.deleteTree(data.resolve("member/wal"));
        zero("member/snap", "k20 first");
        String out = UtilResult.of("recover", data, saved, "--data-dir", rescued, "--bump-revision", 0).out();
        assertTrue(out.contains("the holes are filled from " + saved) && out.contains("An undamaged state is --from " + saved), out);
        assertEquals(truth, MemberHistory.served(rescued));
    }

    @Test
    void recoverFillsNoGapFromAClusterWithTheSameIds() throws IOException {
        put(100, 101, "foreign");
        Path foreign = Files.move(MemberHistory.saveSnapshot(data, "foreign"), folder.resolve("foreign.db"));
        DurableFiles.deleteTree(data.resolve("member"));
        put(0, 40, "first");
        DurableFiles.deleteTree(data.resolve("member/wal"));
        zero("member/snap", "k0 first");
        UtilResult result = UtilResult.of("recover", data, foreign, "--from", data, "--data-dir", rescued);
        assertEquals(0, result.exit(), result.toString());
        assertTrue(MemberHistory.served(rescued).rows().keySet().stream().noneMatch("key k100"::equals), result.out());
    }

    @Test
    void snapshotNewerThanTheWholeMemberIsUsed() throws IOException {
        put(0, 10, "first");
        Path older = MemberHistory.copy(data.resolve("member"), folder.resolve("older"));
        State truth = put(5, 15, "second");
        MemberHistory.saveSnapshot(data, "saved");
        DurableFiles.deleteTree(data.resolve("member"));
        Files.move(older, data.resolve("member"));
        rescue(2);
        assertEquals(truth, MemberHistory.served(rescued));
    }

    @Test
    void logOfARestoredClusterIsAppliedToTheNamedSnapshot() throws IOException {
        put(0, 5, "first");
        Path restored = Files.move(MemberHistory.saveSnapshot(data, "restored"), folder.resolve("restored.db"));
        put(5, 30, "discarded");
        MemberHistory.saveSnapshot(data, "later");
        DurableFiles.deleteTree(data.resolve("member"));
        assertEquals(0, UtilResult.of("snapshot", "restore", restored, "--data-dir", data).exit());
        State truth = put(50, 60, "second");
        Files.delete(data.resolve("member/snap/db"));
        Files.delete(data.resolve("member/snap/db.imported"));
        assertTrue(rescue(2).out().contains("may not be the file that was restored"));
        assertTrue(MemberHistory.served(rescued).rows().containsKey("key k50"));
        DurableFiles.deleteTree(rescued);
        rescue(2, "--snapshot", restored);
        assertEquals(truth, MemberHistory.served(rescued));
    }

    @Test
    void keysBehindAGapOfTheLogAreListed() throws IOException {
        put(0, 5, "first");
        put(100, 110, "filler");
        put(4, 6, "second");
        Files.delete(data.resolve("member/snap/db"));
        zero("member/wal", "k105 filler");
        String out = rescue(2).out();
        assertTrue(out.contains("\nolder    k4\nlost     k5\n") && !out.contains(" k3\n") && out.contains("--bump-revision"), out);
        assertEquals(out.lines().filter(line -> line.matches("(older|lost) .*")).toList(), Files.readAllLines(rescued.resolve("lost-keys.txt")));
    }

    @Test
    void revisionIsBumpedAfterTheEntriesAreApplied() throws IOException {
        State truth = put(0, 5, "first");
        Files.delete(data.resolve("member/snap/db"));
        rescue(1, "--bump-revision", 1000);
        rescue(0, "--bump-revision", 1000, "--mark-compacted");
        assertEquals(new State(truth.revision() + 1000, truth.rows()), MemberHistory.served(rescued));
    }

    @Test
    void memberWithoutKeysOfV2PassesTheCheck() throws IOException {
        MemberHistory.run(data, Map.of("snapshot-count", "5"), new Random(1));
        MemberHistory.served(data);
        assertEquals("No custom content found in v2store.", UtilResult.of("check", "v2store", "--data-dir", data).ok());
    }
}
