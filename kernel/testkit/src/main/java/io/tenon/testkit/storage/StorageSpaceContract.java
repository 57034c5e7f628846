package io.tenon.testkit.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.tenon.api.consensus.LogMark;
import io.tenon.spi.storage.Bucket;
import io.tenon.spi.storage.EngineException;
import io.tenon.spi.storage.EngineOptions;
import io.tenon.spi.storage.EngineSession;
import io.tenon.spi.storage.EngineView;
import io.tenon.spi.storage.StorageEngine;
import io.tenon.wire.mvccpb.KeyValue;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/** The files of an engine stay in proportion to its rows. Goes with {@link StorageEngineContract}, for engines that do not rewrite all rows at each flush. */
public abstract class StorageSpaceContract {
    protected static final EngineOptions OPTIONS = new EngineOptions(4 << 20, false);
    protected static final int ROWS = 10_000;
    protected static final long LIVE_BYTES = ROWS * (280L + Long.BYTES);
    protected static final int LARGE_VALUES_BYTES = 24_000_000;
    private static final int ROWS_PER_COMMIT = 500;
    private static final long RECLAIM_NANOS = 10_000_000;

    @TempDir
    protected Path folder;
    protected final SplittableRandom random = new SplittableRandom(1);
    protected final ModelStore model = new ModelStore();
    private int commits;

    /** A new engine object, as its bundle would make it. */
    protected abstract StorageEngine engine();

    /** Size of the files that have rows. */
    protected abstract long fileBytes() throws IOException;

    /** False if files stay until no view reads them. */
    protected boolean releasesSpaceBeforeViewsClose() {
        return true;
    }

    /** Bytes that the format may leave empty behind a large row. */
    protected int maxPaddingBytes() {
        return 0;
    }

    /** Waits until the engine's own threads, if it has any, have finished their work on the files. */
    protected void awaitBackgroundWork(EngineSession session) {
    }

    protected final void commit(EngineSession session, TestBatch batch) throws EngineException {
        LogMark mark = new LogMark(1, ++commits);
        session.commit(batch, mark);
        model.commit(batch, mark);
    }

    protected static byte[] key(long number) {
        return ByteBuffer.allocate(Long.BYTES).putLong(number).array();
    }

    protected final TestBatch put(TestBatch batch, long key) {
        byte[] value = new byte[(int) (LIVE_BYTES / ROWS) - Long.BYTES];
        random.nextBytes(value);
        return batch.put(Bucket.KEY, key(key), value);
    }

    /** Puts {@value #ROWS} rows, new ones or the same again. */
    protected final void fill(EngineSession session) throws EngineException {
        for (int from = 0; from < ROWS; from += ROWS_PER_COMMIT) {
            TestBatch batch = TestBatch.batch();
            for (int i = from; i < from + ROWS_PER_COMMIT; i++) {
                put(batch, i);
            }
            commit(session, batch);
        }
    }

    /**
     * Puts of large values, none of which is overwritten.
     *
     * @param randomPercent the part of each value that cannot be compressed
     */
    public record LargeValues(int valueBytes, int rowsPerCommit, int randomPercent) {
    }

    /** Appends rows with about {@value #LARGE_VALUES_BYTES} bytes of values, and returns the exact number. */
    protected final long append(EngineSession session, LargeValues values) throws EngineException {
        int rows = LARGE_VALUES_BYTES / values.valueBytes;
        for (int from = 0; from < rows; from += values.rowsPerCommit) {
            TestBatch batch = TestBatch.batch();
            for (int i = from; i < Math.min(rows, from + values.rowsPerCommit); i++) {
                byte[] start = new byte[values.valueBytes / 100 * values.randomPercent];
                random.nextBytes(start);
                batch.put(Bucket.KEY, key(i), KeyValue.newBuilder().setKey(ByteString.copyFromUtf8("k" + i))
                        .setValue(ByteString.copyFrom(Arrays.copyOf(start, values.valueBytes))).build().toByteArray());
            }
            commit(session, batch);
        }
        return (long) rows * values.valueBytes;
    }

    /** Calls {@code reclaim} as a member without writes does. */
    protected static void reclaimAll(EngineSession session) throws EngineException {
        int steps = 0;
        while (session.reclaim(RECLAIM_NANOS)) {
            assertTrue(++steps < 200, "pages are moved again and again, " + session.size());
        }
    }

    protected final void check(EngineSession session) {
        try (EngineView view = session.view()) {
            assertEquals(List.of(), model.differences(view));
        }
    }

