package io.tenon.blackbox;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.protobuf.ByteString;
import io.tenon.harness.RawCalls;
import io.tenon.servers.Await;
import io.tenon.testkit.TestEffort;
import io.tenon.wire.etcdserverpb.CompactionRequest;
import io.tenon.wire.etcdserverpb.DeleteRangeRequest;
import io.tenon.wire.etcdserverpb.DeleteRangeResponse;
import io.tenon.wire.etcdserverpb.RangeRequest;
import io.tenon.wire.etcdserverpb.WatchCreateRequest;
import io.tenon.wire.etcdserverpb.WatchRequest;
import io.tenon.wire.etcdserverpb.WatchResponse;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** One request deletes more than the heap holds, ten times as much in the long form, while every consumer of changes runs. */
class LargeDeleteIT {
    private static final int HEAP_MIB = 128;
    private static final int VALUES = TestEffort.of(HEAP_MIB * 3 / 2, HEAP_MIB * 10);
    private static final ByteString VALUE = EtcdClient.bytes("pod ".repeat(1 << 18));
    private static final ByteString FIRST = EtcdClient.bytes("/registry/");
    private static final ByteString END = EtcdClient.bytes("/registry0");
    private static final Duration CALL_TIMEOUT = Duration.ofMinutes(5);

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path folder;

    @ParameterizedTest
    @ValueSource(strings = {"mvstore", "rocksdb", "bolt"})
    void memberSurvivesDeleteAndCompaction(String engine) throws Exception {
        try (TenonServer server = TenonServer.startWith(Map.of("TENON_HEAP", HEAP_MIB + "m"), folder.resolve("data"), "--tenon-storage-engine=" + engine,
                "--quota-backend-bytes=8589934592", "--tenon-quotas=/registry/=100GiB", "--tenon-audit", "--tenon-recycle-bin-bytes=4294967296",
                "--tenon-backup-url=" + Files.createDirectory(folder.resolve("backup")));
                RawCalls calls = new RawCalls(server.endpoint(), CALL_TIMEOUT)) {
            for (int key = 0; key < VALUES; key++) {
                ok(server, calls.call("KV/Put", EtcdClient.putOf("/registry/pods/shop/" + key, VALUE), ""));
            }
            RawCalls.Stream keys = watch(calls, WatchCreateRequest.newBuilder());
            RawCalls.Stream values = watch(calls, WatchCreateRequest.newBuilder().setPrevKv(true).setFragment(true));
            long revision = DeleteRangeResponse.parseFrom(ok(server, calls.call("KV/DeleteRange",
                    DeleteRangeRequest.newBuilder().setKey(FIRST).setRangeEnd(END).build(), ""))).getHeader().getRevision();
            assertEquals(VALUES, WatchResponse.parseFrom(keys.next()).getEventsCount());
            for (long missing = VALUES; missing > 0; ) {
                WatchResponse fragment = WatchResponse.parseFrom(values.next());
                missing -= previousValues(fragment);
                assertEquals(missing > 0, fragment.getFragment());
            }
            server.shell().run("top --from log").ok();
            ok(server, calls.call("KV/Compact", CompactionRequest.newBuilder().setRevision(revision).setPhysical(true).build(), ""));
            ok(server, calls.call("KV/Put", EtcdClient.putOf("/registry/after", VALUE), ""));
            assertFalse(server.log().contains("OutOfMemoryError"), server::log);
        }
    }

    /** Together, the copies of the response are half as large again as the direct memory. */
    @Test
    void everyStreamGetsALargeDeletion() throws Exception {
        int keys = 30;
        try (TenonServer server = TenonServer.startWith(Map.of("TENON_HEAP", HEAP_MIB + "m"), folder.resolve("data"));
                RawCalls calls = new RawCalls(server.endpoint(), CALL_TIMEOUT)) {
            for (int key = 0; key < keys; key++) {
                ok(server, calls.call("KV/Put", EtcdClient.putOf("/registry/" + key, VALUE.substring(0, (3 << 20) / keys)), ""));
            }
            Queue<RawCalls.Stream> streams = new ArrayDeque<>();
            while (streams.size() < HEAP_MIB / 2) {
                streams.add(watch(calls, WatchCreateRequest.newBuilder().setPrevKv(true)));
            }
            ok(server, calls.call("KV/DeleteRange", DeleteRangeRequest.newBuilder().setKey(FIRST).setRangeEnd(END).build(), ""));
            while (!streams.isEmpty()) {
                assertEquals(keys, WatchResponse.parseFrom(streams.remove().next()).getEventsCount());
            }
            assertFalse(server.log().contains("OutOfMemoryError"), server::log);
        }
    }

