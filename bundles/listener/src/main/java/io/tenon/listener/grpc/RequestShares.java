package io.tenon.listener.grpc;

import io.tenon.api.metrics.MetricSink;
import io.tenon.api.request.RequestMemory;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;

/**
 * Divides memory for open requests among the connections, for their {@link RequestThrottle}. The pool is smaller than the limits at which the node refuses
 * requests, so that these remain free for light clients. Thread-safe. Two event loops may both take the last bytes of the pool, which those limits allow for.
 */
public final class RequestShares {
    /** A connection whose requests wait this long, and none is admitted, gets a new share. */
    public static final Duration STALL_TIMEOUT = Duration.ofSeconds(3);
    /** The time for a client to send the rest of a request, or the next one of its backlog. */
    private static final long UPLOAD_TIMEOUT_NANOS = Duration.ofSeconds(1).toNanos();
    /** A connection may always have this much in requests of up to {@link RequestMemory#FREE_BYTES}, also beside large ones of its own that wait. */
    private static final int LIGHT_BYTES = 128 << 10;
    /** A quarter of the memory for large requests is half of that for writes under way. */
    private static final int POOL_PART = 4;
    private static final int WAITING_PART = 2;
    private static final long MIN_POOL_BYTES = 4 << 20;
    /** Enough to keep the log busy. More would only wait in the heap, where the collector copies it while all calls pause. */
    static final long MAX_SHARE_BYTES = 8 << 20;

    private final long poolBytes;
    private final long maxWaitingBytes;
    private final Duration stallTimeout;
    private final LongSupplier clockNanos;
    private final AtomicLong countedBytes = new AtomicLong();
    /** The accounts that are not empty. */
    private final AtomicInteger holders = new AtomicInteger();
    private final AtomicLong waitingBytes = new AtomicLong();
    private final LongAdder delayed = new LongAdder();
    private volatile long lastProgressNanos;

    /** @param limitBytes of the node's {@link RequestMemory} */
    public RequestShares(long limitBytes, Duration stallTimeout, LongSupplier clockNanos) {
        poolBytes = Math.max(MIN_POOL_BYTES, limitBytes / POOL_PART);
        maxWaitingBytes = Math.max(MIN_POOL_BYTES, limitBytes / WAITING_PART);
        this.stallTimeout = stallTimeout;
        this.clockNanos = clockNanos;
        lastProgressNanos = clockNanos.getAsLong() - UPLOAD_TIMEOUT_NANOS;
    }

    public void report(MetricSink sink) {
        sink.counter("tenon_requests_throttled_total", "Requests that flow control delayed, because their connection had its share of memory.", delayed.sum());
        sink.gauge("tenon_requests_throttled_bytes", "Heap that the beginnings of delayed requests take now.", waitingBytes.get());
    }

    /** True shortly after a request began or ended its wait. It may be incomplete without a fault of its client, and further ones may be on their way. */
    public boolean expectsRequests() {
        return clockNanos.getAsLong() - lastProgressNanos < UPLOAD_TIMEOUT_NANOS;
    }

    void recordProgress() {
        lastProgressNanos = clockNanos.getAsLong();
    }

    Duration stallTimeout() {
        return stallTimeout;
    }

    void countDelay() {
        delayed.increment();
    }

    /** Takes memory for the beginning of a request that waits; false, and nothing is taken, if there is not enough. */
    boolean takeWaiting(long bytes) {
        if (waitingBytes.addAndGet(bytes) <= maxWaitingBytes) {
            return true;
        }
        releaseWaiting(bytes);
        return false;
    }

    void releaseWaiting(long bytes) {
        waitingBytes.addAndGet(-bytes);
    }

    Account account() {
        return new Account();
    }

    /** The open requests of one connection. Owned by its event loop. */
    final class Account {
        private long bytes;
        /** The part of {@link #bytes} in requests of up to {@link RequestMemory#FREE_BYTES}. */
        private long lightBytes;

        boolean isEmpty() {
            return bytes == 0;
        }

        /** True if a request may pass those that wait. */
        boolean isLight(long sizeBytes) {
            return sizeBytes <= RequestMemory.FREE_BYTES && lightBytes + sizeBytes <= LIGHT_BYTES;
        }

        /**
         * One request always fits, so a connection waits only for the end of its own requests, and no other event loop has to wake it. It fits beside the
         * light ones too: they overtake it, so the account of a busy connection is never empty.
         */
        boolean fits(long sizeBytes) {
            boolean onlyLight = bytes == lightBytes && lightBytes <= LIGHT_BYTES;
            return onlyLight || isLight(sizeBytes)
                    || (bytes + sizeBytes <= Math.min(MAX_SHARE_BYTES, poolBytes / holders.get()) && countedBytes.get() + sizeBytes <= poolBytes);
        }

        void add(long sizeBytes) {
            if (isEmpty()) {
                holders.incrementAndGet();
            }
            bytes += sizeBytes;
            lightBytes += sizeBytes <= RequestMemory.FREE_BYTES ? sizeBytes : 0;
            countedBytes.addAndGet(sizeBytes);
        }

        void remove(long sizeBytes) {
            bytes -= sizeBytes;
            lightBytes -= sizeBytes <= RequestMemory.FREE_BYTES ? sizeBytes : 0;
            countedBytes.addAndGet(-sizeBytes);
            if (isEmpty()) {
                holders.decrementAndGet();
            }
        }
    }
}
