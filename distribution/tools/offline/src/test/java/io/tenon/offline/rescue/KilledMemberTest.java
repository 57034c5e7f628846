package io.tenon.offline.rescue;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.tenon.offline.UtilResult;
import io.tenon.offline.snapshot.OfflineMember;
import io.tenon.wire.etcdserverpb.CompactionRequest;
import io.tenon.wire.etcdserverpb.InternalRaftRequest;
import io.tenon.wire.etcdserverpb.PutRequest;
import io.tenon.wire.etcdserverpb.Request;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The commands that read a member whose last writes are only in its log. */
@Tag("full")
class KilledMemberTest {
    @TempDir
    private Path folder;
    private Path killed;
    /** Of the same member after an orderly stop. */
    private String hash;

    private void kill(String engine) throws IOException {
        Path live = folder.resolve("live");
        Map<String, String> flags = Map.of("tenon-storage-engine", engine, "backend-batch-interval", "1h");
        long revision = MemberHistory.run(live, flags, new Random(1)).revision();
        killed = MemberHistory.copy(live, folder.resolve("killed"));
        try (OfflineMember member = MemberHistory.start(live, flags)) {
            MemberHistory.awaitLeader(member);
            MemberHistory.propose(member, InternalRaftRequest.newBuilder().setPut(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("late"))));
            MemberHistory.propose(member, InternalRaftRequest.newBuilder().setCompaction(CompactionRequest.newBuilder().setRevision(revision)));
            MemberHistory.propose(member, InternalRaftRequest.newBuilder().setV2(Request.newBuilder().setMethod("PUT").setPath("/1/late")));
            member.flush();
        }
        Files.move(killed.resolve("member/wal"), folder.resolve("earlier-wal"));
        MemberHistory.copy(live.resolve("member/wal"), killed.resolve("member/wal"));
        hash = UtilResult.of("hashkv", live).ok();
        assertTrue(hash.contains(", " + (revision + 1) + ", "), hash);
    }

    @Test
    void eachCommandSeesTheWritesInTheLog() throws IOException {
        kill("mvstore");
        Path snapshot = folder.resolve("saved.db");
        UtilResult.of("snapshot", "save", snapshot, "--data-dir", killed).ok();
        UtilResult.of("backup", "--data-dir", killed, "--backup-dir", folder.resolve("backup")).ok();
        UtilResult.of("snapshot", "restore", killed.resolve("member/snap/db"), "--data-dir", folder.resolve("restored")).ok();
        for (String result : new String[] {"saved.db", "backup", "restored", "killed"}) {
            assertEquals(hash, UtilResult.of("hashkv", folder.resolve(result)).ok(), result);
        }
        UtilResult looked = UtilResult.of("recover", snapshot);
        assertTrue(looked.out().contains("default=http://localhost:2380"), looked.toString());
        assertEquals(new UtilResult(1, "", "Error: detected custom content in v2store"), UtilResult.of("check", "v2store", "--data-dir", killed));
    }

    @Test
    void databaseThatLacksWritesIsNotRestoredInPlace() throws IOException {
        kill("bolt");
        Path restored = folder.resolve("restored");
        UtilResult refused = UtilResult.of("snapshot", "restore", killed.resolve("member/snap/db"), "--skip-hash-check", "--data-dir", restored);
        assertTrue(refused.exit() == 1 && refused.err().contains("snapshot save FILE --data-dir " + killed), refused.toString());
        assertFalse(Files.exists(restored));
        assertEquals(hash, UtilResult.of("hashkv", killed).ok());
        UtilResult.of("snapshot", "restore", folder.resolve("live/member/snap/db"), "--skip-hash-check", "--data-dir", restored).ok();
    }

    private UtilResult restore(Path file, String target) {
        return UtilResult.of("snapshot", "restore", file, "--skip-hash-check", "--data-dir", folder.resolve(target));
    }

    @Test
    void databaseWhoseLogIsElsewhereIsNotRestoredInPlace() throws IOException {
        kill("bolt");
        Path database = killed.resolve("member/snap/db");
        Path wal = Files.move(killed.resolve("member/wal"), folder.resolve("wal"));
        UtilResult refused = restore(database, "refused");
        assertTrue(refused.exit() == 1 && refused.err().contains("snapshot save FILE --data-dir " + killed + " --wal-dir"), refused.toString());
        assertFalse(Files.exists(folder.resolve("refused")));
        restore(Files.copy(database, folder.resolve("copy.db")), "of-copy").ok();

        Path saved = folder.resolve("saved.db");
        UtilResult.of("snapshot", "save", saved, "--data-dir", killed, "--wal-dir", wal).ok();
        restore(Files.copy(saved, database, StandardCopyOption.REPLACE_EXISTING), "of-snapshot").ok();
        assertEquals(hash, UtilResult.of("hashkv", folder.resolve("of-snapshot")).ok());

        // The start of this member would advise the command.
        Files.move(wal, killed.resolve("member/wal"));
        restore(Files.copy(folder.resolve("of-copy/member/snap/db"), database, StandardCopyOption.REPLACE_EXISTING), "of-other-database").ok();
    }
}
