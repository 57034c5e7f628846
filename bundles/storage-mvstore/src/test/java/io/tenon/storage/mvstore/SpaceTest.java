package io.tenon.storage.mvstore;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.api.consensus.LogMark;
import io.tenon.spi.storage.Bucket;
import io.tenon.spi.storage.EngineException;
import io.tenon.spi.storage.EngineOptions;
import io.tenon.spi.storage.EngineSession;
import io.tenon.spi.storage.EngineView;
import io.tenon.storage.mvstore.file.AgedFile;
import io.tenon.testkit.storage.StorageSpaceContract;
import io.tenon.testkit.storage.TestBatch;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The file stays in proportion to the rows, and the cache within its limit. */
@Tag("full")
class SpaceTest extends StorageSpaceContract {
    @Override
    protected MvStoreEngine engine() {
        return new MvStoreEngine();
    }

    @Override
    protected long fileBytes() throws IOException {
        return Files.size(folder.resolve("data.mv"));
    }

    /** Like a keyspace whose keys are overwritten all the time, and which is compacted now and then. */
    @Test
    void fileStaysSmallAfterDefragmentation() throws Exception {
        int keys = 6 * ROWS;
        long[] revisions = LongStream.range(0, keys).toArray();
        List<Long> old = new ArrayList<>();
        Deque<Long> compacted = new ArrayDeque<>();
        try (EngineSession session = engine().open(folder, OPTIONS)) {
            TestBatch first = TestBatch.batch();
            for (long revision : revisions) {
                put(first, revision);
            }
            session.commit(first, new LogMark(1, 1));
            session.defragment();
            long defragmented = session.size().allocatedBytes();
            long sum = 0;
            for (int round = 0; round < 600; round++) {
                TestBatch batch = TestBatch.batch();
                for (int i = 0; i < 100; i++) {
                    int key = random.nextInt(keys);
                    old.add(revisions[key]);
                    revisions[key] = keys + 100L * round + i;
                    put(batch, revisions[key]);
                }
                if (round % 60 == 0) {
                    Collections.sort(old);
                    compacted.addAll(old);
                    old.clear();
                }
                for (int i = 0; i < 500 && !compacted.isEmpty(); i++) {
                    batch.delete(Bucket.KEY, key(compacted.remove()));
                }
                session.commit(batch, new LogMark(1, round + 2));
                if (round % 3 == 0) {
                    session.reclaim(10_000_000);
                }
                sum += round < 300 ? 0 : session.size().allocatedBytes();
            }
            double times = sum / 300.0 / defragmented;
            assertTrue(times < 1.9, times + " times what it was after the defragmentation");
            int steps = 0;
            while (session.reclaim(10_000_000)) {
                assertTrue(++steps < 100, "small chunks are emptied again and again, " + session.size());
            }
            double atRest = session.size().allocatedBytes() / (double) defragmented;
            assertTrue(atRest < 1.8, atRest + " times what it was after the defragmentation, at rest");
        }
    }

    @Test
    void appendRewritesNoEarlierLargeRow() throws Exception {
        try (MvStoreSession session = (MvStoreSession) engine().open(folder, OPTIONS)) {
            long valuesBytes = append(session, new LargeValues(1_000_000, 1, 100));
            assertTrue(session.writtenBytes() < valuesBytes * 11 / 10, session.writtenBytes() + " bytes were written for " + valuesBytes);
            check(session);
        }
    }

    /** In format 1 each commit leaves a dead copy of a large row. Files of format 2 have such copies if an earlier release wrote them. */
    @ParameterizedTest
    @CsvSource({"200000, 1", "1000000, 1", "1100000, 1", "1100000, 3"})
    void deadCopiesOfAnEarlierSessionAreReclaimed(int valueBytes, int rowsPerCommit) throws Exception {
        long valuesBytes;
        try (EngineSession session = FormatsTest.openInFormat1(folder, OPTIONS)) {
            valuesBytes = append(session, new LargeValues(valueBytes, rowsPerCommit, 100));
        }
        assertTrue(fileBytes() > valuesBytes * 5 / 4, "the file has too little waste for this test: " + fileBytes());
        try (EngineSession session = engine().open(folder, OPTIONS)) {
            commit(session, TestBatch.batch());
            reclaimAll(session);
            assertTrue(fileBytes() < valuesBytes * 12 / 10, fileBytes() + " bytes for " + valuesBytes + " of values");
            session.defragment();
            assertTrue(fileBytes() < valuesBytes * 12 / 10, fileBytes() + " bytes for " + valuesBytes + " of values, defragmented");
            check(session);
        }
    }

    /** The only live pages of the large chunk are branches, and the rows of their keys were removed earlier. */
    @Test
    void branchOfRemovedKeysDoesNotKeepItsChunk() throws Exception {
        try (EngineSession session = engine().open(folder, OPTIONS)) {
            TestBatch sparse = TestBatch.batch().put(Bucket.AUTH_USERS, key(0), new byte[500_000]);
            LongStream.range(0, ROWS).forEach(i -> put(sparse, i));
            LongStream.range(0, ROWS).filter(i -> i % 100 != 3).forEach(i -> sparse.delete(Bucket.KEY, key(i)));
            commit(session, sparse);
            commit(session, TestBatch.batch().delete(Bucket.KEY, key(5_003)).put(Bucket.LEASE, key(0), new byte[10_000_000]));
            commit(session, TestBatch.batch().delete(Bucket.LEASE, key(0)));
            reclaimAll(session);
            assertTrue(fileBytes() < 5_000_000, fileBytes() + " bytes");
            check(session);
        }
    }

