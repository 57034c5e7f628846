package io.tenon.transport.zstd;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.tenon.api.memory.NativeBudget;
import org.junit.jupiter.api.Test;

class StreamMemoryTest {

    private static int windowKib(long limitMib, long jvmMib, long heapMib) {
        return (1 << new StreamMemory(new NativeBudget(limitMib << 20, jvmMib << 20, heapMib << 20)).windowLog()) >> 10;
    }

    @Test
    void windowFollowsTheMemoryLimit() {
        assertEquals(128, windowKib(64, 84, 32));
        assertEquals(256, windowKib(256, 84, 128));
        assertEquals(1024, windowKib(512, 116, 256));
        assertEquals(4096, windowKib(1024, 116, 256));
        assertEquals(4096, windowKib(65_536, 116, 16_384));
    }
}
