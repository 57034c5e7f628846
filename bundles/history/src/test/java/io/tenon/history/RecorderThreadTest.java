package io.tenon.history;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.api.loop.Loop;
import io.tenon.api.loop.LoopHandle;
import io.tenon.api.loop.LoopHost;
import io.tenon.api.loop.LoopRole;
import io.tenon.history.DeletedGroups.Group;
import io.tenon.spi.history.HistoryKeeper.News;
import io.tenon.spi.history.HistoryKeeper.Timing;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RecorderThreadTest {

    /** Its blocking work waits until the test runs it. */
    private static final class PausedHost implements LoopHost {
        final List<Runnable> waiting = new ArrayList<>();

        @Override
        public void runBlocking(String name, Runnable work) {
            waiting.add(work);
        }

        @Override
        public LoopHandle attach(LoopRole role, String name, Loop loop) {
            throw new AssertionError("the recorder has no loop");
        }

        @Override
        public long nowNanos() {
            throw new AssertionError("the recorder has no loop");
        }
    }

    @Test
    void revisionCountsAsRecordedOnlyAfterItsNews(@TempDir Path folder) throws IOException, InterruptedException {
        try (RecordedMember member = new RecordedMember(folder)) {
            PausedHost host = new PausedHost();
            RecorderThread thread = new RecorderThread(host, () -> member.open);
            thread.record(new News(1, 5, List.of(), Timing.LIVE));
            assertFalse(thread.awaitRecorded(5, Duration.ZERO));
            host.waiting.removeFirst().run();
            assertTrue(thread.awaitRecorded(5, Duration.ZERO));
            assertFalse(thread.awaitRecorded(6, Duration.ZERO));
        }
    }

    @Test
    void emptyKeyspaceIsRecordedWithoutNews(@TempDir Path folder) throws IOException, InterruptedException {
        try (RecordedMember member = new RecordedMember(folder)) {
            assertTrue(new RecorderThread(new PausedHost(), () -> member.open).awaitRecorded(1, Duration.ZERO));
        }
    }

    @Test
    void deletionBeyondAFullQueueIsFoundWithoutAWrite(@TempDir Path folder) throws IOException {
        try (RecordedMember member = new RecordedMember(folder)) {
            PausedHost host = new PausedHost();
            RecorderThread thread = new RecorderThread(host, () -> member.open);
            member.history.add(30, 0, "/app/a", 0);
            for (long revision = 2; revision <= 40; revision++) {
                // The news of revision 30 are dropped, so their deletions do not matter.
                thread.record(new News(revision - 1, revision, List.of(), Timing.LIVE));
            }
            host.waiting.removeFirst().run();
            assertEquals(List.of(30L), member.open.recorder().groups().stream().map(Group::lastRevision).toList());
        }
    }
}
