package io.tenon.embedded;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClassCacheTest {
    private static final String WRITES = "-XX:ArchiveClassesAtExit=";
    private static final String READS = "-XX:SharedArchiveFile=";

    @TempDir
    private Path server;

    @BeforeEach
    void unpack() throws IOException {
        Files.createFile(server.resolve("a.jar"));
        Files.createFile(server.resolve("b.jar"));
    }

    private String option() throws IOException {
        return new ClassCache(Path.of(System.getProperty("java.home")), server, List.of(server.resolve("a.jar"), server.resolve("b.jar")), List.of())
                .options().getFirst();
    }

    private static Path abandon(String option, byte[] content) throws IOException {
        return Files.setLastModifiedTime(Files.write(Path.of(option.replace(WRITES, "")), content), FileTime.fromMillis(0));
    }

    @Test
    void fileWithoutAHeaderIsRemoved() throws IOException {
        Path part = abandon(option(), new byte[] {0, 0, 1});
        assertTrue(option().startsWith(WRITES));
        assertFalse(Files.exists(part));
    }

    @Test
    void firstCompleteFileIsKept() throws IOException {
        String late = option();
        abandon(option(), new byte[] {1});
        String adopted = option();
        abandon(late, new byte[] {2});
        assertEquals(adopted, option());
        assertArrayEquals(new byte[] {1}, Files.readAllBytes(Path.of(adopted.replace(READS, ""))));
    }

    @Test
    void jarsWithOtherTimesGetAnotherFile() throws IOException {
        abandon(option(), new byte[] {1});
        assertTrue(option().startsWith(READS));
        Files.setLastModifiedTime(server.resolve("b.jar"), FileTime.fromMillis(0));
        assertTrue(option().startsWith(WRITES));
    }
}
