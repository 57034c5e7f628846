package io.tenon.blackbox.rollout;

import static io.tenon.blackbox.rollout.RolloutCluster.NOW;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonElement;
import com.google.gson.JsonParser;
import com.google.protobuf.ByteString;
import io.tenon.blackbox.EtcdClient;
import io.tenon.blackbox.EtcdServer;
import io.tenon.blackbox.MetricsScrape;
import io.tenon.blackbox.TenonServer;
import io.tenon.harness.BackgroundLoad;
import io.tenon.servers.Await;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** Three members of Tenon and one of etcd, with TLS between them, swap their transport under load. m3 leads. */
@Timeout(900)
class TransportSwapIT {
    private static final List<String> TENONS = List.of("m1", "m2", "m3");
    /** The test counts elections, and a saturated machine must not cause one. */
    private static final String ELECTION_TIMEOUT = "--election-timeout=3000";
    /** Six segments of the log. The bound is no time, because a busy machine takes minutes for one. */
    private static final long MAX_WRITTEN_BYTES = 384_000_000;
    private static final String VALUE = "a value that resembles the others ".repeat(30);

    @TempDir
    private Path folder;
    private RolloutCluster cluster;

    @Test
    void swapsFailNoRequestAndCauseNoElection() throws Throwable {
        cluster = new RolloutCluster(folder, "m1", "m2", "m3", "etcd");
        try (RolloutCluster _ = cluster; EtcdServer etcd = cluster.launchEtcd("etcd")) {
            cluster.launch("m1", ELECTION_TIMEOUT);
            cluster.launch("m2", ELECTION_TIMEOUT, "--tenon-transport-zstd");
            cluster.launch("m3", ELECTION_TIMEOUT);
            etcd.awaitReady();
            cluster.awaitReady();
            RolloutCluster.lead(cluster.server("m3").endpoint(),
                    Stream.concat(Stream.of(etcd.endpoint()), cluster.servers().stream().map(TenonServer::endpoint)).toList());
            awaitCompressing("m2");

            underLoad(this::swapWithoutElection);
            sendSnapshot();

            cluster.assertEqualHashes();
            assertEquals(List.of(), cluster.servers().stream().flatMap(server -> server.log().lines())
                    .filter(line -> line.matches(".*\"(warn|error)\".*") && line.matches(".*(zstd|lane|upgrade).*")).toList());
            assertFalse(etcd.log().contains("/raft/upgrade"), etcd::log);
        }
    }

    private void swapWithoutElection() throws IOException {
        long term = RolloutCluster.status(cluster.server("m3").endpoint()).getRaftTerm();
        change("m3", "start transport-zstd", "m2", "m3");
        cluster.ok("m1", "start transport-zstd" + NOW);
        awaitCompressing("m1", "m2", "m3");
        change("m1", "update transport-zstd", "m1", "m2", "m3");
        change("m3", "update transport-zstd", "m1", "m2", "m3");
        change("m1", "update transport-http", "m1", "m2", "m3");
        cluster.ok("m2", "stop transport-zstd" + NOW);
        awaitCompressing();
        change("m1", "start transport-zstd", "m1");
        change("m3", "start transport-zstd", "m1", "m3");
        assertEquals(term, RolloutCluster.status(cluster.server("m3").endpoint()).getRaftTerm());
    }

    /** @param running the members that have the bundle afterwards */
    private void change(String member, String command, String... running) {
        cluster.server(member).shell().run(command).ok();
        awaitCompressing(running);
    }

    /** Waits until exactly the links between these members are compressed. */
    private void awaitCompressing(String... running) {
        List<String> names = List.of(running);
        for (String from : TENONS) {
            Map<String, String> wanted = Stream.of("m1", "m2", "m3", "etcd").filter(to -> !to.equals(from))
                    .collect(Collectors.toMap(to -> to, to -> names.contains(from) && names.contains(to) ? "zstd" : "http"));
            Await.value("the transports " + wanted + " on " + from, () -> transports(from), wanted::equals);
        }
    }

    private Map<String, String> transports(String member) {
        return JsonParser.parseString(cluster.server(member).shell().run("members --json").ok()).getAsJsonObject().getAsJsonArray("members").asList().stream()
                .map(JsonElement::getAsJsonObject).filter(row -> !row.get("transport").isJsonNull())
                .collect(Collectors.toMap(row -> row.get("name").getAsString(), row -> row.get("transport").getAsString()));
    }

    private static boolean hasSnapshotAfterRemoval(TenonServer leader) {
        return leader.log().lines().dropWhile(line -> !line.contains("segment removed")).anyMatch(line -> line.contains("saved snapshot"));
    }

    /** m1 misses entries that the leader then releases. Its transports keep running, so the snapshot cannot begin before they are connected. */
    private void sendSnapshot() throws Exception {
        TenonServer leader = cluster.server("m3");
        cluster.server("m1").shell().run("stop raft").ok();
        leader.shell().run("config set snapshot-count=20 snapshot-catchup-entries=10 max-wals=1").ok();
        try (EtcdClient client = new EtcdClient(leader)) {
            // The log is removed in segments of 64 MB. Raft learns of a removal at the next snapshot.
            ByteString value = EtcdClient.bytes(VALUE.repeat(1_000));
            for (long writtenBytes = 0; !hasSnapshotAfterRemoval(leader); writtenBytes += value.size()) {
                assertTrue(writtenBytes < MAX_WRITTEN_BYTES, "no snapshot follows the removal of a segment");
                client.putOk("missed", value);
            }
        }
        cluster.server("m1").shell().run("start raft").ok();
        Await.value("the delivery of a snapshot", () -> leader.log().lines().filter(line -> line.contains("snapshot")).toList(),
                lines -> lines.stream().anyMatch(line -> line.contains("DELIVERED")));
        assertTrue(leader.log().lines().anyMatch(line -> line.contains("sending snapshot") && line.contains("zstd")), leader::log);
        MetricsScrape metrics = MetricsScrape.of("http://" + leader.endpoint());
        assertTrue(metrics.value("etcd_network_snapshot_send_success") >= 1);
        assertTrue(2 * metrics.value("tenon_zstd_sent_bytes_total") < metrics.value("tenon_zstd_raw_bytes_total"));
        assertEquals(0, metrics.value("tenon_zstd_damaged_streams_total"));
        try (EtcdClient client = new EtcdClient(cluster.server("m1"))) {
            Await.until("the state of the snapshot", () -> client.put("after", EtcdClient.bytes(VALUE)).isOk());
        }
    }

    /** Each client counts its puts in the version of a key of its own, which shows a lost or a repeated proposal. */
    private void underLoad(Executable steps) throws Throwable {
        AtomicLong answered = new AtomicLong();
        Map<String, EtcdClient> clients = TENONS.stream().collect(Collectors.toMap(name -> name, name -> new EtcdClient(cluster.server(name))));
        try (BackgroundLoad load = new BackgroundLoad()) {
            clients.forEach((name, client) -> {
                String key = "counter/" + name;
                AtomicLong version = new AtomicLong();
                load.repeat(name, Duration.ofMillis(5), () -> {
                    client.putOk(key, EtcdClient.bytes(VALUE));
                    assertEquals(version.incrementAndGet(), client.get(key).getKvs(0).getVersion());
                    answered.incrementAndGet();
                });
            });
            Await.until("the first answers", () -> answered.get() >= 30 || load.hasFailed());
            steps.execute();
        } finally {
            clients.values().forEach(EtcdClient::close);
        }
        System.err.printf("%,d puts and as many reads were answered%n", answered.get());
    }
}
