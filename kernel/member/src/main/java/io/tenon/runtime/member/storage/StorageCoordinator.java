package io.tenon.runtime.member.storage;

import io.tenon.api.backup.ChangeFeed.StoreView;
import io.tenon.api.consensus.LogMark;
import io.tenon.api.loop.LoopHost;
import io.tenon.api.memory.HeapAccount;
import io.tenon.api.memory.HeapBudget;
import io.tenon.api.metrics.MetricSink;
import io.tenon.spi.state.DerivedRows;
import io.tenon.spi.state.Rows;
import io.tenon.spi.storage.Bucket;
import io.tenon.spi.storage.EngineClosedException;
import io.tenon.spi.storage.EngineCorruptException;
import io.tenon.spi.storage.EngineException;
import io.tenon.spi.storage.EngineSession;
import io.tenon.spi.storage.EngineSize;
import io.tenon.spi.storage.EngineView;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Passes rows from the apply loop to the engine: collects them in an open batch, seals it when it is due, gives it to the engine's loop, and
 * keeps it readable until the engine has saved it. Owned by the apply loop.
 *
 * <p>{@code saved mark <= marks of sealed batches <= applied mark}, in this order.
 */
public final class StorageCoordinator {
    /** An engine that keeps up gets small batches, because syncs of the log wait for all that it writes at once. */
    static final long MAX_IDLE_BATCH_BYTES = 2 << 20;
    /** A batch is sealed early when no entry is applied for a tenth of its time, and at least this long. A store at rest is then as current as etcd's. */
    private static final long MIN_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    /** The most tasks that one call gives the engine: a batch, a flush and a rewrite of the store. */
    private static final int TASKS_A_CALL = 3;

    /** Deletions that seal a batch. Fewer than other changes: new rows share pages, but each deletion may touch a page of its own. */
    private static final int MOST_DELETIONS = 1_000;
    /** An engine holds the page of a deleted row in the heap until its commit ends, and once more in the buffer of that commit. */
    private static final int DELETION_BYTES = 32 << 10;
    private static final int MIN_BATCH_DELETIONS = 64;
    private static final int MAX_BATCHES_OF_DELETIONS = 32;

    /** Copies of derived rows may take a quarter of the limit of unsaved rows, and each commit of those that are not copied an eighth. */
    private static final int TAIL_PARTS_PER_COPIES = 4;
    private static final int TAIL_PARTS_PER_PIECE = 8;
    /** The heap that a row takes in a batch beside its key and value. */
    private static final int ROW_BYTES = 56;

    /** Limits of a batch that waits for the continuous backup: see {@link #awaitsBackup}. */
    private static final long BACKUP_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final int MAX_WAITING_OPERATIONS = 100_000;

    private final LoopHost loops;
    private final ChangeBuffer changes;
    private final StorageTimes times = new StorageTimes();
    private volatile BatchLimits limits;
    private final Consumer<Runnable> onApplyLoop;
    /** Sealed and not saved yet, oldest first; then the open one. Never empty. */
    private final List<MemTable> segments = new ArrayList<>(List.of(new MemTable()));
    /** Written by the apply loop alone. */
    private volatile Optional<EngineLoop> engine = Optional.empty();
    private Optional<SharedView> view = Optional.empty();
    /** Views that new readers may still use: released once newer rows are published. */
    private final List<SharedView> superseded = new ArrayList<>();
    private final List<Runnable> whenReleased = new ArrayList<>();
    private boolean changed;
    private boolean holdsDerivedRows;
    private volatile EngineSize lastSize = new EngineSize(0, 0);
    /** Without derived rows: they take no heap, so they must not take the pool from its other users. */
    private final AtomicLong sealedBytes = new AtomicLong();
    private final HeapAccount account = HeapAccount.open(HeapBudget.UNSAVED_ROWS, sealedBytes::get);
    private long openSinceNanos;
    /** The newest index that {@link #sealIfDue} has seen, and since when the open batch has been idle. */
    private long seenIndex = -1;
    private long idleSinceNanos;
    /** When the open batch last did not wait for the continuous backup. */
    private long freeAtNanos;
    private LogMark saved = LogMark.ZERO;
    /** Some rows of the entry at the applied mark are still missing. */
    private boolean incomplete;
    private final List<Runnable> whenComplete = new ArrayList<>();
    private BiConsumer<StorePlace, EngineCorruptException> onDamage = (_, _) -> { };

