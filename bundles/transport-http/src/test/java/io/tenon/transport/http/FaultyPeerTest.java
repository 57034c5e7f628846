package io.tenon.transport.http;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.tenon.api.Reply;
import io.tenon.api.config.Compat;
import io.tenon.api.config.Flags;
import io.tenon.api.config.PeerTimeouts;
import io.tenon.spi.transport.LocalMember;
import io.tenon.spi.transport.PeerAnswer;
import io.tenon.spi.transport.PeerRequest;
import io.tenon.testkit.transport.RecordingInbox;
import io.tenon.tls.Tls;
import io.tenon.tls.TlsFlags;
import io.tenon.transport.http.client.HttpCalls;
import io.tenon.transport.http.client.PeerDialer;
import io.tenon.transport.http.client.PeerHttpConnection;
import io.tenon.transport.http.codec.StreamType;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The test is the peer: it accepts the member's connections, and answers them in part or not at all. */
class FaultyPeerTest {
    private static final int TIMEOUT_MILLIS = 30_000;
    private static final InetAddress LOOPBACK = InetAddress.ofLiteral("127.0.0.1");

    /** Returns the lines of a request up to its body. */
    private static List<String> readHead(Socket connection) throws IOException {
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
            try (PeerHttpConnection stream = dialer.connect(dialer.newSocket(network.url(1)), network.url(1))) {
                stream.readLimit(Duration.ofMillis(TIMEOUT_MILLIS));
                stream.get(StreamType.MESSAGE.path(peer.hex()), peer.streamHeaders(1));
                assertEquals(200, stream.readHead().status());
                dropBothStreams(port);
            }
        }
    }

    /** The timeout of the JDK's client ends with the head of an answer. The first call makes the connection, so that the second one has time for its head. */
    @Test
    void callOverTlsEndsIfTheBodyOfItsAnswerStalls(@TempDir Path folder) throws Exception {
        Tls tls = Tls.of(new TlsFlags(Flags.parse(Map.of("peer-auto-tls", "true")).flags(), folder).ofPeers(List.of("127.0.0.1")));
        BlockingQueue<String> results = new LinkedBlockingQueue<>();
        try (ServerSocket port = tls.serverContext().orElseThrow().getServerSocketFactory().createServerSocket(0, 0, LOOPBACK);
                HttpCalls calls = HttpCalls.of(tls, Duration.ofMillis(TIMEOUT_MILLIS))) {
            port.setSoTimeout(TIMEOUT_MILLIS);
            URI url = URI.create("https://127.0.0.1:" + port.getLocalPort());
            // A first GET would do without the JDK's client.
            PeerRequest request = PeerRequest.post("/leases", "text/plain", ByteString.EMPTY);
            calls.call(url, request, Duration.ofMillis(TIMEOUT_MILLIS), into(results));
            try (Socket connection = port.accept()) {
                answer(connection, "whole");
                assertEquals("whole", results.poll(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS));

                calls.call(url, request, Duration.ofSeconds(2), into(results));
                answer(connection, "wh");
                assertEquals("UNAVAILABLE", results.poll(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS));
                assertEquals(List.of(), readHead(connection), "the member closes the connection");
            }
        }
    }

    private static Reply<PeerAnswer> into(BlockingQueue<String> results) {
        return Reply.of(answer -> results.add(answer.body().toStringUtf8()), refusal -> results.add(refusal.code().name()));
    }

    /** Announces a body of five bytes. */
    private static void answer(Socket connection, String body) throws IOException {
        readHead(connection);
        connection.getOutputStream().write(("HTTP/1.1 200 OK\r\nContent-Length: 5\r\n\r\n" + body).getBytes(US_ASCII));
    }
}
