package io.tenon.edge.grpc.concurrency;

import com.google.protobuf.MessageLite;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.tenon.api.Refusal;
import io.tenon.edge.grpc.call.ResponseWriter;
import io.tenon.edge.grpc.call.StreamCall;
import java.io.InputStream;
import java.util.concurrent.CompletionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A call of the Lock or Election service: one request, and answers that may take long. Owned by the call's event loop. */
final class ConcurrencyCall<Q extends MessageLite> extends StreamCall<Q> {
    private static final Logger LOG = LoggerFactory.getLogger(ConcurrencyCall.class);

    private final ConcurrencyMethod<Q> method;
    private final ConcurrencyCalls service;
    private final NodeClient node;
    /** Counted until the end of the call: its name waits as long. */
    private int requestBytes;

    ConcurrencyCall(ConcurrencyMethod<Q> method, ConcurrencyCalls service, ServerCall<InputStream, ResponseWriter> call, Metadata headers) {
        super(service.calls(), method.parser(), call, headers);
        this.method = method;
        this.service = service;
        node = new NodeClient(service.methods(), new NodeClient.Identity(headers, call.getAttributes()), loopQueue, this::isReady);
        call.request(1);
    }

    @Override
    protected void take(Q request) {
        service.enter(request.getSerializedSize());
        requestBytes = request.getSerializedSize();
        method.action().run(node, request, response -> send(ResponseWriter.of(response)))
                .whenComplete((done, failure) -> end(failure == null ? Status.OK : status(failure)));
    }

    @Override
    protected Status status(Refusal refusal) {
        return Status.UNKNOWN.withDescription(refusal.text());
    }

    /** etcd's services call their own node as clients and pass on the texts of errors, but not their codes. Codes that invite a retry are kept here. */
    private static Status status(Throwable failure) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        if (!(cause instanceof StatusRuntimeException refused)) {
            LOG.error("call of the Lock or Election service failed", cause);
            return Status.UNKNOWN.withDescription(String.valueOf(cause.getMessage()));
        }
        Status status = refused.getStatus();
        return switch (status.getCode()) {
            case UNAVAILABLE, CANCELLED, DEADLINE_EXCEEDED -> status;
            default -> Status.UNKNOWN.withDescription(status.getDescription());
        };
    }

    @Override
    public void onReady() {
        node.ready();
    }

    @Override
    protected void release() {
        node.leave();
        service.leave(requestBytes);
    }
}