    /**
     * @param batchNanos    longest time that rows wait before they are given to the engine
     * @param batchOps      changes that seal a batch
     * @param batchBytes    bytes that seal a batch
     * @param mostTailBytes bytes that may be unsaved before the apply loop pauses
     */
    public record BatchLimits(long batchNanos, int batchOps, long batchBytes, long mostTailBytes) {
    }

    /**
     * @param onApplyLoop runs work of the engine's loop on the apply loop; never refuses
     * @param changes     gets every row, too
     */
    public StorageCoordinator(LoopHost loops, BatchLimits limits, Consumer<Runnable> onApplyLoop, ChangeBuffer changes) {
        this.changes = changes;
        this.loops = loops;
        this.limits = limits;
        this.onApplyLoop = onApplyLoop;
    }

    /** Sets the receiver of damage that a reader or writer of the store finds; it runs on the thread of that one. Called before {@link #attach}. */
    public void onDamage(BiConsumer<StorePlace, EngineCorruptException> receiver) {
        onDamage = receiver;
    }

    public void put(Bucket bucket, byte[] key, byte[] value) {
        open().put(bucket, key, value);
        changes.put(bucket, key, value);
    }

    /**
     * Copies the rows if they fit. Otherwise they stay derived, and no further entry is applied until they are saved: they keep the state of their machine
     * in memory, and further entries would build a second one beside it.
     */
    public void putAll(DerivedRows rows) {
        long heapBytes = rows.sizeBytes() + (long) ROW_BYTES * rows.count();
        DerivedRows.EarlierRows earlier = DerivedRows.EarlierRows.of(rows());
        if (segments.stream().mapToLong(MemTable::copiedBytes).sum() + heapBytes <= limits.mostTailBytes() / TAIL_PARTS_PER_COPIES) {
            open().addCopiedBytes(heapBytes);
            rows.scan(earlier, (key, value) -> {
                put(Bucket.KEY, key, value);
                return true;
            });
        } else {
            open().putAll(rows);
            changes.skip(rows, earlier);
            holdsDerivedRows = true;
        }
    }

    /** True while unsaved or published rows include derived ones. */
    public boolean holdsDerivedRows() {
        return holdsDerivedRows;
    }

    public void delete(Bucket bucket, byte[] key) {
        open().delete(bucket, key);
        changes.delete(bucket, key);
    }

    /** Seals the open batch if it has all the deletions that one commit may have, and returns how many may follow. Called between entries. */
    public int makeRoomForDeletions(LogMark applied, long nowNanos) {
        int maxDeletions = maxBatchDeletions();
        if (open().deletions() >= maxDeletions) {
            sealIfDue(applied, nowNanos);
        }
        boolean isBehind = segments.stream().mapToLong(MemTable::deletions).sum() >= (long) MAX_BATCHES_OF_DELETIONS * maxDeletions;
        return isBehind ? 0 : Math.max(0, maxDeletions - open().deletions());
    }

    private int maxBatchDeletions() {
        return Math.clamp(limits.mostTailBytes() / DELETION_BYTES, MIN_BATCH_DELETIONS, Integer.MAX_VALUE);
    }

    /** The rows that a continuous backup has not released. Thread-safe. */
    public ChangeBuffer changes() {
        return changes;
    }

    /** The state was read from the engine, and nothing was applied since: the changes for a continuous backup begin here. */
    public void beginChanges(LogMark applied, LongSupplier revision, long nowNanos) {
        if (changes.isOn()) {
            changes.begin(applied, revision.getAsLong(), openView(), nowNanos);
            freeAtNanos = nowNanos;
        }
    }

    /** Replaces the age and the operations at which a batch is sealed. Called by one thread at a time. */
    public void limitBatches(long batchNanos, int batchOps) {
        limits = new BatchLimits(batchNanos, batchOps, limits.batchBytes, limits.mostTailBytes);
    }

    /** True while rows of the last applied entry are still to come. */
    public boolean isInEntry() {
        return incomplete;
    }

    /** All rows as they are now. */
    public Rows rows() {
        return new MergedRows(segments, view);
    }

    /** True if {@link #rows} must be published although nothing was applied: the published rows keep an old view of the engine open. */
    public boolean rowsChanged() {
        return changed;
    }

    /** {@link #rows} were published: new readers no longer use older views. */
    public void rowsPublished() {
        changed = false;
        holdsDerivedRows = holdsDerivedRows && segments.stream().anyMatch(MemTable::hasDerivedRows);
        releaseSuperseded();
    }

    /**
     * Releases old views that a swap waits for, although rows cannot be published while a machine is being replaced. Readers that ask for the
     * old rows then wait for the next publication.
     */
    public void releaseAwaited() {
        if (!whenReleased.isEmpty()) {
            releaseSuperseded();
        }
    }

