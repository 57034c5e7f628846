package io.tenon.transport.http;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.api.config.Compat;
import io.tenon.http.PeerTimeouts;
import io.tenon.spi.transport.LocalMember;
import io.tenon.testkit.transport.RecordingInbox;
import io.tenon.tls.Tls;
import io.tenon.transport.http.client.PeerDialer;
import io.tenon.transport.http.client.PeerHttpConnection;
import io.tenon.transport.http.codec.StreamType;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** The test is the peer: it accepts the member's connections, and answers them in part or not at all. */
class FaultyPeerTest {
    static final int TIMEOUT_MILLIS = 30_000;
    static final InetAddress LOOPBACK = InetAddress.ofLiteral("127.0.0.1");

    /** Returns the lines of a request up to its body. */
    static List<String> readHead(Socket connection) throws IOException {
        connection.setSoTimeout(TIMEOUT_MILLIS);
        var lines = new BufferedReader(new InputStreamReader(connection.getInputStream(), US_ASCII));
        List<String> head = new ArrayList<>();
        for (String line = lines.readLine(); line != null && !line.isEmpty(); line = lines.readLine()) {
            head.add(line);
        }
        return head;
    }

    /** Closes connections until one request for each stream has come. */
    private static void dropBothStreams(ServerSocket port) throws IOException {
        long endNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(TIMEOUT_MILLIS);
        for (int streams = 0; streams < StreamType.values().length; ) {
            assertTrue(System.nanoTime() - endNanos < 0, "the member only probes, and asks for no stream");
            try (Socket connection = port.accept()) {
                streams += readHead(connection).toString().contains("GET /raft/stream/") ? 1 : 0;
            }
        }
    }

    @Test
    void streamsReconnectAsSoonAsThePeerIsBack() throws IOException {
        TestNetwork network = new TestNetwork(List.of(1L, 2L));
        var dialer = new PeerDialer(Tls.none(), TestNetwork.CONNECT_LIMIT, PeerTimeouts.of(Map.of()), Duration.ofDays(1));
        RecordingInbox inbox = new RecordingInbox();
        try (ServerSocket port = new ServerSocket(network.url(2).getPort(), 0, LOOPBACK); TestNetwork.Member member = network.start(1, inbox, dialer)) {
            port.setSoTimeout(TIMEOUT_MILLIS);
            dropBothStreams(port);
            inbox.await("the port is open", _ -> !member.transport().addresses().isEmpty() && member.transport().reaches(2));
            var peer = new Identity(new LocalMember(2, TestNetwork.CLUSTER), Compat.V3_5, network.url(2).toString());
            try (PeerHttpConnection stream = dialer.connect(dialer.newDialer(network.url(1)), network.url(1))) {
                stream.readLimit(Duration.ofMillis(TIMEOUT_MILLIS));
                stream.get(StreamType.MESSAGE.path(peer.hex()), peer.streamHeaders(1));
                assertEquals(200, stream.readHead().status());
                dropBothStreams(port);
            }
        }
    }
}
