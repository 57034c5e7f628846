package io.tenon.wal;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.tenon.api.consensus.Entry;
import io.tenon.api.consensus.HardState;
import io.tenon.api.consensus.LogMark;
import io.tenon.api.consensus.Snapshot;
import io.tenon.api.encryption.Keyring;
import io.tenon.api.encryption.MissingKeyException;
import io.tenon.spi.log.LogIdentity;
import io.tenon.wal.disk.DiskFile;
import io.tenon.wal.disk.LocalDisk;
import io.tenon.wal.disk.WalDisk;
import io.tenon.wal.format.BrokenRecordException;
import io.tenon.wal.format.EntryFields;
import io.tenon.wal.format.KeyName;
import io.tenon.wal.format.MalformedRecordException;
import io.tenon.wal.format.RecordMessages;
import io.tenon.wal.format.RecordReader;
import io.tenon.wal.format.RecordSearch;
import io.tenon.wal.format.RecordType;
import io.tenon.wal.format.StoredSnapshot;
import io.tenon.wal.format.TornTail;
import io.tenon.wire.etcdserverpb.Metadata;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The entries that can be read of a log that cannot be opened. Behind a damaged record, reading goes on at the next one that can be checked
 * ({@link RecordSearch}). Changes nothing, and keeps no entry in memory.
 */
public final class DamagedLog {
    private static final String BROKEN = ".broken";

    private final WalDisk disk = new LocalDisk();
    private final Keyring keys;
    private final List<Segment> segments;
    /** The segments of which the copy {@code *.broken} is read. */
    private final Set<Segment> copies;
    private final Optional<SyncMark> syncMark;
    private final List<Run> runs = new ArrayList<>();
    private final List<String> damage = new ArrayList<>();
    private final EntryFields fields = new EntryFields();
    private HardState hardState = HardState.EMPTY;
    private Optional<LogIdentity> identity = Optional.empty();
    private boolean beginsWithRestore;
    private final boolean endIsKnown;
    /** The last entry that was synced, if the log ends before the position of that sync; else 0. */
    private long lostUpTo;
    /** The term of the last entry that was read. */
    private long term;
    /** The running checksum at the end of the segment before, if that was read to its end. */
    private OptionalInt carriedCrc = OptionalInt.empty();
    /** Entries may be lost behind the last one that was read. */
    private boolean hasGap;
    private Optional<Run> current = Optional.empty();
    /** The key of the segment that is being read; empty if that is plain, or if the record of its key is lost. */
    private Optional<String> keyId = Optional.empty();
    private Optional<MissingKeyException> missingKey = Optional.empty();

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

    private DamagedLog(Optional<Path> directory, List<Segment> segments, Set<Segment> copies, Keyring keys) {
        this.keys = keys;
        this.segments = segments;
        this.copies = copies;
        syncMark = directory.flatMap(this::syncMarkIn);
        long next = segments.isEmpty() ? 0 : segments.getFirst().sequence();
        for (Segment segment : segments) {
            if (segment.sequence() != next) {
                gap("a segment is missing before " + segment.name());
                carriedCrc = OptionalInt.empty();
            }
            next = segment.sequence() + 1;
            try {
                read(segment);
            } catch (IOException unreadable) {
                // Such as a disk that cannot read a sector.
                gap(fileOf(segment).getFileName() + " cannot be read to its end: " + unreadable.getMessage());
                carriedCrc = OptionalInt.empty();
            }
        }
        endIsKnown = !segments.isEmpty() && !hasGap;
        if (segments.isEmpty()) {
            lostUpTo = syncMark.map(SyncMark::lastIndex).orElse(0L);
        }
    }

    private Optional<SyncMark> syncMarkIn(Path directory) {
        try {
            return SyncMark.read(disk, directory);
        } catch (IOException unreadable) {
            damage.add(SyncMark.FILE + " cannot be read: " + unreadable.getMessage());
            return Optional.empty();
        }
    }

