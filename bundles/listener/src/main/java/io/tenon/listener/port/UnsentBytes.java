package io.tenon.listener.port;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufHolder;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.ChannelPromise;
import io.netty.util.AttributeKey;
import io.tenon.api.memory.HeapBudget;
import io.tenon.api.memory.NativeBudget;
import io.tenon.api.metrics.MetricSink;
import io.tenon.api.request.RequestMemory;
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
 * memory, without which no connection can read a request. Only closing a connection frees them, because the status of a call waits behind its data (ADR 20).
 * The frames that a client has sent only in part count too ({@link WholeFrames}).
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
    /** Set on a connection that is being closed, which may have several holders. */
    private static final AttributeKey<Boolean> CLOSING = AttributeKey.valueOf("io.tenon.listener.Closing");
    private static final Logger LOG = LoggerFactory.getLogger(UnsentBytes.class);

    private final LongSupplier limitBytes;
    private final LongSupplier clockNanos;
    private final Set<Holder> connections = ConcurrentHashMap.newKeySet();
    private final AtomicLong totalBytes = new AtomicLong();
    private final AtomicLong closedConnections = new AtomicLong();
    private volatile long searchedNanos;

    UnsentBytes(LongSupplier limitBytes, LongSupplier clockNanos) {
        this.limitBytes = limitBytes;
        this.clockNanos = clockNanos;
        searchedNanos = clockNanos.getAsLong();
    }

    /**
     * The limit is the memory that is left outside of the heap, and at most half of the direct memory that the JVM allows, which is as much as the heap.
     *
     * @param requests large requests arrive in direct buffers too
     */
    public static UnsentBytes ofProcess(RequestMemory requests) {
        NativeBudget budget = NativeBudget.ofProcess();
        return new UnsentBytes(() -> Math.min(HeapBudget.heapBytes() / 2, budget.responseBytes(requests.takenBytes())), System::nanoTime);
    }

    /** A handler for one connection. It counts the writes that pass it. */
    public ChannelHandler newCounter() {
        return new Counter();
    }

    Holder newHolder(ChannelHandlerContext context) {
        var holder = new Holder(context);
        connections.add(holder);
        return holder;
    }

    /** Counts a write that bypasses the handler. Called on the event loop. */
    public static void count(ChannelPipeline pipeline, int bytes, ChannelFuture written) {
        Counter counter = pipeline.get(Counter.class);
        if (counter != null) {
            counter.holder.count(bytes, written);
        }
    }

    /** Reports the bytes, and the connections that were closed. */
    public void report(MetricSink sink) {
        sink.gauge("tenon_unsent_response_bytes", "Bytes of responses that wait in the connections of clients.", totalBytes.get());
        sink.gauge("tenon_unsent_response_limit_bytes", "Bytes of responses that may wait in the connections of clients now.", limitBytes.getAsLong());
        sink.counter("tenon_unread_connections_closed_total", "Connections that were closed to free their unread responses.", closedConnections.get());
    }

    private synchronized void free(long maxBytes, long nowNanos) {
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

    private record Backlog(Holder connection, long bytes, long idleNanos) {
    }

    private final class Counter extends ChannelOutboundHandlerAdapter {
        private Holder holder;

        @Override
        public void handlerAdded(ChannelHandlerContext ctx) {
            holder = newHolder(ctx);
        }

        @Override
        public void handlerRemoved(ChannelHandlerContext ctx) {
            holder.leave();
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
            holder.count(bytes, written);
        }
    }

    /** The bytes that one handler of a connection holds. Its fields are written only by the event loop of the connection. */
    final class Holder {
        private final ChannelHandlerContext context;
        private volatile long heldBytes;
        /** When bytes were last passed on, or the first ones began to wait. */
        private volatile long progressNanos;

        private Holder(ChannelHandlerContext context) {
            this.context = context;
        }

        /** Called when the handler is removed. */
        void leave() {
            connections.remove(this);
        }

        /** Counts bytes until the future completes. */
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
            long maxBytes = limitBytes.getAsLong();
            if (total > maxBytes / 2) {
                long nowNanos = clockNanos.getAsLong();
                if (total > maxBytes || nowNanos - searchedNanos >= SEARCH_INTERVAL.toNanos()) {
                    free(maxBytes, nowNanos);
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
            leave();
            if (context.channel().attr(CLOSING).getAndSet(true) != null) {
                return;
            }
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
