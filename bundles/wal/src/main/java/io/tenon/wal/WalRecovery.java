package io.tenon.wal;

import com.google.protobuf.ByteString;
import io.tenon.api.config.Compat;
import io.tenon.api.consensus.Entry;
import io.tenon.api.consensus.Snapshot;
import io.tenon.spi.log.InspectedLog;
import io.tenon.spi.log.LogException;
import io.tenon.spi.log.LogIdentity;
import io.tenon.spi.log.LogLocation;
import io.tenon.spi.log.LogRecovery;
import io.tenon.spi.log.LogSession;
import io.tenon.spi.storage.Bucket;
import io.tenon.spi.storage.EngineSession;
import io.tenon.spi.storage.EngineView;
import io.tenon.wal.disk.DiskFile;
import io.tenon.wal.disk.WalDisk;
import io.tenon.wal.format.StoredSnapshot;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens an existing log in two steps. The constructor finds where to begin and replays the records from there, without changing a file. {@link #open}
 * repairs the end.
 */
final class WalRecovery implements InspectedLog {
    private static final Logger LOG = LoggerFactory.getLogger(WalRecovery.class);
    private static final int COPY_BYTES = 1 << 20;
    private static final byte[] STORAGE_VERSION = "storageVersion".getBytes(StandardCharsets.US_ASCII);

    private final WalDisk disk;
    private final LogLocation location;
    private final Function<RecoveredLog, LogSession> sessions;
    private final SnapshotFiles snapshots;
    private final List<Segment> segments;
    private final List<Segment.Locked> held = new ArrayList<>();
    private final List<SnapshotFiles.SnapshotName> damagedSnapshots = new ArrayList<>();
    private final Beginning beginning;
    private final OffsetIndex offsetIndex;
    private final LogIdentity identity;
    /** The log begins with a snapshot of which it has only the record. */
    private final boolean lacksSnapshotFile;
    private boolean storeNeedsSnapshotFile = true;

    /** Where reading begins, and the result of reading from there. */
    private record Beginning(Snapshot snapshot, int place, LogScan scan) {
    }

    /** @param sessions makes the session for the repaired log */
    WalRecovery(WalDisk disk, LogLocation location, Function<RecoveredLog, LogSession> sessions) throws LogException {
        this.disk = disk;
        this.location = location;
        this.sessions = sessions;
        snapshots = new SnapshotFiles(disk, location);
        segments = Segment.in(disk, location.walDirectory());
        if (segments.isEmpty()) {
            throw new LogException("there is no log in " + location.walDirectory() + "; give --wal-dir if it is elsewhere, or run "
                    + "\"tenon util recover\" (docs/recovery.md)");
        }
        try {
            // A process that uses the log holds the lock of its last segment: take it before reading or repairing anything.
            held.add(new Segment.Locked(segments.getLast(), disk.lock(segments.getLast().path())));
            Optional<Beginning> ofFile = findBeginning();
            Optional<Beginning> ofRecord = ofFile.filter(WalRecovery::hasAllLaterEntries).isPresent() ? Optional.empty() : newestRecord(ofFile);
            lacksSnapshotFile = ofRecord.isPresent();
            beginning = ofRecord.or(() -> ofFile).orElseThrow(() -> noSnapshotFile("it begins at entry " + segments.getFirst().firstIndex()));
            identity = beginning.scan().identity(segments.getLast());
            requireSyncedRecords();
            offsetIndex = replay(beginning.snapshot(), beginning.scan());
            for (String keyId : beginning.scan().keyIds()) {
                location.keys().find(keyId);
            }
        } catch (IOException | RuntimeException failed) {
            throw failure(failed);
        }
    }

    private LogException failure(Exception cause) {
        close();
        return cause instanceof IOException io ? LogErrors.io("open the log at", segments.getLast().path(), io)
                : new LogException(LogErrors.unusable(location.walDirectory(), cause.getMessage()).getMessage(), cause);
    }

    /** A member that has lost records which it acknowledged must not vote or be counted again: its votes could elect a leader that lacks them. */
    private void requireSyncedRecords() throws IOException {
        Optional<SyncMark> mark = SyncMark.read(disk, location.walDirectory()).filter(found -> found.identity().equals(identity));
        if (mark.isPresent() && mark.get().isBeyond(segments.getLast(), beginning.scan().endOffset())) {
            throw LogErrors.lostSyncedRecords(segments.getLast(), beginning.scan().endOffset(), mark.get());
        }
        // A segment has its full size before it is written, unless Go etcd has cut it in a repair, of which it keeps a copy.
        Segment last = segments.getLast();
        if (mark.isEmpty() && beginning.scan().endsInRecord() && sizeOf(last) < location.segmentBytes()
                && !disk.names(location.walDirectory()).contains(last.name() + ".broken")) {
            throw LogErrors.at(last.path(), beginning.scan().endOffset(), "the file ends inside a record, and is shorter than a segment is made, so it was "
                    + "truncated");
        }
    }

    private long sizeOf(Segment segment) throws IOException {
        try (DiskFile file = disk.openForReading(segment.path())) {
            return file.size();
        }
    }

    @Override
    public LogIdentity identity() {
        return identity;
    }

    @Override
    public LogRecovery recovery() {
        return new LogRecovery(beginning.snapshot(), beginning.scan().hardState(), offsetIndex.firstIndex(), offsetIndex.lastIndex(), offsetIndex.lastTerm(),
                beginning.scan().lostBytes());
    }

    @Override
    public boolean beginsWithRestore() {
        return beginning.scan().hasRestoredSnapshot();
    }

    @Override
    public List<Entry> read(long fromIndex, long toIndexExclusive, long maxBytes) throws LogException {
        return new LogReader(disk, location.keys(), offsetIndex.view(), maxBytes).read(fromIndex, toIndexExclusive);
    }

    /**
     * Up to etcd 3.6 the file has the only copy of the v2 store, so a missing one is damage. A member of etcd 3.8 writes no such files, and its store has
     * the version 3.7 until its cluster is upgraded.
     */
    @Override
    public void requireSnapshotFile(EngineSession store) throws LogException {
        if (lacksSnapshotFile) {
            try (EngineView view = store.view()) {
                storeNeedsSnapshotFile = view.get(Bucket.META, STORAGE_VERSION).flatMap(text -> Compat.ofCluster(new String(text, StandardCharsets.UTF_8)))
                        .filter(version -> version.atLeast(Compat.V3_7)).isEmpty();
            }
        }
        refuseLostSnapshotFile();
    }

    private void refuseLostSnapshotFile() throws LogException {
        if (lacksSnapshotFile && storeNeedsSnapshotFile) {
            throw noSnapshotFile("it needs the snapshot at entry " + beginning.snapshot().index());
        }
    }

    private LogException noSnapshotFile(String need) {
        return LogErrors.unusable(location.walDirectory(), need + ", and no valid snapshot file in " + location.snapshotDirectory() + " belongs to it");
    }

    @Override
    public LogSession open() throws LogException {
        try {
            refuseLostSnapshotFile();
        } catch (LogException refused) {
            close();
            throw refused;
        }
        try {
            return sessions.apply(repair());
        } catch (IOException | RuntimeException failed) {
            throw failure(failed);
        }
    }

    /** The result takes over the locks. */
    private RecoveredLog repair() throws IOException {
        // The file names may only have been in memory, and a file's content is lost with its name.
        disk.syncDirectory(location.walDirectory());
        syncAbove();
        removeLeftovers();
        for (SnapshotFiles.SnapshotName damaged : damagedSnapshots) {
            snapshots.setAside(damaged);
        }
        if (lacksSnapshotFile) {
            // The log then opens without its store, as after an update of this bundle, and also after a downgrade of the store.
            snapshots.writeUncounted(beginning.snapshot());
        }
        for (Segment segment : segments.subList(beginning.place(), segments.size() - 1).reversed()) {
            held.addFirst(new Segment.Locked(segment, disk.lock(segment.path())));
        }
        RecoveredLog.Tail tail = prepareTail(beginning.scan());
        LogRecovery recovery = recovery();
        LOG.info("log opened member={} snapshot={} term={} commit={} first={} last={} segments={}", Long.toHexString(identity.memberId()),
                recovery.snapshot().index(), recovery.hardState().term(), recovery.hardState().commit(), recovery.firstIndex(),
                recovery.lastIndex(), segments.size());
        RecoveredLog recovered = new RecoveredLog(identity, recovery, offsetIndex, tail, List.copyOf(held), segments.subList(0, beginning.place()));
        held.clear();
        return recovered;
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
     * short, or one beyond the commit; older ones are tried then. Empty if there is no such file, and the first segment was removed.
     */
    private Optional<Beginning> findBeginning() throws IOException {
        Optional<Beginning> scanned = Optional.empty();
        for (SnapshotFiles.SnapshotName name : snapshots.names()) {
            OptionalInt place = Segment.firstNeeded(segments, name.index());
            Optional<StoredSnapshot> stored = place.isPresent() ? snapshots.read(name) : Optional.empty();
            if (stored.isPresent()) {
                scanned = Optional.of(scan(stored.get().withoutData(), place.getAsInt(), scanned));
                if (!scanned.get().scan().confirms(name.index(), name.term())) {
                    LOG.warn("snapshot file ignored, the log has not committed it file={}", name);
                    continue;
                }
                Optional<Snapshot> snapshot = stored.get().open(location.keys());
                if (snapshot.isPresent()) {
                    return Optional.of(new Beginning(snapshot.get(), place.getAsInt(), scanned.get().scan()));
                }
            }
            if (place.isPresent()) {
                damagedSnapshots.add(name);
            }
        }
        if (segments.getFirst().firstIndex() != 0) {
            return Optional.empty();
        }
        Beginning first = scan(Snapshot.EMPTY, 0, scanned);
        if (!first.scan().confirms(0, 0)) {
            throw LogErrors.unusable(location.walDirectory(), "snapshot not found: no snapshot record at 0");
        }
        return Optional.of(first);
    }

    /** False after a gap, as a later snapshot from a leader leaves it. Any other gap is damage, which the replay reports. */
    private static boolean hasAllLaterEntries(Beginning from) {
        OffsetIndex entries = new OffsetIndex();
        for (LogScan.ScannedRecord found : from.scan().found()) {
            switch (found) {
                case LogScan.ScannedRecord.SnapshotMark mark -> replay(mark, from.scan(), entries);
                case LogScan.ScannedRecord.Run run -> append(run, entries);
            }
        }
        return entries.firstIndex() <= from.snapshot().index() + 1;
    }

    /** The newest snapshot record as the beginning, if it is newer than the one that was tried. */
    private Optional<Beginning> newestRecord(Optional<Beginning> tried) throws LogException {
        Beginning scanned = tried.isPresent() ? tried.get() : scan(Snapshot.EMPTY, 0, Optional.empty());
        for (LogScan.ScannedRecord.SnapshotMark mark : scanned.scan().committedSnapshots().reversed()) {
            OptionalInt place = Segment.firstNeeded(segments, mark.index());
            if (mark.index() > scanned.snapshot().index() && place.isPresent() && !mark.confState().voters().isEmpty()) {
                return Optional.of(scan(new Snapshot(mark.index(), mark.term(), mark.confState(), ByteString.EMPTY), place.getAsInt(), Optional.of(scanned)));
            }
        }
        return Optional.empty();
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
                case LogScan.ScannedRecord.SnapshotMark mark -> replay(mark, scan, offsetIndex);
                case LogScan.ScannedRecord.Run run -> replay(run, snapshot, offsetIndex);
            }
        }
        if (offsetIndex.lastIndex() < snapshot.index() || offsetIndex.firstIndex() > snapshot.index() + 1 || offsetIndex.lastIndex() < commit) {
            throw LogErrors.unusable(location.walDirectory(), "snapshot %d and commit %d do not fit its entries %d to %d".formatted(snapshot.index(), commit,
                    offsetIndex.firstIndex(), offsetIndex.lastIndex()));
        }
        return offsetIndex;
    }

    private static void replay(LogScan.ScannedRecord.SnapshotMark mark, LogScan scan, OffsetIndex offsetIndex) {
        if (mark.index() <= scan.hardState().commit()) {
            offsetIndex.snapshot(mark.index(), mark.term());
        }
    }

    /** Before the snapshot's entry the log may have gaps, where older snapshots came from a leader or segments before were released. */
    private static void replay(LogScan.ScannedRecord.Run run, Snapshot snapshot, OffsetIndex offsetIndex) throws LogException {
        OffsetIndex.Point point = run.point();
        if (!follows(point, offsetIndex) && point.index() > snapshot.index() + 1) {
            throw LogErrors.at(point.segment().path(), point.offset(), "entry " + point.index() + " comes after entry "
                    + offsetIndex.lastIndex());
        }
        append(run, offsetIndex);
    }

    private static void append(LogScan.ScannedRecord.Run run, OffsetIndex offsetIndex) {
        if (!follows(run.point(), offsetIndex)) {
            offsetIndex.restart(run.point().index() - 1, OffsetIndex.UNKNOWN_TERM);
        }
        offsetIndex.appendRun(run.point(), run.lastIndex(), run.term());
    }

    private static boolean follows(OffsetIndex.Point point, OffsetIndex offsetIndex) {
        return point.index() <= offsetIndex.lastIndex() + 1 && point.index() >= offsetIndex.firstIndex();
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
            try (SyncMark.Writer mark = new SyncMark.Writer(disk, location.walDirectory(), identity)) {
                mark.write(segments.getLast(), scan.endOffset(), offsetIndex.lastIndex());
            }
            return new RecoveredLog.Tail(file, scan.endOffset(), scan.crc(), scan.keyId(), Optional.empty());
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

    @Override
    public void close() {
        for (Segment.Locked segment : held) {
            try {
                segment.lock().close();
            } catch (IOException failed) {
                LOG.warn("cannot release the lock of {}", segment.segment().path(), failed);
            }
        }
        held.clear();
    }
}
