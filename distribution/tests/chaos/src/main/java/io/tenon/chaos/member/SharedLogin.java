package io.tenon.chaos.member;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.tenon.wire.etcdserverpb.AuthenticateRequest;
import io.tenon.wire.etcdserverpb.AuthenticateResponse;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;

/** The token of one user, which several connections share. Thread-safe. */
public final class SharedLogin {
    private static final Metadata.Key<String> TOKEN = Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);
    private static final EtcdMethod<AuthenticateRequest, AuthenticateResponse> AUTHENTICATE = EtcdMethod.of("Auth/Authenticate",
            AuthenticateRequest.getDefaultInstance(), AuthenticateResponse.getDefaultInstance());

    private final AuthenticateRequest request;
    /** Before the first login, this is a token that members refuse. */
    private final AtomicReference<String> token = new AtomicReference<>("none");
    private final AtomicInteger refusedTokens = new AtomicInteger();

    public SharedLogin(String user, String password) {
        request = AuthenticateRequest.newBuilder().setName(user).setPassword(password).build();
    }

    /** A member refuses a token before the request has any effect, so a write may be repeated too. */
    <A> A call(Channel channel, CallOptions options, Function<Channel, A> call) {
        String used = token.get();
        try {
            return call.apply(with(channel, used));
        } catch (StatusRuntimeException failure) {
            // The code of this refusal depends on the method.
            boolean invalid = failure.getMessage().contains("invalid auth token");
            if (!invalid && !failure.getMessage().contains("revision of auth store is old")) {
                throw failure;
            }
            if (used.equals(token.get())) {
                String next = ClientCalls.blockingUnaryCall(channel, AUTHENTICATE.unary(), options, request).getToken();
                if (token.compareAndSet(used, next) && invalid) {
                    refusedTokens.incrementAndGet();
                }
            }
            return call.apply(withLastToken(channel));
        }
    }

    /** A stream does not log in: it relies on the unary calls of the same user. */
    Channel withLastToken(Channel channel) {
        return with(channel, token.get());
    }

    private static Channel with(Channel channel, String token) {
        Metadata headers = new Metadata();
        headers.put(TOKEN, token);
        return ClientInterceptors.intercept(channel, MetadataUtils.newAttachHeadersInterceptor(headers));
    }

    /** The number of tokens that a member has issued and a member has later refused. */
    public int expiredTokens() {
        return Math.max(0, refusedTokens.get() - 1);
    }
}
