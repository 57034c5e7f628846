package io.tenon.transport.http;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.api.request.RequestMemory;
import io.tenon.servers.FreePorts;
import io.tenon.tls.Tls;
import io.tenon.transport.http.server.PeerPort;
import io.tenon.transport.http.server.SocketChoice;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The limit of connections to the peer port. */
@Timeout(120)
class PeerConnectionsTest {
    private static final int MAX_CONNECTIONS = 16;

    private final int port = FreePorts.next();
    private final List<Socket> sockets = new ArrayList<>();
    private final CompletableFuture<Response> stream = new CompletableFuture<>();
    /** Answers {@code /stream} without an end. */
    private final Handler handler = new Handler.Abstract() {
        @Override
        public boolean handle(Request request, Response response, Callback callback) {
            if (Request.getPathInContext(request).equals("/stream")) {
                response.write(false, ByteBuffer.allocate(0), Callback.from(() -> stream.complete(response)));
            } else {
                callback.succeeded();
            }
            return true;
        }
    };

    /** Dials again while the port closes the connection, as a peer does. */
    private Socket ask(String path) throws IOException {
        while (true) {
            var socket = new Socket(FaultyPeerTest.LOOPBACK, port);
            if (isAnswered(socket, path)) {
                return socket;
            }
            socket.close();
        }
    }

    private static boolean isAnswered(Socket socket, String path) throws IOException {
        socket.getOutputStream().write(("GET " + path + " HTTP/1.1\r\nHost: localhost\r\n\r\n").getBytes(US_ASCII));
        return !isClosed(socket) && FaultyPeerTest.readHead(socket).toString().contains(" 200 ");
    }

    private PeerPort open(Duration firstRequestTimeout) throws PeerPort.PeerPortException {
        var urls = new PeerPort.ListenUrls(List.of(URI.create("http://127.0.0.1:" + port)), new SocketChoice(false), MAX_CONNECTIONS, firstRequestTimeout);
        return PeerPort.open(urls, handler, Tls.none(), new RequestMemory(1 << 20, RequestMemory.STALL_TIME, System::nanoTime));
    }

    @AfterEach
    void closeSockets() throws IOException {
        for (Socket socket : sockets) {
            socket.close();
        }
    }

    /** Reads one byte. */
    private static boolean isClosed(Socket socket) throws IOException {
        socket.setSoTimeout(FaultyPeerTest.TIMEOUT_MILLIS);
        try {
            return socket.getInputStream().read() < 0;
        } catch (SocketException reset) {
            return true;
        }
    }

    @Test
    void leakedConnectionsMakeWayAndAStreamStays() throws Exception {
        try (var _ = open(Duration.ZERO); Socket peer = ask("/stream")) {
            for (int at = 0; at < 3 * MAX_CONNECTIONS; at++) {
                sockets.add(at % 2 == 0 ? ask("/") : new Socket(FaultyPeerTest.LOOPBACK, port));
            }
            ask("/").close();
            for (Socket old : sockets.subList(0, MAX_CONNECTIONS)) {
                assertTrue(isClosed(old));
            }
            stream.get().write(false, ByteBuffer.allocate(1), Callback.NOOP);
            assertFalse(isClosed(peer));
        }
    }

    /** After a change of the leader, a follower forwards many renewals of leases at once, and each has a handshake before its request. */
    @Test
    void burstDoesNotCloseItsOwnNewConnections() throws Exception {
        try (var _ = open(Duration.ofHours(1))) {
            for (int at = 0; at < MAX_CONNECTIONS; at++) {
                sockets.add(new Socket(FaultyPeerTest.LOOPBACK, port));
            }
            for (Socket socket : sockets.reversed()) {
                assertTrue(isAnswered(socket, "/"));
            }
            // Once they are answered, they make way at once.
            ask("/stream").close();
        }
    }
}
