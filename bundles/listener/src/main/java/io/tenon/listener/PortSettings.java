package io.tenon.listener;

import io.tenon.api.config.ClientPortChoice;
import io.tenon.api.config.NodeConfig;
import io.tenon.api.config.SocketFile;
import io.tenon.api.config.UrlAddress;
import io.tenon.listener.http.HttpSettings;
import io.tenon.listener.port.ClientPortException;
import io.tenon.listener.port.ListenAddress;
import io.tenon.listener.port.ListenAddress.Encryption;
import io.tenon.listener.port.ListenAddress.Services;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntSupplier;

/**
 * Settings of the client ports.
 *
 * @param listen             the addresses, with the requests that each serves
 * @param limits             of messages, streams and keepalive pings
 * @param eventLoopThreads   threads that serve every connection
 * @param negotiationTimeout how long a connection may take to show which protocol it speaks
 * @param http               settings of HTTP/1.1
 * @param maxRequestBytes    the value in force, which may differ from that of the limits
 */
public record PortSettings(List<ListenAddress> listen, NodeConfig.Limits limits, int eventLoopThreads,
                           Duration negotiationTimeout, HttpSettings http, IntSupplier maxRequestBytes) {
    /** A connection that sends nothing for this long is closed. */
    public static final Duration NEGOTIATION_TIMEOUT = Duration.ofSeconds(10);
    /** etcd accepts messages up to this much above {@code --max-request-bytes}. */
    private static final int MESSAGE_OVERHEAD_BYTES = 512 * 1024;
    /** The heap that an open call takes. */
    private static final long STREAM_BYTES = 2 << 10;
    /** The heap of an idle connection with TLS. */
    static final long CONNECTION_BYTES = 12 << 10;
    /** All connections take less than a fifth of the heap. */
    private static final long HEAP_BYTES_PER_CONNECTION = 64 << 10;
    private static final long FEWEST_STREAMS = 1000;
    /** Go's gRPC server pings no more often either. */
    private static final Duration MIN_KEEPALIVE_INTERVAL = Duration.ofSeconds(1);

    public PortSettings {
        listen = List.copyOf(listen);
    }

    /** With limits that do not change. */
    public PortSettings(List<ListenAddress> listen, NodeConfig.Limits limits, int eventLoopThreads, Duration negotiationTimeout, HttpSettings http) {
        this(listen, limits, eventLoopThreads, negotiationTimeout, http, limits::maxRequestBytes);
    }

    public static PortSettings of(NodeConfig config, int threads) throws ClientPortException {
        return new PortSettings(addresses(ClientPortChoice.of(config.flags())), config.limits(), threads, NEGOTIATION_TIMEOUT, HttpSettings.of(config),
                () -> config.limits().maxRequestBytes());
    }

    /** Returns one entry per address. */
    static List<ListenAddress> addresses(ClientPortChoice urls) throws ClientPortException {
        var addresses = new LinkedHashMap<SocketAddress, ListenAddress>();
        add(addresses, urls.all(), urls.http().isEmpty() ? Services.ALL : Services.GRPC);
        add(addresses, urls.http(), Services.HTTP);
        add(addresses, urls.metrics(), Services.PROBES);
        return List.copyOf(addresses.values());
    }

    private static void add(Map<SocketAddress, ListenAddress> addresses, List<URI> urls, Services services) throws ClientPortException {
        for (URI url : urls) {
            var served = new ListenAddress(address(url), ClientPortChoice.isEncrypted(url) ? Encryption.TLS : Encryption.CLEAR, services);
            ListenAddress other = addresses.putIfAbsent(served.address(), served);
            if (other != null && other.services() != services) {
                throw new ClientPortException("listen tcp " + ListenAddress.text(served.address()) + ": bind: address already in use");
            }
            if (other != null && other.encryption() != served.encryption()) {
                addresses.put(served.address(), new ListenAddress(served.address(), Encryption.EITHER, services));
            }
        }
    }

    private static SocketAddress address(URI url) throws ClientPortException {
        Optional<SocketFile> file = SocketFile.of(url);
        if (file.isPresent()) {
            return file.get().address();
        }
        String host = UrlAddress.host(url);
        var address = new InetSocketAddress(host, url.getPort());
        if (address.isUnresolved()) {
            throw new ClientPortException("listen tcp: lookup " + host + ": no such host");
        }
        return address;
    }

    List<SocketAddress> addresses() {
        return listen.stream().map(ListenAddress::address).toList();
    }

    /** The largest message that a client may send now. */
    int maxMessageBytes() {
        return Math.addExact(maxRequestBytes.getAsInt(), MESSAGE_OVERHEAD_BYTES);
    }

    /**
     * Limit of open calls per connection. etcd sets none by itself and grows; a heap does not, and one client must not be able to fill it. Clients that want
     * more calls wait, as HTTP/2 specifies. The flag's value 0 means no limit, as in etcd.
     */
    int mostStreams(long callsBytes) {
        long fits = Math.max(FEWEST_STREAMS, callsBytes / STREAM_BYTES);
        return (int) Math.min(Integer.MAX_VALUE, limits.maxConcurrentStreams() == 0 ? fits : Math.min(limits.maxConcurrentStreams(), fits));
    }

    /** Limit of the connections of clients. Further ones wait in the system's queue. */
    static int maxConnections(long heapBytes) {
        return Math.clamp(heapBytes / HEAP_BYTES_PER_CONNECTION, 1, Integer.MAX_VALUE);
    }

    /** The time between pings to an idle client; {@link Long#MAX_VALUE} for never. As in etcd, zero for the interval or for its timeout turns them off. */
    long keepaliveIntervalNanos() {
        return hasKeepalive() ? Math.max(MIN_KEEPALIVE_INTERVAL.toNanos(), limits.keepaliveInterval().toNanos()) : Long.MAX_VALUE;
    }

    /** The time that a client has to answer a ping; always positive. */
    long keepaliveTimeoutNanos() {
        return hasKeepalive() ? limits.keepaliveTimeout().toNanos() : Long.MAX_VALUE;
    }

    private boolean hasKeepalive() {
        return limits.keepaliveInterval().isPositive() && limits.keepaliveTimeout().isPositive();
    }

    /** One thread leaves the loops of consensus and state enough of a small machine; larger machines spread connections. */
    static int defaultThreads(int processors) {
        return Math.clamp(processors / 2, 1, 8);
    }
}
