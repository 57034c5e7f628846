package io.tenon.runtime.member.storage;

import io.tenon.api.consensus.LogMark;
import io.tenon.api.loop.Inbox;
import io.tenon.api.loop.Loop;
import io.tenon.api.loop.LoopHandle;
import io.tenon.api.loop.LoopHost;
import io.tenon.api.loop.LoopRole;
import io.tenon.spi.storage.EngineCorruptException;
import io.tenon.spi.storage.EngineException;
import io.tenon.spi.storage.EngineSession;
import io.tenon.spi.storage.EngineSize;
import io.tenon.spi.storage.EngineView;
import io.tenon.spi.storage.SealedBatch;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** The only writer of the engine's session. Made when a session is opened, closed before the session is. */
final class EngineLoop implements Loop {
    /** Tasks that may wait; the coordinator keeps far fewer in flight. */
    private static final int INBOX_CAPACITY = 256;
    private static final long RECLAIM_EVERY_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
    private static final long RECLAIM_BUDGET_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private final LoopHost clock;
    private final StorageTimes times;
    private final Listener listener;
    private final Inbox<Task> inbox = new Inbox<>(INBOX_CAPACITY);
    private final LoopHandle handle;
    /** Written by this loop alone. */
    private volatile EngineSession session;
    private volatile EngineSize size;
    /** Counts the views of the session that are read for long, such as a snapshot on its way, so that closing the session can wait for them. */
    private Set<Object> lentViews = ConcurrentHashMap.newKeySet();
    private Optional<Spool> spool = Optional.empty();
    private long reclaimAtNanos;
    private boolean reclaimable;
    /** Written by this loop alone. */
    private volatile EngineWork work = EngineWork.NONE;

    /** The tasks of the engine, in order. */
    sealed interface Task {
        /** @param maxPieceBytes of each commit, if the batch has derived rows */
        record Commit(MemTable memTable, long maxPieceBytes) implements Task {
        }

        /** @param onDropped called instead if the engine goes away first, on the thread that closes it */
        record Flush(Consumer<LogMark> onDurable, Runnable onDropped) implements Task {
        }

        /** @param onDone gets the error if the store could not be rewritten; {@code onDropped} as for a flush */
        record Defragment(Consumer<Optional<EngineException>> onDone, Runnable onDropped) implements Task {
        }

        /** @param onView gets a view of the last commit, and must close it; {@code onDropped} as for a flush */
        record View(Consumer<EngineView> onView, Runnable onDropped) implements Task {
        }

        /** As a view; every commit from then on also goes to the spool, until {@link Unspool}. */
        record Copy(Spool spool, Consumer<EngineView> onView, Runnable onDropped) implements Task {
        }

        /** The spool is no longer read. */
        record Unspool() implements Task {
        }

        record Replace(SessionReplacement swap) implements Task {
        }
    }

    /**
     * The session that is read from now on, with a view of it: another one, or the same one whose rows have moved.
     *
     * @param onReleased called on the apply loop, once no new reader uses the previous session
     */
    record ReplacedSession(EngineLoop by, SharedView view, Runnable onReleased) {
    }

    /**
     * Receives what the apply loop must know.
     *
     * @param onDamage called on the thread that has found the damage
     */
    record Listener(Consumer<SavedSegment> onSaved, Consumer<ReplacedSession> onSwapped, BiConsumer<StorePlace, EngineCorruptException> onDamage) {
    }

    /** A segment that the engine has saved, and a view that shows it. */
    record SavedSegment(EngineLoop by, MemTable memTable, SharedView view) {
    }

    EngineLoop(EngineSession session, LoopHost loops, StorageTimes times, Listener listener) {
        clock = loops;
        this.times = times;
        this.session = session;
        this.listener = listener;
        size = session.size();
        reclaimAtNanos = loops.nowNanos();
        handle = loops.attach(LoopRole.ENGINE, "engine", this);
        inbox.onOffer(handle::wake);
    }

    void submit(Task task) {
        if (!inbox.offer(task)) {
            throw new IllegalStateException("engine queue holds " + inbox.size() + " of " + INBOX_CAPACITY + " tasks");
        }
    }

    int waiting() {
        return inbox.size();
    }

    /** A task that waits for its step is work, too. Thread-safe. */
    EngineWork work() {
        EngineWork now = work;
        return now.kind() == EngineWork.Kind.IDLE && inbox.size() > 0 ? new EngineWork(EngineWork.Kind.WRITE, now.finished()) : now;
    }

    boolean hasRoom() {
        return hasRoomFor(1);
    }

    /** Leaves the other half of the queue for tasks of the node itself. */
    boolean hasRoomFor(int tasks) {
        return inbox.size() + tasks <= INBOX_CAPACITY / 2;
    }

    /**
     * A full batch may use a part of that other half, because it would otherwise grow into a commit that exceeds the engine's memory. The limit of unsaved rows
     * permits at most 16 such batches.
     */
    boolean hasRoomForFullBatch() {
        return inbox.size() < INBOX_CAPACITY / 2 + INBOX_CAPACITY / 8;
    }

    /** The session in use; after {@link #close} the one to close. */
    EngineSession session() {
        return session;
    }

    /** A view of the last commit, which the caller closes. Thread-safe. */
    EngineView view() {
        return new DamageReportingView(session.view(), listener.onDamage, () -> { });
    }

    private EngineView lendView() {
        Set<Object> ofSession = lentViews;
        Object loan = new Object();
        ofSession.add(loan);
        return new DamageReportingView(session.view(), listener.onDamage, () -> ofSession.remove(loan));
    }

    EngineSize size() {
        return size;
    }