    /**
     * Reads all segments of a folder, which may be missing. A start that cuts a segment keeps a copy {@code *.broken}, and earlier versions and Go etcd cut
     * damage, too. Such a copy is read in the place of its segment if the log is more recent or has fewer gaps with it.
     *
     * @throws MissingKeyException an intact entry has a key that the keyring lacks
     */
    public static DamagedLog read(Path directory, Keyring keys) throws IOException {
        DamagedLog log = readBest(directory, keys);
        if (log.missingKey.isPresent()) {
            throw log.missingKey.get();
        }
        return log;
    }

    /** The {@link #identity} of the log in a folder, which needs no key. */
    public static Optional<LogIdentity> identify(Path directory) throws IOException {
        return readBest(directory, new Keyring()).identity();
    }

    private static DamagedLog readBest(Path directory, Keyring keys) throws IOException {
        WalDisk disk = new LocalDisk();
        List<Segment> intact = Segment.in(disk, directory);
        DamagedLog best = new DamagedLog(Optional.of(directory), intact, Set.of(), keys);
        List<Segment> copied = disk.names(directory).stream().filter(name -> name.endsWith(BROKEN))
                .flatMap(name -> Segment.named(directory, name.substring(0, name.length() - BROKEN.length())).stream()).toList();
        for (Segment copy : copied) {
            Set<Segment> copies = new HashSet<>(best.copies);
            copies.add(copy);
            DamagedLog other = new DamagedLog(Optional.of(directory), Stream.concat(intact.stream(), copies.stream()).distinct()
                    .sorted(Comparator.comparingLong(Segment::sequence)).toList(), copies, keys);
            if (other.isBetterThan(best)) {
                best = other;
            }
        }
        return best;
    }

    /** A log without entries, whose end is unknown. */
    public static DamagedLog none() {
        return new DamagedLog(Optional.empty(), List.of(), Set.of(), new Keyring());
    }

    /** Logs are compared by their last entries as in an election (section 3.6.1 of the Raft thesis), and then by the number of entries. */
    private boolean isBetterThan(DamagedLog other) {
        return Comparator.comparingLong((DamagedLog log) -> log.last().term()).thenComparingLong(log -> log.last().index())
                .thenComparingLong(log -> log.runs.stream().mapToLong(run -> run.last - run.first() + 1).sum()).compare(this, other) > 0;
    }

    private Path fileOf(Segment segment) {
        return copies.contains(segment) ? segment.directory().resolve(segment.name() + BROKEN) : segment.path();
    }

