package io.tenon.listener;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.MetadataUtils;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.DefaultHttp2HeadersDecoder;
import io.netty.handler.codec.http2.Http2Headers;
import io.tenon.listener.http.HttpSettings;
import io.tenon.listener.port.ClientPortException;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.eclipse.jetty.io.Content;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class ClientPortsTest extends ClientPortsFixture {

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
            socket.setSoTimeout(30_000);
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
    }

    @Test
    void idleHttpConnectionIsClosed() throws Exception {
        reopen(TestSettings.NEVER, new HttpSettings(Duration.ofMillis(300), Set.of("*"), Set.of("*")));
        try (Socket client = socket("POST /echo HTTP/1.1\r\nHost: x\r\nContent-Length: 5\r\n\r\n")) {
            client.getInputStream().readAllBytes();
        }
    }

    /** It is never silent for long, so the idle timeout does not end it. */
    @Test
    void slowRequestHeadClosesConnection() throws Exception {
        sendSlowlyUntilClosed("GET /echo HTTP/1.1\r\nHost: x\r\nX-Endless: ");
    }

    @Test
    void slowBodyAfterTheAnswerClosesConnection() throws Exception {
        sendSlowlyUntilClosed("POST /nothing HTTP/1.1\r\nHost: x\r\nContent-Length: 100000\r\n\r\n");
    }

    private void sendSlowlyUntilClosed(String beginning) throws Exception {
        reopen(TestSettings.NEVER, new HttpSettings(Duration.ofMillis(500), Set.of("*"), Set.of("*")));
        try (Socket socket = socket(beginning)) {
            socket.setSoTimeout(50);
            boolean open = true;
            while (open) {
                try {
                    socket.getOutputStream().write('x');
                    open = socket.getInputStream().read() >= 0;
                } catch (SocketTimeoutException nothingYet) {
                    // The connection is still open, and gets another byte.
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
        reopen(TestSettings.NEVER, new HttpSettings(HttpSettings.IDLE_TIMEOUT, Set.of("http://good"), Set.of("127.0.0.1")));
        assertEquals(200, post("/echo", new byte[0]).statusCode());
        try (Socket client = socket("GET /echo HTTP/1.1\r\nHost: evil:80\r\nConnection: close\r\n\r\n")) {
            String all = new String(client.getInputStream().readAllBytes(), US_ASCII);
            assertTrue(all.startsWith("HTTP/1.1 421 ") && all.contains("etcd --host-whitelist \"evil\""), all);
        }
    }

    @Test
    void allowedOriginsGetCorsHeaders() throws Exception {
        reopen(TestSettings.NEVER, new HttpSettings(HttpSettings.IDLE_TIMEOUT, Set.of("http://good"), Set.of("*")));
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
        reopen(() -> 0);
        var answered = new CompletableFuture<Void>();
        var stream = BytesServiceClient.openStream(channel, answered);
        answered.get(30, TimeUnit.SECONDS);
        gate = new CompletableFuture<>();
        var call = CompletableFuture.supplyAsync(() -> BytesServiceClient.echo(channel, new byte[] {7}), Thread::startVirtualThread);
        arrived.get(30, TimeUnit.SECONDS);
        var closing = CompletableFuture.runAsync(ports::close, Thread::startVirtualThread);
        Status status = stream.get(30, TimeUnit.SECONDS);
        assertEquals("UNAVAILABLE: etcdserver: server stopped", status.getCode() + ": " + status.getDescription());
        gate.complete(null);
        assertArrayEquals(new byte[] {7}, call.get(30, TimeUnit.SECONDS));
        closing.get(30, TimeUnit.SECONDS);
    }

    @Test
    void closedPortRefusesConnections() throws Exception {
        var own = new ClientPorts(TestSettings.at(TestSettings.ANY_PORT, 1));
        own.open();
        var address = own.addresses().getFirst();
        own.close();
        assertThrows(IOException.class, () -> new Socket(address.getAddress(), address.getPort()).close());
    }

    @Test
    void drainWaitsForUnaryCallWhileAllowed() throws Exception {
        reopen(System::nanoTime);
        gate = new CompletableFuture<>();
        var call = CompletableFuture.supplyAsync(() -> BytesServiceClient.echo(channel, new byte[] {7}), Thread::startVirtualThread);
        arrived.get(30, TimeUnit.SECONDS);
        // The condition is asked only after the time that a plain close allows.
        ports.drain(() -> {
            gate.complete(null);
            return true;
        });
        assertArrayEquals(new byte[] {7}, call.get(30, TimeUnit.SECONDS));
    }

    /** The backlog of a slow link or a busy member lasts longer than the drain's first second, and each request is answered before the next is complete. */
    @Test
    void drainWaitsWhileRequestsKeepArriving() throws Exception {
        var nowNanos = new AtomicLong();
        reopen(nowNanos::get);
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
            nowNanos.addAndGet(TimeUnit.MILLISECONDS.toNanos(100));
            assertNull(ends.poll(50, TimeUnit.MILLISECONDS), "a call has ended before its request");
            call.request(1);
            call.sendMessage(new byte[] {7});
            call.halfClose();
            assertEquals(Status.Code.OK, ends.take());
        }
        drained.get(30, TimeUnit.SECONDS);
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
            begun.get(30, TimeUnit.SECONDS);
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
        answered.get(30, TimeUnit.SECONDS);
        ports.drain(() -> {
            throw new AssertionError("no call waits for an answer");
        });
        assertEquals(Status.Code.UNAVAILABLE, stream.get(30, TimeUnit.SECONDS).getCode());
    }

    @Test
    void endlessCallDoesNotBlockClose() throws Exception {
        reopen(System::nanoTime);
        gate = new CompletableFuture<>();
        var call = CompletableFuture.supplyAsync(() -> BytesServiceClient.echo(channel, new byte[] {7}), Thread::startVirtualThread);
        arrived.get(30, TimeUnit.SECONDS);
        ports.close();
        assertEquals("UNAVAILABLE: etcdserver: server stopped", failure(call));
    }

    @Test
    void callOfRemovedServiceEndsWhenPortsClose() throws Exception {
        reopen(System::nanoTime);
        gate = new CompletableFuture<>();
        var call = CompletableFuture.supplyAsync(() -> BytesServiceClient.echo(channel, new byte[] {7}), Thread::startVirtualThread);
        arrived.get(30, TimeUnit.SECONDS);
        ports.removeService(service);
        ports.close();
        assertEquals("UNAVAILABLE: etcdserver: server stopped", failure(call));
        gate.complete(null);
    }

    @Test
    void noHandlerRunsAfterClose() throws Exception {
        post("/echo", new byte[0]);
        BytesServiceClient.echo(channel, new byte[0]);
        ports.close();
        keptPorts.close();
        try (var withOwnSockets = new ClientPorts(TestSettings.at(TestSettings.ANY_PORT, 1))) {
            withOwnSockets.open();
        }
        // Netty reports the end of a loop from the loop's own thread, which then still runs for a moment.
        var left = new ArrayList<String>();
        for (Thread thread : Thread.getAllStackTraces().keySet()) {
            if (thread.getName().startsWith("tenon-") && !thread.join(Duration.ofSeconds(30))) {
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
        assertArrayEquals(new byte[] {7}, call.get(30, TimeUnit.SECONDS));
    }

    @Test
    void streamWaitsWhileServiceIsReplaced() throws Exception {
        ports.removeService(service);
        var answered = new CompletableFuture<Void>();
        var stream = BytesServiceClient.openStream(channel, answered);
        assertThrows(TimeoutException.class, () -> answered.get(100, TimeUnit.MILLISECONDS));
        ports.addService(service);
        answered.get(30, TimeUnit.SECONDS);
        ports.removeService(service);
        Status status = stream.get(30, TimeUnit.SECONDS);
        assertEquals("UNAVAILABLE: etcdserver: server stopped", status.getCode() + ": " + status.getDescription());
    }
}
