package io.tenon.edge.v2;

import io.netty.channel.Channel;
import io.tenon.http.DisconnectHandler;
import io.tenon.http.RequestExecutor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.eclipse.jetty.server.Request;

/**
 * Tells whether the client of a write still waits, so that the write is not proposed again after it has left (ADR 46). Some clients close their output behind
 * the request and still read the answer, which looks the same as leaving. So the connection is watched only after a delay: their first attempt is made, and
 * they get every answer. Thread-safe.
 */
final class WaitingClient implements BooleanSupplier {
    /** A usual write is proposed long before, and an election takes longer. */
    private static final long WATCH_DELAY_MILLIS = 250;

    private volatile boolean left;
    /** Owned by the connection's event loop. */
    private Runnable unwatch = () -> { };
    private volatile boolean watched;
    private volatile boolean answered;

    WaitingClient(Request request) {
        Channel channel = (Channel) request.getConnectionMetaData().getConnection().getEndPoint().getTransport();
        // Over HTTP/2 a client leaves a request without leaving its connection.
        request.addFailureListener(_ -> left = true);
        Future<?> delay = channel.eventLoop().schedule(() -> watch(channel), WATCH_DELAY_MILLIS, TimeUnit.MILLISECONDS);
        Request.addCompletionListener(request, _ -> {
            answered = true;
            delay.cancel(false);
            if (watched) {
                new RequestExecutor(channel.eventLoop()).execute(() -> unwatch.run());
            }
        });
    }

    private void watch(Channel channel) {
        watched = true;
        if (!answered) {
            unwatch = DisconnectHandler.watch(channel, () -> left = true);
        }
    }

    @Override
    public boolean getAsBoolean() {
        return !left;
    }
}