    private void releaseSuperseded() {
        superseded.forEach(SharedView::release);
        superseded.clear();
        List<Runnable> waiting = List.copyOf(whenReleased);
        whenReleased.clear();
        waiting.forEach(Runnable::run);
    }

    /** The rows the engine has, without the unsaved ones; unlike {@link #rows}, any thread may read every bucket of these. */
    public Rows savedRows() {
        return new MergedRows(List.of(), view);
    }

    /** False while so many rows are unsaved that the loop must not apply more. */
    public boolean hasRoom() {
        long sealed = sealedBytes.get();
        long unsavedBytes = sealed + open().sizeBytes();
        // The loop waits for the pool only while a commit is under way, whose end wakes it.
        return !holdsDerivedRows && unsavedBytes < limits.mostTailBytes() && (sealed == 0 || account.admits(unsavedBytes));
    }

    /** An entry was applied, but some of its rows come later: nothing is sealed before {@link #entryComplete}. */
    public void entryIncomplete() {
        incomplete = true;
    }

    /** The last row of the entry is there. Runs what waited for it. */
    public void entryComplete() {
        incomplete = false;
        List<Runnable> waiting = List.copyOf(whenComplete);
        whenComplete.clear();
        waiting.forEach(Runnable::run);
    }

    /** Runs work that needs exactly the state at the applied mark: now, or once all rows of its entry are there. */
    public void whenEntryComplete(Runnable work) {
        if (incomplete) {
            whenComplete.add(work);
        } else {
            work.run();
        }
    }

    /** Gives the open batch to the engine when it is old, long or large enough. */
    public void sealIfDue(LogMark applied, long nowNanos) {
        if (incomplete) {
            return;
        }
        MemTable open = open();
        idleSinceNanos = applied.index() == seenIndex ? idleSinceNanos : nowNanos;
        seenIndex = applied.index();
        if (awaitsBackup(open, nowNanos) || open.isEmpty()) {
            openSinceNanos = nowNanos;
            return;
        }
        boolean isFull = open.sizeBytes() >= limits.batchBytes();
        boolean due = nowNanos - dueAtNanos() >= 0 || open.hasDerivedRows() || open.operations() >= limits.batchOps()
                || open.deletions() >= Math.min(MOST_DELETIONS, maxBatchDeletions())
                || (open.sizeBytes() >= MAX_IDLE_BATCH_BYTES && sealedBytes.get() == 0);
        if (engine.isPresent() && (isFull ? engine.get().hasRoomForFullBatch() : due && engine.get().hasRoom())) {
            seal(applied, nowNanos);
        }
    }

    /**
     * A compaction stays unsaved until the backup has the revisions that it removes: after a crash the log then brings them again. Entries are applied and
     * answered meanwhile. The limits are for a target that does not answer.
     */
    private boolean awaitsBackup(MemTable open, long nowNanos) {
        if (open.isEmpty() || !changes.isBehindCompaction()) {
            freeAtNanos = nowNanos;
            return false;
        }
        return nowNanos - freeAtNanos < BACKUP_TIMEOUT_NANOS && open.operations() < MAX_WAITING_OPERATIONS && !open.hasDerivedRows()
                && open.sizeBytes() < Math.min(limits.batchBytes(), limits.mostTailBytes() / 2);
    }

    /** When {@link #sealIfDue} is due next if no rows come and the engine's queue does not change. */
    public long sealAtNanos() {
        return open().isEmpty() || incomplete || engine.isEmpty() || !engine.get().hasRoom() ? Long.MAX_VALUE : dueAtNanos();
    }

    /** Rows that a compaction removes between entries are no activity, so their pause counts from the opening of the batch. */
    private long dueAtNanos() {
        long pauseNanos = Math.max(MIN_PAUSE_NANOS, limits.batchNanos() / 10);
        return openSinceNanos + Math.min(limits.batchNanos(), Math.max(0, idleSinceNanos - openSinceNanos) + pauseNanos);
    }

    /**
     * False while so many tasks wait for the engine (it rewrites its store, say) that calls of clients must be refused: an overflow of its
     * queue ends the node.
     */
    public boolean takesCalls() {
        return engine.isPresent() && engine.get().hasRoomFor(TASKS_A_CALL * (whenComplete.size() + 1));
    }

    /** Saves everything applied so far and makes it durable. */
    public void flush(LogMark applied, long nowNanos, Consumer<LogMark> onDurable) {
        flush(applied, nowNanos, new Outcome<>(onDurable, () -> { }));
    }

