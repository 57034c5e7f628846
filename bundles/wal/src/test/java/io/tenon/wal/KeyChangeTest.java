package io.tenon.wal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.api.consensus.HardState;
import io.tenon.api.consensus.Snapshot;
import io.tenon.api.encryption.Keyring;
import io.tenon.servers.Await;
import io.tenon.spi.log.LogException;
import io.tenon.spi.log.LogLocation;
import io.tenon.spi.log.LogSession;
import io.tenon.wal.disk.DiskFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Turning encryption on, rotating the key and turning it off. The retention rule keeps all files, so only the change removes any. */
@ParameterizedClass
@CsvSource({"PLAIN, FIRST", "FIRST, SECOND", "FIRST, PLAIN"})
class KeyChangeTest {
    private static final Path WAL = Path.of("/data/member/wal");
    private static final Path SNAP = Path.of("/data/member/snap");
    private static final HardState COMMITTED = new HardState(1, 2, 20);

    private final LogKey from;
    private final LogKey to;
    private final CrashDisk disk = new CrashDisk();
    private final WalHarness wal;

    KeyChangeTest(LogKey from, LogKey to) {
        this.from = from;
        this.to = to;
        wal = harness(disk, from.keyring());
    }

    private static WalHarness harness(CrashDisk disk, Keyring keys) {
        return new WalHarness(disk, new LogLocation(WAL, SNAP, 512, true, new LogLocation.Retention(0, 0), keys));
    }

    /** Twenty committed entries in several segments, and snapshots at 5 and 10. The key has just changed. */
    private LogSession beforeChange(WalHarness harness) throws IOException {
        LogSession log = harness.create();
        for (long index = 1; index <= 20; index += 5) {
            harness.write(log, WalHarness.entries(1, index, index + 5));
            harness.write(log, new HardState(1, 2, index + 4));
            if (index < 10) {
                harness.save(log, WalHarness.snapshot(index + 4, 1));
            }
        }
        harness.location.keys().set(to.key(), from.key().stream().toList());
        return log;
    }

    /** As the kernel does it, for a log whose entries are committed. */
    private static void change(WalHarness harness, LogSession log) throws LogException {
        long index = harness.beginSegment(log);
        harness.save(log, WalHarness.snapshot(index, 1));
        harness.removeBefore(log, index);
    }

    /** Looks at the bytes that survive a power failure, and opens the log without the former key. */
    private LogSession requireChanged(CrashDisk changed) throws IOException {
        CrashDisk survivor = changed.afterCrash(new Random(1));
        for (Path directory : List.of(WAL, SNAP)) {
            for (String name : survivor.names(directory)) {
                String bytes = new String(survivor.bytes(directory.resolve(name)), StandardCharsets.ISO_8859_1);
                for (String former : from.traces()) {
                    assertFalse(bytes.contains(former), name + " has " + former);
                }
            }
        }
        return harness(survivor, to.keyring()).open();
    }

    @Test
    void idleLogLosesAllFormerBytes() throws IOException {
        LogSession log = beforeChange(wal);
        change(wal, log);
        assertEquals(List.of(WalHarness.entries(1, 20, 21)), WalHarness.readAll(log));
        assertEquals(1, wal.segments().size());
        LogSession reopened = requireChanged(disk);
        assertEquals(WalHarness.snapshot(20, 1), reopened.recovery().snapshot());
        assertEquals(COMMITTED, reopened.recovery().hardState());
    }

    @Test
    void snapshotAtTheLastEntryNeedsNoOther() throws IOException {
        LogSession log = beforeChange(wal);
        wal.location.keys().set(from.key(), List.of());
        wal.save(log, WalHarness.snapshot(20, 1));
        wal.location.keys().set(to.key(), from.key().stream().toList());
        wal.removeBefore(log, wal.beginSegment(log));
        LogSession reopened = requireChanged(disk);
        assertEquals(WalHarness.snapshot(20, 1), reopened.recovery().snapshot());
        assertEquals(1, reopened.recovery().lastTerm());
    }

    @Test
    void logWithoutEntriesNeedsNoSnapshot() throws IOException {
        LogSession log = wal.create();
        wal.location.keys().set(to.key(), from.key().stream().toList());
        assertEquals(0, wal.beginSegment(log));
        wal.removeBefore(log, 0);
        assertEquals(List.of(wal.segment(1, 0)), wal.segments());
        assertEquals(0, requireChanged(disk).lastIndex());
    }

