package io.tenon.listener.login;

import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.netty.util.internal.ThreadExecutorMap;
import io.tenon.api.Refusal;
import io.tenon.api.Reply;
import io.tenon.api.status.BundleFaults;
import io.tenon.grpc.call.CertificateName;
import io.tenon.grpc.call.ClientToken;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Starts the calls of a gRPC service only after the client's login was checked. */
public record LoginInterceptor(RequiredLogin login) implements ServerInterceptor {
    private static final Logger LOG = LoggerFactory.getLogger(LoginInterceptor.class);

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        if (!login.applies()) {
            return next.startCall(call, headers);
        }
        var pending = new PendingCall<>(call, headers, next);
        // The service needs the deadline of its call, and the values that other interceptors have attached.
        Runnable start = Context.current().wrap(pending::start);
        login.admit(ClientToken.of(headers), Optional.ofNullable(call.getAttributes().get(CertificateName.KEY)), ThreadExecutorMap.currentExecutor(),
                Reply.of(_ -> start.run(), pending::refuse));
        return pending;
    }

    /**
     * Queues the events of a call until its service has started. That start runs outside of gRPC's serializing executor, so a message that the service asks
     * for may arrive at once, and has to wait too. Owned by the call's event loop.
     */
    private static final class PendingCall<Q, A> extends ServerCall.Listener<Q> {
        private final ServerCall<Q, A> call;
        private final Metadata headers;
        private final ServerCallHandler<Q, A> service;
        private final Queue<Consumer<ServerCall.Listener<Q>>> queued = new ArrayDeque<>();
        private Optional<ServerCall.Listener<Q>> served = Optional.empty();
        private boolean ended;

        PendingCall(ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> service) {
            this.call = call;
            this.headers = headers;
            this.service = service;
        }

        void start() {
            if (ended) {
                return;
            }
            try {
                ServerCall.Listener<Q> listener = service.startCall(call, headers);
                try {
                    while (!queued.isEmpty()) {
                        queued.remove().accept(listener);
                    }
                } finally {
                    served = Optional.of(listener);
                }
            } catch (RuntimeException | Error failure) {
                if (BundleFaults.report(failure).isEmpty()) {
                    LOG.error("a gRPC service has failed", failure);
                }
                call.close(Status.UNKNOWN.withDescription("the service has failed; the member's log names its bundle"), new Metadata());
            }
        }

        void refuse(Refusal refusal) {
            if (!ended) {
                call.close(Status.fromCodeValue(refusal.code().number()).withDescription(refusal.text()), new Metadata());
            }
        }

        private void pass(Consumer<ServerCall.Listener<Q>> event) {
            served.ifPresentOrElse(event, () -> queued.add(event));
        }

        @Override
        public void onMessage(Q message) {
            pass(listener -> listener.onMessage(message));
        }

        @Override
        public void onHalfClose() {
            pass(ServerCall.Listener::onHalfClose);
        }

        @Override
        public void onReady() {
            pass(ServerCall.Listener::onReady);
        }

        @Override
        public void onCancel() {
            ended = true;
            pass(ServerCall.Listener::onCancel);
        }

        @Override
        public void onComplete() {
            ended = true;
            pass(ServerCall.Listener::onComplete);
        }
    }
}
