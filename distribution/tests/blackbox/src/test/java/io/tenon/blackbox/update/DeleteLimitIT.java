package io.tenon.blackbox.update;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.grpc.Status;
import io.tenon.blackbox.EtcdClient;
import io.tenon.blackbox.TenonServer;
import io.tenon.wire.etcdserverpb.DeleteRangeRequest;
import io.tenon.wire.etcdserverpb.RequestOp;
import io.tenon.wire.etcdserverpb.TxnRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The limit on deletes, turned on by flags and by the folder {@code deploy}. */
class DeleteLimitIT {
    private static final DeleteRangeRequest ALL = DeleteRangeRequest.newBuilder().setKey(EtcdClient.ZERO).setRangeEnd(EtcdClient.ZERO).build();
    private static final TxnRequest TXN = TxnRequest.newBuilder().addFailure(RequestOp.newBuilder().setRequestDeleteRange(ALL)).build();

    @TempDir
    private Path folder;

    private static JsonObject shell(TenonServer server, String command) {
        return JsonParser.parseString(server.shell().run(command + " --json").output()).getAsJsonObject();
    }

    private static void refuses(EtcdClient client, String text) throws Exception {
        long keys = client.all().getCount();
        for (Status status : new Status[] {client.call("KV/DeleteRange", ALL).status(), client.call("KV/Txn", TXN).status()}) {
            assertEquals(Status.Code.FAILED_PRECONDITION, status.getCode());
            assertEquals("etcdserver: would delete " + text + " (tenon shell: allow deletes 5m)", status.getDescription());
        }
        assertEquals(keys, client.all().getCount());
    }

    private static void fill(EtcdClient client) throws Exception {
        for (int key = 0; key < 4; key++) {
            client.putOk("key" + key, EtcdClient.bytes("value"));
        }
    }

    @Test
    void flagLimitsDeletesUntilTheyAreAllowed() throws Exception {
        try (TenonServer server = TenonServer.start(folder.resolve("a.etcd"), "--tenon-delete-limit=3", "--tenon-protect=/a/", "--profile=kubernetes");
                EtcdClient client = new EtcdClient(server)) {
            fill(client);
            refuses(client, "4 keys, the limit of this member is 3");
            assertTrue(shell(server, "allow deletes 5m").get("allowedSeconds").getAsLong() > 0);
            client.ok("KV/DeleteRange", ALL);
            assertEquals(0, client.all().getCount());
        }
    }

    @Test
    void deployedBundleLimitsDeletesWhileItIsThere() throws Exception {
        ImageCopy image = ImageCopy.withShortPoll(folder);
        try (TenonServer server = TenonServer.startFrom(image.home(), folder.resolve("b.etcd")); EtcdClient client = new EtcdClient(server)) {
            assertTrue(shell(server, "allow").get("mostKeys").isJsonNull());
            image.deploy("limit.jar", ImageCopy.jar("delete-limit"));
            server.awaitPrinted("\"file\":\"limit.jar\",\"state\":\"deployed\"");
            assertEquals(1_000, shell(server, "allow").get("mostKeys").getAsLong());
            for (List<Integer> keys : IntStream.rangeClosed(0, 1_000).boxed().gather(Gatherers.windowFixed(100)).toList()) {
                TxnRequest.Builder puts = TxnRequest.newBuilder();
                keys.forEach(key -> puts.addSuccess(RequestOp.newBuilder().setRequestPut(EtcdClient.putOf("key" + key, EtcdClient.bytes("")))));
                client.ok("KV/Txn", puts.build());
            }
            refuses(client, "1,001 keys, the limit of this member is 1,000");
            remove(image, server);
            client.ok("KV/DeleteRange", ALL);
            assertEquals(0, client.all().getCount());
        }
    }

    private static void remove(ImageCopy image, TenonServer server) throws IOException {
        Files.delete(image.deployed("limit.jar"));
        server.awaitPrinted("\"msg\":\"bundle removed from the deploy folder\",\"bundle\":\"io.tenon.delete.limit\"");
    }
}
