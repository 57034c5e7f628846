package io.tenon.wal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.api.consensus.Entry;
import io.tenon.api.consensus.HardState;
import io.tenon.api.consensus.LogMark;
import io.tenon.api.encryption.Keyring;
import io.tenon.spi.log.InspectedLog;
import io.tenon.spi.log.LogBeginning;
import io.tenon.spi.log.LogException;
import io.tenon.spi.log.LogIdentity;
import io.tenon.spi.log.LogSession;
import io.tenon.wal.disk.LocalDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** Opens logs with changed bytes: a torn end is cut off, anything else is refused with its place. */
@ParameterizedClass
@EnumSource(names = {"PLAIN", "FIRST"})
class DamageTest {
    @TempDir
    Path directory;
    private final Keyring keys;

    DamageTest(LogKey key) {
        keys = key.keyring();
    }

    private WalHarness harness(Path data, long segmentBytes) {
        return new WalHarness(new LocalDisk(), data, segmentBytes).with(keys);
    }

    @Test
    void anEndTornAtAnyByteIsCutOff() throws IOException {
        byte[] whole = Files.readAllBytes(written(1 << 12, 4).segment(0, 0));
        List<Integer> offsets = offsets(whole);
        // A file grows only beyond the size that it was made with.
        WalHarness walHarness = harness(directory, 8);
        int from = offsets.get(offsets.size() - 3);
        for (int torn = from; torn < offsets.getLast(); torn++) {
            byte[] zeros = Arrays.copyOf(Arrays.copyOf(whole, torn), whole.length);
            int kept = wholeRecords(whole, offsets, torn);
            checkTorn(walHarness, zeros, offsets.get(kept), isZero(whole, offsets.get(kept), torn));
            // The end may also be missing: the file was growing when it happened.
            byte[] cut = Arrays.copyOf(whole, torn);
            int keptOfCut = (int) offsets.stream().filter(offset -> offset <= cut.length).count() - 1;
            checkTorn(walHarness, cut, offsets.get(keptOfCut), isZero(whole, offsets.get(keptOfCut), torn));
        }
    }

    @Test
    void endWithMissingSectorsIsCutOff() throws IOException {
        WalHarness walHarness = harness(directory, 1 << 16);
        LogSession log = walHarness.create();
        walHarness.write(log, WalHarness.entries(1, 1, 4));
        int synced = offsets(Files.readAllBytes(walHarness.segment(0, 0))).getLast();
        walHarness.queue(log, WalHarness.entry(1, 4, "x".repeat(700)), WalHarness.entry(1, 5, "y".repeat(900)), WalHarness.entry(1, 6, "z".repeat(40)));
        log.close();
        byte[] whole = Files.readAllBytes(walHarness.segment(0, 0));
        int end = offsets(whole).getLast();
        int firstSector = synced / 512;
        int sectors = end / 512 - firstSector + 1;
        assertTrue(sectors >= 4, "sectors " + sectors);
        for (int lost = 1; lost < 1 << sectors; lost++) {
            byte[] some = whole.clone();
            for (int sector = 0; sector < sectors; sector++) {
                if ((lost >> sector & 1) != 0) {
                    int from = Math.max(synced, (firstSector + sector) * 512);
                    Arrays.fill(some, from, (firstSector + sector + 1) * 512, (byte) 0);
                }
            }
            Files.write(walHarness.segment(0, 0), some);
            forgetLastSync(walHarness);
            try (LogSession again = walHarness.open()) {
                assertTrue(again.lastIndex() >= 3 && again.lastIndex() < 6, "lost " + lost + " last " + again.lastIndex());
                assertEquals(List.of(WalHarness.entries(1, 1, 4)), again.read(1, 4, WalHarness.ALL_BYTES));
            } catch (LogException refused) {
                // The first sector also holds records that were synced; a disk does not lose those, so this may be refused.
                assertTrue((lost & 1) != 0, "lost " + lost + ": " + refused.getMessage());
            }
        }
    }

    /** The log then is as one of Go etcd, or as if its last batches had never been synced. */
    private static void forgetLastSync(WalHarness walHarness) throws IOException {
        Files.deleteIfExists(walHarness.location.walDirectory().resolve(SyncMark.FILE));
    }

    /** A log without a record of its last sync, whose 300 entries each have a batch of their own. */
    private WalHarness writtenByEtcd() throws IOException {
        WalHarness walHarness = written(1 << 16, 300);
        forgetLastSync(walHarness);
        return walHarness;
    }

