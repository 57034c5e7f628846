package io.tenon.watch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import io.tenon.api.watch.WatchReply;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** A stream with many watchers of one key, which blocks after each response as it does for large events. */
class BlockedStreamTest {
    private static final int PASS = WatchLimits.MOST_PASS_WATCHERS;

    private static final class SlowClient {
        private final WatchHarness world = new WatchHarness();
        private final RecordedSink sink = new RecordedSink();
        private final long stream = world.open(sink);

        SlowClient(int watchers) {
            for (int number = 0; number < watchers; number++) {
                world.create(stream, "k", more -> more);
                world.settle();
            }
            sink.take();
            sink.slow(true);
            world.put("k", "v");
            world.settle();
        }

        List<WatchReply> read() {
            sink.slow(true);
            world.engine().writable(stream);
            world.settle();
            return sink.take();
        }

        long bytesOfOneRead() {
            ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
            read();
            long before = threads.getCurrentThreadAllocatedBytes();
            read();
            return threads.getCurrentThreadAllocatedBytes() - before;
        }
    }

    @Test
    void everyWatcherGetsItsEventOnce() {
        SlowClient client = new SlowClient(2 * PASS + 1);
        List<WatchReply> replies = new ArrayList<>();
        for (List<WatchReply> read = client.read(); !read.isEmpty(); read = client.read()) {
            replies.addAll(read);
        }
        assertEquals(LongStream.rangeClosed(0, 2 * PASS).boxed().toList(), replies.stream().map(WatchReply::watchId).sorted().toList());
    }

    @Test
    void workForOneResponseDoesNotGrowWithTheWatchers() {
        long few = new SlowClient(2 * PASS).bytesOfOneRead();
        long many = new SlowClient(20 * PASS).bytesOfOneRead();
        assertTrue(many < 2 * few, few + " bytes, and " + many + " for ten times the watchers");
    }
}
