package io.tenon.api.encryption;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.spi.encryption.BrokenSealException;
import io.tenon.spi.encryption.MasterKey;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.SeekableByteChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;
import java.util.Random;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class EncryptableFileTest {
    private static final Optional<MasterKey> KEY = Optional.of(MasterKey.of(new byte[32]));
    private static final int HEADER_BYTES = 52;
    private static final int STORED_BYTES = 4_112;
    private static final byte[] TEXT = "a secret value. ".repeat(600).getBytes(StandardCharsets.US_ASCII);

    @TempDir
    private Path folder;

    private Path write(byte[] content) throws IOException {
        var file = new EncryptableFile(folder.resolve("file"), KEY);
        try (OutputStream stream = file.writer(Files.newOutputStream(file.path()))) {
            stream.write(content, 0, content.length / 3);
            stream.write(content, content.length / 3, content.length - content.length / 3);
        }
        return file.path();
    }

    private byte[] read(byte[] stored) throws IOException {
        try (InputStream content = Channels.newInputStream(EncryptableFile.existing(Files.write(folder.resolve("copy"), stored), KEY).open())) {
            return content.readAllBytes();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 4_095, 4_096, 4_097, 3 * 4_096, 50_000})
    void contentIsReadAtAnyPosition(int sizeBytes) throws IOException {
        Random random = new Random(sizeBytes);
        byte[] content = new byte[sizeBytes];
        random.nextBytes(content);
        try (SeekableByteChannel channel = EncryptableFile.existing(write(content), KEY).open()) {
            assertEquals(sizeBytes, channel.size());
            for (int attempt = 0; attempt < Math.min(100, sizeBytes); attempt++) {
                int from = random.nextInt(sizeBytes);
                ByteBuffer piece = ByteBuffer.allocate(random.nextInt(10_000));
                int count = channel.position(from).read(piece);
                assertEquals(ByteBuffer.wrap(content, from, Math.min(piece.capacity(), sizeBytes - from)), piece.flip());
                assertEquals(piece.limit(), count);
            }
            assertEquals(-1, channel.position(sizeBytes).read(ByteBuffer.allocate(1)));
        }
    }

    @Test
    void goldenFileIsRead() throws IOException {
        try (InputStream golden = getClass().getResourceAsStream("/golden/encrypted-file-1")) {
            assertArrayEquals(TEXT, read(golden.readAllBytes()));
        }
    }

    @Test
    void equalContentGivesOtherUnreadableBlocks() throws IOException {
        byte[] first = Files.readAllBytes(write(TEXT));
        byte[] second = Files.readAllBytes(write(TEXT));
        assertFalse(new String(first, StandardCharsets.ISO_8859_1).contains("secret"));
        assertFalse(Arrays.equals(first, HEADER_BYTES, HEADER_BYTES + 16, second, HEADER_BYTES, HEADER_BYTES + 16));
    }

    /** A file with a changed magic counts as plain, and its reader finds that it is no snapshot. */
    @Test
    void changedByteIsDamageAndNoMissingKey() throws IOException {
        byte[] stored = Files.readAllBytes(write(TEXT));
        for (int at = "TENONENC".length(); at < stored.length; at += at < HEADER_BYTES ? 1 : 97) {
            byte[] changed = stored.clone();
            changed[at] ^= 1;
            assertThrows(BrokenSealException.class, () -> read(changed), "byte " + at);
        }
    }

    @Test
    void swappedBlocksAreDamage() throws IOException {
        byte[] stored = Files.readAllBytes(write(TEXT));
        System.arraycopy(stored, HEADER_BYTES, stored, HEADER_BYTES + STORED_BYTES, STORED_BYTES);
        assertThrows(BrokenSealException.class, () -> read(stored));
    }

    @ParameterizedTest
    @ValueSource(ints = {20, HEADER_BYTES, HEADER_BYTES + 16, HEADER_BYTES + STORED_BYTES, HEADER_BYTES + STORED_BYTES + 16, 9_699, 9_701, 20_000})
    void cutOrExtendedFileIsDamage(int sizeBytes) throws IOException {
        byte[] stored = Files.readAllBytes(write(TEXT));
        assertEquals(9_700, stored.length);
        assertThrows(BrokenSealException.class, () -> read(Arrays.copyOf(stored, sizeBytes)));
    }

    @Test
    void missingOrOtherKeyNamesTheNeededOne() throws IOException {
        Path file = write(TEXT);
        String id = KEY.orElseThrow().id();
        assertEquals(id, assertThrows(MissingKeyException.class, () -> EncryptableFile.existing(file, Optional.empty())).keyId());
        Optional<MasterKey> other = Optional.of(MasterKey.of(Arrays.copyOf(TEXT, 32)));
        assertEquals(id, assertThrows(MissingKeyException.class, () -> EncryptableFile.existing(file, other)).keyId());
    }

    @Test
    void plainFileIsReadDespiteAKey() throws IOException {
        assertArrayEquals(TEXT, read(TEXT));
        assertArrayEquals(new byte[3], read(new byte[3]));
    }

    @Test
    void laterFormatIsRefused() throws IOException {
        ByteBuffer stored = ByteBuffer.wrap(Files.readAllBytes(write(TEXT))).putInt(8, 2);
        CRC32C crc = new CRC32C();
        crc.update(stored.array(), 0, HEADER_BYTES - Integer.BYTES);
        stored.putInt(HEADER_BYTES - Integer.BYTES, (int) crc.getValue());
        assertTrue(assertThrows(IOException.class, () -> read(stored.array())).getMessage().contains("format 2, which needs a later version"));
    }
}
