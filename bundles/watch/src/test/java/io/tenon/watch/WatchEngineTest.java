package io.tenon.watch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.tenon.api.Refusals;
import io.tenon.api.memory.HeapAccount;
import io.tenon.api.watch.WatchReply;
import io.tenon.api.watch.WatchReply.Kind;
import io.tenon.api.watch.WatchSink;
import io.tenon.spi.state.Handover;
import io.tenon.testkit.RecordedMetrics;
import io.tenon.testkit.state.FullHeapPool;
import io.tenon.watch.FakeKeyspace.Op;
import io.tenon.wire.etcdserverpb.WatchCreateRequest;
import io.tenon.wire.mvccpb.Event;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The engine's answers, its limits, and how it is replaced. */
class WatchEngineTest {
    private final WatchHarness world = new WatchHarness();
    private final RecordedSink sink = new RecordedSink();
    private final long stream = world.open(sink);

    @Test
    void watchersShareEncodedEvent() {
        RecordedSink other = new RecordedSink();
        long second = world.open(other);
        world.create(stream, "a", more -> more);
        world.create(second, "", more -> more.setRangeEnd(ByteString.copyFromUtf8("\0")));
        world.settle();
        sink.take();
        other.take();
        world.put("a", "1");
        world.settle();
        assertSame(sink.take().getFirst().events().getFirst(), other.take().getFirst().events().getFirst());
    }

    @Test
    void previousValueIsReadOnceForAllWatchers() {
        world.put("a", "0");
        for (int i = 0; i < 10; i++) {
            world.create(stream, "a", more -> more.setPrevKv(true));
        }
        world.settle();
        sink.take();
        for (int i = 1; i <= 5; i++) {
            world.put("a", Integer.toString(i));
            world.settle();
        }
        assertEquals(1, world.keyspace.lookups());
        List<Event> events = sink.take().stream().map(reply -> WatchHarness.response(reply).getEvents(0)).toList();
        assertEquals(50, events.size());
        assertTrue(events.stream().allMatch(event -> value(event.getPrevKv().getValue()) == value(event.getKv().getValue()) - 1));
    }

    @Test
    void largeValuesArriveWhole() {
        String large = "x".repeat(12 << 10);
        world.create(stream, "a", more -> more.setPrevKv(true).setFragment(true));
        world.put("a", large);
        world.settle();
        world.put("a", "y" + large);
        world.settle();
        WatchReply reply = sink.take().getLast();
        Event event = WatchHarness.response(reply).getEvents(0);
        assertEquals("y" + large, event.getKv().getValue().toStringUtf8());
        assertEquals(large, event.getPrevKv().getValue().toStringUtf8());
        assertTrue(reply.fragmentAllowed());
    }

    @Test
    void afterARestartTheCurrentRevisionComesFromHistory() {
        world.keyspace.commit(List.of(Op.put("a", "1")));
        world.keyspace.publish();
        world.create(stream, "a", more -> more);
        world.settle();
        assertEquals(2, sink.take().getFirst().header().getRevision());
    }

    @Test
    void batchWakesLoopOnceAndOnlyWithWatchers() {
        world.settle();
        int before = world.loops.wakes();
        world.put("a", "1");
        assertEquals(before, world.loops.wakes());
        world.create(stream, "a", more -> more);
        world.settle();
        before = world.loops.wakes();
        world.commit(Op.put("a", "2"));
        world.commit(Op.put("a", "3"));
        world.publish();
        world.publish();
        assertEquals(before + 1, world.loops.wakes());
    }

    @Test
    void closedStreamGetsNoResponses() {
        world.create(stream, "a", more -> more);
        world.settle();
        sink.take();
        world.put("a", "1");
        world.engine().close(stream);
        world.settle();
        world.engine().close(stream);
        world.cancel(stream, 0);
        world.settle();
        assertEquals(List.of(), sink.take());
    }

    @Test
    void streamEndsWhenRequestQueueIsFull() {
        for (int i = 0; i <= WatchLimits.MOST_WAITING_REQUESTS; i++) {
            world.engine().requestProgress(stream);
        }
        world.settle();
        assertEquals(Optional.of(Refusals.TOO_MANY_REQUESTS), sink.ended());
    }

