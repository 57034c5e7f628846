package io.tenon.runtime.member.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.api.consensus.LogMark;
import io.tenon.spi.storage.Bucket;
import io.tenon.spi.storage.EngineException;
import io.tenon.spi.storage.RowKeys;
import io.tenon.testkit.ManualLoopHost;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

class StorageCoordinatorTest {
    private static final byte[] VALUE = {1};

    private final ManualLoopHost loops = new ManualLoopHost();
    private final FakeEngineSession session = new FakeEngineSession();
    private final StorageCoordinator storage = new StorageCoordinator(loops,
            new StorageCoordinator.BatchLimits(Duration.ofMillis(100).toNanos(), 1000, 1 << 20, 1 << 24), Runnable::run,
            ChangeBuffer.off());
    private final List<String> told = new ArrayList<>();

    StorageCoordinatorTest() {
        storage.attach(session);
    }

    private static LogMark mark(long index) {
        return new LogMark(1, index);
    }

    private void put(int key) {
        storage.put(Bucket.META, new byte[] {(byte) key}, VALUE);
    }

    private void flush(long index) {
        storage.flush(mark(index), loops.nowNanos(), new StorageCoordinator.Outcome<>(durable -> told.add("durable " + durable.index()),
                () -> told.add("not flushed")));
    }

    private void view(long index) {
        storage.viewAt(mark(index), loops.nowNanos(), new StorageCoordinator.Outcome<>(view -> told.add("view of " + view.applied().index()),
                () -> told.add("not viewed")));
    }

    @Test
    void rowsOfOneEntryShareOneBatch() {
        put(1);
        storage.entryIncomplete();
        loops.advance(Duration.ofSeconds(1));
        storage.sealIfDue(mark(7), loops.nowNanos());
        flush(7);
        loops.stepUntilIdle();
        assertEquals(List.of(), session.batches);
        put(2);
        storage.entryComplete();
        loops.stepUntilIdle();
        assertEquals(List.of(2), session.batches);
        assertEquals(List.of("durable 7"), told);
    }

    @Test
    void viewShowsExactlyTheAppliedEntries() {
        put(1);
        view(7);
        put(2);
        flush(8);
        view(9);
        loops.stepUntilIdle();
        assertEquals(List.of("view of 7", "durable 8", "view of 9"), told);
    }

    /** A clock may begin anywhere, and pass the largest number. */
    @Test
    void reclaimIsDueAtOnceWithNegativeClock() {
        flush(7);
        loops.stepUntilIdle();
        loops.advance(Duration.ofSeconds(2));
        assertTrue(loops.nowNanos() < 0);
        storage.detach();
        storage.attach(session);
        put(1);
        flush(8);
        loops.step();
        assertTrue(loops.wakeAtNanos() - loops.nowNanos() <= 0, "due " + loops.wakeAtNanos() + " now " + loops.nowNanos());
    }

    /** Operators often defragment when the disk is nearly full. */
    @Test
    void storeContinuesAfterFailedDefragmentation() {
        session.hasNoRoomToDefragment = true;
        storage.defragment(mark(7), loops.nowNanos(), new StorageCoordinator.Outcome<>(
                failure -> told.add(failure.map(EngineException::getMessage).orElse("defragmented")), () -> told.add("not defragmented")));
        put(1);
        flush(8);
        loops.stepUntilIdle();
        assertEquals(List.of("disk is full", "durable 8"), told);
    }

    @Test
    void defragmentationReleasesOldViewsWithoutWrites() {
        storage.defragment(mark(7), loops.nowNanos(),
                new StorageCoordinator.Outcome<>(failure -> told.add("defragmented"), () -> told.add("not defragmented")));
        loops.stepUntilIdle();
        assertTrue(storage.rowsChanged());
        storage.rowsPublished();
        assertEquals(List.of("defragmented"), told);
        // At the start, after the commit, and after the store was rewritten.
        assertEquals(3, session.openedViews);
        assertEquals(1, session.openViews);
    }

    /** Clients may ask for hashes for as long as it takes an engine to rewrite a store of gigabytes. */
    @Test
    void clientCallsLeaveQueueSpaceForNodeTasks() {
        int calls = 0;
        while (storage.takesCalls()) {
            flush(7);
            calls++;
        }
        storage.entryIncomplete();
        assertTrue(calls > 10 && !storage.takesCalls(), calls + " were taken");
        for (int sent = 0; sent < 50; sent++) {
            view(7);
        }
        storage.entryComplete();
        loops.stepUntilIdle();
        assertEquals(calls + 50, told.size());
        assertTrue(storage.takesCalls());
    }

