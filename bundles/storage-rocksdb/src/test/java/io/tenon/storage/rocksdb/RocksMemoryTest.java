package io.tenon.storage.rocksdb;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.api.memory.NativeBudget;
import io.tenon.spi.storage.EngineOptions;
import org.junit.jupiter.api.Test;

class RocksMemoryTest {
    private static final long MIB = 1 << 20;
    private static final EngineOptions DEFAULTS = new EngineOptions(0, true);

    private final NativeBudget small = new NativeBudget(256 * MIB, 84 * MIB, 128 * MIB);

    @Test
    void storeTakesItsShareOfALowLimit() {
        long freeBytes = small.responseBytes(0);
        new RocksMemory(small, DEFAULTS).reserve(RocksSettings.DEFAULT);
        assertEquals(small.bytes(NativeBudget.Share.ENGINE), freeBytes - small.responseBytes(0));
    }

    @Test
    void oneGibibyteAllowsTheWholeWriteBuffer() {
        var memory = new RocksMemory(new NativeBudget(1024 * MIB, 140 * MIB, 256 * MIB), DEFAULTS);
        assertEquals(RocksSettings.DEFAULT.writeBufferBytes(), memory.writeBufferBytes(RocksSettings.DEFAULT));
    }

    @Test
    void largeCommitWaitsForTheFileOfTheMemtable() {
        var memory = new RocksMemory(small, DEFAULTS);
        assertTrue(memory.fitsBeside(3 * MIB, 2 * MIB));
        assertFalse(memory.fitsBeside(3 * MIB, 8 * MIB));
    }

    @Test
    void compactionReadsFewerFilesUnderALowLimit() {
        assertEquals(8, new RocksMemory(small, DEFAULTS).maxNewFiles());
        assertEquals(36, new RocksMemory(new NativeBudget(1024 * MIB, 140 * MIB, 256 * MIB), DEFAULTS).maxNewFiles());
    }

    @Test
    void cacheOfTheOperatorIsNotLowered() {
        assertEquals(20 * MIB, new RocksMemory(small, new EngineOptions(20 * MIB, true)).cacheBytes());
    }
}
