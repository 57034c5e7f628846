package io.tenon.listener.http;

import io.tenon.api.request.RequestMemory;
import io.tenon.http.CleanPath;
import io.tenon.http.HttpResponses;
import io.tenon.http.JettySetup;
import io.tenon.http.LargeHeads;
import io.tenon.http.OpenRequest;
import io.tenon.http.SlowHeads;
import io.tenon.listener.port.ListenAddress;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.eclipse.jetty.http.HttpFields;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.HttpHeaderValue;
import org.eclipse.jetty.http.HttpStatus;
import org.eclipse.jetty.http.HttpVersion;
import org.eclipse.jetty.io.Content;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.HttpConnectionFactory;
import org.eclipse.jetty.server.HttpStream;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.util.Callback;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Jetty without sockets of its own: it parses HTTP/1.1 and runs handlers on its threads, and Netty carries the bytes. */
record JettyServer(Server server, NettyConnector connector, DrainingHandler requests, PathRouter router) {
    private static final Logger LOG = LoggerFactory.getLogger(JettyServer.class);
    private static final int MAX_THREADS = 16;
    private static final long DRAIN_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(2);
    /** A response counts as begun before its bytes have reached the channel. So its client is taken to wait for this much longer. */
    private static final long WRITE_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(1);

    static JettyServer start(HttpSettings settings, RequestMemory memory, Map<String, Supplier<Handler>> handlers) throws Exception {
        Server server = JettySetup.newServer("tenon-http", MAX_THREADS, 1);
        var connector = new NettyConnector(server, memory, new HttpConnectionFactory(JettySetup.configuration()));
        connector.setIdleTimeout(settings.idleTimeout().toMillis());
        server.addConnector(connector);
        var router = new PathRouter();
        handlers.forEach(router::put);
        var requests = new DrainingHandler(new LargeHeads(memory::hold, new UnreadBodyHandler(new AccessControl(settings,
                JettySetup.redirecting(CleanPath::redirect, CleanPath::page, new MetricsPortFilter(new ChunkFlushHandler(router)))))));
        server.setHandler(requests);
        server.start();
        // A client may take as long for the head of a request as it may be silent, as in etcd.
        new SlowHeads(settings.idleTimeout(), connector::getConnectedEndPoints).watch(connector.getScheduler());
        return new JettyServer(server, connector, requests, router);
    }

    /**
     * Serves requests until no connection is left. A client learns of the end from an answer with {@code Connection: close}, if it sends a request in time.
     *
     * @param arriving tells whether a connection or a request of HTTP/2 is on its way to Jetty
     * @see HttpHandlers#close
     */
    void drain(Duration idleTimeout, BooleanSupplier arriving, Predicate<BooleanSupplier> keepWaiting) {
        router.giveUp();
        requests.leaving = true;
        long writtenNanos = System.nanoTime();
        while (arriving.getAsBoolean() || !requests.open.isEmpty() || !closeIdleConnections(idleTimeout)) {
            long nowNanos = System.nanoTime();
            if (requests.open.hasWaitingClient()) {
                writtenNanos = nowNanos + WRITE_TIMEOUT_NANOS;
            }
            boolean clientWaits = nowNanos - writtenNanos < 0;
            if (Thread.currentThread().isInterrupted() || !keepWaiting.test(() -> clientWaits)) {
                return;
            }
            router.endLongPolls();
            LockSupport.parkNanos(DRAIN_POLL_NANOS);
        }
    }

    /** Returns whether no connection can bring another request. */
    private boolean closeIdleConnections(Duration idleTimeout) {
        boolean all = true;
        for (EndPoint endPoint : connector.getConnectedEndPoints()) {
            boolean takesRequests = SlowHeads.http(endPoint) != null && !endPoint.isOutputShutdown();
            all &= !takesRequests || ((NettyEndPoint) endPoint).closeIfIdle(idleTimeout, requests.open::isEmpty);
        }
        return all;
    }

    /** Aborts the requests that are left. Connections are closed here, because Jetty's own stop would wait for them. */
    void close() {
        if (!requests.open.isEmpty()) {
            LOG.info("requests over HTTP/1.1 were aborted");
        }
        connector.getConnectedEndPoints().forEach(EndPoint::close);
        try {
            server.stop();
        } catch (Exception e) {
            LOG.warn("HTTP/1.1 did not stop cleanly", e);
        }
        server.destroy();
    }

    /** Tracks the requests in flight. It refuses none: a connection that is still open is served. */
    private static final class DrainingHandler extends Handler.Wrapper {
        private final OpenRequests open = new OpenRequests();
        private volatile boolean leaving;

        DrainingHandler(Handler next) {
            super(next);
        }

