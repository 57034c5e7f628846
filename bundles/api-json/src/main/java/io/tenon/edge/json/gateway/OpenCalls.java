package io.tenon.edge.json.gateway;

import io.grpc.Metadata;
import io.grpc.Status;
import io.tenon.api.Refusals;
import io.tenon.grpc.call.NodeCalls;
import io.tenon.http.DisconnectHandler;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** The open calls of the gateway. Thread-safe. */
final class OpenCalls {
    /** Time for open calls to end when the gateway goes. */
    private static final long DRAIN_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(1);
    /** A client may ask for thousands of years, which no number of nanoseconds can hold. */
    private static final long MAX_TIMEOUT_NANOS = TimeUnit.DAYS.toNanos(365);
    private static final Status STOPPED = Status.UNAVAILABLE.withDescription(Refusals.SERVER_STOPPED.text());
    private static final Status TOO_LATE = Status.DEADLINE_EXCEEDED.withDescription("context deadline exceeded");

    private final NodeCalls methods;
    private final JsonResponseWriter.Shared shared;
    private final Set<GatewayCall> open = ConcurrentHashMap.newKeySet();

    OpenCalls(NodeCalls methods, JsonResponseWriter.Shared shared) {
        this.methods = methods;
        this.shared = shared;
    }

    /** @param patience how long the client waits for the answer */
    GatewayCall start(Route route, JsonClient client, Metadata headers, Optional<Duration> patience) {
        var call = new GatewayCall(route, shared, client, (begun, served) -> {
            settle(begun, client);
            methods.begin(begun, headers, served);
        });
        open.add(call);
        client.loop().execute(() -> {
            call.afterwards(() -> open.remove(call));
            patience.ifPresent(time -> {
                long timeoutNanos = Math.min(MAX_TIMEOUT_NANOS, TimeUnit.NANOSECONDS.convert(time));
                call.expireAt(System.nanoTime() + timeoutNanos);
                var alarm = client.channel().eventLoop().schedule(() -> call.end(TOO_LATE), timeoutNanos, TimeUnit.NANOSECONDS);
                call.afterwards(() -> alarm.cancel(false));
            });
            call.start();
        });
        return call;
    }

    /** Called at the first request: from now on the connection may be silent for as long as the client stays. */
    private static void settle(GatewayCall call, JsonClient client) {
        long idleMillis = client.connection().getIdleTimeout();
        client.connection().setIdleTimeout(0);
        call.afterwards(() -> client.connection().setIdleTimeout(idleMillis));
        call.afterwards(DisconnectHandler.watch(client.channel(), call::leave));
    }

    /** Ends the streams, and the calls that wait for a lock or an election. */
    void endLongCalls() {
        open.stream().filter(GatewayCall::isLong).forEach(call -> call.stop(STOPPED));
    }

    /** Ends the long calls and waits for the others to be answered, for a bounded time. Must not be called on an event loop. */
    void end() {
        endLongCalls();
        long deadlineNanos = System.nanoTime() + DRAIN_NANOS;
        while (!open.isEmpty() && System.nanoTime() - deadlineNanos < 0) {
            LockSupport.parkNanos(POLL_NANOS);
        }
        open.forEach(call -> call.stop(STOPPED));
    }
}
