package io.tenon.blackbox.update;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonParser;
import com.google.protobuf.ByteString;
import io.tenon.blackbox.EtcdClient;
import io.tenon.blackbox.GatewayClient;
import io.tenon.blackbox.TenonServer;
import io.tenon.harness.RawCalls;
import io.tenon.servers.Await;
import io.tenon.wire.etcdserverpb.PutRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A deployed bundle with a check of writes, an HTTP API and a gRPC service. Authentication is on, and bob may use the keys below {@code /notes/bob/}. */
class WriteCheckAndApiIT {
    private static final String REASON = "etcdserver: write refused: bad word";

    @TempDir
    private static Path folder;
    private static ImageCopy image;
    private static TenonServer server;
    private static GatewayClient anonymous;
    private static GatewayClient bob;
    private static GatewayClient root;
    /** Has replaced a value that the check refuses. */
    private static long correction;

    @BeforeAll
    static void start() throws Exception {
        image = ImageCopy.withShortPoll(folder);
        server = TenonServer.startFrom(image.home(), folder.resolve("data"), "--tenon-audit", "--bcrypt-cost=4", "--tenon-quotas=/notes/full/=0keys");
        anonymous = new GatewayClient(server);
        try (EtcdClient client = new EtcdClient(server)) {
            client.putOk("old", EtcdClient.bytes("bad"));
            correction = client.putOk("old", EtcdClient.bytes("good"));
        }
        for (String name : List.of("root", "bob")) {
            ok(anonymous, "auth/user/add", "{'name':'" + name + "','password':'p'}");
            ok(anonymous, "auth/role/add", "{'name':'" + name + "'}");
            ok(anonymous, "auth/user/grant", "{'user':'" + name + "','role':'" + name + "'}");
        }
        ok(anonymous, "auth/role/grant", "{'name':'bob','perm':{'permType':'READWRITE','key':</notes/bob/>,'range_end':</notes/bob0>}}");
        ok(anonymous, "lease/grant", "{'ID':7,'TTL':3600}");
        ok(anonymous, "auth/enable", "{}");
        root = login("root");
        bob = login("bob");
        image.deploy("notes.jar", OutsideBundle.build(folder, "notes"));
        server.awaitPrinted("notes 1.0.0 runs");
    }

    @AfterAll
    static void stop() {
        Stream.of(anonymous, bob, root).filter(Objects::nonNull).forEach(GatewayClient::close);
        server.close();
    }

    private static GatewayClient login(String name) throws Exception {
        return new GatewayClient(server, "Authorization", "Bearer " + token(name));
    }

    private static String token(String name) throws Exception {
        String answer = ok(anonymous, "auth/authenticate", "{'name':'" + name + "','password':'p'}");
        return JsonParser.parseString(answer).getAsJsonObject().get("token").getAsString();
    }

    /** Calls the JSON gateway. Text in angle brackets becomes a string in Base64. */
    private static HttpResponse<String> json(GatewayClient client, String method, String body) throws Exception {
        return client.send("/v3/" + method, Pattern.compile("<(.*?)>").matcher(body)
                .replaceAll(text -> "'" + Base64.getEncoder().encodeToString(text.group(1).getBytes(StandardCharsets.UTF_8)) + "'").replace('\'', '"'));
    }

    private static String ok(GatewayClient client, String method, String body) throws Exception {
        HttpResponse<String> answer = json(client, method, body);
        assertEquals(200, answer.statusCode(), answer::body);
        return answer.body();
    }

    private static String rest(GatewayClient client, String path, String body) throws Exception {
        return client.outcome("/notes/" + path, body).strip();
    }

    private static void assertContains(String expected, String text) {
        assertTrue(text.contains(expected), text);
    }

    private static void awaitLoggedOnce(String failure) {
        List<String> records = Await.value(failure, () -> server.log().lines().filter(line -> line.contains(failure)).toList(), found -> !found.isEmpty());
        assertEquals(1, records.size(), records::toString);
        assertTrue(records.getFirst().matches(".*bundle\\W+com.example.notes.*at com.example.notes.NotesApi.*"), records::toString);
    }

    @Test
    void apiHasThePermissionsOfItsClient() throws Exception {
        assertEquals("200 put true", rest(bob, "bob/a?do=put", "1"));
        assertEquals("200 txn true", rest(bob, "bob/a?do=txn", "2"));
        assertEquals("200 2", rest(bob, "bob/a?do=get", ""));
        for (String action : List.of("get", "put", "txn", "delete")) {
            assertEquals("401 etcdserver: user name is empty", rest(anonymous, "bob/a?do=" + action, "bad"));
            assertEquals("403 etcdserver: permission denied", rest(bob, "other?do=" + action, "bad"));
        }
        assertEquals("200 deleted 1", rest(bob, "bob/a?do=delete", ""));
    }

    @Test
    void apiIsLimitedAndAudited() throws Exception {
        assertContains("429 ", rest(root, "full/a?do=put", ""));
        assertEquals("200 put true", rest(bob, "bob/audited?do=put", ""));
        awaitAudited("/notes/bob/audited", "json");
    }

