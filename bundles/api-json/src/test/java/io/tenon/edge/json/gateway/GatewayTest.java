package io.tenon.edge.json.gateway;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.Message;
import io.grpc.BindableService;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerCall;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.protobuf.ProtoUtils;
import io.tenon.api.CallContext;
import io.tenon.api.Reply;
import io.tenon.api.auth.Admission;
import io.tenon.api.auth.Demand;
import io.tenon.api.auth.Gate;
import io.tenon.api.config.Compat;
import io.tenon.api.config.Flags;
import io.tenon.api.config.NodeConfig;
import io.tenon.api.request.RequestMemory;
import io.tenon.listener.ClientPorts;
import io.tenon.listener.PortSettings;
import io.tenon.wire.etcdserverpb.RangeRequest;
import io.tenon.wire.etcdserverpb.RangeResponse;
import io.tenon.wire.etcdserverpb.WatchRequest;
import io.tenon.wire.etcdserverpb.WatchResponse;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.eclipse.jetty.server.Handler;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The gateway behind the real port, with methods that the test controls; its client sees every byte. */
@Timeout(60)
class GatewayTest {

    private final CompletableFuture<Void> asked = new CompletableFuture<>();
    private final CompletableFuture<Void> left = new CompletableFuture<>();
    private final BindableService keys = () -> ServerServiceDefinition.builder("etcdserverpb.KV")
            .addMethod(method(MethodType.UNARY, "KV/Range", RangeRequest.getDefaultInstance(), RangeResponse.getDefaultInstance()), (call, _) -> {
                call.request(1);
                return new Ranges(call);
            }).build();
    private final BindableService watches = () -> ServerServiceDefinition.builder("etcdserverpb.Watch")
            .addMethod(method(MethodType.BIDI_STREAMING, "Watch/Watch", WatchRequest.getDefaultInstance(), WatchResponse.getDefaultInstance()), (call, _) -> {
                call.request(1);
                return new Echo(call);
            }).build();
    private final RequestMemory memory = RequestMemory.ofHeap(Flags.parse(Map.of()).limits());
    private ClientPorts ports;

    private static <Q extends Message, A extends Message> MethodDescriptor<Q, A> method(MethodType type, String name, Q request, A response) {
        return MethodDescriptor.<Q, A>newBuilder().setType(type).setFullMethodName("etcdserverpb." + name).setRequestMarshaller(ProtoUtils.marshaller(request))
                .setResponseMarshaller(ProtoUtils.marshaller(response)).build();
    }

    /** Answers with the requested revision; revision 404 is not found, and a negative one gets no answer. */
    private final class Ranges extends ServerCall.Listener<RangeRequest> {
        private final ServerCall<RangeRequest, RangeResponse> call;

        Ranges(ServerCall<RangeRequest, RangeResponse> call) {
            this.call = call;
        }

        @Override
        public void onMessage(RangeRequest request) {
            asked.complete(null);
            if (request.getRevision() == 404) {
                call.close(Status.NOT_FOUND.withDescription("no \"such\" key"), new Metadata());
            } else if (request.getRevision() >= 0) {
                call.sendHeaders(new Metadata());
                call.sendMessage(RangeResponse.newBuilder().setCount(request.getRevision()).build());
                call.close(Status.OK, new Metadata());
            }
        }

        @Override
        public void onCancel() {
            left.complete(null);
        }
    }

    /** Answers each request with its watcher's id, and ends with the requests. */
    private static final class Echo extends ServerCall.Listener<WatchRequest> {
        private final ServerCall<WatchRequest, WatchResponse> call;

        Echo(ServerCall<WatchRequest, WatchResponse> call) {
            this.call = call;
        }

        @Override
        public void onMessage(WatchRequest request) {
            call.sendHeaders(new Metadata());
            call.sendMessage(WatchResponse.newBuilder().setWatchId(request.getCreateRequest().getWatchId()).build());
            call.request(1);
        }

        @Override
        public void onHalfClose() {
            call.close(Status.OK, new Metadata());
        }
    }

