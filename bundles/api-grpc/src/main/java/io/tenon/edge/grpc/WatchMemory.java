package io.tenon.edge.grpc;

import io.tenon.api.memory.HeapAccount;
import io.tenon.api.memory.HeapBudget;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Limits the heap of the watch responses that are being sent in pieces (ADR 20). A response counts until its last piece is written or its stream has ended.
 * Events that several streams share count once. A stream that finds no memory waits, and holds nothing meanwhile: the watch engine reads its events again.
 *
 * <p>A connection that holds more than a little gets more only while half of the memory is free, so that one suspended program delays no other. The last
 * response may exceed the limit, so that small ones cannot starve a large one. Thread-safe.
 */
final class WatchMemory {
    /** While streams wait, a stream of the connections that hold the memory is ended if its client has read nothing for this long. */
    static final Duration STALL_TIMEOUT = Duration.ofSeconds(10);
    /** Memory is kept this long for a stream that was woken. Its response may never come, because its watcher may be cancelled. */
    static final Duration RESERVATION_TIMEOUT = Duration.ofSeconds(1);
    /** One such part of the memory is too little to make others wait. */
    private static final int SMALL_PARTS = 16;

    private final long maxBytes;
    private final LongSupplier clockNanos;
    /** Runs a task after a moment. */
    private final Executor later;
    /** The own bytes of all shares, and those of {@link #byFirstEvent}. Written under the lock. */
    private volatile long usedBytes;
    private final HeapAccount account = HeapAccount.open(HeapBudget.WATCH_RESPONSES, () -> usedBytes, this::onShortage);
    private final Set<Share> shares = new LinkedHashSet<>();
    /** Shared events count for each share here. */
    private final Map<Object, Long> bytesByConnection = new HashMap<>();
    private final IdentityHashMap<Object, SharedEvents> byFirstEvent = new IdentityHashMap<>();
    private final Map<Holder, Demand> waiting = new LinkedHashMap<>();
    private final Map<Holder, Share> reservations = new LinkedHashMap<>();
    private boolean reviewScheduled;

    /** A watch stream. Its methods are called on any thread, and return at once. */
    interface Holder {

        /** Equal for the streams of one connection. */
        Object connection();

        /** When the stream last made progress, by {@link #nowNanos}. */
        long progressNanos();

        /** The stream has waited, and may ask again. */
        void onMemory();

        /** The stream has to end if its client has read nothing for this time, which releases its shares. May be called more than once. */
        void onStalled(Duration timeout);
    }

    /**
     * The memory of one response.
     *
     * @param firstEvent responses with the same one share their events
     * @param ownBytes   needed to send them on one stream
     */
    record Demand(Object firstEvent, long eventBytes, long ownBytes) {
    }

    private record SharedEvents(long bytes, int shares) {
    }

    WatchMemory(long maxBytes, LongSupplier clockNanos, Executor later) {
        this.maxBytes = maxBytes;
        this.clockNanos = clockNanos;
        this.later = later;
    }

