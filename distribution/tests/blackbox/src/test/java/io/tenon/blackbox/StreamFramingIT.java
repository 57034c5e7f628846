package io.tenon.blackbox;

import static io.tenon.blackbox.GatewayClient.base64;
import static io.tenon.blackbox.GatewayClient.json;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.gson.JsonObject;
import io.tenon.harness.ServerKind;
import io.tenon.servers.CommandResult;
import io.tenon.servers.FreePorts;
import io.tenon.servers.LocalAuthority;
import io.tenon.servers.ServerProcess;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Each message of a stream is one HTTP chunk or WebSocket frame. The tests also run on etcd, which shows that they expect etcd's framing. */
class StreamFramingIT {
    /** Below and above the sizes at which Go, Tenon's JSON writer, Jetty's WebSockets and Netty's channel cut their output. */
    private static final List<Integer> VALUE_BYTES = List.of(40_000, 1, 3_000, 32_700, 70_000, 1_000_000, 1);
    private static final int LARGE_VALUE_BYTES = 100_000;
    private static final String PYTHON = "/usr/bin/python3";
    private static final String WATCH_WITH_ETCD3GW = """
            import os, signal, sys
            from etcd3gw.client import Etcd3Client
            signal.alarm(60)
            protocol, port, authority, *sizes = sys.argv[1:]
            client = Etcd3Client(host="127.0.0.1", port=int(port), protocol=protocol, ca_cert=authority, api_path="/v3/")
            client.session.trust_env = False
            events, cancel = client.watch("etcd3gw")
            for size in sizes:
                client.put("etcd3gw", "x" * int(size))
                print(len(next(events)["kv"]["value"]), end=" ", flush=True)
            os._exit(0)
            """;

    @TempDir
    private static Path folder;
    private static final Map<ServerKind, Server> SERVERS = new EnumMap<>(ServerKind.class);
    private static LocalAuthority authority;
    private static SSLContext tls;

    private record Server(ServerProcess process, int clearPort, int tlsPort) {
    }

    /** A client port of one of the two servers. */
    record Port(ServerKind kind, String scheme) {

        int number() {
            Server server = SERVERS.computeIfAbsent(kind, StreamFramingIT::start);
            return scheme.equals("https") ? server.tlsPort : server.clearPort;
        }

        HttpFraming connect() throws IOException {
            InetAddress host = InetAddress.getLoopbackAddress();
            return new HttpFraming(scheme.equals("https") ? tls.getSocketFactory().createSocket(host, number()) : new Socket(host, number()));
        }

        JsonObject call(String method, String path, String body) throws IOException {
            try (HttpFraming answer = connect().send(method, path, body)) {
                var text = new StringBuilder();
                for (Optional<String> piece = answer.next(); piece.isPresent(); piece = answer.next()) {
                    text.append(piece.get());
                }
                return json(text.toString());
            }
        }

        JsonObject post(String path, String body) throws IOException {
            return call("POST", path, body);
        }
    }

    static Stream<Port> ports() {
        return Stream.of(ServerKind.values()).flatMap(kind -> Stream.of(new Port(kind, "http"), new Port(kind, "https")));
    }

    @BeforeAll
    static void makeAuthority() throws IOException, GeneralSecurityException {
        authority = LocalAuthority.in(folder);
        KeyStore trusted = KeyStore.getInstance(KeyStore.getDefaultType());
        trusted.load(null, null);
        try (InputStream pem = Files.newInputStream(authority.certificate())) {
            trusted.setCertificateEntry("authority", CertificateFactory.getInstance("X.509").generateCertificate(pem));
        }
        TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(trusted);
        tls = SSLContext.getInstance("TLS");
        tls.init(null, trust.getTrustManagers(), null);
    }

    private static Server start(ServerKind kind) {
        int clearPort = FreePorts.next();
        int tlsPort = FreePorts.next();
        String urls = "http://127.0.0.1:" + clearPort + ",https://127.0.0.1:" + tlsPort;
        LocalAuthority.Issued own;
        try {
            own = authority.issue(kind.name(), "ip:127.0.0.1");
        } catch (IOException failure) {
            throw new AssertionError(failure);
        }
        String[] flags = {"--listen-client-urls=" + urls, "--advertise-client-urls=" + urls, "--cert-file=" + own.certificate(), "--key-file=" + own.key(),
            "--enable-v2"};
        Path data = folder.resolve(kind + ".etcd");
        return new Server(kind == ServerKind.ETCD ? EtcdServer.start(data, flags) : TenonServer.start(data, flags), clearPort, tlsPort);
    }

    @AfterAll
    static void stop() {
        SERVERS.values().forEach(server -> server.process.close());
        SERVERS.clear();
    }

    /** Fails unless the next chunk or frame is exactly one JSON object. */
    private static JsonObject message(HttpFraming stream) throws IOException {
        return json(stream.next().orElseThrow());
    }

    private static JsonObject result(HttpFraming stream) throws IOException {
        return message(stream).getAsJsonObject("result");
    }

    private static String watchRequest(String key) {
        return "{\"create_request\":{\"key\":\"" + base64(key) + "\"}}";
    }

    private static void assertEventsAreWhole(Port port, HttpFraming watch, String key) throws IOException {
        assertTrue(result(watch).get("created").getAsBoolean());
        for (int sizeBytes : VALUE_BYTES) {
            String value = base64("x".repeat(sizeBytes));
            port.post("/v3/kv/put", "{\"key\":\"" + base64(key) + "\",\"value\":\"" + value + "\"}");
            assertEquals(value, result(watch).getAsJsonArray("events").get(0).getAsJsonObject().getAsJsonObject("kv").get("value").getAsString());
        }
    }

