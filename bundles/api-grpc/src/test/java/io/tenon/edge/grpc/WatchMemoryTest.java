package io.tenon.edge.grpc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.api.memory.HeapAccount;
import io.tenon.api.memory.HeapBudget;
import io.tenon.testkit.state.FullHeapPool;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import org.junit.jupiter.api.Test;

class WatchMemoryTest {
    private long nowNanos;
    private final Queue<Runnable> reviews = new ArrayDeque<>();
    private final WatchMemory memory = new WatchMemory(100, () -> nowNanos, reviews::add);
    private final List<String> calls = new ArrayList<>();

    /** The first letter of its name is its connection. */
    private final class Stream implements WatchMemory.Holder {
        private final String name;
        private long progressNanos;

        Stream(String name) {
            this.name = name;
        }

        WatchMemory.Share take(Object event, long bytes) {
            var demand = new WatchMemory.Demand(event, bytes, 1);
            assertTrue(memory.admit(this, demand), name);
            return memory.take(this, demand);
        }

        void await(long bytes) {
            assertFalse(memory.admit(this, new WatchMemory.Demand(new Object(), bytes, 1)), name);
        }

        @Override
        public Object connection() {
            return name.charAt(0);
        }

        @Override
        public long progressNanos() {
            return progressNanos;
        }

        @Override
        public void onMemory() {
            calls.add(name + " woken");
        }

        @Override
        public void onStalled(Duration timeout) {
            calls.add(name + " stalled");
        }
    }

    private void pass(Duration time) {
        nowNanos += time.toNanos();
        Optional.ofNullable(reviews.poll()).ifPresent(Runnable::run);
    }

    @Test
    void sharedEventsCountOnceUntilTheLastRelease() {
        WatchMemory.Share first = new Stream("a1").take("event", 100);
        WatchMemory.Share second = new Stream("a2").take("event", 100);
        new Stream("b").await(1);
        first.release();
        assertEquals(List.of(), calls);
        second.release();
        assertEquals(List.of("b woken"), calls);
    }

    @Test
    void oneConnectionLeavesMemoryToOthers() {
        new Stream("a1").take("first", 50);
        new Stream("a2").await(1);
        new Stream("b").take("second", 500);
    }

    @Test
    void pausedStreamStaysWhileNoOtherWaits() {
        new Stream("a").take("event", 100);
        Stream gone = new Stream("b");
        gone.await(1);
        memory.forget(gone);
        pass(Duration.ofDays(1));
        assertEquals(List.of(), calls);
    }

    @Test
    void onlyStalledStreamEndsAndCountsUntilThen() {
        Stream slow = new Stream("a");
        slow.take("first", 60);
        WatchMemory.Share unread = new Stream("b").take("second", 60);
        Stream waiting = new Stream("c");
        waiting.await(1);
        pass(WatchMemory.STALL_TIMEOUT.minusNanos(1));
        assertEquals(List.of(), calls);
        slow.progressNanos = nowNanos;
        pass(Duration.ofNanos(1));
        waiting.await(1);
        unread.release();
        assertEquals(List.of("b stalled", "c woken"), calls);
    }

    @Test
    void streamsOfALargerHolderEndNoOtherConnection() {
        new Stream("a").take("event", 20);
        pass(WatchMemory.STALL_TIMEOUT);
        new Stream("b1").take("second", 40);
        new Stream("b2").await(1);
        pass(Duration.ofSeconds(1));
        assertEquals(List.of(), calls);
        pass(WatchMemory.STALL_TIMEOUT);
        assertEquals(List.of("b1 stalled"), calls);
    }

    @Test
    void connectionThatHoldsLittleStays() {
        new Stream("a").take("event", 3);
        new Stream("b").take("second", 100);
        new Stream("c").await(1);
        pass(WatchMemory.STALL_TIMEOUT);
        assertEquals(List.of("b stalled"), calls);
    }

    @Test
    void manySmallHoldersCannotKeepTheMemory() {
        for (char name = 'A'; name < 'Z'; name++) {
            new Stream(String.valueOf(name)).take(new Object(), 3);
        }
        new Stream("a").await(1);
        pass(WatchMemory.STALL_TIMEOUT);
        assertEquals(24, calls.size());
    }

    @Test
    void connectionThatHoldsLittleGetsTheSecondHalf() {
        new Stream("a").take("event", 60);
        new Stream("b1").take("second", 3);
        new Stream("b2").take("third", 3);
        new Stream("b3").await(3);
    }

    @Test
    void unusedReservationPassesToTheNextStream() {
        WatchMemory.Share share = new Stream("a").take("event", 100);
        new Stream("b").await(100);
        Stream last = new Stream("c");
        last.await(100);
        share.release();
        assertEquals(List.of("b woken"), calls);
        pass(WatchMemory.RESERVATION_TIMEOUT);
        assertEquals(List.of("b woken", "c woken"), calls);
        last.take("event", 100);
    }

    @Test
    void streamWaitsWhileOthersFillTheHeap() {
        WatchMemory large = new WatchMemory(Long.MAX_VALUE, () -> nowNanos, reviews::add);
        WatchMemory.Share first;
        try (FullHeapPool pool = new FullHeapPool()) {
            first = large.take(new Stream("a1"), new WatchMemory.Demand(new Object(), pool.minBytes(HeapBudget.WATCH_RESPONSES), 0));
            assertFalse(large.admit(new Stream("b1"), new WatchMemory.Demand(new Object(), 1, 1)));
        }
        reviews.remove().run();
        assertEquals(List.of("b1 woken"), calls);
        first.release();
    }

    @Test
    void idleStreamLosesItsMemoryToTheState() {
        WatchMemory large = new WatchMemory(Long.MAX_VALUE, () -> nowNanos, reviews::add);
        Stream busy = new Stream("b1");
        List<WatchMemory.Share> held = List.of(large.take(new Stream("a1"), new WatchMemory.Demand(new Object(), HeapBudget.WATCH_RESPONSES.bytes() / 2, 0)),
                large.take(busy, new WatchMemory.Demand(new Object(), HeapBudget.WATCH_RESPONSES.bytes() / 2, 0)));
        nowNanos += HeapAccount.IDLE_TIMEOUT.toNanos();
        busy.progressNanos = nowNanos;
        try (FullHeapPool _ = new FullHeapPool()) {
            HeapAccount.reclaim();
        }
        assertEquals(List.of("a1 stalled"), calls);
        held.forEach(WatchMemory.Share::release);
    }
}
