package io.tenon.api.memory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class HeapBudgetTest {

    private static Stream<HeapBudget> users(HeapBudget.Kind kind) {
        return Arrays.stream(HeapBudget.values()).filter(user -> user.kind == kind);
    }

    @Test
    void poolMinimumsAndReserveAreTheHeap() {
        assertEquals(HeapBudget.UNITS, HeapBudget.POOL_UNITS + users(HeapBudget.Kind.YIELDS).count() * HeapBudget.MIN_UNITS + HeapBudget.RESERVE_UNITS);
    }

    @Test
    void guaranteedUsersFitIntoThePoolTogether() {
        assertTrue(users(HeapBudget.Kind.GUARANTEED).mapToInt(user -> user.units).sum() <= HeapBudget.POOL_UNITS);
    }

    @Test
    void stateGetsLessOfASmallHeap() {
        Map.of(32L, 8L, 64L, 16L, 128L, 64L, 192L, 112L, 256L, 160L, 1_024L, 640L).forEach((heapMib, stateMib) -> {
            assertEquals(stateMib << 20, HeapBudget.STATE.bytesOf(heapMib << 20));
            assertEquals(heapMib << 20, HeapBudget.STATE.heapBytesFor(stateMib << 20));
        });
    }

    @Test
    void accountGetsTheRestOfThePoolOrItsMinimum() {
        long minBytes = HeapBudget.heapBytes() / HeapBudget.UNITS;
        HeapAccount account = HeapAccount.open(() -> 1_000);
        AtomicLong otherBytes = new AtomicLong(HeapAccount.poolBytes() / 2);
        HeapAccount other = HeapAccount.open(otherBytes::get);
        try {
            assertTrue(account.admits(HeapAccount.poolBytes() / 4));
            assertFalse(account.admits(HeapAccount.poolBytes() / 2 + 2));
            otherBytes.set(HeapAccount.poolBytes());
            assertEquals(minBytes, account.limitBytes());
            assertTrue(other.admits(HeapAccount.poolBytes() / 2), "its own bytes do not count against it");
        } finally {
            otherBytes.set(0);
        }
    }

    @Test
    void accountWithoutUserCountsNoMore() {
        long bytes = HeapAccount.poolBytes();
        List<HeapAccount> user = new ArrayList<>(List.of(HeapAccount.open(() -> bytes)));
        assertTrue(HeapAccount.totalBytes() >= bytes);
        assertNotNull(user.removeFirst());
        System.gc();
        assertTrue(HeapAccount.totalBytes() < bytes);
    }
}
