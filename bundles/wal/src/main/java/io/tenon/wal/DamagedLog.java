package io.tenon.wal;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.tenon.api.consensus.Entry;
import io.tenon.api.consensus.HardState;
import io.tenon.api.consensus.Snapshot;
import io.tenon.wal.disk.DiskFile;
import io.tenon.wal.disk.LocalDisk;
import io.tenon.wal.disk.WalDisk;
import io.tenon.wal.format.BrokenRecordException;
import io.tenon.wal.format.EntryFields;
import io.tenon.wal.format.Frame;
import io.tenon.wal.format.MalformedRecordException;
import io.tenon.wal.format.RecordReader;
import io.tenon.wal.format.RecordType;
import io.tenon.wal.format.TornTail;
import io.tenon.wire.walpb.Record;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The entries that can be read of a log that cannot be opened. Behind a damaged record, reading goes on at the next one whose checksum follows from the record
 * before it. Changes nothing. Needs memory for a segment where it is damaged, else for a few numbers.
 */
public final class DamagedLog {
    private static final int FRAME_STEP_BYTES = 8;
    /** Tags of a record's first two fields, which every record has. */
    private static final int TYPE_TAG = 0x08;
    private static final int CRC_TAG = 0x10;
    private static final int SMALLEST_RECORD_BYTES = 4;

    private final WalDisk disk = new LocalDisk();
    private final List<Segment> segments;
    private final List<Run> runs = new ArrayList<>();
    private final List<String> damage = new ArrayList<>();
    private final EntryFields fields = new EntryFields();
    private HardState hardState = HardState.EMPTY;
    private long firstSnapshot;
    private boolean endIsKnown;
    /** Of the last entry that was read. */
    private long term;
    /** Entries may be lost behind the last one that was read. */
    private boolean hasGap;
    private Optional<Run> current = Optional.empty();

    /**
     * Entries that follow one another in a segment. Overwritten ones behind them are cut off.
     *
     * @param follows false if entries may be lost that replaced some of those before this run
     */
    private record Run(OffsetIndex.Point start, long last, boolean follows) {

        long first() {
            return start.index();
        }
    }

    /** Entries {@code [first, last]} without a gap. */
    public record Span(long first, long last) {
    }

    /** Receives entries in order. */
    @FunctionalInterface
    public interface Entries {
        void entry(Entry entry) throws IOException;
    }

    private DamagedLog(Path directory) throws IOException {
        segments = Segment.in(disk, directory);
    }

    /** Reads all segments of a folder, which may be missing. */
    public static DamagedLog read(Path directory) throws IOException {
        DamagedLog log = new DamagedLog(directory);
        long next = log.segments.isEmpty() ? 0 : log.segments.getFirst().sequence();
        for (Segment segment : log.segments) {
            if (segment.sequence() != next) {
                log.hasGap = true;
                log.damage.add("a segment is missing before " + segment.name());
            }
            next = segment.sequence() + 1;
            try {
                log.read(segment);
            } catch (IOException unreadable) {
                // Such as a disk that cannot read a sector.
                log.endRun();
                log.hasGap = true;
                log.endIsKnown = false;
                log.damage.add(segment.path().getFileName() + " cannot be read to its end: " + unreadable.getMessage());
            }
        }
        return log;
    }

    /** Takes the log for this process, so that no node starts on it. Empty if there is no log, or it cannot be written anyway. */
    public Optional<Closeable> lock() throws IOException {
        return segments.isEmpty() || !Files.isWritable(segments.getLast().path()) ? Optional.empty() : Optional.of(disk.lock(segments.getLast().path()));
    }

    /**
     * The entries that can be read, ascending; a gap between two spans is missing. Where there is none, the last entries before may have been replaced by
     * others, which are lost.
     */
    public List<Span> spans() {
        List<Span> spans = new ArrayList<>();
        for (Run run : runs) {
            if (!spans.isEmpty() && run.follows && spans.getLast().last + 1 == run.first()) {
                spans.add(new Span(spans.removeLast().first, run.last));
            } else {
                spans.add(new Span(run.first(), run.last));
            }
        }
        return spans;
    }

