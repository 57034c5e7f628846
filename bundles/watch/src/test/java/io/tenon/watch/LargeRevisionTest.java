package io.tenon.watch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.tenon.api.Refusal;
import io.tenon.api.Refusals;
import io.tenon.api.RefusedException;
import io.tenon.api.kv.KeyHistory.Place;
import io.tenon.api.watch.StoreReadingSink;
import io.tenon.api.watch.StoredEvents;
import io.tenon.api.watch.WatchReply;
import io.tenon.api.watch.WatchSink;
import io.tenon.watch.FakeKeyspace.Op;
import io.tenon.wire.etcdserverpb.WatchCreateRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** One revision has more changes than the log lists, and more events than a pass holds. */
class LargeRevisionTest {
    private static final int KEYS = 1000;
    private static final int MAX_EVENT_BYTES = 16 << 10;
    private static final String VALUE = "x".repeat(100);

    private final WatchHarness world = new WatchHarness(new WatchHarness.Limits(100, MAX_EVENT_BYTES));
    private final RecordedSink sink = new RecordedSink();

    /** Takes every response, and reads none. */
    private static final class ReadingSink implements StoreReadingSink {
        final List<WatchReply> replies = new ArrayList<>();
        final List<StoredEvents> stored = new ArrayList<>();
        boolean hasMemory = true;

        @Override
        public boolean readsStore() {
            return true;
        }

        @Override
        public boolean offer(WatchReply reply, StoredEvents events) {
            return hasMemory && stored.add(events);
        }

        @Override
        public boolean send(WatchReply reply) {
            return replies.add(reply);
        }

        @Override
        public void end(Refusal refusal) {
            throw new AssertionError(refusal);
        }
    }

    private static String key(int number) {
        return "k" + (KEYS + number);
    }

    @BeforeEach
    void fill() {
        IntStream.range(0, KEYS).forEach(number -> world.put(key(number), VALUE));
        world.keyspace.maxPageChanges(KEYS / 10);
    }

    private long watch(WatchSink client, String from, String to) {
        long stream = world.open(client);
        world.create(stream, from, more -> more.setRangeEnd(ByteString.copyFromUtf8(to)).setPrevKv(true));
        world.settle();
        return stream;
    }

    private void deleteAll() {
        world.commit(IntStream.range(0, KEYS).mapToObj(number -> Op.delete(key(number))).toArray(Op[]::new));
        world.publish();
        world.settle();
    }

    /** A put and a compaction of its revision. */
    private void scheduleCompaction() {
        world.put("z", "");
        world.keyspace.schedule(world.keyspace.visible());
    }

    /** Asks at two ticks, between which the engine works. */
    private boolean compactionWaits() {
        world.engine().needsRevisions(world.keyspace.retainedRevision(), world.keyspace.compacted() + 1);
        world.settle();
        return world.engine().needsRevisions(world.keyspace.retainedRevision(), world.keyspace.compacted() + 1);
    }

    private void resume(long stream) {
        sink.slow(false);
        world.engine().writable(stream);
        world.settle();
    }

    private static void assertAllValues(List<WatchReply> replies) {
        assertEquals(KEYS, replies.stream().flatMap(reply -> WatchHarness.response(reply).getEventsList().stream())
                .filter(event -> event.getPrevKv().getValue().size() == VALUE.length()).count());
    }

    private static int count(List<WatchReply> replies) {
        return replies.stream().mapToInt(reply -> reply.events().size()).sum();
    }

    @Test
    void watchersOfOtherRangesReadNothing() {
        watch(sink, "a", key(0));
        watch(sink, key(KEYS), "\0");
        watch(sink, "z", "");
        deleteAll();
        world.put("z", "");
        world.settle();
        assertEquals(2, count(sink.take()));
        assertEquals(0, world.keyspace.reads());
    }

