package io.tenon.transport.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.api.consensus.Message;
import io.tenon.api.consensus.MessageType;
import io.tenon.spi.transport.PeerAnswer;
import io.tenon.spi.transport.PeerRequest;
import io.tenon.testkit.transport.RecordingInbox;
import io.tenon.tls.Protocols;
import io.tenon.tls.Tls;
import io.tenon.tls.TlsSettings;
import io.tenon.tls.TlsSettings.Access;
import io.tenon.tls.TlsSettings.SelfMade;
import io.tenon.transport.http.client.HttpCalls;
import io.tenon.transport.http.client.PeerDialer;
import io.tenon.transport.http.client.PeerHttpConnection;
import io.tenon.transport.http.server.PeerPort.HandshakeListener;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Members over TLS. The certificates in the resources hold for a hundred years. */
class PeerTlsTest {
    private static final Duration LIMIT = Duration.ofSeconds(30);
    private static final List<String> FILES = List.of("ca.pem", "member.pem", "elsewhere.pem", "rsa.pem", "member-key.pem", "elsewhere-key.pem",
            "rsa-key.pem", "rsa-pkcs8-key.pem", "member-pkcs8-key.pem", "revoked.pem");
    private static final Access MUTUAL = new Access(true, List.of(), List.of(), Optional.empty(), true);

    @TempDir
    private Path folder;

    @BeforeEach
    void copyFiles() throws IOException {
        for (String file : FILES) {
            try (InputStream in = PeerTlsTest.class.getResourceAsStream("tls/" + file)) {
                Files.copy(in, folder.resolve(file));
            }
        }
    }

    private Optional<TlsSettings.Files> files(String name, String key) {
        return Optional.of(new TlsSettings.Files(folder.resolve(name + ".pem"), folder.resolve(key + "-key.pem")));
    }

    private TlsSettings settings(String name, Access access) {
        return new TlsSettings(files(name, name), Optional.empty(), Optional.of(folder.resolve("ca.pem")), access, Optional.empty(), Protocols.DEFAULT);
    }

    private static void assertMessagesPass(Tls tls) throws IOException {
        TestNetwork network = new TestNetwork(List.of(1L, 2L), "https", tls);
        RecordingInbox inbox = new RecordingInbox();
        RecordingNodeControl control = new RecordingNodeControl();
        try (TestNetwork.Member first = network.start(1, new RecordingInbox(), control); TestNetwork.Member second = network.start(2, inbox, control)) {
            inbox.await("streams over TLS", _ -> first.transport().isConnected(2) && second.transport().isConnected(1));
            first.transport().send(List.of(Message.of(MessageType.HEARTBEAT, 2, 1, 7)));
            inbox.await("a message over TLS", one -> one.messages().equals(List.of(Message.of(MessageType.HEARTBEAT, 2, 1, 7))));
            assertEquals(List.of(), control.told());
        }
    }

    @Test
    void membersConnectWithMutualTls() throws IOException {
        assertMessagesPass(Tls.of(settings("member", MUTUAL)));
        assertMessagesPass(Tls.of(settings("rsa", new Access(true, List.of("rsa.example"), List.of(), Optional.empty(), true))));
        assertMessagesPass(Tls.of(settings("rsa", new Access(true, List.of(), List.of("host.example"), Optional.empty(), true))));
        assertMessagesPass(Tls.of(settings("member", new Access(true, List.of(), List.of(), revoked(), true))));
    }

    private Optional<Path> revoked() {
        return Optional.of(folder.resolve("revoked.pem"));
    }