    /** The last entry that is known to be committed; later ones may be, too. */
    public long commit() {
        return hardState.commit();
    }

    /** The entry of the first snapshot; 0 if there was none. */
    public long firstSnapshot() {
        return firstSnapshot;
    }

    /** The newest valid snapshot in a folder of snapshot files. */
    public static Optional<Snapshot> newestSnapshot(Path directory) throws IOException {
        WalDisk disk = new LocalDisk();
        for (String name : disk.names(directory).reversed()) {
            Optional<Snapshot> snapshot = name.endsWith(".snap") ? SnapshotFiles.decode(ByteString.copyFrom(Files.readAllBytes(directory.resolve(name))))
                    : Optional.empty();
            if (snapshot.isPresent()) {
                return snapshot;
            }
        }
        return Optional.empty();
    }

    /** One line for each place that cannot be read. */
    public List<String> damage() {
        return List.copyOf(damage);
    }

    /** False if entries may have followed the last one: there is no log, or what follows cannot be read. A write that a crash cut short does not count. */
    public boolean endIsKnown() {
        return endIsKnown;
    }

    /** Reads entries {@code [first, last]}, all of which are in one span. */
    public void forEach(long first, long last, Entries entries) throws IOException {
        for (Run run : runs) {
            if (run.last >= first && run.first() <= last) {
                readRun(run, first, Math.min(last, run.last), entries);
            }
        }
    }

    private void readRun(Run run, long first, long last, Entries entries) throws IOException {
        try (DiskFile file = disk.openForReading(run.start.segment().path())) {
            RecordReader reader = new RecordReader(file, RecordReader.SCAN_BYTES);
            reader.startAt(run.start.offset(), run.start.crcBefore());
            for (long index = run.first(); index <= last;) {
                if (!reader.next()) {
                    throw LogErrors.at(run.start.segment().path(), reader.offset(), "changed while it was read");
                }
                if (reader.type() == RecordType.ENTRY) {
                    fields.reset(reader);
                    if (index >= first) {
                        entries.entry(fields.entry());
                    }
                    index++;
                }
            }
        } catch (BrokenRecordException | MalformedRecordException changed) {
            throw new IOException(run.start.segment().path() + " changed while it was read: " + changed.getMessage(), changed);
        }
    }

    private void read(Segment segment) throws IOException {
        boolean last = segment == segments.getLast();
        try (DiskFile file = disk.openForReading(segment.path())) {
            RecordReader reader = new RecordReader(file, RecordReader.SCAN_BYTES);
            TornTail tail = new TornTail(file);
            reader.startAtAnchor();
            boolean more = true;
            while (more) {
                Optional<BrokenRecordException> broken = readRecords(reader, segment);
                endRun();
                long at = broken.map(BrokenRecordException::offset).orElse(reader.offset());
                boolean complete = broken.isEmpty() && tail.endOfData(at) == at;
                more = !complete && continueBehind(reader, file, at);
                boolean torn = last && !more && (broken.isEmpty() || tail.explains(broken.get()));
                hasGap |= !complete && !torn;
                endIsKnown = !hasGap;
                if (!complete && !torn) {
                    damage.add(segment.path().getFileName() + " is damaged at byte " + at + (more ? "" : ", and nothing behind that can be read")
                            + broken.map(reason -> ": " + reason.getMessage()).orElse(""));
                }
            }
        }
    }

    /** Reads up to the end of the data, or to a broken record. */
    private Optional<BrokenRecordException> readRecords(RecordReader reader, Segment segment) throws IOException {
        try {
            while (reader.next()) {
                try {
                    take(reader, segment);
                } catch (MalformedRecordException malformed) {
                    endRun();
                    hasGap = true;
                    damage.add(segment.path().getFileName() + " has an invalid record at byte " + reader.offset() + ": " + malformed.getMessage());
                }
            }
            return Optional.empty();
        } catch (BrokenRecordException broken) {
            return Optional.of(broken);
        }
    }

