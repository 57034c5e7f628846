package io.tenon.runtime.member.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class GradualDeletionTest {
    @TempDir
    private Path folder;

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2 << 20, (2 << 20) + 1, 7 << 20})
    void filesOfAllSizesAreDeleted(int bytes) throws IOException {
        Path file = Files.write(folder.resolve("data"), new byte[bytes]);
        GradualDeletion.delete(file);
        assertFalse(Files.exists(file));
    }

    @Test
    void interruptedThreadStillDeletes() throws IOException {
        Path file = Files.write(folder.resolve("data"), new byte[7 << 20]);
        Thread.currentThread().interrupt();
        GradualDeletion.delete(file);
        assertTrue(Thread.interrupted());
        assertFalse(Files.exists(file));
    }

    @Test
    void missingFileIsNoError() throws IOException {
        GradualDeletion.delete(folder.resolve("none"));
    }

    /** A backup may consist of hard links. */
    @Test
    void hardLinkKeepsItsContent() throws IOException {
        Path backup = Files.write(folder.resolve("backup"), new byte[7 << 20]);
        GradualDeletion.delete(Files.createLink(folder.resolve("data"), backup));
        GradualDeletion.delete(Files.createSymbolicLink(folder.resolve("db"), backup));
        assertEquals(7 << 20, Files.size(backup));
        assertFalse(Files.exists(folder.resolve("data")) || Files.isSymbolicLink(folder.resolve("db")));
    }
}
