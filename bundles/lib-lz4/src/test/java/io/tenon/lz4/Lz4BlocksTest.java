package io.tenon.lz4;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Random;
import java.util.zip.DataFormatException;
import org.junit.jupiter.api.Test;

class Lz4BlocksTest {

    private static ByteBuffer blockOf(byte[] data, int dataBytes) {
        byte[] target = new byte[Lz4Blocks.maxBlockBytes(dataBytes)];
        return ByteBuffer.wrap(target, 0, Lz4Blocks.compress(data, dataBytes, target));
    }

    @Test
    void randomDataFitsTheLargestBlockAndComesBack() throws DataFormatException {
        byte[] data = new byte[100_001];
        new Random(1).nextBytes(data);
        for (int size : new int[] {0, 1, 13, 100_000}) {
            assertArrayEquals(Arrays.copyOf(data, size), Lz4Blocks.decompress(blockOf(data, size), size));
        }
    }

    @Test
    void bestCompressionIsWithinTheLimitOfExpansion() throws DataFormatException {
        byte[] zeros = new byte[8 << 20];
        assertArrayEquals(zeros, Lz4Blocks.decompress(blockOf(zeros, zeros.length), zeros.length));
    }

    @Test
    void blockInsideALargerArrayIsRead() throws DataFormatException {
        byte[] page = {9, 9, 0x30, 1, 2, 3, 9};
        ByteBuffer block = ByteBuffer.wrap(page).slice(1, 5).position(1);
        assertArrayEquals(new byte[] {1, 2, 3}, Lz4Blocks.decompress(block, 3));
    }

    @Test
    void wrongSizeOfTheDataIsRefused() {
        ByteBuffer block = blockOf(new byte[1000], 1000);
        for (int size : new int[] {-1, 999, 1001, Integer.MAX_VALUE}) {
            assertThrows(DataFormatException.class, () -> Lz4Blocks.decompress(block, size), "size " + size);
        }
    }

    @Test
    void truncatedBlockIsRefused() {
        ByteBuffer block = blockOf(new byte[1000], 1000);
        assertThrows(DataFormatException.class, () -> Lz4Blocks.decompress(block.limit(block.limit() - 1), 1000));
    }
}
