package io.tenon.listener;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.protobuf.ProtoUtils;
import io.tenon.api.request.RequestMemory;
import io.tenon.api.status.BundleFaults;
import io.tenon.grpc.call.CertificateName;
import io.tenon.listener.added.ApiLimits;
import io.tenon.listener.http.AddedHandler;
import io.tenon.listener.http.HttpApiHandler;
import io.tenon.listener.http.HttpSettings;
import io.tenon.listener.port.ListenAddress;
import io.tenon.spi.http.ClientKeys;
import io.tenon.spi.http.HttpApi;
import io.tenon.wire.etcdserverpb.RangeRequest;
import io.tenon.wire.etcdserverpb.RangeResponse;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** An HTTP API behind the real port, with a KV service that the test controls. */
@Timeout(60)
class HttpApiTest {
    private static final int MAX_BODY_BYTES = 100;
    private static final int MEMORY_BYTES = 1 << 20;
    private static final HttpApi.Response OK = HttpApi.Response.text(200, "");

    private final AtomicLong clockNanos = new AtomicLong();
    private final RequestMemory memory = new RequestMemory(MEMORY_BYTES, TestSettings.NEVER, clockNanos::get);
    private final HttpClient client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final CountDownLatch held = new CountDownLatch(1);
    private final CountDownLatch cancelled = new CountDownLatch(1);
    private volatile Optional<String> certificateOfCall = Optional.empty();
    private ClientPorts ports;
    private volatile Duration timeout = TestSettings.NEVER;
    private final BlockingQueue<String> faults = new LinkedBlockingQueue<>();
    private final Runnable unsubscribe = BundleFaults.subscribe(new BundleFaults.Recorder() {
        @Override
        public Optional<String> record(BundleFaults.Kind kind, Optional<Class<?>> service, Throwable failure) {
            faults.add(kind + " " + failure.getMessage());
            return Optional.empty();
        }
    });

    private ApiLimits limits(int maxBodyBytes) {
        return new ApiLimits(() -> maxBodyBytes, 1, memory, new LongAdder(), timeout);
    }

    /** The limit of a range is the size of its answer. A range without one gets no answer. */
    private ServerCall.Listener<RangeRequest> range(ServerCall<RangeRequest, RangeResponse> call) {
        certificateOfCall = Optional.ofNullable(call.getAttributes().get(CertificateName.KEY));
        call.request(1);
        return new ServerCall.Listener<>() {
            @Override
            public void onMessage(RangeRequest request) {
                if (request.getLimit() == 0) {
                    held.countDown();
                    return;
                }
                RangeResponse.Builder answer = RangeResponse.newBuilder();
                answer.addKvsBuilder().setValue(ByteString.copyFrom(new byte[(int) request.getLimit()]));
                call.sendMessage(answer.build());
                call.close(Status.OK, new Metadata());
            }

            @Override
            public void onCancel() {
                cancelled.countDown();
            }
        };
    }

    private void serve(HttpApi api) throws Exception {
        serve(api, ListenAddress.Services.ALL, MAX_BODY_BYTES);
    }

    private void serve(HttpApi api, ListenAddress.Services services, int maxBodyBytes) throws Exception {
        var address = new ListenAddress(TestSettings.ANY_PORT, ListenAddress.Encryption.CLEAR, services);
        ports = new ClientPorts(new PortSettings(List.of(address), TestSettings.LIMITS, 1, TestSettings.NEVER,
                new HttpSettings(HttpSettings.IDLE_TIMEOUT, Set.of("*", "https://named.example"), Set.of())));
        MethodDescriptor<RangeRequest, RangeResponse> range = MethodDescriptor
                .newBuilder(ProtoUtils.marshaller(RangeRequest.getDefaultInstance()), ProtoUtils.marshaller(RangeResponse.getDefaultInstance()))
                .setType(MethodDescriptor.MethodType.UNARY).setFullMethodName("etcdserverpb.KV/Range").build();
        ports.addService(() -> ServerServiceDefinition.builder("etcdserverpb.KV").addMethod(range, (call, _) -> range(call)).build());
        ports.http().addHandler("/*", () -> HttpApiHandler.of(api, ports.calls(), limits(maxBodyBytes), "test"));
        ports.open();
    }

    private static HttpApi.Response readBytes(HttpApi.Request request, ClientKeys keys) {
        RangeResponse found = keys.range(RangeRequest.newBuilder().setLimit(Long.parseLong(request.path().substring(1))).build());
        return new HttpApi.Response(200, Map.of(), found.getKvs(0).getValue());
    }

