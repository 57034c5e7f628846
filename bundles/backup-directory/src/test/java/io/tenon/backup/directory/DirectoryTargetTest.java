package io.tenon.backup.directory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.tenon.api.backup.BackupUrl;
import io.tenon.spi.backup.BackupTarget;
import io.tenon.testkit.backup.BackupTargetContract;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DirectoryTargetTest extends BackupTargetContract {
    @TempDir
    private Path folder;

    @Override
    protected BackupTarget open() throws IOException {
        return new DirectoryProvider().open(BackupUrl.parse(folder.resolve("of today/100% new").toString()));
    }

    @Test
    void objectsAreForTheOwnerAlone() throws IOException {
        new DirectoryTarget(folder).put("a/one", new byte[1]);
        assertEquals("rwx------", PosixFilePermissions.toString(Files.getPosixFilePermissions(folder.resolve("a"))));
        assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(folder.resolve("a/one"))));
    }

    @Test
    void nameCannotLeaveTheDirectory() {
        assertThrows(IOException.class, () -> new DirectoryTarget(folder.resolve("target")).put("../other", new byte[1]));
    }
}