    /** As above, for callers that must know if the engine goes away first. */
    public void flush(LogMark applied, long nowNanos, Outcome<LogMark> outcome) {
        requireEngine();
        sealAndSubmit(applied, nowNanos, new EngineLoop.Task.Flush(outcome.onDone, outcome.onDropped));
    }

    /** As {@link #flush}, then rewrites the store without unused space; the outcome is the error if that failed, else empty. */
    public void defragment(LogMark applied, long nowNanos, Outcome<Optional<EngineException>> outcome) {
        flush(applied, nowNanos, durable -> { });
        EngineLoop.Task task = new EngineLoop.Task.Defragment(outcome.onDone, outcome.onDropped);
        whenEntryComplete(() -> engine.ifPresentOrElse(loop -> loop.submit(task), () -> EngineLoop.drop(task)));
    }

    /** Opens a view of the engine that shows exactly what is applied now: unsaved rows are saved first, and no later ones. */
    public void viewAt(LogMark applied, long nowNanos, Outcome<EngineView> outcome) {
        requireEngine();
        sealAndSubmit(applied, nowNanos, new EngineLoop.Task.View(outcome.onDone, outcome.onDropped));
    }

    /** Opens a view as {@link #viewAt}. Every later batch also goes to the spool, until {@link #unspool} or the swap. */
    public void copyAt(LogMark applied, long nowNanos, Spool spool, Outcome<EngineView> outcome) {
        requireEngine();
        sealAndSubmit(applied, nowNanos, new EngineLoop.Task.Copy(spool, outcome.onDone, outcome.onDropped));
    }

    /** The spool is no longer read. */
    public void unspool() {
        engine.ifPresent(loop -> loop.submit(new EngineLoop.Task.Unspool()));
    }

    /** Runs a swap in the place of the engine's loop; it may replace the session. */
    public void swapSession(SessionReplacement swap) {
        EngineLoop.Task task = new EngineLoop.Task.Replace(swap);
        engine.ifPresentOrElse(loop -> loop.submit(task), () -> EngineLoop.drop(task));
    }

    /**
     * Callbacks for a task of the engine. Exactly one of the two is called, on another thread.
     *
     * @param onDone    with the result
     * @param onDropped the engine went away before
     */
    public record Outcome<T>(Consumer<T> onDone, Runnable onDropped) {
    }

    private void requireEngine() {
        if (engine.isEmpty()) {
            throw new EngineClosedException();
        }
    }

    private void sealAndSubmit(LogMark applied, long nowNanos, EngineLoop.Task then) {
        whenEntryComplete(() -> {
            if (engine.isEmpty()) {
                EngineLoop.drop(then);
                return;
            }
            seal(applied, nowNanos);
            engine.get().submit(then);
        });
    }

    private void seal(LogMark applied, long nowNanos) {
        MemTable open = open();
        open.seal(applied);
        changes.sealed();
        sealedBytes.addAndGet(open.heldBytes());
        engine.orElseThrow().submit(commitOf(open));
        segments.add(new MemTable());
        openSinceNanos = nowNanos;
        freeAtNanos = nowNanos;
    }

    private EngineLoop.Task commitOf(MemTable memTable) {
        long maxPieceBytes = Math.min(ImportBatch.MOST_BYTES, limits.mostTailBytes() / TAIL_PARTS_PER_PIECE);
        return new EngineLoop.Task.Commit(memTable, Math.min(maxPieceBytes, limits.batchBytes()));
    }

    /**
     * A view of the last commit; the caller closes it. While a batch is being saved, the view may have a part of its rows ({@link SplitCommit}), so state is
     * restored from it only when all batches are saved. Thread-safe.
     */
    public EngineView openView() {
        return engine.orElseThrow(EngineClosedException::new).view();
    }

    /** As {@link EngineSession#checkFiles}, on the caller's thread. */
    public long checkFiles(long maxBytes) throws EngineException {
        return engine.orElseThrow(EngineClosedException::new).session().checkFiles(maxBytes);
    }

    /** Thread-safe. */
    public EngineSize size() {
        return engine.map(EngineLoop::size).orElse(lastSize);
    }

    /** As {@link EngineSession#heapBytes}; 0 without an engine. Thread-safe. */
    public long engineHeapBytes() {
        Optional<EngineLoop> now = engine;
        return now.isPresent() ? now.get().session().heapBytes() : 0;
    }

