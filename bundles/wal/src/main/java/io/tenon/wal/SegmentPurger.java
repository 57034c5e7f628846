package io.tenon.wal;

import io.tenon.spi.log.LogLocation;
import io.tenon.wal.disk.WalDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.OptionalInt;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Releases segments: those that a snapshot makes unneeded lose their lock, and all but the newest few of them are removed. Owned by the LOG
 * loop; the removal itself is background work. Oldest first, so that the remaining segments have no gap.
 */
final class SegmentPurger {
    private static final Logger LOG = LoggerFactory.getLogger(SegmentPurger.class);

    private final WalDisk disk;
    private final LogLocation location;
    private final BackgroundExecutor background;
    private final List<Segment.Locked> held;
    private final Deque<Segment> unneeded;

    SegmentPurger(WalDisk disk, LogLocation location, RecoveredLog recovered, BackgroundExecutor background) {
        this.disk = disk;
        this.location = location;
        this.background = background;
        held = new ArrayList<>(recovered.held());
        unneeded = new ArrayDeque<>(recovered.unneeded());
    }

    void hold(Segment.Locked next) {
        held.add(next);
    }

    /**
     * Releases segments that opening at {@code index} would not read.
     *
     * @return true when files were removed, so that entries can no longer be read from them
     */
    boolean release(long index, OffsetIndex offsetIndex) throws IOException {
        unlockBefore(index);
        return removeSurplus(offsetIndex);
    }

    /**
     * Forgets all segments that opening at {@code index} would not read, whatever the retention rule says. The caller has to {@link #deleteBefore delete} them.
     *
     * @return the remaining segments, oldest first
     */
    List<Segment> forgetBefore(long index, OffsetIndex offsetIndex) throws IOException {
        unlockBefore(index);
        unneeded.clear();
        offsetIndex.dropBefore(held.getFirst().segment());
        return held.stream().map(Segment.Locked::segment).toList();
    }

    /** Deletes the segments before one, also those whose removal has failed before, and all copies of torn segments. Durable on return. Thread-safe. */
    static void deleteBefore(WalDisk disk, Segment first) throws IOException {
        Path directory = first.directory();
        for (String name : disk.names(directory)) {
            if (name.endsWith(".wal.broken") || Segment.named(directory, name).filter(segment -> segment.sequence() < first.sequence()).isPresent()) {
                disk.delete(directory.resolve(name));
                LOG.info("segment removed file={}", name);
            }
        }
        disk.syncDirectory(directory);
    }

    private void unlockBefore(long index) throws IOException {
        List<Segment> segments = held.stream().map(Segment.Locked::segment).toList();
        OptionalInt firstNeeded = Segment.firstNeeded(segments, index);
        for (int i = 0; i < firstNeeded.orElse(0); i++) {
            Segment.Locked gone = held.removeFirst();
            gone.lock().close();
            unneeded.add(gone.segment());
        }
    }

    private boolean removeSurplus(OffsetIndex offsetIndex) {
        int keep = location.retention().maxWals();
        List<Segment> surplus = new ArrayList<>();
        while (keep > 0 && unneeded.size() > keep) {
            surplus.add(unneeded.removeFirst());
        }
        if (surplus.isEmpty()) {
            return false;
        }
        offsetIndex.dropBefore(unneeded.getFirst());
        background.execute(() -> delete(surplus));
        return true;
    }

    /** The log continues if files cannot be removed: the next start tries again. */
    private void delete(List<Segment> surplus) {
        try {
            for (Segment segment : surplus) {
                disk.delete(segment.path());
                LOG.info("segment removed file={}", segment.name());
            }
            disk.syncDirectory(location.walDirectory());
        } catch (IOException failed) {
            LOG.warn("surplus segments in {} cannot be removed", location.walDirectory(), failed);
        }
    }

    /** The segments that opening the log needs, oldest first. */
    List<Segment.Locked> held() {
        return List.copyOf(held);
    }

    /** The segments before them that are not removed yet, oldest first. */
    List<Segment> unneeded() {
        return List.copyOf(unneeded);
    }

    void close() throws IOException {
        for (Segment.Locked segment : held) {
            segment.lock().close();
        }
    }
}
