package io.tenon.listener.grpc;

import io.grpc.InternalMetadata;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.internal.ThreadExecutorMap;
import io.tenon.api.memory.HeapBudget;
import io.tenon.api.memory.HeapCounter;
import java.io.InputStream;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Calls of services that were just removed and will probably return. Nothing is read from them; they start when their service is back. A call that waits too
 * long fails as unavailable; after that time, its service counts as unknown.
 */
public final class WaitingCalls {
    /** How long calls wait, from when the service went; the same limit as in the kernel. */
    public static final Duration LONGEST_WAIT = Duration.ofSeconds(5);
    /** Time for the calls that have begun when the listener or an HTTP handler is replaced. New calls wait meanwhile, so it is less than their limit. */
    public static final Duration DRAIN_TIMEOUT = LONGEST_WAIT.minusSeconds(1);
    /** Limit of waiting calls. */
    private static final int MOST_CALLS = 65_536;

    private final Duration longestWait;
    private final Function<String, Optional<ServerMethodDefinition<?, ?>>> methods;
    private final CallStreamFinder calls;
    /** By name of a service that went: until when calls wait for it. */
    private final Map<String, Long> awayUntilNanos = new ConcurrentHashMap<>();
    private final Set<Waiting> waiting = ConcurrentHashMap.newKeySet();
    private final HeapCounter metadata = new HeapCounter(HeapBudget.CALL_QUEUES, HeapBudget.CALL_QUEUES.bytes() / 2);

    /** @param methods looks up a registered method by its full name */
    WaitingCalls(Duration longestWait, Function<String, Optional<ServerMethodDefinition<?, ?>>> methods, CallStreamFinder calls) {
        this.longestWait = longestWait;
        this.calls = calls;
        this.methods = methods;
    }

    /** Thread-safe. */
    void gone(String service) {
        awayUntilNanos.put(service, System.nanoTime() + longestWait.toNanos());
    }

    /** Starts the calls that wait for this service, if their method exists. Thread-safe; called once the service can be found. */
    void back(String service) {
        awayUntilNanos.remove(service);
        for (Waiting call : waiting) {
            if (call.service.equals(service)) {
                call.loop.execute(call::begin);
            }
        }
    }

    /** Ends all waiting calls with this status. Thread-safe. */
    void endAll(Status status) {
        for (Waiting call : waiting) {
            call.loop.execute(() -> call.end(status));
        }
    }

    /** Returns a method that waits if its service was just removed. */
    Optional<ServerMethodDefinition<?, ?>> find(String method) {
        String service = MethodDescriptor.extractFullServiceName(method);
        Long until = service == null ? null : awayUntilNanos.get(service);
        if (until == null) {
            return Optional.empty();
        }
        if (System.nanoTime() - until >= 0) {
            awayUntilNanos.remove(service, until);
            return Optional.empty();
        }
        return Optional.of(UntypedCalls.method(method, (call, headers) -> start(new Waiting(method, service, call, headers), until)));
    }

    private ServerCall.Listener<InputStream> start(Waiting call, long untilNanos) {
        if (waiting.size() >= MOST_CALLS || !metadata.tryTake(call.metadataBytes)) {
            call.call.close(unavailable(call.service), new Metadata());
            return call;
        }
        waiting.add(call);
        call.patience = Optional.of(call.loop.schedule(() -> call.end(unavailable(call.service)), untilNanos - System.nanoTime(),
                TimeUnit.NANOSECONDS));
        // The service may have come back before this call was in the list.
        if (methods.apply(call.method).isPresent()) {
            call.loop.execute(call::begin);
        }
        return call;
    }

    private static Status unavailable(String service) {
        return Status.UNAVAILABLE.withDescription("etcdserver: " + service + " is not available, its bundle is not deployed or restarting");
    }

    int count() {
        return waiting.size();
    }

    /** One waiting call: passes the client's events to the service once there is one. Runs on the call's event loop. */
    private final class Waiting extends ServerCall.Listener<InputStream> {
        private final String method;
        private final String service;
        private final ServerCall<InputStream, InputStream> call;
        private final Metadata headers;
        private final long metadataBytes;
        private final EventExecutor loop = ThreadExecutorMap.currentExecutor();
        private final Optional<CallStreamFinder.CallStream> stream = calls.stream();
        private Optional<Future<?>> patience = Optional.empty();
        private Optional<ServerCall.Listener<InputStream>> served = Optional.empty();

        Waiting(String method, String service, ServerCall<InputStream, InputStream> call, Metadata headers) {
            this.method = method;
            this.service = service;
            this.call = call;
            this.headers = headers;
            metadataBytes = Arrays.stream(InternalMetadata.serialize(headers)).mapToLong(part -> part.length).sum();
        }

        void begin() {
            Optional<ServerMethodDefinition<?, ?>> found = methods.apply(method);
            if (found.isPresent() && leave()) {
                calls.again(stream, () -> UntypedCalls.serve(found.get(), call, headers, listener -> served = Optional.of(listener)));
            }
        }

        /** False if it has left already. */
        private boolean leave() {
            patience.ifPresent(timer -> timer.cancel(false));
            boolean left = waiting.remove(this);
            if (left) {
                metadata.release(metadataBytes);
            }
            return left;
        }

        void end(Status status) {
            if (leave()) {
                call.close(status, new Metadata());
            }
        }

        @Override
        public void onMessage(InputStream message) {
            served.ifPresent(next -> next.onMessage(message));
        }

        @Override
        public void onHalfClose() {
            served.ifPresent(ServerCall.Listener::onHalfClose);
        }

        @Override
        public void onCancel() {
            leave();
            served.ifPresent(ServerCall.Listener::onCancel);
        }

        @Override
        public void onComplete() {
            leave();
            served.ifPresent(ServerCall.Listener::onComplete);
        }

        @Override
        public void onReady() {
            served.ifPresent(ServerCall.Listener::onReady);
        }
    }
}
