package io.tenon.mvcc.read;

import io.tenon.api.answer.AnswerMemory;
import io.tenon.api.answer.AnswerMemory.Share;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Decides whether the rows of an answer stay in memory from measuring them until they are sent, so that they are read only once. A few always do; more
 * need shares of the memory for answers; without such memory, they are read again. Used by one thread at a time, but for {@link #stop}.
 */
final class RowCacheBudget {
    /** One response may hold this fraction of the memory for responses, which leaves some for others. */
    private static final int MOST_PART = 8;
    /** Of the array and the reference to it. */
    private static final int ROW_OVERHEAD_BYTES = 24;
    private final AnswerMemory memory;
    private final List<RowPieces> listings;
    private long maxBytes;
    private long bytes;
    private long roomBytes = AnswerMemory.FREE_BYTES;
    /** Each as large as all before it. */
    private final List<Share> shares = new ArrayList<>();
    private volatile boolean stopped;

    RowCacheBudget(AnswerMemory memory, List<RowPieces> listings) {
        this.memory = memory;
        this.listings = listings;
        maxBytes = Math.max(AnswerMemory.FREE_BYTES, memory.limitBytes() / MOST_PART);
    }

    /** Rows are held only if they are so few that they need no share. */
    void takeNoShares() {
        maxBytes = AnswerMemory.FREE_BYTES;
    }

    /** True if one more row can be held; if not, those held so far are dropped. */
    boolean hasRoom(int rowBytes) {
        bytes += rowBytes + ROW_OVERHEAD_BYTES;
        while (!stopped && bytes > roomBytes) {
            extend();
        }
        return !stopped;
    }

    /** No answer holds more bytes of rows than this. */
    long maxBytes() {
        return maxBytes;
    }

    private void extend() {
        boolean mayGrow = 2 * roomBytes <= maxBytes;
        Optional<Share> more = mayGrow ? memory.tryTake(roomBytes, this::stop) : Optional.empty();
        if (more.isPresent() && hold(more.get())) {
            roomBytes *= 2;
        } else {
            more.ifPresent(Share::release);
            stop();
        }
    }

    private synchronized boolean hold(Share share) {
        return !stopped && shares.add(share);
    }

    /** The client has received some of them. */
    void touch() {
        held().forEach(Share::touch);
    }

    private synchronized List<Share> held() {
        return List.copyOf(shares);
    }

    boolean holdsAll() {
        return !stopped;
    }

    /** No row is held from now on. Thread-safe. Idempotent. */
    void stop() {
        stopped = true;
        listings.forEach(RowPieces::forget);
        List<Share> free = held();
        free.forEach(Share::release);
    }
}
