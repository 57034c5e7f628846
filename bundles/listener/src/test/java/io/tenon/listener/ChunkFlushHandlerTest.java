package io.tenon.listener;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.http.ChunkJoiner;
import io.tenon.listener.port.ClientPortException;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Answers that come in pieces, as watches do over HTTP/1.1. */
class ChunkFlushHandlerTest {

    private final BlockingQueue<Runnable> next = new LinkedBlockingQueue<>();
    private ClientPorts ports;

    @BeforeEach
    void open() throws ClientPortException {
        ports = new ClientPorts(TestSettings.at(TestSettings.ANY_PORT, 1));
        ports.http().addHandler("/pieces", () -> new Handler.Abstract() {
            @Override
            public boolean handle(Request request, Response response, Callback callback) {
                response.write(false, bytes("one"), Callback.from(() -> next.add(() ->
                        response.write(false, bytes("two"), Callback.from(() -> response.write(true, bytes(""), callback))))));
                return true;
            }
        });
        ports.http().addHandler("/joined", () -> new Handler.Abstract() {
            @Override
            public boolean handle(Request request, Response response, Callback callback) {
                Runnable end = () -> response.write(false, bytes("z"), Callback.from(() -> response.write(true, bytes(""), callback)));
                writeJoined(response, () -> writeJoined(response, end));
                return true;
            }
        });
        ports.open();
    }

    @AfterEach
    void close() {
        ports.close();
    }

    private static void writeJoined(Response response, Runnable then) {
        ChunkJoiner.of(response).ifPresent(joiner -> joiner.joinNext(27));
        response.write(false, bytes("a"), Callback.from(() -> response.write(false, bytes("b".repeat(26)), Callback.from(then))));
    }

    private static ByteBuffer bytes(String text) {
        return ByteBuffer.wrap(text.getBytes(US_ASCII));
    }

    private Socket ask(String requests) throws IOException {
        var socket = new Socket(InetAddress.getLoopbackAddress(), ports.addresses().getFirst().getPort());
        socket.setSoTimeout(30_000);
        socket.getOutputStream().write(requests.getBytes(US_ASCII));
        return socket;
    }

    private static String readThrough(Socket socket, String end) throws IOException {
        var text = new StringBuilder();
        while (!text.toString().endsWith(end)) {
            int letter = socket.getInputStream().read();
            if (letter < 0) {
                throw new EOFException("only \"" + text + "\" came");
            }
            text.append((char) letter);
        }
        return text.toString();
    }

    @Test
    void eachChunkEndsAtOnce() throws Exception {
        String request = "GET /pieces HTTP/1.1\r\nHost: x\r\n\r\n";
        try (Socket socket = ask(request + request)) {
            for (int answer = 0; answer < 2; answer++) {
                assertTrue(readThrough(socket, "\r\n\r\n").contains("Transfer-Encoding: chunked"));
                assertEquals("3\r\none\r\n", readThrough(socket, "one\r\n"));
                next.poll(30, TimeUnit.SECONDS).run();
                assertEquals("3\r\ntwo\r\n0\r\n\r\n", readThrough(socket, "0\r\n\r\n"));
            }
        }
    }

    @Test
    void joinedWritesAreOneChunk() throws Exception {
        String request = "GET /joined HTTP/1.1\r\nHost: x\r\n\r\n";
        try (Socket socket = ask(request + request)) {
            for (int answer = 0; answer < 2; answer++) {
                assertTrue(readThrough(socket, "\r\n\r\n").startsWith("HTTP/1.1 200"));
                assertEquals(("1b\r\na" + "b".repeat(26) + "\r\n").repeat(2) + "1\r\nz\r\n0\r\n\r\n", readThrough(socket, "0\r\n\r\n"));
            }
        }
    }

    @Test
    void http10ClientGetsNoChunks() throws Exception {
        try (Socket socket = ask("GET /pieces HTTP/1.0\r\nHost: x\r\n\r\n")) {
            assertFalse(readThrough(socket, "\r\n\r\n").contains("chunked"));
            next.poll(30, TimeUnit.SECONDS).run();
            assertEquals("onetwo", new String(socket.getInputStream().readAllBytes(), US_ASCII));
        }
    }

    /** No handler serves this path, so the body stays unread. */
    @Test
    void connectionSurvivesBodySentAfterAnswer() throws Exception {
        try (Socket socket = ask("")) {
            for (int request = 0; request < 3; request++) {
                socket.getOutputStream().write("POST /nowhere HTTP/1.1\r\nHost: x\r\nContent-Length: 5\r\n\r\n".getBytes(US_ASCII));
                assertTrue(readThrough(socket, "404 page not found\n").startsWith("HTTP/1.1 404"));
                socket.getOutputStream().write("12345".getBytes(US_ASCII));
            }
        }
    }

    /** A HEAD answer has no chunks to end, and the next answer begins where it should. */
    @Test
    void headRequestGetsNoChunks() throws Exception {
        try (Socket socket = ask("HEAD /pieces HTTP/1.1\r\nHost: x\r\n\r\nGET /nowhere HTTP/1.1\r\nHost: x\r\n\r\n")) {
            assertTrue(readThrough(socket, "\r\n\r\n").startsWith("HTTP/1.1 200"));
            next.poll(30, TimeUnit.SECONDS).run();
            assertTrue(readThrough(socket, "404 page not found\n").startsWith("HTTP/1.1 404"));
        }
    }
}
