package io.tenon.listener;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.tenon.listener.http.HttpSettings;
import io.tenon.listener.port.ClientTls;
import io.tenon.listener.port.ListenAddress.Encryption;
import io.tenon.listener.port.ListenAddress.Services;
import io.tenon.listener.port.ListenAddress;
import io.tenon.servers.LocalAuthority;
import io.tenon.testkit.TlsClient;
import io.tenon.tls.Tls;
import io.tenon.tls.TlsFlags;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Clients over TLS, on ports that are configured by flags. */
class ClientTlsTest {

    @TempDir
    private static Path folder;
    private static LocalAuthority authority;
    private static LocalAuthority.Issued server;
    private static LocalAuthority.Issued alice;

    private Duration negotiation = TestSettings.NEVER;
    private ClientPorts ports;

    @BeforeAll
    static void makeCertificates() throws IOException {
        authority = LocalAuthority.in(folder);
        server = authority.issue("server", "dns:localhost", "ip:127.0.0.1");
        alice = authority.issue("alice");
    }

    private void open(Encryption encryption, Services services, Map<String, String> more) throws Exception {
        var flags = new HashMap<>(more);
        flags.put("cert-file", server.certificate().toString());
        flags.put("key-file", server.key().toString());
        var tls = ClientTls.of(Tls.of(new TlsFlags(flags, folder).ofClients(List.of("127.0.0.1"))), true);
        var served = new ListenAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), encryption, services);
        ports = new ClientPorts(new PortSettings(List.of(served), TestSettings.LIMITS, 2, negotiation,
                new HttpSettings(HttpSettings.IDLE_TIMEOUT, Set.of("*"), Set.of("only.for.cleartext"))), Optional.of(tls));
        ports.addService(BytesServiceClient.service(() -> CompletableFuture.completedFuture(null)));
        ports.http().addHandler("/echo", TestSettings.EchoHandler::new);
        ports.http().addHandler("/health", TestSettings.EchoHandler::new);
        ports.open();
    }

    @AfterEach
    void close() {
        ports.close();
    }

    private int port() {
        return ports.addresses().getFirst().getPort();
    }

    private ManagedChannel channel(boolean certified) throws IOException {
        SslContextBuilder context = GrpcSslContexts.configure(SslContextBuilder.forClient(), SslProvider.JDK).trustManager(authority.certificate().toFile());
        if (certified) {
            context.keyManager(alice.certificate().toFile(), alice.key().toFile());
        }
        return NettyChannelBuilder.forAddress("127.0.0.1", port()).sslContext(context.build()).build();
    }

    private HttpClient http(HttpClient.Version version) throws IOException {
        var flags = Map.of("trusted-ca-file", authority.certificate().toString(), "cert-file", alice.certificate().toString(), "key-file",
                alice.key().toString());
        return HttpClient.newBuilder().version(version).sslContext(Tls.of(new TlsFlags(flags, folder).ofClients(List.of())).clientContext()).build();
    }

    private HttpResponse<byte[]> post(HttpClient client, String path, byte[] body) throws Exception {
        return client.send(HttpRequest.newBuilder(URI.create("https://127.0.0.1:" + port() + path)).timeout(Duration.ofSeconds(30))
                .POST(BodyPublishers.ofByteArray(body)).build(),
                BodyHandlers.ofByteArray());
    }

    private static byte[] bytes(int count) {
        byte[] bytes = new byte[count];
        new Random(count).nextBytes(bytes);
        return bytes;
    }

    @Test
    void tlsPortServesGrpcAndBothHttpVersions() throws Exception {
        open(Encryption.TLS, Services.ALL, Map.of("trusted-ca-file", authority.certificate().toString()));
        ManagedChannel channel = channel(true);
        assertArrayEquals(bytes(1 << 20), BytesServiceClient.echo(channel, bytes(1 << 20)));
        for (HttpClient.Version version : HttpClient.Version.values()) {
            if (version.name().equals("HTTP_3")) {
                continue;
            }
            HttpClient client = http(version);
            for (int size : List.of(0, 1, 100_000, 5 << 20)) {
                HttpResponse<byte[]> answer = post(client, "/echo", bytes(size));
                assertEquals(version, answer.version());
                assertEquals(200, answer.statusCode());
                assertArrayEquals(bytes(size), answer.body());
            }
            // More than one window: the answer is complete before the request is.
            assertEquals(404, post(client, "/nothing", bytes(1 << 20)).statusCode());
        }
        assertArrayEquals(bytes(3), BytesServiceClient.echo(channel, bytes(3)));
        channel.shutdownNow().awaitTermination(10, TimeUnit.SECONDS);
    }

    @Test
    void clientWithoutRequiredCertificateIsRefused() throws Exception {
        open(Encryption.TLS, Services.ALL, Map.of("client-cert-auth", "true", "trusted-ca-file", authority.certificate().toString()));
        ManagedChannel channel = channel(false);
        assertThrows(StatusRuntimeException.class, () -> BytesServiceClient.echo(channel, bytes(1)));
        channel.shutdownNow().awaitTermination(10, TimeUnit.SECONDS);
    }

    @Test
    void certificateForOtherHostIsRefused() throws Exception {
        open(Encryption.TLS, Services.ALL, Map.of("trusted-ca-file", authority.certificate().toString(), "client-cert-allowed-hostname", "127.0.0.1"));
        ManagedChannel channel = channel(true);
        assertThrows(StatusRuntimeException.class, () -> BytesServiceClient.echo(channel, bytes(1)));
        channel.shutdownNow().awaitTermination(10, TimeUnit.SECONDS);
    }

    @Test
    void oneAddressServesTlsAndPlaintext() throws Exception {
        open(Encryption.EITHER, Services.ALL, Map.of());
        ManagedChannel encrypted = channel(false);
        ManagedChannel clear = NettyChannelBuilder.forAddress("127.0.0.1", port()).usePlaintext().build();
        assertArrayEquals(bytes(10), BytesServiceClient.echo(encrypted, bytes(10)));
        assertArrayEquals(bytes(10), BytesServiceClient.echo(clear, bytes(10)));
        encrypted.shutdownNow().awaitTermination(10, TimeUnit.SECONDS);
        clear.shutdownNow().awaitTermination(10, TimeUnit.SECONDS);
    }

    @Test
    void plainHttpToTlsPortGetsExplanation() throws Exception {
        open(Encryption.TLS, Services.ALL, Map.of());
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port())) {
            socket.getOutputStream().write("GET /health HTTP/1.1\r\nHost: a\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            String answer = new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
            assertTrue(answer.startsWith("HTTP/1.0 400 Bad Request\r\n") && answer.contains("HTTPS"), answer);
        }
    }

    @Test
    void metricsPortServesOnlyMetricsAndHealth() throws Exception {
        open(Encryption.TLS, Services.PROBES, Map.of());
        for (HttpClient.Version version : List.of(HttpClient.Version.HTTP_1_1, HttpClient.Version.HTTP_2)) {
            assertEquals(200, post(http(version), "/health", bytes(1)).statusCode());
            assertEquals(404, post(http(version), "/echo", bytes(1)).statusCode());
        }
        ManagedChannel channel = channel(false);
        assertThrows(StatusRuntimeException.class, () -> BytesServiceClient.echo(channel, bytes(1)));
        channel.shutdownNow().awaitTermination(10, TimeUnit.SECONDS);
    }

    @Test
    void unfinishedHandshakeTimesOut() throws Exception {
        negotiation = Duration.ofMillis(300);
        open(Encryption.TLS, Services.ALL, Map.of());
        byte[] helloBegins = {22, 3, 1, 2, 0, 1, 0, 1, (byte) 0xfc, 3, 3};
        for (byte[] start : List.of(new byte[0], new byte[] {22}, helloBegins)) {
            try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port())) {
                socket.setSoTimeout(30_000);
                socket.getOutputStream().write(start);
                assertEquals(-1, socket.getInputStream().read(), "the server closes the connection");
            }
        }
    }

    @Test
    void sessionIsNotResumedAfterItsAuthorityIsRemoved() throws Exception {
        Path trusted = folder.resolve("trusted.pem");
        Path other = LocalAuthority.in(Files.createDirectories(folder.resolve("other"))).certificate();
        Files.copy(authority.certificate(), trusted);
        open(Encryption.TLS, Services.ALL, Map.of("trusted-ca-file", trusted.toString()));
        for (String protocol : List.of("TLSv1.2", "TLSv1.3")) {
            Files.copy(authority.certificate(), trusted, StandardCopyOption.REPLACE_EXISTING);
            var client = new TlsClient(alice);
            assertEquals("HTTP/1.1 200 OK", client.get(port(), protocol, "localhost", "/health"));
            assertEquals("HTTP/1.1 200 OK", client.get(port(), protocol, "localhost", "/health"));
            Files.copy(other, trusted, StandardCopyOption.REPLACE_EXISTING);
            assertThrows(IOException.class, () -> client.get(port(), protocol, "localhost", "/health"), protocol);
        }
    }

    @Test
    void serverAcceptsAnyServerName() throws Exception {
        open(Encryption.TLS, Services.ALL, Map.of());
        for (String name : List.of("app_etcd_1", "other.example.com", "localhost")) {
            assertEquals("HTTP/1.1 200 OK", new TlsClient(alice).get(port(), "TLSv1.3", name, "/health"), name);
        }
    }
}
