package io.tenon.grpc.call;

import io.grpc.EquivalentAddressGroup;
import io.grpc.NameResolver;
import io.grpc.Status;
import io.grpc.StatusOr;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.ChannelOption;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/**
 * gRPC channels that try the addresses of a host in turn, and look it up again whenever a connection has failed. gRPC's own resolver refuses names with an
 * underscore, and keeps addresses for 30 seconds. Thread-safe.
 */
public final class HostChannels {
    private static final String SCHEME = "host";
    private static final Duration MIN_CONNECT_TIMEOUT = Duration.ofSeconds(1);

    private HostChannels() {
    }

    /**
     * Does not block: the host is looked up on the channel's offload executor.
     *
     * @param host           a name or an address; IPv6 without brackets
     * @param connectTimeout for each address
     */
    @SuppressWarnings("deprecation") // The replacement of nameResolverFactory is a registry for the whole process.
    public static NettyChannelBuilder builder(String host, int port, Duration connectTimeout) {
        var factory = new NameResolver.Factory() {
            @Override
            public NameResolver newNameResolver(URI target, NameResolver.Args args) {
                return new HostResolver(host, port, args);
            }

            @Override
            public String getDefaultScheme() {
                return SCHEME;
            }
        };
        return NettyChannelBuilder.forTarget(SCHEME + ":///").nameResolverFactory(factory)
                .withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, Math.clamp(connectTimeout.toMillis(), 0, Integer.MAX_VALUE));
    }

    /** The part of a timeout for each address of a host, so that silent addresses do not use up the time of a call. Blocks while the host is looked up. */
    public static Duration timeoutPerAddress(String host, Duration timeout) {
        try {
            Duration part = timeout.dividedBy(InetAddress.getAllByName(host).length);
            return timeout.compareTo(MIN_CONNECT_TIMEOUT) <= 0 ? timeout : part.compareTo(MIN_CONNECT_TIMEOUT) < 0 ? MIN_CONNECT_TIMEOUT : part;
        } catch (UnknownHostException reportedByTheChannel) {
            return timeout;
        }
    }

    /** Owned by the channel's synchronization context. */
    private static final class HostResolver extends NameResolver {
        private final String host;
        private final int port;
        private final Args args;
        private Listener2 listener;
        private boolean resolving;
        private boolean ended;

        HostResolver(String host, int port, Args args) {
            this.host = host;
            this.port = port;
            this.args = args;
        }

        @Override
        public String getServiceAuthority() {
            return (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
        }

        @Override
        public void start(Listener2 results) {
            listener = results;
            refresh();
        }

        @Override
        public void refresh() {
            if (!resolving) {
                resolving = true;
                args.getOffloadExecutor().execute(() -> {
                    ResolutionResult result = ResolutionResult.newBuilder().setAddressesOrError(lookUp()).build();
                    args.getSynchronizationContext().execute(() -> deliver(result));
                });
            }
        }

        private void deliver(ResolutionResult result) {
            resolving = false;
            if (!ended) {
                listener.onResult2(result);
            }
        }

        private StatusOr<List<EquivalentAddressGroup>> lookUp() {
            try {
                return StatusOr.fromValue(Stream.of(InetAddress.getAllByName(host))
                        .map(address -> new EquivalentAddressGroup(new InetSocketAddress(address, port))).toList());
            } catch (UnknownHostException unknown) {
                return StatusOr.fromStatus(Status.UNAVAILABLE.withDescription("lookup " + host + ": no such host"));
            }
        }

        @Override
        public void shutdown() {
            ended = true;
        }
    }
}
