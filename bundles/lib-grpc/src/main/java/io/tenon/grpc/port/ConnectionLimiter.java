package io.tenon.grpc.port;

import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Counts and limits the connections of several ports together. At the limit the ports accept no more. Owned by the accepting thread. */
final class ConnectionLimiter {
    private static final Logger LOG = LoggerFactory.getLogger(ConnectionLimiter.class);
    private static final long WARNING_INTERVAL_SECONDS = 60;
    private static final long REGISTRATION_POLL_MILLIS = 10;

    /** The callers of the ports. */
    enum Callers {
        /** A connection may carry watches and leases, so it stays, and new ones wait. */
        CLIENTS("new client connections wait: the limit of open files or of memory is reached", "new client connections are accepted again"),
        /** A probe has to be answered now, and a scraper reconnects, so the oldest connection makes way. */
        PROBES("the oldest connections to the metrics port are closed: its limit is reached", "the metrics port is below its limit again");

        private final String warning;
        private final String end;

        Callers(String warning, String end) {
            this.warning = warning;
            this.end = end;
        }
    }

    private final EventLoop loop;
    private final int most;
    private final Callers callers;
    private final List<KeptPort> ports = new ArrayList<>();
    /** The oldest is first. */
    private final SequencedSet<Channel> open = new LinkedHashSet<>();
    /** True from a warning until the line that ends it. */
    private boolean warned;
    private boolean reachedSinceWarning;

    ConnectionLimiter(EventLoop loop, int most, Callers callers) {
        this.loop = loop;
        this.most = most;
        this.callers = callers;
    }

    /** Thread-safe. */
    void add(KeptPort port) {
        loop.execute(() -> ports.add(port));
    }

    /** Thread-safe. */
    void remove(KeptPort port) {
        loop.execute(() -> ports.remove(port));
    }

    boolean isFull() {
        return open.size() >= most;
    }

    /** Counts a connection until it is closed. */
    void opened(Channel connection) {
        open.add(connection);
        connection.closeFuture().addListener(closed -> {
            if (!loop.isShuttingDown()) {
                loop.execute(() -> closed(connection));
            }
        });
        if (isFull()) {
            reachedSinceWarning = true;
            if (!warned) {
                report();
            }
            ports.forEach(KeptPort::listen);
            closeOldestProbe();
        }
    }

    private void closed(Channel connection) {
        open.remove(connection);
        ports.forEach(KeptPort::listen);
        closeOldestProbe();
    }

    private void closeOldestProbe() {
        if (callers != Callers.PROBES || !isFull()) {
            return;
        }
        Channel oldest = open.getFirst();
        if (oldest.isRegistered()) {
            // Past the handlers, which would wait for the other side to end HTTP/2 or TLS.
            oldest.eventLoop().execute(() -> oldest.unsafe().close(oldest.newPromise()));
        } else {
            loop.schedule(this::closeOldestProbe, REGISTRATION_POLL_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    private void report() {
        warned = reachedSinceWarning || isFull();
        reachedSinceWarning = false;
        if (warned) {
            LOG.warn("{} connections={}", callers.warning, open.size());
            loop.schedule(this::report, WARNING_INTERVAL_SECONDS, TimeUnit.SECONDS);
        } else {
            LOG.info("{} connections={}", callers.end, open.size());
        }
    }
}
