package io.tenon.api.request;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.api.config.Flags;
import io.tenon.api.config.NodeConfig;
import io.tenon.api.memory.HeapAccount;
import io.tenon.api.memory.HeapBudget;
import java.lang.ref.Reference;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** Requests that share a megabyte; the tests set the clock. */
class RequestMemoryTest {
    private static final int LIMIT = 1 << 20;

    private long nowNanos;
    private final RequestMemory memory = new RequestMemory(LIMIT, RequestMemory.STALL_TIME, () -> nowNanos);
    private final List<String> lost = new ArrayList<>();

    private void pass(Duration time) {
        nowNanos += time.toNanos();
    }

    @Test
    void requestBeyondTheLimitIsRefused() {
        RequestMemory.Share first = memory.share(() -> lost.add("first"));
        RequestMemory.Share second = memory.share(() -> lost.add("second"));
        assertTrue(first.take(LIMIT / 2));
        assertFalse(second.take(LIMIT));
        assertFalse(second.isHeld());
        assertTrue(second.take(LIMIT / 2));
        assertEquals(LIMIT, memory.takenBytes());
        first.release();
        first.release();
        second.release();
        assertEquals(0, memory.takenBytes());
        assertEquals(List.of(), lost);
    }

    @Test
    void heldMemoryCountsUntilItIsReleased() {
        Runnable release = memory.hold(LIMIT, () -> lost.add("first")).orElseThrow();
        assertTrue(memory.hold(1, () -> lost.add("second")).isEmpty());
        release.run();
        assertEquals(0, memory.takenBytes());
        assertTrue(memory.hold(1, () -> lost.add("third")).isPresent());
    }

    @Test
    void stalledRequestLosesItsMemory() {
        RequestMemory.Share stalled = memory.share(() -> lost.add("stalled"));
        RequestMemory.Share steady = memory.share(() -> lost.add("steady"));
        stalled.take(LIMIT / 2);
        steady.take(LIMIT / 2);
        pass(RequestMemory.STALL_TIME);
        steady.take(LIMIT / 2);
        assertTrue(memory.share(() -> lost.add("third")).take(LIMIT / 2));
        assertEquals(List.of("stalled"), lost);
        assertFalse(stalled.isHeld());
    }

    @Test
    void slowBodyCountsAsStalled() {
        RequestMemory.Body trickle = memory.body(() -> lost.add("trickle"));
        assertTrue(trickle.hold(RequestMemory.FREE_BYTES + 1));
        long taken = memory.takenBytes();
        pass(RequestMemory.STALL_TIME);
        assertTrue(trickle.hold(RequestMemory.FREE_BYTES + 2));
        assertEquals(taken, memory.takenBytes());
        assertTrue(memory.share(() -> { }).take(LIMIT));
        assertEquals(List.of("trickle"), lost);
    }

    @Test
    void incompleteSmallBodiesHaveASeparateLimit() {
        memory.share(() -> { }).take(LIMIT);
        int bodies = LIMIT / 2 / RequestMemory.FREE_BYTES;
        for (int count = 0; count < bodies; count++) {
            assertTrue(memory.body(() -> lost.add("small")).hold(RequestMemory.FREE_BYTES));
        }
        RequestMemory.Body more = memory.body(() -> { });
        assertFalse(more.hold(1));
        pass(RequestMemory.PART_TIME);
        assertTrue(more.hold(1));
        assertEquals(List.of("small"), lost);
        more.complete();
        assertFalse(more.isHeld());
    }

    @Test
    void onlyTheLargestRequestFitsWhileOthersFillTheHeap() {
        NodeConfig.Limits limits = Flags.parse(Map.of("max-request-bytes", String.valueOf(Math.min(HeapBudget.REQUESTS.bytes() / 8, 256 << 20)))).limits();
        RequestMemory.Share share = RequestMemory.ofHeap(limits).share(() -> { });
        AtomicLong stateBytes = new AtomicLong(HeapAccount.poolBytes());
        HeapAccount state = HeapAccount.open(HeapBudget.STATE, stateBytes::get);
        try {
            assertTrue(share.take(4L * limits.maxRequestBytes()));
            assertFalse(share.take(HeapBudget.REQUESTS.bytes()));
        } finally {
            stateBytes.set(0);
            Reference.reachabilityFence(state);
        }
        assertTrue(share.take(HeapBudget.REQUESTS.bytes()));
        share.release();
    }
}
