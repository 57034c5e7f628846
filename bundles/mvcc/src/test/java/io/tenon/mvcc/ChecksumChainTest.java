package io.tenon.mvcc;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.SplittableRandom;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;

class ChecksumChainTest {

    @Test
    void chainOfPartsEqualsChecksumOfTheWhole() {
        SplittableRandom random = new SplittableRandom(1);
        CRC32C whole = new CRC32C();
        ChecksumChain chain = new ChecksumChain();
        for (int length : new int[] {3, 0, 1, 255, 256, 257, 65_535, 65_536, 1_500_000, (1 << 24) + 77}) {
            byte[] part = new byte[length];
            random.nextBytes(part);
            whole.update(part);
            CRC32C single = new CRC32C();
            single.update(part);
            chain.append((int) single.getValue(), length);
            assertEquals((int) whole.getValue(), chain.value(), "after " + length + " bytes");
        }
    }
}