    static WatchMemory ofHeap() {
        return new WatchMemory(HeapBudget.WATCH_RESPONSES.bytes(), System::nanoTime, CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS));
    }

    long nowNanos() {
        return clockNanos.getAsLong();
    }

    /** True if the stream may {@link #take} this now. Otherwise it waits for {@link Holder#onMemory}. */
    synchronized boolean admit(Holder holder, Demand demand) {
        if (reservations.containsKey(holder) || fits(holder, demand)) {
            waiting.remove(holder);
            return true;
        }
        // Without its first event, which would stay in memory uncounted.
        waiting.put(holder, new Demand(holder, demand.eventBytes, demand.ownBytes));
        scheduleReview();
        return false;
    }

    private boolean fits(Holder holder, Demand demand) {
        SharedEvents held = byFirstEvent.get(demand.firstEvent);
        long limitBytes = limitBytes();
        return usedBytes - (held == null ? 0 : held.bytes) < (connectionBytes(holder) > limitBytes / SMALL_PARTS ? limitBytes / 2 : limitBytes);
    }

    /** Lower while other users of the heap need the memory. */
    private long limitBytes() {
        return Math.min(maxBytes, account.limitBytes());
    }

    private synchronized void addUsed(long bytes) {
        usedBytes += bytes;
    }

    private long connectionBytes(Holder holder) {
        return bytesByConnection.getOrDefault(holder.connection(), 0L);
    }

    /** Counts a response, whatever the limit. */
    synchronized Share take(Holder holder, Demand demand) {
        Share share = new Share(holder, demand);
        cancelReservation(holder);
        return share;
    }

    /** The stream has ended. It releases its shares itself. */
    synchronized void forget(Holder holder) {
        waiting.remove(holder);
        cancelReservation(holder);
    }

    private void cancelReservation(Holder holder) {
        Share reserved = reservations.remove(holder);
        if (reserved != null) {
            reserved.release();
        }
    }

    private void wakeWaiting() {
        List<Holder> woken = new ArrayList<>();
        for (var all = waiting.entrySet().iterator(); all.hasNext() && usedBytes < limitBytes(); ) {
            Map.Entry<Holder, Demand> next = all.next();
            Holder holder = next.getKey();
            if (fits(holder, next.getValue())) {
                reservations.put(holder, new Share(holder, next.getValue()));
                all.remove();
                woken.add(holder);
            }
        }
        woken.forEach(Holder::onMemory);
    }

    private void scheduleReview() {
        if (!reviewScheduled) {
            reviewScheduled = true;
            later.execute(this::review);
        }
    }

    /** Ends unused reservations, and stalled streams while others wait. */
    private synchronized void review() {
        reviewScheduled = false;
        List.copyOf(reservations.values()).stream().filter(share -> share.isOlderThan(RESERVATION_TIMEOUT)).forEach(share -> cancelReservation(share.holder));
        // The limit may have risen.
        wakeWaiting();
        if (!waiting.isEmpty()) {
            Set<Object> large = largeHolders();
            List.copyOf(shares).stream().filter(share -> share.isStalled(STALL_TIMEOUT) && large.contains(share.holder.connection()))
                    .forEach(share -> share.holder.onStalled(STALL_TIMEOUT));
        }
        if (!waiting.isEmpty() || !reservations.isEmpty()) {
            scheduleReview();
        }
    }

    private synchronized void onShortage(long missingBytes) {
        long leftBytes = shares.size() > 1 ? missingBytes : 0;
        for (Share share : List.copyOf(shares)) {
            if (leftBytes > 0 && share.isStalled(HeapAccount.IDLE_TIMEOUT)) {
                leftBytes -= share.demand.eventBytes + share.demand.ownBytes;
                share.holder.onStalled(HeapAccount.IDLE_TIMEOUT);
            }
        }
    }

    /** The connections that hold at least as much as one that waits, except the smallest ones, which together hold little. */
    private Set<Object> largeHolders() {
        long minBytes = waiting.keySet().stream().mapToLong(this::connectionBytes).min().orElseThrow();
        Set<Object> large = new HashSet<>();
        long smallBytes = limitBytes() / SMALL_PARTS;
        long sumBytes = 0;
        for (Map.Entry<Object, Long> held : bytesByConnection.entrySet().stream().sorted(Map.Entry.comparingByValue()).toList()) {
            sumBytes += held.getValue();
            if (sumBytes > smallBytes && held.getValue() >= minBytes) {
                large.add(held.getKey());
            }
        }
        return large;
    }

    /** The counted memory of one response. */
    final class Share {
        private final Holder holder;
        private final Demand demand;
        private final long takenNanos = nowNanos();

        private Share(Holder holder, Demand demand) {
            this.holder = holder;
            this.demand = demand;
            shares.add(this);
            addToConnection(demand.eventBytes + demand.ownBytes);
            SharedEvents before = byFirstEvent.getOrDefault(demand.firstEvent, new SharedEvents(0, 0));
            SharedEvents now = new SharedEvents(Math.max(before.bytes, demand.eventBytes), before.shares + 1);
            byFirstEvent.put(demand.firstEvent, now);
            addUsed(now.bytes - before.bytes + demand.ownBytes);
        }

        private void addToConnection(long bytes) {
            bytesByConnection.merge(holder.connection(), bytes, (before, more) -> before + more == 0 ? null : before + more);
        }

        private boolean isOlderThan(Duration time) {
            return nowNanos() - takenNanos >= time.toNanos();
        }

        private boolean isStalled(Duration timeout) {
            return isOlderThan(timeout) && nowNanos() - holder.progressNanos() >= timeout.toNanos();
        }

        /** Idempotent. */
        void release() {
            synchronized (WatchMemory.this) {
                if (!shares.remove(this)) {
                    return;
                }
                addToConnection(-demand.eventBytes - demand.ownBytes);
                SharedEvents events = byFirstEvent.remove(demand.firstEvent);
                if (events.shares > 1) {
                    byFirstEvent.put(demand.firstEvent, new SharedEvents(events.bytes, events.shares - 1));
                }
                addUsed(-demand.ownBytes - (events.shares > 1 ? 0 : events.bytes));
                wakeWaiting();
            }
        }
    }
}