    /** The space that moved pages leave is free only when no view needs it: they could be moved for ever, and the file would grow without a write. */
    @Test
    void reclaimEndsWithoutWritesEvenWithAnOpenView() throws Exception {
        try (EngineSession session = engine().open(folder, new EngineOptions(1 << 20, false))) {
            for (int round = 0; round < 2; round++) {
                for (int first = 0; first < 2 * ROWS; first += 500) {
                    TestBatch batch = TestBatch.batch();
                    for (int i = first; i < first + 500; i++) {
                        if (round == 0 || i % 4 != 0 && i % 120 < 110) {
                            put(batch, i);
                        }
                    }
                    commit(session, batch);
                }
            }
            session.flush();
            long before = session.size().allocatedBytes();
            try (EngineView held = session.view()) {
                int steps = 0;
                while (session.reclaim(10_000_000)) {
                    assertTrue(++steps < 500, "pages are moved again and again, " + session.size());
                }
                assertTrue(session.size().allocatedBytes() < 3 * before, session.size() + ", " + before + " before");
                assertEquals(List.of(), model.differences(held));
            }
        }
    }

    @Test
    void reclaimWritesNothingWhenThereIsNothingToGain() throws Exception {
        try (MvStoreSession session = (MvStoreSession) engine().open(folder, OPTIONS)) {
            fill(session);
            fill(session);
            for (int round = 0; round < 10; round++) {
                commit(session, put(TestBatch.batch(), round));
                long before = session.writtenBytes();
                session.reclaim(10_000_000);
                assertEquals(before, session.writtenBytes(), "round " + round);
            }
        }
    }

    /** For example, a clock that was ahead for a while, or one that jumps: MVStore stores the time of each commit. */
    @Test
    void clockMovedBackDoesNotRetainSpace() throws Exception {
        try (EngineSession session = engine().open(folder, OPTIONS)) {
            fill(session);
        }
        AgedFile.writtenAhead(folder.resolve("data.mv"), Duration.ofDays(1));
        try (EngineSession session = engine().open(folder, OPTIONS)) {
            for (int round = 0; round < 10; round++) {
                fill(session);
            }
            assertTrue(session.size().allocatedBytes() < 4 * LIVE_BYTES, session.size() + " for " + LIVE_BYTES + " of rows");
            check(session);
        }
    }

    @Test
    void cacheStaysBoundedUnderRepeatedScans() throws Exception {
        try (EngineSession session = engine().open(folder, new EngineOptions(1 << 20, false))) {
            fill(session);
            int most = 0;
            for (int scan = 0; scan < 60; scan++) {
                check(session);
                most = Math.max(most, ((MvStoreSession) session).cachedMiB());
            }
            assertTrue(most <= 2, most + " MiB are cached where 1 is allowed");
        }
    }

    @Test
    void replacedPagesLeaveTheCache() throws Exception {
        try (var session = (MvStoreSession) engine().open(folder, new EngineOptions(64 << 20, false))) {
            for (int index = 1; index <= 1000; index++) {
                TestBatch batch = TestBatch.batch();
                put(batch, index % 40);
                session.commit(batch, new LogMark(index, 1));
            }
            assertEquals(0, session.cachedMiB());
        }
    }

    private void fillNewStore(EngineSession session) throws EngineException {
        for (int first = 0; first < 8 * ROWS; first += ROWS) {
            TestBatch batch = TestBatch.batch();
            for (int i = 0; i < ROWS; i++) {
                put(batch, first + i);
            }
            session.commit(batch, LogMark.ZERO);
        }
    }

    @Test
    void onlyReadsByKeyFillTheCache() throws Exception {
        try (EngineSession session = engine().open(folder, new EngineOptions(64 << 20, false))) {
            fillNewStore(session);
            int filling = ((MvStoreSession) session).cachedMiB();
            assertTrue(filling <= 2, filling + " MiB are cached of rows that were only written");
            session.commit(TestBatch.batch(), new LogMark(1, 1));
            try (EngineView view = session.view()) {
                view.scanVerified(Bucket.KEY, (key, value) -> true);
                int scanned = ((MvStoreSession) session).cachedMiB();
                assertTrue(scanned <= 2, scanned + " MiB are cached of one scan");
                for (long key = 0; key < 8 * ROWS; key++) {
                    assertTrue(view.get(Bucket.KEY, key(key)).isPresent());
                }
            }
            int serving = ((MvStoreSession) session).cachedMiB();
            assertTrue(serving >= 10, "only " + serving + " MiB are cached of rows that were read by key");
        }
    }

    @Test
    void unboundedScansDoNotFillTheCache() throws Exception {
        try (EngineSession session = engine().open(folder, new EngineOptions(64 << 20, false))) {
            fillNewStore(session);
            session.commit(TestBatch.batch(), new LogMark(1, 1));
            try (EngineView view = session.view()) {
                for (long from = 0; from < 8 * ROWS; from += 100) {
                    int[] rows = new int[1];
                    view.scan(Bucket.KEY, key(from), new byte[0], (key, value) -> ++rows[0] < 100);
                    assertEquals(100, rows[0]);
                }
            }
            int cached = ((MvStoreSession) session).cachedMiB();
            assertTrue(cached <= 2, cached + " MiB are cached of a list that was read in pieces");
        }
    }
}
