package io.tenon.backup.archive;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.api.backup.ChangeFeed;
import io.tenon.spi.storage.Bucket;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The memory that an upload keeps between its files. */
class FileUploadTest {
    private static final int MIB = 1 << 20;
    private static final List<ChangeFeed.Entry> LARGE =
            List.of(new ChangeFeed.Entry(2, 1, 2, 0, Collections.nCopies(5, new ChangeFeed.Row(Bucket.KEY, new byte[17], Optional.of(new byte[MIB])))));

    private final ModelCluster cluster = new ModelCluster(1, 20, 20);
    @TempDir
    private Path folder;

    @Test
    void buffersOfALargeFileAreDropped() throws IOException {
        try (ModelBackup backup = new ModelBackup(cluster, folder, Optional.empty())) {
            BackupFile start = backup.marker(BackupFile.Kind.START, 1);
            FileUpload upload = new FileUpload(backup.timeline());
            long newBytes = upload.keptBytes();
            BackupFile large = upload.changes(cluster.draft(BackupFile.Kind.CHANGES, 1, 2), start, LARGE, 0);
            assertEquals(newBytes, upload.keptBytes());
            upload.changes(cluster.draft(BackupFile.Kind.CHANGES, 2, 10), large, cluster.entries(2, 10), 0);
            assertTrue(upload.keptBytes() > newBytes, "small files share their buffers");
        }
    }

    @Test
    void buffersOfAFailedFileAreDropped() throws IOException {
        try (ModelBackup backup = new ModelBackup(cluster, folder, Optional.empty())) {
            BackupFile start = backup.marker(BackupFile.Kind.START, 1);
            BackupFile draft = cluster.draft(BackupFile.Kind.CHANGES, 1, 2);
            Files.createDirectories(backup.file(draft.partName(0)).resolve("obstacle"));
            FileUpload upload = new FileUpload(backup.timeline());
            long newBytes = upload.keptBytes();
            assertThrows(IOException.class, () -> upload.changes(draft, start, LARGE, 0));
            assertEquals(newBytes, upload.keptBytes());
        }
    }
}