    @Test
    void streamEndsWithTooManyPendingResponses() {
        sink.slow(true);
        for (int i = 0; i < WatchLimits.MOST_PENDING_RESPONSES + 2; i++) {
            world.create(stream, "a", more -> more.setStartRevision(-1));
            if (i % 1000 == 0) {
                world.settle();
            }
        }
        world.settle();
        assertEquals(Optional.of(Refusals.TOO_MANY_REQUESTS), sink.ended());
    }

    @Test
    void pendingResponsesPrecedeEvents() {
        sink.slow(true);
        world.create(stream, "a", more -> more);
        world.create(stream, "b", more -> more);
        world.put("a", "1");
        world.settle();
        assertEquals(List.of(Kind.CREATED), kinds(sink.take()));
        world.put("b", "1");
        world.cancel(stream, 0);
        world.settle();
        sink.slow(false);
        world.engine().writable(stream);
        world.settle();
        assertEquals(List.of(Kind.CREATED, Kind.CANCELED, Kind.EVENTS), kinds(sink.take()));
    }

    @Test
    void reusedIdGetsNoEventsOfCancelledWatcher() {
        RecordedSink slow = new RecordedSink();
        long reusing = world.open(slow);
        slow.slow(true);
        world.create(reusing, "old", more -> more.setWatchId(7));
        world.settle();
        world.put("old", "1");
        world.settle();
        world.cancel(reusing, 7);
        world.create(reusing, "new", more -> more.setWatchId(7));
        world.settle();
        world.put("old", "2");
        world.put("new", "1");
        slow.slow(false);
        world.engine().writable(reusing);
        world.settle();
        List<WatchReply> replies = slow.take();
        assertEquals(List.of(Kind.CREATED, Kind.CANCELED, Kind.CREATED, Kind.EVENTS), replies.stream().map(WatchReply::kind).toList());
        assertEquals(List.of("new"),
                WatchHarness.response(replies.getLast()).getEventsList().stream().map(event -> event.getKv().getKey().toStringUtf8()).toList());
    }

    @Test
    void afterHandingOverNoSinkIsCalled() {
        world.create(stream, "a", more -> more);
        world.settle();
        sink.take();
        WatchComponent old = world.engine();
        old.handOver();
        world.put("a", "1");
        assertEquals(0, world.loops.attached());
        world.settle();
        assertEquals(List.of(), sink.take());
    }

    @Test
    void handoverHasNoClassOfThisBundle() {
        sink.slow(true);
        world.create(stream, "a", more -> more.setPrevKv(true).setProgressNotify(true));
        world.settle();
        world.cancel(stream, 0);
        world.create(stream, "b", more -> more);
        world.engine().requestProgress(stream);
        world.settle();
        world.create(stream, "c", more -> more);
        world.cancel(stream, 1);
        world.engine().requestProgress(stream);
        Handover handover = world.engine().handOver().orElseThrow();
        List<Class<?>> seen = new ArrayList<>();
        collect(handover.content(), seen);
        assertTrue(seen.contains(WatchCreateRequest.class) && seen.contains(WatchReply.class), seen.toString());
        assertTrue(seen.stream().noneMatch(type -> type.getName().startsWith("io.tenon.watch.")), seen.toString());
    }

    @Test
    void stateOfAnUnknownVersionEndsTheStreams() {
        WatchComponent next = world.newEngine();
        next.takeOver(new Handover("watch", WatchHandover.FORMAT + 1, List.of()), Map.of(stream, sink));
        assertFalse(sink.ended().isEmpty());
    }

    @Test
    void unusedStreamSurvivesHandover() {
        Handover handover = world.engine().handOver().orElseThrow();
        WatchComponent next = world.newEngine();
        next.takeOver(handover, Map.<Long, WatchSink>of(stream, sink));
        world.engine(next);
        world.create(stream, "a", more -> more);
        world.put("a", "1");
        world.settle();
        assertEquals(Kind.CREATED, sink.take().getFirst().kind());
    }

