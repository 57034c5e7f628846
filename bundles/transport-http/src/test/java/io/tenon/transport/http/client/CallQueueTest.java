package io.tenon.transport.http.client;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.tenon.api.Reply;
import io.tenon.http.PeerTimeouts;
import io.tenon.servers.Await;
import io.tenon.spi.transport.PeerRequest;
import io.tenon.tls.Tls;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The test is the peer. */
class CallQueueTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final String OK = "HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok";
    private static final PeerRequest POST = PeerRequest.post("/x", "text/plain", ByteString.EMPTY);

    private final ServerSocket peer = new ServerSocket(0, 2 * CallQueue.MAX_CONNECTIONS, InetAddress.getLoopbackAddress());
    private final URI url = URI.create("http://127.0.0.1:" + peer.getLocalPort());
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final CallQueue calls = new CallQueue(url, new CallQueue.Services(new PeerDialer(Tls.none(), TIMEOUT), threads, timer));
    private final List<Socket> accepted = new ArrayList<>();

    CallQueueTest() throws IOException {
        peer.setSoTimeout(Math.toIntExact(TIMEOUT.toMillis()));
    }

    @AfterEach
    void close() throws IOException {
        calls.close();
        threads.shutdownNow();
        timer.shutdownNow();
        peer.close();
        for (Socket connection : accepted) {
            connection.close();
        }
    }

    /** The body of the answer, or the cause of the refusal. */
    private CompletableFuture<String> call(PeerRequest request, Duration timeout) {
        var result = new CompletableFuture<String>();
        calls.call(request, timeout, Reply.of(answer -> result.complete(answer.body().toStringUtf8()),
                refusal -> result.complete(refusal.text().substring(refusal.text().lastIndexOf(": ") + 2)))).run();
        return result;
    }

    private void awaitIdle(CompletableFuture<String> call) {
        assertEquals("ok", call.join());
        Await.until("an idle connection", () -> calls.idleCount() == 1);
    }

    private Socket accept() throws IOException {
        accepted.add(peer.accept());
        accepted.getLast().setSoTimeout(peer.getSoTimeout());
        return accepted.getLast();
    }

    private static void answer(Socket connection, String text) throws IOException {
        String line;
        do {
            line = ResponseHead.readLine(connection.getInputStream(), 1000);
        } while (!line.isEmpty());
        connection.getOutputStream().write(text.getBytes(US_ASCII));
    }

    @ParameterizedTest
    @ValueSource(strings = {OK, "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n2\r\nok\r\n0\r\n\r\n"})
    void nextCallUsesTheSameConnection(String text) throws IOException {
        CompletableFuture<String> first = call(POST, TIMEOUT);
        Socket connection = accept();
        answer(connection, text);
        awaitIdle(first);
        CompletableFuture<String> second = call(POST, TIMEOUT);
        answer(connection, text);
        assertEquals("ok", second.join());
    }

    @ParameterizedTest
    @ValueSource(strings = {OK, "HTTP/1.1 200 OK\r\nConnection: close\r\nContent-Length: 2\r\n\r\nok", "HTTP/1.1 200 OK\r\n\r\nok"})
    void connectionThatThePeerHasClosedFailsNoCall(String text) throws IOException {
        CompletableFuture<String> first = call(POST, TIMEOUT);
        try (Socket connection = accept()) {
            answer(connection, text);
        }
        awaitIdle(first);
        CompletableFuture<String> second = call(POST, TIMEOUT);
        answer(accept(), OK);
        assertEquals("ok", second.join());
    }

    /** The request may be a proposal, which must not be applied twice. */
    @Test
    void requestWithoutAnswerIsNotRepeated() throws IOException {
        CompletableFuture<String> first = call(POST, TIMEOUT);
        Socket connection = accept();
        answer(connection, OK);
        awaitIdle(first);
        CompletableFuture<String> second = call(POST, TIMEOUT);
        answer(connection, "");
        connection.close();
        assertEquals("the peer closed the connection", second.join());
    }

    @Test
    void furtherCallsWaitForAConnectionOrAreRefused() throws IOException {
        List<CompletableFuture<String>> taken = Stream.generate(() -> call(POST, TIMEOUT)).limit(CallQueue.MAX_CONNECTIONS + CallQueue.MAX_WAITING).toList();
        assertEquals("too many calls are in flight", call(POST, TIMEOUT).join());
        Socket connection = accept();
        for (int count = 0; count <= CallQueue.MAX_WAITING; count++) {
            answer(connection, OK);
        }
        assertEquals("ok", taken.getLast().join());
        calls.close();
        assertEquals(CallQueue.MAX_CONNECTIONS - 1, taken.stream().filter(result -> result.join().equals(CallQueue.STOPPED)).count());
    }

    @Test
    void shortTimeoutExpiresBehindLongOnes() {
        List<CompletableFuture<String>> slow = Stream.generate(() -> call(POST, TIMEOUT)).limit(CallQueue.MAX_CONNECTIONS).toList();
        CompletableFuture<String> later = call(POST, Duration.ofMillis(20));
        assertEquals("request timed out", call(POST, Duration.ofMillis(1)).join());
        assertEquals("request timed out", later.join());
        assertTrue(slow.stream().noneMatch(CompletableFuture::isDone));
    }

    @Test
    void lineBreakInAHeaderIsRefused() {
        assertEquals("a path or a header has a line break", call(new PeerRequest("GET", "/x", "", Map.of("X", "a\r\nY: b"), ByteString.EMPTY), TIMEOUT).join());
    }

    @Test
    void failingReplyLeavesItsConnectionInUse() throws IOException {
        calls.call(POST, TIMEOUT, Reply.of(_ -> {
            throw new IllegalStateException("a fault of the caller");
        }, _ -> { })).run();
        answer(accept(), OK);
        Await.until("an idle connection", () -> calls.idleCount() == 1);
        CompletableFuture<String> second = call(POST, TIMEOUT);
        answer(accepted.getFirst(), OK);
        assertEquals("ok", second.join());
    }

    @Test
    void replyMayWaitForAnotherCall() throws IOException {
        var second = new CompletableFuture<String>();
        calls.call(POST, TIMEOUT, Reply.of(_ -> second.complete(call(POST, TIMEOUT).join()), _ -> { })).run();
        answer(accept(), OK);
        answer(accept(), OK);
        assertEquals("ok", second.join());
    }

    @Test
    void idleConnectionEndsBeforeEtcdWouldCloseIt() {
        assertTrue(CallQueue.IDLE_TIMEOUT.compareTo(PeerTimeouts.of(Map.of()).read()) < 0);
    }
}
