package io.tenon.storage.rocksdb;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.api.consensus.LogMark;
import io.tenon.spi.storage.Bucket;
import io.tenon.spi.storage.EngineClosedException;
import io.tenon.spi.storage.EngineOptions;
import io.tenon.spi.storage.EngineSession;
import io.tenon.spi.storage.EngineView;
import io.tenon.testkit.storage.TestBatch;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.RepetitionInfo;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A reader gets an exception if another thread closes the session or the view. A read of freed native memory would crash the process. */
@Tag("full")
class ClosedUnderReadersTest {
    private static final EngineOptions OPTIONS = new EngineOptions(1 << 20, false);
    private static final int ROWS = 3_000;
    private static final byte[] NONE = {};

    @TempDir
    Path folder;

    private EngineSession filled(Path where) throws Exception {
        EngineSession session = new SmallMemtableEngine().open(where, OPTIONS);
        TestBatch batch = TestBatch.batch();
        for (int i = 0; i < ROWS; i++) {
            batch.put(Bucket.KEY, TestBatch.bytes(String.format("key%05d", i)), new byte[200]);
        }
        session.commit(batch, new LogMark(1, 1));
        return session;
    }

    @RepeatedTest(5)
    void readersOfAClosedViewGetAnException(RepetitionInfo repetition) throws Exception {
        int readers = 4;
        try (EngineSession session = filled(folder); ExecutorService threads = daemons(readers)) {
            for (int round = 0; round < 20; round++) {
                EngineView view = session.view();
                CountDownLatch reading = new CountDownLatch(readers);
                List<Future<?>> results = new ArrayList<>();
                for (int i = 0; i < readers; i++) {
                    boolean scans = i % 2 == 0;
                    results.add(threads.submit(() -> assertThrows(IllegalStateException.class, () -> {
                        while (true) {
                            read(view, scans);
                            reading.countDown();
                        }
                    })));
                }
                reading.await();
                view.close();
                session.commit(TestBatch.batch().put(Bucket.LEASE, "round", repetition.getCurrentRepetition() + "/" + round),
                        new LogMark(1, 2 + round));
                for (Future<?> result : results) {
                    result.get();
                }
            }
        }
    }

    private static void read(EngineView view, boolean scans) {
        if (scans) {
            int[] rows = new int[1];
            view.scan(Bucket.KEY, NONE, NONE, (key, value) -> ++rows[0] > 0);
            assertEquals(ROWS, rows[0]);
        } else {
            assertTrue(view.get(Bucket.KEY, TestBatch.bytes("key00007")).isPresent());
        }
    }

    private static ExecutorService daemons(int count) {
        return Executors.newFixedThreadPool(count, Thread.ofPlatform().daemon().factory());
    }

    /** The visitor blocks for longer than the session waits for it. */
    @Test
    void sessionClosesDuringAPausedScan() throws Exception {
        EngineSession session = filled(folder);
        CountDownLatch inside = new CountDownLatch(1);
        CountDownLatch closed = new CountDownLatch(1);
        EngineView view = session.view();
        try (ExecutorService threads = daemons(1)) {
            Future<?> scan = threads.submit(() -> assertThrows(EngineClosedException.class,
                    () -> view.scan(Bucket.KEY, NONE, NONE, (key, value) -> {
                        inside.countDown();
                        await(closed);
                        return true;
                    })));
            inside.await();
            session.close();
            closed.countDown();
            scan.get();
        }
        assertThrows(EngineClosedException.class, () -> view.get(Bucket.KEY, NONE));
        assertThrows(EngineClosedException.class, () -> view.scanVerified(Bucket.KEY, (key, value) -> true));
        view.close();
        assertThrows(EngineClosedException.class, session::view);
        assertThrows(EngineClosedException.class, session::flush);
        assertThrows(EngineClosedException.class, session::defragment);
        assertTrue(session.size().allocatedBytes() >= 0);
        session.close();
        filled(folder).close();
    }

    private static void await(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException stop) {
            throw new IllegalStateException(stop);
        }
    }
}
