package io.tenon.transport.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import com.google.protobuf.ByteString;
import io.tenon.api.config.Compat;
import io.tenon.spi.transport.LocalMember;
import io.tenon.spi.transport.PeerRequest;
import io.tenon.testkit.transport.RecordingInbox;
import io.tenon.tls.Protocols;
import io.tenon.tls.Tls;
import io.tenon.tls.TlsSettings;
import io.tenon.tls.TlsSettings.Access;
import io.tenon.transport.http.server.PeerPort;
import io.tenon.transport.http.server.PeerPort.HandshakeListener;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.channels.ClosedChannelException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.eclipse.jetty.io.ssl.SslHandshakeListener;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** The warnings about peers that cannot be reached, or are refused. */
class PeerWarningsTest {
    private final List<Logger> loggers = List.of((Logger) LoggerFactory.getLogger(OutageWarning.class), (Logger) LoggerFactory.getLogger(RaftHandler.class),
            (Logger) LoggerFactory.getLogger(PeerPort.class));
    private final List<String> lines = new CopyOnWriteArrayList<>();
    private final AppenderBase<ILoggingEvent> recorder = new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
            lines.add(event.getLevel() + " " + event.getFormattedMessage() + (event.getKeyValuePairs() == null ? "" : " " + event.getKeyValuePairs()));
        }
    };
    private final OutageWarning outage = new OutageWarning("1",
            new PeerTarget(2, new PeerTarget.UrlPicker(List.of(URI.create("http://b:2380"))), new PeerTraffic()));

    @BeforeEach
    void record() {
        recorder.start();
        loggers.forEach(logger -> logger.setLevel(Level.INFO));
        loggers.forEach(logger -> logger.addAppender(recorder));
    }

    @AfterEach
    void restore() {
        loggers.forEach(logger -> logger.setLevel(null));
        loggers.forEach(logger -> logger.detachAppender(recorder));
    }

    private void failFor(int rounds) {
        IntStream.range(0, rounds).forEach(_ -> outage.onRound(Optional.of("refused")));
    }

    @Test
    void shortOutagesAreNotLogged() {
        for (int restart = 0; restart < 3; restart++) {
            failFor(OutageWarning.FIRST_ROUNDS - 1);
            outage.onRound(Optional.empty());
        }
        assertEquals(List.of(), lines);
    }

    @Test
    void lastingOutageIsRepeatedAndEnded() {
        failFor(OutageWarning.FIRST_ROUNDS + OutageWarning.INTERVAL_ROUNDS);
        outage.onRound(Optional.empty());
        outage.onRound(Optional.empty());
        assertEquals(List.of("WARN peer is unreachable member=1 peer=2 for-seconds=20 [urls=\"[http://b:2380]\", reason=\"refused\"]",
                "WARN peer is unreachable member=1 peer=2 for-seconds=80 [urls=\"[http://b:2380]\", reason=\"refused\"]",
                "INFO peer is reachable again member=1 peer=2 after-seconds=80"), lines);
    }

    @Test
    void warningNamesTheAddressThatRefuses() {
        TestNetwork network = new TestNetwork(List.of(1L, 2L));
        try (TestNetwork.Member member = network.serve(1)) {
            new RecordingInbox().await("a warning", _ -> {
                member.transport().probeNow();
                return lines.toString().contains("dial tcp 127.0.0.1:" + network.url(2).getPort());
            });
        }
    }

    @Test
    void handshakeThatAStopEndsIsNoRejection(@TempDir Path folder) throws IOException {
        for (String file : List.of("ca.pem", "member.pem", "member-key.pem")) {
            try (InputStream in = PeerWarningsTest.class.getResourceAsStream("tls/" + file)) {
                Files.copy(in, folder.resolve(file));
            }
        }
        Tls tls = Tls.of(new TlsSettings(Optional.of(new TlsSettings.Files(folder.resolve("member.pem"), folder.resolve("member-key.pem"))), Optional.empty(),
                Optional.of(folder.resolve("ca.pem")), new Access(true, List.of(), List.of(), Optional.empty(), true), Optional.empty(), Protocols.DEFAULT));
        @SuppressWarnings({"deprecation", "removal"}) // The other constructor is private to Jetty.
        var event = new SslHandshakeListener.Event(tls.clientContext().createSSLEngine());
        new HandshakeListener(tls.admission().orElseThrow(), () -> true).handshakeFailed(event, new ClosedChannelException());
        assertEquals(List.of(), lines);
        new HandshakeListener(tls.admission().orElseThrow(), () -> false).handshakeFailed(event, new ClosedChannelException());
        assertTrue(lines.getFirst().startsWith("WARN rejected connection on peer endpoint"), lines::toString);
    }

    @Test
    void requestsOfAnotherClusterAreLoggedOnce() {
        TestNetwork network = new TestNetwork(List.of(1L));
        var stranger = new Identity(new LocalMember(0xb, 0xc), Compat.V3_5, "");
        try (TestNetwork.Member member = network.serve(1)) {
            for (int request = 0; request < 3; request++) {
                assertEquals(412, PeerCallsTest.call(member.calls(), network.url(1),
                        new PeerRequest("POST", Pipeline.PATH, "", stranger.requestHeaders(), ByteString.EMPTY)).join().status());
            }
        }
        assertEquals(1, lines.size(), lines::toString);
        assertTrue(lines.getFirst().matches("WARN .*cluster ID mismatch .*remote-member=b remote-cluster=c remote-addr=127.0.0.1.*"), lines::toString);
    }
}
