package io.tenon.testkit;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.net.spi.InetAddressResolver;
import java.net.spi.InetAddressResolverProvider;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * A name service with a host of several loopback addresses. A module's tests get it by naming this class in their resource
 * {@code META-INF/services/java.net.spi.InetAddressResolverProvider}.
 */
public final class LoopbackNames extends InetAddressResolverProvider {
    /** Has the addresses {@link #FIRST} and 127.0.0.1, in this order; so has each name that ends with it. */
    public static final String TWO = "two.test";
    /** Has no address. */
    public static final String UNKNOWN = "unknown.test";
    /** The servers of tests do not listen at this address. */
    public static final InetAddress FIRST = InetAddress.ofLiteral("127.0.0.2");

    @Override
    public String name() {
        return "loopback names";
    }

    @Override
    public InetAddressResolver get(Configuration configuration) {
        InetAddressResolver system = configuration.builtinResolver();
        return new InetAddressResolver() {
            @Override
            public Stream<InetAddress> lookupByName(String host, LookupPolicy policy) throws UnknownHostException {
                if (host.equals(UNKNOWN)) {
                    throw new UnknownHostException(host);
                }
                return host.endsWith(TWO) ? Stream.of(InetAddress.getByAddress(host, FIRST.getAddress()),
                        InetAddress.getByAddress(host, InetAddress.ofLiteral("127.0.0.1").getAddress())) : system.lookupByName(host, policy);
            }

            @Override
            public String lookupByAddress(byte[] address) throws UnknownHostException {
                return system.lookupByAddress(address);
            }
        };
    }

    /** A port of {@link #FIRST} that drops the packets of new connections, as a firewall does: its backlog is full. */
    public static final class SilentPort implements AutoCloseable {
        private static final int CONNECT_MILLIS = 200;

        private final ServerSocket port;
        private final List<Socket> backlog = new ArrayList<>();

        /** Blocks until a connection has timed out. */
        public SilentPort(int number) throws IOException {
            port = new ServerSocket(number, 1, FIRST);
            try {
                while (true) {
                    backlog.add(new Socket());
                    backlog.getLast().connect(new InetSocketAddress(FIRST, number), CONNECT_MILLIS);
                }
            } catch (SocketTimeoutException full) {
                backlog.removeLast().close();
            }
        }

        @Override
        public void close() throws IOException {
            try (port) {
                for (Socket waiting : backlog) {
                    waiting.close();
                }
            }
        }
    }
}
