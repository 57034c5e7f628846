package io.tenon.blackbox;

import static io.tenon.blackbox.GatewayClient.base64;
import static io.tenon.blackbox.GatewayClient.json;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonObject;
import com.google.gson.stream.JsonReader;
import com.google.protobuf.ByteString;
import io.tenon.servers.Await;
import io.tenon.testkit.TestEffort;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.http.HttpResponse;
import java.net.http.WebSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** The JSON gateway as used by scripts and browsers. */
@Timeout(180)
class GatewayIT {
    private static final String EVERYTHING = "\"key\":\"AA==\",\"range_end\":\"AA==\"";
    private static final int CHANGES = 2000;
    private static final int WRITERS = 4;
    private static final int LARGE_VALUES = TestEffort.of(150, 300);
    private static final int LARGE_BYTES = 1 << 20;
    private static final int DEAF = TestEffort.of(3, 10);

    @RegisterExtension
    private static final SharedServer SHARED = new SharedServer("--bcrypt-cost", "4");
    private static final TenonServer SERVER = SHARED.server();

    @TempDir
    private Path directory;

    private TenonServer start(String... flags) {
        return TenonServer.start(directory.resolve("node.etcd"), flags);
    }

    @Test
    void watchFromNextRevisionMissesNoEvent() throws Exception {
        try (GatewayClient client = new GatewayClient(SERVER)) {
            long from = client.put("first", "") + 1;
            Thread[] writers = new Thread[WRITERS];
            for (int writer = 0; writer < WRITERS; writer++) {
                String key = "key" + writer;
                writers[writer] = Thread.ofVirtual().start(() -> put(client, key));
            }
            var revisions = new ArrayList<Long>();
            try (Stream<JsonObject> watch = client.stream("/v3/watch", "{\"create_request\":{" + EVERYTHING + ",\"start_revision\":" + from + "}}")) {
                for (Iterator<JsonObject> messages = watch.iterator(); revisions.size() < CHANGES;) {
                    JsonObject message = messages.next();
                    if (message.has("events")) {
                        message.getAsJsonArray("events")
                                .forEach(event -> revisions.add(event.getAsJsonObject().getAsJsonObject("kv").get("mod_revision").getAsLong()));
                    }
                }
            }
            for (int at = 0; at < CHANGES; at++) {
                assertEquals(from + at, revisions.get(at));
            }
            for (Thread writer : writers) {
                writer.join();
            }
        }
    }

    private static void put(GatewayClient client, String key) {
        try {
            for (int number = 0; number < CHANGES / WRITERS; number++) {
                client.put(key, String.valueOf(number));
            }
        } catch (Exception failure) {
            throw new AssertionError(failure);
        }
    }

    @Test
    void responsesLargerThanHeapAreStreamed() throws Exception {
        try (TenonServer server = TenonServer.startWith(Map.of("TENON_HEAP", TestEffort.of(128, 256) + "m"), directory.resolve("node.etcd"));
                GatewayClient client = new GatewayClient(server); EtcdClient direct = new EtcdClient(server)) {
            byte[] value = new byte[LARGE_BYTES];
            new Random(1).nextBytes(value);
            for (int number = 0; number < LARGE_VALUES; number++) {
                direct.putOk("large/" + number, ByteString.copyFrom(value));
            }
            String all = "{" + EVERYTHING + "}";
            String past = "{\"create_request\":{" + EVERYTHING + ",\"start_revision\":1,\"prev_kv\":true}}";
            List<InputStream> deaf = new ArrayList<>();
            for (int number = 0; number < DEAF; number++) {
                deaf.add(client.send("/v3/kv/range", all, HttpResponse.BodyHandlers.ofInputStream()).body());
                for (int watcher = 0; watcher < DEAF; watcher++) {
                    deaf.add(client.send("/v3/watch", past, HttpResponse.BodyHandlers.ofInputStream()).body());
                }
            }
            HttpResponse<InputStream> answer = client.send("/v3/kv/range", all, HttpResponse.BodyHandlers.ofInputStream());
            assertEquals(200, answer.statusCode());
            assertValues(value, answer.body());
            for (InputStream unread : deaf) {
                unread.close();
            }
            direct.assertServed();
        }
    }