    private HttpResponse<String> post(String path, String body) throws Exception {
        return client.send(HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + ports.addresses().getFirst().getPort() + path)).header("If-Match", "7")
                .POST(HttpRequest.BodyPublishers.ofString(body)).build(), HttpResponse.BodyHandlers.ofString());
    }

    @AfterEach
    void close() {
        unsubscribe.run();
        client.close();
        ports.close();
    }

    @Test
    void requestArrivesDecoded() throws Exception {
        serve((request, _) -> HttpApi.Response.text(201, String.join("|", request.method(), request.path(),
                request.query().get("q"), request.headers().get("if-match"), request.body().toStringUtf8())));
        HttpResponse<String> response = post("/a%20b;c%2Fd%25+?q=x%26y&q=z", "body");
        assertEquals("201 POST|/a b;c/d%+|x&y|7|body", response.statusCode() + " " + response.body());
    }

    @Test
    void longBodyAndMalformedQueryDoNotReachTheApi() throws Exception {
        serve((_, _) -> OK);
        assertEquals(200, post("/", "x".repeat(MAX_BODY_BYTES)).statusCode());
        assertEquals(413, post("/", "x".repeat(MAX_BODY_BYTES + 1)).statusCode());
        assertEquals(400, post("/?q=%ff", "").statusCode());
    }

    @Test
    void faultyApiGives500WithoutDetails() throws Exception {
        serve((request, _) -> switch (request.path()) {
            case "/error" -> throw new NoClassDefFoundError("secret");
            case "/status" -> HttpApi.Response.text(0, "");
            default -> null;
        });
        for (String path : List.of("/error", "/status", "/null")) {
            HttpResponse<String> response = post(path, "");
            assertEquals("500 the API has failed; the member's log names its bundle\n", response.statusCode() + " " + response.body());
        }
    }

    @Test
    void answersTakeMemoryUntilTheyAreSent() throws Exception {
        serve(HttpApiTest::readBytes);
        for (int i = 0; i < 3; i++) {
            assertEquals(MEMORY_BYTES / 4, post("/" + MEMORY_BYTES / 4, "").body().length());
        }
        assertEquals(429, post("/" + MEMORY_BYTES / 2, "").statusCode());
    }

    @Test
    void waitingCallCountsAsOpenAndEndsWithItsClient() throws Exception {
        serve(HttpApiTest::readBytes);
        try (var socket = new Socket(InetAddress.getLoopbackAddress(), ports.addresses().getFirst().getPort())) {
            ByteString.copyFromUtf8("GET /0 HTTP/1.1\r\nHost: test\r\n\r\n").writeTo(socket.getOutputStream());
            held.await();
            assertEquals(429, post("/1", "").statusCode());
        }
        cancelled.await();
    }

    @Test
    void metricsPortServesNoApi() throws Exception {
        serve((_, _) -> OK, ListenAddress.Services.PROBES, MAX_BODY_BYTES);
        assertEquals(404, post("/metrics/key", "").statusCode());
    }

    /** As a head, the rest of the first body would exceed the memory for incomplete requests. */
    @Test
    void refusalKeepsItsConnectionOrAnnouncesTheEnd() throws Exception {
        serve((_, _) -> OK);
        try (var socket = new Socket(InetAddress.getLoopbackAddress(), ports.addresses().getFirst().getPort())) {
            var lines = new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.US_ASCII));
            ByteString.copyFromUtf8("PUT / HTTP/1.1\r\nHost: test\r\nContent-Length: 250000\r\n\r\n" + "x".repeat(250_000)
                    + "PUT / HTTP/1.1\r\nHost: test\r\nContent-Length: 300000\r\n\r\n").writeTo(socket.getOutputStream());
            List<String> marks = lines.lines().filter(line -> line.contains("HTTP/1.1 413") || line.equals("Connection: close")).limit(3)
                    .map(line -> line.contains("413") ? "refusal" : line).toList();
            assertEquals(List.of("refusal", "refusal", "Connection: close"), marks);
        }
    }

    @Test
    void refusalOfAChunkedBodyAnnouncesTheEnd() throws Exception {
        serve((_, _) -> OK);
        try (var socket = new Socket(InetAddress.getLoopbackAddress(), ports.addresses().getFirst().getPort())) {
            ByteString.copyFromUtf8("PUT / HTTP/1.1\r\nHost: test\r\nTransfer-Encoding: chunked\r\n\r\n1000\r\n" + "x".repeat(0x1000) + "\r\n")
                    .writeTo(socket.getOutputStream());
            List<String> head = new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.US_ASCII)).lines()
                    .takeWhile(line -> !line.isEmpty()).toList();
            assertTrue(head.getFirst().startsWith("HTTP/1.1 413") && head.contains("Connection: close"), head.toString());
        }
    }

    @Test
    void stalledRequestEndsWhenItsBodyLosesItsMemory() throws Exception {
        serve(HttpApiTest::readBytes, ListenAddress.Services.ALL, MEMORY_BYTES);
        try (var socket = new Socket(InetAddress.getLoopbackAddress(), ports.addresses().getFirst().getPort())) {
            ByteString.copyFromUtf8("PUT /0 HTTP/1.1\r\nHost: test\r\nContent-Length: " + MEMORY_BYTES + "\r\n\r\n" + "x".repeat(MEMORY_BYTES))
                    .writeTo(socket.getOutputStream());
            held.await();
            clockNanos.set(TestSettings.NEVER.toNanos());
            assertTrue(memory.hold(MEMORY_BYTES, () -> { }).isPresent());
            cancelled.await();
        }
    }

    @Test
    void pathReturnsToTheHandlerThatIsLeft() throws Exception {
        serve((_, _) -> HttpApi.Response.text(200, "first"));
        assertEquals("first", post("/", "echo").body());
        List<Supplier<Handler>> later = List.of(TestSettings.EchoHandler::new, () -> new Handler.Wrapper(new TestSettings.EchoHandler()));
        later.forEach(handler -> ports.http().addHandler("/*", handler));
        assertEquals("echo", post("/", "echo").body());
        later.forEach(ports.http()::removeHandler);
        assertEquals("first", post("/", "echo").body());
    }

    @Test
    void keptKeysCannotServeALaterRequest() throws Exception {
        CompletableFuture<ClientKeys> first = new CompletableFuture<>();
        serve((request, keys) -> {
            first.complete(keys);
            return readBytes(request, first.join());
        });
        assertEquals(200, post("/1", "").statusCode());
        assertEquals(503, post("/1", "").statusCode());
    }

    private CompletableFuture<Integer> status(String path, String header, String value) {
        return client.sendAsync(HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + ports.addresses().getFirst().getPort() + path)).header(header, value)
                .build(), HttpResponse.BodyHandlers.discarding()).thenApply(HttpResponse::statusCode);
    }

    @ParameterizedTest
    @CsvSource({"Accept, */*, bob", "Origin, https://named.example, bob", "Origin, https://other.example, ''", "Sec-Fetch-Site, cross-site, ''"})
    void wildcardOfCorsGivesNoPageTheCertificate(String header, String value, String user) throws Exception {
        serve((_, _) -> OK);
        Handler api = HttpApiHandler.of(HttpApiTest::readBytes, ports.calls(), new ApiLimits(() -> MAX_BODY_BYTES, memory), "test");
        ports.http().addHandler("/1", () -> new Handler.Wrapper(api) {
            @Override
            public boolean handle(Request request, Response response, Callback callback) throws Exception {
                request.getConnectionMetaData().setAttribute(CertificateName.ATTRIBUTE, "bob");
                return super.handle(request, response, callback);
            }
        });
        assertEquals(200, status("/1", header, value).get());
        assertEquals(user, certificateOfCall.orElse(""));
    }

    @Test
    void disconnectionInterruptsABlockedApi() throws Exception {
        serve((_, _) -> {
            held.countDown();
            while (!Thread.interrupted()) {
                LockSupport.park();
            }
            cancelled.countDown();
            return OK;
        });
        try (var socket = new Socket(InetAddress.getLoopbackAddress(), ports.addresses().getFirst().getPort())) {
            ByteString.copyFromUtf8("GET / HTTP/1.1\r\nHost: test\r\n\r\n").writeTo(socket.getOutputStream());
            held.await();
            assertEquals(429, post("/", "").statusCode());
            assertEquals(1, cancelled.getCount());
        }
        cancelled.await();
    }

    private void addFailingHandler(String path, Callable<?> onStart) {
        ports.http().addHandler(path, new AddedHandler(() -> new Handler.Abstract() {
            @Override
            protected void doStart() throws Exception {
                onStart.call();
            }

            @Override
            protected void doStop() {
                cancelled.countDown();
            }

            @Override
            public boolean handle(Request request, Response response, Callback callback) throws IOException {
                throw new IOException("handle");
            }
        }, limits(MAX_BODY_BYTES)));
    }

    @Test
    void blockedStartDoesNotDelayAReplacement() throws Exception {
        serve((_, _) -> OK);
        var release = new CountDownLatch(1);
        addFailingHandler("/added", () -> {
            held.countDown();
            return release.await(20, TimeUnit.SECONDS);
        });
        CompletableFuture<Integer> answer = status("/added", "Accept", "*/*");
        held.await();
        ports.http().addHandler("/added", TestSettings.EchoHandler::new);
        release.countDown();
        assertEquals(503, answer.get());
        assertEquals(0, cancelled.getCount());
    }

    @Test
    void failedStartAndCheckedExceptionAreReported() throws Exception {
        serve((_, _) -> OK);
        addFailingHandler("/handle", () -> "");
        addFailingHandler("/start", () -> {
            throw new IOException("start");
        });
        for (String step : List.of("start", "handle")) {
            assertEquals(500, post("/" + step, "").statusCode());
            assertTrue(faults.contains("EXCEPTION " + step));
        }
    }

    @Test
    void metricsPortServesOnlyAddedProbes() throws Exception {
        serve((_, _) -> OK, ListenAddress.Services.PROBES, MAX_BODY_BYTES);
        List.of("/*", "/health/own").forEach(path -> addFailingHandler(path, () -> ""));
        assertEquals(404, post("/metrics/key", "").statusCode());
        assertEquals(500, post("/health/own", "").statusCode());
    }

    @Test
    void queuedRequestOfAClientThatLeftDoesNotRun() throws Exception {
        serve((_, _) -> OK);
        ApiLimits limits = limits(MAX_BODY_BYTES);
        var blocked = new CountDownLatch(16);
        ports.http().addHandler("/added", new AddedHandler(() -> new Handler.Abstract() {
            @Override
            public boolean handle(Request request, Response response, Callback callback) throws InterruptedException {
                blocked.countDown();
                held.await();
                return false;
            }
        }, limits));
        int port = ports.addresses().getFirst().getPort();
        try (var first = new Socket(InetAddress.getLoopbackAddress(), port); var second = new Socket(InetAddress.getLoopbackAddress(), port)) {
            for (int request = 0; request < 16; request++) {
                var _ = status("/added", "Accept", "*/*");
            }
            blocked.await();
            for (Socket socket : List.of(first, second)) {
                ByteString.copyFromUtf8("DELETE /added HTTP/1.0\r\n\r\n").writeTo(socket.getOutputStream());
                socket.shutdownOutput();
            }
            // When one is refused, the other is queued. After another request, the only event loop has seen its end.
            while (limits.refused().sum() == 0) {
                post("/", "");
            }
            post("/", "");
            held.countDown();
            for (Socket socket : List.of(first, second)) {
                assertTrue(ByteString.readFrom(socket.getInputStream()).toStringUtf8().contains("503 service unavailable"));
            }
        } finally {
            held.countDown();
        }
    }

    @Test
    void expiredRequestDoesNotRun() throws Exception {
        timeout = Duration.ZERO;
        serve((_, _) -> OK);
        addFailingHandler("/added", () -> "");
        assertEquals(503, post("/added", "").statusCode());
    }

    @Test
    void blockedApiIsReported() throws Exception {
        timeout = Duration.ofMillis(100);
        serve((_, _) -> HttpApi.Response.text(200, String.valueOf(faults.poll(20, TimeUnit.SECONDS))));
        assertTrue(post("/", "").body().startsWith("NO_ANSWER the HTTP API has not answered"));
    }

    @Test
    void blockedAddedHandlerDelaysOnlyItsOwnPath() throws Exception {
        serve((_, _) -> OK);
        var limits = limits(MAX_BODY_BYTES);
        var blocked = new CountDownLatch(16);
        var release = new CountDownLatch(1);
        ports.http().addHandler("/added", new AddedHandler(() -> new Handler.Abstract() {
            @Override
            public boolean handle(Request request, Response response, Callback callback) throws InterruptedException {
                blocked.countDown();
                release.await();
                return false;
            }
        }, limits));
        BlockingQueue<Integer> answers = new LinkedBlockingQueue<>();
        try {
            // Sixteen requests get a thread, one is queued, and one is refused.
            for (int request = 0; request < 18; request++) {
                var _ = status("/added", "Accept", "*/*").thenAccept(answers::add);
            }
            assertEquals(503, answers.take());
            assertEquals(200, post("/", "").statusCode());
            assertEquals(1, limits.refused().sum());
            blocked.await();
            ports.http().addHandler("/added", TestSettings.EchoHandler::new);
            assertEquals(503, answers.take(), "the queued request ends with its handler");
        } finally {
            release.countDown();
        }
        for (int request = 0; request < 16; request++) {
            assertEquals(404, answers.take());
        }
    }
}
