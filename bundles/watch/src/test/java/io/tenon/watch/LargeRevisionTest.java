package io.tenon.watch;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import io.tenon.api.watch.WatchReply;
import io.tenon.wire.etcdserverpb.WatchCreateRequest;
import io.tenon.wire.mvccpb.Event;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** One revision deletes half as much again as a response may have in previous values. */
class LargeRevisionTest {
    private static final int KEYS_OF_A_PREFIX = 12;
    private static final String VALUE = "x".repeat((int) (WatchLimits.MAX_PREVIOUS_BYTES / 16));
    private static final List<String> KEYS = IntStream.range(0, 2 * KEYS_OF_A_PREFIX).mapToObj(number -> (number % 2 == 0 ? "a/" : "b/") + number).toList();

    private final WatchHarness world = new WatchHarness();
    private final RecordedSink sink = new RecordedSink();

    private void watch(long id, String from, String to, long startRevision) {
        world.create(world.open(sink), from, more -> more.setWatchId(id).setRangeEnd(ByteString.copyFromUtf8(to)).setPrevKv(true)
                .setStartRevision(startRevision));
    }

    private void watchAll(long startRevision) {
        watch(1, "a", "c", startRevision);
        watch(2, "a", "b", startRevision);
        watch(3, "b", "c", startRevision);
        world.create(world.open(sink), "a", more -> more.setWatchId(4).setRangeEnd(ByteString.copyFromUtf8("c")).setPrevKv(true)
                .addFilters(WatchCreateRequest.FilterType.NODELETE).setStartRevision(startRevision));
        world.settle();
    }

    @ParameterizedTest
    @CsvSource({"false,false", "false,true", "true,false", "true,true"})
    void onlyWatchersBeyondTheLimitLackValues(boolean late, boolean slowDisk) {
        world.workers.slowDisk(slowDisk);
        KEYS.forEach(key -> world.put(key, VALUE));
        long before = world.keyspace.visible() + 1;
        if (!late) {
            watchAll(0);
        }
        world.put("a/before", "");
        world.commit(KEYS.stream().map(FakeKeyspace.Op::delete).toArray(FakeKeyspace.Op[]::new));
        world.put("a/after", "");
        if (late) {
            watchAll(before);
        }
        world.settle();

        List<WatchReply> replies = sink.take();
        assertEquals(List.of("PUT", "24 deleted keys", "PUT"), received(replies, 1));
        assertEquals(List.of("PUT", "12 deleted values", "PUT"), received(replies, 2));
        assertEquals(List.of("12 deleted values"), received(replies, 3));
        assertEquals(List.of("PUT", "PUT"), received(replies, 4));
    }

    @Test
    void valuesBeyondTheLimitAreNotRead() {
        KEYS.forEach(key -> world.put(key, VALUE));
        world.commit(KEYS.stream().map(FakeKeyspace.Op::delete).toArray(FakeKeyspace.Op[]::new));
        world.publish();
        watch(1, "a", "c", world.keyspace.visible());
        world.settle();
        assertEquals(16, world.keyspace.lookups());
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
        assertEquals(List.of(), received(sink.take(), 1));
        sink.hasMemory = true;
        world.engine().writable(stream);
        world.settle();
        assertEquals(List.of("PUT", "PUT"), received(sink.take(), 1));
    }

    /** Only a deletion begins with the field of its type. */
    private static boolean isDeletion(ByteString event) {
        return event.byteAt(0) == Event.TYPE_FIELD_NUMBER << 3;
    }

    private static List<String> received(List<WatchReply> replies, long id) {
        List<String> seen = new ArrayList<>();
        for (WatchReply reply : replies.stream().filter(one -> one.watchId() == id).toList()) {
            long deleted = reply.events().stream().filter(LargeRevisionTest::isDeletion).count();
            long values = reply.events().stream().filter(event -> event.size() > VALUE.length()).count();
            seen.addAll(Collections.nCopies(reply.events().size() - (int) deleted, "PUT"));
            if (deleted > 0) {
                assertEquals(reply.prevKvOmitted() ? 0 : deleted, values);
                seen.add(deleted + (reply.prevKvOmitted() ? " deleted keys" : " deleted values"));
            }
            if (reply.kind() == WatchReply.Kind.CANCELED) {
                seen.add("cancelled");
            }
        }
        return seen;
    }
}
