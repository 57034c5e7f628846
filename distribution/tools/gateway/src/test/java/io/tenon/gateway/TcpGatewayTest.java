package io.tenon.gateway;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.api.config.UrlAddress;
import io.tenon.servers.FreePorts;
import io.tenon.servers.LocalAuthority;
import io.tenon.testkit.FakeDnsServer;
import io.tenon.testkit.LoopbackNames;
import io.tenon.tls.DnsResolver;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyFactory;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.security.spec.PKCS8EncodedKeySpec;
import java.time.Duration;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import jdk.net.ExtendedSocketOptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(60)
class TcpGatewayTest {
    private static final int SRV = 33;
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

    /** A member that returns what it is sent, and then its name. */
    private static ServerSocket member(char name, int port) throws IOException {
        var server = new ServerSocket(port, 50, LOOPBACK);
        Thread.startVirtualThread(() -> {
            while (!server.isClosed()) {
                try (Socket client = server.accept()) {
                    client.getInputStream().transferTo(client.getOutputStream());
                    client.getOutputStream().write(name);
                } catch (IOException closed) {
                    return;
                }
            }
        });
        return server;
    }

    private static TcpGateway gateway(int... ports) throws IOException {
        TcpGateway gateway = TcpGateway.open(new UrlAddress("127.0.0.1", 0), Arrays.stream(ports).mapToObj(port -> new UrlAddress("127.0.0.1", port)).toList(),
                Duration.ofHours(1));
        Thread.startVirtualThread(gateway::serve);
        return gateway;
    }

    /** The names of the members that answer so many connections. */
    private static String answers(TcpGateway gateway, int count) throws IOException {
        var names = new StringBuilder();
        for (int at = 0; at < count; at++) {
            try (var client = new Socket(LOOPBACK, gateway.port())) {
                client.shutdownOutput();
                names.append(new String(client.getInputStream().readAllBytes(), StandardCharsets.US_ASCII));
            }
        }
        return names.toString();
    }

    @Test
    void membersGetConnectionsInTurn() throws IOException {
        try (var a = member('a', 0); var b = member('b', 0); var gateway = gateway(a.getLocalPort(), b.getLocalPort())) {
            assertEquals("abab", answers(gateway, 4));
        }
    }

    @Test
    void memberIsReachedAtTheSecondAddressOfItsName() throws IOException {
        try (var a = member('a', FreePorts.next());
                var gateway = TcpGateway.open(new UrlAddress("127.0.0.1", 0), List.of(new UrlAddress(LoopbackNames.TWO, a.getLocalPort())), Duration.ZERO)) {
            Thread.startVirtualThread(gateway::serve);
            assertEquals("a", answers(gateway, 1));
        }
    }

    @Test
    void failedMemberIsAvoidedWhileAnotherServes() throws IOException {
        int late = FreePorts.next();
        try (var b = member('b', 0); var gateway = gateway(late, b.getLocalPort())) {
            assertEquals("bb", answers(gateway, 2));
            try (var _ = member('a', late)) {
                assertEquals("bb", answers(gateway, 2));
            }
        }
    }

    @Test
    void onlyMemberServesAsSoonAsItIsBack() throws IOException {
        int late = FreePorts.next();
        try (var gateway = gateway(late)) {
            assertEquals("", answers(gateway, 1));
            try (var _ = member('a', late)) {
                assertEquals("a", answers(gateway, 1));
            }
        }
    }

    @Test
    void longStreamsPassUnchangedInBothDirections() throws Exception {
        byte[] sent = new byte[20 << 20];
        new Random(1).nextBytes(sent);
        try (var threads = Executors.newVirtualThreadPerTaskExecutor(); var a = member('a', 0); var gateway = gateway(a.getLocalPort());
                var client = new Socket(LOOPBACK, gateway.port())) {
            Future<byte[]> received = threads.submit(() -> client.getInputStream().readNBytes(sent.length));
            client.getOutputStream().write(sent);
            assertArrayEquals(sent, received.get());
        }
    }

    @Test
    void gatewayRefusesToForwardToItself() {
        int port = FreePorts.next();
        var failure = assertThrows(IOException.class,
                () -> TcpGateway.open(new UrlAddress("127.0.0.1", port), List.of(new UrlAddress("localhost", port)), Duration.ZERO));
        assertEquals("the endpoint localhost:" + port + " is the gateway itself", failure.getMessage());
    }

    @Test
    void idleConnectionsAreProbedEveryFifteenSeconds() throws IOException {
        try (var socket = new Socket()) {
            TcpGateway.configure(socket);
            assertEquals(List.of(true, 15, 15), List.of(socket.getKeepAlive(), socket.getOption(ExtendedSocketOptions.TCP_KEEPIDLE),
                    socket.getOption(ExtendedSocketOptions.TCP_KEEPINTERVAL)));
        }
    }

    private static GatewayOptions start(String command, List<String> flags) {
        return GatewayOptions.of(command, GatewayArguments.parse(Stream.concat(Stream.of("start"), flags.stream()).toList()));
    }

    @Test
    void grpcProxyTakesFlagsBeforeStartAndFlagsThatAreOff() {
        var arguments = GatewayArguments.parse(List.of("--endpoints", "a:1", "--namespace=a", "--cert", "", "start", "--debug=false", "--namespace="));
        assertEquals(List.of(new UrlAddress("a", 1)), GatewayOptions.of("grpc-proxy", arguments).endpoints());
    }

