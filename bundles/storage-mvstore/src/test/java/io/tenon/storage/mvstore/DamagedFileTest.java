package io.tenon.storage.mvstore;

import io.tenon.spi.storage.StorageEngine;
import io.tenon.testkit.TestEffort;
import io.tenon.testkit.storage.DamagedFilesContract;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("full")
class DamagedFileTest extends DamagedFilesContract {
    private static final String DATA = "data.mv";
    private static final int BLOCK_BYTES = 4096 + 16;

    @Override
    protected StorageEngine engine() {
        return new MvStoreEngine();
    }

    @Override
    protected boolean isRequired(String file, Map<String, byte[]> store) {
        return file.equals(DATA);
    }

    /** The last chunk has the roots of all maps and MVStore's own tables, which only the checksum of the block protects. */
    @Test
    void flippedBitInMetadataIsReported() throws Exception {
        SplittableRandom random = new SplittableRandom(8);
        for (int i = 0; i < TestEffort.of(300, 3000); i++) {
            byte[] file = closed.get(DATA);
            long bit = (file.length - 1 - random.nextInt(4 * BLOCK_BYTES)) * 8L + random.nextInt(8);
            tryDamage(closed, DATA, flipped(file, bit), "bit " + bit);
        }
    }

    @Test
    void misplacedBlockIsReported() throws Exception {
        SplittableRandom random = new SplittableRandom(5);
        byte[] file = closed.get(DATA);
        int blocks = file.length / BLOCK_BYTES;
        for (int i = 0; i < TestEffort.of(50, 400); i++) {
            byte[] damaged = file.clone();
            int from = random.nextInt(blocks);
            int to = random.nextInt(blocks);
            System.arraycopy(file, from * BLOCK_BYTES, damaged, to * BLOCK_BYTES, BLOCK_BYTES);
            tryDamage(closed, DATA, damaged, "block " + from + " at " + to);
        }
    }
}