    /** This loop no longer uses the session when this returns; waiting tasks are dropped, and their segments stay unsaved. */
    void close() {
        handle.close();
        inbox.drain(EngineLoop::drop, INBOX_CAPACITY);
    }

    /** Reports that a task will not be run. */
    static void drop(Task task) {
        switch (task) {
            case Task.Flush flush -> flush.onDropped.run();
            case Task.View view -> view.onDropped.run();
            case Task.Defragment defragment -> defragment.onDropped.run();
            case Task.Copy copy -> copy.onDropped.run();
            case Task.Replace(SessionReplacement swap) -> swap.dropped();
            case Task.Commit _, Task.Unspool _ -> { }
        }
    }

    @Override
    public int step(long nowNanos) {
        try {
            return work(nowNanos);
        } catch (EngineCorruptException damage) {
            listener.onDamage.accept(StorePlace.FIRST, damage);
            throw damage;
        }
    }

    private int work(long nowNanos) {
        int done = inbox.drain(this::perform, 1);
        if (done == 0 && reclaimable && nowNanos - reclaimAtNanos >= 0) {
            work = new EngineWork(EngineWork.Kind.WRITE, work.finished());
            reclaim(nowNanos);
            done = 1;
        }
        if (done > 0) {
            work = new EngineWork(EngineWork.Kind.IDLE, work.finished() + 1);
        }
        return done;
    }

    @Override
    public long wakeAtNanos() {
        return reclaimable ? reclaimAtNanos : NEVER;
    }

    private void perform(Task task) {
        boolean rewrites = task instanceof Task.Defragment || task instanceof Task.Replace;
        work = new EngineWork(rewrites ? EngineWork.Kind.REWRITE : EngineWork.Kind.WRITE, work.finished());
        try {
            switch (task) {
                case Task.Commit(MemTable memTable, long maxPieceBytes) -> save(memTable, maxPieceBytes);
                case Task.Flush(Consumer<LogMark> onDurable, Runnable onDropped) -> onDurable.accept(session.flush());
                case Task.View(Consumer<EngineView> onView, Runnable onDropped) -> onView.accept(lendView());
                case Task.Copy(Spool to, Consumer<EngineView> onView, Runnable onDropped) -> {
                    spool = Optional.of(to);
                    onView.accept(lendView());
                }
                case Task.Unspool() -> spool = Optional.empty();
                case Task.Replace(SessionReplacement swap) -> replace(swap);
                case Task.Defragment(Consumer<Optional<EngineException>> onDone, Runnable onDropped) -> onDone.accept(defragment());
            }
        } catch (EngineException failure) {
            throw new EngineFailure(failure);
        }
    }

    /** All commits of a batch are one task, so that no other task sees a part of it. */
    private void save(MemTable memTable, long maxPieceBytes) throws EngineException {
        if (memTable.hasDerivedRows()) {
            SplitCommit.save(memTable, session, maxPieceBytes, this::commitPiece);
        } else {
            commit(memTable, memTable.mark());
        }
        size = session.size();
        reclaimable = true;
        listener.onSaved.accept(new SavedSegment(this, memTable, new SharedView(view())));
    }

    /** Each piece counts as progress, so that a long deletion is not taken for a disk that hangs. */
    private void commitPiece(SealedBatch piece, LogMark applied) throws EngineException {
        commit(piece, applied);
        work = new EngineWork(EngineWork.Kind.WRITE, work.finished() + 1);
    }

    private void commit(SealedBatch batch, LogMark applied) throws EngineException {
        long startNanos = clock.nowNanos();
        session.commit(batch, applied);
        times.commits().record(clock.nowNanos() - startNanos);
        spool.ifPresent(to -> to.append(applied, batch));
    }

    /** If the disk lacks space for a rewrite, the store stays unchanged; if the failure has damaged it, the next commit fails. */
    private Optional<EngineException> defragment() {
        long startNanos = clock.nowNanos();
        times.defragmentationBegins();
        try {
            session.defragment();
            letGoOfOldPlaces();
            return Optional.empty();
        } catch (EngineException failure) {
            return Optional.of(failure);
        } finally {
            times.defragmentationEnded(clock.nowNanos() - startNanos);
            size = session.size();
        }
    }

    /** Publishes a new view, because an old one keeps the space of its rows, and without a commit there would be no newer one. */
    private void letGoOfOldPlaces() {
        listener.onSwapped.accept(new ReplacedSession(this, new SharedView(view()), () -> { }));
    }

    private void replace(SessionReplacement swap) throws EngineException {
        spool = Optional.empty();
        Optional<EngineSession> next = swap.run(new SessionReplacement.ServingSession(session, lentViews::size));
        if (next.isPresent()) {
            session = next.get();
            lentViews = ConcurrentHashMap.newKeySet();
            size = session.size();
            reclaimable = true;
            listener.onSwapped.accept(new ReplacedSession(this, new SharedView(view()), swap::released));
        }
    }

    private void reclaim(long nowNanos) {
        try {
            reclaimable = session.reclaim(RECLAIM_BUDGET_NANOS);
            size = session.size();
            reclaimAtNanos = nowNanos + RECLAIM_EVERY_NANOS;
            if (reclaimable) {
                letGoOfOldPlaces();
            }
        } catch (EngineException failure) {
            throw new EngineFailure(failure);
        }
    }

    /** Stops the node: the engine could not keep what was applied. */
    static final class EngineFailure extends RuntimeException {
        private static final long serialVersionUID = 1L;

        EngineFailure(EngineException cause) {
            super(cause.getMessage(), cause);
        }
    }
}
