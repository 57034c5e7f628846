package io.tenon.edge.grpc.call;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.grpc.Attributes;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.tenon.api.CallContext;
import io.tenon.api.Refusal;
import io.tenon.api.Refusals;
import io.tenon.api.RefusedException;
import io.tenon.api.Reply;
import io.tenon.api.auth.Demand;
import io.tenon.api.call.CallOutcome;
import io.tenon.api.call.EtcdCalls;
import java.io.InputStream;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * A call whose answers may take long. Used on the call's event loop.
 *
 * @param <Q> its requests, or its only one
 */
public abstract class StreamCall<Q extends MessageLite> extends ServerCall.Listener<InputStream> {
    /** A stream whose client requires a leader ends when there was none at this many checks, one for each election timeout. */
    private static final int TOLERATED_ABSENCES = 3;

    protected final CallServices calls;
    protected final ServerCall<InputStream, ResponseWriter> call;
    protected final EventLoopQueue loopQueue;
    protected final CallContext context;
    private final Attributes attributes;
    private final Parser<Q> parser;
    private final boolean takesOne;
    private Optional<Future<?>> leaderCheck = Optional.empty();
    private int absences;
    private boolean asked;
    private boolean headersSent;
    /** Also read by the threads that work for the call. */
    private volatile boolean ended;

    protected StreamCall(CallServices calls, Parser<Q> parser, ServerCall<InputStream, ResponseWriter> call, Metadata headers) {
        this.calls = calls;
        this.parser = parser;
        this.call = call;
        loopQueue = calls.loopQueue();
        attributes = call.getAttributes();
        context = CallServices.context(loopQueue, attributes, headers);
        takesOne = call.getMethodDescriptor().getType().clientSendsOneMessage();
    }

    /** Processes a request. A {@link RefusedException} ends the call. */
    protected abstract void take(Q request);

    /** Releases what the call uses. Called once, when it has ended. */
    protected abstract void release();

    @Override
    public final void onMessage(InputStream bytes) {
        if (ended || takesOne && asked) {
            return;
        }
        asked = true;
        try {
            take(RequestParser.parse(parser, bytes, calls, calls.config().compat()));
        } catch (InvalidProtocolBufferException e) {
            end(Status.INTERNAL.withDescription((takesOne ? "grpc: error unmarshalling request: " : "grpc: failed to unmarshal the received message: ")
                    + e.getMessage()));
        } catch (RefusedException e) {
            end(status(e.refusal()));
        }
    }

    @Override
    public void onHalfClose() {
        if (takesOne && !asked) {
            end(Status.INTERNAL.withDescription("the call ended without a request"));
        }
    }

    /** Describes a request for the filters of calls, if there are any. Called from {@link #take}. */
    protected final ObservedRequest observe(String operation, MessageLite request) {
        return calls.filters().hasFilters() ? describe(operation, request) : ObservedRequest.UNOBSERVED;
    }

    /** As {@link #observe}, for a request whose effect lasts: a filter that comes later needs the description too. */
    protected final ObservedRequest describe(String operation, MessageLite request) {
        return new ObservedRequest(calls, loopQueue, context, EtcdCalls.describe(ObservedRequest.arrival(attributes, System.nanoTime()), operation, request));
    }

    /**
     * Passes a request through the gate and the filters. One that the filters have delayed passes the gate again, because its permission may have ended.
     *
     * @param enter called on the event loop, at once if there is nothing to wait for. The stream may have ended meanwhile
     * @param reply gets a refusal, on any thread, and must then end the request
     */
    protected final void admit(ObservedRequest request, Demand demand, Consumer<CallContext> enter, Reply<?> reply) {
        Consumer<CallContext> filter = caller -> {
            if (request.admit(caller, () -> admit(request, demand, enter, reply), reply)) {
                enter.accept(caller);
            }
        };
        if (calls.gate().isOpen()) {
            filter.accept(context);
        } else {
            calls.admit(context, demand, admission -> filter.accept(admission.call()), reply::refuse);
        }
    }

    /** Ends a request that was refused, and then runs this on the event loop. Thread-safe. */
    protected final void refused(ObservedRequest request, Refusal refusal, Runnable then) {
        loopQueue.execute(() -> {
            request.end(CallOutcome.refused(refusal));
            then.run();
        }, () -> request.end(CallOutcome.refused(refusal)));
    }

    protected Status status(Refusal refusal) {
        return calls.status(refusal);
    }

    /** Ends the stream after some time without a leader, if its client requires one. */
    protected final void checkLeader(Metadata headers) {
        if (CallServices.requiresLeader(headers)) {
            long periodNanos = calls.electionTimeout().toNanos();
            leaderCheck = Optional.of(loopQueue.loop().scheduleAtFixedRate(() -> {
                absences = calls.leader().hasLeader() ? 0 : absences + 1;
                if (absences == TOLERATED_ABSENCES) {
                    end(calls.status(Refusals.NO_LEADER));
                }
            }, periodNanos, periodNanos, TimeUnit.NANOSECONDS));
        }
    }

    /** True if an answer can be sent without being queued. */
    protected final boolean isReady() {
        return !headersSent || call.isReady();
    }

    /** Thread-safe. */
    protected final boolean hasEnded() {
        return ended;
    }

    /** Does nothing if the call has ended. */
    protected final void send(ResponseWriter response) {
        if (!ended) {
            sendHeaders();
            call.sendMessage(response);
        }
    }

    /** Has to precede a message that bypasses {@link #send}. Idempotent. */
    protected final void sendHeaders() {
        if (!headersSent) {
            headersSent = true;
            call.sendHeaders(new Metadata());
        }
    }

    protected final void end(Status status) {
        if (!ended) {
            onComplete();
            call.close(status, new Metadata());
        }
    }

    /** The client has left. */
    @Override
    public final void onCancel() {
        onComplete();
    }

    /** Also called when this side has ended the stream, perhaps the client port. */
    @Override
    public final void onComplete() {
        if (!ended) {
            ended = true;
            leaderCheck.ifPresent(check -> check.cancel(false));
            release();
        }
    }
}
