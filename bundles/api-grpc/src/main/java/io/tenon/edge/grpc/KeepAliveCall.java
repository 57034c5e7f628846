package io.tenon.edge.grpc;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.tenon.api.CallContext;
import io.tenon.api.Refusal;
import io.tenon.api.RefusedException;
import io.tenon.api.Reply;
import io.tenon.api.auth.Demand;
import io.tenon.api.call.CallOutcome;
import io.tenon.api.call.EtcdCalls;
import io.tenon.api.lease.Leases;
import io.tenon.edge.grpc.call.CallServices;
import io.tenon.edge.grpc.call.EventLoopQueue;
import io.tenon.edge.grpc.call.ObservedRequest;
import io.tenon.edge.grpc.call.ResponseWriter;
import io.tenon.edge.grpc.call.StreamCall;
import io.tenon.wire.etcdserverpb.LeaseKeepAliveRequest;
import io.tenon.wire.etcdserverpb.LeaseKeepAliveResponse;
import java.io.InputStream;
import java.util.ArrayDeque;
import java.util.Queue;

/**
 * One stream of keep-alives. Several may wait for their answers at once; the answers are sent in the order of the requests. Half-close ends the stream after
 * the last answer. Everything except the replies runs on the call's event loop.
 */
final class KeepAliveCall extends StreamCall<LeaseKeepAliveRequest> {
    private static final int MOST_OUTSTANDING = 64;

    private final Leases leases;
    private final Queue<Answer> outstanding = new ArrayDeque<>(MOST_OUTSTANDING);
    private int requestsOwed;
    private boolean halfClosed;

    KeepAliveCall(CallServices calls, Leases leases, ServerCall<InputStream, ResponseWriter> call, Metadata headers) {
        super(calls, LeaseKeepAliveRequest.parser(), call, headers);
        this.leases = leases;
        checkLeader(headers);
        call.request(MOST_OUTSTANDING);
    }

    @Override
    protected void take(LeaseKeepAliveRequest asked) {
        // Unknown fields would wait with it for the leader's answer.
        var request = asked.getUnknownFields().getSerializedSize() == 0 ? asked : LeaseKeepAliveRequest.newBuilder().setID(asked.getID()).build();
        var answer = new Answer(observe("LeaseKeepAlive", request));
        outstanding.add(answer);
        admit(answer.observed, new Demand.KeysOfLease(request.getID(), Demand.Use.WRITE), caller -> renew(request, caller, answer), answer);
    }

    private void renew(LeaseKeepAliveRequest request, CallContext context, Answer answer) {
        try {
            leases.keepAlive(request, context, answer);
        } catch (RefusedException e) {
            answer.refuse(e.refusal());
        }
    }

    @Override
    public void onHalfClose() {
        halfClosed = true;
        endWhenAnswered();
    }

    @Override
    public void onReady() {
        askForMore();
    }

    /** Sends the answers that are ready at the head of the queue. */
    private void sendAnswered() {
        while (!hasEnded() && !outstanding.isEmpty() && outstanding.peek().arrived) {
            send(outstanding.poll());
        }
        if (!hasEnded()) {
            askForMore();
            endWhenAnswered();
        }
    }

    private void send(Answer answer) {
        if (answer.refusal != null) {
            end(calls.status(answer.refusal));
            return;
        }
        send(ResponseWriter.of(answer.response));
        requestsOwed++;
    }

    /** Reads the next request only if the client reads its answers. */
    private void askForMore() {
        if (requestsOwed > 0 && call.isReady()) {
            call.request(requestsOwed);
            requestsOwed = 0;
        }
    }

    private void endWhenAnswered() {
        if (halfClosed && outstanding.isEmpty()) {
            end(Status.OK);
        }
    }

    @Override
    protected void release() {
        outstanding.clear();
    }

    /** The answer to one keep-alive, in the queue. */
    private final class Answer extends EventLoopQueue.Task.Linked implements Reply<LeaseKeepAliveResponse> {
        private final ObservedRequest observed;
        private LeaseKeepAliveResponse response;
        private Refusal refusal;
        /** Set on the event loop, once one of the two above has arrived there. */
        private boolean arrived;

        Answer(ObservedRequest observed) {
            this.observed = observed;
        }

        @Override
        public void accept(LeaseKeepAliveResponse answer) {
            response = answer;
            loopQueue.complete(this);
        }

        @Override
        public void refuse(Refusal refusal) {
            this.refusal = refusal;
            loopQueue.complete(this);
        }

        @Override
        public boolean isWanted() {
            return !hasEnded();
        }

        @Override
        public void run() {
            arrived = true;
            report();
            sendAnswered();
        }

        @Override
        public void drop() {
            report();
        }

        private void report() {
            if (observed.isOpen()) {
                observed.end(refusal != null ? CallOutcome.refused(refusal) : EtcdCalls.outcome(response, response.getSerializedSize()));
            }
        }
    }
}