    @Test
    void tasksOfDetachedEngineAreReportedAsDropped() throws EngineException {
        put(1);
        view(7);
        flush(7);
        storage.entryIncomplete();
        view(8);
        storage.detach().orElseThrow().close();
        storage.entryComplete();
        loops.stepUntilIdle();
        assertEquals(List.of("not viewed", "not flushed", "not viewed"), told);
        storage.attach(session);
        loops.stepUntilIdle();
        assertEquals(List.of(1, 0), session.batches, "what was sealed is saved by the next session");
    }

    @Test
    void detachedEngineOwesTheCommitsAfterItsLastFlush() {
        put(1);
        flush(7);
        put(2);
        view(8);
        loops.stepUntilIdle();
        put(3);
        view(9);
        assertEquals(8, storage.detach().orElseThrow().saved().index());
    }

    /** Compaction removes rows between entries: they are sealed at a mark that the engine may have from before. */
    @Test
    void sealedBatchIsSavedAgainByNextSession() throws EngineException {
        put(1);
        flush(7);
        loops.stepUntilIdle();
        put(2);
        flush(7);
        storage.detach().orElseThrow().close();
        storage.attach(session);
        loops.stepUntilIdle();
        assertEquals(List.of(1, 1), session.batches);
        put(3);
        flush(8);
        loops.stepUntilIdle();
        assertEquals(List.of(1, 1, 1), session.batches, "what was saved is not kept");
    }

    @Test
    void rowsReplacedBySnapshotAreNotSaved() {
        put(1);
        flush(7);
        put(2);
        storage.detach();
        storage.dropUnsaved();
        FakeEngineSession next = new FakeEngineSession();
        storage.attach(next);
        put(3);
        flush(9);
        loops.stepUntilIdle();
        assertEquals(List.of(1), next.batches);
        assertThrows(IllegalStateException.class, storage::dropUnsaved, "an engine is attached");
    }

    @Test
    void steadyWritesShareABatchForItsWholeTime() {
        storage.limitBatches(Duration.ofSeconds(1).toNanos(), 1000);
        storage.sealIfDue(mark(0), loops.nowNanos());
        for (int index = 1; index <= 45; index++) {
            loops.advance(Duration.ofMillis(50));
            put(index);
            storage.sealIfDue(mark(index), loops.nowNanos());
            loops.stepUntilIdle();
        }
        assertEquals(List.of(20, 20), session.batches);
    }

    private int deleteWhileThereIsRoom() {
        int deleted = 0;
        while (storage.makeRoomForDeletions(mark(1), loops.nowNanos()) > 0) {
            storage.delete(Bucket.META, Integer.toString(deleted++).getBytes(StandardCharsets.US_ASCII));
        }
        return deleted;
    }

    @Test
    void deletionsOfATickComeInSmallBatchesAndWaitForTheEngine() {
        assertEquals(32 * 512, deleteWhileThereIsRoom());
        assertEquals(0, deleteWhileThereIsRoom());
        loops.stepUntilIdle();
        assertEquals(Collections.nCopies(32, 512), session.batches);
        assertEquals(32 * 512, deleteWhileThereIsRoom());
    }

    @Test
    void pauseOfWritesSealsTheBatch() {
        storage.limitBatches(Duration.ofSeconds(1).toNanos(), 1000);
        storage.sealIfDue(mark(0), loops.nowNanos());
        loops.advance(Duration.ofMillis(50));
        put(1);
        storage.sealIfDue(mark(1), loops.nowNanos());
        assertEquals(Duration.ofMillis(100).toNanos(), storage.sealAtNanos() - loops.nowNanos());
        loops.advance(Duration.ofMillis(100));
        storage.sealIfDue(mark(1), loops.nowNanos());
        loops.stepUntilIdle();
        assertEquals(List.of(1), session.batches);
    }

