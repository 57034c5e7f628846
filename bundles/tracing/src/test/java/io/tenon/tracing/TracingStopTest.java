package io.tenon.tracing;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ServerCalls;
import io.grpc.util.MutableHandlerRegistry;
import io.tenon.api.config.Flags;
import io.tenon.servers.RawMethods;
import io.tenon.testkit.LoopbackNames;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceRegistration;

/** The spans that wait for their export when the bundle stops. One server is the collector, and serves the traced call. */
@Timeout(60)
class TracingStopTest {
    private static final MethodDescriptor<byte[], byte[]> PUT = RawMethods.of(MethodDescriptor.MethodType.UNARY, "etcdserverpb.KV/Put");
    private static final MethodDescriptor<byte[], byte[]> EXPORT = RawMethods.of(MethodDescriptor.MethodType.UNARY,
            "opentelemetry.proto.collector.trace.v1.TraceService/Export");

    private final MutableHandlerRegistry methods = new MutableHandlerRegistry();
    private final List<String> exports = new CopyOnWriteArrayList<>();
    private final List<Object> registered = new ArrayList<>();
    private Server server;
    private ManagedChannel client;

    @BeforeEach
    void startServer() throws IOException {
        server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0)).fallbackHandlerRegistry(methods).build().start();
        client = NettyChannelBuilder.forAddress(server.getListenSockets().getFirst()).usePlaintext().build();
    }

    @AfterEach
    void stopServer() {
        client.shutdownNow();
        server.shutdownNow();
    }

    private static ServerServiceDefinition service(MethodDescriptor<byte[], byte[]> method, Consumer<byte[]> onRequest) {
        return ServerServiceDefinition.builder(method.getServiceName()).addMethod(method, ServerCalls.asyncUnaryCall((request, answer) -> {
            onRequest.accept(request);
            answer.onNext(new byte[0]);
            answer.onCompleted();
        })).build();
    }

    /** Records the services of the bundle. */
    private BundleContext context() {
        ClassLoader loader = BundleContext.class.getClassLoader();
        return (BundleContext) Proxy.newProxyInstance(loader, new Class<?>[] {BundleContext.class}, (_, _, arguments) -> {
            registered.add(arguments[1]);
            return Proxy.newProxyInstance(loader, new Class<?>[] {ServiceRegistration.class}, (_, _, _) -> registered.remove(arguments[1]));
        });
    }

    /** The collector has a name with an underscore, whose first address refuses connections. */
    @Test
    void stopSendsTheSpansThatWait() {
        methods.addService(service(EXPORT, request -> exports.add(new String(request, ISO_8859_1))));
        var tracing = new TracingComponent(context(), Flags.parse(Map.of("enable-distributed-tracing", "true", "distributed-tracing-sampling-rate", "1000000",
                "distributed-tracing-address", "a_b." + LoopbackNames.TWO + ":" + server.getPort())),
                new TracingComponent.Timing(Duration.ofDays(1), Duration.ofDays(1)));
        methods.addService(ServerInterceptors.intercept(service(PUT, _ -> { }),
                registered.stream().filter(ServerInterceptor.class::isInstance).map(ServerInterceptor.class::cast).toList()));
        ClientCalls.blockingUnaryCall(client, PUT, CallOptions.DEFAULT, new byte[0]);
        assertEquals(List.of(), exports);

        tracing.stop();
        assertEquals(1, exports.size());
        assertTrue(exports.getFirst().contains(PUT.getFullMethodName()), exports.getFirst());
        assertEquals(List.of(), registered);
    }
}
