package io.tenon.chaos.soak;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class NativeMemoryTest {

    @Test
    void librariesGetTheAllocationsThatTheJvmDoesNotTrack() throws IOException {
        assertEquals(Map.of(Quantity.CLASSES, 2.25, Quantity.METASPACE_GAPS, 0.75, Quantity.OTHER_JVM, 0.5, Quantity.LIBRARIES, 5.0,
                Quantity.JVM_MALLOC, 2.0, Quantity.MALLOC_FREE, 2.0), NativeMemory.parse("""
                Total: reserved=99999KB, committed=9999KB
                       malloc: 2048KB #47975, peak=28216KB #47962
                -                 Java Heap (reserved=8192KB, committed=4096KB)
                -                     Class (reserved=8192KB, committed=1024KB)
                                            (    waste=512KB =9.04%)
                                            (    waste=256KB =17.25%)
                -        Shared class space (reserved=8192KB, committed=2048KB, readonly=0KB)
                -                  Internal (reserved=512KB, committed=512KB)
                <heap nr="0"><total type="rest" count="1" size="16"/><system type="current" size="4096"/></heap>
                <total type="fast" count="0" size="0"/>
                <total type="rest" count="48" size="2097152"/>
                <total type="mmap" count="9" size="1048576"/>
                <system type="current" size="8388608"/>
                """));
    }

    @Test
    void onlyFreeMemoryIsKnownWithoutTracking() throws IOException {
        assertEquals(Map.of(Quantity.MALLOC_FREE, 3.0), NativeMemory.parse("""
                Native memory tracking is not enabled
                <total type="fast" count="1" size="1048576"/>
                <total type="rest" count="48" size="2097152"/>
                """));
    }

    @Test
    void leakIsFoundBesideAGrowingCodeCache() {
        List<Double> threeMibAnHour = IntStream.range(0, 120).mapToObj(minute -> 30 + minute / 20.0).toList();
        assertEquals(List.of(Quantity.LIBRARIES), Stream.of(Quantity.NATIVE_MEMORY, Quantity.CODE, Quantity.LIBRARIES)
                .filter(quantity -> quantity.growth(threeMibAnHour, 0).isPresent()).toList());
        assertTrue(Quantity.METASPACE_GAPS.growth(List.of(40.0), 0).isPresent());
        assertTrue(Quantity.CODE.growth(List.of(200.0), 0).isPresent());
    }
}