    /** A connection and its input. */
    private final class Client implements AutoCloseable {
        private final Socket socket;
        private final BufferedReader in;

        Client() throws IOException {
            socket = new Socket(InetAddress.getLoopbackAddress(), ports.addresses().getFirst().getPort());
            in = new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8));
        }

        void send(String text) throws IOException {
            socket.getOutputStream().write(text.getBytes(StandardCharsets.UTF_8));
        }

        /** Starts a request whose body is sent in pieces. */
        void post(String path, String... headers) throws IOException {
            send("POST " + path + " HTTP/1.1\r\nHost: test\r\nTransfer-Encoding: chunked\r\n" + String.join("", headers) + "\r\n");
        }

        void piece(String text) throws IOException {
            send(Integer.toHexString(text.length()) + "\r\n" + text + "\r\n");
        }

        /** Reads the status of the next response, and skips its headers. */
        String status() throws IOException {
            String line = in.readLine();
            while (!in.readLine().isEmpty()) {
                assertTrue(socket.isConnected());
            }
            return line.split(" ")[1];
        }

        /** Reads the next line that is JSON. */
        String json() throws IOException {
            String line = in.readLine();
            while (!line.startsWith("{")) {
                line = in.readLine();
            }
            return line;
        }

        /** Reads a short JSON answer, which is not on a line of its own. */
        String answer(int letters) throws IOException {
            char[] text = new char[letters];
            assertEquals(letters, in.read(text));
            return new String(text);
        }

        @Override
        public void close() throws IOException {
            socket.close();
        }
    }

    private static final class AuthOff implements Gate {
        @Override
        public boolean isOpen() {
            return true;
        }

        @Override
        public void admit(Demand demand, CallContext call, Reply<Admission> reply) {
            throw new AssertionError("the gate is open, so it must not be asked");
        }
    }

    private Client open(Compat compat) throws Exception {
        NodeConfig config = Flags.parse(Map.of("tenon-compat", compat.minorVersion(), "max-request-bytes", "1", "cors", "*", "host-whitelist", "*",
                "listen-client-urls", "http://127.0.0.1:0", "advertise-client-urls", "http://127.0.0.1:2379"));
        ports = new ClientPorts(PortSettings.of(config, 1));
        var gateway = new GatewayHandler(config, ports.calls(), new AuthOff(), memory);
        ports.http().addHandler("/v3/*", () -> gateway);
        ports.addService(keys);
        ports.addService(watches);
        ports.open();
        return new Client();
    }

    @AfterEach
    void close() {
        ports.close();
    }

    @Test
    void connectionSurvivesLateEndOfBody() throws Exception {
        try (Client client = open(Compat.V3_6)) {
            for (int revision = 1; revision < 4; revision++) {
                client.post("/v3/kv/range");
                client.piece("{\"revision\":" + revision + "}");
                // There is no event to wait for: the test checks that something is late.
                TimeUnit.MILLISECONDS.sleep(20);
                client.piece(" and more");
                client.send("0\r\n\r\n");
                assertEquals("200", client.status());
                assertEquals("{\"count\":\"" + revision + "\"}", client.answer(13));
            }
        }
    }

    @Test
    void errorFormatFollowsVersion() throws Exception {
        for (var form : List.of(new Form(Compat.V3_5, "{\"error\":\"no \\\"such\\\" key\",\"code\":5,\"message\":\"no \\\"such\\\" key\"}"),
                new Form(Compat.V3_6, "{\"code\":5,\"message\":\"no \\\"such\\\" key\"}"))) {
            try (Client client = open(form.compat)) {
                client.post("/v3/kv/range");
                client.piece("{\"revision\":\"404\"}");
                client.send("0\r\n\r\n");
                assertEquals("404", client.status());
                assertEquals(form.error, client.answer(form.error.length()));
            }
            ports.close();
        }
    }

    private record Form(Compat compat, String error) {
    }

    @Test
    void malformedRequestEndsStreamAfterEarlierAnswers() throws Exception {
        try (Client client = open(Compat.V3_6)) {
            client.post("/v3/watch");
            client.piece("{\"create_request\":{\"watch_id\":1}} {\"create_");
            assertEquals("200", client.status());
            assertEquals("{\"result\":{\"watch_id\":\"1\"}}", client.json());
            client.piece("request\":{\"watch_id\":2}}");
            assertEquals("{\"result\":{\"watch_id\":\"2\"}}", client.json());
            client.piece("{bad");
            assertEquals("{\"error\":{\"code\":3,\"message\":\"invalid character 'b' looking for beginning of object key string\"}}", client.json());
        }
    }

    @Test
    void streamEndsWithItsService() throws Exception {
        try (Client client = open(Compat.V3_5)) {
            client.post("/v3/watch");
            client.piece("{}");
            assertEquals("{\"result\":{}}", client.json());
            ports.removeService(watches);
            assertEquals("{\"error\":{\"grpc_code\":14,\"http_code\":503,\"message\":\"etcdserver: server stopped\",\"http_status\":\"Service Unavailable\"}}",
                    client.json());
        }
    }

    @Test
    void expiredTimeoutIsReportedToClientAndMethod() throws Exception {
        open(Compat.V3_6).close();
        // On a slow machine, a timeout may expire before the request has reached the method.
        for (int timeoutMillis = 50; ; timeoutMillis *= 2) {
            try (Client client = new Client()) {
                client.post("/v3/kv/range", "Grpc-Timeout: " + timeoutMillis + "m\r\n");
                client.send("f\r\n{\"revision\":-1}\r\n0\r\n\r\n");
                assertEquals("504", client.status());
                if (asked.isDone()) {
                    left.get(30, TimeUnit.SECONDS);
                    return;
                }
            }
        }
    }

    @Test
    void disconnectedClientCancelsMethod() throws Exception {
        try (Client client = open(Compat.V3_6)) {
            client.post("/v3/kv/range");
            client.piece("{\"revision\":-1}");
            client.send("0\r\n\r\n");
            asked.get(30, TimeUnit.SECONDS);
        }
        left.get(30, TimeUnit.SECONDS);
    }

    @Test
    void inputThatEndsWithTheRequestCancelsMethod() throws Exception {
        try (Client client = open(Compat.V3_6)) {
            client.send("POST /v3/kv/range HTTP/1.1\r\nHost: test\r\nContent-Length: 15\r\n\r\n{\"revision\":-1}");
            client.socket.shutdownOutput();
            left.get(30, TimeUnit.SECONDS);
        }
    }

    @Test
    void requestBeyondSizeLimitIsRefused() throws Exception {
        try (Client client = open(Compat.V3_6)) {
            client.post("/v3/kv/range");
            String text = "x".repeat(60_000);
            client.piece("{\"key\":\"");
            for (int size = 0; size < 2 * (512 << 10); size += text.length()) {
                client.piece(text);
            }
            client.piece(text);
            client.send("0\r\n\r\n");
            assertEquals("429", client.status());
        }
    }

    @Test
    void webSocketsWorkAfterAnotherHandlerHadThePath() throws Exception {
        open(Compat.V3_6).close();
        assertWebSocketAnswers();
        Supplier<Handler> other = Handler.Wrapper::new;
        ports.http().addHandler("/v3/*", other);
        ports.http().removeHandler(other);
        assertWebSocketAnswers();
    }

    private void assertWebSocketAnswers() throws IOException {
        try (Client client = new Client()) {
            client.socket.setSoTimeout(20_000);
            client.send(String.join("\r\n", "GET /v3/watch HTTP/1.1", "Host: test", "Connection: Upgrade", "Upgrade: websocket", "Sec-WebSocket-Version: 13",
                    "Sec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==", "", ""));
            assertEquals("101", client.status());
            // A text frame with a mask of zeros. The frame of the answer has a head of two bytes.
            client.socket.getOutputStream().write(new byte[] {(byte) 0x81, (byte) 0x82, 0, 0, 0, 0, '{', '}'});
            assertEquals(2, client.in.skip(2));
            assertEquals("{\"result\":{}}", client.answer(13));
        }
    }
}
