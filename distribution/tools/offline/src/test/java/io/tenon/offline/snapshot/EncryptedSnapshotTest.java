package io.tenon.offline.snapshot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.api.encryption.EncryptableFile;
import io.tenon.offline.UtilResult;
import io.tenon.spi.encryption.MasterKey;
import io.tenon.testkit.disk.MemoryTempDir;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The commands read a scheduled snapshot of a member with encryption. */
class EncryptedSnapshotTest {
    @TempDir(factory = MemoryTempDir.class)
    private Path folder;
    private Path plain;
    private Path key;
    private Path otherKey;
    private Path encrypted;

    @BeforeEach
    void saveSnapshots() throws IOException {
        plain = TestSnapshots.snapshot(folder);
        key = Files.writeString(folder.resolve("key"), "1".repeat(64));
        otherKey = Files.writeString(folder.resolve("other"), "2".repeat(64));
        encrypted = encrypt("m-20260102T120000Z.db", key);
    }

    private Path encrypt(String name, Path keyFile) throws IOException {
        var file = new EncryptableFile(Files.createDirectories(folder.resolve("snapshots")).resolve(name), Optional.of(MasterKey.read(keyFile)));
        try (OutputStream content = file.writer(Files.newOutputStream(file.path()))) {
            Files.copy(plain, content);
        }
        return file.path();
    }

    @Test
    void keyGivesTheResultsOfThePlainFile() {
        assertEquals(UtilResult.of("snapshot", "status", plain, "--key-file", key).ok(), UtilResult.of("snapshot", "status", encrypted, "--key-file", key).ok());
        String hash = UtilResult.of("hashkv", plain).ok();
        assertEquals(hash, UtilResult.of("hashkv", encrypted, "--key-file", key).ok());
        UtilResult.of("snapshot", "restore", encrypted, "--key-file", key, "--data-dir", folder.resolve("data"), "--plain").ok();
        assertEquals(hash, UtilResult.of("hashkv", folder.resolve("data")).ok());
    }

    @Test
    void missingOrOtherKeyIsRefusedWithTheId() throws IOException {
        for (UtilResult result : List.of(UtilResult.of("snapshot", "status", encrypted), UtilResult.of("hashkv", encrypted, "--key-file", otherKey),
                UtilResult.of("snapshot", "restore", encrypted, "--skip-hash-check", "--data-dir", folder.resolve("data")),
                UtilResult.of("recover", encrypted.getParent(), "--data-dir", folder.resolve("data"), "--alone"))) {
            assertEquals(1, result.exit(), result::toString);
            assertTrue((result.out() + result.err()).contains("is encrypted with the backup's key " + MasterKey.read(key).id()), result::toString);
            assertFalse(Files.exists(folder.resolve("data/member")));
        }
    }

    @Test
    void recoveryPassesOnlyOlderFilesOfAnotherKey() throws IOException {
        encrypt("m-20260101T120000Z.db", otherKey);
        Path output = folder.resolve("recovered.db");
        UtilResult result = UtilResult.of("recover", encrypted.getParent(), "--key-file", key, "--bump-revision=0", "--output", output);
        assertEquals(0, result.exit(), result::toString);
        assertEquals(UtilResult.of("hashkv", plain).ok(), UtilResult.of("hashkv", output).ok());

        UtilResult outdated = UtilResult.of("recover", encrypted.getParent(), "--key-file", otherKey);
        assertTrue(outdated.err().contains(encrypted + " cannot be read, and may have a newer state"), outdated::toString);
    }

    @Test
    void forgottenKeyIsNoReasonToTakeARecentlyCopiedFile() throws IOException {
        Files.setLastModifiedTime(plain, FileTime.from(Instant.parse("2026-06-01T00:00:00Z")));
        UtilResult result = UtilResult.of("recover", encrypted.getParent(), plain);
        assertTrue(result.err().contains(encrypted + " cannot be read, and may have a newer state"), result::toString);
    }

    @Test
    void forgottenKeyIsNoReasonToTakeALaterPlainFile() throws IOException {
        Files.copy(plain, encrypted.resolveSibling("m-20260601T120000Z.db"));
        UtilResult result = UtilResult.of("recover", encrypted.getParent());
        assertTrue(result.err().contains(encrypted + " cannot be read, and may have a newer state"), result::toString);
    }

    @Test
    void changedByteIsDamage() throws IOException {
        byte[] bytes = Files.readAllBytes(encrypted);
        bytes[bytes.length / 2] ^= 1;
        Files.write(encrypted, bytes);
        UtilResult result = UtilResult.of("snapshot", "status", encrypted, "--key-file", key);
        assertTrue(result.exit() == 1 && result.err().contains("is damaged"), result::toString);
    }
}
