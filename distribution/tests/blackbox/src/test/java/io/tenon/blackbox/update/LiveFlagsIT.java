package io.tenon.blackbox.update;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.tenon.blackbox.EtcdClient;
import io.tenon.blackbox.TenonServer;
import io.tenon.harness.RawCalls;
import io.tenon.servers.Await;
import io.tenon.wire.etcdserverpb.AlarmRequest;
import io.tenon.wire.etcdserverpb.AlarmResponse;
import io.tenon.wire.etcdserverpb.AlarmType;
import io.tenon.wire.etcdserverpb.DeleteRangeRequest;
import io.tenon.wire.etcdserverpb.RequestOp;
import io.tenon.wire.etcdserverpb.TxnRequest;
import io.tenon.wire.etcdserverpb.WatchCreateRequest;
import io.tenon.wire.etcdserverpb.WatchRequest;
import io.tenon.wire.etcdserverpb.WatchResponse;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Flags take effect on a server that keeps serving. Each test keeps its values, so that a reset ends them. */
class LiveFlagsIT {
    private static final DeleteRangeRequest PROTECTED = DeleteRangeRequest.newBuilder().setKey(EtcdClient.bytes("/a/")).setRangeEnd(EtcdClient.bytes("/a0"))
            .build();

    @TempDir
    private static Path folder;
    private static TenonServer server;
    private static EtcdClient client;

    @BeforeAll
    static void start() throws Exception {
        server = TenonServer.start(folder.resolve("data"));
        client = new EtcdClient(server);
        client.putOk("/a/1", ByteString.EMPTY);
        client.putOk("/a/2", ByteString.EMPTY);
    }

    @AfterAll
    static void stop() {
        client.close();
        server.close();
    }

    @AfterEach
    void reset() {
        ok("choices reset --all");
    }

    private static String ok(String command) {
        return server.shell().run(command).ok();
    }

    private static String set(String assignments) {
        return ok("config set " + assignments + " --keep");
    }

    private static void assertContains(String expected, String text) {
        assertTrue(text.contains(expected), () -> "no \"" + expected + "\" in:\n" + text);
    }

