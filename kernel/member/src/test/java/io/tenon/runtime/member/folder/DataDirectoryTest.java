package io.tenon.runtime.member.folder;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.api.config.Flags;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DataDirectoryTest {
    @TempDir
    private Path folder;

    @Test
    void interruptedRestoreIsRefused() throws IOException {
        DataDirectory data = DataDirectory.of(Flags.parse(Map.of("data-dir", folder.toString())));
        Path unfinished = Files.createDirectory(folder.resolve(DataDirectory.UNFINISHED_RESTORE));
        IOException refused = assertThrows(IOException.class, data::create);
        assertEquals("data directory " + folder + " has a restore that was interrupted or still runs; remove " + unfinished + " and restore the snapshot again",
                refused.getMessage());
        assertFalse(Files.exists(folder.resolve("member")));
        Files.delete(unfinished);
        data.create();
        assertTrue(Files.exists(folder.resolve("member")));
    }

    @Test
    void engineFilesBecomePrivate() throws IOException {
        DataDirectory data = DataDirectory.of(Flags.parse(Map.of("data-dir", folder.toString())));
        data.create();
        Path file = Files.createFile(Files.createDirectory(data.engines().resolve("1-mvstore")).resolve("data.mv"));
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));
        data.create();
        assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(file)));
    }
}
