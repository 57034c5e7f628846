package io.tenon.wal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.tenon.spi.log.LogLocation;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class SegmentPreallocatorTest {
    private static final int PORTIONS = 4;
    private static final LogLocation LOCATION = new LogLocation(Path.of("/wal"), Path.of("/snap"), (long) PORTIONS * SegmentPreallocator.PORTION_BYTES, true,
            new LogLocation.Retention(2, 1));

    private final CrashDisk disk = new CrashDisk();
    private final SegmentPreallocator preallocator = new SegmentPreallocator(disk, LOCATION, new WalHarness.DirectExecutor(), Optional.empty());

    /** The syncs that the preparation of a segment takes after a batch of this size. */
    private long syncsAfterBatchOf(long sizeBytes) throws IOException {
        disk.createDirectories(LOCATION.walDirectory());
        long before = disk.syncs();
        preallocator.onSynced(sizeBytes);
        preallocator.prepare(1);
        SegmentPreallocator.Prepared prepared = preallocator.take(1);
        assertEquals(LOCATION.segmentBytes(), prepared.file().size());
        prepared.discard(disk);
        return disk.syncs() - before;
    }

    @Test
    void zerosAreSyncedInPortions() throws IOException {
        assertEquals(PORTIONS, syncsAfterBatchOf(300));
    }

    @Test
    void segmentIsOnlyClaimedWhileBatchesAreLarge() throws IOException {
        assertEquals(1, syncsAfterBatchOf(100_000));
        assertEquals(0, disk.writes());
        assertEquals(PORTIONS, syncsAfterBatchOf(300));
    }
}