    private static HttpResponse<String> http(String path, String body) throws IOException, InterruptedException {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create("http://" + server.endpoint() + path));
        try (HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
            return http.send((body.isEmpty() ? request : request.POST(HttpRequest.BodyPublishers.ofString(body))).build(),
                    HttpResponse.BodyHandlers.ofString());
        }
    }

    private static String read(Path file) {
        try {
            // The last character may be incomplete while the server writes.
            return new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    private static RawCalls.Stream watch(String key) throws InterruptedException {
        RawCalls.Stream watch = client.calls().stream("Watch/Watch");
        watch.send(WatchRequest.newBuilder().setCreateRequest(WatchCreateRequest.newBuilder().setKey(EtcdClient.bytes(key)).setProgressNotify(true)).build()
                .toByteArray());
        watch.next();
        return watch;
    }

    private static AlarmResponse alarms() throws Exception {
        return AlarmResponse.parseFrom(client.ok("Maintenance/Alarm", AlarmRequest.getDefaultInstance()));
    }

    private static boolean hasAlarm() {
        try {
            return alarms().getAlarmsCount() > 0;
        } catch (Exception failure) {
            throw new AssertionError(failure);
        }
    }

    @Test
    void raisedQuotaEndsNoSpace() throws Exception {
        assertFalse(set("quota-backend-bytes=1MiB").contains("This restarts"));
        assertEquals(Status.Code.RESOURCE_EXHAUSTED, client.put("full", ByteString.copyFrom(new byte[1 << 20])).code());
        Await.until("the alarm", () -> hasAlarm());
        set("quota-backend-bytes=8GiB");
        client.ok("Maintenance/Alarm", AlarmRequest.newBuilder().setAction(AlarmRequest.AlarmAction.DEACTIVATE).setAlarm(AlarmType.NOSPACE)
                .setMemberID(alarms().getAlarms(0).getMemberID()).build());
        client.putOk("full", ByteString.EMPTY);
        assertEquals(0, alarms().getAlarmsCount());
        // An earlier test may have restarted the bundle history, which opens its bin on a thread of its own.
        List<String> metrics = Await.value("the metrics of the bin", () -> http("/metrics", "").body(), text -> text.contains("tenon_recycle_bin_limit_bytes"))
                .lines().toList();
        assertEquals(8L << 30, metric(metrics, "etcd_server_quota_backend_bytes"));
        assertEquals((8L << 30) / 20, metric(metrics, "tenon_recycle_bin_limit_bytes"));
    }

    private static long metric(List<String> lines, String name) {
        return (long) Double.parseDouble(lines.stream().filter(line -> line.startsWith(name + " ")).findFirst().orElseThrow().split(" ", -1)[1]);
    }

    @Test
    void requestLimitsChangeUnderAnOpenWatch() throws Exception {
        RawCalls.Stream watch = watch("small");
        ByteString large = ByteString.copyFrom(new byte[3 << 20]);
        String json = "{\"key\": \"YQ==\", \"value\": \"" + "AAAA".repeat(1 << 20) + "\"}";
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        IntStream.range(0, 200).forEach(key -> txn.addSuccess(RequestOp.newBuilder().setRequestPut(EtcdClient.putOf("txn" + key, ByteString.EMPTY))));
        assertEquals(Status.Code.RESOURCE_EXHAUSTED, client.put("large", large).code());
        assertEquals(Status.Code.INVALID_ARGUMENT, client.call("KV/Txn", txn.build()).code());
        assertFalse(set("max-request-bytes=4MiB max-txn-ops=200").contains("This restarts"));
        client.putOk("large", large);
        client.ok("KV/Txn", txn.build());
        assertEquals(200, http("/v3/kv/put", json).statusCode());
        client.putOk("small", ByteString.EMPTY);
        assertEquals(1, WatchResponse.parseFrom(watch.next()).getEventsCount());
        set("watch-progress-notify-interval=100ms");
        assertEquals(0, WatchResponse.parseFrom(watch.next()).getEventsCount());
        watch.cancel();
    }

    @Test
    void modeOfCompactionAndSnapshotsChange() throws Exception {
        set("auto-compaction-mode=revision auto-compaction-retention=1000");
        set("auto-compaction-mode=periodic auto-compaction-retention=200ms snapshot-count=1");
        client.putOk("key", ByteString.EMPTY);
        server.awaitPrinted("completed auto periodic compaction");
        server.awaitPrinted("saved snapshot");
    }

    @Test
    void logMovesToAFileInAnotherFormat() {
        Path file = folder.resolve("tenon.log");
        assertContains("cannot be opened", server.shell().run("config set log-outputs " + file.resolve("below")).output());
        set("log-outputs=" + file + " log-format=console enable-log-rotation=true warning-apply-duration=1ns warning-unary-request-duration=1ns");
        Await.until("both warnings", () -> client.put("key", ByteString.EMPTY).isOk() && read(file).contains("apply request took too long")
                && read(file).contains("request stats"));
        assertFalse(read(file).startsWith("{"), () -> read(file));
    }

    @Test
    void levelOfTheCommandLogOutlastsOtherFlagsOfTheLog() {
        String before = ok("log");
        String levels = ok("log warn");
        set("log-format=console");
        assertEquals(levels, ok("log"));
        set("log-level=info");
        assertEquals(before, ok("log"));
    }

    @Test
    void pathsOpenAndClose() throws Exception {
        set("enable-v2=true enable-pprof=true enable-grpc-gateway=false");
        assertEquals(List.of(200, 200, 404), List.of(http("/v2/keys", "").statusCode(), http("/debug/pprof/", "").statusCode(),
                http("/v3/kv/range", "{\"key\": \"YQ==\"}").statusCode()));
        reset();
        assertEquals(404, http("/debug/pprof/", "").statusCode());
        assertNotEquals(200, http("/v2/keys", "").statusCode());
    }

    /** The first put is not in the engine yet when the feed begins. The verification compares the backup with the member. */
    @Test
    void backupBeginsOnARunningMember() throws Exception {
        set("backend-batch-interval=1h");
        client.putOk("unsaved", ByteString.EMPTY);
        set("tenon-backup-url=" + Files.createDirectory(folder.resolve("backup")) + " tenon-backup-delay=1s");
        client.putOk("later", ByteString.EMPTY);
        Await.until("a verified backup", () -> server.shell().run("backup verify").output().contains("has the hash of this member's"));
        set("tenon-backup-url=" + Files.createDirectory(folder.resolve("other")));
        Await.until("a verified backup", () -> server.shell().run("backup verify").output().contains("has the hash of this member's"));
    }

    @Test
    void protectionHoldsAndCallsPassWhileBundlesRestart() throws Exception {
        set("tenon-protect=/a/ tenon-audit-strict=true");
        CompletableFuture<Void> changes = CompletableFuture.runAsync(() -> List.of("tenon-delete-limit=5", "tenon-audit-reads=/a/", "tenon-fairness=false",
                "tenon-top=false", "tenon-leader-priority=7", "tenon-compare-interval=1h", "tenon-recycle-bin-age=1h", "max-wals=3", "bcrypt-cost=5",
                "downgrade-check-time=6s", "pre-vote=false", "raft-read-timeout=6s", "grpc-keepalive-interval=1h", "enable-distributed-tracing=true "
                        + "distributed-tracing-address=" + server.endpoint()).forEach(flags -> assertContains("\nThis ", set(flags))));
        while (!changes.isDone()) {
            assertEquals(Status.Code.FAILED_PRECONDITION, client.call("KV/DeleteRange", PROTECTED).code(), server::log);
            client.putOk("key", ByteString.EMPTY);
        }
        changes.get();
    }

    @Test
    void keptFlagsDecideTheBundlesOfTheNextStart() throws Exception {
        try (TenonServer other = TenonServer.start(folder.resolve("kept"), "--tenon-audit"); EtcdClient before = new EtcdClient(other)) {
            before.putOk("/a/1", ByteString.EMPTY);
            before.putOk("/a/2", ByteString.EMPTY);
            assertContains("has the unexpected character", other.shell().run("config set tenon-protect '/a/*'").output());
            other.shell().run("config set tenon-protect=/a/ tenon-audit=false --keep").ok();
            other.stop();
            other.start();
            try (EtcdClient after = new EtcdClient(other)) {
                assertEquals(Status.Code.FAILED_PRECONDITION, after.call("KV/DeleteRange", PROTECTED).code());
            }
            assertFalse(other.shell().run("bundles").ok().matches("(?s).*\\baudit +\\S+ +(active|running)\\b.*"));
        }
    }
}
