package io.tenon.api.memory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.ref.Reference;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class HeapBudgetTest {

    private final AtomicLong stateBytes = new AtomicLong();
    private final AtomicLong answerBytes = new AtomicLong();
    private final List<Long> shortages = new ArrayList<>();
    private final HeapAccount state = HeapAccount.open(HeapBudget.STATE, stateBytes::get);
    private final HeapAccount answers = HeapAccount.open(HeapBudget.ANSWERS, answerBytes::get, shortages::add);

    @AfterEach
    void emptyAccounts() {
        try {
            stateBytes.set(0);
            answerBytes.set(0);
        } finally {
            Reference.reachabilityFence(state);
        }
    }

    @Test
    void partsLeaveAPoolInEveryHeapFrom64MiB() {
        for (long heapBytes = 64L << 20; heapBytes <= 64L << 30; heapBytes += 4 << 20) {
            assertTrue(HeapBudget.poolBytesOf(heapBytes) > 0, "heap of " + heapBytes + " bytes");
        }
    }

    @Test
    void stateGetsLessOfASmallHeap() {
        Map.of(32L, 8L, 64L, 16L, 128L, 64L, 192L, 112L, 256L, 160L, 1_024L, 640L).forEach((heapMib, stateMib) -> {
            assertEquals(stateMib << 20, HeapBudget.STATE.bytesOf(heapMib << 20));
            assertEquals(heapMib << 20, HeapBudget.STATE.heapBytesFor(stateMib << 20));
        });
    }

    @Test
    void accountLeavesMemoryToTheNextUser() {
        HeapAccount lists = HeapAccount.open(HeapBudget.LISTS, () -> 0);
        long aloneBytes = answers.limitBytes();
        answerBytes.set(aloneBytes);
        assertEquals(aloneBytes, answers.limitBytes(), "its own bytes do not count against it");
        assertTrue(lists.limitBytes() > aloneBytes / 5 && lists.limitBytes() < aloneBytes / 3);
        answerBytes.set(HeapAccount.poolBytes());
        assertEquals(HeapBudget.LISTS.minBytes(), lists.limitBytes());
    }

    @Test
    void growingStateLowersLimitsBeforeItReclaims() {
        long lentBytes = answers.limitBytes();
        answerBytes.set(lentBytes);
        stateBytes.set(HeapBudget.STATE.bytes() / 2);
        HeapAccount.reclaim();
        assertFalse(answers.admits(lentBytes));
        assertEquals(List.of(), shortages);
        stateBytes.set(HeapBudget.STATE.bytes());
        HeapAccount.reclaim();
        assertEquals(List.of(HeapAccount.totalBytes() - HeapAccount.poolBytes()), shortages);
    }

    @Test
    void lastingMemoryYieldsOnlyToLastingMemory() {
        HeapAccount watchers = HeapAccount.open(HeapBudget.WATCHERS, () -> 0);
        long aloneBytes = watchers.lastingLimitBytes();
        answerBytes.set(HeapAccount.poolBytes());
        stateBytes.set(1_000);
        assertEquals(aloneBytes - 1_000, watchers.lastingLimitBytes());
    }

    @Test
    void counterTakesOneItemAlsoFromAFullPool() {
        HeapCounter counter = new HeapCounter(HeapBudget.CALL_QUEUES, Long.MAX_VALUE / 2);
        long itemBytes = HeapBudget.CALL_QUEUES.bytes();
        stateBytes.set(HeapAccount.poolBytes());
        assertTrue(counter.tryTake(itemBytes));
        assertFalse(counter.tryTake(1));
        stateBytes.set(0);
        assertTrue(counter.tryTake(1));
        counter.release(itemBytes + 1);
    }

    @Test
    void accountWithoutUserCountsNoMore() {
        long bytes = HeapAccount.poolBytes();
        List<HeapAccount> user = new ArrayList<>(List.of(HeapAccount.open(HeapBudget.STATE, () -> bytes)));
        assertTrue(HeapAccount.totalBytes() >= bytes);
        assertNotNull(user.removeFirst());
        System.gc();
        assertTrue(HeapAccount.totalBytes() < bytes);
    }
}
