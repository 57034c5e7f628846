package io.tenon.mvcc;

import io.tenon.api.Refusals;
import io.tenon.api.Reply;
import io.tenon.api.loop.WorkerPool;
import io.tenon.api.memory.HeapBudget;
import io.tenon.mvcc.index.RevisionRow;
import io.tenon.mvcc.read.MvccView;
import io.tenon.spi.state.ApplyContext;
import io.tenon.spi.storage.Bucket;
import io.tenon.spi.storage.EngineClosedException;
import io.tenon.spi.storage.RowKeys;
import io.tenon.wire.etcdserverpb.CompactionResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.PriorityQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compaction. The log entry makes old revisions unreadable at once. Every member removes their rows later, in slices and on its own: first from
 * the index, then from the store. Of each key the oldest go first, so a restart between any two rows finds a valid state, and begins the
 * compaction again with the remaining rows.
 *
 * <p>Owned by the apply loop; the hash alone is computed on a worker.
 */
final class Compaction {
    private static final Logger LOG = LoggerFactory.getLogger(Compaction.class);
    /** Slices in one tick, however long it was. */
    private static final int MOST_SLICES = 16;
    private static final byte[] START = new byte[0];
    private final Keyspace keyspace;
    private final Results results;
    private final Supplier<Pace> pace;
    private final PriorityQueue<Waiter> waiters = new PriorityQueue<>((a, b) -> Long.compare(a.revision, b.revision));
    /** The key where the next slice of the index begins; empty after the last slice. */
    private Optional<byte[]> cursor;
    /**
     * The compaction that the current pass carries out. A later one waits for the next pass: compactions that come faster than a pass
     * would otherwise never reach the last keys, and never answer their callers.
     */
    private long passRevision;
    private final CompactedRows forgotten = new CompactedRows();
    /** The index waits until the gathered rows are removed. */
    private boolean removing;
    private HashStep hash = new HashStep.None();
    private OptionalLong lastTickNanos = OptionalLong.empty();
    private long startNanos = System.nanoTime();

    /** How fast rows are removed. */
    record Pace(int sliceRevisions, Duration sliceInterval) {
    }

    /**
     * Receivers of the results of a compaction.
     *
     * @param workers compute the hash
     * @param keepers save values before they are removed
     */
    record Results(CompactionHashes hashes, WorkerPool workers, MvccCounts counts, HistoryKeepers keepers) {
    }

    /** A caller that gets its response when the rows of a compaction are removed. */
    record Waiter(long revision, CompactionResponse answer, Reply<CompactionResponse> reply) {
    }

    /** The hash of a compaction. No row is removed before the hash has a view of all rows. */
    private sealed interface HashStep {

        record None() implements HashStep { }

        record Wanted(long revision, long compactRevision) implements HashStep { }

        final class Running implements HashStep {
            private volatile boolean done;
        }
    }

    Compaction(Keyspace keyspace, Results results, Supplier<Pace> pace) {
        this.keyspace = keyspace;
        this.results = results;
        this.pace = pace;
        cursor = isFinished() ? Optional.empty() : Optional.of(START);
        passRevision = keyspace.compactRevision();
    }

    /** No rows are left to be removed. */
    boolean isFinished() {
        return keyspace.finishedCompactRevision() == keyspace.compactRevision();
    }

    /** @throws io.tenon.api.RefusedException nothing was changed */
    void schedule(ApplyContext context, long revision) {
        if (revision <= keyspace.compactRevision()) {
            throw Refusals.COMPACTED.asException();
        }
        if (revision > keyspace.revision()) {
            throw Refusals.FUTURE_REVISION.asException();
        }
        // A hash is comparable between members only when the compaction before it was done; so it is in etcd.
        hash = isFinished() ? new HashStep.Wanted(revision, keyspace.compactRevision()) : withoutWanted();
        boolean isPassRunning = !isFinished() && cursor.filter(next -> next.length == 0).isEmpty();
        keyspace.compacted(revision);
        context.put(Bucket.META, Restore.SCHEDULED, RowKeys.first(revision));
        if (!isPassRunning) {
            beginPass();
        }
    }

