package io.tenon.servers;

import io.grpc.Attributes;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ClientStreamTracer;
import io.grpc.EquivalentAddressGroup;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Grpc;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.NameResolver;
import io.grpc.NameResolverProvider;
import io.grpc.NameResolverRegistry;
import io.grpc.Status;
import io.grpc.StatusOr;
import io.grpc.netty.NettyChannelBuilder;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * A channel for unary calls that knows all members of a cluster and uses the connected ones in turn, with gRPC's policy {@code round_robin}. It has no
 * retry policy. So only gRPC's transparent retry repeats a call: one that was never sent, or that a server refused with GOAWAY before it processed it.
 */
public final class BalancedChannel {
    /** Longer than the servers' request timeout of 7 s, so that a caller sees their answer. It replaces the deadline of each call. */
    private static final long CALL_TIMEOUT_SECONDS = 15;
    private static final String SCHEME = "members";

    static {
        NameResolverRegistry.getDefaultRegistry().register(new FixedEndpoints());
    }

    private BalancedChannel() {
    }

    /**
     * A call that did not end with OK.
     *
     * @param method    such as {@code Put}
     * @param endpoint  HOST:PORT of the member that got the last attempt; empty if no member was connected
     * @param fromNanos when the call began, by {@link System#nanoTime}
     * @param toNanos   when it ended
     */
    public record FailedCall(String method, Optional<String> endpoint, long fromNanos, long toNanos, Status status) {
    }

    /**
     * @param endpoints IP:PORT of each member
     * @param onFailure gets each failed call before its caller does, on a thread of the channel; it must not block
     */
    public static ManagedChannel to(List<String> endpoints, Consumer<FailedCall> onFailure) {
        ClientInterceptor observer = new ClientInterceptor() {
            @Override
            public <Q, A> ClientCall<Q, A> interceptCall(MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
                LastAttempt attempt = new LastAttempt();
                CallOptions own = options.withWaitForReady().withDeadlineAfter(CALL_TIMEOUT_SECONDS, TimeUnit.SECONDS).withStreamTracerFactory(attempt);
                long fromNanos = System.nanoTime();
                return observed(next.newCall(method, own),
                        status -> onFailure.accept(new FailedCall(method.getBareMethodName(), attempt.endpoint, fromNanos, System.nanoTime(), status)));
            }
        };
        return builder(endpoints).usePlaintext().directExecutor().intercept(observer).build();
    }

    /** Begins such a channel for a caller that chooses TLS, threads and deadlines itself. With TLS, the members' certificates must name {@code localhost}. */
    public static NettyChannelBuilder builder(List<String> endpoints) {
        return NettyChannelBuilder.forTarget(SCHEME + ":///" + String.join(",", endpoints)).enableRetry().defaultLoadBalancingPolicy("round_robin");
    }

    private static <Q, A> ClientCall<Q, A> observed(ClientCall<Q, A> call, Consumer<Status> onFailure) {
        return new SimpleForwardingClientCall<>(call) {
            @Override
            public void start(Listener<A> listener, Metadata headers) {
                super.start(new SimpleForwardingClientCallListener<>(listener) {
                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        if (!status.isOk()) {
                            onFailure.accept(status);
                        }
                        super.onClose(status, trailers);
                    }
                }, headers);
            }
        };
    }

    /** Records which member got the last attempt of one call. */
    private static final class LastAttempt extends ClientStreamTracer.Factory {
        private volatile Optional<String> endpoint = Optional.empty();

        @Override
        public ClientStreamTracer newClientStreamTracer(ClientStreamTracer.StreamInfo info, Metadata headers) {
            endpoint = Optional.empty();
            return new ClientStreamTracer() {
                @Override
                public void streamCreated(Attributes transport, Metadata sent) {
                    if (transport.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR) instanceof InetSocketAddress address) {
                        endpoint = Optional.of(address.getAddress().getHostAddress() + ":" + address.getPort());
                    }
                }
            };
        }
    }

    /** Resolves {@code members:///IP:PORT,IP:PORT} to these addresses. */
    private static final class FixedEndpoints extends NameResolverProvider {

        @Override
        public NameResolver newNameResolver(URI target, NameResolver.Args args) {
            if (!SCHEME.equals(target.getScheme())) {
                // The contract of gRPC for the targets of other providers.
                return null;
            }
            List<EquivalentAddressGroup> addresses = Stream.of(target.getPath().substring(1).split(",")).map(endpoint -> URI.create("//" + endpoint))
                    .map(endpoint -> new EquivalentAddressGroup(new InetSocketAddress(endpoint.getHost(), endpoint.getPort()))).toList();
            return new NameResolver() {
                @Override
                public String getServiceAuthority() {
                    return "localhost";
                }

                @Override
                public void start(Listener2 listener) {
                    listener.onResult(ResolutionResult.newBuilder().setAddressesOrError(StatusOr.fromValue(addresses)).build());
                }

                @Override
                public void shutdown() {
                    // The resolver holds no resources.
                }
            };
        }

        @Override
        public String getDefaultScheme() {
            return SCHEME;
        }

        @Override
        protected boolean isAvailable() {
            return true;
        }

        /** The lowest, so that DNS stays the default. */
        @Override
        protected int priority() {
            return 0;
        }
    }
}
