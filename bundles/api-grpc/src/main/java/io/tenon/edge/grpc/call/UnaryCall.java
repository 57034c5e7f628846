package io.tenon.edge.grpc.call;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import io.grpc.Attributes;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.tenon.api.CallContext;
import io.tenon.api.Refusal;
import io.tenon.api.Refusals;
import io.tenon.api.RefusedException;
import io.tenon.api.Reply;
import io.tenon.api.StatusCode;
import io.tenon.api.answer.LongAnswer;
import io.tenon.api.answer.LongReply;
import io.tenon.api.auth.Admission;
import io.tenon.api.call.CallOutcome;
import io.tenon.api.call.ClientCall;
import io.tenon.api.call.EtcdCalls;
import io.tenon.api.kv.RangePages;
import io.tenon.api.kv.RangeResult;
import io.tenon.api.request.RequestMemory;
import io.tenon.grpc.call.CallOrigin;
import io.tenon.wire.etcdserverpb.LeaseLeasesResponse;
import io.tenon.wire.etcdserverpb.LeaseTimeToLiveResponse;
import io.tenon.wire.etcdserverpb.TxnResponse;
import java.io.InputStream;
import java.util.Objects;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One call of a method with one request and one answer, which may be sent in pieces: listener, reply and queue link in one object. Everything except {@link
 * #accept} and {@link #refuse} runs on the call's event loop.
 */
final class UnaryCall<Q extends MessageLite, A> extends ServerCall.Listener<InputStream> implements LongReply<A>, EventLoopQueue.Answer, RequestParser.Memory {
    private static final Logger LOG = LoggerFactory.getLogger(UnaryCall.class);

    /** How often a read is retried because permissions change. */
    private static final int MOST_ATTEMPTS = 100;
    /** The object of one lease in a list, which is larger than its encoding. */
    private static final int LEASE_STATUS_BYTES = 40;

    private final UnaryMethod<Q, A> method;
    private final CallServices calls;
    private final ServerCall<InputStream, ResponseWriter> call;
    private final EventLoopQueue loopQueue;
    private final CallContext context;
    private final Attributes attributes;
    private ObservedRequest observed = ObservedRequest.UNOBSERVED;
    private EventLoopQueue.Task link;
    private int requestBytes;
    private boolean asked;
    private boolean ended;
    private Q request;
    /** For the objects of a request that has many; null for others. */
    private RequestMemory.Share memory;
    /** The admission of the call; null if the gate was open. */
    private Admission admission;
    private int attempts;
    private long askedNanos;
    /** The thread that answers sets one of the two, before it hands the call back to its event loop. */
    private A answer;
    private Refusal refusal;
    /** As counted by {@link EventLoopQueue#answerArrives}. */
    private int answerBytes;
    /** Present while the answer is sent in pieces. */
    private Optional<AnswerSender> sending = Optional.empty();
    private volatile boolean left;

    UnaryCall(UnaryMethod<Q, A> method, CallServices calls, ServerCall<InputStream, ResponseWriter> call, Metadata headers) {
        this.method = method;
        this.calls = calls;
        this.call = call;
        this.loopQueue = calls.loopQueue();
        this.attributes = call.getAttributes();
        this.context = CallServices.context(loopQueue, attributes, headers);
    }

    @Override
    public void onMessage(InputStream bytes) {
        if (ended || asked) {
            return;
        }
        Q request;
        try {
            request = RequestParser.parse(method.parser(), bytes, this, calls.config().compat());
        } catch (InvalidProtocolBufferException e) {
            forgetRequest();
            end(Status.INTERNAL.withDescription("grpc: error unmarshalling request: " + e.getMessage()));
            return;
        } catch (RefusedException e) {
            forgetRequest();
            end(calls.status(e.refusal()));
            return;
        }
        if (calls.isLearner() && !method.traits().learnerMayDo().test(request)) {
            forgetRequest();
            end(calls.status(Refusals.RPC_NOT_SUPPORTED_FOR_LEARNER));
        } else {
            asked = true;
            askedNanos = System.nanoTime();
            this.request = request;
            if (calls.filters().hasFilters()) {
                ClientCall described = EtcdCalls.describe(ObservedRequest.arrival(attributes, askedNanos), method.name(), request);
                observed = new ObservedRequest(calls, loopQueue, context, described).withAttributes(attributes);
            }
            loopQueue.callBegins();
            ask();
        }
    }

    @Override
    public boolean hold(int messageBytes, long objectBytes) {
        if (!loopQueue.takes(messageBytes)) {
            return false;
        }
        requestBytes = messageBytes;
        if (objectBytes == 0) {
            return true;
        }
        // The node answers within seconds, so the request has nothing to do when it loses its memory.
        memory = calls.requests().share(() -> { });
        return memory.take(objectBytes);
    }

    /** The node needs the request no more. Called on the event loop. */
    private void forgetRequest() {
        request = null;
        loopQueue.gives(requestBytes);
        requestBytes = 0;
        if (memory != null) {
            memory.release();
            memory = null;
        }
    }

    private void ask() {
        attempts++;
        if (calls.gate().isOpen()) {
            admission = null;
            filter(context);
            return;
        }
        calls.admit(context, method.demand().apply(request), this::enter,
                refusal -> refuse(method.traits().complaint().apply(request).orElse(refusal)));
    }

    private void enter(Admission given) {
        if (ended) {
            abandon();
            return;
        }
        admission = given;
        filter(given.call());
    }

    private void filter(CallContext caller) {
        if (!observed.isOpen() || observed.admit(caller, this::afterWait, this)) {
            begin(caller);
        }
    }

    /** The filters, or a lack of memory, have delayed the call. Its client may have left meanwhile, or lost its permission. */
    private void afterWait() {
        if (ended) {
            abandon();
        } else if (isOutdated()) {
            ask();
        } else {
            begin(admission == null ? context : admission.call());
        }
    }

    private void abandon() {
        observed.end(CallOutcome.refused(Refusals.REQUEST_CANCELED));
        forgetRequest();
        loopQueue.callEnds();
    }

    private void begin(CallContext context) {
        if (observed.hasClientLeft()) {
            refuse(Refusals.REQUEST_CANCELED);
            return;
        }
        try {
            method.action().call(request, context, this);
        } catch (RefusedException e) {
            refuse(e.refusal());
        } catch (RuntimeException e) {
            LOG.error("call failed method={}", method.name(), e);
            refuse(Refusal.unknown(String.valueOf(e.getMessage())));
        }
    }

    @Override
    public void onHalfClose() {
        if (!asked && !ended) {
            end(Status.INTERNAL.withDescription("the call ended without a request"));
        }
    }

    @Override
    public void onCancel() {
        ended = true;
        left = true;
        if (sending.isPresent()) {
            sending.get().cancel();
            observed.endPieces(Optional.empty(), Optional.of(Refusals.REQUEST_CANCELED));
            sending = Optional.empty();
            loopQueue.callEnds();
        }
    }

    /** The transport is ready again. */
    @Override
    public void onReady() {
        if (sending.isPresent() && sending.get() instanceof RangePagesSender pages) {
            pages.goOn();
        }
    }

    @Override
    public boolean isWanted() {
        return !left;
    }

    @Override
    public void onWork(long nanos) {
        observed.onWork(nanos);
    }

    @Override
    public void acceptLong(LongAnswer answer) {
        if (isOutdated() && method.demand().apply(request).isRead()) {
            answer.close();
            askAgain();
        } else {
            loopQueue.execute(() -> {
                endIfChanged(answer);
                begin(new LongAnswerSender(answer, new Outlet(call, loopQueue, observed), this::sent));
            }, () -> {
                endIfChanged(answer);
                observed.end(CallOutcome.refused(Refusals.SERVER_STOPPED));
                answer.close();
            });
        }
    }

    /** The filters learn of a change at once: a client that does not read its answer must not keep the change out of the audit log. */
    private void endIfChanged(LongAnswer answer) {
        answer.outline().ifPresent(outline -> observed.onAnswer(request, outline));
        answer.outline().map(outline -> EtcdCalls.outcome(outline, answer.sizeBytes())).filter(CallOutcome::changedKeys).ifPresent(observed::end);
    }

    private void begin(AnswerSender bitByBit) {
        forgetRequest();
        if (ended) {
            loopQueue.callEnds();
            bitByBit.cancel();
            observed.end(CallOutcome.refused(Refusals.REQUEST_CANCELED));
        } else {
            sending = Optional.of(bitByBit);
            bitByBit.begin();
        }
    }

    private void sent(Optional<Refusal> failure) {
        observed.endPieces(sending.flatMap(AnswerSender::outline), failure);
        sending = Optional.empty();
        loopQueue.callEnds();
        end(failure.map(calls::status).orElse(Status.OK));
    }

    @Override
    public void accept(A answer) {
        if (isOutdated() && method.demand().apply(request).isRead()) {
            askAgain();
            return;
        }
        int bytes = sizeOf(answer);
        if (!loopQueue.answerArrives(bytes) && method.demand().apply(request).isRead()) {
            loopQueue.answerLeaves(bytes);
            loopQueue.complete(new LaterRead());
            return;
        }
        this.answer = answer;
        answerBytes = bytes;
        loopQueue.complete(this);
    }

    /** The size of the rows in an answer that may have some. */
    private static int sizeOf(Object answer) {
        int bytes = 0;
        if (answer instanceof RangeResult range) {
            for (ByteString row : range.kvs()) {
                bytes += row.size();
            }
        } else if (answer instanceof TxnResponse txn) {
            bytes = txn.getSerializedSize();
        } else if (answer instanceof LeaseTimeToLiveResponse lease) {
            bytes = lease.getSerializedSize();
        } else if (answer instanceof LeaseLeasesResponse leases) {
            bytes = LEASE_STATUS_BYTES * leases.getLeasesCount();
        }
        return bytes;
    }

    /** Takes the place of an answer for which the event loop had no memory: the call reads again when the earlier answers of its connection are sent. */
    private final class LaterRead extends EventLoopQueue.Task.Linked implements EventLoopQueue.Answer {

        @Override
        public void run() {
            afterWait();
        }

        @Override
        public void drop() {
            refuse(Refusals.SERVER_STOPPED);
        }

        @Override
        public Object connection() {
            return UnaryCall.this.connection();
        }
    }

    private boolean isOutdated() {
        return admission == null ? !calls.gate().isOpen() : !admission.holds();
    }

    private void askAgain() {
        if (left) {
            refuse(Refusals.REQUEST_CANCELED);
        } else if (attempts == MOST_ATTEMPTS) {
            refuse(Refusals.REVISION_OF_AUTH_STORE_IS_OLD);
        } else {
            loopQueue.execute(this::ask, () -> refuse(Refusals.SERVER_STOPPED));
        }
    }

    @Override
    public void refuse(Refusal refusal) {
        if (admission != null && refusal.code() == StatusCode.RESOURCE_EXHAUSTED && observed.isWaiting() && observed.call().kind() == ClientCall.Kind.WRITE) {
            // A quota's refusal tells whether a key exists and how long it is, and the permissions of a write are otherwise checked only when it is applied.
            calls.gate().admit(Demands.putsOf(observed.call()), context, Reply.of(_ -> answerWith(refusal), this::answerWith));
        } else {
            answerWith(refusal);
        }
    }

    private void answerWith(Refusal refusal) {
        this.refusal = refusal;
        loopQueue.complete(this);
    }

    /** The answer has reached the event loop. The client may have left meanwhile. */
    @Override
    public void run() {
        loopQueue.answerLeaves(answerBytes);
        long tookNanos = System.nanoTime() - askedNanos;
        calls.answered(call, tookNanos);
        calls.times().answered(method.name(), Optional.ofNullable(refusal), tookNanos);
        observed.onAnswer(request, answer);
        forgetRequest();
        if (answer instanceof RangePages pages) {
            begin(new RangePagesSender(pages, new Outlet(call, loopQueue, observed), this::sent));
            return;
        }
        loopQueue.callEnds();
        if (refusal != null) {
            observed.end(CallOutcome.refused(refusal));
            if (!ended) {
                end(calls.status(refusal));
            }
            return;
        }
        ResponseWriter response = method.encoder().apply(answer);
        if (observed.isOpen()) {
            observed.end(EtcdCalls.outcome(answer, response.sizeBytes()));
        }
        // gRPC keeps this listener until the client has read the answer, of which it makes its own copy.
        answer = null;
        if (!ended) {
            call.sendHeaders(new Metadata());
            call.sendMessage(response);
            end(Status.OK);
        }
    }

    @Override
    public void drop() {
        observed.onAnswer(request, answer);
        observed.end(refusal != null ? CallOutcome.refused(refusal) : EtcdCalls.outcome(answer, 0));
        if (answer instanceof RangePages pages) {
            pages.close();
        }
    }

    private void end(Status status) {
        ended = true;
        call.close(status, new Metadata());
    }

    /** Calls without an origin take their turns together. */
    @Override
    public Object connection() {
        return Objects.requireNonNullElse(attributes.get(CallOrigin.KEY), loopQueue);
    }

    @Override
    public EventLoopQueue.Task link() {
        return link;
    }

    @Override
    public void link(EventLoopQueue.Task other) {
        link = other;
    }

    /** The call to which the pieces of an answer go, and the filters' view of it, which gives each piece its turn. */
    record Outlet(ServerCall<InputStream, ResponseWriter> call, EventLoopQueue loopQueue, ObservedRequest observed) {
    }

    /** An answer that is sent in pieces. Runs on the event loop. */
    interface AnswerSender {

        void begin();

        /** The response without its keys and values, if it is known. */
        Optional<MessageLite> outline();

        /** The client has left. Idempotent. */
        void cancel();
    }
}