    private static void assertValues(byte[] value, InputStream json) throws Exception {
        String expected = Base64.getEncoder().encodeToString(value);
        int found = 0;
        try (JsonReader in = new JsonReader(new InputStreamReader(json, StandardCharsets.US_ASCII))) {
            in.beginObject();
            for (String name = in.nextName(); !name.equals("kvs"); name = in.nextName()) {
                in.skipValue();
            }
            in.beginArray();
            while (in.hasNext()) {
                in.beginObject();
                for (String name = in.nextName(); !name.equals("value"); name = in.nextName()) {
                    in.skipValue();
                }
                assertEquals(expected, in.nextString());
                in.endObject();
                found++;
            }
            in.endArray();
            assertEquals("count", in.nextName());
            assertEquals(LARGE_VALUES, in.nextInt());
            in.endObject();
        }
        assertEquals(LARGE_VALUES, found);
    }

    @Test
    void snapshotStreamEndsWithChecksum() throws Exception {
        try (GatewayClient client = new GatewayClient(SERVER); Stream<JsonObject> snapshot = client.stream("/v3/maintenance/snapshot", "")) {
            var digest = MessageDigest.getInstance("SHA-256");
            byte[] last = {};
            for (JsonObject message : snapshot.toList()) {
                digest.update(last);
                last = Base64.getDecoder().decode(message.get("blob").getAsString());
            }
            assertArrayEquals(digest.digest(), last);
        }
    }

    private static String login(TenonServer server) throws Exception {
        try (GatewayClient nobody = new GatewayClient(server)) {
            nobody.ok("/v3/auth/user/add", "{\"name\":\"root\",\"password\":\"secret\"}");
            nobody.ok("/v3/auth/role/add", "{\"name\":\"root\"}");
            nobody.ok("/v3/auth/user/grant", "{\"user\":\"root\",\"role\":\"root\"}");
            nobody.ok("/v3/auth/enable", "{}");
            return nobody.ok("/v3/auth/authenticate", "{\"name\":\"root\",\"password\":\"secret\"}").get("token").getAsString();
        }
    }

    @Test
    void tokenIsAcceptedInBothHeaders() throws Exception {
        String token = login(SERVER);
        try (GatewayClient root = new GatewayClient(SERVER, "Authorization", token)) {
            try {
                assertTokenIsRequiredAndAccepted(token);
            } finally {
                root.ok("/v3/auth/disable", "{}");
            }
        }
    }

    private static void assertTokenIsRequiredAndAccepted(String token) throws Exception {
        for (List<String> header
                : List.of(List.of("Authorization", token), List.of("Authorization", "Bearer " + token), List.of("Grpc-Metadata-Token", token))) {
            try (GatewayClient root = new GatewayClient(SERVER, header.toArray(String[]::new))) {
                assertTrue(root.put("key", "value") > 0);
            }
        }
        try (GatewayClient nobody = new GatewayClient(SERVER)) {
            assertEquals("400 {\"error\":\"etcdserver: user name is empty\",\"code\":3,\"message\":\"etcdserver: user name is empty\"}",
                    nobody.outcome("/v3/kv/range", "{\"key\":\"AA==\"}"));
            assertTrue(nobody.outcome("/v3/maintenance/snapshot", "{}").startsWith("500 {\"error\":{\"grpc_code\":2,"));
        }
        var messages = new Messages();
        try (GatewayClient browser = new GatewayClient(SERVER)) {
            WebSocket socket = browser.http().newWebSocketBuilder().subprotocols("Bearer", token).buildAsync(browser.uri("ws", "/v3/watch"), messages)
                    .get(10, TimeUnit.SECONDS);
            assertEquals("Bearer", socket.getSubprotocol());
            socket.sendText("{\"create_request\":{" + EVERYTHING + "}}", true).get(10, TimeUnit.SECONDS);
            assertTrue(messages.next().get("created").getAsBoolean());
        }
    }

    /** Collects the messages of a WebSocket. */
    private static final class Messages implements WebSocket.Listener {
        private final BlockingQueue<String> whole = new LinkedBlockingQueue<>();
        private final CompletableFuture<Integer> closed = new CompletableFuture<>();
        private final StringBuilder part = new StringBuilder();

        @Override
        public CompletionStage<?> onText(WebSocket socket, CharSequence text, boolean last) {
            part.append(text);
            if (last) {
                whole.add(part.toString());
                part.setLength(0);
            }
            socket.request(1);
            return null;
        }

        @Override
        public CompletionStage<?> onClose(WebSocket socket, int status, String reason) {
            closed.complete(status);
            return null;
        }

        JsonObject next() throws InterruptedException {
            return json(whole.poll(10, TimeUnit.SECONDS)).getAsJsonObject("result");
        }
    }

