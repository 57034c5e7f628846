package io.tenon.watch;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Where the previous values of events are read. */
class PrevKvReadsTest {

    private static final String LARGE = "x".repeat(WatchLimits.MAX_CACHED_VALUE_BYTES);

    private final WatchHarness world = new WatchHarness();
    private final RecordedSink sink = new RecordedSink();

    @BeforeEach
    void watch() {
        world.create(world.open(sink), "k", more -> more.setPrevKv(true));
        world.settle();
        world.put("k", LARGE + 0);
        world.settle();
        sink.take();
    }

    @Test
    void cachedValuesNeedNoOtherThread() {
        world.workers.slowDisk(false);
        change(3);

        assertPreviousValues(3);
    }

    @Test
    void valuesOnTheDiskAreReadByManyThreads() {
        world.workers.slowDisk(true);
        change(40);
        assertPreviousValues(0);
        world.workers.runNext();
        assertEquals(WatchLimits.MAX_DISK_READERS - 1, world.workers.waiting());

        world.settle();

        assertPreviousValues(40);
    }

    @Test
    void lateWatcherGetsValuesFromManyThreads() {
        change(40);
        world.settle();
        sink.take();
        world.create(world.open(sink), "k", more -> more.setPrevKv(true).setStartRevision(3));
        world.loops.stepUntilIdle();

        world.workers.runNext();

        assertEquals(WatchLimits.MAX_DISK_READERS - 1, world.workers.waiting());
        world.settle();
        assertPreviousValues(40);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void eventsWaitWhileTheKeyspaceIsReplaced(boolean slowDisk) {
        world.workers.slowDisk(slowDisk);
        world.keyspace.away(true);
        change(3);
        world.settle();
        assertPreviousValues(0);

        world.keyspace.away(false);
        world.loops.advance(Duration.ofSeconds(1));
        world.settle();

        assertPreviousValues(3);
    }

    private void change(int count) {
        IntStream.rangeClosed(1, count).forEach(number -> world.put("k", LARGE + number));
        world.loops.stepUntilIdle();
    }

    private void assertPreviousValues(int count) {
        assertEquals(IntStream.range(0, count).mapToObj(number -> LARGE + number).toList(), sink.take().stream()
                .flatMap(reply -> WatchHarness.response(reply).getEventsList().stream()).map(event -> event.getPrevKv().getValue().toStringUtf8()).toList());
    }
}
