package io.tenon.blackbox;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.tenon.harness.BackgroundLoad;
import io.tenon.harness.RawCalls;
import io.tenon.servers.Await;
import io.tenon.wire.etcdserverpb.MemberAddRequest;
import io.tenon.wire.etcdserverpb.RangeRequest;
import io.tenon.wire.etcdserverpb.TxnRequest;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The command {@code top} with real clients, on a voter and on a learner. */
class TopIT {
    private static final RangeRequest ALL_PODS = RangeRequest.newBuilder().setKey(EtcdClient.bytes("/registry/pods/"))
            .setRangeEnd(EtcdClient.bytes("/registry/pods0")).build();

    @TempDir
    private Path folder;

    /** These fields of each row. */
    private static List<String> rows(TenonServer server, String command, String... fields) {
        JsonObject answer = JsonParser.parseString(server.shell().run(command + " --json").ok()).getAsJsonObject();
        return answer.getAsJsonArray("rows").asList().stream().map(JsonElement::getAsJsonObject)
                .map(row -> Stream.of(fields).map(field -> row.get(field).toString().replace("\"", "")).collect(Collectors.joining(" "))).toList();
    }

    @Test
    void topWorksOnVoterAndLearnerAndOutlastsAnUpdate() throws Exception {
        InitialCluster first = InitialCluster.of("voter");
        InitialCluster both = first.with("learner");
        try (TenonServer voter = TenonServer.start(folder.resolve("voter"), first.flags("voter")); EtcdClient client = new EtcdClient(voter)) {
            client.ok("Cluster/MemberAdd", MemberAddRequest.newBuilder().addPeerURLs(both.urls().get("learner")).setIsLearner(true).build());
            client.putOk("/registry/pods/shop/web", EtcdClient.bytes("p".repeat(100_000)));
            for (int list = 0; list < 5; list++) {
                client.ok("KV/Range", ALL_PODS);
            }
            Await.value("the lists", () -> rows(voter, "top --by bytes --since 10m", "client", "resource", "kind", "calls"),
                    found -> !found.isEmpty() && found.getFirst().equals("127.0.0.1 pods list Range 5"));
            try (TenonServer learner = TenonServer.start(folder.resolve("learner"), both.flags("learner", "--initial-cluster-state=existing"))) {
                // A member knows the times of revisions only after it has caught up.
                Await.until("a write in the learner's log", () -> {
                    client.putOk("/registry/example.com/widgets/shop/w", EtcdClient.bytes("widget"));
                    return learner.shell().run("top --since 10m").output().contains("widgets.example.com  put");
                });
                assertTrue(learner.shell().run("top").ok().contains("The log has no reads"));
            }
            updateAndStopUnderLoadFailNoRequest(voter, client);
        }
    }

    /** The small puts have more calls, more bytes, and more time, because they wait for each other. */
    @Test
    void firstRowIsTheTransactionThatKeepsTheApplyLoopBusy() throws Exception {
        try (TenonServer server = TenonServer.start(folder.resolve("data")); EtcdClient client = new EtcdClient(server)) {
            TxnRequest.Builder sorting = TxnRequest.newBuilder();
            sorting.addSuccessBuilder().setRequestPut(EtcdClient.putOf("/reports/last", EtcdClient.ZERO));
            for (int range = 0; range < 100; range++) {
                sorting.addSuccessBuilder().setRequestRange(ALL_PODS.toBuilder().setSortTarget(RangeRequest.SortTarget.VALUE)
                        .setSortOrder(RangeRequest.SortOrder.DESCEND).setLimit(1).setKeysOnly(true));
            }
            List<RawCalls.Pending> puts = IntStream.range(0, 1_000).mapToObj(key -> client.calls().begin("KV/Put",
                    EtcdClient.putOf("/registry/pods/shop/" + key, EtcdClient.bytes("p".repeat(200))).toByteArray())).toList();
            for (RawCalls.Pending put : puts) {
                assertTrue(put.end().isOk());
            }
            List<String> order = List.of();
            for (int sent = 0; sent < 50 && order.indexOf("/reports/") != 0; sent++) {
                client.ok("KV/Txn", sorting.build());
                order = rows(server, "top --since 10m", "prefix").stream().filter(prefix -> prefix.startsWith("/")).toList();
            }
            assertEquals(List.of("/reports/", "/registry/pods/"), order);
        }
    }

    private static void updateAndStopUnderLoadFailNoRequest(TenonServer server, EtcdClient client) throws Exception {
        try (BackgroundLoad load = new BackgroundLoad()) {
            load.repeat("the writer", () -> client.putOk("/app/key", EtcdClient.bytes("value")));
            server.shell().run("update top").ok();
            Await.value("calls after the update", () -> rows(server, "top prefixes", "prefix"), prefixes -> prefixes.contains("/app/"));
            assertTrue(server.shell().run("stop top").ok().startsWith("top stopped\n"));
            client.assertServed();
        }
    }
}
