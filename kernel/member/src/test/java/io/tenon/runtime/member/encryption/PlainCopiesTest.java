package io.tenon.runtime.member.encryption;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.tenon.api.encryption.KeyRecord;
import io.tenon.runtime.member.folder.DataDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PlainCopiesTest {

    @Test
    void earlierAuditLogCountsAsAPlainCopy(@TempDir Path root) throws IOException {
        var data = new DataDirectory(root, root.resolve("member/wal"), Files.createDirectories(root.resolve("member/snap")),
                Files.createDirectories(root.resolve("member/tenon")));
        assertEquals(List.of(), FileRewrite.copies(data, new KeyRecord.RecordedKey("1a2b3c4d", "key")));
        Path audit = Files.createDirectory(root.resolve("member/tenon/audit"));
        assertEquals(List.of(audit), FileRewrite.copies(data, new KeyRecord.RecordedKey("1a2b3c4d", "key")));
    }
}
