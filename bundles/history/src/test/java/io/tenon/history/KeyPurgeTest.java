package io.tenon.history;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.tenon.api.RefusedException;
import io.tenon.api.history.PurgeRequest;
import io.tenon.api.history.PurgeResult;
import io.tenon.api.history.RestoreRequest.Mode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KeyPurgeTest {
    @TempDir
    private Path folder;
    private RecordedMember member;

    @BeforeEach
    void start() throws IOException {
        member = new RecordedMember(folder);
    }

    @AfterEach
    void stop() throws IOException {
        member.close();
    }

    private PurgeResult purge(PurgeRequest.Target target, Mode mode) throws IOException {
        return member.open.recorder().purge(PurgeTarget.of(target, member.open.recorder()), mode).result(member.open);
    }

    private static PurgeRequest.Key key(String key) {
        return new PurgeRequest.Key(ByteString.copyFromUtf8(key));
    }

    private List<Path> files() throws IOException {
        try (Stream<Path> files = Files.walk(folder)) {
            return files.filter(Files::isRegularFile).sorted().toList();
        }
    }

    private Path binFile() throws IOException {
        return files().getFirst();
    }

    private boolean isOnDisk(String text) throws IOException {
        for (Path file : files()) {
            if (Files.readString(file, StandardCharsets.ISO_8859_1).contains(text)) {
                return true;
            }
        }
        return false;
    }

    private List<String> records() {
        return member.open.recorder().groups().stream()
                .map(group -> group.number() + ": " + group.keys() + " " + group.first().toStringUtf8() + " " + group.last().toStringUtf8()).toList();
    }

    @Test
    void purgedKeyLeavesTheDiskAndTheOthersStay() throws IOException {
        member.delete("plain", "/app/a", "/app/b", "/app/token");
        member.delete("hunter2", "/app/token");
        member.delete("plain", "/other/token2");
        member.compact();
        Files.setLastModifiedTime(binFile(), FileTime.fromMillis(5000));
        member.restart();
        PurgeResult planned = purge(key("/app/token"), Mode.DRY_RUN);
        assertEquals(List.of(2L, 2L, 0L), List.of(planned.values(), planned.records(), planned.notCompacted()));
        assertTrue(isOnDisk("hunter2"));

        assertEquals(planned, purge(key("/app/token"), Mode.WRITE));
        assertFalse(isOnDisk("hunter2") || isOnDisk("/app/token"));
        assertEquals(FileTime.fromMillis(5000), Files.getLastModifiedTime(binFile()));
        assertEquals(3, member.open.bin().size().keys());
        member.restart();
        assertEquals(List.of("1: 2 /app/a /app/b", "3: 1 /other/token2 /other/token2"), records());
        assertEquals(3, member.open.bin().size().keys());
    }

    @Test
    void purgedPrefixTakesItsFilesAndRecords() throws IOException {
        member.delete("hunter2", "/tenant/a", "/tenant/b");
        member.compact();
        member.delete("plain", "/tenant2");
        member.compact();
        assertEquals(2, purge(new PurgeRequest.Prefix(ByteString.copyFromUtf8("/tenant/")), Mode.WRITE).values());
        assertFalse(isOnDisk("hunter2") || isOnDisk("/tenant/"));
        assertEquals(List.of("2: 1 /tenant2 /tenant2"), records());
    }

    @Test
    void purgedDeletionLeavesOtherDeletionsOfItsKeys() throws IOException {
        member.delete("hunter2", "/app/a");
        member.delete("plain", "/app/a", "/app/b");
        member.delete("hunter2", "/app/c");
        member.compact();
        assertEquals(2, purge(new PurgeRequest.Group(1), Mode.WRITE).values());
        assertFalse(isOnDisk("hunter2"));
        assertEquals(List.of("2: 2 /app/a /app/b"), records());
        assertThrows(RefusedException.class, () -> purge(new PurgeRequest.Group(1), Mode.WRITE));
    }

    @Test
    void valuesThatAreNotCompactedAreReported() throws IOException {
        long revision = member.delete("hunter2", "/app/token");
        member.delete("plain", "/app/other");
        assertEquals(new PurgeResult(0, 0, 0, 1, revision, List.of()), purge(key("/app/token"), Mode.WRITE));
    }

    @Test
    void compactionThatAStartRepeatsBringsNoPurgedValueBack() throws IOException {
        member.delete("plain", "/app/a", "/app/b", "/app/token");
        member.compact();
        purge(key("/app/token"), Mode.WRITE);
        member.history.readable = 0;
        member.restart();
        member.compact();
        assertFalse(isOnDisk("/app/token"));
    }

    @Test
    void purgeContinuesAfterACrashBeforeTheRecords() throws IOException {
        member.delete("plain", "/app/a", "/app/token");
        member.compact();
        byte[] records = Files.readAllBytes(folder.resolve("deletions"));
        purge(key("/app/token"), Mode.WRITE);
        Files.write(folder.resolve("deletions"), records);
        member.restart();
        assertEquals(1, purge(key("/app/token"), Mode.WRITE).records());
        assertFalse(isOnDisk("/app/token"));
    }

    @Test
    void valueBehindDamageIsPurged() throws IOException {
        member.delete("plain", "/a/first");
        member.delete("damaged", "/b/second");
        member.delete("hunter2", "/c/token");
        member.compact();
        Files.writeString(binFile(), Files.readString(binFile(), StandardCharsets.ISO_8859_1).replace("damaged", "DAMAGED"), StandardCharsets.ISO_8859_1);
        purge(key("/c/token"), Mode.WRITE);
        assertFalse(isOnDisk("hunter2"));
        assertTrue(isOnDisk("plain"));
    }
}
