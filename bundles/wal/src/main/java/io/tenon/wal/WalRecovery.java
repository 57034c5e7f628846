package io.tenon.wal;

import io.tenon.api.consensus.Snapshot;
import io.tenon.spi.log.LogException;
import io.tenon.spi.log.LogIdentity;
import io.tenon.spi.log.LogLocation;
import io.tenon.spi.log.LogRecovery;
import io.tenon.wal.disk.DiskFile;
import io.tenon.wal.disk.WalDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Opens an existing log: finds where to begin, replays the records from there, repairs the end. */
final class WalRecovery {
    private static final Logger LOG = LoggerFactory.getLogger(WalRecovery.class);
    private static final int COPY_BYTES = 1 << 20;

    private final WalDisk disk;
    private final LogLocation location;
    private final SnapshotFiles snapshots;
    private final List<Segment> segments;
    private final List<Segment.Locked> held = new ArrayList<>();

    /** Where reading begins, and the result of reading from there. */
    private record Beginning(Snapshot snapshot, int place, LogScan scan) {
    }

    WalRecovery(WalDisk disk, LogLocation location) throws LogException {
        this.disk = disk;
        this.location = location;
        snapshots = new SnapshotFiles(disk, location.snapshotDirectory());
        segments = Segment.in(disk, location.walDirectory());
        if (segments.isEmpty()) {
            throw new LogException("there is no log in " + location.walDirectory());
        }
    }

    RecoveredLog run() throws LogException {
        Path last = segments.getLast().path();
        try {
            // A process that uses the log holds the lock of its last segment: take it before reading or repairing anything.
            held.add(new Segment.Locked(segments.getLast(), disk.lock(last)));
            return recover();
        } catch (IOException | RuntimeException failed) {
            release();
            throw failed instanceof IOException io ? LogErrors.io("open the log at", last, io)
                    : new LogException("the log in " + location.walDirectory() + " cannot be used: " + failed.getMessage(), failed);
        }
    }

    private RecoveredLog recover() throws IOException {
        // The file names may only have been in memory, and a file's content is lost with its name.
        disk.syncDirectory(location.walDirectory());
        syncAbove();
        removeLeftovers();
        Beginning beginning = findBeginning();
        LogScan scan = beginning.scan();
        OffsetIndex offsetIndex = replay(beginning.snapshot(), scan);
        LogIdentity identity = scan.identity(segments.getLast());
        for (Segment segment : segments.subList(beginning.place(), segments.size() - 1).reversed()) {
            held.addFirst(new Segment.Locked(segment, disk.lock(segment.path())));
        }
        RecoveredLog.Tail tail = prepareTail(scan);
        LogRecovery recovery = new LogRecovery(beginning.snapshot(), scan.hardState(), offsetIndex.firstIndex(), offsetIndex.lastIndex(),
                offsetIndex.lastTerm(), scan.lostBytes());
        LOG.info("log opened member={} snapshot={} term={} commit={} first={} last={} segments={}", Long.toHexString(identity.memberId()),
                recovery.snapshot().index(), recovery.hardState().term(), recovery.hardState().commit(), recovery.firstIndex(),
                recovery.lastIndex(), segments.size());
        return new RecoveredLog(identity, recovery, offsetIndex, tail, held, new ArrayList<>(segments.subList(0, beginning.place())));
    }

    /** The folder above may be on another file system, one that cannot sync folders. */
    private void syncAbove() {
        Path above = location.walDirectory().toAbsolutePath().getParent();
        try {
            disk.syncDirectory(above);
        } catch (IOException refused) {
            LOG.info("names in {} are not synced: {}", above, refused.getMessage());
        }
    }

    private void removeLeftovers() throws IOException {
        snapshots.prepare();
        for (String name : disk.names(location.walDirectory())) {
            if (name.equals("0.tmp") || name.equals("1.tmp")) {
                disk.delete(location.walDirectory().resolve(name));
            }
        }
    }

    /**
     * The newest snapshot file that the log confirms, else the log's own beginning. A file without a record is one whose saving was cut
     * short, or one beyond the commit; older ones are tried then.
     */
    private Beginning findBeginning() throws IOException {
        Optional<Beginning> scanned = Optional.empty();
        for (SnapshotFiles.SnapshotName name : snapshots.names()) {
            OptionalInt place = Segment.firstNeeded(segments, name.index());
            Optional<Snapshot> snapshot = place.isPresent() ? snapshots.load(name) : Optional.empty();
            if (snapshot.isPresent()) {
                Beginning beginning = scan(snapshot.get(), place.getAsInt(), scanned);
                if (beginning.scan().confirms(name.index(), name.term())) {
                    return beginning;
                }
                scanned = Optional.of(beginning);
                LOG.warn("snapshot file ignored, the log has not committed it file={}", name);
            }
        }
        if (segments.getFirst().firstIndex() != 0) {
            throw LogErrors.unusable(location.walDirectory(), "it begins at entry " + segments.getFirst().firstIndex()
                    + ", and no valid snapshot file in "
                    + location.snapshotDirectory() + " belongs to it");
        }
        Beginning beginning = scan(Snapshot.EMPTY, 0, scanned);
        if (!beginning.scan().confirms(0, 0)) {
            throw LogErrors.unusable(location.walDirectory(), "snapshot not found: no snapshot record at 0");
        }
        return beginning;
    }