    private void beginPass() {
        passRevision = keyspace.compactRevision();
        cursor = Optional.of(START);
        startNanos = System.nanoTime();
    }

    /** A hash that has not begun when the next compaction comes would cover rows that are already compacted. */
    private HashStep withoutWanted() {
        return switch (hash) {
            case HashStep.Running running -> running;
            case HashStep.Wanted wanted -> new HashStep.None();
            case HashStep.None none -> none;
        };
    }

    /** Answers when the rows of a compaction are removed. */
    void whenGone(Waiter waiter) {
        if (keyspace.finishedCompactRevision() >= waiter.revision) {
            waiter.reply.accept(waiter.answer);
        } else {
            waiters.add(waiter);
        }
    }

    /** Starts the hash of a compaction over the view that was just published. Called before anything is removed from it. */
    void published(MvccView view) {
        if (!(hash instanceof HashStep.Wanted wanted) || view.compactRevision() < wanted.revision || !view.rows().acquire()) {
            return;
        }
        HashStep.Running running = new HashStep.Running();
        if (results.workers.execute(() -> computeHash(view, wanted, running))) {
            hash = running;
        } else {
            view.rows().release(); // and again at the next tick
        }
    }

    private void computeHash(MvccView view, HashStep.Wanted wanted, HashStep.Running running) {
        try {
            results.hashes.add(HashKv.ofSummaries(view, wanted.revision, wanted.compactRevision));
        } catch (EngineClosedException e) {
            LOG.warn("no hash of compaction revision={}: the storage engine went away", wanted.revision);
        } finally {
            view.rows().release();
            running.done = true;
        }
    }

    /** Removes the rows that are due. */
    void tick(ApplyContext context, long nowNanos) {
        long slices = slicesSince(lastTickNanos, nowNanos);
        lastTickNanos = OptionalLong.of(nowNanos);
        if (hash instanceof HashStep.Wanted || !isFinished() && !limitPass(context, nowNanos)) {
            return;
        }
        for (long slice = slices; slice > 0 && !areRowsGone(); slice--) {
            performSlice(context);
        }
        boolean hashing = hash instanceof HashStep.Running running && !running.done;
        if (areRowsGone() && !hashing && !isFinished()) {
            finish(context);
        }
    }

    /**
     * Limits the pass to the compactions that no longer wait; false if all wait. A pass that has begun is within that limit, so it goes on while a later
     * compaction waits. Otherwise successive waits could keep all rows.
     */
    private boolean limitPass(ApplyContext context, long nowNanos) {
        results.keepers.releaseRows(keyspace, context.ports().events(), nowNanos);
        long releasedRevision = results.keepers.removedRevision();
        if (releasedRevision <= keyspace.finishedCompactRevision()) {
            return false;
        }
        passRevision = Math.min(passRevision, releasedRevision);
        return true;
    }

    private boolean areRowsGone() {
        return cursor.isEmpty() && forgotten.isEmpty();
    }

    private void performSlice(ApplyContext context) {
        long sliceNanos = System.nanoTime();
        if (removing) {
            List<RevisionRow> rows = removeRows(context);
            keyspace.summaries().remove(rows);
            results.counts.rowsRemoved(rows.size(), System.nanoTime() - sliceNanos);
        } else {
            List<byte[]> rows = new ArrayList<>();
            cursor = keyspace.index().compact(cursor.orElseThrow(), passRevision, pace.get().sliceRevisions, (main, sub, tombstone) ->
                    rows.add(tombstone ? RowKeys.tombstone(main, sub) : RowKeys.put(main, sub)));
            forgotten.add(rows);
            results.counts.indexCompacted(System.nanoTime() - sliceNanos);
        }
        removing = !forgotten.isEmpty() && (removing || cursor.isEmpty() || forgotten.isFull());
    }

