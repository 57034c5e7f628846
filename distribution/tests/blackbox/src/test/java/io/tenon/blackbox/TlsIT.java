package io.tenon.blackbox;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.ClientBuilder;
import io.grpc.netty.GrpcSslContexts;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.tenon.servers.FreePorts;
import io.tenon.servers.LocalAuthority;
import io.tenon.servers.LocalAuthority.Issued;
import io.tenon.servers.SlowMachine;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** TLS clients of nodes that are started with the usual flags of etcd, and users by certificate, in each API. */
class TlsIT {
    private static final ByteSequence KEY = bytes("greeting");

    @TempDir
    private static Path folder;
    private static LocalAuthority authority;
    private static Issued server;
    private static Issued root;
    private static Issued alice;
    private static Issued nameless;
    /** Of a server on which auth is on, and root is a user of v2 and v3. */
    private static String url;
    private static TenonServer shared;

    @BeforeAll
    static void start() throws Exception {
        authority = LocalAuthority.in(folder);
        server = authority.issue("server", "dns:localhost", "ip:127.0.0.1", "ip:127.0.0.2");
        root = authority.issue("root");
        alice = authority.issue("alice");
        nameless = authority.issueTo("O=example");
        url = "https://127.0.0.1:" + FreePorts.next();
        shared = TenonServer.start(folder.resolve("shared.etcd"), "--listen-client-urls=" + url, "--advertise-client-urls=" + url, "--enable-v2",
                "--cert-file=" + server.certificate(), "--key-file=" + server.key(), "--trusted-ca-file=" + authority.certificate(), "--client-cert-auth");
        // Not by etcdctl, which some machines lack.
        try (Client client = jetcd(url, authority, root).build()) {
            client.getAuthClient().userAdd(bytes("root"), bytes("secret")).get();
            client.getAuthClient().userGrantRole(bytes("root"), bytes("root")).get();
            client.getKVClient().put(KEY, bytes("hello")).get();
            client.getAuthClient().authEnable().get();
        }
    }

    @AfterAll
    static void stop() {
        shared.close();
    }

    private static String get(String url) throws Exception {
        try (HttpClient client = HttpClient.newHttpClient()) {
            return client.send(HttpRequest.newBuilder(URI.create(url)).build(), HttpResponse.BodyHandlers.ofString()).body();
        }
    }

    /** The command line in kubeadm's manifest, with this test's ports. */
    @Test
    void nodeOfKubeadmServesAndReloadsCertificates() throws Exception {
        Path own = Files.createDirectories(folder.resolve("exchanged"));
        Path ca = Files.copy(authority.certificate(), own.resolve("ca.pem"));
        var files = new Issued(Files.copy(server.certificate(), own.resolve("server.pem")), Files.copy(server.key(), own.resolve("server-key.pem")));
        String client = ":" + FreePorts.next();
        String peer = "https://127.0.0.2:" + FreePorts.next();
        String metrics = "http://127.0.0.1:" + FreePorts.next();
        try (TenonServer node = TenonServer.start(folder.resolve("kubeadm.etcd"), "--advertise-client-urls=https://127.0.0.2" + client,
                "--cert-file=" + files.certificate(), "--client-cert-auth=true", "--feature-gates=InitialCorruptCheck=true",
                "--initial-advertise-peer-urls=" + peer, "--initial-cluster=master=" + peer, "--key-file=" + files.key(),
                "--listen-client-urls=https://127.0.0.1" + client + ",https://127.0.0.2" + client, "--listen-metrics-urls=" + metrics,
                "--listen-peer-urls=" + peer, "--name=master", "--peer-cert-file=" + server.certificate(), "--peer-client-cert-auth=true",
                "--peer-key-file=" + server.key(), "--peer-trusted-ca-file=" + authority.certificate(), "--snapshot-count=10000",
                "--trusted-ca-file=" + ca, "--watch-progress-notify-interval=5s")) {
            for (String host : List.of("127.0.0.1", "127.0.0.2")) {
                var caller = Etcdctl.withCertificate("https://" + host + client, authority, root);
                assertEquals("OK", caller.run("put", "/registry/" + host, "1").ok());
                assertTrue(caller.run("endpoint", "health", "--cluster").output().contains("is healthy"));
            }
            assertEquals("{\"health\":\"true\",\"reason\":\"\"}", get(metrics + "/health"));
            assertEquals("ok\n", get(metrics + "/readyz"));
            assertEquals("404 page not found\n", get(metrics + "/version"));
            assertTrue(node.log().contains("serving client traffic securely"), node.log());

            certificatesAreReloadedWithoutDisconnects("https://127.0.0.1" + client, ca, files);
            assertTrue(node.log().contains("TLS files were reloaded"), node.log());
        }
    }