    @Test
    void zeroedSectorBeforeSyncedRecordsIsRefused() throws IOException {
        WalHarness walHarness = writtenByEtcd();
        byte[] whole = Files.readAllBytes(walHarness.segment(0, 0));
        for (int sector = 512; sector < offsets(whole).getLast() - 1024; sector += 512) {
            byte[] damaged = whole.clone();
            Arrays.fill(damaged, sector, sector + 512, (byte) 0);
            Files.write(walHarness.segment(0, 0), damaged);
            assertRefused(walHarness::open, "(a learner with --learner). Otherwise run \"tenon util recover\"");
            assertEquals(-1, Arrays.mismatch(damaged, Files.readAllBytes(walHarness.segment(0, 0))), "a refused log is not touched");
        }
    }

    @Test
    void logCutBeforeItsLastSyncIsRefused() throws IOException {
        WalHarness walHarness = written(1 << 12, 4);
        byte[] whole = Files.readAllBytes(walHarness.segment(0, 0));
        List<Integer> offsets = offsets(whole);
        int firstEntry = offsets.stream().filter(offset -> isEntry(whole, offset)).findFirst().orElseThrow();
        for (int end = firstEntry; end < offsets.get(offsets.size() - 2); end++) {
            Files.write(walHarness.segment(0, 0), Arrays.copyOf(Arrays.copyOf(whole, end), end % 2 == 0 ? whole.length : end));
            assertRefused(walHarness::open, "is damaged at byte offset");
            assertFalse(DamagedLog.read(walHarness.location.walDirectory(), keys).endIsKnown(), "cut at " + end);
        }
    }

    @Test
    void truncatedSegmentOfEtcdIsRefused() throws IOException {
        WalHarness walHarness = writtenByEtcd();
        byte[] whole = Files.readAllBytes(walHarness.segment(0, 0));
        for (int into : List.of(3, 12, 30)) {
            Files.write(walHarness.segment(0, 0), Arrays.copyOf(whole, offsets(whole).get(101) + into));
            assertRefused(walHarness::open, "so it was truncated");
        }
    }

    @Test
    void removedLastSegmentIsRefused() throws IOException {
        WalHarness walHarness = written(1024, 60);
        Files.delete(walHarness.segments().getLast());
        assertRefused(walHarness::open, "it is the last segment, but the log was synced up to segment");
        assertEquals(60, DamagedLog.read(walHarness.location.walDirectory(), keys).lastKnownIndex());
    }

    @Test
    void inspectionLeavesATornTail() throws IOException {
        WalHarness walHarness = written(1 << 12, 4);
        int end = offsets(Files.readAllBytes(walHarness.segment(0, 0))).getLast();
        poke(walHarness.segment(0, 0), end, 200);
        byte[] torn = Files.readAllBytes(walHarness.segment(0, 0));
        List<String> names = walHarness.disk.names(walHarness.location.walDirectory());
        try (InspectedLog log = walHarness.store.inspect(walHarness.location, walHarness.loops)) {
            assertEquals(1, log.recovery().repaired());
            assertEquals(4, log.read(1, 5, WalHarness.ALL_BYTES).size());
            assertRefused(walHarness::open, "is locked");
        }
        assertEquals(-1, Arrays.mismatch(torn, Files.readAllBytes(walHarness.segment(0, 0))));
        assertEquals(names, walHarness.disk.names(walHarness.location.walDirectory()));
        assertTrue(DamagedLog.read(walHarness.location.walDirectory(), keys).endIsKnown());
        walHarness.open().close();
    }

    @Test
    void entriesReplacedByASnapshotAreNotRescued() throws IOException {
        WalHarness walHarness = harness(directory, 1 << 16);
        try (LogSession log = walHarness.createWithTen()) {
            walHarness.write(log, WalHarness.entries(1, 11, 21));
            walHarness.save(log, WalHarness.snapshot(15, 2));
            walHarness.write(log, WalHarness.entries(2, 16, 18));
        }
        assertEquals(List.of(new DamagedLog.Span(1, 9), new DamagedLog.Span(16, 17)), DamagedLog.read(walHarness.location.walDirectory(), keys).spans());
    }

    /** As an earlier version left it, which took the damage for a torn tail. */
    @Test
    void copyOfACutSegmentIsRead() throws IOException {
        WalHarness walHarness = writtenByEtcd();
        Path segment = walHarness.segment(0, 0);
        byte[] damaged = Files.readAllBytes(segment);
        int gap = offsets(damaged).get(100);
        Arrays.fill(damaged, gap, gap + 512, (byte) 0);
        Files.write(segment.resolveSibling(segment.getFileName() + ".broken"), damaged);
        Files.write(segment, Arrays.copyOf(damaged, gap));
        DamagedLog log = DamagedLog.read(walHarness.location.walDirectory(), keys);
        assertEquals(new LogMark(1, 300), log.last());
        assertEquals(2, log.spans().size());
        assertEquals(Optional.of(WalHarness.entry(1, 300, "value 300")), log.entry(300));

        // A member that went on after the cut has replaced those entries.
        try (LogSession continued = walHarness.open()) {
            walHarness.write(continued, WalHarness.entry(2, continued.lastIndex() + 1, "later"));
        }
        assertEquals(List.of(), DamagedLog.read(walHarness.location.walDirectory(), keys).copies());
    }