    @Test
    void selfSignedCertificateIsReused() throws IOException {
        Path made = folder.resolve("fixtures").resolve("peer");
        TlsSettings automatic = new TlsSettings(Optional.empty(), Optional.empty(), Optional.empty(),
                new Access(false, List.of(), List.of(), Optional.empty(), true), Optional.of(new SelfMade(made, List.of("127.0.0.1", "localhost"), 1)),
                Protocols.DEFAULT);
        assertMessagesPass(Tls.of(automatic));
        assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(made.resolve("key.pem"))));
        String certificate = Files.readString(made.resolve("cert.pem"));
        assertMessagesPass(Tls.of(automatic));
        assertEquals(certificate, Files.readString(made.resolve("cert.pem")));
    }

    /** The status of a member's answer over a connection with these certificates. */
    private static int status(Tls server, Tls client) throws IOException {
        TestNetwork network = new TestNetwork(List.of(1L), "https", server);
        try (TestNetwork.Member _ = network.serve(1)) {
            PeerDialer peerDialer = new PeerDialer(client, LIMIT);
            try (PeerHttpConnection connection = peerDialer.connect(peerDialer.newDialer(network.url(1)), network.url(1))) {
                connection.readLimit(LIMIT);
                connection.get(RaftHandler.PROBING, new LinkedHashMap<>());
                return connection.readHead().status();
            }
        }
    }

    private void assertRefused(Access access, TlsSettings client) throws IOException {
        Tls server = Tls.of(settings("member", access));
        assertEquals(200, status(Tls.of(settings("member", MUTUAL)), Tls.of(settings("member", MUTUAL))));
        Tls from = Tls.of(client);
        assertThrows(IOException.class, () -> status(server, from));
    }

    @Test
    void clientWithoutPermissionIsRefused() throws IOException {
        TlsSettings bare = new TlsSettings(Optional.empty(), Optional.empty(), Optional.of(folder.resolve("ca.pem")), MUTUAL, Optional.empty(),
                Protocols.DEFAULT);
        assertRefused(MUTUAL, bare);
        assertRefused(MUTUAL, settings("elsewhere", MUTUAL));
        assertRefused(new Access(true, List.of("somebody"), List.of(), Optional.empty(), true), settings("member", MUTUAL));
        assertRefused(new Access(true, List.of(), List.of("host.example"), Optional.empty(), true), settings("member", MUTUAL));
        assertRefused(new Access(true, List.of(), List.of(), revoked(), true), settings("rsa", MUTUAL));
    }

    /** The answer of a member that wants certificates for one host to a client with a trusted certificate for another name. */
    private int statusFor(String name) throws IOException {
        Path made = folder.resolve("for" + name);
        Tls client = Tls.of(new TlsSettings(Optional.empty(), Optional.empty(), Optional.empty(), MUTUAL,
                Optional.of(new SelfMade(made, List.of(name), 1)), Protocols.DEFAULT));
        Access onlyOne = new Access(true, List.of(), List.of("etcd.example.com"), Optional.empty(), false);
        return status(Tls.of(new TlsSettings(files("member", "member"), Optional.empty(), Optional.of(made.resolve("cert.pem")), onlyOne,
                Optional.empty(), Protocols.DEFAULT)), client);
    }

    @Test
    void certificateForOtherHostIsRefused() throws IOException {
        assertEquals(200, statusFor("etcd.example.com"));
        for (String name : List.of("other.example.com", ".example.com", "a..example.com", "a".repeat(64) + ".example.com")) {
            assertThrows(IOException.class, () -> statusFor(name), name);
        }
    }

    /** Without any flag, a member trusts the system's authorities, and this certificate is from none of them. */
    @Test
    void systemAuthoritiesAreTrustedByDefault() throws IOException {
        Tls server = Tls.of(settings("member", new Access(false, List.of(), List.of(), Optional.empty(), true)));
        TlsSettings bare = new TlsSettings(Optional.empty(), Optional.empty(), Optional.of(folder.resolve("ca.pem")), MUTUAL, Optional.empty(),
                Protocols.DEFAULT);
        assertEquals(200, status(server, Tls.of(bare)));
        SSLException refused = assertThrows(SSLException.class, () -> status(server, Tls.none()));
        assertTrue(refused.getMessage().contains("signed by unknown authority \"CN=ca\""), refused.getMessage());
    }

    /** A new JVM on a busy machine needs seconds for its first handshake, and may fail its first attempt. The peer stays connected after its answer. */
    @Test
    void callWaitsForSlowHandshake() throws Exception {
        Tls tls = Tls.of(settings("member", MUTUAL));
        Duration dialTimeout = Duration.ofMillis(200);
        try (HttpCalls calls = HttpCalls.of(tls, dialTimeout);
                ServerSocket peer = tls.serverContext().orElseThrow().getServerSocketFactory().createServerSocket(0, 8, InetAddress.getLoopbackAddress())) {
            URI url = URI.create("https://127.0.0.1:" + peer.getLocalPort());
            CompletableFuture<PeerAnswer> failed = PeerCallsTest.call(calls, url, PeerRequest.get("/members"));
            peer.accept().close();
            assertEquals(0, failed.get().status());
            assertWaitsForHandshake(PeerCallsTest.call(calls, url, PeerRequest.get("/members")), peer, dialTimeout);

            // The peer has restarted, and is slow again.
            assertWaitsForHandshake(PeerCallsTest.call(calls, url, PeerRequest.get("/members")), peer, dialTimeout);
        }
    }

    private static void assertWaitsForHandshake(CompletableFuture<PeerAnswer> answer, ServerSocket peer, Duration dialTimeout) throws Exception {
        assertThrows(TimeoutException.class, () -> answer.get(dialTimeout.multipliedBy(5).toMillis(), TimeUnit.MILLISECONDS));
        try (Socket connection = peer.accept()) {
            connection.getOutputStream().write("HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\n[]".getBytes(StandardCharsets.US_ASCII));
            assertEquals("[]", answer.get().body().toStringUtf8());
        }
    }

    /** A handshake without details cannot be checked. */
    @Test
    void failedCheckRefusesTheConnection() throws IOException {
        HandshakeListener handshakeListener = new HandshakeListener(Tls.of(settings("member", MUTUAL)).admission().orElseThrow(), () -> false);
        assertThrows(SSLException.class, () -> handshakeListener.handshakeSucceeded(null));
    }

    @Test
    void addressVerificationCanBeDisabled() throws IOException {
        Access anywhere = new Access(true, List.of(), List.of(), Optional.empty(), false);
        assertEquals(200, status(Tls.of(settings("member", anywhere)), Tls.of(settings("elsewhere", MUTUAL))));
    }

    @Test
    void replacedCertificateIsUsed() throws IOException {
        Tls tls = Tls.of(settings("member", MUTUAL));
        TestNetwork network = new TestNetwork(List.of(1L), "https", tls);
        try (TestNetwork.Member _ = network.serve(1)) {
            String before = shown(tls, network.url(1));
            assertTrue(before.contains("member.example"), before);
            Files.copy(folder.resolve("rsa.pem"), folder.resolve("member.pem"), StandardCopyOption.REPLACE_EXISTING);
            assertEquals(before, shown(tls, network.url(1)), "a certificate without its key");
            Files.copy(folder.resolve("rsa-pkcs8-key.pem"), folder.resolve("member-key.pem"), StandardCopyOption.REPLACE_EXISTING);
            String after = shown(tls, network.url(1));
            assertNotEquals(before, after);
            assertTrue(after.contains("rsa.example"), after);
        }
    }

    private static String shown(Tls tls, URI url) throws IOException {
        try (Socket socket = tls.wrap(new Socket(InetAddress.getLoopbackAddress(), url.getPort()), "127.0.0.1", url.getPort())) {
            return ((SSLSocket) socket).getSession().getPeerPrincipal().getName();
        }
    }

    @Test
    void everyPrivateKeyFormatIsRead() throws IOException {
        for (List<String> pair : List.of(List.of("member", "member"), List.of("member", "member-pkcs8"), List.of("rsa", "rsa"),
                List.of("rsa", "rsa-pkcs8"), List.of("elsewhere", "elsewhere"))) {
            Tls read = Tls.of(new TlsSettings(files(pair.get(0), pair.get(1)), Optional.empty(), Optional.empty(), MUTUAL, Optional.empty(),
                    Protocols.DEFAULT));
            assertTrue(read.serverContext().isPresent(), pair.toString());
        }
    }

    @Test
    void unusableSettingsGiveEtcdErrorTexts() {
        assertEquals("open " + folder.resolve("nope.pem") + ": no such file or directory",
                assertThrows(IOException.class, () -> Tls.of(settings("nope", MUTUAL))).getMessage());
        TlsSettings mixed = new TlsSettings(files("member", "rsa"), Optional.empty(), Optional.empty(), MUTUAL, Optional.empty(), Protocols.DEFAULT);
        assertEquals("tls: private key does not match public key", assertThrows(IOException.class, () -> Tls.of(mixed)).getMessage());
        TlsSettings both = settings("member", new Access(true, List.of("a"), List.of("b"), Optional.empty(), true));
        assertEquals("AllowedCNs and AllowedHostnames are mutually exclusive (cns=[\"a\"], hostnames=[\"b\"])",
                assertThrows(IOException.class, () -> Tls.of(both)).getMessage());
    }

    @Test
    void httpsWithoutCertificateStopsTheNode() throws IOException {
        TestNetwork network = new TestNetwork(List.of(1L), "https", Tls.none());
        RecordingNodeControl control = new RecordingNodeControl();
        RecordingInbox inbox = new RecordingInbox();
        try (TestNetwork.Member member = network.start(1, inbox, control)) {
            inbox.await("the node is stopped", _ -> !control.told().isEmpty());
            assertEquals(List.of("fail: cannot listen on TLS for 127.0.0.1:" + network.url(1).getPort()
                    + ": KeyFile and CertFile are not presented"), control.told());
            assertTrue(member.transport().addresses().isEmpty());
        }
    }
}
