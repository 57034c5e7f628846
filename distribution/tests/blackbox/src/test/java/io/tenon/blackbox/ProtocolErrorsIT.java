package io.tenon.blackbox;

import static io.tenon.blackbox.Http2Frames.CONTINUATION;
import static io.tenon.blackbox.Http2Frames.DATA;
import static io.tenon.blackbox.Http2Frames.END_HEADERS;
import static io.tenon.blackbox.Http2Frames.HEADERS;
import static io.tenon.blackbox.Http2Frames.PING;
import static io.tenon.blackbox.Http2Frames.PREFACE;
import static io.tenon.blackbox.Http2Frames.RST_STREAM;
import static io.tenon.blackbox.Http2Frames.SETTINGS;
import static io.tenon.blackbox.Http2Frames.concat;
import static io.tenon.blackbox.Http2Frames.frame;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.IntFunction;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Clients that violate the protocol, on a port that continues to serve others. */
class ProtocolErrorsIT {
    /** The server closes a silent connection after ten seconds; a busy machine may be late. */
    private static final int CLOSED_WITHIN_MILLIS = 60_000;

    @RegisterExtension
    private static final SharedServer SHARED = new SharedServer();
    private static final EtcdClient CLIENT = SHARED.client();

    @AfterEach
    void stillServes() throws Exception {
        CLIENT.assertServed();
    }

    @Test
    void unknownProtocolIsClosed() throws Exception {
        Random random = new Random(7);
        for (int length : new int[] {1, 3, 24, 100, 70_000}) {
            byte[] garbage = new byte[length];
            random.nextBytes(garbage);
            garbage[0] = (byte) 0x80;
            assertEquals("", talk(garbage), length + " bytes");
        }
        byte[] tls = {0x16, 3, 1, 0, 5, 1, 0, 0, 1, 0};
        assertEquals("", talk(tls));
    }

    @Test
    void unknownPathsAreRefused() throws Exception {
        assertStatus(404, talk("GET /nothing/here HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n"));
        assertStatus(404, talk("POST /v3/nothing HTTP/1.1\r\nHost: localhost\r\nContent-Length: 2\r\nConnection: close\r\n\r\n{}"));
        assertStatus(404, talk("GET /../../etc/passwd%00 HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n"), 400);
        assertStatus(400, talk("GARBAGE\r\n\r\n"));
        assertStatus(400, talk("GET / HTTP/1.1\r\n\r\n"));
        assertStatus(431, talk("GET /health HTTP/1.1\r\nHost: localhost\r\nX: " + "x".repeat(200_000) + "\r\n\r\n"));
        assertStatus(404, talk("GET /" + "x".repeat(30_000) + " HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n"), 414);
    }

    @Test
    void missingRequestBodyTimesOut() throws Exception {
        try (Socket socket = open()) {
            socket.getOutputStream().write("POST /v3/kv/put HTTP/1.1\r\nHost: localhost\r\nContent-Length: 99999999999\r\n\r\n{".getBytes(ISO_8859_1));
            CLIENT.assertServed();
        }
        try (Socket socket = open()) {
            socket.getOutputStream()
                    .write("POST /health HTTP/1.1\r\nHost: localhost\r\nTransfer-Encoding: chunked\r\n\r\nffffffffffff\r\n".getBytes(ISO_8859_1));
            CLIENT.assertServed();
        }
    }

    /** Connections with an incomplete preface wait for the same timeout, so they are checked meanwhile. */
    @Test
    void idleAndIncompleteConnectionsAreClosed() throws Exception {
        List<Socket> silent = new ArrayList<>();
        try {
            for (int number = 0; number < 500; number++) {
                silent.add(open());
            }
            CLIENT.assertServed();
            incompleteHttp2PrefaceAndHeader();
            for (Socket socket : silent) {
                assertEquals(-1, readOrReset(socket.getInputStream()), "a silent connection is closed by the server");
            }
        } finally {
            closeAll(silent);
        }
    }

    private static void incompleteHttp2PrefaceAndHeader() throws Exception {
        List<Socket> sockets = new ArrayList<>();
        try {
            for (int length = 1; length < PREFACE.length; length++) {
                Socket socket = open();
                socket.getOutputStream().write(PREFACE, 0, length);
                sockets.add(socket);
            }
            Socket withoutSettings = open();
            withoutSettings.getOutputStream().write(PREFACE);
            sockets.add(withoutSettings);
            Socket slow = open();
            for (byte letter : "GET /health HT".getBytes(ISO_8859_1)) {
                slow.getOutputStream().write(letter);
                CLIENT.assertServed();
            }
            slow.getOutputStream().write("TP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n".getBytes(ISO_8859_1));
            assertStatus(200, all(slow.getInputStream()));
            slow.close();
            for (Socket socket : sockets) {
                all(socket.getInputStream());
            }
        } finally {
            closeAll(sockets);
        }
    }