    @Test
    void endpointsAreAddressesOrUrlsInSeveralFlags() {
        var options = start("gateway", List.of("--endpoints", "a_1:1, https://b:2/", "--endpoints=[::1]:3", "--listen-addr=:4"));
        assertEquals(List.of(new UrlAddress("a_1", 1), new UrlAddress("b", 2), new UrlAddress("::1", 3)), options.endpoints());
        assertEquals(new UrlAddress("0.0.0.0", 4), options.listen());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            gateway    | --endpoints=a              | --endpoints takes HOST:PORT
            gateway    | --endpoints=,              | names no member
            gateway    | --retry-delay=5            | takes a duration
            gateway    | --listen-addr              | flag needs an argument
            gateway    | -retry-delay=5             | takes a duration
            gateway    | --endpoint=a:1             | unknown flag: --endpoint
            gateway    | --endpoints=@pom.xml       | not "@pom.xml"
            gateway    | --namespace=a              | unknown flag
            gateway    | --insecure-discovery=yes   | takes true or false
            grpc-proxy | --auto-tls                 | does not terminate TLS
            grpc-proxy | --namespace=a              | clients can add the prefix
            grpc-proxy | --trusted-ca-file=a        | does not terminate TLS
            grpc-proxy | --endpoints=https://a:1    | does not terminate TLS
            grpc-proxy | --metrics-addr=http://a:1  | --listen-metrics-urls
            grpc-proxy | --resolver-prefix=a        | own grpc-proxy works
            """)
    void unusableFlagIsRefusedWithAReason(String command, String flag, String reason) {
        String message = assertThrows(IllegalArgumentException.class, () -> start(command, List.of(flag))).getMessage();
        assertTrue(message.contains(reason), message);
    }

    private static List<UrlAddress> discover(String service, int port, String... flags) throws IOException {
        byte[] host = FakeDnsServer.name("localhost");
        byte[] record = ByteBuffer.allocate(3 * Short.BYTES + host.length).putInt(0).putShort((short) port).put(host).array();
        try (var dns = new FakeDnsServer(SRV, name -> name.equals(service + "._tcp.example.com") ? List.of(record) : List.of())) {
            var resolver = new DnsResolver("dns://127.0.0.1:" + dns.port(), Duration.ofSeconds(30), 4);
            return new EndpointDiscovery(resolver, start("gateway", List.of(flags))).discover();
        }
    }

    @Test
    void discoveredMemberWithoutTlsNeedsItsFlag() throws IOException {
        assertEquals(List.of(new UrlAddress("localhost", 7)),
                discover("_etcd-client-blue", 7, "--discovery-srv=example.com", "--discovery-srv-name=blue", "--insecure-discovery"));
        assertTrue(assertThrows(IOException.class, () -> discover("_etcd-client", 7, "--discovery-srv=example.com")).getMessage()
                .contains("need --insecure-discovery"));
    }

    /** A member that completes TLS handshakes with a certificate of this common name. */
    private static ServerSocket secureMember(LocalAuthority authority, String name, String... alternatives) throws Exception {
        LocalAuthority.Issued issued = authority.issue(name, alternatives);
        byte[] key = Base64.getMimeDecoder().decode(Files.readString(issued.key()).replaceAll("-----[A-Z ]+-----", ""));
        KeyStore store = KeyStore.getInstance("JKS");
        store.load(null, null);
        try (InputStream pem = Files.newInputStream(issued.certificate())) {
            store.setKeyEntry(name, KeyFactory.getInstance("EC").generatePrivate(new PKCS8EncodedKeySpec(key)), new char[0],
                    CertificateFactory.getInstance("X.509").generateCertificates(pem).toArray(Certificate[]::new));
        }
        KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        keys.init(store, new char[0]);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(keys.getKeyManagers(), null, null);
        ServerSocket server = context.getServerSocketFactory().createServerSocket(0, 50, LOOPBACK);
        Thread.startVirtualThread(() -> {
            try (Socket client = server.accept()) {
                client.getInputStream().readAllBytes();
            } catch (IOException refused) {
                // The test looks at the other side of the handshake.
            }
        });
        return server;
    }

    @Test
    void discoveredMemberNeedsACertificateOfTheDomain(@TempDir Path folder) throws Exception {
        LocalAuthority authority = LocalAuthority.in(folder);
        String[] flags = {"--discovery-srv=example.com", "--trusted-ca-file=" + authority.certificate()};
        try (var genuine = secureMember(authority, "a", "dns:example.com"); var other = secureMember(authority, "b", "dns:localhost")) {
            assertEquals(List.of(new UrlAddress("localhost", genuine.getLocalPort())), discover("_etcd-client-ssl", genuine.getLocalPort(), flags));
            assertTrue(assertThrows(IOException.class, () -> discover("_etcd-client-ssl", other.getLocalPort(), flags)).getMessage()
                    .contains("not example.com"));
        }
    }

    @Test
    void commonNameDoesNotProveTheDomain(@TempDir Path folder) throws Exception {
        LocalAuthority authority = LocalAuthority.in(folder);
        try (var member = secureMember(authority, "example.com")) {
            assertTrue(assertThrows(IOException.class, () -> discover("_etcd-client-ssl", member.getLocalPort(), "--discovery-srv=example.com",
                    "--trusted-ca-file=" + authority.certificate())).getMessage().contains("not example.com"));
        }
    }
}
