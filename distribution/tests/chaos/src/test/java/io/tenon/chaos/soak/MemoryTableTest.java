package io.tenon.chaos.soak;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.IntToDoubleFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class MemoryTableTest {
    private static MemoryTable over2000Updates(Quantity quantity, IntToDoubleFunction mib) {
        MemoryTable table = new MemoryTable();
        IntStream.rangeClosed(0, 40).forEach(row -> table.add(50 * row, Duration.ZERO, Map.of(quantity, mib.applyAsDouble(50 * row))));
        return table;
    }

    @Test
    void leakWithinTheAllowanceOfTheSoakTestIsGrowth() {
        assertEquals(1, over2000Updates(Quantity.LOCKS, updates -> 0.002 * updates).growth().size());
        assertEquals(1, over2000Updates(Quantity.NATIVE_MEMORY, updates -> 100 + 0.01 * updates).growth().size());
    }

    @Test
    void memoryThatLevelsOffIsNoGrowth() {
        assertEquals(List.of(), over2000Updates(Quantity.NATIVE_MEMORY, updates -> 100 + 0.1 * Math.min(updates, 800)).growth());
    }

    @Test
    void slopeIsGivenForAThousandUpdates() {
        String slope = over2000Updates(Quantity.LOCKS, updates -> 0.04 * updates).slopes().getFirst();
        assertTrue(slope.contains("+40.0 for 1,000 updates"), slope);
    }
}
