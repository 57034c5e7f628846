package io.tenon.edge.grpc;

import com.google.protobuf.Message;
import io.grpc.BindableService;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ClientCalls;
import io.tenon.api.config.Compat;
import io.tenon.api.config.Flags;
import io.tenon.api.config.NodeConfig;
import io.tenon.api.loop.Loop;
import io.tenon.api.loop.LoopHandle;
import io.tenon.api.loop.LoopHost;
import io.tenon.api.loop.LoopRole;
import io.tenon.api.request.RequestMemory;
import io.tenon.edge.grpc.call.CallServices;
import io.tenon.listener.ClientPorts;
import io.tenon.listener.PortSettings;
import io.tenon.listener.port.ClientPortException;
import io.tenon.spi.call.FilterChain;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** All services of this bundle behind a real port, over fakes; and a real client. */
final class GrpcFixture {
    final ExecutorService applyLoop = Executors.newSingleThreadExecutor();
    final FakeKeyValues keyValues = new FakeKeyValues(applyLoop);
    final FakeLeaseService leases = new FakeLeaseService();
    final FakeWatches watches = new FakeWatches();
    final FakeNodeServices node = new FakeNodeServices();
    final FakeGate gate = new FakeGate();
    final FakeProposals log = new FakeProposals();
    final ThreadPerTask threads = new ThreadPerTask();
    final RequestMemory requests = new RequestMemory(32 << 20, RequestMemory.STALL_TIME, System::nanoTime);
    final FilterChain filters = new FilterChain();
    /** The clock of {@link #watchMemory}, and its reviews, which a test runs itself. */
    final AtomicLong nowNanos = new AtomicLong();
    final BlockingQueue<Runnable> reviews = new LinkedBlockingQueue<>();
    final WatchMemory watchMemory = new WatchMemory(16 << 20, nowNanos::get, reviews::add);
    final CallServices calls;
    final List<BindableService> services;
    final ClientPorts ports;
    final ManagedChannel channel;

    GrpcFixture(int port) throws ClientPortException {
        this(port, Compat.V3_5);
    }

    GrpcFixture(int port, Compat compat) throws ClientPortException {
        NodeConfig config = Flags.parse(Map.of("tenon-compat", compat.minorVersion(), "heartbeat-interval", "10", "election-timeout", "100",
                "listen-client-urls", "http://127.0.0.1:" + port, "advertise-client-urls", "http://127.0.0.1:2379"));
        calls = new CallServices(config, node, node, gate, requests, filters);
        services = List.of(new KvService(calls, keyValues), new LeaseService(calls, leases), watchService(),
                new ClusterService(calls, node), new MaintenanceService(calls, node, keyValues, node, threads), new HealthService(calls),
                new AuthService(calls, log, log));
        ports = new ClientPorts(PortSettings.of(config, 1));
        services.forEach(ports::addService);
        ports.open();
        var bound = ports.addresses().getFirst();
        channel = NettyChannelBuilder.forAddress(bound).usePlaintext().maxInboundMessageSize(64 << 20).build();
    }

    private WatchService watchService() {
        return new WatchService(calls, new WatchService.Dependencies(watches, () -> log.header(log.revision()), watchMemory, log, work -> {
            threads.runBlocking("read", work);
            return true;
        }));
    }

    static <Q extends Message, A extends Message> MethodDescriptor<Q, A> method(MethodType type, String path, Q request, A response) {
        return MethodDescriptor.<Q, A>newBuilder().setType(type).setFullMethodName(path)
                .setRequestMarshaller(ProtoUtils.marshaller(request)).setResponseMarshaller(ProtoUtils.marshaller(response)).build();
    }

    /** Calls a method and waits for its answer. */
    @SuppressWarnings("unchecked")
    <Q extends Message, A extends Message> A call(String path, Q request, A response) {
        var method = method(MethodType.UNARY, path, (Q) request.getDefaultInstanceForType(), response);
        return ClientCalls.blockingUnaryCall(channel, method, CallOptions.DEFAULT.withDeadlineAfter(30, TimeUnit.SECONDS), request);
    }

    <Q extends Message, A extends Message> ClientCall<Q, A> stream(String path, Q request, A response) {
        return channel.newCall(method(MethodType.BIDI_STREAMING, path, request, response), CallOptions.DEFAULT);
    }

    void close() throws InterruptedException {
        channel.shutdownNow().awaitTermination(10, TimeUnit.SECONDS);
        ports.close();
        calls.drain();
        applyLoop.shutdown();
    }

    /** To try other clients by hand; the argument is the port. */
    public static void main(String[] arguments) throws ClientPortException, InterruptedException {
        System.out.println(new GrpcFixture(Integer.parseInt(arguments[0])).ports.addresses());
        Thread.currentThread().join();
    }

    /** Runs each blocking task on a thread of its own; has no loops. */
    static final class ThreadPerTask implements LoopHost {

        @Override
        public LoopHandle attach(LoopRole role, String name, Loop loop) {
            throw new AssertionError("the edge has no loops");
        }

        @Override
        public long nowNanos() {
            return System.nanoTime();
        }

        @Override
        public void runBlocking(String name, Runnable work) {
            Thread.ofVirtual().name(name).start(work);
        }
    }
}
