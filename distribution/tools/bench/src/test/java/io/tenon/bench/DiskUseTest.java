package io.tenon.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.tenon.bench.EnginesCommand.DiskUse;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DiskUseTest {
    @TempDir
    private Path data;

    @Test
    void logBytesAreIncludedInTotalBytes() throws IOException {
        write("member/wal/0.wal", 64);
        write("member/tenon/storage/rows", 5);
        write("member/snap/db", 7);
        assertEquals(new DiskUse(76, 64), DiskUse.of(data));
    }

    private void write(String file, int sizeBytes) throws IOException {
        Path path = data.resolve(file);
        Files.createDirectories(path.getParent());
        Files.write(path, new byte[sizeBytes]);
    }
}
