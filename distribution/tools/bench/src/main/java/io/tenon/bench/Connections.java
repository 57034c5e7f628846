package io.tenon.bench;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.bootstrap.Bootstrap;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.tenon.servers.BalancedChannel;
import io.tenon.tls.NativeCrypto;
import io.tenon.tls.Pem;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;

/** The connections of a run. Each channel is one TCP connection; callbacks run on its event loop. */
final class Connections implements AutoCloseable {
    private static final int LARGEST_MESSAGE_BYTES = Integer.MAX_VALUE;
    private static final long CALL_SECONDS = 60;

    private final EventLoopGroup group;
    private final Optional<SslContext> tls;
    private final List<ManagedChannel> channels = new ArrayList<>();

    Connections(LoadOptions options) {
        this(options, options.connections);
    }

    Connections(LoadOptions options, int count) {
        boolean epoll = Epoll.isAvailable();
        tls = tls(options);
        group = new MultiThreadIoEventLoopGroup(options.threads, epoll ? EpollIoHandler.newFactory() : NioIoHandler.newFactory());
        List<Login> logins = new ArrayList<>();
        for (int at = 0; at < count; at++) {
            NettyChannelBuilder target = options.balanced ? BalancedChannel.builder(options.endpoints)
                    : NettyChannelBuilder.forAddress(address(options.endpoints.get(at % options.endpoints.size())));
            NettyChannelBuilder channel = target.directExecutor().eventLoopGroup(group)
                    .channelType(epoll ? EpollSocketChannel.class : NioSocketChannel.class).maxInboundMessageSize(LARGEST_MESSAGE_BYTES)
                    .flowControlWindow(1 << 20);
            tls.ifPresentOrElse(channel::sslContext, channel::usePlaintext);
            options.user.map(user -> new Login(user, options.password)).ifPresent(login -> {
                channel.intercept(login);
                logins.add(login);
            });
            channels.add(channel.build());
        }
        logIn(logins);
    }

    private static InetSocketAddress address(String url) {
        String endpoint = url.replaceFirst("^https?://", "");
        int colon = endpoint.lastIndexOf(':');
        if (colon < 0) {
            throw new IllegalArgumentException("endpoint " + endpoint + " is not HOST:PORT");
        }
        return new InetSocketAddress(endpoint.substring(0, colon), Integer.parseInt(endpoint.substring(colon + 1)));
    }

    /** One after the other: each login costs the server a bcrypt hash. */
    private void logIn(List<Login> logins) {
        try {
            for (int at = 0; at < logins.size(); at++) {
                logins.get(at).begin(channels.get(at)).orTimeout(CALL_SECONDS, TimeUnit.SECONDS).join();
            }
        } catch (CompletionException refused) {
            close();
            throw new IllegalStateException("cannot log in: " + Objects.requireNonNullElse(refused.getCause().getMessage(), "no answer"), refused);
        }
    }

    private static Optional<SslContext> tls(LoadOptions options) {
        if (options.authorities.isEmpty()) {
            return Optional.empty();
        }
        try {
            // The generator shares its cores with the servers.
            NativeCrypto.install();
            // Netty reads keys in PKCS #8 only, which is not what kubeadm and cfssl write.
            SslContextBuilder context = GrpcSslContexts.configure(SslContextBuilder.forClient(), SslProvider.JDK)
                    .trustManager(Pem.certificates(options.authorities.get().toPath()));
            if (options.certificate.isPresent()) {
                context.keyManager(Pem.privateKey(options.key.orElseThrow().toPath()),
                        Pem.certificates(options.certificate.get().toPath()).toArray(X509Certificate[]::new));
            }
            return Optional.of(context.build());
        } catch (IOException e) {
            throw new IllegalArgumentException("cannot set up TLS: " + e.getMessage(), e);
        }
    }

    ManagedChannel channel(int client) {
        return channels.get(client % channels.size());
    }

    /** As many further connections, for calls of one method. They end with the others. A channel that is never used does not connect. */
    List<LeanConnection> openLean(List<String> endpoints, MethodDescriptor<?, ?> method) {
        Bootstrap bootstrap = new Bootstrap().group(group).channel(Epoll.isAvailable() ? EpollSocketChannel.class : NioSocketChannel.class);
        return IntStream.range(0, size()).mapToObj(at -> new LeanConnection(bootstrap.clone(), address(endpoints.get(at % endpoints.size())), tls, method))
                .toList();
    }

    /** Connections that wait for their next attempt make it now. */
    void reconnect() {
        channels.forEach(ManagedChannel::resetConnectBackoff);
    }

    int size() {
        return channels.size();
    }

    /** One call without waiting. The callback gets the status and the message (empty when there was none). */
    static void call(Channel channel, MethodDescriptor<byte[], byte[]> method, byte[] request, BiConsumer<Status, byte[]> done) {
        ClientCall<byte[], byte[]> call = channel.newCall(method, CallOptions.DEFAULT);
        call.start(new Unary(done), new Metadata());
        call.request(2);
        call.sendMessage(request);
        call.halfClose();
    }

    /** Makes one call and waits for the answer; for preparation only. */
    byte[] await(MethodDescriptor<byte[], byte[]> method, byte[] request) throws Exception {
        CompletableFuture<byte[]> answer = new CompletableFuture<>();
        call(channel(0), method, request, (status, message) -> {
            if (status.isOk()) {
                answer.complete(message);
            } else {
                answer.completeExceptionally(status.asRuntimeException());
            }
        });
        try {
            return answer.get(CALL_SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException failure) {
            throw new IllegalStateException(method.getFullMethodName() + ": " + failure.getCause().getMessage(), failure);
        } catch (TimeoutException late) {
            throw new IllegalStateException(method.getFullMethodName() + ": no answer within " + CALL_SECONDS + " s", late);
        }
    }

    @Override
    public void close() {
        channels.forEach(ManagedChannel::shutdownNow);
        group.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly(2, TimeUnit.SECONDS);
    }

    private static final class Unary extends ClientCall.Listener<byte[]> {
        private static final byte[] NONE = {};
        private final BiConsumer<Status, byte[]> done;
        private byte[] message = NONE;

        Unary(BiConsumer<Status, byte[]> done) {
            this.done = done;
        }

        @Override
        public void onMessage(byte[] bytes) {
            message = bytes;
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            done.accept(status, message);
        }
    }
}
