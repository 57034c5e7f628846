package io.tenon.console.http;

import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.SequencedSet;
import org.eclipse.jetty.io.Connection;
import org.eclipse.jetty.server.ConnectionMetaData;

/**
 * Shares the threads and connections of one port among its callers. A request keeps its thread for as long as its caller sends or reads slowly, and Jetty's
 * idle timeout begins anew with each byte. Thread-safe.
 */
final class PortLimits implements Connection.Listener {
    static final int MAX_THREADS = 32;
    /** A browser opens up to six. */
    static final int MAX_CONNECTIONS = 128;
    /** Connections without a running request. Beyond this the oldest is closed, so idle and slow ones never keep a new one out. */
    static final int MAX_WAITING_CONNECTIONS = 64;

    /** These and the limited users' requests leave threads for root and for the files of the pages. */
    private final CallerShares anonymousRequests = new CallerShares("requests without a login", 8, 0, 0);
    private final CallerShares requests = new CallerShares("requests", MAX_THREADS, 20, 12);
    private final CallerShares watches = new CallerShares("watches", 16, 12, 6);
    /** Oldest first. */
    private final SequencedSet<Connection> waiting = new LinkedHashSet<>();

    /** Each of these three returns the action that ends the use, and throws an {@link ApiException} at the limit. */
    Runnable beginAnonymousRequest() {
        return anonymousRequests.take(Optional.empty());
    }

    Runnable beginRequest(Optional<String> limitedUser) {
        return requests.take(limitedUser);
    }

    Runnable beginWatch(Optional<String> limitedUser) {
        return watches.take(limitedUser);
    }

    /** Keeps a connection open until the returned action is run. */
    synchronized Runnable protect(Connection connection) {
        waiting.remove(connection);
        return () -> addWaiting(connection);
    }

    @Override
    public void onOpened(Connection connection) {
        // With TLS each socket has a second connection below that of HTTP.
        if (connection instanceof ConnectionMetaData) {
            addWaiting(connection);
        }
    }

    @Override
    public synchronized void onClosed(Connection connection) {
        waiting.remove(connection);
    }

    private void addWaiting(Connection connection) {
        Optional<Connection> oldest;
        synchronized (this) {
            if (connection.getEndPoint().isOpen()) {
                waiting.add(connection);
            }
            oldest = waiting.size() > MAX_WAITING_CONNECTIONS ? Optional.of(waiting.removeFirst()) : Optional.empty();
        }
        oldest.ifPresent(evicted -> evicted.getEndPoint().close());
    }
}