    /** True while {@link #engineHeapBytes} includes rows whose removal is not saved yet. */
    public boolean willFreeHeap() {
        return engineHeapBytes() > 0 && segments.stream().anyMatch(segment -> segment.deletions() > 0);
    }

    /** Thread-safe. */
    public EngineWork engineWork() {
        return engine.map(EngineLoop::work).orElse(EngineWork.NONE);
    }

    /** How long the engines took, over all swaps. Thread-safe. */
    public StorageTimes times() {
        return times;
    }

    /** Called on any thread. */
    public void report(MetricSink sink) {
        times.report(sink);
        sink.gauge("tenon_storage_tasks_waiting", "Batches and other tasks that wait for the storage engine.", engine.map(EngineLoop::waiting).orElse(0));
        sink.gauge("tenon_storage_unsaved_bytes", "Rows that are applied and wait for the storage engine.", sealedBytes.get());
    }

    /** The bytes of all batches that the engine has not saved, with the open one. */
    public long unsavedBytes() {
        return sealedBytes.get() + open().heldBytes();
    }

    /** The bytes of the batches that wait for the engine. Thread-safe. */
    public long sealedBytes() {
        return sealedBytes.get();
    }

    /** Thread-safe. */
    public boolean attached() {
        return engine.isPresent();
    }

    /**
     * Starts to save into this session; rows that it already has are not saved again. Several segments may have the same mark, since rows are
     * also removed between entries. The session's mark does not tell which of these it has, so all of them are saved again, in order, which
     * is harmless.
     */
    public void attach(EngineSession session) {
        saved = session.applied();
        var listener = new EngineLoop.Listener(done -> onApplyLoop.accept(() -> saved(done)), done -> onApplyLoop.accept(() -> swapped(done)),
                (place, damage) -> onDamage.accept(place, damage));
        engine = Optional.of(new EngineLoop(session, loops, times, listener));
        view = Optional.of(new SharedView(openView()));
        lastSize = session.size();
        while (segments.size() > 1 && segments.getFirst().mark().index() < saved.index()) {
            sealedBytes.addAndGet(-segments.removeFirst().heldBytes());
        }
        for (MemTable memTable : segments.subList(0, segments.size() - 1)) {
            engine.get().submit(commitOf(memTable));
        }
    }

    /**
     * Stops using the engine, and returns what must be closed on another thread, the loop first. Unsaved rows stay, and are saved by the next
     * engine.
     */
    public Optional<Detached> detach() {
        Optional<Detached> detached = engine.map(loop -> new Detached(loop, saved));
        engine = Optional.empty();
        changes.takeOrigin().ifPresent(StoreView::close);
        releaseSuperseded();
        view.ifPresent(SharedView::release);
        view = Optional.empty();
        return detached;
    }

    /** Drops the unsaved rows, because a snapshot replaces them and all earlier ones. Only while no engine is attached. */
    public void dropUnsaved() {
        if (engine.isPresent() || incomplete) {
            throw new IllegalStateException("unsaved rows dropped under an attached engine, or in mid-entry");
        }
        segments.clear();
        segments.add(new MemTable());
        sealedBytes.set(0);
        holdsDerivedRows = false;
    }

    /**
     * An engine that only its loop still uses.
     *
     * @param saved only the engine has the rows up to this entry, whatever it reports itself
     */
    public record Detached(EngineLoop loop, LogMark saved) {

        /** Waits for a running commit or swap; no other one starts. Blocks. Idempotent. */
        public void stop() {
            loop.close();
        }

        /** Stops, then closes the session. Blocks. */
        public void close() throws EngineException {
            stop();
            loop.session().close();
        }
    }

    private void saved(EngineLoop.SavedSegment done) {
        if (engine.isEmpty() || engine.get() != done.by()) {
            done.view().release();
            return;
        }
        if (segments.getFirst() != done.memTable()) {
            throw new IllegalStateException("engine saved " + done.memTable().mark() + " before " + segments.getFirst().mark());
        }
        segments.removeFirst();
        sealedBytes.addAndGet(-done.memTable().heldBytes());
        saved = done.memTable().mark();
        supersede(done.view());
        lastSize = done.by().size();
    }

    private void supersede(SharedView next) {
        view.ifPresent(superseded::add);
        view = Optional.of(next);
        changed = true;
    }

    private void swapped(EngineLoop.ReplacedSession done) {
        if (engine.isEmpty() || engine.get() != done.by()) {
            done.view().release();
            done.onReleased().run();
            return;
        }
        supersede(done.view());
        whenReleased.add(done.onReleased());
        lastSize = done.by().size();
    }

    private MemTable open() {
        return segments.getLast();
    }
}
