package io.tenon.listener.http;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.ssl.SslCloseCompletionEvent;
import io.tenon.api.memory.HeapBudget;
import io.tenon.api.request.RequestMemory;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.eclipse.jetty.server.Handler;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The HTTP handlers of the client ports. Jetty is created on the first request, on a thread of its own, so that it does not slow a node's start. Until then,
 * handlers are known only by path and not even created.
 */
public final class HttpHandlers {
    private static final Logger LOG = LoggerFactory.getLogger(HttpHandlers.class);

    private final HttpSettings settings;
    private final RequestMemory memory;
    private final Map<String, Supplier<Handler>> handlers = new ConcurrentHashMap<>();
    /** The handlers whose paths a later one has taken, newest first. */
    private final Deque<Map.Entry<String, Supplier<Handler>>> hidden = new ConcurrentLinkedDeque<>();
    /** Connections, and requests of HTTP/2, that were admitted and that Jetty does not track yet. */
    private final AtomicInteger arriving = new AtomicInteger();
    private CompletableFuture<JettyServer> engine;
    private boolean closed;

    /** With memory of its own for requests. */
    public HttpHandlers(HttpSettings settings) {
        this(settings, RequestMemory.of(HeapBudget.CALL_QUEUES, RequestMemory.FREE_BYTES));
    }

    public HttpHandlers(HttpSettings settings, RequestMemory memory) {
        this.settings = settings;
        this.memory = memory;
    }

    /**
     * Serves a path with this handler from now on, instead of an earlier one, which serves again when this one is removed.
     *
     * @param path    an exact path, or a prefix that ends in {@code /*}; the longest match wins
     * @param handler creates the handler when the first request comes; this object starts and stops it
     */
    public void addHandler(String path, Supplier<Handler> handler) {
        Supplier<Handler> earlier = handlers.put(path, handler);
        if (earlier != null && earlier != handler) {
            LOG.warn("two services have the same HTTP path, and the later one serves it path={}", path);
            hidden.addFirst(Map.entry(path, earlier));
        }
        whenStarted(jetty -> jetty.router().put(path, handler));
    }

    /**
     * Removes a handler from all paths that no other handler has taken meanwhile. Blocks until its open requests are answered, for a bounded time; new requests
     * wait for a successor. Must not be called on an event loop.
     */
    public void removeHandler(Supplier<Handler> handler) {
        hidden.removeIf(entry -> entry.getValue() == handler);
        List<String> paths = handlers.keySet().stream().filter(path -> handlers.remove(path, handler)).toList();
        whenStarted(jetty -> jetty.router().remove(paths));
        for (Map.Entry<String, Supplier<Handler>> entry : List.copyOf(hidden)) {
            if (!handlers.containsKey(entry.getKey()) && hidden.remove(entry)) {
                addHandler(entry.getKey(), entry.getValue());
            }
        }
    }

    /** Waits for a start in progress, so that changes keep their order. The work runs without the lock, which the event loops take for each new connection. */
    private void whenStarted(Consumer<JettyServer> work) {
        CompletableFuture<JettyServer> started;
        synchronized (this) {
            started = engine;
        }
        if (started != null) {
            started.thenApply(Optional::of).exceptionally(notStarted -> Optional.empty()).join().ifPresent(work);
        }
    }

    /** The handler of a new HTTP/1.1 connection. */
    public ChannelHandler newHandler() {
        return new JettyChannelHandler();
    }

    /** Admits a connection or a request of HTTP/2, and returns Jetty, which the first call starts. A drain waits until the caller calls {@link #arrived}. */
    synchronized CompletableFuture<JettyServer> admit() {
        arriving.incrementAndGet();
        if (closed) {
            return CompletableFuture.failedFuture(new IllegalStateException("HTTP is closed"));
        }
        if (engine == null) {
            var starting = new CompletableFuture<JettyServer>();
            engine = starting;
            Thread.ofPlatform().name("tenon-http-start").daemon().start(() -> start(starting));
        }
        return engine;
    }

    /** Called once after each {@link #admit}: when Jetty tracks the connection or request, or never will. */
    void arrived() {
        arriving.decrementAndGet();
    }

    private void start(CompletableFuture<JettyServer> starting) {
        try {
            starting.complete(JettyServer.start(settings, memory, Map.copyOf(handlers)));
        } catch (Exception | LinkageError e) {
            LOG.error("HTTP/1.1 cannot be served on the client ports", e);
            starting.completeExceptionally(e);
        }
    }

    /**
     * Serves requests until every HTTP/1.1 connection has ended, and joins Jetty's threads. Idempotent.
     *
     * @param idleTimeout a connection that has waited this long for a request is closed
     * @param keepWaiting is asked repeatedly until then; its argument tells whether a request was received in full and may lack its response
     */
    public void close(Duration idleTimeout, Predicate<BooleanSupplier> keepWaiting) {
        CompletableFuture<JettyServer> last;
        synchronized (this) {
            closed = true;
            last = engine;
            engine = null;
        }
        if (last != null) {
            last.thenApply(Optional::of).exceptionally(notStarted -> Optional.empty()).join().ifPresent(jetty -> {
                jetty.drain(idleTimeout, () -> arriving.get() > 0, keepWaiting);
                jetty.close();
            });
        }
    }

    /** The last handler of an HTTP/1.1 connection: passes the channel's events to Jetty, once Jetty runs. */
    private final class JettyChannelHandler extends ChannelInboundHandlerAdapter {
        /** Data read before Jetty ran; at most one read, because the channel then stops reading. */
        private final Queue<ByteBuf> early = new ArrayDeque<>();
        private NettyEndPoint endPoint;
        private boolean inputEnded;

        @Override
        public void handlerAdded(ChannelHandlerContext ctx) {
            ctx.channel().config().setAutoRead(false);
            ctx.channel().config().setOption(ChannelOption.ALLOW_HALF_CLOSURE, true);
            admit().whenComplete((jetty, failure) -> ctx.executor().execute(() -> {
                try {
                    if (failure == null) {
                        open(ctx, jetty);
                    } else {
                        ctx.close();
                    }
                } finally {
                    arrived();
                }
            }));
        }

        private void open(ChannelHandlerContext ctx, JettyServer jetty) {
            if (!ctx.channel().isActive()) {
                releaseEarly();
                return;
            }
            endPoint = jetty.connector().open(ctx.channel());
            while (!early.isEmpty()) {
                endPoint.received(early.poll());
            }
            if (inputEnded) {
                endPoint.inputEnded();
            }
        }

        @Override
        public void channelRead(ChannelHandlerContext ctx, Object message) {
            if (endPoint == null) {
                early.add((ByteBuf) message);
            } else {
                endPoint.received((ByteBuf) message);
            }
        }

        @Override
        public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
            if (event instanceof ChannelInputShutdownEvent || event instanceof SslCloseCompletionEvent) {
                inputEnded();
            }
        }

        @Override
        public void channelWritabilityChanged(ChannelHandlerContext ctx) {
            if (endPoint != null && ctx.channel().isWritable()) {
                endPoint.writableAgain();
            }
        }

        @Override
        public void channelInactive(ChannelHandlerContext ctx) {
            releaseEarly();
            inputEnded();
            if (endPoint != null) {
                endPoint.writableAgain();
            }
        }

        /** A reset by the client is a normal end: the channel closes, and Jetty is notified. */
        @Override
        public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
            ctx.close();
        }

        private void inputEnded() {
            inputEnded = true;
            if (endPoint != null) {
                endPoint.inputEnded();
            }
        }

        private void releaseEarly() {
            early.forEach(ByteBuf::release);
            early.clear();
        }
    }
}