    private static String save(String token, String name, String value) {
        PutRequest note = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(name)).setValue(ByteString.copyFromUtf8(value)).build();
        try (RawCalls calls = new RawCalls(server.endpoint())) {
            var status = calls.unary("notes.Notes/Save", note.toByteArray(), Map.of("token", token)).status();
            return status.getCode() + " " + status.getDescription();
        }
    }

    @Test
    void grpcServiceActsAsItsClient() throws Exception {
        assertEquals("INVALID_ARGUMENT etcdserver: user name is empty", save("", "bob/g", "good"));
        assertEquals("PERMISSION_DENIED etcdserver: permission denied", save(token("bob"), "other", "good"));
        assertEquals("INVALID_ARGUMENT " + REASON, save(token("bob"), "bob/g", "bad"));
        assertContains("RESOURCE_EXHAUSTED ", save(token("root"), "full/g", "good"));
        assertContains("OK ", save(token("bob"), "bob/saved", "good"));
        awaitAudited("/notes/bob/saved", "grpc");
    }

    private static void awaitAudited(String key, String edge) {
        Await.until("the record of the put", () -> {
            try (Stream<Path> files = Files.list(folder.resolve("data/member/tenon/audit"))) {
                for (Path file : files.filter(Files::isRegularFile).toList()) {
                    if (Files.readAllLines(file, StandardCharsets.ISO_8859_1).stream()
                            .anyMatch(line -> Stream.of(key, "\"bob\"", "\"" + edge + "\"", "127.0.0.1").allMatch(line::contains))) {
                        return true;
                    }
                }
                return false;
            }
        });
    }

    @Test
    void apiGetsALongAnswerAsOneMessage() throws Exception {
        for (int i = 0; i < 20; i++) {
            assertEquals("200 put true", rest(root, "long/" + i + "?do=put", "x".repeat(250_000)));
        }
        assertEquals("200 keys 20", rest(root, "long/?do=list", ""));
    }

    @Test
    void checkSeesTheWritesOfEveryProtocol() throws Exception {
        assertEquals("400 " + REASON, rest(bob, "bob/b?do=put", "bad"));
        ok(bob, "kv/put", "{'key':</notes/bob/b>,'value':<good>,'lease':7}");
        assertContains(REASON, json(root, "kv/txn", "{'success':[{'request_txn':{'failure':[{'request_put':{'key':<k>,'value':<bad>}}]}}]}").body());
        assertContains(REASON, json(root, "lock/lock", "{'name':<bad>,'lease':7}").body());
        assertContains(REASON, json(root, "election/campaign", "{'name':<e>,'value':<bad>,'lease':7}").body());
        assertContains("bad word", server.shell().run("undo --revisions " + correction + "-" + correction + " --yes").output());
    }

    @Test
    void failuresNameTheBundle() throws Exception {
        assertContains("500 etcdserver: a check of this request has failed", rest(root, "c?do=put", "error"));
        awaitLoggedOnce("NoClassDefFoundError: planted");
        assertContains("500 the API has failed", rest(root, "c?do=nothing", ""));
        awaitLoggedOnce("IllegalStateException: planted");
    }

    @Test
    void updatesLeaveNoGap() throws Exception {
        CompletableFuture<Void> updates = CompletableFuture.runAsync(() -> Stream.of("com.example.notes", "mvcc", "com.example.notes", "api-grpc", "auth")
                .forEach(bundle -> server.shell().run("update " + bundle).ok()));
        while (!updates.isDone()) {
            assertContains(REASON, json(root, "kv/put", "{'key':<bad>}").body());
            assertEquals("200 put true", rest(root, "d?do=put", "good"));
        }
        updates.get();
    }

    /** If the check went first, the write would wait for the check's next version, and the update for the write. */
    @Test
    void openRequestStillPassesTheCheckOfItsOwnBundle() throws Exception {
        var answer = new FutureTask<>(() -> rest(root, "e?do=put-at-stop", "good"));
        Thread.startVirtualThread(answer);
        server.awaitPrinted("a request waits for the stop");
        server.shell().run("update com.example.notes").ok();
        assertEquals("200 put true", answer.get());
    }

    @Test
    void apiNeedsALoginAlsoIfItReadsNoKey() throws Exception {
        assertEquals("401 etcdserver: user name is empty", rest(anonymous, "bob/a?do=nothing", ""));
    }

    @Test
    void bundleThatReadsWithoutGateServesOnlyRoot() throws Exception {
        image.deploy("unguarded.jar", OutsideBundle.build(folder, "unguarded"));
        server.awaitPrinted("unguarded 1.0.0 runs");
        for (String path : List.of("/unguarded/api", "/unguarded/handler")) {
            assertEquals("403 etcdserver: permission denied", bob.outcome(path, "").strip());
            assertEquals("401 etcdserver: user name is empty", anonymous.outcome(path, "").strip());
        }
        assertEquals("200 keys 1", root.outcome("/unguarded/api", ""));
        assertEquals("200", root.outcome("/unguarded/handler", "").strip());
        assertEquals("200 up", anonymous.outcome("/unguarded/public", ""));
        try (RawCalls calls = new RawCalls(server.endpoint())) {
            assertEquals(List.of("etcdserver: user name is empty", "etcdserver: invalid auth token", "etcdserver: permission denied", "served"),
                    Stream.of("", "forged", token("bob"), token("root"))
                            .map(token -> calls.unary("unguarded.Service/Ask", new byte[0], Map.of("token", token)).status().getDescription()).toList());
        }
    }
}