    @Test
    void webSocketCarriesMessagesInBothDirections() throws Exception {
        try (GatewayClient client = new GatewayClient(SERVER)) {
            var messages = new Messages();
            WebSocket socket = client.http().newWebSocketBuilder().buildAsync(client.uri("ws", "/v3/watch"), messages).get(10, TimeUnit.SECONDS);
            socket.sendText("{\"create_request\":", false).get(10, TimeUnit.SECONDS);
            socket.sendText("{" + EVERYTHING + "}}", true).get(10, TimeUnit.SECONDS);
            assertTrue(messages.next().has("created"));
            String large = "x".repeat(LARGE_BYTES);
            client.put("key", large);
            JsonObject event = messages.next().getAsJsonArray("events").get(0).getAsJsonObject();
            assertEquals(base64(large), event.getAsJsonObject("kv").get("value").getAsString());
            socket.sendText("{\"cancel_request\":{}}", true).get(10, TimeUnit.SECONDS);
            assertTrue(messages.next().has("canceled"));
            socket.sendClose(WebSocket.NORMAL_CLOSURE, "").get(10, TimeUnit.SECONDS);
            assertEquals(WebSocket.NORMAL_CLOSURE, messages.closed.get(10, TimeUnit.SECONDS));

            var put = new Messages();
            WebSocket single = client.http().newWebSocketBuilder().buildAsync(client.uri("ws", "/v3/kv/put"), put).get(10, TimeUnit.SECONDS);
            single.sendText("{\"key\":\"" + base64("other") + "\",\"value\":\"" + base64(large) + "\"}", true).get(10, TimeUnit.SECONDS);
            assertTrue(json(put.whole.poll(10, TimeUnit.SECONDS)).has("header"));
            assertEquals(WebSocket.NORMAL_CLOSURE, put.closed.get(10, TimeUnit.SECONDS));
        }
    }

    @Test
    void watchersAreRemovedWhenClientsDisconnect() throws Exception {
        try (GatewayClient client = new GatewayClient(SERVER)) {
            client.http().newWebSocketBuilder().buildAsync(client.uri("ws", "/v3/watch"), new Messages()).get(10, TimeUnit.SECONDS)
                    .sendText("{\"create_request\":{" + EVERYTHING + "}}", true).get(10, TimeUnit.SECONDS);
            client.stream("/v3/watch", "{\"create_request\":{" + EVERYTHING + "}}").iterator().next();
            awaitWatchers(2);
        }
        awaitWatchers(0);
    }

    /** Input after the only request of a call is ignored, but has to be read: otherwise the end of the connection is not noticed. */
    @Test
    void webSocketIsClosedDespitePendingMessages() throws Exception {
        // The shell opens a socket, too, a moment after the server serves.
        SERVER.shell();
        int before = sockets();
        try (GatewayClient client = new GatewayClient(SERVER)) {
            for (int number = 0; number < DEAF; number++) {
                WebSocket socket = client.http().newWebSocketBuilder().buildAsync(client.uri("ws", "/v3/lease/keepalive"), new Messages())
                        .get(10, TimeUnit.SECONDS);
                socket.sendText("{bad", true).get(10, TimeUnit.SECONDS);
                for (int more = 0; more < 4 && !socket.isOutputClosed(); more++) {
                    socket.sendText("{\"ID\":1}".repeat(10_000), true).exceptionally(closed -> socket).get(10, TimeUnit.SECONDS);
                }
                socket.abort();
            }
        }
        Await.value("as many open sockets as before: " + before, GatewayIT::sockets, now -> now <= before);
    }

    private static int sockets() throws IOException {
        int count = 0;
        try (DirectoryStream<Path> open = Files.newDirectoryStream(Path.of("/proc/" + SERVER.pid() + "/fd"))) {
            for (Path descriptor : open) {
                try {
                    count += Files.readSymbolicLink(descriptor).toString().startsWith("socket:") ? 1 : 0;
                } catch (NoSuchFileException closed) {
                    // The socket has just been closed.
                }
            }
        }
        return count;
    }

    private static void awaitWatchers(int count) {
        Await.value(count + " watchers", () -> SERVER.shell().run("watchers", "--json").output(), found -> found.startsWith("{\"total\":" + count + ","));
    }

    @Test
    void errorsMatchEmulatedVersion() throws Exception {
        try (TenonServer server = start("--tenon-compat=3.6"); GatewayClient client = new GatewayClient(server)) {
            assertEquals("404 {\"code\":5,\"message\":\"Not Found\"}", client.outcome("/v3/nothing", "{}"));
        }
    }

    @Test
    void gatewayCanBeDisabled() throws Exception {
        try (TenonServer server = start("--enable-grpc-gateway=false"); GatewayClient client = new GatewayClient(server)) {
            assertEquals("404 404 page not found", client.outcome("/v3/kv/range", "{}"));
        }
    }
}