    private static void collect(Object value, List<Class<?>> seen) {
        seen.add(value.getClass());
        if (value instanceof List<?> list) {
            list.forEach(element -> collect(element, seen));
        } else if (value instanceof Map<?, ?> map) {
            map.forEach((name, element) -> {
                collect(name, seen);
                collect(element, seen);
            });
        }
    }

    private static long value(ByteString value) {
        return Long.parseLong(value.toStringUtf8());
    }

    private static List<Kind> kinds(List<WatchReply> replies) {
        return replies.stream().map(WatchReply::kind).toList();
    }

    @Test
    void memoryOfAWatcherIncludesItsDescription() {
        world.create(stream, "k", more -> more);
        world.settle();
        assertTrue(RecordedMetrics.of(world.engine()).get("tenon_watcher_memory_bytes").longValue() > 620);
    }

    @Test
    void keysOfWatchersAreLimitedByBytes() {
        int keyBytes = 1 << 20;
        String key = "k".repeat(keyBytes);
        long most = WatchLimits.MOST_WATCHER_BYTES / (keyBytes + WatchLimits.WATCHER_BYTES);
        for (long number = 0; number <= most; number++) {
            world.create(stream, key, more -> more);
            world.settle();
        }
        List<WatchReply> replies = sink.take();
        assertEquals(WatchReply.Kind.CREATED, replies.get((int) most - 1).kind());
        assertEquals(WatchLimits.TOO_MANY_WATCHERS, replies.getLast().cancelReason());
        assertEquals(1, RecordedMetrics.of(world.engine()).get("tenon_watchers_refused_total"));
        world.cancel(stream, 0);
        world.create(stream, key, more -> more);
        world.settle();
        assertEquals(WatchReply.Kind.CREATED, sink.take().getLast().kind());
        world.engine().close(stream);
        world.settle();
        assertEquals(0, RecordedMetrics.of(world.engine()).get("tenon_watcher_memory_bytes"));
    }

    @Test
    void parkedWatchersLeaveThePool() {
        String key = "k".repeat(1 << 20);
        for (long bytes = 0; bytes < WatchLimits.MOST_WATCHER_BYTES / 4; bytes += key.length()) {
            world.create(stream, key, more -> more);
            world.settle();
        }
        long before = HeapAccount.totalBytes();
        world.engine().handOver();
        assertTrue(HeapAccount.totalBytes() <= before - WatchLimits.MOST_WATCHER_BYTES / 8);
    }

    @Test
    void newestStreamEndsWhenTheStateNeedsItsMemory() {
        world.create(stream, "small", more -> more);
        RecordedSink newer = new RecordedSink();
        long large = world.open(newer);
        String key = "k".repeat(1 << 20);
        for (long bytes = 0; bytes < WatchLimits.MOST_WATCHER_BYTES / 4; bytes += key.length()) {
            world.create(large, key, more -> more);
            world.settle();
        }
        try (FullHeapPool _ = new FullHeapPool()) {
            world.create(large, key, more -> more);
            world.settle();
            assertEquals(WatchLimits.TOO_MANY_WATCHERS, newer.take().getLast().cancelReason());
            HeapAccount.reclaim();
            world.settle();
        }
        assertEquals(Optional.of(WatcherMemory.NEEDED_FOR_STATE), newer.ended());
        assertEquals(Optional.empty(), sink.ended());
    }

    @Test
    void streamEndsWhenItsKeysFillTheQueue() {
        String key = "k".repeat(1 << 20);
        for (long waiting = 0; waiting <= WatchLimits.MOST_WAITING_BYTES; waiting += key.length()) {
            world.create(stream, key, more -> more);
        }
        world.settle();
        assertEquals(Refusals.TOO_MANY_REQUESTS, sink.ended().orElseThrow());
        RecordedSink other = new RecordedSink();
        world.create(world.open(other), key, more -> more);
        world.settle();
        assertEquals(WatchReply.Kind.CREATED, other.take().getFirst().kind());
    }
}