    @Test
    void manyWatchersShareOneReadingAndHoldNoEvent() {
        ReadingSink reading = new ReadingSink();
        IntStream.range(0, 100).forEach(number -> watch(reading, key(number), "l"));
        deleteAll();
        assertEquals(IntStream.range(0, 100).mapToObj(number -> (long) KEYS - number).toList(), reading.stored.stream().map(StoredEvents::count).toList());
        assertEquals(0, count(reading.replies));
        assertEquals(10, world.keyspace.reads());
        assertTrue(world.keyspace.lookups() < MAX_EVENT_BYTES / VALUE.length(), world.keyspace.lookups() + " values were read");
    }

    @Test
    void waitForMemoryDoesNotReadTheRevisionAgain() {
        ReadingSink reading = new ReadingSink();
        reading.hasMemory = false;
        long stream = watch(reading, "k", "l");
        deleteAll();
        reading.hasMemory = true;
        world.engine().writable(stream);
        world.settle();
        assertEquals(1, reading.stored.size());
        assertEquals(10, world.keyspace.reads());
    }

    @Test
    void otherSinkGetsSmallFragmentsWithValues() {
        watch(sink, "k", "l");
        sink.take();
        deleteAll();
        List<WatchReply> replies = sink.take();
        assertEquals(KEYS, count(replies));
        for (WatchReply reply : replies) {
            assertEquals(!reply.equals(replies.getLast()), reply.fragment());
            assertTrue(reply.events().size() < MAX_EVENT_BYTES / VALUE.length());
            assertTrue(WatchHarness.response(reply).getEventsList().stream().allMatch(event -> event.getPrevKv().getValue().size() == VALUE.length()));
        }
    }

    @Test
    void compactionBeforeTheFirstPassLosesNoEvent() {
        watch(sink, "k", "l");
        world.commit(IntStream.range(0, KEYS).mapToObj(number -> Op.delete(key(number))).toArray(Op[]::new));
        scheduleCompaction();
        assertTrue(world.engine().needsRevisions(-1, world.keyspace.compacted() + 1));
        world.settle();
        assertFalse(compactionWaits());
        assertAllValues(sink.take());
    }

    @Test
    void compactionWaitsBetweenFragments() {
        long stream = watch(sink, "k", "l");
        sink.slow(true);
        deleteAll();
        scheduleCompaction();
        assertTrue(compactionWaits());
        resume(stream);
        assertFalse(compactionWaits());
        assertAllValues(sink.take());
    }

    @Test
    void compactionWaitsForAWatcherThatWasLateBefore() {
        long stream = watch(sink, "j", "l");
        sink.slow(true);
        world.put("j", "");
        world.put("j", "");
        world.settle();
        deleteAll();
        scheduleCompaction();
        assertTrue(compactionWaits());
        resume(stream);
        assertAllValues(sink.take());
    }

    @Test
    void compactionWaitsWhileTheSinkReadsTheStore() {
        ReadingSink reading = new ReadingSink();
        long stream = watch(reading, "k", "l");
        deleteAll();
        scheduleCompaction();
        assertTrue(compactionWaits());
        List<ByteString> events = new ArrayList<>();
        reading.stored.getFirst().read(world.keyspace).forEachRemaining(events::add);
        assertEquals(KEYS, events.size());
        world.engine().writable(stream);
        assertFalse(compactionWaits());
    }

    @Test
    void stalledClientDelaysOnlyOneCompaction() {
        watch(sink, "k", "l");
        sink.slow(true);
        deleteAll();
        scheduleCompaction();
        world.keyspace.compact(world.keyspace.visible());
        scheduleCompaction();
        assertFalse(compactionWaits());
    }

    @Test
    void compactionDoesNotWaitForSmallRevisions() {
        watch(sink, "j", "l");
        sink.slow(true);
        world.put("j", "");
        world.put("j", "");
        scheduleCompaction();
        assertFalse(compactionWaits());
    }

