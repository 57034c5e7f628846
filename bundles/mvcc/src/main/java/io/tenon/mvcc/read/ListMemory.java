package io.tenon.mvcc.read;

import io.tenon.api.answer.AnswerMemory;
import io.tenon.api.answer.AnswerMemory.Share;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The memory that one request needs for its lists of rows, and for sorting them. The collecting code reserves before it allocates, and never waits: if the
 * memory is not free, it gets a {@link ShortageException}. A read then begins again later ({@link ReservingRead}). A write cannot, so it reserves ahead of the
 * waiting reads.
 *
 * <p>Used by one thread at a time. The budget may reclaim the shares on any thread.
 */
public final class ListMemory {
    /** A request keeps this much without a share. The limit of open calls bounds the sum. */
    private static final int FREE_BYTES = 2 << 10;
    private final AnswerMemory budget;
    private final Kind kind;
    private long usedBytes;
    private long sortedBytes;
    /** Guarded by this object's lock. */
    private final List<Held> shares = new ArrayList<>();
    /** The sum of the shares. Written under the lock. */
    private volatile long heldBytes;
    private volatile Runnable onReclaim = this::release;

    private enum Kind { READ, WRITE }

    private record Held(Share share, long bytes) {
    }

    /** The memory is not free. An expected outcome, so it has no stack trace. */
    static final class ShortageException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        private ShortageException() {
            super("no memory for a list of rows", null, false, false);
        }
    }

    private ListMemory(AnswerMemory budget, Kind kind) {
        this.budget = budget;
        this.kind = kind;
    }

    public static ListMemory ofRead(AnswerMemory answers) {
        return new ListMemory(answers.lists(), Kind.READ);
    }

    static ListMemory ofWrite(AnswerMemory answers) {
        return new ListMemory(answers.lists(), Kind.WRITE);
    }

    /** The bytes that the request has asked for and not freed, including those of a reservation that failed. */
    long usedBytes() {
        return usedBytes;
    }

    /** @throws ShortageException if the memory is not free */
    void reserve(long bytes) {
        usedBytes += bytes;
        long held = heldBytes;
        if (usedBytes <= Math.max(FREE_BYTES, held)) {
            return;
        }
        // Each share adds at least an eighth, so a transaction of many ranges takes few.
        long more = Math.max(usedBytes - held, held / 8);
        Optional<Share> share = kind == Kind.READ ? budget.tryTake(more, this::reclaim) : budget.takeAhead(more, this::reclaim);
        add(share.orElseThrow(ShortageException::new), more);
    }

    /** As {@link #reserve}, for a row that was read to be sorted by its value. */
    void reserveSorted(int rowBytes) {
        sortedBytes += rowBytes;
        reserve(rowBytes);
    }

    /** The sum of all rows that the request has sorted by their values, including those that are freed. */
    long sortedBytes() {
        return sortedBytes;
    }

    /** Notes that only this much is still in use. The shares stay, for the next reservations. */
    void rewindTo(long bytes) {
        usedBytes = bytes;
    }

    /** Adds a share that was taken with {@link #reclaim} as its callback. */
    synchronized void add(Share share, long bytes) {
        shares.add(new Held(share, bytes));
        heldBytes += bytes;
    }

    /** Gives back the memory that is not in use. */
    public void trim() {
        shrinkTo(usedBytes <= FREE_BYTES ? 0 : usedBytes);
    }

    /** Gives back all memory. Thread-safe. Idempotent. */
    public void release() {
        shrinkTo(0);
    }

    private void shrinkTo(long bytes) {
        if (heldBytes <= bytes) {
            return;
        }
        List<Held> shrunk = new ArrayList<>();
        synchronized (this) {
            while (heldBytes > bytes) {
                Held last = shares.removeLast();
                heldBytes -= last.bytes;
                Held rest = new Held(last.share, Math.max(0, bytes - heldBytes));
                if (rest.bytes > 0) {
                    add(rest.share, rest.bytes);
                }
                shrunk.add(rest);
            }
        }
        // Outside of the lock, because the budget now calls the requests that waited.
        shrunk.forEach(rest -> rest.share.shrinkTo(rest.bytes));
    }

    /** The answer has made progress. */
    synchronized void touch() {
        shares.forEach(held -> held.share.touch());
    }

    /** @param task ends the answer and releases this memory, when the answer is idle while others wait. Runs on any thread */
    void onReclaim(Runnable task) {
        onReclaim = task;
    }

    void reclaim() {
        onReclaim.run();
    }
}
