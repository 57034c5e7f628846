package io.tenon.mvcc.read;

import io.tenon.api.CallContext;
import io.tenon.api.Refusal;
import io.tenon.api.Refusals;
import io.tenon.api.RefusedException;
import io.tenon.api.Reply;
import io.tenon.api.StatusCode;
import io.tenon.api.loop.Inbox;
import io.tenon.api.loop.ShortReads;
import io.tenon.api.loop.WorkerPool;
import io.tenon.api.status.BundleFaults;
import io.tenon.mvcc.index.HeldIndexes;
import io.tenon.mvcc.index.IndexView;
import io.tenon.spi.state.Rows;
import io.tenon.spi.storage.Bucket;
import io.tenon.spi.storage.EngineClosedException;
import io.tenon.spi.storage.EngineCorruptException;
import io.tenon.spi.storage.RowVisitor;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs reads over the newest published view. A read that finds no engine is parked, and retried when rows are published or time has passed,
 * until its deadline.
 *
 * <p>Thread-safe; {@link #publish}, {@link #retryParked} and {@link #retire} are called on the apply loop.
 */
public final class Reads {
    static final Refusal NO_ENGINE = Refusal.of(StatusCode.UNAVAILABLE, "etcdserver: storage engine is not available");
    static final Duration PATIENCE = Duration.ofSeconds(5);
    private static final Logger LOG = LoggerFactory.getLogger(Reads.class);
    private static final int MOST_PARKED = 4096;
    /** How often a read takes newer rows because those it had were out of date, before it is parked. */
    private static final int MOST_TURNS = 8;
    private final WorkerPool workers;
    private final ShortReads shortReads;
    private final Consumer<String> onCorruption;
    private final Inbox<Attempt<?>> parked = new Inbox<>(MOST_PARKED);
    /** The pins of the responses that clients are receiving. */
    private final Set<ViewPin> holds = ConcurrentHashMap.newKeySet();
    private final HeldIndexes heldIndexes = new HeldIndexes();
    private volatile boolean retired;
    private volatile MvccView newest = new MvccView(IndexView.empty(), NoRows.NO_ROWS, MvccView.FIRST_REVISION, MvccView.NEVER_COMPACTED);

    /** @param onCorruption gets the finding, and stops the node */
    public Reads(WorkerPool workers, Consumer<String> onCorruption) {
        this.workers = workers;
        shortReads = workers.shortReads();
        this.onCorruption = onCorruption;
    }

    /**
     * A read with its caller.
     *
     * @param elsewhere sends the request to the keyspace that took over; runs instead of the read after the handover, because nothing
     *                  is published here any more
     */
    public record Request<T>(Function<MvccView, T> read, Reply<T> reply, Runnable elsewhere) {
    }

    /**
     * One read in progress.
     *
     * @param hold of the answer that it is a part of; empty for a read that makes the whole answer
     */
    private record Attempt<T>(Request<T> request, Optional<ViewPin> hold, long deadlineNanos) {

        void refuse(Refusal refusal) {
            request.reply.refuse(refusal);
        }
    }

    public void publish(MvccView view) {
        boolean compacted = view.compactRevision() > newest.compactRevision();
        newest = view;
        if (compacted) {
            holds.stream().filter(viewPin -> viewPin.isHurtBy(view.compactRevision())).forEach(viewPin -> viewPin.keep(view, System.nanoTime()));
        }
        retryParked();
    }

    /** Releases the index of the newest view. Reads are parked until the next view is published. Called on the apply loop. */
    public void withdraw() {
        newest = new MvccView(IndexView.empty(), NoRows.NO_ROWS, newest.revision(), newest.compactRevision());
    }

    /**
     * Frees the nodes that only the published index holds. Readers get the same answers as before. Called on the apply loop.
     *
     * @param later a later state of the published index
     */
    public void replaceIndex(IndexView later) {
        MvccView view = newest;
        newest = new MvccView(later, view.rows(), view.revision(), view.compactRevision(), view.summaries());
    }

    /**
     * Keeps rows readable for an answer that takes more than one read.
     *
     * @param revision compactions up to this one take none of the rows
     * @param view     has the rows, and the caller has acquired it
     */
    public ViewPin hold(long revision, MvccView view) {
        ViewPin viewPin = new ViewPin(revision, heldIndexes);
        holds.add(viewPin);
        if (retired || viewPin.isHurtBy(newest.compactRevision())) {
            viewPin.keep(view, System.nanoTime());
        }
        return viewPin;
    }

    void release(ViewPin viewPin) {
        holds.remove(viewPin);
        viewPin.release();
    }

    /** A reader that keeps a view for long registers it here. */
    public HeldIndexes heldIndexes() {
        return heldIndexes;
    }

    public MvccView newest() {
        return newest;
    }

    /** Runs a read that touches a few keys on this thread, unless it is likely to wait for the disk. That needs {@code mayFindRows} to hold. */
    public <T> void runHere(Request<T> request, Predicate<MvccView> mayFindRows) {
        if (!shortReads.areFast() && !mayFindRows.test(newest)) {
            // Its duration says nothing about the disk.
            attempt(new Attempt<>(request, Optional.empty(), System.nanoTime() + PATIENCE.toNanos()));
        } else if (!queueForDisk(request, mayFindRows)) {
            runShort(request);
        }
    }

    /** False also if the queue is full. The caller's thread then waits for the disk, and takes no further requests meanwhile. */
    private boolean queueForDisk(Request<?> request, Predicate<MvccView> mayFindRows) {
        return !shortReads.areFast() && mayFindRows.test(newest) && shortReads.execute(() -> runShort(request));
    }

    private <T> void runShort(Request<T> request) {
        Request<T> timed = new Request<>(view -> shortReads.timed(() -> request.read.apply(view)), request.reply, request.elsewhere);
        attempt(new Attempt<>(timed, Optional.empty(), System.nanoTime() + PATIENCE.toNanos()));
    }

    /** As {@link #runHere} on the caller's own thread. */
    public <T> void runAtHome(CallContext context, Request<T> request, Predicate<MvccView> mayFindRows) {
        if (queueForDisk(request, mayFindRows)) {
            return;
        }
        try {
            context.home().execute(() -> runHere(request, mayFindRows));
        } catch (RejectedExecutionException e) {
            request.reply.refuse(Refusals.SERVER_STOPPED); // its connection is being closed
        }
    }

    /** Runs a read on a worker. */
    public <T> void runOnWorker(Request<T> request) {
        submit(new Attempt<>(request, Optional.empty(), System.nanoTime() + PATIENCE.toNanos()));
    }

    /** Runs the next read of an answer on a worker. */
    <T> void readOn(ViewPin viewPin, Function<MvccView, T> read, Reply<T> reply) {
        submit(new Attempt<>(new Request<>(read, reply, () -> reply.refuse(NO_ENGINE)), Optional.of(viewPin), System.nanoTime() + PATIENCE.toNanos()));
    }

    /** Runs a read for a caller that may block, and returns its result. */
    public <T> T runNow(Function<MvccView, T> read) {
        for (int turn = 0; turn < MOST_TURNS; turn++) {
            Optional<T> found = runOnce(read, newest);
            if (found.isPresent()) {
                return found.get();
            }
        }
        throw new EngineClosedException();
    }

    private <T> T runHeld(Function<MvccView, T> read, ViewPin viewPin) {
        for (int turn = 0; turn < MOST_TURNS; turn++) {
            if (viewPin.isOver()) {
                throw Refusals.COMPACTED.asException();
            }
            Optional<T> found = runOnce(read, viewPin.own().orElse(newest));
            if (found.isPresent()) {
                return found.get();
            }
        }
        throw new EngineClosedException();
    }

    /** Retries parked reads; those past their deadline are refused. */
    public void retryParked() {
        long nowNanos = System.nanoTime();
        holds.forEach(viewPin -> viewPin.expire(nowNanos));
        int waiting = parked.size();
        if (waiting > 0) {
            parked.drain(attempt -> {
                if (nowNanos - attempt.deadlineNanos >= 0) {
                    attempt.refuse(NO_ENGINE);
                } else {
                    submit(attempt);
                }
            }, waiting);
        }
    }

    public boolean nothingParked() {
        return parked.size() == 0;
    }

    /** The keyspace was handed over: parked and later reads go to the next version of the bundle. */
    public void retire() {
        holds.forEach(viewPin -> viewPin.keep(newest, System.nanoTime()));
        retired = true;
        passOn();
    }

    public boolean retired() {
        return retired;
    }

    /** Called by the apply loop once, and then by each thread that parks a read too late. One at a time. */
    private synchronized void passOn() {
        parked.drain(attempt -> attempt.request.elsewhere.run(), MOST_PARKED);
    }

    private void submit(Attempt<?> attempt) {
        if (!workers.execute(() -> attempt(attempt))) {
            attempt.refuse(Refusals.TOO_MANY_REQUESTS);
        }
    }

    private <T> void attempt(Attempt<T> attempt) {
        if (retired && attempt.hold.isEmpty()) {
            attempt.request.elsewhere.run();
            return;
        }
        // Reads of callers that have left would keep the workers from all others.
        if (attempt.hold.isEmpty() && !attempt.request.reply.isWanted()) {
            attempt.refuse(Refusals.REQUEST_CANCELED);
            return;
        }
        long begunNanos = System.nanoTime();
        T answer;
        try {
            answer = attempt.hold.isPresent() ? runHeld(attempt.request.read, attempt.hold.get()) : runNow(attempt.request.read);
        } catch (RefusedException e) {
            attempt.refuse(e.refusal());
            return;
        } catch (EngineClosedException e) {
            park(attempt);
            return;
        } catch (EngineCorruptException e) {
            // The client must not wait, and the node must not continue with a corrupt store.
            attempt.refuse(Refusals.CORRUPT_CLUSTER);
            onCorruption.accept(e.getMessage());
            return;
        } catch (RuntimeException | LinkageError | StackOverflowError e) {
            // A bug, or a lost row: the caller must still get an answer.
            LOG.error("a read failed", e);
            attempt.refuse(Refusal.unknown("etcdserver: read failed: " + e.getMessage() + BundleFaults.report(e)));
            return;
        }
        attempt.request.reply.onWork(System.nanoTime() - begunNanos);
        attempt.request.reply.accept(answer);
    }

    private void park(Attempt<?> attempt) {
        if (!parked.offer(attempt)) {
            attempt.refuse(NO_ENGINE);
        } else if (retired) {
            passOn();
        }
    }

    /** Empty when the rows were out of date. */
    private <T> Optional<T> runOnce(Function<MvccView, T> read, MvccView view) {
        if (!view.rows().acquire()) {
            return Optional.empty();
        }
        try {
            return Optional.of(read.apply(view));
        } catch (MvccView.MissingRowException e) {
            // A compaction may have removed the row since, which the newest view shows. Otherwise the row is lost.
            if (newest.compactRevision() > view.compactRevision()) {
                return Optional.empty();
            }
            throw e;
        } finally {
            view.rows().release();
        }
    }

    /** While nothing is published. */
    private enum NoRows implements Rows {
        NO_ROWS;

        @Override
        public boolean acquire() {
            return false;
        }

        @Override
        public void release() {
            throw new IllegalStateException("rows released that cannot be acquired");
        }

        @Override
        public Optional<byte[]> get(Bucket bucket, byte[] key) {
            throw new EngineClosedException();
        }

        @Override
        public void scan(Bucket bucket, byte[] from, byte[] toExclusive, RowVisitor visitor) {
            throw new EngineClosedException();
        }
    }
}
