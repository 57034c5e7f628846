package io.tenon.wal;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.tenon.api.consensus.ConfState;
import io.tenon.api.consensus.HardState;
import io.tenon.spi.log.LogException;
import io.tenon.spi.log.LogIdentity;
import io.tenon.wal.disk.DiskFile;
import io.tenon.wal.disk.WalDisk;
import io.tenon.wal.format.BrokenRecordException;
import io.tenon.wal.format.EntryFields;
import io.tenon.wal.format.KeyName;
import io.tenon.wal.format.MalformedRecordException;
import io.tenon.wal.format.RecordMessages;
import io.tenon.wal.format.RecordReader;
import io.tenon.wal.format.TornTail;
import io.tenon.wire.etcdserverpb.Metadata;
import io.tenon.wire.walpb.Snapshot;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * One pass over segments: checks every record and keeps the little that recovery needs. Whether a snapshot record counts depends on the last
 * commit, so entries and snapshots are kept in their order and checked later.
 */
final class LogScan {

    /** The entries and snapshots, in order. */
    sealed interface ScannedRecord {

        /** Entries of one term, one after another without a point in between. */
        record Run(OffsetIndex.Point point, long lastIndex, long term) implements ScannedRecord {
        }

        /** A snapshot record. The one at 0, and those of etcd 3.4, have an empty configuration. */
        record SnapshotMark(long index, long term, ConfState confState) implements ScannedRecord {
        }
    }

    private static final int IDENTIFY_BYTES = 4096;

    private final WalDisk disk;
    private final EntryFields fields = new EntryFields();
    private final List<ScannedRecord> found = new ArrayList<>();
    private HardState hardState = HardState.EMPTY;
    private Optional<ByteString> metadata = Optional.empty();
    private final Set<String> keyIds = new LinkedHashSet<>();
    private Optional<String> keyId = Optional.empty();
    private long endOffset;
    private int crc;
    private long lostBytes;
    private boolean endsInRecord;

    private Optional<OffsetIndex.Point> runPoint = Optional.empty();
    private long runLast;
    private long runTerm;

    private LogScan(WalDisk disk) {
        this.disk = disk;
    }

    /** Reads the segments; they must be consecutive, up to the last. */
    static LogScan of(WalDisk disk, List<Segment> segments) throws LogException {
        LogScan scan = new LogScan(disk);
        for (Segment segment : segments) {
            try {
                scan.read(segment, segment == segments.getFirst(), segment == segments.getLast());
            } catch (IOException failed) {
                throw LogErrors.io("read", segment.path(), failed);
            }
        }
        return scan;
    }

    List<ScannedRecord> found() {
        return found;
    }

    HardState hardState() {
        return hardState;
    }

    /** The keys of all segments. */
    Set<String> keyIds() {
        return keyIds;
    }

    /** The key of the last segment; empty if that is plain. */
    Optional<String> keyId() {
        return keyId;
    }

    /** Where the last segment's records end. */
    long endOffset() {
        return endOffset;
    }

    int crc() {
        return crc;
    }

    /** Bytes after the last whole record that a crash left there; 0 when there are none. */
    long lostBytes() {
        return lostBytes;
    }

    /** True if the last segment's file ends inside a record. */
    boolean endsInRecord() {
        return endsInRecord;
    }

    /** True if the log has a snapshot record for this entry, and had committed it. */
    boolean confirms(long index, long term) {
        return committedSnapshots().stream().anyMatch(mark -> mark.index() == index && mark.term() == term);
    }

    /** The snapshot records up to the commit, in the order of the log. */
    List<ScannedRecord.SnapshotMark> committedSnapshots() {
        return found.stream().filter(ScannedRecord.SnapshotMark.class::isInstance).map(ScannedRecord.SnapshotMark.class::cast)
                .filter(mark -> mark.index() <= hardState.commit()).toList();
    }

    /** True if the log has the snapshot record of a restore, the only one in the first term: leaders have later terms. */
    boolean hasRestoredSnapshot() {
        return found.stream().anyMatch(record -> record instanceof ScannedRecord.SnapshotMark mark && mark.term() == 1);
    }

    LogIdentity identity(Segment segment) throws LogException {
        ByteString bytes = metadata.orElseThrow(() -> LogErrors.at(segment.path(), 0, "no metadata record"));
        try {
            return RecordMessages.identity(Metadata.parseFrom(bytes));
        } catch (InvalidProtocolBufferException malformed) {
            throw LogErrors.at(segment.path(), 0, "the metadata record does not parse: " + malformed.getMessage());
        }
    }