    private void take(RecordReader reader, Segment segment) throws MalformedRecordException {
        if (reader.type() == RecordType.STATE) {
            hardState = fields.state(reader);
        } else if (reader.type() == RecordType.SNAPSHOT && firstSnapshot == 0) {
            firstSnapshot = snapshotIndex(reader);
        } else if (reader.type() == RecordType.ENTRY) {
            fields.reset(reader);
            long index = fields.index();
            if (current.isEmpty() || index != current.get().last + 1) {
                endRun();
                OffsetIndex.Point start = new OffsetIndex.Point(index, segment, reader.offset(), reader.crcBefore());
                current = Optional.of(new Run(start, index, !hasGap || isOfSameLeader()));
            } else {
                current = Optional.of(new Run(current.get().start, index, current.get().follows));
            }
            term = fields.term();
            hasGap = false;
        }
    }

    /**
     * Whether the entry is a later one of the same term as the last before a gap. Then none of those before was replaced: a leader never replaces its own
     * entries, and logs with the same entry are the same up to it (Log Matching, section 3.5 of the Raft thesis).
     */
    private boolean isOfSameLeader() {
        return !runs.isEmpty() && fields.term() == term && fields.index() > runs.getLast().last;
    }

    private static long snapshotIndex(RecordReader reader) throws MalformedRecordException {
        try {
            return io.tenon.wire.walpb.Snapshot.parseFrom(reader.buffer().slice(reader.dataStart(), reader.dataEnd() - reader.dataStart())).getIndex();
        } catch (InvalidProtocolBufferException malformed) {
            throw new MalformedRecordException("a snapshot record that does not parse: " + malformed.getMessage());
        }
    }

    /** An entry replaces the one at its index and all after it. */
    private void endRun() {
        if (current.isEmpty()) {
            return;
        }
        Run run = current.get();
        boolean follows = run.follows;
        while (!runs.isEmpty() && runs.getLast().first() >= run.first()) {
            follows &= runs.removeLast().follows;
        }
        if (!runs.isEmpty() && runs.getLast().last >= run.first()) {
            Run before = runs.removeLast();
            runs.add(new Run(before.start, run.first() - 1, before.follows));
        }
        runs.add(new Run(run.start, run.last, follows));
        current = Optional.empty();
    }

    /** Sets the reader to the next record that can be checked. False if there is none. */
    private boolean continueBehind(RecordReader reader, DiskFile file, long broken) throws IOException {
        ByteBuffer rest = ByteBuffer.allocate(Math.toIntExact(file.size() - broken)).order(ByteOrder.LITTLE_ENDIAN);
        file.readFully(rest, broken);
        rest.flip();
        for (int at = 0; at + Frame.HEADER_BYTES + SMALLEST_RECORD_BYTES < rest.limit(); at += FRAME_STEP_BYTES) {
            Optional<Trusted> record = recordAt(rest, at);
            if (record.isPresent() && record.get().isFollowed(reader, broken)) {
                reader.startAt(broken + record.get().end, record.get().crc);
                return true;
            }
        }
        return false;
    }

    /** A record whose own checksum cannot be checked, but that of the next one, which continues it. */
    private record Trusted(int end, int crc) {

        boolean isFollowed(RecordReader reader, long from) throws IOException {
            reader.startAt(from + end, crc);
            try {
                return reader.next();
            } catch (BrokenRecordException no) {
                return false;
            }
        }
    }

    private static Optional<Trusted> recordAt(ByteBuffer bytes, int at) {
        int start = at + Frame.HEADER_BYTES;
        long header = bytes.getLong(at);
        if (header == 0 || bytes.get(start) != TYPE_TAG || bytes.get(start + 2) != CRC_TAG || RecordType.of(bytes.get(start + 1)).isEmpty()) {
            return Optional.empty();
        }
        try {
            long recordBytes = Frame.recordBytes(header);
            long end = at + Frame.frameBytes(recordBytes);
            if (end > bytes.limit()) {
                return Optional.empty();
            }
            return Optional.of(new Trusted((int) end, Record.parseFrom(bytes.slice(start, (int) recordBytes)).getCrc()));
        } catch (MalformedRecordException | InvalidProtocolBufferException no) {
            return Optional.empty();
        }
    }
}
