package io.tenon.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcd.jetcd.Client;
import io.grpc.netty.GrpcSslContexts;
import io.netty.handler.ssl.SslContextBuilder;
import io.tenon.servers.LocalAuthority;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Certificates of clients, and of single members. */
class CertificatesIT {
    @RegisterExtension
    static final TenonExtension ETCD = TenonExtension.of(Tenon.builder().clientCertificates().user("app", "secret").user("root", "secret"));

    private static SslContextBuilder trusting(Path certificates) {
        return GrpcSslContexts.forClient().trustManager(certificates.toFile());
    }

    private static TextClient client(String endpoint, SslContextBuilder tls) throws IOException {
        return new TextClient(Client.builder().endpoints(endpoint).sslContext(tls.build()).waitForReady(false).retryMaxAttempts(0));
    }

    private static TextClient client(Tenon etcd, Tenon.ClientCertificate own) throws IOException {
        return client(etcd.endpoint(), trusting(etcd.trustedCertificates()).keyManager(own.certificateFile().toFile(), own.keyFile().toFile()));
    }

    private static void assertHandshakeFails(TextClient client) {
        String message = TextClient.refusal(client::keys);
        assertTrue(message.contains("UNAVAILABLE") || message.contains("io exception") || message.contains("ssl exception"), message);
    }

    @Test
    void commonNameIsTheUserOfAClient(Tenon etcd) throws IOException {
        try (var app = client(etcd, etcd.clientCertificate("app")); var root = client(etcd, etcd.clientCertificate("root"));
                var unknown = client(etcd, etcd.clientCertificate("../nö, CN=app " + "x".repeat(300)))) {
            app.put("a");
            assertEquals(List.of("app", "root"), TextClient.await(root.jetcd.getAuthClient().userList()).getUsers());
            assertTrue(TextClient.refusal(() -> TextClient.await(app.jetcd.getAuthClient().userList())).contains("permission denied"));
            assertTrue(TextClient.refusal(unknown::keys).contains("permission denied"));
        }
    }

    @Test
    void certificateOutlastsAResetAndARestart(Tenon etcd) throws IOException {
        Tenon.ClientCertificate before = etcd.clientCertificate("app");
        etcd.reset();
        etcd.member(1).restart();
        assertEquals(before, etcd.clientCertificate("app"));
        try (var app = client(etcd, before)) {
            app.put("a");
        }
    }

    @Test
    void clientWithoutACertificateOfTheClusterIsRefused(Tenon etcd) throws IOException {
        Tenon.ClientCertificate foreign;
        try (Tenon other = Tenon.builder().clientCertificates().start()) {
            foreign = other.clientCertificate("app");
            try (var accepted = client(other, foreign); var refused = client(etcd, foreign);
                    var without = client(other.endpoint(), trusting(other.trustedCertificates()))) {
                accepted.put("a");
                assertHandshakeFails(refused);
                assertHandshakeFails(without);
            }
        }
        assertFalse(Files.exists(foreign.keyFile()));
    }

    @Test
    void secondAuthorityAndEmptyNameAreRefused(Tenon etcd) {
        assertThrows(IllegalArgumentException.class, () -> etcd.clientCertificate(""));
        TenonBuilder both = Tenon.builder().clientCertificates().memberFlags(1, "--trusted-ca-file", etcd.trustedCertificates().toString());
        assertTrue(assertThrows(TenonException.class, both::start).getMessage().contains("which has its own CA"));
    }

    @Test
    void certificateOfOneMemberIsServedOnlyByIt(@TempDir Path folder) throws IOException {
        LocalAuthority authority = LocalAuthority.in(folder);
        LocalAuthority.Issued issued = authority.issue("first", "ip:127.0.0.1");
        Files.writeString(issued.certificate(), Files.readString(issued.certificate()).strip());
        try (Tenon etcd = Tenon.builder().members(2).memberFlags(1, "--cert-file", issued.certificate().toString(), "--key-file", issued.key().toString()).start();
                var first = client(etcd.member(1).endpoint(), trusting(authority.certificate()));
                var refused = client(etcd.member(2).endpoint(), trusting(authority.certificate()));
                var second = client(etcd.member(2).endpoint(), trusting(etcd.trustedCertificates()))) {
            first.put("a");
            assertHandshakeFails(refused);
            assertEquals(List.of("a"), second.keys());
            assertTrue(assertThrows(TenonException.class, () -> etcd.clientCertificate("app")).getMessage().contains("without clientCertificates()"));
        }
    }
}
