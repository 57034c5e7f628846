package io.tenon.grpc.port;

import io.netty.channel.Channel;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.ServerChannel;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerDomainSocketChannel;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioChannelOption;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.unix.DomainSocketAddress;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.tenon.grpc.port.ConnectionLimiter.Callers;
import java.io.IOException;
import java.net.BindException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.StandardSocketOptions;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;

/**
 * The listening sockets of this process for clients. They belong to this library, which stays as long as the framework, and not to the bundle that serves
 * them: while that bundle is replaced, they stay open and new connections wait in the system's queue.
 *
 * <p>Thread-safe. One thread accepts for all ports; it starts with the first port.
 */
public final class KeptPorts implements AutoCloseable {
    /** How long an unserved port stays open. */
    public static final Duration LONGEST_REST = Duration.ofSeconds(10);
    private static final long STOP_MILLIS = 2000;
    private static final int PROBE_PARTS = 8;

    private final Duration longestRest;
    private final IntSupplier mostConnections;
    private final IntSupplier mostProbeConnections;
    private final Map<SocketAddress, KeptPort> ports = new ConcurrentHashMap<>();
    private boolean shared;
    private int fittingConnections = Integer.MAX_VALUE;
    private Optional<EventLoopGroup> acceptor = Optional.empty();
    private final Set<SocketAddress> probeAddresses = new HashSet<>();
    /** Each is made with its first port. */
    private final Map<Callers, ConnectionLimiter> limiters = new EnumMap<>(Callers.class);

    public KeptPorts() {
        this(LONGEST_REST);
    }

    /** @param longestRest how long an unserved port stays open */
    public KeptPorts(Duration longestRest) {
        this(longestRest, () -> FileDescriptorLimit.ofProcess().forClients());
    }

    /**
     * @param longestRest     how long an unserved port stays open
     * @param mostConnections limit for all ports of clients together, read when the first is opened; further ones wait in the system's queue
     */
    public KeptPorts(Duration longestRest, IntSupplier mostConnections) {
        this(longestRest, mostConnections, () -> FileDescriptorLimit.ofProcess().forProbes());
    }

    /** @param mostProbeConnections the same limit for the ports of probes, which close their oldest connection when they reach it; at least 2 */
    public KeptPorts(Duration longestRest, IntSupplier mostConnections, IntSupplier mostProbeConnections) {
        this.longestRest = longestRest;
        this.mostConnections = mostConnections;
        this.mostProbeConnections = mostProbeConnections;
    }

    /** Lets other processes listen at the same addresses (SO_REUSEPORT), from the next socket on; the system spreads connections over all of them. */
    public synchronized void share() {
        shared = true;
    }

    /** Lowers the limit of clients' connections to the number that fits into memory, and that of probes to an eighth of it. Call it before {@link #open}. */
    public synchronized void limitByMemory(int connections) {
        fittingConnections = connections;
    }

    /** Gives the port at this address the files that are reserved for probes, and none of those of clients. Call it before {@link #open}. */
    public synchronized void reserveForProbes(SocketAddress address) {
        probeAddresses.add(address);
    }

    /** The kind of event loops that connections of these ports need. */
    public static IoHandlerFactory io() {
        return Epoll.isAvailable() ? EpollIoHandler.newFactory() : NioIoHandler.newFactory();
    }

    /**
     * Returns the port that listens at this address, and opens it if there is none. It accepts nothing until it is served, and stays open until it is told
     * to rest or to close.
     *
     * @param address of the network, or a socket file; one that was left by a process that has ended is replaced
     * @throws IOException with the system's reason if the address cannot be opened
     */
    public synchronized KeptPort open(SocketAddress address) throws IOException {
        Optional<KeptPort> kept = Optional.ofNullable(ports.get(address)).filter(KeptPort::claim);
        return kept.isPresent() ? kept.get() : listen(address);
    }

    private KeptPort listen(SocketAddress address) throws IOException {
        if (acceptor.isEmpty()) {
            acceptor = Optional.of(new MultiThreadIoEventLoopGroup(1, new DefaultThreadFactory("tenon-accept", true), io()));
            limiters.clear();
        }
        Channel socket = socket(address);
        socket.config().setAutoRead(false);
        if (shared && address instanceof InetSocketAddress) {
            socket.config().setOption(Epoll.isAvailable() ? EpollChannelOption.SO_REUSEPORT : NioChannelOption.of(StandardSocketOptions.SO_REUSEPORT), true);
        }
        var registered = acceptor.get().register(socket).awaitUninterruptibly();
        var bound = registered.isSuccess() ? socket.bind(nettyAddress(address)).awaitUninterruptibly() : registered;
        if (!bound.isSuccess()) {
            socket.close();
            throw bound.cause() instanceof IOException reason ? reason : new IOException("cannot listen at " + address, bound.cause());
        }
        ConnectionLimiter connections = limiters.computeIfAbsent(probeAddresses.contains(address) ? Callers.PROBES : Callers.CLIENTS, this::newLimiter);
        var port = new KeptPort((ServerChannel) socket, longestRest, connections);
        connections.add(port);
        socket.pipeline().addLast(port.acceptor());
        ports.put(address, port);
        socket.closeFuture().addListener(closed -> {
            ports.remove(address, port);
            connections.remove(port);
        });
        return port;
    }

    private ConnectionLimiter newLimiter(Callers callers) {
        int most = switch (callers) {
            case CLIENTS -> Math.min(mostConnections.getAsInt(), fittingConnections);
            case PROBES -> Math.min(mostProbeConnections.getAsInt(), Math.max(2, fittingConnections / PROBE_PARTS));
        };
        return new ConnectionLimiter(acceptor.orElseThrow().next(), most, callers);
    }

    private static Channel socket(SocketAddress address) throws IOException {
        if (!(address instanceof UnixDomainSocketAddress file)) {
            return Epoll.isAvailable() ? new EpollServerSocketChannel() : new NioServerSocketChannel();
        }
        if (!Epoll.isAvailable()) {
            throw new IOException("socket files need Linux with epoll");
        }
        if (Files.exists(file.getPath(), LinkOption.NOFOLLOW_LINKS)) {
            removeIfLeft(file);
        }
        return new EpollServerDomainSocketChannel();
    }

    /** Removes only a socket without a listener: a mistyped path must not cost a file. */
    private static void removeIfLeft(UnixDomainSocketAddress file) throws IOException {
        if (!Files.readAttributes(file.getPath(), BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS).isOther()) {
            throw new BindException("a file exists there that is not a socket");
        }
        try (SocketChannel _ = SocketChannel.open(file)) {
            throw new BindException("address already in use");
        } catch (ConnectException nobody) {
            Files.delete(file.getPath());
        }
    }

    private static SocketAddress nettyAddress(SocketAddress address) {
        return address instanceof UnixDomainSocketAddress file ? new DomainSocketAddress(file.getPath().toString()) : address;
    }

    /** Closes every port and joins the thread. Idempotent. */
    @Override
    public void close() {
        List<KeptPort> all;
        Optional<EventLoopGroup> ending;
        synchronized (this) {
            all = List.copyOf(ports.values());
            ending = acceptor;
            acceptor = Optional.empty();
        }
        all.forEach(KeptPort::close);
        ending.ifPresent(group -> group.shutdownGracefully(0, STOP_MILLIS, TimeUnit.MILLISECONDS).awaitUninterruptibly(2 * STOP_MILLIS));
    }
}
