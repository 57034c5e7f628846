package io.tenon.listener;

import io.grpc.BindableService;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.InternalNettyServerCredentials;
import io.grpc.netty.NettyServerBuilder;
import io.netty.channel.Channel;
import io.netty.channel.EventLoopGroup;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.Future;
import io.tenon.api.Refusals;
import io.tenon.api.loop.WakeUps;
import io.tenon.api.memory.HeapBudget;
import io.tenon.api.memory.HeapCounter;
import io.tenon.api.metrics.MetricSink;
import io.tenon.api.request.RequestMemory;
import io.tenon.grpc.call.NodeCalls;
import io.tenon.grpc.port.KeptPort;
import io.tenon.grpc.port.KeptPorts;
import io.tenon.listener.grpc.LimitedGzip;
import io.tenon.listener.grpc.MessageSizeGuard;
import io.tenon.listener.grpc.MetadataGuard.MetadataBudget;
import io.tenon.listener.grpc.RequestShares;
import io.tenon.listener.grpc.RequestThrottle;
import io.tenon.listener.grpc.ServiceRegistry;
import io.tenon.listener.grpc.WaitingCalls;
import io.tenon.listener.http.HttpHandlers;
import io.tenon.listener.loop.ReadShare;
import io.tenon.listener.loop.TimeSlicedLoops;
import io.tenon.listener.port.ClientPortException;
import io.tenon.listener.port.ClientTls;
import io.tenon.listener.port.KeptPortChannel;
import io.tenon.listener.port.ListenAddress;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The open client ports: a gRPC server that shares each of them with HTTP/1.1. Owns its threads, but not the listening sockets; services and
 * handlers come and go while it serves.
 */
public final class ClientPorts implements AutoCloseable {
    /** Time for connections to end when the ports close. In {@link #drain} and {@link #leave}, calls that keep arriving or wait for their answer get more. */
    private static final long DRAIN_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long DRAIN_POLL_MILLIS = 20;
    /** Time to notify the calls that did not end. */
    private static final long GOODBYE_MILLIS = 500;
    /** When the ports are left, clients that have just connected get this long to show their protocol. */
    private static final long DECIDE_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
    /** When the ports close, a client of HTTP/1.1 has this long after an answer for its next request, whose answer then ends the connection. */
    private static final Duration DRAIN_IDLE_TIMEOUT = Duration.ofMillis(100);
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(1);
    static final Status STOPPED = Status.UNAVAILABLE.withDescription(Refusals.SERVER_STOPPED.text());

    private final ServiceRegistry services;
    private final PortSettings settings;
    private final Timing timing;
    private final EventLoops loops;
    private final HttpHandlers http;
    private final KeptPorts sockets;
    private final Optional<KeptPorts> ownSockets;
    private final MetadataBudget metadata;
    /** Only counts, so that requests and answers get less. A full pool must not keep probes and operators out. */
    private final HeapCounter connectionMemory = new HeapCounter(HeapBudget.OPEN_CALLS, Long.MAX_VALUE);
    private final RequestShares shares;
    private final SharedPortNegotiator protocols;
    /** Present if an address needs it. */
    private final Optional<ClientTls> tls;
    private final List<KeptPortChannel> served = new CopyOnWriteArrayList<>();
    private final List<KeptPort> reserved = new CopyOnWriteArrayList<>();
    private final Server server;
    /** The server of {@code --listen-metrics-urls}, if there are any. It is separate because it may start before the other one. */
    private final Optional<Server> probeServer;
    /** Used only by the thread that opens the ports. */
    private boolean probesOpen;

    /** The clock that limits a drain, and the timeouts that run on real time. Tests replace them. */
    record Timing(LongSupplier clockNanos, Duration stallTimeout, Duration goodbyeTimeout) {
        static final Timing SYSTEM = new Timing(System::nanoTime, RequestShares.STALL_TIMEOUT, Duration.ofMillis(GOODBYE_MILLIS));
    }

    /** The services and handlers that the ports serve, and their sockets. */
    record Parts(ServiceRegistry services, HttpHandlers http, KeptPorts sockets, Optional<ClientTls> tls, Timing timing) {

        Parts(ServiceRegistry services, HttpHandlers http, KeptPorts sockets, Optional<ClientTls> tls) {
            this(services, http, sockets, tls, Timing.SYSTEM);
        }

        /** Without TLS. */
        Parts(ServiceRegistry services, HttpHandlers http, KeptPorts sockets) {
            this(services, http, sockets, Optional.empty());
        }
    }

