package io.tenon.cli.log;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.api.config.LogRotation;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RotatingFileTest {
    private static final int LINE_BYTES = 10;

    @TempDir
    Path folder;

    private List<String> names() throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return files.map(file -> file.getFileName().toString()).sorted().toList();
        }
    }

    private void write(LogRotation rotation, int lines) throws Exception {
        try (RotatingFile log = new RotatingFile(folder.resolve("etcd.log"), rotation)) {
            for (int line = 0; line < lines; line++) {
                log.write(String.format("line %04d\n", line).getBytes(StandardCharsets.UTF_8));
            }
        }
        for (Thread thread : Thread.getAllStackTraces().keySet()) {
            if (thread.getName().equals("tenon-log-rotation")) {
                thread.join();
            }
        }
    }

    private static LogRotation rotation(long maxBackups, boolean compress) {
        return new LogRotation(3 * LINE_BYTES, Duration.ofDays(1), maxBackups, false, compress);
    }

    @Test
    void fullFileIsRenamedWithoutLosingLines() throws Exception {
        write(rotation(0, false), 10);
        assertEquals(4, names().size());
        assertTrue(names().getFirst().matches("etcd-\\d{4}-\\d\\d-\\d\\dT\\d\\d-\\d\\d-\\d\\d\\.\\d{3}\\.log"), names().toString());
        var all = new ByteArrayOutputStream();
        for (String name : names()) {
            assertTrue(Files.size(folder.resolve(name)) <= 3 * LINE_BYTES, name);
            all.writeBytes(Files.readAllBytes(folder.resolve(name)));
        }
        assertEquals(10, all.toString(StandardCharsets.UTF_8).lines().distinct().count());
    }

    @Test
    void missingFileIsCreatedAtTheNextRotation() throws IOException {
        Path file = folder.resolve("etcd.log");
        try (RotatingFile log = new RotatingFile(file, rotation(0, false))) {
            log.write(new byte[3 * LINE_BYTES]);
            Files.delete(file);
            log.write(new byte[LINE_BYTES]);
        }
        assertEquals(LINE_BYTES, Files.size(file));
    }

    @Test
    void newestBackupsAreKeptAndCompressed() throws Exception {
        write(rotation(2, true), 15);
        assertEquals(3, names().size(), names()::toString);
        try (var packed = new GZIPInputStream(Files.newInputStream(folder.resolve(names().get(1))))) {
            assertArrayEquals("line 0009\nline 0010\nline 0011\n".getBytes(StandardCharsets.UTF_8), packed.readAllBytes());
        }
    }

    @Test
    void quickRotationsOverwriteNoCompressedBackup() throws Exception {
        write(rotation(0, true), 900);
        assertEquals(300, names().size());
    }

    @Test
    void oldBackupsAreDeletedAndOtherFilesStay() throws Exception {
        Path old = Files.writeString(folder.resolve("etcd-2020-01-01T00-00-00.000.log.gz"), "");
        Files.setLastModifiedTime(old, FileTime.from(Instant.now().minus(Duration.ofDays(2))));
        Path other = Files.writeString(folder.resolve("etcd-notes.log"), "");
        Files.setLastModifiedTime(other, FileTime.from(Instant.EPOCH));
        write(rotation(0, false), 4);
        assertEquals(List.of("etcd-notes.log", "etcd.log"), names().stream().filter(name -> !name.startsWith("etcd-20")).toList());
        assertEquals(3, names().size(), names()::toString);
    }

    @Test
    void existingFileIsAppendedTo() throws Exception {
        write(rotation(0, false), 2);
        write(rotation(0, false), 1);
        assertEquals(List.of("etcd.log"), names());
        write(rotation(0, false), 1);
        assertEquals(2, names().size());
    }

    @Test
    void lineLongerThanTheFileLimitIsWritten() throws Exception {
        try (RotatingFile log = new RotatingFile(folder.resolve("etcd.log"), rotation(0, false))) {
            log.write(new byte[100]);
        }
        assertEquals(100, Files.size(folder.resolve("etcd.log")));
    }
}