    private static void checkTorn(WalHarness walHarness, byte[] bytes, int endOffset, boolean nothingLost) throws IOException {
        Path broken = walHarness.location.walDirectory().resolve("0000000000000000-0000000000000000.wal.broken");
        Files.deleteIfExists(broken);
        for (Path later : walHarness.segments()) {
            Files.delete(later);
        }
        Files.write(walHarness.segment(0, 0), bytes);
        forgetLastSync(walHarness);
        int entries = (int) offsets(bytes).stream().filter(offset -> offset < endOffset && isEntry(bytes, offset)).count();
        try (LogSession log = walHarness.open()) {
            assertEquals(entries, log.lastIndex(), "torn at " + endOffset);
            assertEquals(nothingLost, log.recovery().repaired() == 0);
            assertEquals(nothingLost, !Files.exists(broken));
            walHarness.write(log, WalHarness.entries(9, entries + 1, entries + 3));
        }
        try (LogSession log = walHarness.open()) {
            assertEquals(entries + 2, log.lastIndex());
            assertEquals(9, log.recovery().lastTerm());
            assertEquals(0, log.recovery().repaired());
        }
        if (!nothingLost) {
            byte[] copy = Files.readAllBytes(broken);
            assertEquals(-1, Arrays.mismatch(copy, Arrays.copyOf(bytes, copy.length)));
        }
    }

    @Test
    void aFlippedBitAnywhereIsRefusedWithItsPlace() throws IOException {
        WalHarness walHarness = written(1 << 12, 3);
        // The last byte of all is 3, so that no flip makes it 0: that would be what a torn write looks like.
        refuseEveryFlip(walHarness, walHarness.segment(0, 0), false);
    }

    @Test
    void aFlippedBitInAnEarlierSegmentIsRefusedWithItsPlace() throws IOException {
        WalHarness walHarness = written(512, 30);
        List<Path> segments = walHarness.segments();
        assertTrue(segments.size() >= 3);
        refuseEveryFlip(walHarness, segments.get(1), true);
    }

    private static void refuseEveryFlip(WalHarness walHarness, Path segment, boolean earlier) throws IOException {
        byte[] whole = Files.readAllBytes(segment);
        List<Integer> offsets = offsets(whole);
        for (int record = 0; record < offsets.size() - 1; record++) {
            int offset = offsets.get(record);
            int end = offset + 8 + length(whole, offset);
            for (int bit = offset * 8; bit < end * 8; bit++) {
                // The type is outside the checksum, in etcd's format: 2 and 3 are told apart by what is inside, if at all.
                boolean type = bit / 8 == offset + 9;
                // With a length of 0, the log seems to end there.
                boolean ends = !earlier && (bit / 8 < offset + 8 && isZeroButFor(whole, offset, bit) || record == 0);
                if (!type && !ends) {
                    poke(segment, bit / 8, whole[bit / 8] ^ 1 << bit % 8);
                    refuse(walHarness, segment, offset, bit);
                    poke(segment, bit / 8, whole[bit / 8]);
                }
            }
        }
        walHarness.open().close();
    }

