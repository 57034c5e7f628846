package io.tenon.blackbox.kubernetes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.tenon.blackbox.EtcdClient;
import io.tenon.blackbox.Etcdctl;
import io.tenon.blackbox.InitialCluster;
import io.tenon.blackbox.TenonServer;
import io.tenon.servers.Await;
import io.tenon.wire.etcdserverpb.DeleteRangeRequest;
import io.tenon.wire.etcdserverpb.RangeRequest;
import io.tenon.wire.etcdserverpb.RangeResponse;
import io.tenon.wire.etcdserverpb.RequestOp;
import io.tenon.wire.etcdserverpb.TxnRequest;
import io.tenon.wire.mvccpb.KeyValue;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** An informer continues after the revision of its last event, so no restored objects may share one. Needs no control plane. */
class ObjectRevisionsIT {
    private static final int KEYS_IN_TRANSACTION = 100;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path folder;

    @Test
    void eachObjectHasItsOwnRevision() throws Exception {
        try (TenonServer server = TenonServer.start(folder.resolve("data")); EtcdClient client = new EtcdClient(server)) {
            awaitInterpreter(server, client);
            deleteAndRestore(server, "/registry/", 600, "");
            deleteAndRestore(server, "/registry/", 100, " --raw");
            deleteAndRestore(server, "/other-etcd-prefix/", 100, " --raw");
        }
    }

    /** Prints the time of the undo. */
    @Test
    @Tag("long")
    void manyObjectsReturnOnThreeMembers() throws Exception {
        InitialCluster members = InitialCluster.of("first", "second", "third");
        try (TenonServer first = TenonServer.launch(folder.resolve("first"), members.flags("first"));
                TenonServer second = TenonServer.launch(folder.resolve("second"), members.flags("second"));
                TenonServer third = TenonServer.start(folder.resolve("third"), members.flags("third")); EtcdClient client = new EtcdClient(third)) {
            first.awaitReady();
            second.awaitReady();
            awaitInterpreter(third, client);
            System.out.println("10,000 objects were restored in " + deleteAndRestore(third, "/registry/", 10_000, "") + " ms");
            List<TenonServer> byRole = Stream.of(first, second, third).sorted(Comparator.comparing(ObjectRevisionsIT::isLeader)).toList();
            TenonServer follower = byRole.getFirst();
            awaitInterpreter(follower, client);
            restoreWhileLeaderIsKilled(follower, byRole.getLast());
            byRole.get(1).stop();
            var list = follower.shell().run("deleted");
            assertTrue(list.exitCode() == 1 && list.output().contains("INCOMPLETE: this member reaches no quorum"), list::output);
            String preview = follower.shell().run("undelete 1").ok();
            assertTrue(preview.contains("warning: this member reaches no quorum"), preview);
        }
    }

    private static boolean isLeader(TenonServer server) {
        return Etcdctl.ok(server.endpoint(), "endpoint", "status").contains(", true, false, ");
    }

    /** Hundreds of transactions are in flight then. Their objects must all be written, and counted once. */
    private static void restoreWhileLeaderIsKilled(TenonServer follower, TenonServer leader) throws Exception {
        String key = "/registry/configmaps/shop5000/1000";
        try (EtcdClient client = new EtcdClient(follower)) {
            long filled = client.get(key).getHeader().getRevision() + 5_000 / KEYS_IN_TRANSACTION;
            CompletableFuture<Void> killed = CompletableFuture.runAsync(() -> {
                Await.until("the restore to begin", () -> client.get(key).getKvsList().stream().anyMatch(kv -> kv.getCreateRevision() > filled));
                leader.kill();
            });
            System.out.println("5,000 objects were restored in " + deleteAndRestore(follower, "/registry/", 5_000, "") + " ms with a change of the leader");
            killed.join();
        }
    }

    private static String object(String name) {
        return "{\"apiVersion\":\"v1\",\"kind\":\"ConfigMap\",\"metadata\":{\"uid\":\"%s\"},\"data\":{\"x\":\"%s\"}}".formatted(name, "a".repeat(2_000));
    }

    private static void awaitInterpreter(TenonServer server, EtcdClient client) throws Exception {
        client.putOk("/registry/configmaps/other/probe", EtcdClient.bytes(object("probe")));
        Await.until("the bundle kubernetes", () -> server.shell().run("history /registry/configmaps/other/probe --yaml").output().contains("kind: ConfigMap"));
    }

    private static JsonObject json(TenonServer server, String command) {
        return JsonParser.parseString(server.shell().run(command + " --json").ok()).getAsJsonObject();
    }

    /** Returns the milliseconds of the restore. */
    private static long deleteAndRestore(TenonServer server, String prefix, int count, String options) throws Exception {
        String from = prefix + "configmaps/shop" + count + "/";
        RangeRequest range = RangeRequest.newBuilder().setKey(EtcdClient.bytes(from)).setRangeEnd(EtcdClient.bytes(from + "z")).setKeysOnly(true).build();
        try (EtcdClient client = new EtcdClient(server)) {
            for (int first = 0; first < count; first += KEYS_IN_TRANSACTION) {
                TxnRequest.Builder puts = TxnRequest.newBuilder();
                for (int number = first; number < first + KEYS_IN_TRANSACTION; number++) {
                    puts.addSuccess(RequestOp.newBuilder().setRequestPut(EtcdClient.putOf(from + number, EtcdClient.bytes(object("u" + number)))));
                }
                client.ok("KV/Txn", puts.build());
            }
            client.ok("KV/DeleteRange", DeleteRangeRequest.newBuilder().setKey(range.getKey()).setRangeEnd(range.getRangeEnd()).build());
            // The first command after the deletion must know it.
            long line = json(server, "deleted --all").getAsJsonArray("deleted").asList().stream()
                    .mapToLong(one -> one.getAsJsonObject().get("number").getAsLong()).max().orElseThrow();
            JsonObject answer = json(server, "undelete " + line + " --yes --no-wait" + options);
            assertEquals(count, RangeResponse.parseFrom(client.ok("KV/Range", range)).getKvsList().stream().map(KeyValue::getModRevision).distinct().count());
            assertEquals(count, answer.get("restored").getAsInt());
            return answer.get("tookMillis").getAsLong();
        }
    }
}
