package io.tenon.runtime.member.swap;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SwapRunnerTest {

    @ParameterizedTest
    @CsvSource({"10, 100, 64", "10, 100000, 1024", "30000, 200000, 30000", "30000, 48000, 12000"})
    void spoolGrowsWithTheStoreAsFarAsTheDiskAllows(long storeMib, long freeMib, long spoolMib) {
        assertEquals(spoolMib << 20, SwapRunner.maxSpoolBytes(storeMib << 20, freeMib << 20));
    }
}
