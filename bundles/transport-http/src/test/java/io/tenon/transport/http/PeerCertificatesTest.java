package io.tenon.transport.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.servers.LocalAuthority;
import io.tenon.servers.LocalAuthority.Issued;
import io.tenon.spi.transport.PeerAddress;
import io.tenon.spi.transport.PeerRequest;
import io.tenon.testkit.TlsClient;
import io.tenon.testkit.transport.RecordingInbox;
import io.tenon.tls.Tls;
import io.tenon.tls.TlsFlags;
import io.tenon.transport.http.client.HttpCalls;
import io.tenon.transport.http.client.PeerDialer;
import io.tenon.transport.http.client.PeerHttpConnection;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Certificates of peers, with the flags that say which may connect. */
class PeerCertificatesTest {
    private static final List<String> PROTOCOLS = List.of("TLSv1.2", "TLSv1.3");

    @TempDir
    private static Path folder;
    private static LocalAuthority authority;
    private static Issued member;

    private final RecordingInbox inbox = new RecordingInbox();
    private final RecordingNodeControl control = new RecordingNodeControl();

    @BeforeAll
    static void makeCertificates() throws IOException {
        authority = LocalAuthority.in(folder);
        member = authority.issue("member", "dns:etcd_1" + HandNames.HERE, "dns:etcd_2" + HandNames.HERE, "ip:127.0.0.1");
    }

    private static Tls tls(Path trusted, Map<String, String> more) throws IOException {
        var flags = new HashMap<>(more);
        flags.put("peer-cert-file", member.certificate().toString());
        flags.put("peer-key-file", member.key().toString());
        flags.put("peer-trusted-ca-file", trusted.toString());
        return Tls.of(new TlsFlags(flags, folder).ofPeers(List.of()));
    }

    @Test
    void sessionIsNotResumedAfterItsAuthorityIsRemoved() throws IOException {
        Path trusted = folder.resolve("trusted.pem");
        Path other = LocalAuthority.in(Files.createDirectories(folder.resolve("other"))).certificate();
        for (String protocol : PROTOCOLS) {
            Files.copy(authority.certificate(), trusted, StandardCopyOption.REPLACE_EXISTING);
            TestNetwork network = new TestNetwork(List.of(1L), "https", tls(trusted, Map.of()));
            try (TestNetwork.Member _ = network.serve(1)) {
                int port = network.url(1).getPort();
                var client = new TlsClient(member);
                assertEquals("HTTP/1.1 200 OK", client.get(port, protocol, "localhost", RaftHandler.PROBING));
                assertEquals("HTTP/1.1 200 OK", client.get(port, protocol, "localhost", RaftHandler.PROBING));
                Files.copy(other, trusted, StandardCopyOption.REPLACE_EXISTING);
                assertThrows(IOException.class, () -> client.get(port, protocol, "localhost", RaftHandler.PROBING), protocol);
            }
        }
    }

    /** Also names that the certificate does not have, and those with underscores that containers have: it is for the client to verify the server. */
    @Test
    void serverAcceptsAnyServerName() throws IOException {
        TestNetwork network = new TestNetwork(List.of(1L), "https", tls(authority.certificate(), Map.of()));
        try (TestNetwork.Member _ = network.serve(1)) {
            for (String name : List.of("app_etcd_1", "other.example.com", "localhost")) {
                assertEquals("HTTP/1.1 200 OK", new TlsClient(member).get(network.url(1).getPort(), "TLSv1.3", name, RaftHandler.PROBING), name);
            }
        }
    }

    @Test
    void plainHttpToTlsPortGetsExplanation() throws IOException {
        TestNetwork network = new TestNetwork(List.of(1L), "https", tls(authority.certificate(), Map.of()));
        try (TestNetwork.Member _ = network.serve(1); Socket socket = new Socket(InetAddress.getLoopbackAddress(), network.url(1).getPort())) {
            socket.getOutputStream().write("GET /version HTTP/1.1\r\nHost: a\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            String answer = new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
            assertTrue(answer.startsWith("HTTP/1.0 400 Bad Request\r\n") && answer.contains("HTTPS"), answer);
        }
    }

    @Test
    void hostNamesMayHaveUnderscores() throws IOException {
        TestNetwork network = new TestNetwork(List.of(1L, 2L), "https", tls(authority.certificate(), Map.of()));
        FakePeerBook names = new FakePeerBook(named(network, 1), named(network, 2));
        try (TestNetwork.Member first = network.start(1, inbox, control, names); TestNetwork.Member second = network.start(2, new RecordingInbox(), control,
                names)) {
            inbox.await("streams both ways", _ -> first.transport().isConnected(2) && second.transport().isConnected(1));
        }
    }

    private static PeerAddress named(TestNetwork network, long id) {
        return new PeerAddress(id, List.of(URI.create("https://etcd_" + id + HandNames.HERE + ":" + network.url(id).getPort())));
    }

    /** The server's certificate is asked for its names, whether a stream is opened or a small request is sent. */
    @Test
    void allowedNamesApplyToServerCertificates() throws IOException {
        TestNetwork network = new TestNetwork(List.of(1L), "https", tls(authority.certificate(), Map.of()));
        try (TestNetwork.Member _ = network.serve(1)) {
            URI url = network.url(1);
            assertTrue(reaches(url, Map.of()));
            assertTrue(reaches(url, Map.of("peer-cert-allowed-cn", "else,member")));
            assertTrue(reaches(url, Map.of("peer-cert-allowed-hostname", "etcd_1" + HandNames.HERE)));
            assertFalse(reaches(url, Map.of("peer-cert-allowed-cn", "else")));
            assertFalse(reaches(url, Map.of("peer-cert-allowed-hostname", "else.example.com")));
        }
    }

    @Test
    void minimumTlsVersionAppliesToAllCalls() throws IOException {
        TestNetwork network = new TestNetwork(List.of(1L), "https", tls(authority.certificate(), Map.of("tls-max-version", "TLS1.2")));
        try (TestNetwork.Member _ = network.serve(1)) {
            assertTrue(reaches(network.url(1), Map.of()));
            assertFalse(reaches(network.url(1), Map.of("tls-min-version", "TLS1.3")));
        }
    }

    private static boolean reaches(URI url, Map<String, String> flags) throws IOException {
        Tls tls = tls(authority.certificate(), flags);
        boolean stream;
        var peerDialer = new PeerDialer(tls, TestNetwork.CONNECT_LIMIT);
        try (PeerHttpConnection _ = peerDialer.connect(peerDialer.newDialer(url), url)) {
            stream = true;
        } catch (IOException refused) {
            stream = false;
        }
        try (HttpCalls calls = HttpCalls.of(tls, TestNetwork.CONNECT_LIMIT)) {
            assertEquals(stream, PeerCallsTest.call(calls, url, PeerRequest.get(RaftHandler.PROBING)).join().status() == 200);
        }
        return stream;
    }
}
