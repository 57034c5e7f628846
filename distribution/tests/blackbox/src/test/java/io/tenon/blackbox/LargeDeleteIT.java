package io.tenon.blackbox;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.tenon.harness.RawCalls;
import io.tenon.testkit.TestEffort;
import io.tenon.wire.etcdserverpb.CompactionRequest;
import io.tenon.wire.etcdserverpb.DeleteRangeRequest;
import io.tenon.wire.etcdserverpb.DeleteRangeResponse;
import io.tenon.wire.etcdserverpb.WatchCreateRequest;
import io.tenon.wire.etcdserverpb.WatchRequest;
import io.tenon.wire.etcdserverpb.WatchResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.Queue;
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
            RawCalls.Stream values = watch(calls, WatchCreateRequest.newBuilder().setPrevKv(true));
            long revision = DeleteRangeResponse.parseFrom(ok(server, calls.call("KV/DeleteRange",
                    DeleteRangeRequest.newBuilder().setKey(FIRST).setRangeEnd(END).build(), ""))).getHeader().getRevision();
            assertEquals(VALUES, WatchResponse.parseFrom(keys.next()).getEventsCount());
            assertTrue(WatchResponse.parseFrom(values.next()).getCanceled());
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

    private static byte[] ok(TenonServer server, RawCalls.Reply reply) {
        assertTrue(reply.isOk(), () -> reply.status() + "\n" + server.log());
        return reply.first();
    }

    private static RawCalls.Stream watch(RawCalls calls, WatchCreateRequest.Builder request) throws Exception {
        RawCalls.Stream stream = calls.stream("Watch/Watch");
        stream.send(WatchRequest.newBuilder().setCreateRequest(request.setKey(FIRST).setRangeEnd(END)).build().toByteArray());
        assertTrue(WatchResponse.parseFrom(stream.next()).getCreated());
        return stream;
    }
}