    @Test
    void batchesAreSmallOnlyWhileEngineKeepsUp() {
        storage.detach();
        var roomy = new StorageCoordinator(loops, new StorageCoordinator.BatchLimits(Duration.ofMillis(100).toNanos(), 1000, 1 << 24, 1 << 26), Runnable::run,
                ChangeBuffer.off());
        roomy.attach(session);
        for (byte key = 1; key <= 3; key++) {
            roomy.put(Bucket.META, new byte[] {key}, new byte[(int) StorageCoordinator.MAX_IDLE_BATCH_BYTES]);
            roomy.sealIfDue(mark(key), loops.nowNanos());
        }
        loops.stepUntilIdle();
        assertEquals(List.of(1), session.batches);
    }

    @Test
    void fullBatchIsSealedAlthoughManyTasksWait() {
        int smallBatches = 128;
        storage.sealIfDue(mark(0), loops.nowNanos());
        for (int index = 1; index <= smallBatches; index++) {
            put(1);
            loops.advance(Duration.ofSeconds(1));
            storage.sealIfDue(mark(index), loops.nowNanos());
        }
        for (byte key = 1; key <= 3; key++) {
            storage.put(Bucket.META, new byte[] {key}, new byte[1 << 20]);
            storage.sealIfDue(mark(smallBatches + key), loops.nowNanos());
        }
        loops.stepUntilIdle();
        assertEquals(Collections.nCopies(smallBatches + 3, 1), session.batches);
    }

    private List<Integer> valuesOf(byte[] from, byte[] to) {
        List<Integer> values = new ArrayList<>();
        storage.rows().scan(Bucket.KEY, from, to, (_, value) -> values.add((int) value[0]));
        return values;
    }

    @Test
    void derivedRowsThatFitAreCopied() {
        storage.putAll(new NumberedRows(2, 0, 50_000));
        assertTrue(storage.hasRoom());
        storage.putAll(new NumberedRows(3, 0, 50_000));
        assertFalse(storage.hasRoom());
    }

    @Test
    void derivedRowsPauseEntriesUntilSavedAndPublished() {
        storage.putAll(new NumberedRows(2, 0, 60_000));
        storage.rowsPublished();
        assertFalse(storage.hasRoom());
        storage.sealIfDue(mark(7), loops.nowNanos());
        view(7);
        loops.stepUntilIdle();
        assertEquals(List.of("view of 7"), told);
        assertEquals(60_000, session.count(Bucket.KEY));
        assertFalse(storage.hasRoom());
        storage.rowsPublished();
        assertTrue(storage.hasRoom());
    }

    @Test
    void derivedRowsAreReadLikeOthers() {
        storage.put(Bucket.KEY, RowKeys.put(2, 0), new byte[] {-1});
        storage.putAll(new NumberedRows(3, 0, 1 << 16));
        storage.put(Bucket.KEY, RowKeys.put(4, 0), new byte[] {-4});
        assertEquals(List.of(-1, 0, 1), valuesOf(new byte[0], RowKeys.put(3, 2)));
        assertEquals(List.of(5, 6), valuesOf(RowKeys.put(3, 5), RowKeys.put(3, 7)));
        assertEquals(List.of(-1, -4), valuesOf(RowKeys.put(3, (1 << 16) - 1), new byte[0]));
        assertEquals(9, storage.rows().get(Bucket.KEY, RowKeys.tombstone(3, 9)).orElseThrow()[0]);
        assertTrue(storage.rows().get(Bucket.KEY, RowKeys.put(3, 9)).isEmpty());
    }

    @Test
    void derivedRowsFindEarlierOnesAfterTheEngineReturns() {
        storage.put(Bucket.KEY, RowKeys.put(2, 0), new byte[] {2});
        flush(7);
        loops.stepUntilIdle();
        storage.put(Bucket.KEY, RowKeys.put(3, 0), new byte[] {3});
        storage.putAll(new RepeatedRow(4, 2, 1L << 30));
        storage.putAll(new RepeatedRow(5, 3, 1L << 30));
        storage.sealIfDue(mark(8), loops.nowNanos());
        assertEquals(RowKeys.PUT_BYTES + 1, storage.sealedBytes());
        storage.detach().orElseThrow().stop();
        storage.attach(session);
        assertEquals(List.of(2, 3, 2, 3), valuesOf(new byte[0], new byte[0]));
        loops.stepUntilIdle();
        storage.rowsPublished();
        assertFalse(storage.holdsDerivedRows());
        assertEquals(0, storage.sealedBytes());
        assertEquals(List.of(2, 3, 2, 3), valuesOf(new byte[0], new byte[0]));
    }
}
