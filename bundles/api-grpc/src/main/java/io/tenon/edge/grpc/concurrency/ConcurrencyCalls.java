package io.tenon.edge.grpc.concurrency;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.tenon.api.Refusals;
import io.tenon.api.RefusedException;
import io.tenon.api.memory.HeapBudget;
import io.tenon.api.memory.HeapCounter;
import io.tenon.edge.grpc.call.CallServices;
import io.tenon.edge.grpc.call.ResponseWriter;
import io.tenon.edge.grpc.call.ServiceBuilder;
import io.tenon.grpc.call.NodeCalls;
import java.io.InputStream;
import java.util.concurrent.atomic.AtomicInteger;

/** Starts the calls of a service whose clients may wait in a {@link LockQueue}. Thread-safe. */
final class ConcurrencyCalls {
    /** Limit of open calls per service: each may have a watch. */
    private static final int MOST_CALLS = 10_000;

    private final CallServices calls;
    private final NodeCalls methods;
    private final AtomicInteger open = new AtomicInteger();
    /** For their requests: a name may have a megabyte, and is there several times. */
    private final HeapCounter requests = new HeapCounter(HeapBudget.CALL_QUEUES, HeapBudget.CALL_QUEUES.bytes() / 8);

    ConcurrencyCalls(CallServices calls, NodeCalls methods) {
        this.calls = calls;
        this.methods = methods;
    }

    ServerCall.Listener<InputStream> start(ConcurrencyMethod<?> method, ServerCall<InputStream, ResponseWriter> call, Metadata headers) {
        if (open.incrementAndGet() > MOST_CALLS) {
            open.decrementAndGet();
            return ServiceBuilder.refused(call, calls.status(Refusals.TOO_MANY_REQUESTS));
        }
        return new ConcurrencyCall<>(method, this, call, headers);
    }

    CallServices calls() {
        return calls;
    }

    NodeCalls methods() {
        return methods;
    }

    /**
     * Counts the request of a call until {@link #leave}.
     *
     * @throws RefusedException if too much waits already; a single request is always served
     */
    void enter(int bytes) {
        if (!requests.tryTake(bytes)) {
            throw Refusals.TOO_MANY_REQUESTS.asException();
        }
    }

    /** The call is over. */
    void leave(int bytes) {
        requests.release(bytes);
        open.decrementAndGet();
    }
}