    @Test
    void filesStayBoundedUnderRandomOverwrites() throws Exception {
        try (EngineSession session = engine().open(folder, OPTIONS)) {
            fill(session);
            long largest = 0;
            for (int round = 0; round < 150; round++) {
                TestBatch batch = TestBatch.batch();
                for (int i = 0; i < 300; i++) {
                    put(batch, random.nextInt(ROWS));
                }
                commit(session, batch);
                session.reclaim(RECLAIM_NANOS);
                largest = Math.max(largest, session.size().allocatedBytes());
            }
            assertTrue(largest < 4 * LIVE_BYTES, largest + " bytes for " + LIVE_BYTES + " of rows");
            assertTrue(session.size().inUseBytes() > LIVE_BYTES / 2 && session.size().inUseBytes() < 2 * LIVE_BYTES,
                    session.size() + " for " + LIVE_BYTES + " of rows");
            check(session);
        }
    }

    /** As a keyspace: new revisions are appended, and old ones compacted. */
    @Test
    void filesStayBoundedUnderCompaction() throws Exception {
        try (EngineSession session = engine().open(folder, OPTIONS)) {
            fill(session);
            long largest = 0;
            for (int round = 0; round < 100; round++) {
                TestBatch batch = TestBatch.batch();
                for (int i = 0; i < 500; i++) {
                    long added = ROWS + round * 500L + i;
                    put(batch, added);
                    batch.delete(Bucket.KEY, key(added - ROWS));
                }
                commit(session, batch);
                session.reclaim(RECLAIM_NANOS);
                largest = Math.max(largest, session.size().allocatedBytes());
            }
            assertTrue(largest < 4 * LIVE_BYTES, largest + " bytes for " + LIVE_BYTES + " of rows");
            check(session);
        }
    }

    @TestFactory
    Stream<DynamicTest> largeValuesTakeLittleMoreThanTheirSize() {
        return Stream.of(new LargeValues(5_000, 10, 100), new LargeValues(10_000, 200, 40), new LargeValues(200_000, 1, 100), new LargeValues(530_000, 2, 100),
                new LargeValues(1_100_000, 1, 100), new LargeValues(1_500_000, 1, 80))
                .map(values -> DynamicTest.dynamicTest(values.toString(), () -> assertSmallFiles(values)));
    }

    private void assertSmallFiles(LargeValues values) throws IOException {
        try (EngineSession session = engine().open(folder.resolve("values-" + values.valueBytes), OPTIONS)) {
            long valuesBytes = append(session, values);
            reclaimAll(session);
            awaitBackgroundWork(session);
            long neededBytes = valuesBytes + valuesBytes / values.valueBytes * maxPaddingBytes();
            assertTrue(session.size().uncompressed().allocatedBytes() < neededBytes * 14 / 10, session.size() + " for " + valuesBytes + " of values");
            session.defragment();
            awaitBackgroundWork(session);
            assertTrue(session.size().uncompressed().allocatedBytes() < neededBytes * 11 / 10, session.size() + " for " + valuesBytes + ", defragmented");
        }
    }

    @Test
    void defragmentReleasesUnusedSpace() throws Exception {
        try (EngineSession session = engine().open(folder, OPTIONS)) {
            for (int round = 0; round < 5; round++) {
                fill(session);
            }
            try (EngineView old = session.view()) {
                ModelStore then = model.copy();
                TestBatch batch = TestBatch.batch();
                for (int i = 0; i < ROWS; i++) {
                    if (i % 10 != 0) {
                        batch.delete(Bucket.KEY, key(i));
                    }
                }
                commit(session, batch);
                if (releasesSpaceBeforeViewsClose()) {
                    defragment(session);
                }
                assertEquals(List.of(), then.differences(old));
            }
            defragment(session);
            check(session);
        }
    }

    private void defragment(EngineSession session) throws IOException {
        session.defragment();
        awaitBackgroundWork(session);
        assertTrue(session.size().allocatedBytes() < LIVE_BYTES / 5, session.size().toString());
        assertEquals(session.size().allocatedBytes(), fileBytes());
    }

    @Test
    void defragmentIsDurableWithoutAFlush() throws Exception {
        EngineOptions synced = new EngineOptions(4 << 20, true);
        Path copy = folder.resolve("copy");
        try (EngineSession session = engine().open(folder.resolve("engine"), synced)) {
            fill(session);
            session.defragment();
            StoreFiles.copy(folder.resolve("engine"), copy);
        }
        try (EngineSession session = engine().open(copy, synced)) {
            check(session);
        }
    }
}