    /** Changes one byte in place; rewriting the file would make the file system sync it each time. */
    private static void poke(Path file, int offset, int value) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            channel.write(ByteBuffer.wrap(new byte[] {(byte) value}), offset);
        }
    }

    private static void refuse(WalHarness walHarness, Path segment, int offset, int bit) throws IOException {
        byte[] before = Files.readAllBytes(segment);
        LogException refused = assertThrows(LogException.class, () -> walHarness.open().close(), "bit " + bit + " of " + segment);
        for (String told : List.of(segment.getFileName().toString(), "byte offset " + offset + ":", "remove this member", "--wal-dir")) {
            assertTrue(refused.getMessage().contains(told), "bit " + bit + " of record at " + offset + ": " + refused.getMessage());
        }
        assertEquals(-1, Arrays.mismatch(before, Files.readAllBytes(segment)), "a refused log is not touched");
    }

    @Test
    void aMissingSegmentIsRefused() throws IOException {
        WalHarness walHarness = written(1024, 60);
        Files.delete(walHarness.segments().get(1));
        assertRefused(walHarness::open, "a segment is missing between");
    }

    @Test
    void aLogThatBeginsLateNeedsItsSnapshot() throws IOException {
        WalHarness walHarness = written(1024, 60);
        Files.delete(walHarness.segments().get(0));
        assertRefused(walHarness::open, "no valid snapshot file");
    }

    @Test
    void segmentsOfTwoMembersAreRefused() throws IOException {
        WalHarness walHarness = written(1024, 60);
        WalHarness other = harness(directory.resolve("other"), 1024);
        LogSession log = other.store.create(other.location, LogBeginning.empty(new LogIdentity(5, 6)), other.loops);
        walHarness.loops.stepUntilIdle();
        log.close();
        Path second = walHarness.segments().get(1);
        // The checksum chain is the first to notice, as it must: the second segment does not continue the first.
        Files.copy(other.segment(0, 0), second, StandardCopyOption.REPLACE_EXISTING);
        assertRefused(walHarness::open, second.getFileName().toString());
    }

    @Test
    void damageAfterOpeningIsReportedByReads() throws IOException {
        WalHarness walHarness = written(1 << 16, 6);
        try (LogSession log = walHarness.open()) {
            byte[] whole = Files.readAllBytes(walHarness.segment(0, 0));
            int offset = offsets(whole).stream().filter(at -> isEntry(whole, at)).toList().get(3);
            whole[offset + 8 + length(whole, offset) - 1] ^= 4;
            Files.write(walHarness.segment(0, 0), whole);
            assertEquals(3, log.read(1, 4, WalHarness.ALL_BYTES).size());
            assertRefused(() -> log.read(4, 5, WalHarness.ALL_BYTES), "byte offset " + offset);
        }
    }

    @Test
    void bytesBehindEndAreClearedAtOpening() throws IOException {
        WalHarness walHarness = written(1 << 16, 2);
        byte[] whole = Files.readAllBytes(walHarness.segment(0, 0));
        int end = offsets(whole).getLast();
        // A whole record that a crash left after a gap; were the gap filled exactly, it would come back to life.
        byte[] stray = Arrays.copyOfRange(whole, 16, 56);
        System.arraycopy(stray, 0, whole, end + 4096, stray.length);
        Files.write(walHarness.segment(0, 0), whole);
        try (LogSession log = walHarness.open()) {
            assertTrue(log.recovery().repaired() > 0);
        }
        byte[] after = Files.readAllBytes(walHarness.segment(0, 0));
        assertTrue(isZero(after, end, after.length));
        assertFalse(isZero(whole, end, whole.length));
    }

    private static void assertRefused(Executable use, String reason) {
        LogException refused = assertThrows(LogException.class, use);
        assertTrue(refused.getMessage().contains(reason), refused.getMessage());
    }

    /** A closed log of entries, each with a state after it. */
    private WalHarness written(long segmentBytes, int count) throws LogException {
        WalHarness walHarness = harness(directory, segmentBytes);
        LogSession log = walHarness.create();
        for (int index = 1; index <= count; index++) {
            Entry entry = index == 1 ? WalHarness.entry(1, 1, "") : WalHarness.entry(1, index, "value " + index);
            walHarness.write(log, entry);
            walHarness.write(log, new HardState(1, 2, index));
        }
        log.close();
        return walHarness;
    }

    /** Where frames begin, and at last where they end. */
    private static List<Integer> offsets(byte[] file) {
        List<Integer> offsets = new ArrayList<>();
        int offset = 0;
        while (offset + 8 <= file.length && header(file, offset) != 0) {
            offsets.add(offset);
            offset += 8 + (length(file, offset) + 7) / 8 * 8;
        }
        offsets.add(offset);
        return offsets;
    }

    private static long header(byte[] file, int offset) {
        return ByteBuffer.wrap(file).order(ByteOrder.LITTLE_ENDIAN).getLong(offset);
    }

    private static int length(byte[] file, int offset) {
        return (int) header(file, offset);
    }

    private static boolean isEntry(byte[] file, int offset) {
        return file[offset + 9] == 2 || file[offset + 9] == 101;
    }

    /** How many records are whole when everything from {@code torn} on is zeros. */
    private static int wholeRecords(byte[] file, List<Integer> offsets, int torn) {
        int whole = 0;
        while (whole + 1 < offsets.size() && isZero(file, torn, Math.max(torn, offsets.get(whole + 1)))) {
            whole++;
        }
        return whole;
    }

    private static boolean isZero(byte[] file, int from, int to) {
        for (int i = from; i < to; i++) {
            if (file[i] != 0) {
                return false;
            }
        }
        return true;
    }

    private static boolean isZeroButFor(byte[] file, int offset, int bit) {
        byte[] header = Arrays.copyOfRange(file, offset, offset + 8);
        header[bit / 8 - offset] ^= (byte) (1 << bit % 8);
        return isZero(header, 0, 8);
    }
}
