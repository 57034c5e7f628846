package io.tenon.bench;

import com.google.protobuf.InvalidProtocolBufferException;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.tenon.servers.RawMethods;
import io.tenon.wire.etcdserverpb.AuthenticateRequest;
import io.tenon.wire.etcdserverpb.AuthenticateResponse;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * The token of one connection, which goes with each of its calls. When a call is refused because the token has expired, it counts as an error, and the user
 * logs in again. Thread-safe.
 */
final class Login implements ClientInterceptor {
    private static final MethodDescriptor<byte[], byte[]> AUTHENTICATE = RawMethods.of(MethodDescriptor.MethodType.UNARY, "etcdserverpb.Auth/Authenticate");
    private static final Metadata.Key<String> TOKEN = Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);

    private final byte[] request;
    private final AtomicBoolean renewing = new AtomicBoolean();
    private volatile String token = "";

    /** @param user a name, or without a password {@code NAME:PASSWORD} */
    Login(String user, Optional<String> password) {
        String[] parts = password.isPresent() && !user.contains(":") ? new String[] {user, password.get()} : user.split(":", 2);
        request = AuthenticateRequest.newBuilder().setName(parts[0]).setPassword(parts[1]).build().toByteArray();
    }

    /** Logs in; fails with the server's reason. */
    CompletableFuture<Void> begin(Channel channel) {
        var done = new CompletableFuture<Void>();
        Connections.call(channel, AUTHENTICATE, request, (status, answer) -> {
            try {
                if (status.isOk()) {
                    token = AuthenticateResponse.parseFrom(answer).getToken();
                    done.complete(null);
                } else {
                    done.completeExceptionally(status.asRuntimeException());
                }
            } catch (InvalidProtocolBufferException malformed) {
                done.completeExceptionally(malformed);
            }
        });
        return done;
    }

    @Override
    public <Q, A> ClientCall<Q, A> interceptCall(MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
        if (method == AUTHENTICATE) {
            return next.newCall(method, options);
        }
        return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
            @Override
            public void start(Listener<A> listener, Metadata headers) {
                String sent = token;
                headers.put(TOKEN, sent);
                super.start(new SimpleForwardingClientCallListener<>(listener) {
                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        if (status.getCode() == Status.Code.UNAUTHENTICATED && sent.equals(token) && renewing.compareAndSet(false, true)) {
                            // If that fails, the next refused call tries again; the run reports all of them.
                            begin(next).whenComplete((_, _) -> renewing.set(false));
                        }
                        super.onClose(status, trailers);
                    }
                }, headers);
            }
        };
    }
}
