package io.tenon.blackbox.update;

import static io.tenon.blackbox.EtcdClient.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.grpc.MethodDescriptor.MethodType;
import io.tenon.blackbox.EtcdClient;
import io.tenon.blackbox.Etcdctl;
import io.tenon.blackbox.GatewayClient;
import io.tenon.blackbox.TenonServer;
import io.tenon.harness.RawCalls;
import io.tenon.servers.FreePorts;
import io.tenon.wire.etcdserverpb.DeleteRangeRequest;
import io.tenon.wire.etcdserverpb.DeleteRangeResponse;
import io.tenon.wire.etcdserverpb.RangeRequest;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A third party's filter of calls in a real server. Its source is in {@code src/test/resources/outside/delayer}. */
class CallFilterIT {
    private static final int LARGE_KEYS = 8;
    private static final ByteString LARGE_VALUE = ByteString.copyFrom(new byte[300_000]);

    private static byte[] delayer;

    @TempDir
    private Path folder;
    private ImageCopy image;
    private TenonServer server;

    @BeforeAll
    static void build(@TempDir Path projects) throws IOException {
        delayer = OutsideBundle.build(projects, "delayer");
    }

    @BeforeEach
    void install() throws IOException {
        image = ImageCopy.withShortPoll(folder);
    }

    @AfterEach
    void stop() {
        if (server != null) {
            server.close();
        }
    }

    private void start(String... flags) throws IOException {
        server = TenonServer.startFrom(image.home(), folder.resolve("node.etcd"), flags);
        deploy("delayer", delayer, "1.0.0");
    }

    private void deploy(String name, byte[] jar, String version) throws IOException {
        image.deploy(name + ".jar", ImageCopy.version(jar, version));
        server.awaitPrinted(name + " " + version + " runs");
    }

    @Test
    void filterSeesAndDelaysCallsAlsoAcrossUpdates() throws Exception {
        start();
        filterSeesEachEdgeAndEachPieceOfLongAnswers();
        delayedCallsOutlastUpdatesOfEdgeAndFilter();
    }

    private void filterSeesEachEdgeAndEachPieceOfLongAnswers() throws Exception {
        // The key is "json", and the name of the lock is "lock".
        try (GatewayClient json = new GatewayClient(server, "X-Forwarded-For", "192.0.2.1", "Grpc-Metadata-X-Forwarded-For", "192.0.2.1",
                "Grpc-Timeout", "99999999H")) {
            assertEquals(200, json.send("/v3/kv/put", "{\"key\":\"anNvbg==\"}").statusCode());
            server.awaitPrinted("saw Put json by JSON 127.0.0.1 at 127.0.0.1 with deadline: made 2.");
            assertEquals(200, json.send("/v3/lock/lock", "{\"name\":\"bG9jaw==\"}").statusCode());
            server.awaitPrinted(" by JSON 127.0.0.1 at 127.0.0.1 without deadline: made 3.");
        }
        try (EtcdClient client = new EtcdClient(server)) {
            long revision = putLargeKeys(client, "large");
            RangeRequest all = RangeRequest.newBuilder().setKey(bytes("large")).setRangeEnd(bytes("largf")).build();
            int sizeBytes = client.ok("KV/Range", all).length;
            server.awaitPrinted("released Range large after pieces of " + sizeBytes + " of " + sizeBytes + " bytes");
            server.awaitPrinted("saw Range large by GRPC 127.0.0.1 at 127.0.0.1 without deadline: read " + revision + ".");
            int pageBytes = client.calls().call(MethodType.SERVER_STREAMING, "etcdserverpb.KV/RangeStream", all, "").messages().stream()
                    .mapToInt(page -> page.length).sum();
            server.awaitPrinted("released RangeStream large after pieces of " + pageBytes + " of " + pageBytes + " bytes");
            var delete = DeleteRangeRequest.newBuilder().setKey(all.getKey()).setRangeEnd(all.getRangeEnd()).setPrevKv(true).build();
            assertEquals(LARGE_KEYS, DeleteRangeResponse.parseFrom(client.ok("KV/DeleteRange", delete)).getPrevKvsCount());
            server.awaitPrinted("saw DeleteRange large by GRPC 127.0.0.1 at 127.0.0.1 without deadline: made " + (revision + 1) + ".");
        }
    }

    @Test
    void denialOnSocketFileNamesItsUser() throws Exception {
        String socket = "unix://" + folder.resolve("clients.sock");
        String url = "http://127.0.0.1:" + FreePorts.next();
        start("--listen-client-urls=" + url + "," + socket, "--advertise-client-urls=" + url, "--bcrypt-cost=4");
        Etcdctl.ok(socket, "user", "add", "root:secret");
        Etcdctl.ok(socket, "user", "add", "alice:secret");
        Etcdctl.ok(socket, "auth", "enable");
        assertTrue(new Etcdctl(socket, "--user=alice:secret", "--command-timeout=60s", "--dial-timeout=60s").run("get", "denied").exitCode() != 0);
        server.awaitPrinted("saw Range denied by GRPC alice at local with deadline: etcdserver: permission denied");
    }

    private void delayedCallsOutlastUpdatesOfEdgeAndFilter() throws Exception {
        try (EtcdClient client = new EtcdClient(server); RawCalls patient = new RawCalls(server.endpoint(), Duration.ofMinutes(2))) {
            putLargeKeys(client, "large");
            // The jar of a deployed version is deleted when it is replaced, and this version has not loaded its classes for long answers.
            deploy("api-grpc", ImageCopy.jar("api-grpc"), "99.0.0");
            var list = held(patient, "KV/Range", RangeRequest.newBuilder().setKey(bytes("held-list")).setRangeEnd(bytes("m")).build());
            server.awaitPrinted("delayer holds held-list");
            deploy("api-grpc", ImageCopy.jar("api-grpc"), "99.0.1");
            assertFalse(list.isDone());
            client.get("go");
            assertEquals("OK", list.get(1, TimeUnit.MINUTES).code().name());
            assertTrue(list.get().first().length > LARGE_KEYS * LARGE_VALUE.size());
            var put = held(patient, "KV/Put", EtcdClient.putOf("held-put", ByteString.EMPTY));
            server.awaitPrinted("delayer holds held-put");
            deploy("delayer", delayer, "1.0.1");
            assertTrue(put.get().isOk());
            server.awaitPrinted("saw Put held-put");
        }
    }

    private static CompletableFuture<RawCalls.Reply> held(RawCalls calls, String method, MessageLite request) {
        return CompletableFuture.supplyAsync(() -> calls.unary("etcdserverpb." + method, request.toByteArray()), Thread::startVirtualThread);
    }

    private static long putLargeKeys(EtcdClient client, String prefix) throws Exception {
        long revision = 0;
        for (int key = 0; key < LARGE_KEYS; key++) {
            revision = client.putOk(prefix + key, LARGE_VALUE);
        }
        return revision;
    }
}
