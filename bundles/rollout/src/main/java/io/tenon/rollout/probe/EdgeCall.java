package io.tenon.rollout.probe;

import com.google.protobuf.MessageLite;
import io.grpc.Attributes;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.tenon.api.Refusal;
import io.tenon.api.Reply;
import io.tenon.api.StatusCode;
import io.tenon.api.call.Client;
import io.tenon.grpc.call.CallOrigin;
import io.tenon.grpc.call.CertificateName;
import io.tenon.grpc.call.EncodedMessages;
import io.tenon.grpc.call.NodeCalls;
import java.io.InputStream;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Executor;

/**
 * A call of one of the node's gRPC methods, through its interceptors, the gate and the filters. It sends one request, and is over at the first answer. Owned by
 * an event loop. It calls its listener in later tasks, because a method does not expect to be re-entered.
 */
final class EdgeCall extends ServerCall<InputStream, InputStream> {
    private static final Attributes ORIGIN = Attributes.newBuilder()
            .set(CallOrigin.KEY, new CallOrigin(CallOrigin.Protocol.GRPC, Client.TRIAL_NAME, Optional.empty(), 0, OptionalLong.empty())).build();

    private final String method;
    private final MessageLite request;
    private final Executor loop;
    private final Reply<Object> reply;
    private Listener<InputStream> listener = new Listener<>() {
    };
    private Attributes attributes = ORIGIN;
    private boolean isRequested;
    private boolean isOver;

    /** @param method without the package, such as {@code KV/Range} */
    EdgeCall(String method, MessageLite request, Executor loop, Reply<Object> reply) {
        this.method = "etcdserverpb." + method;
        this.request = request;
        this.loop = loop;
        this.reply = reply;
    }

    void start(NodeCalls methods) {
        whileOpen(() -> methods.begin(this, new Metadata(), served -> listener = served));
    }

    /** Starts the call with this user logged in, as by a certificate. */
    void startAs(String user, NodeCalls methods) {
        attributes = ORIGIN.toBuilder().set(CertificateName.KEY, user).build();
        start(methods);
    }

    /** Does nothing if the call is over. */
    void cancel() {
        end(() -> listener.onCancel());
    }

    private void end(Runnable notification) {
        if (!isOver) {
            isOver = true;
            loop.execute(notification);
        }
    }

    private void whileOpen(Runnable step) {
        try {
            if (!isOver) {
                step.run();
            }
        } catch (RuntimeException | Error bug) {
            reply.refuse(Refusal.of(StatusCode.INTERNAL, bug.toString()));
            cancel();
        }
    }

    @Override
    public void request(int messages) {
        if (!isRequested) {
            isRequested = true;
            loop.execute(() -> {
                whileOpen(() -> listener.onMessage(request.toByteString().newInput()));
                whileOpen(() -> listener.onHalfClose());
            });
        }
    }

    @Override
    public void sendHeaders(Metadata headers) {
        // The probe needs none.
    }

    /** A unary method closes the call in the same task. A stream is cancelled by the probe. */
    @Override
    public void sendMessage(InputStream message) {
        reply.accept(method);
    }

    @Override
    public void close(Status status, Metadata trailers) {
        // A missing service is no mistake of this caller.
        StatusCode code = status.isOk() || status.getCode() == Status.Code.UNIMPLEMENTED ? StatusCode.INTERNAL : StatusCode.valueOf(status.getCode().name());
        // Has no effect after an answer.
        reply.refuse(Refusal.of(code, Objects.requireNonNullElse(status.getDescription(), "the call has ended without an answer")));
        end(() -> listener.onComplete());
    }

    @Override
    public boolean isCancelled() {
        return isOver;
    }

    @Override
    public Attributes getAttributes() {
        return attributes;
    }

    @Override
    public MethodDescriptor<InputStream, InputStream> getMethodDescriptor() {
        return EncodedMessages.method(method);
    }
}