    /** Removes the rows of one slice from the store, as far as the engine keeps up. */
    private List<RevisionRow> removeRows(ApplyContext context) {
        List<RevisionRow> rows = new ArrayList<>();
        int sliceRows = pace.get().sliceRevisions;
        int before;
        do {
            before = rows.size();
            forgotten.remove(Math.min(sliceRows - before, context.makeRoomForDeletions()), row -> {
                rows.add(RevisionRow.of(row));
                context.delete(Bucket.KEY, row);
            });
        } while (rows.size() > before && rows.size() < sliceRows);
        return rows;
    }

    /** The number of slices that were due since the last tick. */
    private long slicesSince(OptionalLong before, long nowNanos) {
        long intervalNanos = Math.max(1, pace.get().sliceInterval.toNanos());
        long due = before.isEmpty() ? 1 : (nowNanos - before.getAsLong()) / intervalNanos;
        return Math.clamp(due, 1, MOST_SLICES);
    }

    private void finish(ApplyContext context) {
        long revision = passRevision;
        hash = new HashStep.None();
        keyspace.compactionFinished(revision);
        context.put(Bucket.META, Restore.FINISHED, RowKeys.first(revision));
        long tookNanos = System.nanoTime() - startNanos;
        results.counts.compacted(tookNanos);
        LOG.info("finished scheduled compaction compact-revision={} took={}ms", revision, TimeUnit.NANOSECONDS.toMillis(tookNanos));
        while (!waiters.isEmpty() && waiters.peek().revision <= revision) {
            Waiter waiter = waiters.poll();
            waiter.reply.accept(waiter.answer);
        }
        if (!isFinished()) {
            beginPass();
        }
    }

    /** Rows that are in the store but no longer in the index. */
    byte[][] forgotten() {
        return forgotten.all();
    }

    /** Continues with the forgotten rows of the bundle's previous version. */
    void goOnWith(byte[][] rows) {
        forgotten.add(List.of(rows));
        removing = rows.length > 0;
    }

    List<Waiter> waiters() {
        return List.copyOf(waiters);
    }

    /**
     * Rows that a compaction has removed from the index and not yet from the store. They come in key order, but the store is ordered by revision:
     * removed as they come, each would cost the engine a page. So they are gathered and removed oldest first.
     *
     * <p>Owned by the apply loop.
     */
    private static final class CompactedRows {
        private static final int ROW_BYTES = 40;
        private static final long MOST = Math.min(1 << 18, HeapBudget.TASK.bytes() / 8 / ROW_BYTES);

        /** By their oldest row. */
        private final PriorityQueue<Slice> slices = new PriorityQueue<>(Comparator.comparing(Slice::oldest, Arrays::compareUnsigned));
        private int count;

        /** Sorted keys of rows, of which those from {@code next} on are left. */
        private static final class Slice {
            private final byte[][] rows;
            private int next;

            Slice(byte[][] rows) {
                this.rows = rows;
                Arrays.sort(rows, Arrays::compareUnsigned);
            }

            byte[] oldest() {
                return rows[next];
            }
        }

        void add(List<byte[]> rows) {
            if (!rows.isEmpty()) {
                slices.add(new Slice(rows.toArray(byte[][]::new)));
                count += rows.size();
            }
        }

        boolean isEmpty() {
            return count == 0;
        }

        boolean isFull() {
            return count >= MOST;
        }

        /** Removes the oldest of all, at most this many. */
        void remove(int most, Consumer<byte[]> removed) {
            for (int left = Math.min(most, count); left > 0; left--) {
                Slice first = slices.remove();
                removed.accept(first.rows[first.next++]);
                if (first.next < first.rows.length) {
                    slices.add(first);
                }
                count--;
            }
        }

        /** All that are left, sorted. */
        byte[][] all() {
            List<byte[]> all = new ArrayList<>(count);
            slices.forEach(slice -> all.addAll(Arrays.asList(slice.rows).subList(slice.next, slice.rows.length)));
            all.sort(Arrays::compareUnsigned);
            return all.toArray(byte[][]::new);
        }
    }
}