    /** Prepares everything, with sockets of its own, which end with it; no port is open yet. */
    public ClientPorts(PortSettings settings) {
        this(settings, Optional.empty());
    }

    /** As {@link #ClientPorts(PortSettings)}, with TLS. */
    ClientPorts(PortSettings settings, Optional<ClientTls> tls) {
        this(settings, new Parts(new ServiceRegistry(), new HttpHandlers(settings.http()), new KeptPorts(), tls), Optional.empty(),
                RequestMemory.ofHeap(settings.limits()));
    }

    /** As {@link #ClientPorts(PortSettings)}, with sockets that may outlive it. */
    ClientPorts(PortSettings settings, Parts parts) {
        this(settings, parts, RequestMemory.ofHeap(settings.limits()));
    }

    /** As {@link #ClientPorts(PortSettings, Parts)}, with the node's memory for large requests. */
    ClientPorts(PortSettings settings, Parts parts, RequestMemory messages) {
        this(settings, parts, Optional.of(parts.sockets()), messages);
    }

    private ClientPorts(PortSettings settings, Parts parts, Optional<KeptPorts> lent, RequestMemory messages) {
        this.tls = parts.tls();
        this.settings = settings;
        this.timing = parts.timing();
        this.ownSockets = lent.isPresent() ? Optional.empty() : Optional.of(parts.sockets());
        this.services = parts.services();
        this.http = parts.http();
        this.sockets = parts.sockets();
        sockets.limitByMemory(PortSettings.maxConnections(HeapBudget.heapBytes()));
        this.metadata = new MetadataBudget(HeapBudget.CALL_QUEUES.bytes(), settings.eventLoopThreads());
        this.shares = new RequestShares(messages.limitBytes(), timing.stallTimeout, timing.clockNanos);
        this.protocols = new SharedPortNegotiator(http, new MessageSizeGuard.Budget(settings::maxMessageBytes, messages, shares), services.calls(), metadata);
        this.loops = EventLoops.start(settings.eventLoopThreads());
        Map<Boolean, List<SocketAddress>> byProbes = settings.listen().stream().collect(Collectors.partitioningBy(
                one -> one.services() == ListenAddress.Services.PROBES, Collectors.mapping(ListenAddress::address, Collectors.toList())));
        byProbes.get(true).forEach(sockets::reserveForProbes);
        boolean onlyProbes = byProbes.get(false).isEmpty();
        this.server = server(byProbes.get(onlyProbes));
        this.probeServer = Optional.of(byProbes.get(true)).filter(addresses -> !addresses.isEmpty() && !onlyProbes).map(this::server);
    }

    private Stream<Server> servers() {
        return Stream.concat(Stream.of(server), probeServer.stream());
    }

    private Server server(List<SocketAddress> addresses) {
        var builder = NettyServerBuilder.forAddress(addresses.getFirst(), InternalNettyServerCredentials.create(protocols));
        addresses.stream().skip(1).forEach(builder::addListenAddress);
        var limits = settings.limits();
        return builder.bossEventLoopGroup(loops.group())
                .workerEventLoopGroup(loops.group())
                .channelFactory(this::servedPort)
                .directExecutor()
                .fallbackHandlerRegistry(services)
                .handshakeTimeout(settings.negotiationTimeout().toMillis(), TimeUnit.MILLISECONDS)
                // MessageSizeGuard and LimitedGzip enforce the limit, which may change while connections are open.
                .maxInboundMessageSize(Integer.MAX_VALUE)
                .decompressorRegistry(new LimitedGzip(settings::maxMessageBytes).registry())
                .maxInboundMetadataSize(metadata.mostOfOneBytes())
                .maxConcurrentCallsPerConnection(settings.mostStreams(HeapBudget.OPEN_CALLS.bytes()))
                .flowControlWindow(RequestThrottle.WINDOW_BYTES)
                .permitKeepAliveTime(limits.keepaliveMinTime().toNanos(), TimeUnit.NANOSECONDS)
                .permitKeepAliveWithoutCalls(false)
                .keepAliveTime(settings.keepaliveIntervalNanos(), TimeUnit.NANOSECONDS)
                .keepAliveTimeout(settings.keepaliveTimeoutNanos(), TimeUnit.NANOSECONDS)
                .build();
    }

    private KeptPortChannel servedPort() {
        var port = new KeptPortChannel(sockets, this::guard);
        served.add(port);
        return port;
    }

