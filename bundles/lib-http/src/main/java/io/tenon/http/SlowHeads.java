package io.tenon.http;

import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.eclipse.jetty.io.Connection;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.io.ssl.SslConnection;
import org.eclipse.jetty.server.ConnectionMetaData;
import org.eclipse.jetty.util.thread.Scheduler;

/**
 * Closes HTTP/1.1 connections whose client takes too long for the head of a request. An idle timeout does not end a client that sends a byte now and then.
 * Looks at the counts that Jetty keeps for each connection, so requests need no timer. Runs on the scheduler's thread.
 */
public final class SlowHeads {
    /** etcd's limit for the head of a request. */
    public static final Duration LONGEST = Duration.ofMinutes(5);
    private static final int LOOKS = 10;

    private final Duration longest;
    private final Supplier<Collection<EndPoint>> open;
    /** Connections that wait for a request. */
    private Map<EndPoint, Waiting> waiting = new HashMap<>();

    /**
     * A connection without a request in progress.
     *
     * @param requests   so far
     * @param bytes      received when nothing of the next request was there yet
     * @param sinceNanos when that was
     */
    private record Waiting(long requests, long bytes, long sinceNanos) {
    }

    /** @param open returns the connections of a port */
    public SlowHeads(Duration longest, Supplier<Collection<EndPoint>> open) {
        this.longest = longest;
        this.open = open;
    }

    /** Looks again and again, until the scheduler stops. */
    public void watch(Scheduler scheduler) {
        scheduler.schedule(() -> {
            look(System.nanoTime());
            watch(scheduler);
        }, longest.toMillis() / LOOKS, TimeUnit.MILLISECONDS);
    }

    void look(long nowNanos) {
        Map<EndPoint, Waiting> still = new HashMap<>();
        for (EndPoint endPoint : List.copyOf(open.get())) {
            Connection connection = http(endPoint);
            if (connection == null || !waitsForRequest(connection)) {
                continue;
            }
            Waiting before = waiting.get(endPoint);
            if (before == null || before.requests != connection.getMessagesIn() || before.bytes == connection.getBytesIn()) {
                still.put(endPoint, new Waiting(connection.getMessagesIn(), connection.getBytesIn(), nowNanos));
            } else if (nowNanos - before.sinceNanos < longest.toNanos()) {
                still.put(endPoint, before);
            } else {
                endPoint.close();
            }
        }
        waiting = still;
    }

    /** False while a request is in progress, also if its answer has begun. */
    public static boolean waitsForRequest(Connection connection) {
        return !OpenRequest.isUnanswered(connection);
    }

    /** The connection that speaks HTTP, below TLS if there is any; null if it is not open yet, or a WebSocket now. */
    public static Connection http(EndPoint endPoint) {
        Connection connection = endPoint.getConnection();
        Connection inner = connection instanceof SslConnection encrypted ? encrypted.getSslEndPoint().getConnection() : connection;
        return inner instanceof ConnectionMetaData ? inner : null;
    }
}