    /** The names of the copies {@code *.broken} that are read. */
    public List<String> copies() {
        return segments.stream().filter(copies::contains).map(segment -> segment.name() + BROKEN).toList();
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

    /** The last entry that can be read; {@link LogMark#ZERO} if there is none. */
    public LogMark last() {
        return runs.isEmpty() ? LogMark.ZERO : new LogMark(term, runs.getLast().last);
    }

    /** The last entry that the log is known to have had, whether it can be read or not. */
    public long lastKnownIndex() {
        return Math.max(Math.max(last().index(), commit()), lostUpTo);
    }

    /** The member that the log belongs to; empty if that cannot be read. */
    public Optional<LogIdentity> identity() {
        return identity;
    }

    /** As {@link io.tenon.spi.log.InspectedLog#beginsWithRestore}. */
    public boolean beginsWithRestore() {
        return beginsWithRestore;
    }

    /**
     * The newest valid snapshot in a folder of snapshot files.
     *
     * @throws MissingKeyException it has a key that the keyring lacks
     */
    public static Optional<Snapshot> newestSnapshot(Path directory, Keyring keys) throws IOException {
        WalDisk disk = new LocalDisk();
        for (String name : disk.names(directory).reversed()) {
            Optional<StoredSnapshot> stored = name.endsWith(".snap") ? StoredSnapshot.decode(ByteString.copyFrom(Files.readAllBytes(directory.resolve(name))))
                    : Optional.empty();
            Optional<Snapshot> snapshot = stored.isPresent() ? stored.get().open(keys) : Optional.empty();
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

    /** False if entries may have followed the last one: there is no log, or its end cannot be read. A write that is known to be unsynced does not count. */
    public boolean endIsKnown() {
        return endIsKnown;
    }

    /** Passes on those of the entries {@code [first, last]} that can be read, in their order. */
    public void forEach(long first, long last, Entries entries) throws IOException {
        for (Run run : runs) {
            if (run.last >= first && run.first() <= last) {
                readRun(run, first, Math.min(last, run.last), entries);
            }
        }
    }

    /** One entry; empty if it cannot be read. */
    public Optional<Entry> entry(long index) throws IOException {
        List<Entry> found = new ArrayList<>();
        forEach(index, index, found::add);
        return found.stream().findFirst();
    }

    private void readRun(Run run, long first, long last, Entries entries) throws IOException {
        try (DiskFile file = disk.openForReading(fileOf(run.start.segment()))) {
            RecordReader reader = new RecordReader(file, RecordReader.SCAN_BYTES);
            reader.startAt(run.start.offset(), run.start.crcBefore());
            for (long index = run.first(); index <= last;) {
                if (!reader.next()) {
                    throw LogErrors.at(run.start.segment().path(), reader.offset(), "changed while it was read");
                }
                if (reader.type().isEntry()) {
                    fields.reset(reader);
                    if (index >= first) {
                        entries.entry(fields.entry(keys));
                    }
                    index++;
                }
            }
        } catch (BrokenRecordException | MalformedRecordException changed) {
            throw new IOException(run.start.segment().path() + " changed while it was read: " + changed.getMessage(), changed);
        }
    }

    private void read(Segment segment) throws IOException {
        keyId = Optional.empty();
        try (DiskFile file = disk.openForReading(fileOf(segment))) {
            RecordReader reader = new RecordReader(file, RecordReader.SCAN_BYTES);
            long endOfData = new TornTail(file).endOfData(0);
            RecordSearch search = new RecordSearch(file, reader, endOfData);
            reader.startAtAnchor();
            while (true) {
                Optional<BrokenRecordException> broken = readRecords(reader, segment);
                endRun();
                long at = reader.offset();
                boolean complete = broken.isEmpty() && at >= endOfData && at > 0;
                carriedCrc = complete ? OptionalInt.of(reader.crcAfter()) : OptionalInt.empty();
                boolean more = !complete && search.continueBehind(at);
                // Without a record of the last sync, a broken end may be damage as well as an interrupted write.
                boolean unsynced = !more && segment.equals(segments.getLast()) && requireSynced(segment, at) && isUnsynced(segment, at);
                if (!complete && !unsynced) {
                    gap(fileOf(segment).getFileName() + " is damaged at byte " + at + (more ? "" : ", and nothing behind that can be read")
                            + broken.map(reason -> ": " + reason.getMessage()).orElse(""));
                }
                if (!more) {
                    return;
                }
            }
        }
    }

    /** Records a gap, and returns false, if the log ends before the position of its last sync. */
    private boolean requireSynced(Segment last, long endOffset) {
        Optional<SyncMark> beyond = ownSyncMark().filter(mark -> mark.isBeyond(last, endOffset));
        if (beyond.isPresent()) {
            lostUpTo = beyond.get().lastIndex();
            gap("it ends at byte " + endOffset + " of segment " + last.sequence() + ", but was synced up to byte " + beyond.get().offset() + " of segment "
                    + beyond.get().sequence());
        }
        return beyond.isEmpty();
    }

    /** A mark before this position may be an old one, as Go etcd or a power failure leaves it. */
    private boolean isUnsynced(Segment last, long offset) {
        return ownSyncMark().filter(mark -> mark.sequence() == last.sequence() && mark.offset() == offset).isPresent();
    }

    private Optional<SyncMark> ownSyncMark() {
        return syncMark.filter(mark -> identity.isEmpty() || identity.get().equals(mark.identity()));
    }

    private void gap(String description) {
        endRun();
        hasGap = true;
        damage.add(description);
    }

    /** Reads up to the end of the data, or to a broken record. */
    private Optional<BrokenRecordException> readRecords(RecordReader reader, Segment segment) throws IOException {
        try {
            while (reader.next()) {
                try {
                    take(reader, segment);
                } catch (MalformedRecordException malformed) {
                    gap(fileOf(segment).getFileName() + " has an invalid record at byte " + reader.offset() + ": " + malformed.getMessage());
                }
            }
            return Optional.empty();
        } catch (BrokenRecordException broken) {
            return Optional.of(broken);
        }
    }

    private void take(RecordReader reader, Segment segment) throws MalformedRecordException, IOException {
        try {
            switch (reader.type()) {
                case STATE -> hardState = fields.state(reader);
                case SNAPSHOT -> takeSnapshot(io.tenon.wire.walpb.Snapshot.parseFrom(data(reader)));
                case METADATA -> identity = Optional.of(RecordMessages.identity(Metadata.parseFrom(data(reader))));
                case KEY -> keyId = Optional.of(KeyName.idIn(reader));
                case ENTRY, SEALED_ENTRY -> takeEntry(reader, segment);
                case CRC -> {
                    if (reader.offset() == 0 && carriedCrc.isPresent() && carriedCrc.getAsInt() != reader.crcAfter()) {
                        gap("records are missing before " + segment.name());
                    }
                }
            }
        } catch (InvalidProtocolBufferException malformed) {
            throw new MalformedRecordException("a record that does not parse: " + malformed.getMessage());
        }
    }

    /** A snapshot from a leader replaces the log, unless that has the snapshot's entry. Of the entries before it, only the committed ones are right then. */
    private void takeSnapshot(io.tenon.wire.walpb.Snapshot snapshot) throws IOException {
        beginsWithRestore |= snapshot.getTerm() == 1;
        if (snapshot.getIndex() <= commit() || hasGap) {
            return;
        }
        endRun();
        if (snapshot.getIndex() > last().index() || snapshot.getTerm() != term
                && entry(snapshot.getIndex()).filter(own -> own.term() != snapshot.getTerm()).isPresent()) {
            removeFrom(commit() + 1);
        }
    }

    private static ByteBuffer data(RecordReader reader) {
        return reader.buffer().slice(reader.dataStart(), reader.dataEnd() - reader.dataStart());
    }

    private void takeEntry(RecordReader reader, Segment segment) throws MalformedRecordException {
        fields.reset(reader);
        if (keyId.isPresent()) {
            fields.requireKey(keyId);
        }
        if (reader.type() == RecordType.SEALED_ENTRY && missingKey.isEmpty()) {
            try {
                // An entry that fails its authentication is a gap, and must not end the rescue later.
                fields.entry(keys);
            } catch (MissingKeyException missing) {
                missingKey = Optional.of(missing);
            }
        }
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

    /**
     * Whether the entry is a later one of the same term as the last before a gap. Then none of those before was replaced: a leader never replaces its own
     * entries, and logs with the same entry are the same up to it (Log Matching, section 3.5 of the Raft thesis).
     */
    private boolean isOfSameLeader() {
        return !runs.isEmpty() && fields.term() == term && fields.index() > runs.getLast().last;
    }

    /** An entry replaces the one at its index and all after it. */
    private void endRun() {
        if (current.isEmpty()) {
            return;
        }
        Run run = current.get();
        boolean follows = removeFrom(run.first()) && run.follows;
        runs.add(new Run(run.start, run.last, follows));
        current = Optional.empty();
    }

    /** Removes the entries from an index on. False if entries were lost before one of the removed runs. */
    private boolean removeFrom(long index) {
        boolean follows = true;
        while (!runs.isEmpty() && runs.getLast().first() >= index) {
            follows &= runs.removeLast().follows;
        }
        if (!runs.isEmpty() && runs.getLast().last >= index) {
            Run before = runs.removeLast();
            runs.add(new Run(before.start, index - 1, before.follows));
        }
        return follows;
    }
}
