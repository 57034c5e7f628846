package io.tenon.transport.http;

import static io.tenon.transport.http.FaultyPeerTest.LOOPBACK;
import static io.tenon.transport.http.FaultyPeerTest.TIMEOUT_MILLIS;
import static io.tenon.transport.http.FaultyPeerTest.readHead;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import io.tenon.api.Reply;
import io.tenon.api.config.Flags;
import io.tenon.spi.transport.PeerAnswer;
import io.tenon.spi.transport.PeerRequest;
import io.tenon.tls.Tls;
import io.tenon.tls.TlsFlags;
import io.tenon.transport.http.client.HttpCalls;
import java.io.IOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The test is the peer, and has to begin its answer before the timeout of the call expires in real time. */
class StalledAnswerIT {

    /** The first call loads the code of TLS, so that the second one has time for its head. */
    @Test
    void callOverTlsEndsIfTheBodyOfItsAnswerStalls(@TempDir Path folder) throws Exception {
        Tls tls = Tls.of(new TlsFlags(Flags.parse(Map.of("peer-auto-tls", "true")).flags(), folder).ofPeers(List.of("127.0.0.1")));
        BlockingQueue<String> results = new LinkedBlockingQueue<>();
        try (ServerSocket port = tls.serverContext().orElseThrow().getServerSocketFactory().createServerSocket(0, 0, LOOPBACK);
                HttpCalls calls = HttpCalls.of(tls, Duration.ofMillis(TIMEOUT_MILLIS))) {
            port.setSoTimeout(TIMEOUT_MILLIS);
            URI url = URI.create("https://127.0.0.1:" + port.getLocalPort());
            PeerRequest request = PeerRequest.post("/leases", "text/plain", ByteString.EMPTY);
            calls.call(url, request, Duration.ofMillis(TIMEOUT_MILLIS), into(results));
            try (Socket connection = port.accept()) {
                answer(connection, "whole");
                assertEquals("whole", results.poll(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS));
            }
            calls.call(url, request, Duration.ofSeconds(3), into(results));
            try (Socket connection = port.accept()) {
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