    private void guard(Channel connection, SocketAddress address) {
        connectionMemory.take(PortSettings.CONNECTION_BYTES);
        var _ = connection.closeFuture().addListener(_ -> connectionMemory.release(PortSettings.CONNECTION_BYTES));
        ListenAddress served = settings.listen().stream().filter(one -> one.address().equals(address)).findFirst().orElseThrow();
        connection.attr(ListenAddress.KEY).set(served);
        connection.config().setRecvByteBufAllocator(new ReadShare());
        if (served.encryption() != ListenAddress.Encryption.CLEAR) {
            connection.pipeline().addLast(tls.orElseThrow().firstHandler(settings.negotiationTimeout(), protocols.unsent()));
        }
    }

    /**
     * Listens at every address whose socket is not open already, and serves.
     *
     * @throws ClientPortException with etcd's text if one of them cannot be opened; none is open then
     */
    public void open() throws ClientPortException {
        start(server);
        openProbes();
    }

    /**
     * As {@link #open()}, for the addresses of {@code --listen-metrics-urls} alone. Idempotent.
     *
     * @throws ClientPortException with etcd's text if one of them cannot be opened; no port is open then
     */
    void openProbes() throws ClientPortException {
        if (probeServer.isPresent() && !probesOpen) {
            start(probeServer.get());
            probesOpen = true;
        }
    }

    /**
     * Lets connections of gRPC's clients wait in the system's queue until {@link #open()}, as etcd does while it starts. These clients use no connection before
     * its handshake. After a refused connection they would wait for several seconds more than a warm-up takes (ADR 49).
     */
    void reserve() throws ClientPortException {
        for (ListenAddress one : settings.listen().stream().filter(address -> address.services().hasGrpc()).toList()) {
            try {
                reserved.add(KeptPortChannel.open(sockets, one.address()));
            } catch (IOException e) {
                throw ClientPortException.of(e, List.of(one.address()));
            }
        }
    }

    private void closeSockets() {
        served.forEach(KeptPortChannel::closeSocket);
        reserved.forEach(KeptPort::close);
    }

    private void start(Server one) throws ClientPortException {
        try {
            one.start();
        } catch (IOException e) {
            closeSockets();
            throw ClientPortException.of(e, settings.addresses());
        }
    }

    /** Returns the network addresses that are served, with the ports that the system chose. */
    public List<InetSocketAddress> addresses() {
        return servers().flatMap(one -> one.getListenSockets().stream()).filter(InetSocketAddress.class::isInstance).map(InetSocketAddress.class::cast)
                .toList();
    }

    /** Serves the methods of a service. If its name is taken, it waits until the other service is removed. Thread-safe. */
    public void addService(BindableService service) {
        services.addService(service);
    }

    /**
     * Ends the streams of a service. Calls of its methods wait for a successor, and fail as unknown if none comes. Thread-safe.
     *
     * @param source the service or its definition
     */
    public void removeService(Object source) {
        services.removeService(source, STOPPED, loops::settle);
    }

    /** Starts calls from within the process, without a network. */
    public NodeCalls calls() {
        return services;
    }

    /** Reports how clients are throttled. Thread-safe. */
    void report(MetricSink sink) {
        shares.report(sink);
        protocols.report(sink);
    }

    /** The handlers of HTTP/1.1. */
    public HttpHandlers http() {
        return http;
    }

    /** Closes the sockets and stops serving; open calls get a second to end. Idempotent. */
    @Override
    public void close() {
        closeSockets();
        end(() -> false);
        ownSockets.ifPresent(KeptPorts::close);
    }

    /** As {@link #close()}, but waits for the answers of calls that have begun, as long as the condition holds. */
    void drain(BooleanSupplier keepWaiting) {
        closeSockets();
        awaitDecided();
        end(keepWaiting);
        ownSockets.ifPresent(KeptPorts::close);
    }

    /**
     * Stops serving so that a successor can take over. The sockets stay open, and new connections wait for the successor. Clients are told to reconnect. Open
     * calls get {@link WaitingCalls#DRAIN_TIMEOUT} for their answer; streams are ended after their last complete message, and then all remaining calls. Joins
     * the threads. Idempotent.
     */
    public void leave() {
        long deadlineNanos = timing.clockNanos.getAsLong() + WaitingCalls.DRAIN_TIMEOUT.toNanos();
        served.forEach(KeptPortChannel::rest);
        reserved.forEach(KeptPort::rest);
        awaitDecided();
        end(() -> timing.clockNanos.getAsLong() - deadlineNanos < 0);
    }

