package io.tenon.api.maintenance;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.tenon.api.encryption.EncryptableFile;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SnapshotTrailerTest {
    private static final int DATABASE_BYTES = 512;

    @TempDir
    private Path folder;

    private static byte[] snapshot(byte[] database) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        SnapshotTrailer.write(stream -> stream.write(database), bytes);
        return bytes.toByteArray();
    }

    private byte[] readChecked(byte[] file, long databaseBytes) throws IOException {
        ByteArrayOutputStream database = new ByteArrayOutputStream();
        SnapshotTrailer.readChecked(EncryptableFile.plain(Files.write(folder.resolve("snapshot"), file)), databaseBytes,
                (piece, count) -> database.write(piece, 0, count));
        return database.toByteArray();
    }

    @Test
    void trailerIsTheSha256OfTheDatabase() throws IOException {
        byte[] file = snapshot(new byte[DATABASE_BYTES]);
        // head -c 512 /dev/zero | sha256sum
        assertEquals("076a27c79e5ace2a3d47f9dd2e83e4ff6ea8872b3c2218f66c92b89b55f36560", HexFormat.of().formatHex(file, DATABASE_BYTES, file.length));
    }

    @Test
    void databaseOfSeveralPiecesIsReadAsWritten() throws IOException {
        byte[] database = new byte[(2 << 20) + DATABASE_BYTES];
        new SplittableRandom(1).nextBytes(database);
        assertArrayEquals(database, readChecked(snapshot(database), database.length));
    }

    @Test
    void changedOrResizedFileIsRefused() throws IOException {
        byte[] file = snapshot(new byte[DATABASE_BYTES]);
        for (int at : new int[] {0, DATABASE_BYTES - 1, DATABASE_BYTES, file.length - 1}) {
            byte[] changed = file.clone();
            changed[at] ^= 1;
            assertThrows(SnapshotTrailer.MismatchException.class, () -> readChecked(changed, DATABASE_BYTES), "byte " + at);
        }
        for (int length : new int[] {DATABASE_BYTES, file.length - 1, file.length + 1}) {
            assertThrows(SnapshotTrailer.MismatchException.class, () -> readChecked(Arrays.copyOf(file, length), DATABASE_BYTES), length + " bytes");
        }
        assertThrows(EOFException.class, () -> readChecked(Arrays.copyOf(file, DATABASE_BYTES - 1), DATABASE_BYTES));
    }

    @Test
    void sizeTellsWhetherATrailerFollows() {
        assertEquals(List.of(4128L, 4640L), LongStream.range(4096, 5120).filter(SnapshotTrailer::isPresent).boxed().toList());
        assertEquals(List.of(4096L, 4608L), LongStream.range(4096, 5120).filter(SnapshotTrailer::isBareDatabase).boxed().toList());
    }
}