        @Override
        public boolean handle(Request request, Response response, Callback callback) throws Exception {
            open.add(request, response);
            if (request.getConnectionMetaData().getHttpVersion() != HttpVersion.HTTP_2) {
                request.addHttpStreamWrapper(LastAnswer::new);
            }
            return super.handle(request, response, callback);
        }

        /**
         * Ends a connection with its answer during a drain. Jetty's graceful shutdown would also close it after an answer whose head has promised to keep it,
         * just when the client sends its next request.
         */
        private final class LastAnswer extends HttpStream.Wrapper {

            LastAnswer(HttpStream stream) {
                super(stream);
            }

            @Override
            public void prepareResponse(HttpFields.Mutable headers) {
                if (leaving && !headers.contains(HttpHeader.UPGRADE)) {
                    headers.put(HttpHeader.CONNECTION, HttpHeaderValue.CLOSE);
                }
                super.prepareResponse(headers);
            }
        }
    }

    /**
     * Reads the unread rest of a short body. Many clients send the body after the headers; if it has not arrived by the end of the answer, Jetty closes the
     * connection, and clients take that for a failure of their next request.
     */
    private static final class UnreadBodyHandler extends Handler.Wrapper {
        /** For longer bodies, closing the connection is cheaper than reading on. */
        private static final long MOST_BYTES = 256 << 10;

        UnreadBodyHandler(Handler next) {
            super(next);
        }

        @Override
        public boolean handle(Request request, Response response, Callback callback) throws Exception {
            boolean kept = request.getConnectionMetaData().getHttpVersion() == HttpVersion.HTTP_1_1 && !request.getHeaders().contains(HttpHeader.UPGRADE);
            if (kept && (request.getLength() > MOST_BYTES || isChunked(request))) {
                request.addHttpStreamWrapper(stream -> new CloseNotice(stream, request, response));
            }
            return super.handle(request, response, kept ? Callback.from(() -> readRest(request, callback), callback::failed) : callback);
        }

        /** Tells the client of an early answer, such as a refusal, that the connection ends. Otherwise its next request would get no answer. */
        private static final class CloseNotice extends HttpStream.Wrapper {
            private final Request request;
            private final Response response;

            CloseNotice(HttpStream stream, Request request, Response response) {
                super(stream);
                this.request = request;
                this.response = response;
            }

            /** The rest of a chunked body has no known length, so every error ends its connection. */
            @Override
            public void prepareResponse(HttpFields.Mutable headers) {
                boolean isError = response.getStatus() >= HttpStatus.BAD_REQUEST_400;
                if (isChunked(request) ? isError : request.getLength() - Request.getContentBytesRead(request) > MOST_BYTES) {
                    headers.put(HttpHeader.CONNECTION, HttpHeaderValue.CLOSE);
                }
                super.prepareResponse(headers);
            }
        }

        private static boolean isChunked(Request request) {
            return request.getHeaders().contains(HttpHeader.TRANSFER_ENCODING);
        }

        private static void readRest(Request request, Callback callback) {
            OpenRequest.answered(request.getConnectionMetaData());
            read(request, callback, MOST_BYTES);
        }

        private static void read(Request request, Callback callback, long leftBytes) {
            long left = leftBytes;
            while (left >= 0) {
                Content.Chunk chunk = request.read();
                if (chunk == null) {
                    long now = left;
                    request.demand(() -> read(request, callback, now));
                    return;
                }
                left -= chunk.remaining();
                boolean over = chunk.isLast() || Content.Chunk.isFailure(chunk);
                chunk.release();
                if (over) {
                    break;
                }
            }
            callback.succeeded();
        }
    }

    /** Restricts the ports for metrics ({@code --listen-metrics-urls}) to metrics and health. */
    static final class MetricsPortFilter extends Handler.Wrapper {
        /** Attribute of a connection: the requests that its address serves. */
        static final String OFFER = "io.tenon.listener.Offer";
        private static final Set<String> PROBES = Set.of("metrics", "health", "livez", "readyz");

        MetricsPortFilter(Handler next) {
            super(next);
        }

        @Override
        public boolean handle(Request request, Response response, Callback callback) throws Exception {
            if (request.getConnectionMetaData().getAttribute(OFFER) != ListenAddress.Services.PROBES || isProbe(Request.getPathInContext(request))) {
                return super.handle(request, response, callback);
            }
            HttpResponses.notFound(response, callback);
            return true;
        }

        static boolean isProbe(String path) {
            int end = path.indexOf('/', 1);
            return PROBES.contains(path.substring(Math.min(1, path.length()), end < 0 ? path.length() : end));
        }
    }
}