    @Test
    void invalidHttp2Frames() throws Exception {
        Random random = new Random(11);
        for (int round = 0; round < 50; round++) {
            byte[] frames = new byte[2000];
            random.nextBytes(frames);
            try (Socket socket = open()) {
                socket.getOutputStream().write(concat(PREFACE, frame(SETTINGS, 0, 0, new byte[0]), frames));
                socket.shutdownOutput();
                all(socket.getInputStream());
            } catch (SocketException closedAlready) {
                assertTrue(SHARED.server().isAlive());
            }
        }
    }

    @Test
    void http2FrameFloods() throws Exception {
        flood(stream -> concat(frame(HEADERS, END_HEADERS, stream, watchHeaders()), frame(RST_STREAM, 0, stream, new byte[] {0, 0, 0, 8})));
        flood(stream -> frame(PING, 0, 0, new byte[8]));
        flood(stream -> frame(SETTINGS, 0, 0, new byte[0]));
        flood(stream -> stream == 1 ? frame(HEADERS, 0, 1, watchHeaders()) : frame(CONTINUATION, 0, 1, new byte[] {0, 1, 'x', 1, 'y'}));
        flood(stream -> stream == 1 ? frame(HEADERS, END_HEADERS, 1, watchHeaders()) : frame(DATA, 0, 1, new byte[0]));
        flood(stream -> stream == 1 ? frame(HEADERS, END_HEADERS, 1, watchHeaders()) : frame(DATA, 0, 1, new byte[] {0, 0, 0, 0, 0}));
    }

    /** Sends a hundred thousand frames without reading an answer, or until the server closes the connection. */
    private static void flood(IntFunction<byte[]> framesOfStream) throws Exception {
        try (Socket socket = open()) {
            socket.setSoTimeout(2000);
            var out = socket.getOutputStream();
            out.write(concat(PREFACE, frame(SETTINGS, 0, 0, new byte[0])));
            Thread sender = Thread.ofVirtual().start(() -> {
                try {
                    for (int batch = 0; batch < 100; batch++) {
                        ByteArrayOutputStream frames = new ByteArrayOutputStream();
                        for (int number = 0; number < 1000; number++) {
                            frames.writeBytes(framesOfStream.apply(2 * (batch * 1000 + number) + 1));
                        }
                        out.write(frames.toByteArray());
                    }
                } catch (IOException closed) {
                    // The server has closed the connection.
                }
            });
            sender.join(2000);
            CLIENT.assertServed();
        }
    }

    private static byte[] watchHeaders() {
        return Http2Frames.callHeaders("etcdserverpb.Watch/Watch", "identity");
    }

    private static Socket open() throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), SHARED.server().port());
        socket.setSoTimeout(CLOSED_WITHIN_MILLIS);
        return socket;
    }

    private static String talk(String request) throws IOException {
        return talk(request.getBytes(ISO_8859_1));
    }

    /** Sends the request and returns everything that arrives until the server closes. */
    private static String talk(byte[] request) throws IOException {
        try (Socket socket = open()) {
            try {
                socket.getOutputStream().write(request);
            } catch (SocketException closedAlready) {
                return all(socket.getInputStream());
            }
            return all(socket.getInputStream());
        }
    }

    private static String all(InputStream in) throws IOException {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        for (int next = readOrReset(in); next >= 0; next = readOrReset(in)) {
            all.write(next);
        }
        return all.toString(ISO_8859_1);
    }

    /** A reset counts as the end: the server closed with unread bytes. */
    private static int readOrReset(InputStream in) throws IOException {
        try {
            return in.read();
        } catch (SocketException reset) {
            return -1;
        }
    }

    private static void assertStatus(int status, String answer, int... others) {
        boolean other = java.util.Arrays.stream(others).anyMatch(one -> answer.startsWith("HTTP/1.1 " + one));
        assertTrue(other || answer.startsWith("HTTP/1.1 " + status + " "), () -> "expected " + status + ": " + answer);
    }

    private static void closeAll(List<Socket> sockets) throws IOException {
        for (Socket socket : sockets) {
            socket.close();
        }
    }
}
