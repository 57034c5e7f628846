package io.tenon.backup;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.api.encryption.EncryptableFile;
import io.tenon.api.encryption.Keyring;
import io.tenon.api.status.Problem;
import io.tenon.backup.SnapshotFolder.Saved;
import io.tenon.testkit.TestKey;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SnapshotEncryptionTest {
    private static final Instant NOON = Instant.parse("2026-01-02T12:00:00Z");

    @TempDir
    private Path path;
    @TempDir
    private Path disk;
    private final Keyring keys = new Keyring();
    private KeyFile keyFile;
    private SnapshotFolder folder;
    private boolean isCancelled;

    @BeforeEach
    void shareAFolder() throws IOException {
        keyFile = new KeyFile(Optional.of(Files.writeString(disk.resolve("key"), "1".repeat(64))));
        folder = new SnapshotFolder(path, "m", Optional.of(new FolderMemory(disk, "flags")), () -> isCancelled);
    }

    private SnapshotEncryption start() {
        return new SnapshotEncryption(folder, keys, keyFile);
    }

    private void turnOn() {
        keys.set(Optional.of(new TestKey(1)), List.of());
    }

    private Path save(int second) throws Exception {
        return start().save(SnapshotFolderTest::database, NOON.plusSeconds(second)).file();
    }

    private byte[] content(Path file) throws IOException {
        try (InputStream stream = Channels.newInputStream(keyFile.snapshotAt(file).open())) {
            return stream.readAllBytes();
        }
    }

    private List<Path> files() throws IOException {
        try (Stream<Path> files = Files.list(path)) {
            return files.sorted().toList();
        }
    }

    @Test
    void snapshotHasTheBackupsKeyOnlyWithEncryption() throws Exception {
        Path plain = save(0);
        turnOn();
        Path encrypted = save(1);
        assertEquals(Optional.of(keyFile.id()), EncryptableFile.keyIdOf(encrypted));
        assertArrayEquals(Files.readAllBytes(plain), content(encrypted));
        assertTrue(assertThrows(IOException.class, () -> new KeyFile(Optional.empty()).snapshotAt(encrypted)).getMessage().contains(keyFile.id()));
    }

    @Test
    void snapshotOfAnotherKeyCannotBeOpened() throws Exception {
        Saved plain = start().save(SnapshotFolderTest::database, NOON);
        turnOn();
        Saved encrypted = start().save(SnapshotFolderTest::database, NOON.plusSeconds(1));
        assertTrue(start().canOpen(encrypted));
        for (Optional<Path> other : List.of(Optional.<Path>empty(), Optional.of(Files.writeString(disk.resolve("other"), "2".repeat(64))))) {
            keyFile = new KeyFile(other);
            assertTrue(start().canOpen(plain));
            assertFalse(start().canOpen(encrypted));
        }
    }

    @Test
    void encryptedMemberWithoutTheKeySavesNothing() throws IOException {
        keyFile = new KeyFile(Optional.empty());
        turnOn();
        assertEquals(KeyFile.LACK, assertThrows(IOException.class, () -> save(0)).getMessage());
        assertEquals(List.of(), files());
    }

    @Test
    void changeOfTheKeyWaitsForAPlainSnapshot() throws Exception {
        start().save(() -> {
            turnOn();
            assertTrue(keys.hasFormerUse());
            return SnapshotFolderTest.database();
        }, NOON);
        assertFalse(keys.hasFormerUse());
    }

    @Test
    void earlierSnapshotsAreEncryptedInPlace() throws Exception {
        List<Path> earlier = List.of(save(0), save(1));
        byte[] plain = Files.readAllBytes(Files.setLastModifiedTime(earlier.getFirst(), FileTime.from(NOON)));
        SnapshotEncryption encryption = start();
        assertFalse(encryption.step());
        assertEquals(earlier, folder.plainFiles());

        turnOn();
        assertTrue(encryption.step());
        assertTrue(encryption.problem().isPresent());
        encryption.encryptAll();
        assertEquals(Optional.empty(), encryption.problem());
        assertEquals(List.of(), folder.plainFiles());
        assertEquals(earlier, files());
        assertEquals(2, folder.list().size());
        assertArrayEquals(plain, content(earlier.getFirst()));
        assertEquals(FileTime.from(NOON), Files.getLastModifiedTime(earlier.getFirst()));
    }

    @Test
    void unfinishedPlainFileOfACrashIsRemoved() throws Exception {
        Files.move(save(0), path.resolve("m-20260102T120000Z.db.part"));
        turnOn();
        start().encryptAll();
        assertEquals(List.of(), files());
    }

    @Test
    void failedEncryptionKeepsTheSnapshotAndIsAProblem() throws Exception {
        Path plain = save(0);
        byte[] before = Files.readAllBytes(plain);
        turnOn();
        isCancelled = true;
        SnapshotEncryption encryption = start();
        encryption.encryptAll();
        assertTrue(encryption.problem().orElseThrow().text().contains("cannot be encrypted"));
        assertEquals(List.of(plain), files());
        assertArrayEquals(before, Files.readAllBytes(plain));
    }

    @Test
    void unrecordedPlainFileIsAProblemWhileItExists() throws Exception {
        Path predecessors = Files.writeString(path.resolve("m-20250102T120000Z.db"), "plain");
        Files.writeString(path.resolve("m-2-20250102T120000Z.db"), "of another member");
        turnOn();
        SnapshotEncryption encryption = start();
        assertFalse(encryption.step());
        Problem problem = encryption.problem().orElseThrow();
        assertEquals(Problem.Kind.CONFIGURATION, problem.kind());
        assertTrue(problem.text().contains(predecessors + " is not"), problem.text());
        assertEquals("plain", Files.readString(predecessors));

        Files.delete(predecessors);
        encryption.encryptAll();
        assertEquals(Optional.empty(), encryption.problem());
    }

    @Test
    void anyPlainSnapshotInTheDataDirectoryIsAProblem() throws Exception {
        Path manual = Files.writeString(path.resolve("manual.db"), "plain");
        assertEquals(List.of(manual), new SnapshotFolder(path, "m", Optional.empty(), () -> false).plainFiles());
    }
}
