package io.tenon.runtime.member.storage;

import com.google.protobuf.ByteString;
import io.tenon.api.backup.ChangeFeed.Backlog;
import io.tenon.api.backup.ChangeFeed.Entry;
import io.tenon.api.backup.ChangeFeed.Position;
import io.tenon.api.backup.ChangeFeed.Row;
import io.tenon.api.backup.ChangeFeed.StoreView;
import io.tenon.api.cluster.NodeIdentity;
import io.tenon.api.consensus.LogMark;
import io.tenon.spi.state.DerivedRows;
import io.tenon.spi.storage.Bucket;
import io.tenon.spi.storage.EngineView;
import io.tenon.spi.storage.RowKeys;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/**
 * The rows of applied entries that a continuous backup has not released yet: see {@link io.tenon.api.backup.ChangeFeed}. It refers to the arrays that the
 * engine gets, so it copies no value. The apply loop adds entries; the methods of that contract are thread-safe.
 */
public final class ChangeBuffer {
    /** The heap that an entry and a row take beside keys and values. */
    private static final int ENTRY_BYTES = 200;
    private static final int ROW_BYTES = 80;
    /** A view keeps the engine from reusing space, and the bundle that takes it may be missing. */
    private static final long ORIGIN_TIMEOUT_NANOS = TimeUnit.MINUTES.toNanos(1);
    /** Seconds of the highest load, in 2 MiB. */
    private static final int MAX_CHECKSUMS = 1 << 18;
    private static final byte[] SCHEDULED_COMPACTION = "scheduledCompactRev".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] FINISHED_COMPACTION = "finishedCompactRev".getBytes(StandardCharsets.US_ASCII);

    private final NodeIdentity node;
    private final LongSupplier wallMillis;
    /** By index; all follow {@link #start}, except one that is being dropped. */
    private final ConcurrentNavigableMap<Long, Recorded> entries = new ConcurrentSkipListMap<>();
    private final AtomicLong sizeBytes = new AtomicLong();
    private final AtomicReference<Optional<StoreView>> origin = new AtomicReference<>(Optional.empty());
    /** A ring by index. The high half of a slot has the {@link #lap} of its index, and the low half the checksum. */
    private volatile AtomicLongArray checksums = new AtomicLongArray(0);
    private volatile long maxBytes;
    /** Changed with the lock of this object, before the entry leaves {@link #entries}. Empty until {@link #begin}. */
    private volatile Optional<Recorded> start = Optional.empty();
    /** Written after the entry was added. */
    private volatile LogMark applied = LogMark.ZERO;
    /** The revisions of those {@link #entries} whose rows of the keyspace are only in the store. */
    private final NavigableSet<Long> storedRevisions = new ConcurrentSkipListSet<>();
    private volatile long releasedRevision;
    private volatile long compactedRevision;
    private volatile long savedCompactedRevision;

    // Owned by the apply loop.
    private final List<Row> rows = new ArrayList<>();
    private final CRC32C crc = new CRC32C();
    private long rowsBytes;
    /** Of the entry that is being applied. */
    private long skippedRows;
    private Optional<Row> anchorRow = Optional.empty();
    private long revision;
    private long lastIndex;
    private long originNanos;

    /** @param anchorRow the first row of the entry's revision, which an earlier entry may have written */
    private record Recorded(Entry entry, Optional<Row> anchorRow, long sizeBytes) {

        Position at(long index, long term) {
            return new Position(index, term, entry.revision(), anchorRow.map(row -> Position.anchorOf(row.key(), row.value().orElseThrow())).orElse(0));
        }

        Recorded withoutRows() {
            return new Recorded(new Entry(entry.index(), entry.term(), entry.revision(), entry.epochMillis(), List.of()), anchorRow, 0);
        }
    }

    /** @param maxBytes 0 if the node has no continuous backup: then nothing is recorded */
    public ChangeBuffer(NodeIdentity node, long maxBytes, LongSupplier wallMillis) {
        this.node = node;
        this.wallMillis = wallMillis;
        limit(maxBytes);
    }

    /** The heap of the recorded entries. Thread-safe. */
    public long sizeBytes() {
        return sizeBytes.get();
    }

    private void limit(long bytes) {
        checksums = bytes > 0 && checksums.length() == 0 ? new AtomicLongArray(MAX_CHECKSUMS) : checksums;
        maxBytes = bytes;
    }

    /**
     * Changes the limit between two entries; 0 ends the recording. One that begins here has no origin, because the engine lacks the unsaved rows: the reader
     * asks for a view instead.
     */
    public void resize(long bytes, LogMark mark, LongSupplier keyspaceRevision) {
        if (isOn() != bytes > 0) {
            takeOrigin().ifPresent(StoreView::close);
            compactedRevision = 0;
            startAt(mark, keyspaceRevision.getAsLong(), wallMillis.getAsLong());
            synchronized (this) {
                start = start.filter(_ -> bytes > 0);
            }
        }
        limit(bytes);
    }

    /** A buffer that records nothing. */
    public static ChangeBuffer off() {
        return new ChangeBuffer(new NodeIdentity(0, 0), 0, () -> 0);
    }

    boolean isOn() {
        return maxBytes > 0;
    }

    /** True until the first {@link #begin}. */
    public boolean needsOrigin() {
        return isOn() && start.isEmpty();
    }

    /**
     * Drops all entries, because the state was read from a store.
     *
     * @param view of that store; this closes it
     */
    void begin(LogMark mark, long keyspaceRevision, EngineView view, long nowNanos) {
        long nowMillis = wallMillis.getAsLong();
        originNanos = nowNanos;
        origin.getAndSet(Optional.of(new StoreView(new Position(mark.index(), mark.term(), keyspaceRevision, 0), nowMillis, view))).ifPresent(StoreView::close);
        startAt(mark, keyspaceRevision, nowMillis);
    }

    private void startAt(LogMark mark, long keyspaceRevision, long nowMillis) {
        rows.clear();
        rowsBytes = 0;
        anchorRow = Optional.empty();
        revision = keyspaceRevision;
        lastIndex = mark.index();
        synchronized (this) {
            start = Optional.of(new Recorded(new Entry(mark.index(), mark.term(), revision, nowMillis, List.of()), Optional.empty(), 0));
            entries.clear();
            storedRevisions.clear();
            sizeBytes.set(0);
        }
        applied = mark;
    }

    void put(Bucket bucket, byte[] key, byte[] value) {
        if (!isOn() || !bucket.isEtcds() || bucket == Bucket.META && Arrays.equals(key, FINISHED_COMPACTION)) {
            return;
        }
        Row row = new Row(bucket, key, Optional.of(value));
        if (bucket == Bucket.KEY) {
            noteKeyRow(row);
        } else if (bucket == Bucket.META && Arrays.equals(key, SCHEDULED_COMPACTION)) {
            compactedRevision = ByteBuffer.wrap(value).getLong();
        }
        add(row, key.length + value.length);
    }

    /**
     * Adds rows of the keyspace that are computed on each read. They are copied while this buffer has space, so that no compaction can take them from a backup
     * that is behind. Beyond that, all key rows of the entry are only counted, and the reader takes them from a view.
     */
    void skip(DerivedRows skipped, DerivedRows.EarlierRows earlier) {
        if (!isOn()) {
            return;
        }
        if (skippedRows == 0 && sizeBytes.get() + ENTRY_BYTES + rowsBytes + skipped.sizeBytes() + (long) ROW_BYTES * skipped.count() <= maxBytes) {
            skipped.scan(earlier, (key, value) -> {
                put(Bucket.KEY, key, value);
                return true;
            });
            return;
        }
        skippedRows += skipped.count();
        if (RowKeys.uncheckedMain(skipped.firstKey()) != revision) {
            skipped.scan(earlier, (key, value) -> {
                noteKeyRow(new Row(Bucket.KEY, key, Optional.of(value)));
                return false;
            });
        }
    }

    private void noteKeyRow(Row row) {
        if (RowKeys.uncheckedMain(row.key()) != revision) {
            revision = RowKeys.uncheckedMain(row.key());
            anchorRow = Optional.of(row);
        }
    }

    void delete(Bucket bucket, byte[] key) {
        if (isOn() && bucket.isEtcds() && bucket != Bucket.KEY) {
            add(new Row(bucket, key, Optional.empty()), key.length);
        }
    }

    private void add(Row row, long bytes) {
        rows.add(row);
        rowsBytes += ROW_BYTES + bytes;
    }

    /** The rows since the last call belong to this entry. */
    public void applied(LogMark mark, ByteString data) {
        if (!isOn()) {
            return;
        }
        addChecksum(mark.index(), data);
        if (!rows.isEmpty() || skippedRows > 0) {
            long storedKeyRows = skippedRows > 0 ? leaveKeyRowsInStore() : 0;
            if (storedKeyRows > 0) {
                storedRevisions.add(revision);
            }
            Entry entry = new Entry(mark.index(), mark.term(), revision, wallMillis.getAsLong(), List.copyOf(rows), storedKeyRows);
            entries.put(mark.index(), new Recorded(entry, anchorRow, ENTRY_BYTES + rowsBytes));
            sizeBytes.addAndGet(ENTRY_BYTES + rowsBytes);
            lastIndex = mark.index();
            rows.clear();
            rowsBytes = 0;
        }
        applied = mark;
        boolean dropped = true;
        while (dropped && sizeBytes.get() > maxBytes) {
            dropped = dropOldest(mark.index());
        }
    }

    /** Removes the rows of the keyspace from those of the current entry, and returns their number with the skipped ones. */
    private long leaveKeyRowsInStore() {
        int before = rows.size();
        rows.removeIf(row -> row.bucket() == Bucket.KEY);
        // The entry keeps its anchor, which may be a large value.
        rowsBytes = Stream.concat(rows.stream(), anchorRow.stream())
                .mapToLong(row -> ROW_BYTES + row.key().length + row.value().map(value -> value.length).orElse(0)).sum();
        long count = skippedRows + before - rows.size();
        skippedRows = 0;
        return count;
    }

    /** The empty entry of a new leader is the same in every cluster, so it gets the checksum before it. */
    private void addChecksum(long index, ByteString data) {
        OptionalInt checksum = checksum(index - 1);
        if (!data.isEmpty()) {
            crc.reset();
            crc.update(data.asReadOnlyByteBuffer());
            checksum = OptionalInt.of((int) crc.getValue());
        }
        if (checksum.isPresent()) {
            checksums.setRelease((int) (index % MAX_CHECKSUMS), lap(index) << Integer.SIZE | Integer.toUnsignedLong(checksum.getAsInt()));
        }
    }

    /** From 1, so that it differs from that of an unused slot. */
    private static long lap(long index) {
        return index / MAX_CHECKSUMS + 1;
    }

    public OptionalInt checksum(long index) {
        if (!isOn() || index < 0) {
            return OptionalInt.empty();
        }
        long slot = checksums.get((int) (index % MAX_CHECKSUMS));
        return slot >>> Integer.SIZE == lap(index) ? OptionalInt.of((int) slot) : OptionalInt.empty();
    }

    /** False if no entry up to that index is left. */
    private synchronized boolean dropOldest(long maxIndex) {
        Map.Entry<Long, Recorded> oldest = entries.firstEntry();
        if (oldest == null || oldest.getKey() > maxIndex) {
            return false;
        }
        start = Optional.of(oldest.getValue().withoutRows());
        entries.remove(oldest.getKey());
        if (oldest.getValue().entry.storedKeyRows() > 0) {
            storedRevisions.remove(oldest.getValue().entry.revision());
        }
        sizeBytes.addAndGet(-oldest.getValue().sizeBytes);
        return true;
    }

    /**
     * True if a compaction was applied whose revisions are not all released. If the engine saved it and the process then ended, these revisions would be
     * neither in the store nor in the backup.
     */
    boolean isBehindCompaction() {
        return compactedRevision > Math.max(releasedRevision, savedCompactedRevision);
    }

    /** True if an unreleased entry has a revision in {@code [from, to)} whose rows are only in the store. */
    public boolean needsRevisions(long from, long to) {
        return !storedRevisions.subSet(from, to).isEmpty();
    }

    /** All rows so far go to the engine, so waiting for their compaction would be of no use. */
    void sealed() {
        savedCompactedRevision = compactedRevision;
    }

    /** Closes a view that was not taken in time. */
    public void tick(long nowNanos) {
        if (isOn() && nowNanos - originNanos > ORIGIN_TIMEOUT_NANOS) {
            takeOrigin().ifPresent(StoreView::close);
        }
    }

    /** The position of a view that is opened now. Called on the apply loop. */
    public Position lastChange() {
        return new Position(lastIndex, applied.term(), revision, anchorRow.map(row -> Position.anchorOf(row.key(), row.value().orElseThrow())).orElse(0));
    }

    public long nowMillis() {
        return wallMillis.getAsLong();
    }

    public Optional<StoreView> takeOrigin() {
        return origin.getAndSet(Optional.empty());
    }

    public Optional<Backlog> backlog() {
        LogMark mark = applied;
        Map.Entry<Long, Recorded> last = entries.floorEntry(mark.index());
        Map.Entry<Long, Recorded> oldest = entries.firstEntry();
        return start.map(first -> {
            Position begin = first.at(first.entry.index(), first.entry.term());
            Position end = mark.index() <= begin.index() ? begin
                    : (last == null || last.getKey() < begin.index() ? first : last.getValue()).at(mark.index(), mark.term());
            long bytes = sizeBytes.get();
            return new Backlog(node, begin, end, bytes, oldest == null ? 0 : oldest.getValue().entry.epochMillis(),
                    bytes > maxBytes / 2 || isBehindCompaction() || !storedRevisions.isEmpty());
        });
    }

    public Optional<Position> position(long index) {
        if (index > applied.index()) {
            return Optional.empty();
        }
        Map.Entry<Long, Recorded> found = entries.floorEntry(index);
        return start.filter(first -> first.entry.index() <= index)
                .map(first -> found == null || found.getKey() < first.entry.index() ? first : found.getValue()).map(one -> one.at(index, one.entry.term()));
    }

    public Optional<List<Entry>> read(long afterIndex, long maxReadBytes) {
        List<Entry> found = new ArrayList<>();
        long bytes = 0;
        for (Recorded next : entries.tailMap(afterIndex, false).values()) {
            if (bytes >= maxReadBytes) {
                break;
            }
            found.add(next.entry);
            bytes += next.sizeBytes;
        }
        // Read last: an entry that was dropped meanwhile has moved the start before.
        return start.filter(first -> first.entry.index() <= afterIndex).map(_ -> found);
    }

    public void release(long index) {
        // The lock is taken for each entry, so that the apply loop does not wait for all of them.
        boolean dropped = true;
        while (dropped) {
            dropped = dropOldest(index);
        }
        position(Math.min(index, applied.index())).ifPresent(released -> releasedRevision = Math.max(releasedRevision, released.revision()));
    }
}
