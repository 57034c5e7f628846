package io.tenon.listener.login;

import java.util.Optional;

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

/** Starts the calls of a gRPC service only after the client's login was checked. */
public record LoginInterceptor(RequiredLogin login) implements ServerInterceptor {

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        if (!login.applies()) {
            return next.startCall(call, headers);
        }
        var pending = new PendingCall<>(call, headers, next);
        login.admit(ClientToken.of(headers), Optional.ofNullable(call.getAttributes().get(CertificateName.KEY)), ThreadExecutorMap.currentExecutor(),
                Reply.of(_ -> pending.start(), pending::refuse));
        return pending;
    }

    /** Remembers the events of a call until its service gets it. No message arrives before the service asks for one. Owned by the call's event loop. */
    private static final class PendingCall<Q, A> extends ServerCall.Listener<Q> {
        private final ServerCall<Q, A> call;
        private final Metadata headers;
        private final ServerCallHandler<Q, A> service;
        private Optional<ServerCall.Listener<Q>> served = Optional.empty();
        private boolean halfClosed;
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
                served = Optional.of(listener);
                if (call.isReady()) {
                    listener.onReady();
                }
                if (halfClosed) {
                    listener.onHalfClose();
                }
            } catch (RuntimeException | Error failure) {
                BundleFaults.report(failure);
                call.close(Status.UNKNOWN.withDescription("the service has failed; the member's log names its bundle"), new Metadata());
            }
        }

        void refuse(Refusal refusal) {
            if (!ended) {
                call.close(Status.fromCodeValue(refusal.code().number()).withDescription(refusal.text()), new Metadata());
            }
        }

        @Override
        public void onMessage(Q message) {
            served.orElseThrow().onMessage(message);
        }

        @Override
        public void onHalfClose() {
            halfClosed = true;
            served.ifPresent(ServerCall.Listener::onHalfClose);
        }

        @Override
        public void onReady() {
            served.ifPresent(ServerCall.Listener::onReady);
        }

        @Override
        public void onCancel() {
            ended = true;
            served.ifPresent(ServerCall.Listener::onCancel);
        }

        @Override
        public void onComplete() {
            ended = true;
            served.ifPresent(ServerCall.Listener::onComplete);
        }
    }
}