    private static void certificatesAreReloadedWithoutDisconnects(String url, Path ca, Issued files) throws Exception {
        try (Client connected = jetcd(url, authority, root).build()) {
            put(connected, "before");
            LocalAuthority next = LocalAuthority.in(Files.createDirectories(ca.resolveSibling("next")));
            Issued renewed = next.issue("server", "ip:127.0.0.1");
            replace(next.certificate(), ca);
            replace(renewed.key(), files.key());
            replace(renewed.certificate(), files.certificate());
            put(connected, "after");
            // The renewed certificate is valid for clients, too.
            try (Client late = jetcd(url, next, renewed).build()) {
                put(late, "late");
            }
        }
    }

    private static void replace(Path by, Path file) throws IOException {
        Path beside = Files.copy(by, file.resolveSibling(file.getFileName() + ".new"), StandardCopyOption.REPLACE_EXISTING);
        Files.move(beside, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    }

    private static ClientBuilder jetcd(String url, LocalAuthority trusted, Issued own) throws IOException {
        return Client.builder().endpoints(url).sslContext(GrpcSslContexts.forClient().trustManager(trusted.certificate().toFile())
                .keyManager(own.certificate().toFile(), own.key().toFile()).build());
    }

    private static ByteSequence bytes(String text) {
        return ByteSequence.from(text, UTF_8);
    }

    private static void put(Client client, String key) throws Exception {
        client.getKVClient().put(bytes(key), bytes("1")).get(30, TimeUnit.SECONDS);
    }

    @Test
    void clientsConnectBySocketFile() throws Exception {
        String url = "unix://" + folder.resolve("clients.sock");
        Path data = folder.resolve("files.etcd");
        for (String key : List.of("first", "again")) {
            try (TenonServer node = TenonServer.start(data, "--listen-client-urls=" + url, "--advertise-client-urls=" + url)) {
                assertEquals("OK", new Etcdctl(url).run("put", key, "1").ok());
                assertEquals(List.of(), node.log().lines().filter(line -> line.contains("\"warn\"") && !SlowMachine.explains(line)).toList());
            }
        }
    }

    /** {@code FlagErrorsTest} and {@code PemTest} check the messages about missing flags and files. */
    @Test
    void unusableTlsFilesAreReportedInOneLine() {
        String url = "https://127.0.0.1:" + FreePorts.next();
        String log = TenonServer.logOfFailedStart(folder.resolve("failed.etcd"), "--listen-client-urls=" + url, "--advertise-client-urls=" + url,
                "--cert-file=" + alice.certificate(), "--key-file=" + server.key());
        assertTrue(log.contains("tls: private key does not match public key"), log);
    }

    private static Etcdctl etcdctl(Issued by) {
        return Etcdctl.withCertificate(url, authority, by);
    }

    private static HttpResponse<String> http(Issued by, String method, String path, String body, String... headers) throws Exception {
        var context = (JdkSslContext) SslContextBuilder.forClient().sslProvider(SslProvider.JDK).trustManager(authority.certificate().toFile())
                .keyManager(by.certificate().toFile(), by.key().toFile()).build();
        try (HttpClient client = HttpClient.newBuilder().sslContext(context.context()).build()) {
            HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(url + path)).method(method, HttpRequest.BodyPublishers.ofString(body));
            if (headers.length > 0) {
                request.headers(headers);
            }
            return client.send(request.build(), HttpResponse.BodyHandlers.ofString());
        }
    }

    @Test
    void certificateLogsUserIn() {
        Etcdctl admin = etcdctl(root);
        Etcdctl user = etcdctl(alice);
        admin.run("user", "add", "alice:secret").ok();
        admin.run("role", "add", "letters").ok();
        admin.run("role", "grant-permission", "letters", "readwrite", "a", "c").ok();
        admin.run("user", "grant-role", "alice", "letters").ok();
        assertEquals("OK", user.run("put", "b", "1").ok());
        assertTrue(user.run("put", "d", "1").err().contains("permission denied"));
        assertEquals("OK", admin.run("put", "d", "1").ok());
        assertEquals("b\n1", user.run("--user=root:secret", "get", "b").ok(), "a password counts more than the certificate");
        assertNotEquals(0, user.run("get", "", "--prefix").exitCode());
    }