    @Test
    void repeatedBeginningMakesOneSegment() throws IOException {
        LogSession log = beforeChange(wal);
        assertEquals(20, wal.beginSegment(log));
        List<Path> segments = wal.segments();
        assertEquals(20, wal.beginSegment(log));
        assertEquals(segments, wal.segments());

        wal.location.keys().set(from.key(), to.key().stream().toList());
        assertEquals(20, wal.beginSegment(log));
        assertEquals(segments.size() + 1, wal.segments().size(), "another key needs another segment");
    }

    @Test
    void entriesOfBothKeysAreReadDuringTheChange() throws IOException {
        LogSession log = beforeChange(wal);
        wal.write(log, WalHarness.entries(1, 21, 23));
        wal.queue(log, WalHarness.entries(1, 23, 25));
        assertEquals(24, wal.beginSegment(log));
        wal.write(log, WalHarness.entries(1, 25, 27));
        assertEquals(List.of(WalHarness.entries(1, 1, 27)), WalHarness.readAll(log));
        LogSession next = wal.store.takeOver(wal.location, log.handOver().orElseThrow(), wal.loops).orElseThrow();
        assertEquals(List.of(WalHarness.entries(1, 1, 27)), WalHarness.readAll(next));
        assertEquals(List.of(WalHarness.entries(1, 11, 27)), wal.reopen(next).read(11, 27, WalHarness.ALL_BYTES));
    }

    @Test
    void removalWorksInALaterSession() throws IOException {
        LogSession log = beforeChange(wal);
        long index = wal.beginSegment(log);
        wal.save(log, WalHarness.snapshot(index, 1));
        wal.removeBefore(wal.takeOver(log), index);
        requireChanged(disk);
    }

    @Test
    void removalWithoutASnapshotIsRefused() throws IOException {
        LogSession log = beforeChange(wal);
        long index = wal.beginSegment(log);
        long operations = disk.operations();
        assertThrows(LogException.class, () -> wal.removeBefore(log, index));
        assertEquals(operations, disk.operations());
    }

    @Test
    void removalWithoutANewSegmentIsRefused() throws IOException {
        LogSession log = beforeChange(wal);
        wal.save(log, WalHarness.snapshot(20, 1));
        LogException refused = assertThrows(LogException.class, () -> wal.removeBefore(log, 20));
        assertTrue(refused.getMessage().contains("does not have the current key"), refused.getMessage());
    }

    @Test
    void damagedSnapshotFileKeepsTheOlderFiles() throws IOException {
        LogSession log = beforeChange(wal);
        long index = wal.beginSegment(log);
        wal.save(log, WalHarness.snapshot(index, 1));
        plant(SNAP.resolve(new SnapshotFiles.SnapshotName(1, index).toString()), "damaged");
        assertThrows(LogException.class, () -> wal.removeBefore(log, index));
        assertEquals(WalHarness.snapshot(10, 1), wal.reopen(log).recovery().snapshot());
    }

    @Test
    void copiesAndLeftoversAreRemoved() throws IOException {
        LogSession log = beforeChange(wal);
        String segment = wal.segment(0, 0).toString();
        for (String file : List.of(segment + ".broken", segment + ".replaced", SNAP + "/0000000000000001-0000000000000003.snap.broken",
                SNAP + "/tmp-snap-0000000000000001-0000000000000004.snap", SNAP + "/0000000000000001-0000000000000063.snap")) {
            plant(Path.of(file), from.traces().getFirst());
        }
        change(wal, log);
        requireChanged(disk);
    }

    private void plant(Path path, String content) throws IOException {
        try (DiskFile file = disk.create(path)) {
            file.writeFully(ByteBuffer.wrap(content.getBytes(StandardCharsets.ISO_8859_1)), 0);
            file.sync();
        }
        disk.syncDirectory(path.getParent());
    }

    @Test
    void laterSnapshotWhoseRecordWaitsKeepsItsFile() throws IOException {
        LogSession log = beforeChange(wal);
        long index = wal.beginSegment(log);
        wal.save(log, WalHarness.snapshot(index, 1));
        // Its writer has taken the key before the change.
        wal.location.keys().set(from.key(), List.of());
        log.saveSnapshot(WalHarness.snapshot(30, 2), () -> { });
        wal.location.keys().set(to.key(), from.key().stream().toList());
        wal.removeBefore(log, index);
        assertEquals(WalHarness.snapshot(30, 2), requireChanged(disk).recovery().snapshot());
    }

