package io.tenon.wal;

import io.tenon.api.consensus.Entry;
import io.tenon.api.consensus.HardState;
import io.tenon.api.consensus.Snapshot;
import io.tenon.api.loop.Inbox;
import io.tenon.api.loop.Loop;
import io.tenon.spi.encryption.DataKey;
import io.tenon.spi.log.LogAppend;
import io.tenon.spi.log.LogException;
import io.tenon.spi.log.LogIdentity;
import io.tenon.spi.log.LogLocation;
import io.tenon.spi.log.LogRecovery;
import io.tenon.spi.state.Handover;
import io.tenon.wal.disk.DiskFile;
import io.tenon.wal.disk.WalDisk;
import io.tenon.wal.format.RecordMessages;
import io.tenon.wal.format.RecordType;
import io.tenon.wal.format.RecordWriter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * The log's only writer. A step encodes all waiting work, writes it with one write, makes it durable with one sync, and then runs the
 * callbacks, never before the sync. A log that failed once is never written again: the content of the disk is then unknown.
 *
 * <p>A state record is always the last record before a sync, so a batch has at most one. Recovery relies on that to tell a torn batch from damage
 * ({@link io.tenon.wal.format.TornTail#precedesSyncedRecords}).
 *
 * <p>A segment has one key, or none. The first request after a change of the key begins the next segment.
 *
 * <p>Everything here belongs to the LOG loop except {@link #inbox}, {@link #view}, {@link #snapshot}, {@link #hasEnded} and {@link #releaseUpTo}.
 */
final class LogWriter implements Loop {
    /** Requests that wait; a raft loop that is further ahead of its disk is refused. */
    static final int INBOX_MOST = 8192;
    /** Limits of one batch, so that its first append does not wait while ever more are encoded. */
    static final int BATCH_MOST = 4096;
    private static final long BATCH_MOST_BYTES = 16 << 20;
    private static final int DRAIN_SLICE = 64;

    private final Inbox<WriteRequest> inbox = new Inbox<>(INBOX_MOST);
    private final Consumer<WriteRequest> encode = this::encode;
    private final WalDisk disk;
    private final LogLocation location;
    private final LogIdentity identity;
    private final RecordWriter records;
    private final OffsetIndex offsetIndex;
    private final SegmentPreallocator preallocator;
    private final SegmentPurger segmentPurger;
    private final WalSession.Resources resources;
    private final SyncMark.Writer syncMark;
    /** The segment that is being written. */
    private Segment segment;
    private DiskFile file;
    private Optional<String> keyId;
    /** The end of the segment's first records if {@link #beginIndependentSegment} has begun it; else 0. */
    private long independentOffset;
    private HardState state;
    private long releasedIndex;

    /** Callbacks of the batch that is being encoded. */
    private final List<Runnable> onDurable = new ArrayList<>();
    private boolean syncNeeded;
    /** The batch has changed {@link #state}, whose record is not encoded yet. */
    private boolean statePending;
    private long batchOffset;

    private volatile OffsetIndex.View view;
    private volatile Snapshot snapshot;
    private volatile boolean failed;
    private volatile boolean closed;
    private volatile long releaseIndex;

    LogWriter(WalDisk disk, LogLocation location, RecoveredLog recovered, WalSession.Resources resources) {
        this.disk = disk;
        this.location = location;
        this.resources = resources;
        identity = recovered.identity();
        syncMark = new SyncMark.Writer(disk, location.walDirectory(), identity);
        preallocator = new SegmentPreallocator(disk, location, resources.background(), recovered.tail().next());
        segmentPurger = new SegmentPurger(disk, location, recovered, resources.background());
        segment = recovered.held().getLast().segment();
        file = recovered.tail().file();
        records = new RecordWriter(file, recovered.tail().offset(), recovered.tail().crc());
        offsetIndex = recovered.offsetIndex();
        state = recovered.recovery().hardState();
        keyId = recovered.tail().keyId();
        snapshot = recovered.recovery().snapshot().withoutData();
        view = offsetIndex.view();
    }

    /** The queue of work. Any thread may add to it, but appends come from one. */
    Inbox<WriteRequest> inbox() {
        return inbox;
    }

    /** The entries that can be read now. Thread-safe. */
    OffsetIndex.View view() {
        return view;
    }

    /** The newest snapshot whose record is durable, without its data. Thread-safe. */
    Snapshot snapshot() {
        return snapshot;
    }

    /** True when nothing more will become durable, because a step threw or the log is closed. Thread-safe. */
    boolean hasEnded() {
        return failed || closed;
    }

    /** Releases the entries up to an index at the next step. Thread-safe. */
    void releaseUpTo(long index) {
        releaseIndex = index;
    }

    @Override
    public int step(long nowNanos) {
        if (failed) {
            throw new IllegalStateException("the log failed before and must not be written");
        }
        boolean done = false;
        try {
            int count = work();
            done = true;
            return count;
        } finally {
            failed = !done;
        }
    }

    private int work() {
        try {
            int count = encodeBatch();
            commitBatch();
            releaseSegments();
            return count;
        } catch (IOException e) {
            throw failure(e);
        }
    }

    private UncheckedIOException failure(IOException cause) {
        return new UncheckedIOException(LogErrors.io("write at offset " + records.offset() + " of", segment.path(), cause));
    }

    private int encodeBatch() {
        batchOffset = records.offset();
        int count = 0;
        int drained;
        do {
            drained = inbox.drain(encode, DRAIN_SLICE);
            count += drained;
        } while (drained == DRAIN_SLICE && count < BATCH_MOST && records.offset() - batchOffset < BATCH_MOST_BYTES);
        return count;
    }

    private void encode(WriteRequest writeRequest) {
        try {
            switch (writeRequest) {
                case WriteRequest.Append(LogAppend append) -> encodeAppend(append);
                case WriteRequest.SnapshotRecord(Snapshot saved, Runnable durable) -> encodeMark(saved, durable);
                case WriteRequest.BeginSegment(CompletableFuture<Long> lastIndex) -> beginIndependentSegment(lastIndex);
                case WriteRequest.ForgetBefore(long index, CompletableFuture<List<Segment>> remaining) -> forgetBefore(index, remaining);
            }
        } catch (IOException e) {
            throw failure(e);
        }
    }

    /** Returns the current key, after beginning a segment for it if necessary. */
    private Optional<DataKey> useCurrentKey() throws IOException {
        Optional<DataKey> key = location.keys().current();
        if (!hasKey(key)) {
            commitBatch();
            beginSegment(key);
        }
        return key;
    }

    private boolean hasKey(Optional<DataKey> key) {
        return keyId.equals(key.map(DataKey::id));
    }

    private void encodeAppend(LogAppend append) throws IOException {
        Optional<DataKey> key = useCurrentKey();
        List<Entry> entries = append.entries();
        for (int i = 0; i < entries.size(); i++) {
            encodeEntry(entries.get(i), key);
        }
        if (append.hardState().isPresent()) {
            changeState(append.hardState().get());
        }
        syncNeeded |= append.mustSync() || !entries.isEmpty();
        onDurable.add(append.onDurable());
    }

    private void encodeEntry(Entry entry, Optional<DataKey> key) throws IOException {
        if (entry.index() <= state.commit()) {
            throw new IllegalStateException("entry " + entry.index() + " of term " + entry.term() + " would overwrite commit " + state.commit());
        }
        offsetIndex.append(entry, segment, records.offset(), records.crcValue());
        records.entry(entry, key);
    }

    private void changeState(HardState next) {
        if (next.term() < state.term()) {
            throw new IllegalStateException("hard state goes back from " + state + " to " + next);
        }
        if (!next.equals(HardState.EMPTY)) {
            // A snapshot's record may have moved the commit ahead of the core's when it queued this.
            state = new HardState(next.term(), next.vote(), Math.max(next.commit(), state.commit()));
            statePending = true;
        }
    }

    private void encodePendingState() throws IOException {
        if (statePending) {
            records.state(state);
            statePending = false;
        }
    }

    /**
     * Writes the record, and a state that covers it: opening the log ignores a record beyond the last commit, and refuses a commit without
     * its entries or its snapshot, so neither can come first alone. The batch ends here, because entries behind the snapshot must follow that state.
     */
    private void encodeMark(Snapshot saved, Runnable durable) throws IOException {
        useCurrentKey();
        records.message(RecordType.SNAPSHOT, RecordMessages.mark(saved));
        offsetIndex.snapshot(saved.index(), saved.term());
        boolean newTerm = saved.term() > state.term();
        changeState(new HardState(newTerm ? saved.term() : state.term(), newTerm ? 0 : state.vote(), Math.max(state.commit(), saved.index())));
        if (saved.index() > snapshot.index()) {
            onDurable.add(() -> snapshot = saved.withoutData());
        }
        syncNeeded = true;
        onDurable.add(durable);
        commitBatch();
    }

    private void commitBatch() throws IOException {
        if (onDurable.isEmpty()) {
            return;
        }
        encodePendingState();
        long startNanos = resources.loops().nowNanos();
        records.flush();
        long writtenNanos = resources.loops().nowNanos();
        resources.times().written(records.offset() - batchOffset, writtenNanos - startNanos);
        if (syncNeeded) {
            sync();
            syncNeeded = false;
            preallocator.onSynced(records.offset() - batchOffset);
            resources.times().synced(resources.loops().nowNanos() - writtenNanos);
        }
        view = offsetIndex.view();
        for (int i = 0; i < onDurable.size(); i++) {
            onDurable.get(i).run();
        }
        onDurable.clear();
        // A log that stays small never pays for a second file.
        if (records.offset() >= location.segmentBytes() / 2) {
            preallocator.prepare(segment.sequence() + 1);
        }
        if (records.offset() >= location.segmentBytes()) {
            beginSegment(location.keys().current());
        }
        batchOffset = records.offset();
    }

    /** Makes the current segment durable, and records that. */
    private void sync() throws IOException {
        syncFile();
        markSynced();
    }

    private void syncFile() throws IOException {
        if (location.sync()) {
            file.sync();
        }
    }

    private void markSynced() throws IOException {
        if (location.sync()) {
            syncMark.write(segment, records.offset(), offsetIndex.lastIndex());
        }
    }

    private void beginSegment(Optional<DataKey> key) throws IOException {
        Segment next = new Segment(location.walDirectory(), segment.sequence() + 1, offsetIndex.lastIndex() + 1);
        nameSegment(next, continueInNextFile(key));
    }

    /**
     * Begins a segment that needs no earlier one as soon as there is a snapshot at the last entry, also if no entry follows. Readers begin at a segment whose
     * name is not beyond their snapshot, so this one is named after the last entry, and has it again. Without that entry's term, a reader could not tell
     * whether a leader's snapshot at its index has replaced the entries behind it. If the snapshot exists already, its record is repeated instead.
     */
    private void beginIndependentSegment(CompletableFuture<Long> lastIndex) throws IOException {
        commitBatch();
        Optional<DataKey> key = location.keys().current();
        long last = offsetIndex.lastIndex();
        if (records.offset() != independentOffset || !hasKey(key)) {
            List<Entry> repeated;
            try {
                repeated = last > snapshot.index() ? new LogReader(disk, location.keys(), view, 0).read(last, last + 1) : List.of();
            } catch (LogException unreadable) {
                lastIndex.completeExceptionally(unreadable);
                return;
            }
            Segment next = new Segment(location.walDirectory(), segment.sequence() + 1, last);
            SegmentPreallocator.Prepared prepared = continueInNextFile(key);
            if (repeated.isEmpty()) {
                records.message(RecordType.SNAPSHOT, snapshot.isEmpty() ? RecordMessages.beginning() : RecordMessages.mark(snapshot));
            } else {
                offsetIndex.append(repeated.getFirst(), next, records.offset(), records.crcValue());
                records.entry(repeated.getFirst(), key);
            }
            nameSegment(next, prepared);
            view = offsetIndex.view();
            independentOffset = records.offset();
        }
        lastIndex.complete(last);
    }

    /** Ends the segment at its content, and encodes the first records of the next. */
    private SegmentPreallocator.Prepared continueInNextFile(Optional<DataKey> key) throws IOException {
        file.truncate(records.offset());
        syncFile();
        file.close();
        SegmentPreallocator.Prepared prepared = preallocator.take(segment.sequence() + 1);
        file = prepared.file();
        keyId = key.map(DataKey::id);
        independentOffset = 0;
        records.continueIn(file);
        records.header(identity, key);
        if (!state.equals(HardState.EMPTY)) {
            records.state(state);
        }
        return prepared;
    }

    /** A segment gets its name only when all of the old one is durable and it is itself complete, so a crash leaves either the old end or the new. */
    private void nameSegment(Segment next, SegmentPreallocator.Prepared prepared) throws IOException {
        records.flush();
        syncFile();
        segment = next; // before the next steps, whose errors name it
        disk.rename(prepared.path(), segment.path());
        disk.syncDirectory(location.walDirectory());
        segmentPurger.hold(new Segment.Locked(segment, prepared.lock()));
        markSynced();
        batchOffset = records.offset();
    }

    private void forgetBefore(long index, CompletableFuture<List<Segment>> remaining) throws IOException {
        // The view must not show entries of an unwritten batch.
        commitBatch();
        List<Segment> segments = segmentPurger.forgetBefore(index, offsetIndex);
        view = offsetIndex.view();
        remaining.complete(segments);
    }

    private void releaseSegments() throws IOException {
        // Segments that opening at the newest snapshot needs always stay.
        long index = Math.min(releaseIndex, snapshot.index());
        if (index > releasedIndex) {
            releasedIndex = index;
            if (segmentPurger.release(index, offsetIndex)) {
                view = offsetIndex.view();
            }
        }
    }

    /** Writes the waiting work and closes the files. Called after the last step. */
    void close() throws IOException {
        try {
            writeWaiting();
        } finally {
            closeFiles();
        }
    }

    private void writeWaiting() {
        int count;
        do {
            count = failed ? 0 : work();
        } while (count > 0);
    }

    private void closeFiles() throws IOException {
        closed = true;
        try (syncMark) {
            file.close();
            preallocator.close();
        } finally {
            segmentPurger.close();
        }
    }

    /** As {@link #close}, and returns the state for the next session, unless this log has failed. Everything in it is durable. */
    Optional<Handover> handOver() throws IOException {
        try {
            writeWaiting();
            if (failed) {
                return Optional.empty();
            }
            // The newest commit index may have been written without a sync.
            sync();
            Optional<SegmentPreallocator.Prepared> next = preallocator.takeBegun();
            if (next.isPresent()) {
                next.get().close();
            }
            return Optional.of(LogHandover.write(opened(next)));
        } finally {
            closeFiles();
        }
    }

    /** The log as the next session is to find it. */
    private RecoveredLog opened(Optional<SegmentPreallocator.Prepared> next) {
        LogRecovery now = new LogRecovery(snapshot, state, offsetIndex.firstIndex(), offsetIndex.lastIndex(), offsetIndex.lastTerm(), 0);
        return new RecoveredLog(identity, now, offsetIndex, new RecoveredLog.Tail(file, records.offset(), records.crcValue(), keyId, next),
                segmentPurger.held(), segmentPurger.unneeded());
    }

    /** Requests to the writer, in one order. */
    sealed interface WriteRequest {

        /** Entries and state. */
        record Append(LogAppend append) implements WriteRequest {
        }

        /** A snapshot record, whose file exists; {@code durable} runs when the record is durable. */
        record SnapshotRecord(Snapshot snapshot, Runnable durable) implements WriteRequest {
        }

        /** See {@link LogWriter#beginIndependentSegment}. */
        record BeginSegment(CompletableFuture<Long> lastIndex) implements WriteRequest {
        }

        /** See {@link SegmentPurger#forgetBefore}; the index is not beyond the newest snapshot. */
        record ForgetBefore(long index, CompletableFuture<List<Segment>> remaining) implements WriteRequest {
        }
    }
}