    /** Waits for connections without a protocol yet: they cannot be told to reconnect, and their clients would see a failure. */
    private void awaitDecided() {
        // Twice: the loop that accepts a connection hands it to another one.
        loops.settle();
        loops.settle();
        long deadlineNanos = timing.clockNanos.getAsLong() + DECIDE_NANOS;
        while (protocols.undecided() > 0 && timing.clockNanos.getAsLong() - deadlineNanos < 0) {
            LockSupport.parkNanos(POLL_NANOS);
        }
    }

    /** Ends calls with "unavailable", so that etcd's clients try another member; a call that is merely cut off looks cancelled to them. */
    private void end(BooleanSupplier keepWaiting) {
        servers().forEach(Server::shutdown);
        services.endWaiting(STOPPED);
        services.endStreams(STOPPED);
        long begunNanos = timing.clockNanos.getAsLong();
        // A JSON call with a chunked body is known to be complete only by its gRPC call.
        http.close(DRAIN_IDLE_TIMEOUT,
                waiting -> continueDrain(begunNanos, () -> (waiting.getAsBoolean() || services.hasShortCalls()) && keepWaiting.getAsBoolean()));
        try {
            if (!awaitCalls(begunNanos, keepWaiting)) {
                services.endCalls(STOPPED);
                if (!awaitTermination(timing.goodbyeTimeout.toMillis())) {
                    servers().forEach(Server::shutdownNow);
                    awaitTermination(timing.goodbyeTimeout.toMillis());
                }
            }
        } catch (InterruptedException e) {
            servers().forEach(Server::shutdownNow);
            Thread.currentThread().interrupt();
        }
        loops.close();
        tls.ifPresent(ClientTls::close);
    }

    /** Returns whether all gRPC connections have ended. A client that only fails to close its connection is not waited for beyond {@link #DRAIN_NANOS}. */
    private boolean awaitCalls(long begunNanos, BooleanSupplier keepWaiting) throws InterruptedException {
        while (!awaitTermination(DRAIN_POLL_MILLIS)) {
            // A connection with a backlog has moments in which all complete requests are answered, and the next ones are still being sent.
            if (!continueDrain(begunNanos, () -> (services.hasShortCalls() || shares.expectsRequests()) && keepWaiting.getAsBoolean())) {
                return false;
            }
        }
        return true;
    }

    /** Ends the streams that clients have opened before they learned of the stop, and returns whether to wait on. */
    private boolean continueDrain(long begunNanos, BooleanSupplier answersExpected) {
        services.endStreams(STOPPED);
        return timing.clockNanos.getAsLong() - begunNanos < DRAIN_NANOS || answersExpected.getAsBoolean();
    }

    /** Returns whether all servers have ended within this time. */
    private boolean awaitTermination(long timeoutMillis) throws InterruptedException {
        long deadlineNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
        for (Server one : servers().toList()) {
            if (!one.awaitTermination(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS)) {
                return false;
            }
        }
        return true;
    }

    /** The threads that serve the client ports. Their creator closes them. */
    private record EventLoops(EventLoopGroup group) implements AutoCloseable {
        private static final long STOP_TIMEOUT_MILLIS = 2000;

        static EventLoops start(int threads) {
            EventLoopGroup group = new TimeSlicedLoops(threads, new DefaultThreadFactory("tenon-client", true), KeptPorts.io());
            group.forEach(loop -> loop.execute(() -> WakeUps.putOff(loop)));
            return new EventLoops(group);
        }

        /**
         * Waits until every loop has run the tasks that it had before this call; returns at once if the loops have ended. Must not be called on one
         * of them.
         */
        void settle() {
            settle(Future::awaitUninterruptibly);
        }

        private void settle(Consumer<Future<?>> await) {
            try {
                group.forEach(loop -> await.accept(loop.submit(() -> { })));
            } catch (RejectedExecutionException ended) {
                // The loops have ended: no task is running or will run.
                group.terminationFuture().awaitUninterruptibly(STOP_TIMEOUT_MILLIS);
            }
        }

        /** Ends the threads and waits for them; tasks that they already have still run. */
        @Override
        public void close() {
            // Netty closes the channels before it runs the last tasks, which may write answers of Jetty's threads.
            settle(task -> task.awaitUninterruptibly(STOP_TIMEOUT_MILLIS));
            group.shutdownGracefully(0, STOP_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS).awaitUninterruptibly(2 * STOP_TIMEOUT_MILLIS);
        }
    }
}
