package io.tenon.offline.store;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.tenon.spi.storage.session.FileDisk;
import io.tenon.spi.storage.session.StoreDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CopyOnWriteDiskTest {
    private static final int MAX_BYTES = 30_000;

    @TempDir
    private Path folder;

    @Test
    void diskActsAsACopyAndLeavesTheOriginal() throws IOException {
        Random random = new Random(1);
        for (int round = 0; round < 20; round++) {
            byte[] content = bytes(random, MAX_BYTES);
            Path original = Files.write(folder.resolve("original" + round), content);
            try (StoreDisk copy = FileDisk.open(Files.write(folder.resolve("copy" + round), content));
                 StoreDisk disk = CopyOnWriteDisk.open(Files.createSymbolicLink(folder.resolve("link" + round), original), MemberKeys.PLAIN)) {
                for (int step = 0; step < 20; step++) {
                    byte[] written = bytes(random, MAX_BYTES / 5);
                    int position = random.nextInt(MAX_BYTES);
                    for (StoreDisk each : List.of(copy, disk)) {
                        if (step % 5 == 4) {
                            each.truncate(position);
                        } else {
                            each.write(ByteBuffer.wrap(written), position);
                        }
                    }
                    assertEquals(copy.sizeBytes(), disk.sizeBytes());
                    assertEquals(read(copy, position / 2), read(disk, position / 2));
                }
            }
            assertArrayEquals(content, Files.readAllBytes(original));
        }
    }

    private static byte[] bytes(Random random, int maxCount) {
        byte[] bytes = new byte[1 + random.nextInt(maxCount)];
        random.nextBytes(bytes);
        return bytes;
    }

    private static ByteBuffer read(StoreDisk disk, long position) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(MAX_BYTES);
        disk.read(bytes, position);
        return bytes.flip();
    }
}
