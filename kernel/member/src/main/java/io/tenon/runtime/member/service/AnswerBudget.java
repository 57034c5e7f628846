package io.tenon.runtime.member.service;

import io.tenon.api.Refusal;
import io.tenon.api.Refusals;
import io.tenon.api.Reply;
import io.tenon.api.StatusCode;
import io.tenon.api.answer.AnswerMemory;
import io.tenon.api.memory.HeapAccount;
import io.tenon.api.memory.HeapBudget;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.SequencedSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Grants the memory for answers in the order of the requests, those of writes first. A share that is idle for {@link #LONGEST_REST} is reclaimed as soon as
 * others wait, so a few clients that stop reading cannot block the others. Short lists may pass the queue, so that a long list does not stop ordinary pages.
 *
 * <p>Thread-safe. Callbacks run outside of the lock.
 */
public final class AnswerBudget implements AnswerMemory {
    /** How long a share may be idle while others wait. */
    static final Duration LONGEST_REST = Duration.ofSeconds(10);
    /** Time limit for a request to wait for a share. */
    static final Duration LONGEST_WAIT = Duration.ofSeconds(60);
    static final int MOST_WAITING = 16_384;
    static final Refusal NO_ROOM = Refusal.of(StatusCode.RESOURCE_EXHAUSTED,
            "etcdserver: too many large answers are under way, ask for less at a time or try again later");
    /** The largest list that may pass the queue. */
    static final int MAX_PASSING_BYTES = 16 << 10;
    /** The lists that have passed the queue take at most this fraction of the limit. */
    private static final int PASSING_PARTS = 16;
    private static final int LOOK_SECONDS = 1;
    private static final Logger LOG = LoggerFactory.getLogger(AnswerBudget.class);

    private final long limitBytes;
    private final long maxShareBytes;
    private final long maxPassedBytes;
    private final Refusal noRoom;
    private final AnswerBudget lists;
    private final LongSupplier clockNanos;
    /** Runs work after a moment. */
    private final Executor later;
    /** Written under the lock. */
    private volatile long takenBytes;
    private final HeapAccount account;
    /** The share that has been idle longest comes first. */
    private final SequencedSet<Held> held = new LinkedHashSet<>();
    private final Queue<Waiting> waiting = new PriorityQueue<>(Comparator.comparing(Waiting::turn).thenComparingLong(Waiting::number));
    private long nextNumber;
    /** A thread is giving shares to waiting requests. One that releases its share at once must not call the next, because the stack would overflow. */
    private boolean granting;
    /** The part of {@link #takenBytes} that has passed the queue. No request waits for it, so none can starve. */
    private long passedBytes;
    private long refusedCount;

    private enum Turn { FIRST, ORDINARY }

    /** @param number in the order of the calls */
    private record Waiting(Held share, Reply<Share> taker, long deadlineNanos, Turn turn, long number) {
    }

    /** @param listBytes of all lists together. Reads wait at half of it, and leave the rest to writes; a read that is alone may take all */
    AnswerBudget(long limitBytes, long listBytes, LongSupplier clockNanos, Executor later) {
        this.limitBytes = limitBytes;
        this.clockNanos = clockNanos;
        this.later = later;
        maxShareBytes = Long.MAX_VALUE;
        maxPassedBytes = 0;
        noRoom = NO_ROOM;
        lists = new AnswerBudget(listBytes, clockNanos, later);
        account = HeapAccount.open(HeapBudget.ANSWERS, this::takenBytes, this::onShortage);
    }

    private AnswerBudget(long listBytes, LongSupplier clockNanos, Executor later) {
        limitBytes = listBytes / 2;
        this.clockNanos = clockNanos;
        this.later = later;
        maxShareBytes = listBytes;
        maxPassedBytes = limitBytes / PASSING_PARTS;
        noRoom = Refusals.TOO_MANY_REQUESTS;
        lists = this;
        account = HeapAccount.open(HeapBudget.LISTS, this::takenBytes, this::onShortage);
    }

    /** A budget that fits this process. */
    public static AnswerBudget ofHeap() {
        return new AnswerBudget(HeapBudget.ANSWERS.bytes(), HeapBudget.LISTS.bytes(), System::nanoTime,
                CompletableFuture.delayedExecutor(LOOK_SECONDS, TimeUnit.SECONDS));
    }

    @Override
    public AnswerMemory lists() {
        return lists;
    }

    @Override
    public long maxShareBytes() {
        return maxShareBytes;
    }

    @Override
    public synchronized long refusedCount() {
        return refusedCount;
    }

    @Override
    public long limitBytes() {
        return limitBytes;
    }

    @Override
    public long takenBytes() {
        return takenBytes;
    }

    @Override
    public synchronized Optional<Share> tryTake(long bytes, Runnable reclaim) {
        if (waiting.isEmpty() && fits(bytes)) {
            return Optional.of(grant(new Held(bytes, reclaim)));
        }
        if (bytes > MAX_PASSING_BYTES || passedBytes + bytes > maxPassedBytes) {
            return Optional.empty();
        }
        Held share = new Held(bytes, reclaim);
        share.hasPassed = true;
        passedBytes += bytes;
        return Optional.of(grant(share));
    }

    @Override
    public Optional<Share> takeAhead(long bytes, Runnable reclaim) {
        List<Held> resting;
        synchronized (this) {
            resting = resting(takenBytes + bytes - 2 * limitBytes, LONGEST_REST);
        }
        resting.forEach(share -> call(share.reclaim, share));
        synchronized (this) {
            if (takenBytes + bytes > 2 * limitBytes) {
                refusedCount++;
                return Optional.empty();
            }
            return Optional.of(grant(new Held(bytes, reclaim)));
        }
    }

    @Override
    public void take(long bytes, Runnable reclaim, Reply<Share> taker) {
        take(bytes, reclaim, taker, Turn.ORDINARY);
    }

    @Override
    public void takeFirst(long bytes, Runnable reclaim, Reply<Share> taker) {
        take(bytes, reclaim, taker, Turn.FIRST);
        // The share may fit, although that of the previous head of the queue does not.
        grantWaiting();
    }

    private void take(long bytes, Runnable reclaim, Reply<Share> taker, Turn turn) {
        Optional<Share> share;
        synchronized (this) {
            share = tryTake(bytes, reclaim);
            if (share.isEmpty() && bytes <= maxShareBytes && waiting.size() < MOST_WAITING) {
                waiting.add(new Waiting(new Held(bytes, reclaim), taker, clockNanos.getAsLong() + LONGEST_WAIT.toNanos(), turn, nextNumber++));
                if (waiting.size() == 1) {
                    later.execute(this::look);
                }
                return;
            }
            refusedCount += share.isEmpty() ? 1 : 0;
        }
        share.ifPresentOrElse(taker::accept, () -> taker.refuse(bytes <= maxShareBytes ? noRoom : Refusal.of(StatusCode.RESOURCE_EXHAUSTED,
                "etcdserver: listing or sorting these keys needs more than " + (maxShareBytes >> 20) + " MiB of memory, request fewer keys at a time")));
    }

    private boolean fits(long bytes) {
        return takenBytes == passedBytes ? bytes <= maxShareBytes : takenBytes + bytes <= limitBytes && account.admits(takenBytes + bytes);
    }

    private synchronized Held grant(Held share) {
        takenBytes += share.bytes;
        share.restsSinceNanos = clockNanos.getAsLong();
        held.addLast(share);
        return share;
    }

    /** Refuses requests that have waited too long, and reclaims idle shares while others wait. Repeated until no request waits. */
    private void look() {
        List<Waiting> late = new ArrayList<>();
        List<Held> resting = new ArrayList<>();
        synchronized (this) {
            long nowNanos = clockNanos.getAsLong();
            Predicate<Waiting> isLate = waiter -> nowNanos - waiter.deadlineNanos >= 0;
            waiting.stream().filter(isLate).forEach(late::add);
            waiting.removeIf(isLate);
            refusedCount += late.size();
            if (!waiting.isEmpty()) {
                resting.addAll(resting(takenBytes + waiting.peek().share.bytes - Math.min(limitBytes, account.limitBytes()), LONGEST_REST));
                later.execute(this::look);
            }
        }
        late.forEach(waiter -> call(() -> waiter.taker.refuse(noRoom), waiter.share));
        resting.forEach(share -> call(share.reclaim, share));
        grantWaiting();
    }

    private void onShortage(long missingBytes) {
        List<Held> resting;
        synchronized (this) {
            resting = resting(held.size() > 1 ? missingBytes : 0, HeapAccount.IDLE_TIMEOUT);
        }
        resting.forEach(share -> call(share.reclaim, share));
    }

    /** The shares that have been idle for this time, as many as make up for the missing bytes. */
    private List<Held> resting(long missingBytes, Duration idleTime) {
        long nowNanos = clockNanos.getAsLong();
        List<Held> resting = new ArrayList<>();
        long missing = missingBytes;
        for (Held share : held) {
            if (missing <= 0 || nowNanos - share.restsSinceNanos < idleTime.toNanos()) {
                break;
            }
            missing -= share.bytes;
            resting.add(share);
        }
        return resting;
    }

    private void giveBack(Held share, long bytes) {
        synchronized (this) {
            long less = share.bytes - bytes;
            if (less <= 0 || !held.contains(share)) {
                return;
            }
            share.bytes = bytes;
            takenBytes -= less;
            passedBytes -= share.hasPassed ? less : 0;
            if (bytes == 0) {
                held.remove(share);
            }
        }
        grantWaiting();
    }

    private void grantWaiting() {
        synchronized (this) {
            if (granting) {
                return;
            }
            granting = true;
        }
        for (Optional<Waiting> next = grantNext(); next.isPresent(); next = grantNext()) {
            Waiting granted = next.get();
            call(() -> granted.taker.accept(granted.share), granted.share);
        }
    }

    /** Runs the callback of another request. Its failure must not reach this thread, which may be applying an entry, or stop the queue. */
    private static void call(Runnable callback, Held share) {
        try {
            callback.run();
        } catch (RuntimeException | LinkageError | StackOverflowError failure) {
            LOG.error("an answer failed while it got or lost its memory", failure);
            share.release();
        }
    }

    private synchronized Optional<Waiting> grantNext() {
        granting = !waiting.isEmpty() && fits(waiting.peek().share.bytes);
        if (!granting) {
            return Optional.empty();
        }
        grant(waiting.peek().share);
        return Optional.of(waiting.poll());
    }

    /** A share; its numbers are the budget's, under its lock. */
    private final class Held implements Share {
        private final Runnable reclaim;
        private long bytes;
        private long restsSinceNanos;
        private boolean hasPassed;

        Held(long bytes, Runnable reclaim) {
            if (bytes <= 0) {
                throw new IllegalArgumentException("a share of " + bytes + " bytes");
            }
            this.bytes = bytes;
            this.reclaim = reclaim;
        }

        @Override
        public void touch() {
            synchronized (AnswerBudget.this) {
                if (held.remove(this)) {
                    restsSinceNanos = clockNanos.getAsLong();
                    held.addLast(this);
                }
            }
        }

        @Override
        public void shrinkTo(long left) {
            giveBack(this, left);
        }

        @Override
        public void release() {
            giveBack(this, 0);
        }
    }
}