    /** Reads the beginning of one segment, which has its key and the owner of the log. */
    static LogScan ofHeader(WalDisk disk, Segment segment) throws LogException {
        LogScan scan = new LogScan(disk);
        try (DiskFile file = disk.openForReading(segment.path())) {
            RecordReader reader = new RecordReader(file, IDENTIFY_BYTES);
            reader.startAtAnchor();
            while (scan.metadata.isEmpty() && reader.next()) {
                scan.take(reader, segment);
            }
        } catch (BrokenRecordException broken) {
            throw LogErrors.corrupt(segment.path(), broken);
        } catch (MalformedRecordException | IOException failed) {
            throw new LogException("cannot read " + segment.path() + ": " + failed.getMessage(), failed);
        }
        return scan;
    }

    private void read(Segment segment, boolean first, boolean last) throws IOException {
        keyId = Optional.empty();
        try (DiskFile file = disk.openForReading(segment.path())) {
            RecordReader reader = new RecordReader(file, RecordReader.SCAN_BYTES);
            if (first) {
                reader.startAtAnchor();
            } else {
                reader.startAt(0, crc);
            }
            readRecords(reader, segment, new TornTail(file), last);
            endRun();
            endOffset = reader.offset();
            crc = reader.crcAfter();
        }
    }

    /** Reads to the end of the data. Only the last segment has a tail that may be torn. */
    private void readRecords(RecordReader reader, Segment segment, TornTail tail, boolean last) throws IOException {
        try {
            while (reader.next()) {
                take(reader, segment);
            }
            // A lost sector in a batch can leave zeros where a length should be, and the rest of the batch behind them.
            lostBytes = tail.endOfData(reader.offset()) - reader.offset();
            if (lostBytes > 0 && !last) {
                throw LogErrors.at(segment.path(), reader.offset(), "the records end before the file does");
            }
        } catch (BrokenRecordException broken) {
            if (!last || !tail.explains(broken)) {
                throw LogErrors.corrupt(segment.path(), broken);
            }
            lostBytes = tail.endOfData(broken.offset()) - broken.offset();
            endsInRecord = tail.isCutOff(broken);
        } catch (MalformedRecordException malformed) {
            throw LogErrors.at(segment.path(), reader.offset(), malformed.getMessage());
        }
        if (lostBytes > 0 && tail.precedesSyncedRecords(reader.offset())) {
            throw LogErrors.at(segment.path(), reader.offset(), "a record cannot be read, and the " + lostBytes + " bytes from there on have records that "
                    + "were synced, so it is not a write that a crash interrupted");
        }
    }

    private void take(RecordReader reader, Segment segment) throws MalformedRecordException, LogException {
        switch (reader.type()) {
            case METADATA -> takeMetadata(reader, segment);
            case KEY -> {
                keyId = Optional.of(KeyName.idIn(reader));
                keyIds.add(keyId.get());
            }
            case ENTRY, SEALED_ENTRY -> takeEntry(reader, segment);
            case STATE -> hardState = fields.state(reader);
            case CRC -> { } // the reader has checked it
            case SNAPSHOT -> takeSnapshot(reader);
        }
    }

    private void takeMetadata(RecordReader reader, Segment segment) throws LogException {
        ByteString bytes = data(reader);
        if (metadata.isPresent() && !metadata.get().equals(bytes)) {
            throw LogErrors.at(segment.path(), reader.offset(), "conflicting metadata found: its member or cluster id differs from the segments before it");
        }
        metadata = Optional.of(bytes);
    }

    private void takeEntry(RecordReader reader, Segment segment) throws MalformedRecordException {
        fields.reset(reader);
        fields.requireKey(keyId);
        long index = fields.index();
        if (index < 1) {
            throw new MalformedRecordException("an entry with index " + index);
        }
        boolean continues = runPoint.isPresent() && index == runLast + 1 && fields.term() == runTerm
                && reader.offset() - runPoint.get().offset() < OffsetIndex.STRIDE_BYTES;
        if (!continues) {
            endRun();
            runPoint = Optional.of(new OffsetIndex.Point(index, segment, reader.offset(), reader.crcBefore()));
            runTerm = fields.term();
        }
        runLast = index;
    }

    private void takeSnapshot(RecordReader reader) throws MalformedRecordException {
        endRun();
        try {
            Snapshot snapshot = Snapshot.parseFrom(data(reader));
            found.add(new ScannedRecord.SnapshotMark(snapshot.getIndex(), snapshot.getTerm(), RecordMessages.confState(snapshot.getConfState())));
        } catch (InvalidProtocolBufferException unreadable) {
            throw new MalformedRecordException("a snapshot record that does not parse: " + unreadable.getMessage());
        }
    }

    private void endRun() {
        runPoint.ifPresent(point -> found.add(new ScannedRecord.Run(point, runLast, runTerm)));
        runPoint = Optional.empty();
    }

    private static ByteString data(RecordReader reader) {
        return ByteString.copyFrom(reader.buffer().slice(reader.dataStart(), reader.dataEnd() - reader.dataStart()));
    }
}
