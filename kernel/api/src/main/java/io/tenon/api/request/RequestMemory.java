package io.tenon.api.request;

import io.tenon.api.config.NodeConfig;
import io.tenon.api.memory.HeapAccount;
import io.tenon.api.memory.HeapBudget;
import io.tenon.api.metrics.MetricSink;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;

/**
 * The node's heap budget for requests: no number of clients may fill the heap, whatever protocol they speak. A request holds a {@link Share} from its first
 * bytes until it is answered, for the memory that it takes, which may be a multiple of its size on the wire ({@link ParsedSize}). Small requests need none. A
 * request that stalls loses its share when another one needs the memory.
 *
 * <p>The kernel provides the budget of the client port as a slot. The peer port has one of its own, so that clients cannot keep members from talking.
 * Thread-safe; nothing blocks.
 */
public final class RequestMemory {
    /** A request that takes no more than this needs no share. */
    public static final int FREE_BYTES = 64 << 10;
    /** A request stalls if less than {@link #STEP_BYTES} arrive in this time. Longer than a call waits for its service, because nothing is read meanwhile. */
    public static final Duration STALL_TIME = Duration.ofSeconds(10);
    /** One full frame of HTTP/2: 1.6 kB/s, less than a phone with a bad connection sends. */
    public static final int STEP_BYTES = 16 << 10;
    /** A request over HTTP/1.1 that has lost its memory is refused when more of it arrives. After this time its connection is closed instead. */
    public static final Duration REFUSAL_TIMEOUT = Duration.ofSeconds(3);
    /** A small request needs a moment. */
    static final Duration PART_TIME = Duration.ofSeconds(1);
    /** A value of the largest size takes this much as JSON or as a form, beside its decoded bytes. */
    private static final int LARGEST_FORM = 4;

    private final long limitBytes;
    /** Granted whatever the other users of the heap hold. */
    private final long guaranteedBytes;
    private final long stallNanos;
    private final LongSupplier clockNanos;
    private final LongAdder refused;
    private final Optional<RequestMemory> parts;
    /** Ordered by progress: the share that has made none for the longest time is first. */
    private final SequencedSet<Share> shares = new LinkedHashSet<>();
    /** Written under the lock. */
    private volatile long takenBytes;
    private final HeapAccount account;

    /**
     * A budget that does not yield to the other users of the heap.
     *
     * @param stallTime  after which a request without progress may lose its share
     * @param clockNanos as {@link System#nanoTime}
     */
    public RequestMemory(long limitBytes, Duration stallTime, LongSupplier clockNanos) {
        this(new Limits(HeapBudget.REQUESTS, limitBytes, limitBytes), stallTime, clockNanos);
    }

    private RequestMemory(Limits limits, Duration stallTime, LongSupplier clockNanos) {
        limitBytes = limits.maxBytes;
        guaranteedBytes = limits.guaranteedBytes;
        this.stallNanos = stallTime.toNanos();
        this.clockNanos = clockNanos;
        refused = new LongAdder();
        parts = Optional.of(new RequestMemory(this));
        account = HeapAccount.open(limits.user, this::takenBytes, this::onShortage);
    }

    private RequestMemory(RequestMemory whole) {
        limitBytes = whole.limitBytes / 2;
        guaranteedBytes = FREE_BYTES;
        stallNanos = PART_TIME.toNanos();
        clockNanos = whole.clockNanos;
        refused = whole.refused;
        parts = Optional.empty();
        account = HeapAccount.open(HeapBudget.CALL_QUEUES, this::takenBytes, this::onShortage);
    }

    private record Limits(HeapBudget user, long maxBytes, long guaranteedBytes) {
    }

    /** The budget of one user of the heap. It yields to the others, but a request of {@code largestBytes} always fits. */
    public static RequestMemory of(HeapBudget user, long largestBytes) {
        return new RequestMemory(new Limits(user, Math.max(user.bytes(), largestBytes), largestBytes), STALL_TIME, System::nanoTime);
    }

    /** The budget of the clients' requests. */
    public static RequestMemory ofHeap(NodeConfig.Limits limits) {
        return of(HeapBudget.REQUESTS, (long) LARGEST_FORM * limits.maxRequestBytes());
    }

    /**
     * A second budget, half as large, for small requests that have not arrived completely: a client may begin thousands and end none. They do not compete with
     * large ones, and lose their memory after {@link #PART_TIME}.
     */
    public RequestMemory parts() {
        return parts.orElseThrow();
    }

    public long limitBytes() {
        return limitBytes;
    }

    /** Bytes of all shares. */
    public long takenBytes() {
        return takenBytes;
    }

    /** @param prefix of the metrics' names */
    public void report(MetricSink sink, String prefix) {
        sink.gauge(prefix + "request_memory_bytes", "Heap that large requests take now.", takenBytes);
        sink.gauge(prefix + "request_memory_limit_bytes", "Heap that large requests may take together.", limitBytes);
        sink.counter(prefix + "large_requests_refused_total", "Requests that found no memory, or came too slowly while others needed it.", refused.sum());
    }

