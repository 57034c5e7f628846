package io.tenon.wal;

import io.tenon.api.consensus.HardState;
import io.tenon.api.consensus.Snapshot;
import io.tenon.spi.log.LogIdentity;
import io.tenon.spi.log.LogLocation;
import io.tenon.spi.log.LogRecovery;
import io.tenon.spi.state.Handover;
import io.tenon.wal.disk.DiskFile;
import io.tenon.wal.disk.WalDisk;
import io.tenon.wal.format.BrokenRecordException;
import io.tenon.wal.format.RecordReader;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.LongStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The state of a log between two sessions, so that the second need not read the files again. The first session has closed them, and all of it is durable.
 * {@link WalRecovery} is for every other opening, and for a log that does not fit the state.
 */
final class LogHandover {
    private static final Logger LOG = LoggerFactory.getLogger(LogHandover.class);
    private static final String MACHINE = "wal";
    private static final int FORMAT = 1;
    private static final int READ_BYTES = (int) OffsetIndex.STRIDE_BYTES;

    private final WalDisk disk;
    private final LogLocation location;
    /** What is open already, to be closed if the log does not fit. */
    private final Deque<Closeable> opened = new ArrayDeque<>();

    /**
     * The content of the value.
     *
     * @param snapshot its index and term; its message is in its file
     * @param end      offset and checksum at the end of the log, and 1 if the file for the next segment is there
     * @param held     sequence and first index of each segment that opening the log needs, oldest first
     * @param unneeded the same of the segments before them
     * @param entries  columns of the {@link OffsetIndex}
     */
    private record Content(LogIdentity identity, HardState state, long[] snapshot, long[] end, long[] held, long[] unneeded, List<long[]> entries) {

        List<Object> toList() {
            return List.of(identity, state, snapshot, end, held, unneeded, entries);
        }

        @SuppressWarnings("unchecked") // The format says so.
        static Content of(Handover handover) {
            List<Object> all = (List<Object>) handover.content();
            return new Content((LogIdentity) all.get(0), (HardState) all.get(1), (long[]) all.get(2), (long[]) all.get(3), (long[]) all.get(4),
                    (long[]) all.get(5), (List<long[]>) all.get(6));
        }
    }

    LogHandover(WalDisk disk, LogLocation location) {
        this.disk = disk;
        this.location = location;
    }

    static Handover write(RecoveredLog log) {
        Snapshot snapshot = log.recovery().snapshot();
        RecoveredLog.Tail tail = log.tail();
        Content content = new Content(log.identity(), log.recovery().hardState(), new long[] {snapshot.index(), snapshot.term()},
                new long[] {tail.offset(), tail.crc(), tail.next().isPresent() ? 1 : 0}, names(log.held().stream().map(Segment.Locked::segment).toList()),
                names(log.unneeded()), log.offsetIndex().columns());
        return new Handover(MACHINE, FORMAT, content.toList());
    }

    private static long[] names(List<Segment> segments) {
        return segments.stream().flatMapToLong(segment -> LongStream.of(segment.sequence(), segment.firstIndex())).toArray();
    }

    private List<Segment> segments(long[] names) {
        List<Segment> segments = new ArrayList<>();
        for (int i = 0; i < names.length; i += 2) {
            segments.add(new Segment(location.walDirectory(), names[i], names[i + 1]));
        }
        return segments;
    }

    /** Opens the log where the last session ended; empty if it is not the log that the session left, or cannot be opened. */
    Optional<RecoveredLog> open(Handover handover) {
        if (!handover.machine().equals(MACHINE) || handover.format() != FORMAT) {
            return Optional.empty();
        }
        try {
            Optional<RecoveredLog> log = open(Content.of(handover));
            if (log.isPresent()) {
                return log;
            }
            LOG.warn("the log in {} has changed since it was handed over, and is read again", location.walDirectory());
        } catch (IOException failed) {
            LOG.warn("the log in {} cannot be taken over, and is read again", location.walDirectory(), failed);
        }
        close();
        return Optional.empty();
    }

    private Optional<RecoveredLog> open(Content content) throws IOException {
        List<Segment> held = segments(content.held());
        List<Segment> unneeded = segments(content.unneeded());
        Map<Long, Segment> bySequence = new HashMap<>();
        unneeded.forEach(segment -> bySequence.put(segment.sequence(), segment));
        held.forEach(segment -> bySequence.put(segment.sequence(), segment));
        OffsetIndex entries = new OffsetIndex(content.entries(), bySequence);
        Segment last = held.getLast();
        List<Segment> found = Segment.in(disk, location.walDirectory());
        if (found.isEmpty() || !found.getLast().equals(last)) {
            return Optional.empty();
        }
        List<Segment.Locked> locked = new ArrayList<>();
        for (Segment segment : held) {
            locked.add(new Segment.Locked(segment, keep(disk.lock(segment.path()))));
        }
        DiskFile file = keep(disk.open(last.path()));
        Optional<Snapshot> snapshot = snapshot(content.snapshot()[0], content.snapshot()[1]);
        if (snapshot.isEmpty() || !endsAt(file, entries.lastPointIn(last), content.end())) {
            return Optional.empty();
        }
        RecoveredLog.Tail tail = new RecoveredLog.Tail(file, content.end()[0], (int) content.end()[1], LogScan.ofHeader(disk, last).keyId(),
                next(last.sequence() + 1, content.end()[2]));
        LogRecovery recovery = new LogRecovery(snapshot.get(), content.state(), entries.firstIndex(), entries.lastIndex(), entries.lastTerm(), 0);
        return Optional.of(new RecoveredLog(content.identity(), recovery, entries, tail, locked, unneeded));
    }

    private <C extends Closeable> C keep(C open) {
        opened.push(open);
        return open;
    }

    private Optional<Snapshot> snapshot(long index, long term) throws IOException {
        return index == 0 ? Optional.of(Snapshot.EMPTY) : new SnapshotFiles(disk, location).load(new SnapshotFiles.SnapshotName(term, index));
    }

    /** Reads the last records, and checks that they end where the last session did. */
    private static boolean endsAt(DiskFile file, Optional<OffsetIndex.Point> from, long[] end) throws IOException {
        RecordReader reader = new RecordReader(file, READ_BYTES);
        from.ifPresentOrElse(point -> reader.startAt(point.offset(), point.crcBefore()), reader::startAtAnchor);
        try {
            boolean more = true;
            while (more) {
                more = reader.next();
            }
        } catch (BrokenRecordException broken) {
            LOG.warn("a record at the end of the log is broken offset={} reason=\"{}\"", broken.offset(), broken.getMessage());
            return false;
        }
        return reader.offset() == end[0] && reader.crcAfter() == (int) end[1];
    }

    private Optional<SegmentPreallocator.Prepared> next(long sequence, long count) throws IOException {
        if (count == 0) {
            return Optional.empty();
        }
        Path path = SegmentPreallocator.path(location, sequence);
        return Optional.of(new SegmentPreallocator.Prepared(path, keep(disk.open(path)), keep(disk.lock(path))));
    }

    private void close() {
        for (Closeable open : opened) {
            try {
                open.close();
            } catch (IOException failed) {
                LOG.warn("cannot close a file of the log in {}", location.walDirectory(), failed);
            }
        }
    }
}