    @Test
    void uncommittedEntriesMayBeOverwritten() throws IOException {
        LogSession log = beforeChange(wal);
        wal.write(log, WalHarness.entries(1, 21, 26));
        assertEquals(25, wal.beginSegment(log));
        wal.write(log, WalHarness.entries(2, 22, 24));
        wal.write(log, new HardState(2, 3, 23));
        wal.save(log, WalHarness.snapshot(23, 2));
        assertThrows(LogException.class, () -> wal.removeBefore(log, 25));

        assertEquals(23, wal.beginSegment(log));
        wal.write(log, WalHarness.entries(2, 24, 26));
        wal.removeBefore(log, 23);
        assertEquals(List.of(WalHarness.entries(2, 24, 26)), WalHarness.readAll(requireChanged(disk)));
    }

    /** Only the repeated entry shows that the snapshot belongs to another log. */
    @Test
    void leadersSnapshotAtTheIndexReplacesLaterEntries() throws IOException {
        LogSession log = beforeChange(wal);
        wal.write(log, WalHarness.entries(1, 21, 22));
        long index = wal.beginSegment(log);
        wal.write(log, WalHarness.entries(3, 22, 23));
        wal.write(log, new HardState(4, 0, 20));
        wal.save(log, WalHarness.snapshot(index, 2));
        wal.removeBefore(log, index);
        LogSession reopened = requireChanged(disk);
        assertEquals(21, reopened.lastIndex());
        assertEquals(2, reopened.recovery().lastTerm());
    }

    @Test
    void failedWriterEndsTheWait() throws Exception {
        LogSession log = beforeChange(wal);
        disk.plan(CrashDisk.Fault.FAIL, disk.operations() + 1);
        FutureTask<Long> call = new FutureTask<>(log::beginSegment);
        Thread caller = Thread.ofPlatform().start(call);
        Await.until("the request", () -> caller.getState() == Thread.State.TIMED_WAITING);
        assertThrows(UncheckedIOException.class, wal.loops::step);
        Await.until("the end of the wait", call::isDone);
        assertEquals(LogException.class, assertThrows(ExecutionException.class, call::get).getCause().getClass());
    }

    /** What happens between the two steps of a change. */
    enum Load { IDLE, SNAPSHOT_EXISTS, WRITES }

    @ParameterizedTest
    @EnumSource
    void crashAtAnyStepLeavesALogThatCanBeChanged(Load load) throws IOException {
        boolean crashed = true;
        for (int operation = 1; crashed; operation++) {
            CrashDisk crashing = new CrashDisk();
            WalHarness harness = harness(crashing, from.keyring());
            LogSession log = beforeChange(harness);
            if (load == Load.SNAPSHOT_EXISTS) {
                harness.location.keys().set(from.key(), List.of());
                harness.save(log, WalHarness.snapshot(20, 1));
                harness.location.keys().set(to.key(), from.key().stream().toList());
            }
            crashing.plan(CrashDisk.Fault.CRASH, crashing.operations() + operation);
            try {
                changeUnder(load, harness, log);
            } catch (LogException | UncheckedIOException failed) {
                assertTrue(crashing.isCrashed(), failed::toString);
            }
            crashed = crashing.isCrashed();
            assertTrue(crashed || operation > 15, "operations " + operation);
            for (int survivor = 0; survivor < 2; survivor++) {
                finishChange(crashing.afterCrash(new Random(operation * 7L + survivor)), harness);
            }
        }
    }

    private static void changeUnder(Load load, WalHarness harness, LogSession log) throws LogException {
        if (load == Load.WRITES) {
            harness.write(log, WalHarness.entries(1, 21, 23));
        }
        long index = harness.beginSegment(log);
        if (load == Load.WRITES) {
            harness.queue(log, Optional.of(new HardState(1, 2, 23)), WalHarness.entries(1, 23, 26));
            harness.loops.stepUntilIdle();
        }
        if (load != Load.SNAPSHOT_EXISTS) {
            harness.save(log, WalHarness.snapshot(index, 1));
        }
        harness.removeBefore(log, index);
    }

    private void finishChange(CrashDisk survivor, WalHarness before) throws IOException {
        WalHarness after = harness(survivor, before.location.keys());
        LogSession log = after.open();
        Snapshot snapshot = log.recovery().snapshot();
        assertEquals(WalHarness.snapshot(snapshot.index(), 1), snapshot);
        assertTrue(log.lastIndex() >= before.durable().stream().max(Long::compare).orElseThrow());
        assertTrue(log.firstIndex() <= snapshot.index() + 1 && log.recovery().hardState().commit() >= COMMITTED.commit());
        assertEquals(List.of(WalHarness.entries(1, log.firstIndex(), log.lastIndex() + 1)), WalHarness.readAll(log));

        after.write(log, new HardState(1, 2, log.lastIndex()));
        change(after, log);
        assertEquals(WalHarness.snapshot(log.lastIndex(), 1), requireChanged(survivor).recovery().snapshot());
    }
}