    /** Copies of the unread events would fill the direct memory six times, and the unread ranges twice. */
    @Test
    void unreadResponsesHarmNoOtherClient() throws Exception {
        try (TenonServer server = TenonServer.startWith(Map.of("TENON_HEAP", HEAP_MIB + "m"), folder.resolve("data"));
                EtcdClient reader = new EtcdClient(server); RawCalls paused = new RawCalls(server.endpoint());
                RawCalls greedy = new RawCalls(server.endpoint())) {
            long revision = putAndDelete(reader, 12);
            List<RawCalls.Stream> streams = Stream.generate(() -> paused.unreadStream("Watch/Watch")).limit(HEAP_MIB / 2).toList();
            RawCalls.Stream live = watch(reader.calls(), WatchCreateRequest.newBuilder());
            streams.forEach(stream -> stream.send(create(WatchCreateRequest.newBuilder().setPrevKv(true).setStartRevision(revision))));
            reader.putOk("/registry/live", VALUE);
            assertEquals(1, WatchResponse.parseFrom(live.next()).getEventsCount());

            reader.putOk("range", VALUE.substring(0, 250_000));
            for (int call = 0; call < 8 * HEAP_MIB; call++) {
                greedy.unreadStream("KV/Range").send(RangeRequest.newBuilder().setKey(EtcdClient.bytes("range")).build().toByteArray());
                if (call % 32 == 0) {
                    assertEquals(1, reader.get("range").getKvsCount());
                }
            }
            server.awaitPrinted("closing a connection because memory for responses is short");
            reader.putOk("/registry/live", VALUE);
            assertEquals(1, WatchResponse.parseFrom(live.next()).getEventsCount());
            assertFalse(server.log().contains("OutOfMemoryError"), server::log);
        }
    }

    /** One client pauses, and a compaction ends its wait and removes the values that the client has not read yet. */
    @Test
    void jsonClientsGetALargeDeletion() throws Exception {
        int keys = 24;
        try (TenonServer server = TenonServer.startWith(Map.of("TENON_HEAP", HEAP_MIB + "m"), folder.resolve("data"));
                EtcdClient client = new EtcdClient(server); RawCalls calls = new RawCalls(server.endpoint(), CALL_TIMEOUT)) {
            long revision = putAndDelete(client, keys);
            String create = "{\"create_request\":{\"key\":\"AA==\",\"range_end\":\"AA==\",\"prev_kv\":true,\"start_revision\":" + revision + "}}";
            Socket pausing = connect(server);
            try (HttpFraming reading = new HttpFraming(connect(server)).send("POST", "/v3/watch", create);
                    HttpFraming paused = new HttpFraming(pausing).send("POST", "/v3/watch", create)) {
                assertEquals(List.of(), events(reading));
                assertEquals(keys, events(reading).stream().filter(event -> event.getAsJsonObject().has("prev_kv")).count());
                assertEquals(List.of(), events(paused));
                Await.until("the events are being sent", () -> pausing.getInputStream().available() > 0);
                ok(server, calls.call("KV/Compact", CompactionRequest.newBuilder().setRevision(revision).setPhysical(true).build(), ""));
                server.awaitPrinted("a compaction has waited too long for a watcher");
                assertEquals(keys, events(paused).size());
                client.putOk("after", VALUE);
                assertEquals(1, events(paused).size());
            }
        }
    }

    private static Socket connect(TenonServer server) throws IOException {
        return new Socket(InetAddress.getLoopbackAddress(), URI.create("http://" + server.endpoint()).getPort());
    }

    private static List<JsonElement> events(HttpFraming watch) throws IOException {
        JsonObject result = GatewayClient.json(watch.next().orElseThrow()).getAsJsonObject("result");
        return result.has("events") ? result.getAsJsonArray("events").asList() : List.of();
    }

    /** Returns the revision of the deletion. */
    private static long putAndDelete(EtcdClient client, int keys) throws Exception {
        for (int key = 0; key < keys; key++) {
            client.putOk("/registry/" + key, VALUE);
        }
        return DeleteRangeResponse.parseFrom(client.ok("KV/DeleteRange", DeleteRangeRequest.newBuilder().setKey(FIRST).setRangeEnd(END).build()))
                .getHeader().getRevision();
    }

    private static long previousValues(WatchResponse response) {
        return response.getEventsList().stream().filter(event -> event.getPrevKv().getValue().equals(VALUE)).count();
    }

    private static byte[] create(WatchCreateRequest.Builder request) {
        return WatchRequest.newBuilder().setCreateRequest(request.setKey(FIRST).setRangeEnd(END)).build().toByteArray();
    }

    private static byte[] ok(TenonServer server, RawCalls.Reply reply) {
        assertTrue(reply.isOk(), () -> reply.status() + "\n" + server.log());
        return reply.first();
    }

    private static RawCalls.Stream watch(RawCalls calls, WatchCreateRequest.Builder request) throws Exception {
        RawCalls.Stream stream = calls.stream("Watch/Watch");
        stream.send(create(request));
        assertTrue(WatchResponse.parseFrom(stream.next()).getCreated());
        return stream;
    }
}
