package io.tenon.offline.sealed;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.tenon.spi.encryption.BrokenSealException;
import io.tenon.testkit.TestKey;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SealedFileSystemTest {
    private static final int MAX_BYTES = 20_000;
    private static final String TEXT = "a planted value ".repeat(50_000);

    private final SealedFileSystem system = new SealedFileSystem(new TestKey(1));
    @TempDir
    private Path folder;

    @Test
    void randomChangesGiveTheContentOfAPlainFile() throws IOException {
        Random random = new Random(1);
        Path plain = folder.resolve("plain");
        Path sealed = system.view(folder).resolve("sealed");
        try (FileChannel model = FileChannel.open(plain, CREATE, READ, WRITE); FileChannel file = FileChannel.open(sealed, CREATE, WRITE)) {
            for (int step = 0; step < 300; step++) {
                int position = random.nextBoolean() ? random.nextInt(MAX_BYTES) : 4096 * random.nextInt(5);
                byte[] bytes = new byte[random.nextBoolean() ? random.nextInt(MAX_BYTES) : 4096 * random.nextInt(3)];
                random.nextBytes(bytes);
                if (random.nextInt(3) == 0) {
                    model.truncate(position);
                    file.truncate(position);
                } else {
                    assertEquals(model.write(ByteBuffer.wrap(bytes), position), file.write(ByteBuffer.wrap(bytes), position));
                }
                assertEquals(Files.size(plain), Files.size(sealed));
                assertArrayEquals(Files.readAllBytes(plain), Files.readAllBytes(sealed));
            }
        }
    }

    @Test
    void copiesAndMovesEncryptOnlyWithinTheView() throws IOException {
        Path first = Files.copy(Files.writeString(folder.resolve("plain"), TEXT), system.view(folder.resolve("first")));
        Path moved = Files.move(Files.copy(first, first.resolveSibling("second")), first.resolveSibling("moved"));
        assertFalse(Files.readString(folder.resolve("first"), ISO_8859_1).contains("planted"));
        assertFalse(Files.readString(folder.resolve("moved"), ISO_8859_1).contains("planted"));
        assertEquals(TEXT, Files.readString(Files.copy(moved, folder.resolve("opened"))));
    }

    @Test
    void changedByteIsFound() throws IOException {
        Path sealed = Files.writeString(system.view(folder.resolve("file")), TEXT);
        byte[] stored = Files.readAllBytes(folder.resolve("file"));
        stored[5_000] ^= 1;
        Files.write(folder.resolve("file"), stored);
        assertThrows(BrokenSealException.class, () -> Files.readAllBytes(sealed));
    }
}
