package io.tenon.blackbox;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.tenon.servers.FreePorts;
import io.tenon.servers.LocalAuthority.Issued;
import io.tenon.servers.LocalAuthority;
import io.tenon.testkit.TlsClient;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** TLS between members, and what the log says about connections that fail. */
class PeerTlsIT {
    @TempDir
    private Path folder;

    /** The members listen on every interface, so their certificates are for none of the names by which they call each other. */
    @Test
    void autoTlsServesMembersAndClients() {
        InitialCluster cluster = InitialCluster.of("m0", "m1");
        String secure = "https://127.0.0.1:" + FreePorts.next();
        List<TenonServer> members = new ArrayList<>();
        try {
            members.add(launchWithPeerAutoTls(cluster, "m0"));
            members.add(launchWithPeerAutoTls(cluster, "m1", "--auto-tls", "--listen-client-urls=" + secure, "--advertise-client-urls=" + secure));
            members.forEach(TenonServer::awaitReady);
            assertEquals("OK", new Etcdctl(members.getFirst().endpoint()).run("put", "a", "1").ok());
            var trusting = new Etcdctl(secure, "--cacert=" + members.getLast().dataDirectory().resolve("fixtures/client/cert.pem"));
            assertEquals("a\n1", trusting.run("get", "a").ok());
            assertEquals("OK", trusting.run("put", "b", "1").ok());
            assertFalse(members.getFirst().log().contains("cipher suite"), members.getFirst().log());
        } finally {
            members.forEach(TenonServer::close);
        }
    }

    private TenonServer launchWithPeerAutoTls(InitialCluster cluster, String name, String... more) {
        String[] flags = cluster.flags(name, "--peer-auto-tls", "--listen-peer-urls=" + cluster.urls().get(name).replace("127.0.0.1", "0.0.0.0"));
        return TenonServer.launch(folder.resolve(name + ".etcd"),
                Stream.concat(Stream.of(flags).map(flag -> flag.replace("http:", "https:")), Stream.of(more)).toArray(String[]::new));
    }

    @Test
    void failedHandshakeIsLoggedWithCause() throws IOException {
        LocalAuthority authority = LocalAuthority.in(Files.createDirectories(folder.resolve("ca")));
        Issued own = authority.issue("server", "ip:127.0.0.1");
        Issued stranger = LocalAuthority.in(Files.createDirectories(folder.resolve("other"))).issue("stranger");
        Issued late = authority.issueExpired("late");
        int clients = FreePorts.next();
        int peers = FreePorts.next();
        InitialCluster cluster = new InitialCluster(Map.of("default", "https://127.0.0.1:" + peers));
        try (TenonServer node = TenonServer.start(folder.resolve("data"), cluster.flags("default",
                "--listen-client-urls=https://127.0.0.1:" + clients, "--advertise-client-urls=https://127.0.0.1:" + clients,
                "--cert-file=" + own.certificate(), "--key-file=" + own.key(), "--trusted-ca-file=" + authority.certificate(), "--client-cert-auth",
                "--peer-cert-file=" + own.certificate(), "--peer-key-file=" + own.key(), "--peer-trusted-ca-file=" + authority.certificate()))) {
            node.awaitPrinted("clients and members share the certificate authority \\\"CN=Test CA\\\"");
            for (String endpoint : List.of("client", "peer")) {
                int port = endpoint.equals("client") ? clients : peers;
                refuse(new TlsClient(late), port);
                node.awaitPrinted(rejected(endpoint, "certificate \\\"CN=late\\\" expired on "));
                refuse(new TlsClient(stranger), port);
                node.awaitPrinted(rejected(endpoint, "certificate \\\"CN=stranger\\\" is signed by unknown authority \\\"CN=Test CA\\\""));
                refuse(TlsClient.withoutCertificate(), port);
                node.awaitPrinted(rejected(endpoint, "client sent no certificate"));
                try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
                    socket.getOutputStream().write("GET /version HTTP/1.1\r\nHost: a\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
                    node.awaitPrinted(rejected(endpoint, "plain HTTP on a TLS port"));
                }
            }
            assertFalse(node.log().contains("Unexpected exception") || node.log().contains("\"null\""), node.log());
        }
    }

    private static void refuse(TlsClient client, int port) {
        assertThrows(IOException.class, () -> client.get(port, "TLSv1.3", "localhost", "/version"));
    }

    private static String rejected(String endpoint, String reason) {
        return "rejected connection on " + endpoint + " endpoint\",\"error\":\"" + reason;
    }
}
