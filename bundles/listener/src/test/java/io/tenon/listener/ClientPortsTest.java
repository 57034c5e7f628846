package io.tenon.listener;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.BindableService;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.DefaultHttp2HeadersDecoder;
import io.netty.handler.codec.http2.Http2Headers;
import io.tenon.grpc.port.KeptPorts;
import io.tenon.listener.grpc.CallCounts;
import io.tenon.listener.grpc.ServiceRegistry;
import io.tenon.listener.http.HttpHandlers;
import io.tenon.listener.http.HttpSettings;
import io.tenon.listener.port.ClientPortException;
import io.tenon.listener.port.ListenAddress;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.eclipse.jetty.io.Content;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class ClientPortsTest {

    /** Calls are answered once this is complete. */
    private volatile CompletableFuture<Void> gate = CompletableFuture.completedFuture(null);
    private final CompletableFuture<Void> arrived = new CompletableFuture<>();
    private final HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private BindableService service;
    private ClientPorts ports;
    private ManagedChannel channel;

    @BeforeEach
    void openPorts() throws ClientPortException {
        open(PortSettings.NEGOTIATION_TIMEOUT, TestSettings.HTTP);
    }

    private void open(Duration negotiation, HttpSettings httpSettings) throws ClientPortException {
        ports = new ClientPorts(new PortSettings(List.of(ListenAddress.clear(TestSettings.ANY_PORT)), TestSettings.LIMITS, 1, negotiation, httpSettings));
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

    private void reopen(Duration negotiation, HttpSettings httpSettings) throws Exception {
        close();
        open(negotiation, httpSettings);
    }

    @AfterEach
    void close() throws Exception {
        channel.shutdownNow().awaitTermination(10, TimeUnit.SECONDS);
        ports.close();
    }

    private InetSocketAddress address() {
        return ports.addresses().getFirst();
    }

    private HttpResponse<byte[]> post(String path, byte[] body) throws Exception {
        var uri = URI.create("http://127.0.0.1:" + address().getPort() + path);
        return http.send(HttpRequest.newBuilder(uri).POST(HttpRequest.BodyPublishers.ofByteArray(body)).build(),
                HttpResponse.BodyHandlers.ofByteArray());
    }

    private Socket socket(String firstBytes) throws IOException {
        var socket = new Socket(address().getAddress(), address().getPort());
        socket.setSoTimeout(20_000);
        socket.getOutputStream().write(firstBytes.getBytes(US_ASCII));
        return socket;
    }

    @Test
    void bothProtocolsAreServedOnOnePort() throws Exception {
        for (int i = 0; i < 3; i++) {
            assertArrayEquals(new byte[] {1, 2}, BytesServiceClient.echo(channel, new byte[] {1, 2}));
            assertArrayEquals(new byte[] {3, 4}, post("/echo", new byte[] {3, 4}).body());
            assertArrayEquals(new byte[] {5}, post("/below/it/all", new byte[] {5}).body());
        }
    }

    @Test
    void largeBodiesPassInBothDirections() throws Exception {
        byte[] large = new byte[5 << 20];
        large[large.length - 1] = 9;
        assertArrayEquals(large, post("/echo", large).body());
    }

    @Test
    void slowReaderGetsTheWholeAnswer() throws Exception {
        int size = 20 << 20;
        ports.http().addHandler("/large", () -> new Handler.Abstract() {
            @Override
            public boolean handle(Request request, Response response, Callback callback) {
                response.write(true, ByteBuffer.allocate(size), callback);
                return true;
            }
        });
        try (Socket slow = socket("GET /large HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n")) {
            assertArrayEquals(new byte[] {1}, post("/echo", new byte[] {1}).body(), "others are served meanwhile");
            assertTrue(slow.getInputStream().readAllBytes().length > size);
        }
    }

    @Test
    void halfClosedClientGetsItsAnswer() throws Exception {
        try (Socket client = socket("GET /echo HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n")) {
            client.shutdownOutput();
            String all = new String(client.getInputStream().readAllBytes(), US_ASCII);
            assertTrue(all.startsWith("HTTP/1.1 200 OK\r\n"), all);
        }
    }

    @Test
    void requestsOfOneConnectionAreAnsweredInOrder() throws Exception {
        String request = "POST /echo HTTP/1.1\r\nHost: x\r\nContent-Length: 1\r\n\r\n";
        try (Socket client = socket(request + "1" + request + "2" + "GET /nope HTTP/1.0\r\n\r\n")) {
            String all = new String(client.getInputStream().readAllBytes(), US_ASCII);
            assertTrue(all.indexOf("\r\n\r\n1HTTP") < all.indexOf("\r\n\r\n2HTTP"), all);
            assertTrue(all.endsWith("404 page not found\n"), all);
        }
    }

    @Test
    void protocolIsDetectedFromSingleBytes() throws Exception {
        try (Socket client = socket("P")) {
            for (char letter : "OST /echo HTTP/1.1\r\nHost: x\r\nConnection: close\r\nContent-Length: 1\r\n\r\nX".toCharArray()) {
                client.getOutputStream().write(letter);
                client.getOutputStream().flush();
            }
            assertTrue(new String(client.getInputStream().readAllBytes(), US_ASCII).endsWith("\r\n\r\nX"));
        }
    }

    @Test
    void unknownProtocolClosesConnection() throws Exception {
        for (String garbage : List.of("\u0016\u0003\u0001\u0000 tls hello", "\u0000\u0000\u0000", "{}")) {
            try (Socket client = socket(garbage)) {
                assertEquals(0, client.getInputStream().readAllBytes().length);
            }
        }
    }

    @Test
    void largeMetadataIsAccepted() {
        var headers = new Metadata();
        for (int number = 0; number < 10; number++) {
            headers.put(Metadata.Key.of("key-" + number, Metadata.ASCII_STRING_MARSHALLER), "v".repeat(1 << 20));
        }
        var calling = ClientInterceptors.intercept(channel, MetadataUtils.newAttachHeadersInterceptor(headers));
        assertArrayEquals(new byte[] {5}, BytesServiceClient.echo(calling, new byte[] {5}));
    }

    @Test
    void malformedCallGetsEtcdErrorText() throws Exception {
        assertRefused("malformed grpc-timeout: transport: timeout unit is not recognized: \"abc\"", ":path", "/test.Bytes/Echo", "content-type",
                "application/grpc",
                "grpc-timeout", "abc");
        assertRefused("malformed method name: \"\"", ":path", "", "content-type", "application/grpc");
    }

    /** Uses literals, which need no table. */
    private void assertRefused(String message, String... fields) throws Exception {
        var block = new ByteArrayOutputStream();
        // POST and http are in the static table of HPACK.
        block.writeBytes(new byte[] {(byte) 0x83, (byte) 0x86});
        for (int at = 0; at < fields.length; at += 2) {
            for (String text : List.of("", fields[at], fields[at + 1])) {
                block.write(text.length());
                block.writeBytes(text.getBytes(US_ASCII));
            }
        }
        try (Socket socket = new Socket(address().getAddress(), address().getPort())) {
            socket.setSoTimeout(20_000);
            var out = new DataOutputStream(socket.getOutputStream());
            out.writeBytes("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n");
            out.write(new byte[] {0, 0, 0, 4, 0, 0, 0, 0, 0});
            out.write(new byte[] {0, 0, (byte) block.size(), 1, 5, 0, 0, 0, 1});
            block.writeTo(out);
            assertEquals(message, messageOf(socket.getInputStream()));
        }
    }

    private static String messageOf(InputStream answer) throws Exception {
        var in = new DataInputStream(answer);
        while (true) {
            int length = in.readUnsignedByte() << 16 | in.readUnsignedShort();
            int type = in.readUnsignedByte();
            in.skipNBytes(5);
            byte[] payload = in.readNBytes(length);
            if (type == 1) {
                Http2Headers headers = new DefaultHttp2HeadersDecoder(false).decodeHeaders(1, Unpooled.wrappedBuffer(payload));
                return headers.get("grpc-message").toString();
            }
        }
    }

    @Test
    void silentConnectionIsClosed() throws Exception {
        reopen(Duration.ofMillis(300), TestSettings.HTTP);
        for (String start : List.of("", "PRI * HT", "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n")) {
            try (Socket client = socket(start)) {
                client.getInputStream().readAllBytes();
            }
        }
        try (Socket client = socket("GET /echo HTTP/1.1\r\n")) {
            client.setSoTimeout(1000);
            assertThrows(IOException.class, () -> client.getInputStream().read(), "HTTP/1.1 has its own, longer patience");
        }
    }

    @Test
    void idleHttpConnectionIsClosed() throws Exception {
        reopen(PortSettings.NEGOTIATION_TIMEOUT, new HttpSettings(Duration.ofMillis(300), Set.of("*"), Set.of("*")));
        try (Socket client = socket("POST /echo HTTP/1.1\r\nHost: x\r\nContent-Length: 5\r\n\r\n")) {
            client.getInputStream().readAllBytes();
        }
    }

    /** It is never silent for long, so the idle timeout does not end it. */
    @Test
    void slowRequestHeadClosesConnection() throws Exception {
        reopen(PortSettings.NEGOTIATION_TIMEOUT, new HttpSettings(Duration.ofMillis(500), Set.of("*"), Set.of("*")));
        try (Socket socket = socket("GET /echo HTTP/1.1\r\nHost: x\r\nX-Endless: ")) {
            socket.setSoTimeout(50);
            boolean open = true;
            while (open) {
                try {
                    open = socket.getInputStream().read() >= 0;
                } catch (SocketTimeoutException nothingYet) {
                    socket.getOutputStream().write('x');
                } catch (SocketException reset) {
                    open = false;
                }
            }
        }
    }

    @Test
    void oversizedMessageIsRefusedAnywhereInStream() throws Exception {
        byte[] large = new byte[2_097_153];
        var status = assertThrows(StatusRuntimeException.class, () -> BytesServiceClient.echo(channel, large)).getStatus();
        assertEquals("RESOURCE_EXHAUSTED: grpc: received message larger than max (2097153 vs. 2097152)",
                status.getCode() + ": " + status.getDescription());
        assertEquals(2_097_152, BytesServiceClient.echo(channel, new byte[2_097_152]).length);
    }

    @Test
    void unlistedHostIsRefused() throws Exception {
        reopen(PortSettings.NEGOTIATION_TIMEOUT, new HttpSettings(HttpSettings.IDLE_TIMEOUT, Set.of("http://good"), Set.of("127.0.0.1")));
        assertEquals(200, post("/echo", new byte[0]).statusCode());
        try (Socket client = socket("GET /echo HTTP/1.1\r\nHost: evil:80\r\nConnection: close\r\n\r\n")) {
            String all = new String(client.getInputStream().readAllBytes(), US_ASCII);
            assertTrue(all.startsWith("HTTP/1.1 421 ") && all.contains("etcd --host-whitelist \"evil\""), all);
        }
    }

    @Test
    void allowedOriginsGetCorsHeaders() throws Exception {
        reopen(PortSettings.NEGOTIATION_TIMEOUT, new HttpSettings(HttpSettings.IDLE_TIMEOUT, Set.of("http://good"), Set.of("*")));
        assertTrue(options("http://good").contains("Access-Control-Allow-Origin: http://good\r\n"));
        assertFalse(options("http://bad").contains("Access-Control"));
    }

    private String options(String origin) throws IOException {
        try (Socket client = socket("OPTIONS /echo HTTP/1.1\r\nHost: x\r\nOrigin: " + origin + "\r\nConnection: close\r\n\r\n")) {
            return new String(client.getInputStream().readAllBytes(), US_ASCII);
        }
    }

    @Test
    void portInUseGivesEtcdErrorText() {
        var second = new ClientPorts(TestSettings.at(address(), 1));
        String message = assertThrows(ClientPortException.class, second::open).getMessage();
        assertEquals("listen tcp 127.0.0.1:" + address().getPort() + ": bind: address already in use", message);
        second.close();
    }

    @Test
    void closeCompletesUnaryCallsAndEndsStreams() throws Exception {
        var address = address();
        var answered = new CompletableFuture<Void>();
        var stream = BytesServiceClient.openStream(channel, answered);
        answered.get(10, TimeUnit.SECONDS);
        gate = new CompletableFuture<>();
        var call = CompletableFuture.supplyAsync(() -> BytesServiceClient.echo(channel, new byte[] {7}), Thread::startVirtualThread);
        arrived.get(10, TimeUnit.SECONDS);
        var closing = CompletableFuture.runAsync(ports::close, Thread::startVirtualThread);
        Status status = stream.get(10, TimeUnit.SECONDS);
        assertEquals("UNAVAILABLE: etcdserver: server stopped", status.getCode() + ": " + status.getDescription());
        gate.complete(null);
        assertArrayEquals(new byte[] {7}, call.get(10, TimeUnit.SECONDS));
        closing.get(10, TimeUnit.SECONDS);
        assertThrows(IOException.class, () -> new Socket(address.getAddress(), address.getPort()).close());
    }

    @Test
    void drainWaitsForUnaryCallWhileAllowed() throws Exception {
        gate = new CompletableFuture<>();
        var call = CompletableFuture.supplyAsync(() -> BytesServiceClient.echo(channel, new byte[] {7}), Thread::startVirtualThread);
        arrived.get(10, TimeUnit.SECONDS);
        // The condition is asked only after the time that a plain close allows.
        ports.drain(() -> {
            gate.complete(null);
            return true;
        });
        assertArrayEquals(new byte[] {7}, call.get(10, TimeUnit.SECONDS));
    }

    /** The backlog of a slow link or a busy member lasts longer than the drain's first second, and each request is answered before the next is complete. */
    @Test
    void drainWaitsWhileRequestsKeepArriving() throws Exception {
        var ends = new LinkedBlockingQueue<Status.Code>();
        var calls = Stream.generate(() -> channel.newCall(BytesServiceClient.ECHO, CallOptions.DEFAULT)).limit(40).toList();
        BytesServiceClient.echo(channel, new byte[0]);
        calls.forEach(call -> call.start(new ClientCall.Listener<>() {
            @Override
            public void onClose(Status status, Metadata trailers) {
                ends.add(status.getCode());
            }
        }, new Metadata()));
        // This call flushes the headers of the others.
        BytesServiceClient.echo(channel, new byte[0]);
        var drained = CompletableFuture.runAsync(() -> ports.drain(() -> true), Thread::startVirtualThread);
        for (var call : calls) {
            assertNull(ends.poll(50, TimeUnit.MILLISECONDS), "a call has ended before its request");
            call.request(1);
            call.sendMessage(new byte[] {7});
            call.halfClose();
            assertEquals(Status.Code.OK, ends.take());
        }
        drained.get(10, TimeUnit.SECONDS);
    }

    @Test
    void drainWaitsForHttpRequestWhileAllowed() throws Exception {
        var begun = new CompletableFuture<Runnable>();
        ports.http().addHandler("/slow", () -> new Handler.Abstract() {
            @Override
            public boolean handle(Request request, Response response, Callback callback) {
                return begun.complete(callback::succeeded);
            }
        });
        try (Socket client = socket("GET /slow HTTP/1.1\r\nHost: x\r\n\r\n")) {
            var release = new CompletableFuture<Void>();
            var answered = release.thenRun(begun.get(10, TimeUnit.SECONDS));
            ports.drain(() -> {
                release.complete(null);
                return true;
            });
            String all = new String(client.getInputStream().readAllBytes(), US_ASCII);
            assertTrue(answered.isDone() && all.startsWith("HTTP/1.1 200 OK\r\n") && all.contains("Connection: close"), all);
        }
    }

    @Test
    void drainDoesNotWaitForAWithheldBody() throws Exception {
        var begun = new CompletableFuture<Void>();
        ports.http().addHandler("/reads", () -> new Handler.Abstract() {
            @Override
            public boolean handle(Request request, Response response, Callback callback) {
                Content.Source.consumeAll(request, callback);
                return begun.complete(null);
            }
        });
        try (Socket client = socket("POST /reads HTTP/1.1\r\nHost: x\r\nContent-Length: 100\r\n\r\nonly a part")) {
            begun.get(10, TimeUnit.SECONDS);
            ports.drain(() -> {
                throw new AssertionError("no client waits for this member");
            });
            assertFalse(new String(client.getInputStream().readAllBytes(), US_ASCII).startsWith("HTTP/1.1 200"));
        }
    }

    @Test
    void drainDoesNotWaitForStreams() throws Exception {
        var answered = new CompletableFuture<Void>();
        var stream = BytesServiceClient.openStream(channel, answered);
        answered.get(10, TimeUnit.SECONDS);
        ports.drain(() -> {
            throw new AssertionError("no call waits for an answer");
        });
        assertEquals(Status.Code.UNAVAILABLE, stream.get(10, TimeUnit.SECONDS).getCode());
    }

    @Test
    void endlessCallDoesNotBlockClose() throws Exception {
        gate = new CompletableFuture<>();
        var call = CompletableFuture.supplyAsync(() -> BytesServiceClient.echo(channel, new byte[] {7}), Thread::startVirtualThread);
        arrived.get(10, TimeUnit.SECONDS);
        ports.close();
        assertEquals("UNAVAILABLE: etcdserver: server stopped", failure(call));
    }

    @Test
    void callOfRemovedServiceEndsWhenPortsClose() throws Exception {
        gate = new CompletableFuture<>();
        var call = CompletableFuture.supplyAsync(() -> BytesServiceClient.echo(channel, new byte[] {7}), Thread::startVirtualThread);
        arrived.get(10, TimeUnit.SECONDS);
        ports.removeService(service);
        ports.close();
        assertEquals("UNAVAILABLE: etcdserver: server stopped", failure(call));
        gate.complete(null);
    }

    private static String failure(CompletableFuture<byte[]> call) {
        var failed = assertThrows(ExecutionException.class, () -> call.get(10, TimeUnit.SECONDS));
        Status status = Status.fromThrowable(failed);
        return status.getCode() + ": " + status.getDescription();
    }

    @Test
    void noHandlerRunsAfterClose() throws Exception {
        post("/echo", new byte[0]);
        BytesServiceClient.echo(channel, new byte[0]);
        ports.close();
        // Netty reports the end of a loop from the loop's own thread, which then still runs for a moment.
        var left = new ArrayList<String>();
        for (Thread thread : Thread.getAllStackTraces().keySet()) {
            if (thread.getName().startsWith("tenon-") && !thread.join(Duration.ofSeconds(10))) {
                left.add(thread.getName() + List.of(thread.getStackTrace()));
            }
        }
        assertEquals(List.of(), left);
    }

    @Test
    void callWaitsWhileServiceIsReplaced() throws Exception {
        ports.removeService(service);
        var call = CompletableFuture.supplyAsync(() -> BytesServiceClient.echo(channel, new byte[] {7}), Thread::startVirtualThread);
        assertThrows(TimeoutException.class, () -> call.get(100, TimeUnit.MILLISECONDS));
        ports.addService(service);
        assertArrayEquals(new byte[] {7}, call.get(10, TimeUnit.SECONDS));
    }

    @Test
    void streamWaitsWhileServiceIsReplaced() throws Exception {
        ports.removeService(service);
        var answered = new CompletableFuture<Void>();
        var stream = BytesServiceClient.openStream(channel, answered);
        assertThrows(TimeoutException.class, () -> answered.get(100, TimeUnit.MILLISECONDS));
        ports.addService(service);
        answered.get(10, TimeUnit.SECONDS);
        ports.removeService(service);
        Status status = stream.get(10, TimeUnit.SECONDS);
        assertEquals("UNAVAILABLE: etcdserver: server stopped", status.getCode() + ": " + status.getDescription());
    }

    @Test
    void removedServiceIsUnavailableThenUnimplemented() throws Exception {
        var registry = new ServiceRegistry(Duration.ofSeconds(1), CallCounts.Detail.BASIC);
        ports.close();
        try (var sockets = new KeptPorts()) {
            ports = new ClientPorts(TestSettings.at(TestSettings.ANY_PORT, 1), new ClientPorts.Parts(registry, new HttpHandlers(TestSettings.HTTP), sockets));
            ports.addService(service);
            ports.open();
            ManagedChannel other = NettyChannelBuilder.forAddress(address()).usePlaintext().build();
            BytesServiceClient.echo(other, new byte[] {6});
            ports.removeService(service);
            var call = CompletableFuture.supplyAsync(() -> BytesServiceClient.echo(other, new byte[] {7}), Thread::startVirtualThread);
            assertEquals("UNAVAILABLE: etcdserver: test.Bytes is not available, its bundle is not deployed or restarting", failure(call));
            var later = CompletableFuture.supplyAsync(() -> BytesServiceClient.echo(other, new byte[] {7}), Thread::startVirtualThread);
            assertEquals("UNIMPLEMENTED: unknown service test.Bytes", failure(later));
            other.shutdownNow();
            ports.close();
        }
    }

    @Test
    void removedHandlerAnswersOnAllPathsBeforeItStops() throws Exception {
        var begun = new CompletableFuture<Runnable>();
        Handler slow = new Handler.Abstract() {
            @Override
            public boolean handle(Request request, Response response, Callback callback) {
                return begun.complete(callback::succeeded);
            }
        };
        Supplier<Handler> source = () -> slow;
        List.of("/one", "/two").forEach(path -> ports.http().addHandler(path, source));
        try (Socket client = socket("GET /two HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n")) {
            Runnable answer = begun.get(10, TimeUnit.SECONDS);
            var removed = CompletableFuture.runAsync(() -> ports.http().removeHandler(source), Thread::startVirtualThread);
            assertThrows(TimeoutException.class, () -> removed.get(100, TimeUnit.MILLISECONDS));
            assertArrayEquals(new byte[] {1}, post("/echo", new byte[] {1}).body(), "other paths get new connections meanwhile");
            assertTrue(slow.isRunning());
            answer.run();
            removed.get(10, TimeUnit.SECONDS);
            assertTrue(slow.isStopped());
            assertTrue(new String(client.getInputStream().readAllBytes(), US_ASCII).startsWith("HTTP/1.1 200 OK\r\n"));
        }
    }

    @Test
    void httpRequestWaitsWhileHandlerIsReplaced() throws Exception {
        Supplier<Handler> handler = TestSettings.EchoHandler::new;
        ports.http().addHandler("/other", handler);
        assertArrayEquals(new byte[] {1}, post("/other", new byte[] {1}).body());
        ports.http().removeHandler(handler);
        var answer = CompletableFuture.supplyAsync(() -> {
            try {
                return post("/other", new byte[] {2}).body();
            } catch (Exception e) {
                throw new CompletionException(e);
            }
        }, Thread::startVirtualThread);
        assertThrows(TimeoutException.class, () -> answer.get(100, TimeUnit.MILLISECONDS));
        ports.http().addHandler("/other", handler);
        assertArrayEquals(new byte[] {2}, answer.get(10, TimeUnit.SECONDS));
    }
}