    @Test
    void blockedWatcherBetweenTheOuterKeysNeedsNoRows() {
        long stream = watch(sink, key(5) + "-", "");
        world.create(stream, "a", more -> more);
        world.settle();
        sink.slow(true);
        world.put("a", "");
        deleteAll();
        scheduleCompaction();
        assertFalse(compactionWaits());
        world.keyspace.compact(world.keyspace.visible());
        sink.take();
        world.put(key(5) + "-", "");
        resume(stream);
        assertEquals(List.of(WatchReply.Kind.EVENTS), sink.take().stream().map(WatchReply::kind).toList());
    }

    @Test
    void newWatcherIsCancelledWhileTheRowsAreRetained() {
        deleteAll();
        scheduleCompaction();
        world.create(world.open(sink), key(0), more -> more.setStartRevision(world.keyspace.visible() - 1));
        world.settle();
        assertEquals(world.keyspace.compacted(), sink.take().getLast().compactRevision());
    }

    @Test
    void compactionBetweenFragmentsCancelsTheWatcher() {
        long stream = watch(sink, "k", "l");
        sink.slow(true);
        deleteAll();
        assertTrue(sink.take().getLast().fragment());
        world.put("z", "");
        world.keyspace.compact(world.keyspace.visible());
        sink.slow(false);
        world.engine().writable(stream);
        world.settle();
        assertEquals(List.of(world.keyspace.visible()), sink.take().stream().map(WatchReply::compactRevision).toList());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void cancelledWatcherIsToldOfACompactionThatWaits(boolean isLateBefore) {
        long stream = watch(sink, "j", "l");
        sink.slow(true);
        if (isLateBefore) {
            world.put("j", "");
            world.put("j", "");
            world.settle();
        }
        deleteAll();
        world.put("z", "");
        world.keyspace.compact(world.keyspace.visible());
        scheduleCompaction();
        resume(stream);
        assertEquals(world.keyspace.compacted(), sink.take().getLast().compactRevision());
    }

    @Test
    void syncedWatchersDoNotEachListManyEvents() {
        WatchHarness listing = new WatchHarness();
        ReadingSink reading = new ReadingSink();
        int watchers = 2 * WatchLimits.MAX_SYNCED_EVENTS / KEYS;
        IntStream.range(0, watchers).forEach(_ -> listing.create(listing.open(reading), "k", more -> more.setRangeEnd(ByteString.copyFromUtf8("l"))));
        listing.settle();
        listing.commit(IntStream.range(0, KEYS).mapToObj(number -> Op.put(key(number), "")).toArray(Op[]::new));
        listing.publish();
        listing.loops.step();
        assertTrue(count(reading.replies) <= WatchLimits.MAX_SYNCED_EVENTS);
        listing.settle();
        assertEquals((long) watchers * KEYS, count(reading.replies) + reading.stored.stream().mapToLong(StoredEvents::count).sum());
    }

    @Test
    void eventsWaitUntilTheSinkHasMemory() {
        long stream = world.open(sink);
        world.create(stream, "a", more -> more.setWatchId(1));
        world.settle();
        sink.hasMemory = false;
        world.put("a", "");
        world.put("a", "");
        world.settle();
        world.engine().writable(stream); // now the watcher is late
        world.settle();
        assertEquals(0, count(sink.take()));
        sink.hasMemory = true;
        world.engine().writable(stream);
        world.settle();
        assertEquals(2, count(sink.take()));
    }

    @Test
    void revisionThatReadersDoNotSeeIsNotCompacted() {
        WatchCreateRequest selection = WatchCreateRequest.newBuilder().setKey(ByteString.copyFromUtf8(key(0))).build();
        StoredEvents.Reader reader = new StoredEvents(selection, Place.of(world.keyspace.revision() + 1), 1).read(world.keyspace);
        assertEquals(Refusals.FUTURE_REVISION, assertThrows(RefusedException.class, reader::next).refusal());
        deleteAll();
        assertTrue(reader.next().size() > 0);
    }
}
