package io.tenon.listener;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.grpc.BindableService;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.tenon.grpc.port.KeptPorts;
import io.tenon.listener.http.HttpHandlers;
import io.tenon.listener.http.HttpSettings;
import io.tenon.listener.port.ClientPortException;
import io.tenon.listener.port.ListenAddress;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Timeout;

/** Open ports for each test, with a service and handlers that echo, and clients of both protocols. */
abstract class ClientPortsFixture {

    /** Calls are answered once this is complete. */
    volatile CompletableFuture<Void> gate = CompletableFuture.completedFuture(null);
    final CompletableFuture<Void> arrived = new CompletableFuture<>();
    private final HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    BindableService service;
    ClientPorts ports;
    ManagedChannel channel;
    KeptPorts keptPorts;
    private ClientPorts.Timing timing = ClientPorts.Timing.SYSTEM;

    @BeforeEach
    void openPorts() throws ClientPortException {
        open(TestSettings.NEVER, TestSettings.HTTP);
    }

    private void open(Duration negotiation, HttpSettings httpSettings) throws ClientPortException {
        keptPorts = new KeptPorts();
        ports = new ClientPorts(new PortSettings(List.of(ListenAddress.clear(TestSettings.ANY_PORT)), TestSettings.LIMITS, 1, negotiation, httpSettings),
                TestSettings.parts(new HttpHandlers(httpSettings), keptPorts, timing));
        service = BytesServiceClient.service(() -> {
            if (!gate.isDone()) {
                arrived.complete(null);
            }
            return gate;
        });
        ports.addService(service);
        ports.http().addHandler("/echo", TestSettings.EchoHandler::new);
        ports.http().addHandler("/below/*", TestSettings.EchoHandler::new);
        ports.open();
        channel = NettyChannelBuilder.forAddress(address()).usePlaintext().maxInboundMessageSize(10 << 20).build();
    }

    void reopen(Duration negotiation, HttpSettings httpSettings) throws Exception {
        close();
        open(negotiation, httpSettings);
    }

    void reopen(LongSupplier clockNanos) throws Exception {
        timing = TestSettings.timing(clockNanos);
        reopen(TestSettings.NEVER, TestSettings.HTTP);
    }

    @AfterEach
    @Timeout(60)
    void close() throws Exception {
        channel.shutdownNow().awaitTermination(10, TimeUnit.SECONDS);
        ports.close();
        keptPorts.close();
    }

    InetSocketAddress address() {
        return ports.addresses().getFirst();
    }

    HttpResponse<byte[]> post(String path, byte[] body) throws Exception {
        var uri = URI.create("http://127.0.0.1:" + address().getPort() + path);
        return http.send(HttpRequest.newBuilder(uri).POST(HttpRequest.BodyPublishers.ofByteArray(body)).build(),
                HttpResponse.BodyHandlers.ofByteArray());
    }

    Socket socket(String firstBytes) throws IOException {
        var socket = new Socket(address().getAddress(), address().getPort());
        socket.setSoTimeout(30_000);
        socket.getOutputStream().write(firstBytes.getBytes(US_ASCII));
        return socket;
    }

    static String failure(CompletableFuture<byte[]> call) {
        var failed = assertThrows(ExecutionException.class, () -> call.get(30, TimeUnit.SECONDS));
        Status status = Status.fromThrowable(failed);
        return status.getCode() + ": " + status.getDescription();
    }
}
