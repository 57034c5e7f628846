package io.tenon.blackbox.update;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Status;
import io.tenon.blackbox.EtcdClient;
import io.tenon.blackbox.TenonServer;
import io.tenon.harness.RawCalls;
import io.tenon.servers.Await;
import io.tenon.wire.etcdserverpb.DeleteRangeRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks of deletes, quotas and the retention of history hold while their bundles are updated or rolled back. */
class ProtectionUpdateIT {
    private static final int UPDATES = 5;
    private static final DeleteRangeRequest ALL = DeleteRangeRequest.newBuilder().setKey(EtcdClient.ZERO).setRangeEnd(EtcdClient.ZERO).build();

    @TempDir
    private Path folder;

    /** Updates a bundle several times, and then to a version that fails to start. */
    private CompletableFuture<Void> beginUpdates(TenonServer server, String bundle) throws IOException {
        Path broken = Files.write(folder.resolve("broken.jar"), ImageCopy.withManifest(ImageCopy.jar(bundle),
                manifest -> manifest.replace("Bundle-Version:", "Bundle-Activator: com.example.Missing\r\nBundle-Version:")));
        server.shell().run("status").ok();
        return CompletableFuture.runAsync(() -> {
            for (int update = 0; update < UPDATES; update++) {
                server.shell().run("update " + bundle).ok();
            }
            String answer = server.shell().run("update " + bundle + " " + broken).output();
            assertTrue(answer.contains("runs again"), answer);
        });
    }

    @Test
    void protectedKeysSurviveUpdatesAndAllowedDeletesPass() throws Exception {
        try (TenonServer server = TenonServer.start(folder.resolve("a.etcd"), "--tenon-protect=/a/"); EtcdClient client = new EtcdClient(server)) {
            client.putOk("/a/1", EtcdClient.bytes(""));
            client.putOk("/a/2", EtcdClient.bytes(""));
            byte[] single = DeleteRangeRequest.newBuilder().setKey(EtcdClient.bytes("other")).build().toByteArray();
            for (String bundle : List.of("delete-limit", "mvcc")) {
                CompletableFuture<Void> updates = beginUpdates(server, bundle);
                while (!updates.isDone()) {
                    RawCalls.Pending allowed = client.calls().begin("KV/DeleteRange", single);
                    assertEquals(Status.Code.FAILED_PRECONDITION, client.call("KV/DeleteRange", ALL).status().getCode(), server::log);
                    assertEquals(Status.Code.OK, allowed.end().getCode());
                }
                updates.get();
            }
            server.shell().run("stop delete-limit").ok();
            client.ok("KV/DeleteRange", ALL);
        }
    }

    @Test
    void quotaHoldsDuringUpdatesAndAllowedPutsPass() throws Exception {
        try (TenonServer server = TenonServer.start(folder.resolve("a.etcd"), "--tenon-quotas=/a/=0keys"); EtcdClient client = new EtcdClient(server)) {
            assertEquals(Status.Code.RESOURCE_EXHAUSTED, client.put("/a/1", EtcdClient.bytes("")).status().getCode());
            CompletableFuture<Void> updates = beginUpdates(server, "fairness");
            while (!updates.isDone()) {
                RawCalls.Pending allowed = client.calls().begin("KV/Put", EtcdClient.putOf("other", EtcdClient.bytes("")).toByteArray());
                assertEquals(Status.Code.RESOURCE_EXHAUSTED, client.put("/a/1", EtcdClient.bytes("")).status().getCode());
                assertEquals(Status.Code.OK, allowed.end().getCode());
            }
            updates.get();
            server.shell().run("config set tenon-quotas ''").ok();
            server.shell().run("update fairness").ok();
            client.putOk("/a/1", EtcdClient.bytes(""));
        }
    }

    @Test
    void checkThatDoesNotStartAgainLetsNoWritePass() throws Exception {
        byte[] once = OutsideBundle.build(folder, "once");
        try (TenonServer server = TenonServer.start(folder.resolve("a.etcd")); EtcdClient client = new EtcdClient(server)) {
            server.shell().run("install " + PlantedJars.write(folder, once, Map.of())).ok();
            server.shell().run("start com.example.once").ok();
            assertTrue(String.valueOf(client.put("key", EtcdClient.bytes("")).status().getDescription()).contains("read only"));
            Path next = PlantedJars.write(folder, once, Map.of("Bundle-Version", "1.0.1"));
            String answer = server.shell().run("update com.example.once " + next).output();
            assertTrue(answer.contains("1.0.0 does not start again"), answer);
            assertNotEquals(Status.Code.OK, client.put("key", EtcdClient.bytes("")).status().getCode());
        }
    }

    @Test
    void changedRetentionSurvivesAnUpdateOfMvcc() throws Exception {
        try (TenonServer server = TenonServer.start(folder.resolve("a.etcd")); EtcdClient client = new EtcdClient(server)) {
            server.shell().run("config set auto-compaction-retention 200ms").ok();
            server.shell().run("update mvcc").ok();
            assertTrue(server.shell().run("config").ok().contains("200ms"));
            client.putOk("key", EtcdClient.bytes(""));
            Await.until("a compaction of the put", () -> server.log().lines()
                    .anyMatch(line -> line.matches(".*completed auto periodic compaction.*\"revision\":\"?2\\b.*")));
        }
    }
}
