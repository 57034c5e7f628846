package io.tenon.listener.port;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufHolder;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.ChannelPromise;
import io.tenon.api.memory.HeapBudget;
import io.tenon.api.metrics.MetricSink;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Counts the bytes of responses in the transports of all connections, until the system has taken them or their buffers are freed. Most of them are in direct
 * memory, without which no connection can read a request. Only closing a connection frees them, because the status of a call waits behind its data (ADR 93).
 *
 * <p>Above half of the limit, connections that have been stalled for {@link #STALL_TIMEOUT} are closed. Above the limit there is no time to wait for that. In
 * both cases, the connection with the greatest product of bytes and time without progress goes first. The smallest holders stay, because closing them
 * would free too little. Thread-safe.
 */
public final class UnsentBytes {
    static final Duration STALL_TIMEOUT = Duration.ofSeconds(10);
    /** Below the limit, the connections are searched at most this often. */
    private static final Duration SEARCH_INTERVAL = Duration.ofMillis(100);
    /** The smallest holders are those that together have at most one such part of the limit. */
    private static final int SMALL_PARTS = 16;
    private static final Logger LOG = LoggerFactory.getLogger(UnsentBytes.class);

    private final long maxBytes;
    private final LongSupplier clockNanos;
    private final Set<Counter> connections = ConcurrentHashMap.newKeySet();
    private final AtomicLong totalBytes = new AtomicLong();
    private final AtomicLong closedConnections = new AtomicLong();
    private volatile long searchedNanos;

    UnsentBytes(long maxBytes, LongSupplier clockNanos) {
        this.maxBytes = maxBytes;
        this.clockNanos = clockNanos;
        searchedNanos = clockNanos.getAsLong();
    }

    /** The JVM allows as much direct memory as heap. The other half is for requests, TLS, and gaps in Netty's pools. */
    public static UnsentBytes ofHeap() {
        return new UnsentBytes(HeapBudget.heapBytes() / 2, System::nanoTime);
    }

    /** A handler for one connection. It counts the writes that pass it. */
    public ChannelHandler newCounter() {
        return new Counter();
    }

    /** Counts a write that bypasses the handler. Called on the event loop. */
    public static void count(ChannelPipeline pipeline, int bytes, ChannelFuture written) {
        Counter counter = pipeline.get(Counter.class);
        if (counter != null) {
            counter.count(bytes, written);
        }
    }

    /** Reports the bytes, and the connections that were closed. */
    public void report(MetricSink sink) {
        sink.gauge("tenon_unsent_response_bytes", "Bytes of responses that wait in the connections of clients.", totalBytes.get());
        sink.counter("tenon_unread_connections_closed_total", "Connections that were closed to free their unread responses.", closedConnections.get());
    }

    private synchronized void free(long nowNanos) {
        searchedNanos = nowNanos;
        List<Backlog> backlogs = connections.stream().map(one -> new Backlog(one, one.heldBytes, Math.max(1, nowNanos - one.progressNanos)))
                .filter(backlog -> backlog.bytes > 0).sorted(Comparator.comparingLong(Backlog::bytes)).toList();
        List<Backlog> large = new ArrayList<>();
        long bytes = 0;
        for (Backlog backlog : backlogs) {
            bytes += backlog.bytes;
            if (bytes > maxBytes / SMALL_PARTS) {
                large.add(backlog);
            }
        }
        large.sort(Comparator.<Backlog>comparingDouble(backlog -> (double) backlog.bytes * backlog.idleNanos).reversed());
        for (Backlog backlog : large) {
            if (bytes > maxBytes || (bytes > maxBytes / 2 && backlog.idleNanos >= STALL_TIMEOUT.toNanos())) {
                bytes -= backlog.bytes;
                backlog.connection.close();
            }
        }
    }

    private record Backlog(Counter connection, long bytes, long idleNanos) {
    }

    /** Its fields are written only by the event loop of its connection. */
    private final class Counter extends ChannelOutboundHandlerAdapter {
        private volatile ChannelHandlerContext context;
        private volatile long heldBytes;
        /** When the system last took a write, or the first one began to wait. */
        private volatile long progressNanos;

        @Override
        public void handlerAdded(ChannelHandlerContext ctx) {
            context = ctx;
            connections.add(this);
        }

        @Override
        public void handlerRemoved(ChannelHandlerContext ctx) {
            connections.remove(this);
        }

        @Override
        public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
            int bytes = switch (message) {
                case ByteBufHolder frame -> frame.content().capacity();
                case ByteBuf data -> data.capacity();
                default -> 0;
            };
            ChannelPromise written = promise.unvoid();
            ctx.write(message, written);
            count(bytes, written);
        }

        void count(int bytes, ChannelFuture written) {
            if (bytes == 0) {
                return;
            }
            if (heldBytes == 0) {
                progressNanos = clockNanos.getAsLong();
            }
            long total = add(bytes);
            written.addListener(done -> {
                add(-bytes);
                if (done.isSuccess()) {
                    progressNanos = clockNanos.getAsLong();
                }
            });
            if (total > maxBytes / 2) {
                long nowNanos = clockNanos.getAsLong();
                if (total > maxBytes || nowNanos - searchedNanos >= SEARCH_INTERVAL.toNanos()) {
                    free(nowNanos);
                }
            }
        }

        private long add(long bytes) {
            long before = heldBytes;
            heldBytes = before + bytes;
            return totalBytes.addAndGet(bytes);
        }

        /** Thread-safe. Skips gRPC and TLS, which would first wait for the client to read. It is a task, because gRPC may be in the middle of a write. */
        void close() {
            connections.remove(this);
            closedConnections.incrementAndGet();
            LOG.warn("closing a connection because memory for responses is short client={} unread-bytes={}", context.channel().remoteAddress(), heldBytes);
            context.executor().execute(() -> {
                if (context.channel().isOpen()) {
                    context.pipeline().firstContext().close();
                }
            });
        }
    }
}
