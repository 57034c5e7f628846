package io.tenon.wal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.api.consensus.Entry;
import io.tenon.api.consensus.HardState;
import io.tenon.api.consensus.Snapshot;
import io.tenon.spi.log.LogAppend;
import io.tenon.spi.log.LogException;
import io.tenon.spi.log.LogLocation;
import io.tenon.spi.log.LogSession;
import io.tenon.testkit.RecordedMetrics;
import io.tenon.wal.disk.LocalDisk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class WalSessionTest {
    private static final long SMALL = 4096;

    @TempDir
    Path directory;
    private final CrashDisk memory = new CrashDisk();
    private WalHarness walHarness;

    @BeforeEach
    void prepare() {
        walHarness = new WalHarness(new LocalDisk(), directory, SMALL);
    }

    @Test
    void logIsCreatedBesideLostAndFound() throws IOException {
        Path recovered = Files.createDirectories(walHarness.location.walDirectory().resolve("lost+found")).resolve("#12");
        Files.writeString(recovered, "text");
        walHarness.create().close();
        assertEquals(Optional.of(WalHarness.IDENTITY), walHarness.store.identify(walHarness.location));
        assertEquals("text", Files.readString(recovered));
    }

    @Test
    void newLogIsEmptyAndHasIdentity() throws LogException {
        assertEquals(Optional.empty(), walHarness.store.identify(walHarness.location));
        try (LogSession log = walHarness.create()) {
            assertEquals(WalHarness.IDENTITY, log.identity());
            assertEquals(0, log.lastIndex());
            assertEquals(1, log.firstIndex());
            assertEquals(Snapshot.EMPTY, log.recovery().snapshot());
            assertEquals(HardState.EMPTY, log.recovery().hardState());
            assertEquals(List.of(), WalHarness.readAll(log));
        }
        assertEquals(Optional.of(WalHarness.IDENTITY), walHarness.store.identify(walHarness.location));
        assertThrows(LogException.class, walHarness::create);
    }

    @Test
    void appendIsNeitherDurableNorReadableBeforeLoopRuns() throws LogException {
        LogSession log = walHarness.create();
        walHarness.queue(log, WalHarness.entries(1, 1, 4));
        assertEquals(List.of(), walHarness.durable());
        assertEquals(0, log.lastIndex());
        assertEquals(List.of(), log.read(1, 4, WalHarness.ALL_BYTES));
        walHarness.loops.stepUntilIdle();
        assertEquals(List.of(3L), walHarness.durable());
        assertEquals(3, log.lastIndex());
        assertEquals(List.of(WalHarness.entries(1, 1, 4)), log.read(1, 4, WalHarness.ALL_BYTES));
        log.close();
    }

    @Test
    void closeWritesAcceptedAppends() throws LogException {
        LogSession log = walHarness.create();
        walHarness.queue(log, WalHarness.entries(1, 1, 4));
        log.close();
        log.close();
        assertEquals(List.of(3L), walHarness.durable());
        assertFalse(log.append(new LogAppend(List.of(), Optional.empty(), true, () -> { })));
        try (LogSession again = walHarness.open()) {
            assertEquals(3, again.lastIndex());
        }
        assertEquals(0, walHarness.loops.attached());
    }

    @Test
    void reopeningChainsTheChecksum() throws LogException {
        for (int opening = 0; opening < 5; opening++) {
            LogSession log = opening == 0 ? walHarness.create() : walHarness.open();
            int first = 1 + opening * 10;
            assertEquals(first - 1, log.lastIndex());
            walHarness.write(log, WalHarness.entries(1 + opening, first, first + 10));
            walHarness.write(log, new HardState(1 + opening, 7, first + 8));
            log.close();
        }
        try (LogSession log = walHarness.open()) {
            assertEquals(new HardState(5, 7, 49), log.recovery().hardState());
            assertEquals(5, log.recovery().lastTerm());
            List<Entry> expected = new ArrayList<>();
            for (int opening = 0; opening < 5; opening++) {
                expected.addAll(List.of(WalHarness.entries(1 + opening, 1 + opening * 10L, 11 + opening * 10L)));
            }
            assertEquals(expected, WalHarness.readAll(log));
        }
    }

    @Test
    void laterEntriesReplaceEarlierOnes() throws LogException {
        LogSession log = walHarness.create();
        walHarness.write(log, WalHarness.entries(1, 1, 30));
        walHarness.write(log, WalHarness.entries(2, 20, 25));
        walHarness.queue(log, WalHarness.entries(2, 25, 28));
        walHarness.queue(log, WalHarness.entries(3, 10, 12));
        walHarness.loops.stepUntilIdle();
        List<Entry> expected = new ArrayList<>(List.of(WalHarness.entries(1, 1, 10)));
        expected.addAll(List.of(WalHarness.entries(3, 10, 12)));
        assertEquals(expected, WalHarness.readAll(log));
        assertEquals(11, log.lastIndex());
        try (LogSession again = walHarness.reopen(log)) {
            assertEquals(expected, WalHarness.readAll(again));
            assertEquals(3, again.recovery().lastTerm());
        }
    }

    @Test
    void segmentsAreCutAndNamedByTheNextEntry() throws IOException {
        LogSession log = walHarness.create();
        walHarness.write(log, new HardState(1, 2, 0));
        for (long index = 1; index <= 200; index++) {
            walHarness.write(log, WalHarness.entries(1, index, index + 1));
        }
        List<String> names = names(walHarness.location.walDirectory());
        assertTrue(names.size() >= 3, names.toString());
        assertTrue(Files.size(walHarness.segment(0, 0)) >= SMALL);
        assertFalse(names.contains(walHarness.segment(1, 1).getFileName().toString()));
        assertEquals(List.of(WalHarness.entries(1, 1, 201)), WalHarness.readAll(log));
        log.close();
        assertEquals(List.of(), names(walHarness.location.walDirectory()).stream().filter(name -> name.endsWith(".tmp")).toList());
        try (LogSession again = walHarness.open()) {
            assertEquals(List.of(WalHarness.entries(1, 1, 201)), WalHarness.readAll(again));
            assertEquals(new HardState(1, 2, 0), again.recovery().hardState());
        }
    }

    @Test
    void anEntryLargerThanASegmentAndItsBufferIsKept() throws LogException {
        Entry large = WalHarness.entry(1, 2, "x".repeat(3_000_000));
        LogSession log = walHarness.create();
        walHarness.write(log, WalHarness.entry(1, 1, "a"), large, WalHarness.entry(1, 3, "b"));
        assertEquals(large, log.read(2, 3, 1).getFirst());
        try (LogSession again = walHarness.reopen(log)) {
            assertEquals(List.of(WalHarness.entry(1, 1, "a"), large, WalHarness.entry(1, 3, "b")), WalHarness.readAll(again));
        }
    }

    @Test
    void readIsLimitedByBytesButReturnsOneEntry() throws LogException {
        LogSession log = walHarness.create();
        walHarness.write(log, WalHarness.entry(1, 1, "aaaa"), WalHarness.entry(1, 2, "bbbb"), WalHarness.entry(1, 3, "cccc"), WalHarness.entry(1, 4, "dddd"));
        assertEquals(1, log.read(1, 5, 0).size());
        assertEquals(2, log.read(1, 5, 8).size());
        assertEquals(2, log.read(2, 5, 11).size());
        assertEquals(3, log.read(2, 50, 12).size());
        assertEquals(List.of(), log.read(5, 9, 12));
        assertEquals(4, log.read(4, 5, 12).getFirst().index());
        log.close();
    }

    @Test
    void readInLongSegmentStartsNearItsEntry() throws LogException {
        walHarness = new WalHarness(new LocalDisk(), directory, LogLocation.SEGMENT_BYTES);
        LogSession log = walHarness.create();
        String filler = "f".repeat(1000);
        Entry[] entries = new Entry[1000];
        Arrays.setAll(entries, i -> WalHarness.entry(1, i + 1, i + filler));
        walHarness.write(log, entries);
        for (int from = 1; from <= 1000; from += 7) {
            int to = Math.min(from + 100, 1001);
            assertEquals(Arrays.asList(entries).subList(from - 1, to - 1), log.read(from, to, WalHarness.ALL_BYTES));
        }
        try (LogSession again = walHarness.reopen(log)) {
            for (int from = 1; from <= 1000; from += 7) {
                assertEquals(entries[from - 1], again.read(from, from + 1, 1).getFirst());
            }
        }
    }

    @Test
    void snapshotIsFoundAfterReopening() throws Exception {
        LogSession log = walHarness.createWithTen();
        walHarness.save(log, WalHarness.snapshot(8, 1));
        walHarness.write(log, WalHarness.entries(1, 11, 13));
        try (LogSession again = walHarness.reopen(log)) {
            assertEquals(WalHarness.snapshot(8, 1), again.recovery().snapshot());
            assertEquals(new HardState(1, 2, 9), again.recovery().hardState());
            assertEquals(1, again.recovery().firstIndex());
            assertEquals(12, again.recovery().lastIndex());
            assertEquals(List.of(WalHarness.entries(1, 9, 13)), again.read(9, 13, WalHarness.ALL_BYTES));
        }
    }

    @Test
    void aSnapshotBeyondTheLogReplacesIt() throws Exception {
        LogSession log = walHarness.createWithTen();
        walHarness.save(log, WalHarness.snapshot(1000, 4));
        assertEquals(1000, log.lastIndex());
        assertEquals(1001, log.firstIndex());
        walHarness.write(log, WalHarness.entries(5, 1001, 1003));
        try (LogSession again = walHarness.reopen(log)) {
            assertEquals(WalHarness.snapshot(1000, 4), again.recovery().snapshot());
            assertEquals(new HardState(4, 0, 1000), again.recovery().hardState());
            assertEquals(1001, again.recovery().firstIndex());
            assertEquals(List.of(WalHarness.entries(5, 1001, 1003)), WalHarness.readAll(again));
        }
    }

    @Test
    void aSnapshotThatDisagreesWithTheLogReplacesIt() throws Exception {
        LogSession log = walHarness.create();
        walHarness.write(log, WalHarness.entries(1, 1, 21));
        walHarness.write(log, new HardState(1, 2, 9));
        walHarness.save(log, WalHarness.snapshot(15, 4));
        assertEquals(15, log.lastIndex());
        try (LogSession again = walHarness.reopen(log)) {
            assertEquals(WalHarness.snapshot(15, 4), again.recovery().snapshot());
            assertEquals(15, again.recovery().lastIndex());
            assertEquals(4, again.recovery().lastTerm());
            walHarness.write(again, WalHarness.entries(4, 16, 18));
            assertEquals(List.of(WalHarness.entries(4, 16, 18)), WalHarness.readAll(again));
        }
    }

    @Test
    void damagedSnapshotIsRenamedAndOlderOneUsed() throws Exception {
        LogSession log = walHarness.createWithTen();
        walHarness.save(log, WalHarness.snapshot(4, 1));
        walHarness.save(log, WalHarness.snapshot(8, 1));
        log.close();
        Path newest = walHarness.location.snapshotDirectory().resolve("0000000000000001-0000000000000008.snap");
        byte[] bytes = Files.readAllBytes(newest);
        bytes[bytes.length - 20] ^= 1;
        Files.write(newest, bytes);
        try (LogSession again = walHarness.open()) {
            assertEquals(WalHarness.snapshot(4, 1), again.recovery().snapshot());
        }
        assertTrue(Files.exists(newest.resolveSibling(newest.getFileName() + ".broken")));
        assertFalse(Files.exists(newest));
    }

    @Test
    void diskOperationsAreCounted() throws Exception {
        try (LogSession log = walHarness.create()) {
            double before = RecordedMetrics.of(walHarness.store).get("etcd_disk_wal_write_bytes_total");
            walHarness.write(log, WalHarness.entries(1, 1, 11));
            walHarness.write(log, WalHarness.entries(1, 11, 12));
            walHarness.write(log, new HardState(1, 2, 9));
            walHarness.save(log, WalHarness.snapshot(8, 1));
            Map<String, Double> now = RecordedMetrics.of(walHarness.store);
            assertEquals(4, now.get("etcd_disk_wal_fsync_duration_seconds"));
            assertEquals(1, now.get("etcd_snap_fsync_duration_seconds"));
            assertTrue(now.get("etcd_disk_wal_write_bytes_total") > before + 11);
        }
    }

    @Test
    void snapshotFileWithoutRecordIsIgnored() throws Exception {
        LogSession log = walHarness.createWithTen();
        log.close();
        new SnapshotFiles(walHarness.disk, walHarness.location).write(WalHarness.snapshot(8, 1), walHarness.resources());
        try (LogSession again = walHarness.open()) {
            assertEquals(Snapshot.EMPTY, again.recovery().snapshot());
            assertEquals(10, again.lastIndex());
        }
    }

    /** A member that was told a snapshot, and lost it before it was recorded, may go on by entries and take one of its own that is older. */
    @Test
    void recordedSnapshotOutlivesNewerUnrecordedFiles() throws Exception {
        LogSession log = walHarness.createWithTen();
        SnapshotFiles files = new SnapshotFiles(walHarness.disk, walHarness.location);
        files.write(WalHarness.snapshot(100, 1), walHarness.resources());
        files.write(WalHarness.snapshot(200, 1), walHarness.resources());
        walHarness.save(log, WalHarness.snapshot(8, 1));
        try (LogSession again = walHarness.reopen(log)) {
            assertEquals(WalHarness.snapshot(8, 1), again.recovery().snapshot());
        }
    }

    @Test
    void releaseKeepsNewestAndNeededSegments() throws Exception {
        LogSession log = walHarness.create();
        for (long index = 1; index <= 400; index++) {
            walHarness.write(log, WalHarness.entries(1, index, index + 1));
        }
        int before = walHarness.segments().size();
        log.release(390);
        walHarness.loops.stepUntilIdle();
        assertEquals(before, walHarness.segments().size(), "without a snapshot all are needed");
        walHarness.write(log, new HardState(1, 2, 399));
        for (long index = 100; index <= 300; index += 100) {
            walHarness.save(log, WalHarness.snapshot(index, 1));
        }
        log.release(390);
        walHarness.loops.step();
        List<Path> left = walHarness.segments();
        assertTrue(left.size() < before, left.toString());
        assertTrue(log.firstIndex() > 1 && log.firstIndex() <= 300, "first index " + log.firstIndex());
        assertThrows(LogException.class, () -> log.read(1, 2, 1));
        assertEquals(List.of(WalHarness.entries(1, log.firstIndex(), 401)), WalHarness.readAll(log));
        assertEquals(List.of("0000000000000001-00000000000000c8.snap", "0000000000000001-000000000000012c.snap"),
                names(walHarness.location.snapshotDirectory()));
        try (LogSession again = walHarness.reopen(log)) {
            assertEquals(WalHarness.snapshot(300, 1), again.recovery().snapshot());
            assertEquals(400, again.lastIndex());
            assertEquals(left, walHarness.segments());
        }
    }

    @Test
    void filesAreLockedAndReadableByOwnerOnly() throws IOException {
        LogSession log = walHarness.create();
        assertEquals("rwx------", PosixFilePermissions.toString(Files.getPosixFilePermissions(walHarness.location.walDirectory())));
        assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(walHarness.segment(0, 0))));
        // Readers come and go; a lock of the process would be lost with the first.
        walHarness.write(log, WalHarness.entries(1, 1, 3));
        WalHarness.readAll(log);
        LogException taken = assertThrows(LogException.class, walHarness::open);
        assertTrue(taken.getMessage().contains("another process uses this data directory"), taken.getMessage());
        log.close();
        walHarness.open().close();
    }

    @Test
    void manyAppendsShareOneWriteAndOneSync() throws LogException {
        LogSession log = createInMemory();
        for (long index = 1; index <= 1000; index++) {
            walHarness.queue(log, WalHarness.entries(1, index, index + 1));
        }
        long writes = memory.writes();
        long syncs = memory.syncs();
        walHarness.loops.stepUntilIdle();
        assertEquals(2, memory.writes() - writes, "the batch, and the record of its sync");
        assertEquals(1, memory.syncs() - syncs);
        assertEquals(1000, walHarness.durable().size());
        assertEquals(walHarness.durable().stream().sorted().toList(), walHarness.durable());
        log.close();
    }

    @Test
    void aMovedCommitAloneNeedsNoSync() throws LogException {
        LogSession log = createInMemory();
        walHarness.write(log, WalHarness.entries(1, 1, 5));
        long syncs = memory.syncs();
        List<String> told = new ArrayList<>();
        log.append(new LogAppend(List.of(), Optional.of(new HardState(1, 0, 3)), false, () -> told.add("written")));
        walHarness.loops.stepUntilIdle();
        assertEquals(syncs, memory.syncs());
        assertEquals(List.of("written"), told);
        log.close();
    }

    @Test
    void aFullQueueRefuses() throws LogException {
        LogSession log = walHarness.create();
        LogAppend append = new LogAppend(List.of(), Optional.of(new HardState(1, 0, 0)), false, () -> { });
        for (int i = 0; i < LogWriter.INBOX_MOST; i++) {
            assertTrue(log.append(append));
        }
        assertFalse(log.append(append));
        walHarness.loops.stepUntilIdle();
        assertTrue(log.append(append));
        log.close();
    }

    @Test
    void failedSyncHaltsLogAndRunsNoCallback() throws LogException {
        LogSession log = createInMemory();
        walHarness.write(log, WalHarness.entries(1, 1, 5));
        walHarness.queue(log, WalHarness.entries(1, 5, 6));
        memory.plan(CrashDisk.Fault.FAIL, memory.operations() + 2);
        UncheckedIOException failed = assertThrows(UncheckedIOException.class, walHarness.loops::step);
        assertTrue(failed.getMessage().contains("No space left on device"), failed.getMessage());
        assertTrue(failed.getMessage().contains("0000000000000000-0000000000000000.wal"), failed.getMessage());
        assertEquals(List.of(4L), walHarness.durable());
        assertEquals(4, log.lastIndex());
        assertThrows(LogException.class, () -> log.saveSnapshot(WalHarness.snapshot(3, 1), () -> { }));
        log.close();
        assertEquals(List.of(4L), walHarness.durable());
    }

    @Test
    void aShortWriteIsCompleted() throws LogException {
        LogSession log = createInMemory();
        walHarness.queue(log, WalHarness.entries(1, 1, 50));
        memory.plan(CrashDisk.Fault.SHORT_WRITE, memory.operations() + 1);
        walHarness.loops.stepUntilIdle();
        try (LogSession again = walHarness.reopen(log)) {
            assertEquals(List.of(WalHarness.entries(1, 1, 50)), WalHarness.readAll(again));
        }
    }

    @Test
    void overwritingCommittedEntryHaltsLog() throws LogException {
        LogSession log = walHarness.createWithTen();
        walHarness.queue(log, WalHarness.entries(2, 9, 10));
        assertThrows(IllegalStateException.class, walHarness.loops::step);
        log.close();
    }

    @Test
    void gapBeforeEntryHaltsLog() throws LogException {
        LogSession log = walHarness.create();
        walHarness.write(log, WalHarness.entries(1, 1, 11));
        walHarness.queue(log, WalHarness.entries(1, 12, 13));
        assertThrows(IllegalStateException.class, walHarness.loops::step);
        log.close();
    }

    private LogSession createInMemory() throws LogException {
        walHarness = new WalHarness(memory, directory, LogLocation.SEGMENT_BYTES);
        return walHarness.create();
    }

    private static List<String> names(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(file -> file.getFileName().toString()).sorted().toList();
        }
    }
}