    /**
     * An empty share for one request.
     *
     * @param onLost called when another request takes the memory, on that request's thread and under the lock: it must not block, and soon ends the request
     */
    public Share share(Runnable onLost) {
        return new Share(onLost);
    }

    /**
     * Takes memory for one request of known size.
     *
     * @param onLost as of {@link #share}
     * @return gives the memory back, and is idempotent; empty if there is none
     */
    public Optional<Runnable> hold(long bytes, Runnable onLost) {
        Share share = share(onLost);
        return share.take(bytes) ? Optional.of(share::release) : Optional.empty();
    }

    /** The memory of a request that arrives over HTTP/1.1, whose length is not known or not to be believed. */
    public Body body(Runnable onLost) {
        return new Body(onLost);
    }

    /** The memory of a body that arrives in pieces. Used by one thread at a time. */
    public final class Body {
        private final Share large;
        private final Share part;

        private Body(Runnable onLost) {
            large = share(onLost);
            part = parts().share(onLost);
        }

        /**
         * Takes memory for the bytes that are here, as long as more may come.
         *
         * @return false if there is none: the request has to end
         */
        public boolean hold(long receivedBytes) {
            if (receivedBytes <= FREE_BYTES) {
                return part.takeReceived(receivedBytes);
            }
            part.release();
            return large.takeReceived(receivedBytes);
        }

        /** The body is complete: a small one needs no memory any more. */
        public void complete() {
            part.release();
        }

        /** Takes memory for what a complete body becomes. */
        public boolean grow(long wantedBytes) {
            return large.take(wantedBytes);
        }

        /** True if the request has memory: not if it has lost it. */
        public boolean isHeld() {
            return large.isHeld() || part.isHeld();
        }

        /** Gives everything back. Idempotent. */
        public void release() {
            part.release();
            large.release();
        }
    }

    /** The memory of one request. */
    public final class Share {
        private final Runnable onLost;
        /** Guarded by the budget's lock, as is the next field. */
        private long bytes;
        private long progressNanos;

        private Share(Runnable onLost) {
            this.onLost = onLost;
        }

        /**
         * Grows to at least this size. Each call also counts as progress, so call it again only after another {@link #STEP_BYTES} of the request.
         *
         * @return false if there is no memory; the share stays as it is, and the request has to end
         */
        public boolean take(long wantedBytes) {
            boolean fits = grow(this, wantedBytes);
            if (!fits) {
                refused.increment();
            }
            return fits;
        }

        /** As {@link #take} for a request of unknown length: counts only whole steps of the bytes that are here. */
        public boolean takeReceived(long receivedBytes) {
            long steps = (receivedBytes + STEP_BYTES - 1) / STEP_BYTES * STEP_BYTES;
            return steps <= held() || take(steps);
        }

        /** True if it has memory: not before the first {@link #take}, nor after it was lost or released. */
        public boolean isHeld() {
            return held() > 0;
        }

        private long held() {
            synchronized (RequestMemory.this) {
                return bytes;
            }
        }

        /** Gives everything back. It may be used again. Idempotent. */
        public void release() {
            synchronized (RequestMemory.this) {
                giveBack(this);
            }
        }
    }

    private synchronized boolean grow(Share share, long wantedBytes) {
        long nowNanos = clockNanos.getAsLong();
        // Removed from the list while stalled shares are reclaimed, so that it cannot lose its own memory.
        shares.remove(share);
        long moreBytes = Math.max(0, wantedBytes - share.bytes);
        while (!fits(moreBytes) && !shares.isEmpty() && nowNanos - shares.getFirst().progressNanos >= stallNanos) {
            endOldest();
        }
        boolean fits = fits(moreBytes);
        if (fits) {
            takenBytes += moreBytes;
            share.bytes += moreBytes;
        }
        if (share.bytes > 0) {
            share.progressNanos = nowNanos;
            shares.addLast(share);
        }
        return fits;
    }

    private synchronized void onShortage(long missingBytes) {
        long keptBytes = Math.max(guaranteedBytes, takenBytes - missingBytes);
        while (takenBytes > keptBytes && shares.size() > 1 && clockNanos.getAsLong() - shares.getFirst().progressNanos >= stallNanos) {
            endOldest();
        }
    }

    private void endOldest() {
        Share stalled = shares.getFirst();
        giveBack(stalled);
        refused.increment();
        stalled.onLost.run();
    }

    private boolean fits(long moreBytes) {
        long bytes = takenBytes + moreBytes;
        return bytes <= limitBytes && (moreBytes == 0 || bytes <= guaranteedBytes || account.admits(bytes));
    }

    private void giveBack(Share share) {
        takenBytes -= share.bytes;
        share.bytes = 0;
        shares.remove(share);
    }
}
