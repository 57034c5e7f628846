package io.tenon.history;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RecordFileTest {
    private static final List<String> RECORDS = List.of("first", "", "the third record");
    private static final byte[] KEPT = "kept".getBytes(StandardCharsets.US_ASCII);

    @TempDir
    private Path folder;

    private Path written() throws IOException {
        Path path = folder.resolve("records");
        try (RecordFile file = RecordFile.create(path)) {
            for (String record : RECORDS) {
                file.add(record.getBytes(StandardCharsets.US_ASCII));
            }
            file.flush();
        }
        return path;
    }

    /** The records before the damage; ends with a mark if the reader has noticed that there is one. */
    private static List<String> read(Path path) throws IOException {
        List<String> found = new ArrayList<>();
        try (RecordFile.Reader reader = new RecordFile.Reader(path)) {
            for (Optional<byte[]> record = reader.next(); record.isPresent(); record = reader.next()) {
                found.add(new String(record.get(), StandardCharsets.US_ASCII));
            }
            if (reader.isDamaged()) {
                found.add("DAMAGED");
            }
        }
        return found;
    }

    @Test
    void recordsAreReadByTheirOwnerAlone() throws IOException {
        Path path = written();
        assertEquals(RECORDS, read(path));
        assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(path)));
    }

    @Test
    void everyChangedByteIsNoticed() throws IOException {
        Path path = written();
        byte[] intact = Files.readAllBytes(path);
        for (int at = 0; at < intact.length; at++) {
            byte[] changed = intact.clone();
            changed[at] ^= 0x10;
            Files.write(path, changed);
            List<String> found = read(path);
            assertEquals("DAMAGED", found.getLast(), "byte " + at);
            assertEquals(RECORDS.subList(0, found.size() - 1), found.subList(0, found.size() - 1), "byte " + at);
        }
    }

    @Test
    void recordsBeforeAMissingEndAreReadAndContinued() throws IOException {
        byte[] intact = Files.readAllBytes(written());
        Path path = folder.resolve("cut");
        for (int length = 0; length < intact.length; length++) {
            Files.write(path, Arrays.copyOf(intact, length));
            long valid;
            int count;
            try (RecordFile.Reader reader = new RecordFile.Reader(path)) {
                count = 0;
                while (reader.next().isPresent()) {
                    count++;
                }
                valid = reader.validBytes();
            }
            try (RecordFile file = RecordFile.append(path, valid)) {
                file.add(new byte[] {'x'});
                file.flush();
            }
            List<String> expected = new ArrayList<>(RECORDS.subList(0, count));
            expected.add("x");
            assertEquals(expected, read(path), "cut at " + length);
        }
    }

    @Test
    void lastRecordIsReadAlone() throws IOException {
        Path path = written();
        Optional<byte[]> last = RecordFile.last(path, RECORDS.getLast().length());
        assertEquals(RECORDS.getLast(), new String(last.orElseThrow(), StandardCharsets.US_ASCII));
        assertFalse(RecordFile.last(path, 5).isPresent());
        byte[] changed = Files.readAllBytes(path);
        changed[changed.length - 1]++;
        Files.write(path, changed);
        assertTrue(RecordFile.last(path, RECORDS.getLast().length()).isEmpty());
    }

    private static void write(RecordFile file, byte[] record) throws IOException {
        file.add(record);
        file.flush();
    }

    @Test
    void recordsAfterAFailedWriteAreRead() throws IOException {
        Path path = folder.resolve("full");
        try (FullDiskChannel disk = new FullDiskChannel(path); RecordFile file = new RecordFile(disk, 0)) {
            for (byte[] lost : List.of(new byte[10], new byte[100_000])) {
                write(file, KEPT);
                disk.freeBytes = 5;
                assertThrows(IOException.class, () -> write(file, lost));
                disk.freeBytes = Integer.MAX_VALUE;
            }
            write(file, KEPT);
            assertEquals(Files.size(path), file.sizeBytes());
        }
        assertEquals(List.of("kept", "kept", "kept"), read(path));
    }

    @Test
    void fileWhoseFirstWriteFailedIsValidLater() throws IOException {
        Path path = folder.resolve("full");
        try (FullDiskChannel disk = new FullDiskChannel(path); RecordFile file = new RecordFile(disk, 0)) {
            disk.freeBytes = 5;
            assertThrows(IOException.class, file::flush);
            disk.freeBytes = Integer.MAX_VALUE;
            write(file, KEPT);
        }
        assertEquals(List.of("kept"), read(path));
    }
}