    @Test
    void certificateWithoutCommonNameHasNoPermissions() {
        assertTrue(etcdctl(nameless).run("endpoint", "health").output().contains("is healthy"));
        for (String command : List.of("get greeting", "put greeting bye", "del greeting")) {
            assertTrue(etcdctl(nameless).run(command.split(" ")).err().contains("permission denied"), command);
        }
        assertTrue(etcdctl(nameless).run("user", "list").err().contains("user name is empty"));
    }

    @Test
    void gatewayAcceptsCertificateWithoutCommonName() throws Exception {
        String login = "{\"name\":\"root\",\"password\":\"secret\"}";
        String token = GatewayClient.json(http(nameless, "POST", "/v3/auth/authenticate", login).body()).get("token").getAsString();
        String range = "{\"key\":\"" + GatewayClient.base64("greeting") + "\"}";
        assertTrue(http(nameless, "POST", "/v3/kv/range", range, "Authorization", token).body().contains(GatewayClient.base64("hello")));
        assertTrue(http(nameless, "POST", "/v3/kv/range", range).body().contains("user name is empty"));
        assertEquals(400, http(root, "POST", "/v3/kv/range", range, "Authorization", token).statusCode(), "as in etcd");
    }

    /** The certificate is that of a gateway, whose clients may be anybody (CVE-2018-16886). */
    @Test
    void gatewayCertificateLogsNoUserIn() throws Exception {
        try (Client user = jetcd(url, authority, root).build(); Client gateway = jetcd(url, authority, root).header("grpcgateway-accept", "*/*").build()) {
            assertEquals(1, user.getKVClient().get(KEY).get(30, TimeUnit.SECONDS).getCount());
            var refused = assertThrows(ExecutionException.class, () -> gateway.getKVClient().get(KEY).get(30, TimeUnit.SECONDS));
            assertTrue(refused.toString().contains("user name is empty"), refused.toString());
        }
    }

    /** The Lock service calls others for its client. */
    @Test
    void lockUsesCertificateUser() throws Exception {
        try (Client user = jetcd(url, authority, root).build(); Client stranger = jetcd(url, authority, nameless).build()) {
            ByteSequence name = bytes("lock");
            assertTrue(user.getLockClient().lock(name, 0).get(30, TimeUnit.SECONDS).getKey().startsWith(name));
            var refused = assertThrows(ExecutionException.class, () -> stranger.getLockClient().lock(name, 0).get(30, TimeUnit.SECONDS));
            assertTrue(refused.toString().contains("permission denied"), refused.toString());
        }
    }

    @Test
    void v2UsesCertificateUser() throws Exception {
        for (String user : List.of("root", "alice")) {
            http(root, "PUT", "/v2/auth/users/" + user, "{\"user\":\"" + user + "\",\"password\":\"s\"}");
        }
        http(root, "PUT", "/v2/auth/roles/letters", "{\"role\":\"letters\",\"permissions\":{\"kv\":{\"read\":[\"/a*\"],\"write\":[\"/a*\"]}}}");
        http(root, "PUT", "/v2/auth/users/alice", "{\"user\":\"alice\",\"grant\":[\"letters\"]}");
        assertEquals(200, http(root, "PUT", "/v2/auth/enable", "").statusCode());
        String guest = "{\"role\":\"guest\",\"revoke\":{\"kv\":{\"read\":[\"/*\"],\"write\":[\"/*\"]}}}";
        assertEquals(200, http(root, "PUT", "/v2/auth/roles/guest", guest).statusCode());
        assertEquals(List.of(201, 201), List.of(v2Put(root, "/b"), v2Put(alice, "/a")));
        assertEquals(List.of(401, 401), List.of(v2Put(alice, "/b"), v2Put(nameless, "/a")));
        assertEquals(401, http(alice, "GET", "/v2/auth/users", "").statusCode());
        String form = "application/x-www-form-urlencoded";
        assertEquals(401, http(root, "PUT", "/v2/keys/b", "value=1", "Content-Type", form, "Authorization", "Basic eDp5").statusCode(),
                "a password counts more than the certificate");
        String member = "{\"peerURLs\":[\"nonsense\"]}";
        assertEquals(400, http(root, "POST", "/v2/members", member, "Content-Type", "application/json").statusCode(), "root of both APIs");
        assertEquals(401, http(alice, "POST", "/v2/members", member, "Content-Type", "application/json").statusCode());
    }

    private static int v2Put(Issued by, String key) throws Exception {
        return http(by, "PUT", "/v2/keys" + key, "value=1", "Content-Type", "application/x-www-form-urlencoded").statusCode();
    }
}