    @ParameterizedTest
    @MethodSource("ports")
    void watchSendsEachMessageAsOneChunk(Port port) throws IOException {
        try (HttpFraming watch = port.connect().send("POST", "/v3/watch", watchRequest("chunks"))) {
            assertEventsAreWhole(port, watch, "chunks");
        }
    }

    @ParameterizedTest
    @MethodSource("ports")
    void webSocketSendsEachMessageAsOneFrame(Port port) throws IOException {
        try (HttpFraming watch = port.connect().upgrade("/v3/watch", watchRequest("frames"))) {
            assertEventsAreWhole(port, watch, "frames");
        }
    }

    @ParameterizedTest
    @MethodSource("ports")
    void keepAliveSendsEachAnswerAsOneChunk(Port port) throws IOException {
        String lease = "{\"ID\":" + port.post("/v3/lease/grant", "{\"TTL\":600}").get("ID") + "}\n";
        try (HttpFraming answers = port.connect().send("POST", "/v3/lease/keepalive", lease.repeat(3))) {
            for (int request = 0; request < 3; request++) {
                assertEquals(600, result(answers).get("TTL").getAsInt());
            }
            assertEquals(Optional.empty(), answers.next());
        }
    }

    @ParameterizedTest
    @MethodSource("ports")
    void snapshotSendsEachBlobAsOneChunk(Port port) throws IOException {
        port.post("/v3/kv/put", "{\"key\":\"" + base64("blob") + "\",\"value\":\"" + base64("x".repeat(LARGE_VALUE_BYTES)) + "\"}");
        long blobLetters = 0;
        try (HttpFraming snapshot = port.connect().send("POST", "/v3/maintenance/snapshot", "{}")) {
            for (Optional<String> chunk = snapshot.next(); chunk.isPresent(); chunk = snapshot.next()) {
                blobLetters += json(chunk.get()).getAsJsonObject("result").get("blob").getAsString().length();
            }
        }
        assertTrue(blobLetters > LARGE_VALUE_BYTES);
    }

    /** The first message is long here, so its chunk directly follows the head of the response. */
    @ParameterizedTest
    @MethodSource("ports")
    void observeSendsEachLeaderAsOneChunk(Port port) throws IOException {
        String name = "\"name\":\"" + base64("election-" + port.scheme) + "\"";
        String value = base64("x".repeat(LARGE_VALUE_BYTES));
        String lease = port.post("/v3/lease/grant", "{\"TTL\":600}").get("ID").toString();
        JsonObject leader = port.post("/v3/election/campaign", "{" + name + ",\"lease\":" + lease + ",\"value\":\"" + value + "\"}");
        try (HttpFraming leaders = port.connect().send("POST", "/v3/election/observe", "{" + name + "}")) {
            assertEquals(value, result(leaders).getAsJsonObject("kv").get("value").getAsString());
            port.post("/v3/election/proclaim", "{\"leader\":" + leader.get("leader") + ",\"value\":\"" + base64("next") + "\"}");
            assertEquals(base64("next"), result(leaders).getAsJsonObject("kv").get("value").getAsString());
        }
    }

    @ParameterizedTest
    @MethodSource("ports")
    void v2WatchSendsEachEventAsOneChunk(Port port) throws IOException {
        try (HttpFraming watch = port.connect().send("GET", "/v2/keys/chunks?wait=true&stream=true", "")) {
            for (int sizeBytes : VALUE_BYTES) {
                port.call("PUT", "/v2/keys/chunks", "value=" + "x".repeat(sizeBytes));
                assertEquals(sizeBytes, message(watch).getAsJsonObject("node").get("value").getAsString().length());
            }
        }
    }

    @ParameterizedTest
    @MethodSource("ports")
    void errorThatEndsAStreamIsOneChunk(Port port) throws IOException {
        try (HttpFraming watch = port.connect().send("POST", "/v3/watch", watchRequest("deadline"), "Grpc-Timeout: 300m")) {
            JsonObject message = message(watch);
            // On a busy machine the deadline may pass before the watcher is created.
            assertTrue((message.has("result") ? message(watch) : message).has("error"));
            assertEquals(Optional.empty(), watch.next());
        }
    }

    /** Not on etcd: the watch of etcd3gw 2.0 ends at the chunk with only a newline, which etcd sends after a long message. */
    @ParameterizedTest
    @ValueSource(strings = {"http", "https"})
    void etcd3gwGetsEventsOfEverySize(String scheme) {
        requireEtcd3gw();
        var port = new Port(ServerKind.TENON, scheme);
        List<String> sizes = VALUE_BYTES.stream().map(String::valueOf).toList();
        List<String> command = List.of(PYTHON, "-c", WATCH_WITH_ETCD3GW, port.scheme, Integer.toString(port.number()), authority.certificate().toString());
        assertEquals(String.join(" ", sizes), CommandResult.of(Stream.concat(command.stream(), sizes.stream()).toList()).ok());
    }

    private static void requireEtcd3gw() {
        boolean installed = Files.isExecutable(Path.of(PYTHON)) && CommandResult.of(PYTHON, "-c", "import etcd3gw").exitCode() == 0;
        String missing = "etcd3gw is not installed: apt-get install python3-etcd3gw";
        assertTrue(installed || !System.getProperty("tenon.programs", "").equals("required"), missing);
        assumeTrue(installed, missing);
    }
}