    private Beginning scan(Snapshot snapshot, int place, Optional<Beginning> scanned) throws LogException {
        if (scanned.isPresent() && scanned.get().place() == place) {
            return new Beginning(snapshot, place, scanned.get().scan());
        }
        List<Segment> needed = segments.subList(place, segments.size());
        Segment.requireContiguous(needed);
        return new Beginning(snapshot, place, LogScan.of(disk, needed));
    }

    private OffsetIndex replay(Snapshot snapshot, LogScan scan) throws LogException {
        OffsetIndex offsetIndex = new OffsetIndex();
        long commit = scan.hardState().commit();
        for (LogScan.ScannedRecord scannedRecord : scan.found()) {
            switch (scannedRecord) {
                case LogScan.ScannedRecord.SnapshotMark mark -> {
                    if (mark.index() <= commit) {
                        offsetIndex.snapshot(mark.index(), mark.term());
                    }
                }
                case LogScan.ScannedRecord.Run run -> replay(run, snapshot, offsetIndex);
            }
        }
        if (offsetIndex.lastIndex() < snapshot.index() || offsetIndex.firstIndex() > snapshot.index() + 1 || offsetIndex.lastIndex() < commit) {
            throw LogErrors.unusable(location.walDirectory(), "snapshot %d and commit %d do not fit its entries %d to %d".formatted(snapshot.index(), commit,
                    offsetIndex.firstIndex(), offsetIndex.lastIndex()));
        }
        return offsetIndex;
    }

    /** Before the snapshot's entry the log may have gaps, where older snapshots came from a leader or segments before were released. */
    private static void replay(LogScan.ScannedRecord.Run run, Snapshot snapshot, OffsetIndex offsetIndex) throws LogException {
        OffsetIndex.Point point = run.point();
        boolean follows = point.index() <= offsetIndex.lastIndex() + 1 && point.index() >= offsetIndex.firstIndex();
        if (!follows && point.index() > snapshot.index() + 1) {
            throw LogErrors.at(point.segment().path(), point.offset(), "entry " + point.index() + " comes after entry "
                    + offsetIndex.lastIndex());
        }
        if (!follows) {
            offsetIndex.restart(point.index() - 1, OffsetIndex.UNKNOWN_TERM);
        }
        offsetIndex.appendRun(point, run.lastIndex(), run.term());
    }

    /** Makes the last segment ready for appending: whole records, then zeros. */
    private RecoveredLog.Tail prepareTail(LogScan scan) throws IOException {
        Path last = segments.getLast().path();
        DiskFile file = disk.open(last);
        try {
            if (scan.lostBytes() > 0) {
                keepCopy(file, scan.endOffset() + scan.lostBytes());
                LOG.warn("torn tail cut off file={} offset={} bytes={}; a copy is kept as *.broken", last, scan.endOffset(), scan.lostBytes());
            }
            // Cut and grow the file, so that only zeros follow: old bytes there would be read as records once the zeros before them are gone.
            file.truncate(scan.endOffset());
            file.reserve(location.segmentBytes());
            // The records may only have been in the page cache, and they are reported as durable from now on. After a failed sync, Linux takes the
            // pages for saved: no later sync saves them unless they are written again.
            copy(file, file, scan.endOffset());
            file.sync();
            return new RecoveredLog.Tail(file, scan.endOffset(), scan.crc(), Optional.empty());
        } catch (IOException failed) {
            file.close();
            throw failed;
        }
    }

    private void keepCopy(DiskFile file, long bytes) throws IOException {
        try (DiskFile copy = disk.create(location.walDirectory().resolve(segments.getLast().name() + ".broken"))) {
            copy(file, copy, bytes);
            copy.sync();
        }
        disk.syncDirectory(location.walDirectory());
    }

    private static void copy(DiskFile from, DiskFile to, long bytes) throws IOException {
        ByteBuffer chunk = ByteBuffer.allocateDirect((int) Math.min(COPY_BYTES, bytes));
        for (long at = 0; at < bytes; at += chunk.limit()) {
            chunk.clear().limit((int) Math.min(chunk.capacity(), bytes - at));
            from.readFully(chunk, at);
            to.writeFully(chunk.flip(), at);
        }
    }

    private void release() {
        for (Segment.Locked segment : held) {
            try {
                segment.lock().close();
            } catch (IOException failed) {
                LOG.warn("cannot release the lock of {}", segment.segment().path(), failed);
            }
        }
    }
}
