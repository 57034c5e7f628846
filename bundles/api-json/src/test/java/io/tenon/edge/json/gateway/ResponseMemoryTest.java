package io.tenon.edge.json.gateway;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.api.memory.HeapAccount;
import io.tenon.api.memory.HeapBudget;
import io.tenon.testkit.state.FullHeapPool;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class ResponseMemoryTest {
    private final AtomicLong nowNanos = new AtomicLong();
    private final ResponseMemory room = new ResponseMemory(100, nowNanos::get);
    private final List<String> cut = new ArrayList<>();

    private ResponseMemory.Share share(String name) {
        return room.share(() -> cut.add(name));
    }

    private void pass(long nanos) {
        nowNanos.addAndGet(nanos);
    }

    @Test
    void stalledClientIsDisconnectedWhenMemoryIsNeeded() {
        ResponseMemory.Share idle = share("idle");
        ResponseMemory.Share slow = share("slow");
        ResponseMemory.Share deaf = share("deaf");
        ResponseMemory.Share other = share("other");
        assertTrue(idle.take(20) && slow.take(50) && deaf.take(50 - 20));
        idle.giveBack(20);
        assertTrue(other.take(20));
        assertFalse(other.take(30));
        pass(ResponseMemory.PATIENCE_NANOS);
        slow.clientTakes();
        other.clientTakes();
        assertFalse(other.take(30));
        pass(1);
        assertTrue(other.take(30));
        assertEquals(List.of("deaf"), cut);
        assertFalse(other.take(1));
    }

    @Test
    void spareMemoryLeavesHalfForMessages() {
        ResponseMemory.Share frames = share("frames");
        assertTrue(frames.take(10) && frames.takeSpare(40));
        pass(2 * ResponseMemory.PATIENCE_NANOS);
        assertFalse(share("other").takeSpare(1));
        assertEquals(List.of(), cut);
        frames.close();
        assertTrue(share("other").take(100));
    }

    @Test
    void idleClientIsNotStalledByItsFirstMessage() {
        ResponseMemory.Share idle = share("idle");
        pass(2 * ResponseMemory.PATIENCE_NANOS);
        assertTrue(idle.take(100));
        assertFalse(share("other").take(1));
        idle.close();
        assertTrue(share("other").take(100));
        assertEquals(List.of(), cut);
    }

    @Test
    void messageIsRefusedWhileOthersFillTheHeap() {
        ResponseMemory.Share share = new ResponseMemory(Long.MAX_VALUE, nowNanos::get).share(() -> { });
        try (FullHeapPool pool = new FullHeapPool()) {
            assertTrue(share.take(Math.toIntExact(pool.minBytes(HeapBudget.JSON_RESPONSES))));
            assertFalse(share.take(1));
        }
        assertTrue(share.take(1));
        share.close();
    }

    @Test
    void onlyMessageIsAcceptedWhileOthersFillTheHeap() {
        try (FullHeapPool pool = new FullHeapPool()) {
            int maxBytes = Math.toIntExact(2 * pool.minBytes(HeapBudget.JSON_RESPONSES));
            ResponseMemory.Share share = new ResponseMemory(maxBytes, nowNanos::get).share(() -> { });
            assertFalse(share.take(maxBytes + 1));
            assertTrue(share.take(maxBytes));
            share.close();
        }
    }

    @Test
    void idleClientLosesItsMemoryToTheState() {
        ResponseMemory large = new ResponseMemory(Long.MAX_VALUE, nowNanos::get);
        ResponseMemory.Share idle = large.share(() -> cut.add("idle"));
        ResponseMemory.Share busy = large.share(() -> cut.add("busy"));
        int bytes = Math.toIntExact(HeapBudget.JSON_RESPONSES.bytes() / 2);
        assertTrue(idle.take(bytes) && busy.take(bytes));
        pass(HeapAccount.IDLE_TIMEOUT.toNanos() + 1);
        busy.clientTakes();
        try (FullHeapPool _ = new FullHeapPool()) {
            HeapAccount.reclaim();
        }
        assertEquals(List.of("idle"), cut);
        idle.close();
        busy.close();
    }
}
