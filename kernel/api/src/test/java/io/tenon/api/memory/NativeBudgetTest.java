package io.tenon.api.memory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.api.memory.NativeBudget.Share;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class NativeBudgetTest {
    private static final long MIB = 1 << 20;

    private static NativeBudget budget(long limitMib, long jvmMib, long heapMib) {
        return new NativeBudget(limitMib * MIB, jvmMib * MIB, heapMib * MIB);
    }

    @Test
    void budgetIsTheLimitLessHeapAndJvm() {
        assertEquals(40 * MIB, budget(256, 84, 128).bytes());
        assertEquals(132 * MIB, budget(512, 116, 256).bytes());
    }

    @Test
    void allUsersAtTheirLimitsFitIntoTheBudget() {
        NativeBudget budget = budget(256, 84, 128);
        long takenBytes = HeapBudget.REQUESTS.bytesOf(128 * MIB);
        for (Share share : Share.values()) {
            budget.reserve(budget.bytes(share));
            takenBytes += budget.bytes(share);
        }
        assertTrue(takenBytes + budget.responseBytes(HeapBudget.REQUESTS.bytesOf(128 * MIB)) <= budget.bytes());
    }

    @Test
    void responsesGetTheMemoryThatOthersLeave() {
        NativeBudget budget = budget(248, 84, 128);
        NativeBudget.Reservation engine = budget.reserve(10 * MIB);
        assertEquals(15 * MIB, budget.responseBytes(5 * MIB));
        assertEquals(4 * MIB, budget.responseBytes(100 * MIB));
        engine.close();
        engine.close();
        assertEquals(30 * MIB, budget.responseBytes(0));
    }

    @Test
    void shortfallNamesALimitAndAHeapThatFit() {
        NativeBudget.Shortfall shortfall = budget(1024, 116, 1024).shortfall().orElseThrow();
        assertEquals(new NativeBudget.Shortfall(1024, 1428, 708), shortfall);
        assertEquals(Optional.empty(), budget(1428, 116, 1024).shortfall());
        assertEquals(Optional.empty(), budget(1024, 116, 708).shortfall());
        assertEquals(256 * MIB, budget(1024, 116, 1024).bytes());
    }
}
