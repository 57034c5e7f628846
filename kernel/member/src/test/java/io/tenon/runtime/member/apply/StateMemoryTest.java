package io.tenon.runtime.member.apply;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.api.memory.StateTooLargeException;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** The limit is 6,400 bytes, and so the maximum 7,200. */
class StateMemoryTest {
    private final StateMemory memory = new StateMemory(6_400);

    private boolean mayGrowAt(long bytes) {
        memory.update(bytes, false);
        return !memory.isAboveMaximum();
    }

    @Test
    void stateGrowsUpToTheMaximum() {
        assertTrue(mayGrowAt(0));
        assertTrue(mayGrowAt(7_200));
        assertFalse(mayGrowAt(7_201));
    }

    @Test
    void stateLoadedAboveTheMaximumGrowsALittle() {
        assertTrue(mayGrowAt(8_000));
        assertTrue(mayGrowAt(8_100));
        assertFalse(mayGrowAt(8_101));
        assertTrue(mayGrowAt(1_000));
        assertFalse(mayGrowAt(7_201));
    }

    @Test
    void restartsDoNotGrowTheStateWithoutEnd() {
        assertFalse(mayGrowAt(StateTooLargeException.maxLoadedBytes() + 1));
    }

    @Test
    void compactionAtTheLimitDelaysTheAlarmButNoEntry() {
        AtomicInteger settled = new AtomicInteger();
        memory.update(6_400, true);
        memory.whenSettled(settled::incrementAndGet);
        assertTrue(memory.awaitsCompaction());
        assertFalse(memory.isAboveMaximum());
        assertEquals(Optional.empty(), memory.shortage());
        assertEquals(0, settled.get());
        memory.update(6_399, true);
        assertFalse(memory.awaitsCompaction());
        assertEquals(1, settled.get());
    }

    @Test
    void waitingWritesShareTheSpaceBelowTheMaximum() {
        memory.update(4_200, false);
        assertEquals(500, memory.maxWaitingBytes(3));
        assertEquals(300, memory.maxWaitingBytes(5));
        memory.expectRows(600);
        assertEquals(300, memory.maxWaitingBytes(3), "unsaved rows are those of all members, and count once");
        memory.expectRows(1_501);
        assertTrue(memory.maxWaitingBytes(3) < 0, "not even a single write fits");
        memory.expectRows(0);
        memory.update(9_000, false);
        assertEquals(0, memory.maxWaitingBytes(3));
    }
}
