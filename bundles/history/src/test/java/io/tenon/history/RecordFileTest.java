package io.tenon.history;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.api.encryption.Keyring;
import io.tenon.spi.encryption.DataKey;
import io.tenon.testkit.TestKey;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RecordFileTest {
    private static final List<String> RECORDS = List.of("first", "", "the third record");
    private static final byte[] KEPT = "kept".getBytes(StandardCharsets.US_ASCII);

    @TempDir
    private Path folder;

    private Path written() throws IOException {
        return written(Optional.empty());
    }

    private Path written(Optional<DataKey> key) throws IOException {
        Path path = folder.resolve("records");
        try (RecordFile file = RecordFile.create(path, key)) {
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
        try (RecordFile.Reader reader = new RecordFile.Reader(path, Keyring.of(new TestKey(1)))) {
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
        assertChangesAreDamage(written());
    }

    @Test
    void changedSealedByteIsDamageAndNoMissingKey() throws IOException {
        assertChangesAreDamage(written(Optional.of(new TestKey(1))));
    }

    @Test
    void brokenSealUnderAValidChecksumIsDamage() throws IOException {
        Path path = written(Optional.of(new TestKey(1)));
        ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(path));
        int length = bytes.getInt(16) & Integer.MAX_VALUE;
        bytes.array()[24 + length - 1]++;
        CRC32C checksum = new CRC32C();
        checksum.update(ByteBuffer.allocate(12).putLong(16).putInt(bytes.getInt(16)).flip());
        checksum.update(bytes.array(), 24, length);
        Files.write(path, bytes.putInt(20, (int) checksum.getValue()).array());
        assertEquals(List.of("DAMAGED"), read(path));
    }

    private static void assertChangesAreDamage(Path path) throws IOException {
        assertEquals(RECORDS, read(path));
        byte[] intact = Files.readAllBytes(path);
        for (int bit = 0; bit < Byte.SIZE * intact.length; bit++) {
            int at = bit / Byte.SIZE;
            byte[] changed = intact.clone();
            changed[at] ^= (byte) (1 << bit % Byte.SIZE);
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
        try (FullDiskChannel disk = new FullDiskChannel(path); RecordFile file = new RecordFile(disk, 0, Optional.empty())) {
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
        try (FullDiskChannel disk = new FullDiskChannel(path); RecordFile file = new RecordFile(disk, 0, Optional.empty())) {
            disk.freeBytes = 5;
            assertThrows(IOException.class, file::flush);
            disk.freeBytes = Integer.MAX_VALUE;
            write(file, KEPT);
        }
        assertEquals(List.of("kept"), read(path));
    }
}
