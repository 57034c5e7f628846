package io.tenon.blackbox;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.tenon.harness.ManyProcessors;
import io.tenon.harness.RawCalls;
import io.tenon.servers.Await;
import io.tenon.servers.FreePorts;
import io.tenon.wire.etcdserverpb.AlarmRequest;
import io.tenon.wire.etcdserverpb.AlarmType;
import io.tenon.wire.etcdserverpb.LeaseGrantRequest;
import io.tenon.wire.etcdserverpb.LeaseRevokeRequest;
import io.tenon.wire.etcdserverpb.PutRequest;
import io.tenon.wire.etcdserverpb.TxnRequest;
import io.tenon.wire.etcdserverpb.WatchCreateRequest;
import io.tenon.wire.etcdserverpb.WatchRequest;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code /metrics}, as dashboards and alerts for etcd read it. */
class MetricsIT {
    private static final String METRICS = "http://127.0.0.1:" + FreePorts.next();

    @TempDir
    private static Path directory;
    private static TenonServer first;
    private static TenonServer second;
    private static EtcdClient client;

    @BeforeAll
    static void start() throws Exception {
        InitialCluster cluster = InitialCluster.of("one", "two");
        first = TenonServer.launch(directory.resolve("one.etcd"), cluster.flags("one", "--listen-metrics-urls=" + METRICS, "--metrics=extensive"));
        second = TenonServer.launch(directory.resolve("two.etcd"), cluster.flags("two"));
        first.awaitReady();
        second.awaitReady();
        client = new EtcdClient(first);
        client.assertServed();
    }

    @AfterAll
    static void stop() {
        client.close();
        first.close();
        second.close();
    }

    private static MetricsScrape scrape() throws Exception {
        return MetricsScrape.of("http://" + first.endpoint());
    }

    private static List<String> lines(String resource) throws IOException {
        try (var in = MetricsIT.class.getResourceAsStream("/" + resource)) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8).lines().filter(line -> !line.startsWith("#")).toList();
        }
    }

    /** The first member of a test cluster has {@link ManyProcessors}. */
    @Test
    void memberWithManyProcessorsHasSeparateThreads() throws Exception {
        List<String> threads = scrape().find("tenon_loop_cpu_seconds_total").stream().map(series -> series.labels().get("thread")).toList();
        assertTrue(threads.containsAll(List.of("tenon-raft", "tenon-log", "tenon-apply")), threads.toString());
    }

    @Test
    void etcdMetricsHaveTypesAndLabels() throws Exception {
        MetricsScrape now = scrape();
        var here = new ArrayList<String>();
        List<String> expected = lines("etcd-metrics.txt");
        for (String line : expected) {
            String name = line.substring(0, line.indexOf(' '));
            String type = now.types().getOrDefault(name, "missing");
            var labels = now.find(type.equals("histogram") ? name + "_count" : name).stream().flatMap(series -> series.labels().keySet().stream())
                    .collect(Collectors.toCollection(TreeSet::new));
            here.add((name + " " + type + " " + String.join(",", labels)).strip());
        }
        assertEquals(String.join("\n", expected), String.join("\n", here));
    }

    /** Name, type and labels as {@code etcd-metrics-3.7.txt} has them. */
    private static String shape(MetricsScrape now, String name) {
        boolean isHistogram = "histogram".equals(now.types().get(name));
        List<MetricsScrape.Series> series = now.find(isHistogram ? name + "_bucket" : name);
        String labels = series.stream().flatMap(one -> one.labels().keySet().stream()).distinct().sorted().collect(Collectors.joining(","));
        List<String> bounds = series.stream().map(one -> one.labels().getOrDefault("le", "+Inf")).filter(bound -> !bound.equals("+Inf"))
                .sorted(Comparator.comparingDouble(Double::parseDouble)).toList();
        return name + " " + now.types().getOrDefault(name, "missing") + " " + labels + (isHistogram ? " " + bounds.getFirst() + " " + bounds.getLast() : "");
    }

    @Test
    void laterMetricsAppearWithLaterVersions() throws Exception {
        List<String> expected = lines("etcd-metrics-3.7.txt");
        List<String> names = expected.stream().map(line -> line.substring(0, line.indexOf(' '))).toList();
        assertEquals(List.of(), names.stream().filter(scrape().types()::containsKey).toList(), "in 3.5");
        try (TenonServer later = TenonServer.start(directory.resolve("later"), "--tenon-compat=3.7", "--feature-gates=CompactHashCheck=true");
                EtcdClient user = new EtcdClient(later)) {
            user.putOk("a", ByteString.EMPTY);
            user.get("a");
            user.ok("Maintenance/Alarm", AlarmRequest.newBuilder().setAction(AlarmRequest.AlarmAction.ACTIVATE).setAlarm(AlarmType.NOSPACE).build());
            MetricsScrape now = MetricsScrape.of("http://" + later.endpoint());
            assertEquals(String.join("\n", expected), names.stream().map(name -> shape(now, name)).collect(Collectors.joining("\n")));
            String self = now.find("etcd_server_id").getFirst().labels().get("server_id");
            assertEquals(1, now.value("etcd_network_known_peers{Local=\"" + self + "\",Remote=\"" + self + "\"}"));
            assertEquals(1, now.value("etcd_server_feature_enabled{name=\"CompactHashCheck\",stage=\"ALPHA\"}"));
            assertEquals(0, now.value("etcd_server_feature_enabled{name=\"InitialCorruptCheck\",stage=\"ALPHA\"}"));
            assertEquals(1, now.value("etcd_server_request_duration_seconds_count{type=\"Put\",success=\"true\"}"));
            assertTrue(now.value("etcd_server_range_duration_seconds_count{success=\"true\"}") >= 1);
        }
    }

    @Test
    void dashboardAndAlertQueriesFindSeries() throws Exception {
        MetricsScrape now = scrape();
        assertEquals(List.of(), lines("mixin-queries.txt").stream().filter(selector -> now.find(selector).isEmpty()).toList());
    }

    /** The metrics of an engine swap exist only after the first one. */
    @Test
    void tenonDashboardQueriesFindSeries() throws Exception {
        MetricsScrape now = scrape();
        List<String> names = Pattern.compile("(?:tenon|jvm)_\\w+").matcher(Files.readString(Path.of("../../../docs/grafana.json"))).results()
                .map(MatchResult::group).distinct().toList();
        assertTrue(names.size() > 10, names::toString);
        assertEquals(List.of(), names.stream().filter(name -> !name.startsWith("tenon_swap_") && now.find(name).isEmpty()).toList());
    }

    /** Checks how much a series grows during an action. */
    private static void assertGrowth(MetricsScrape before, MetricsScrape after, String selector, double by) {
        assertEquals(by, after.value(selector) - (before.find(selector).isEmpty() ? 0 : before.value(selector)), selector);
    }

    @Test
    void countersFollowClientRequests() throws Exception {
        MetricsScrape before = scrape();
        client.putOk("metrics/a", ByteString.copyFromUtf8("12345"));
        client.get("metrics/a");
        client.ok("KV/Txn", TxnRequest.getDefaultInstance());
        client.ok("Lease/LeaseGrant", LeaseGrantRequest.newBuilder().setID(7).setTTL(100).build());
        client.ok("Lease/LeaseRevoke", LeaseRevokeRequest.newBuilder().setID(7).build());
        assertTrue(!client.call("KV/Put", PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("a")).setLease(8).build()).status().isOk());
        MetricsScrape after = scrape();
        assertGrowth(before, after, "etcd_mvcc_put_total", 1);
        assertGrowth(before, after, "etcd_mvcc_range_total", 1);
        assertGrowth(before, after, "etcd_debugging_mvcc_total_put_size_in_bytes", "metrics/a12345".length());
        assertGrowth(before, after, "etcd_debugging_mvcc_keys_total", 1);
        assertGrowth(before, after, "etcd_debugging_lease_granted_total", 1);
        assertGrowth(before, after, "etcd_debugging_lease_revoked_total", 1);
        assertGrowth(before, after, "etcd_debugging_lease_ttl_total_sum", 100);
        assertGrowth(before, after, "grpc_server_started_total{grpc_method=\"Put\"}", 2);
        assertGrowth(before, after, "grpc_server_msg_received_total{grpc_method=\"Put\"}", 2);
        assertGrowth(before, after, "grpc_server_msg_sent_total{grpc_method=\"Put\"}", 1);
        assertGrowth(before, after, "grpc_server_handled_total{grpc_method=\"Put\",grpc_code=\"OK\"}", 1);
        assertGrowth(before, after, "grpc_server_handled_total{grpc_method=\"Put\",grpc_code=\"NotFound\"}", 1);
        assertGrowth(before, after, "grpc_server_handling_seconds_count{grpc_method=\"Put\"}", 2);
        assertGrowth(before, after, "etcd_server_apply_duration_seconds_count{op=\"Put\",success=\"true\"}", 1);
        assertGrowth(before, after, "etcd_server_apply_duration_seconds_count{op=\"Put\",success=\"false\"}", 1);
        assertTrue(after.value("etcd_network_client_grpc_received_bytes_total") > before.value("etcd_network_client_grpc_received_bytes_total"));
        assertTrue(after.value("etcd_network_client_grpc_sent_bytes_total") > before.value("etcd_network_client_grpc_sent_bytes_total"));
        assertTrue(after.value("etcd_disk_wal_fsync_duration_seconds_count") > before.value("etcd_disk_wal_fsync_duration_seconds_count"));
        assertEquals(1, after.value("etcd_server_has_leader"));
    }

    @Test
    void watcherIsCountedUntilClientDisconnects() throws Exception {
        String open = "grpc_server_started_total{grpc_method=\"Watch\",grpc_service=\"etcdserverpb.Watch\",grpc_type=\"bidi_stream\"}";
        String over = open.replace("started", "handled");
        MetricsScrape before = scrape();
        RawCalls.Stream watch = client.calls().stream("Watch/Watch");
        watch.send(WatchRequest.newBuilder().setCreateRequest(WatchCreateRequest.newBuilder().setKey(EtcdClient.bytes("metrics/watched"))).build()
                .toByteArray());
        watch.next();
        client.putOk("metrics/watched", ByteString.EMPTY);
        watch.next();
        MetricsScrape meanwhile = scrape();
        assertGrowth(before, meanwhile, "etcd_debugging_mvcc_watcher_total", 1);
        assertGrowth(before, meanwhile, "etcd_debugging_mvcc_watch_stream_total", 1);
        assertGrowth(before, meanwhile, "etcd_debugging_mvcc_events_total", 1);
        assertGrowth(before, meanwhile, open, 1);
        assertGrowth(before, meanwhile, over, 0);
        watch.cancel();
        Await.value("the end of the watcher", () -> scrape().value("etcd_debugging_mvcc_watcher_total"),
                now -> now <= before.value("etcd_debugging_mvcc_watcher_total"));
        assertGrowth(before, scrape(), over.replace("{", "{grpc_code=\"Canceled\","), 1);
    }

    @Test
    void peerMetricsNameOtherMembers() throws Exception {
        MetricsScrape other = MetricsScrape.of("http://" + second.endpoint());
        MetricsScrape here = scrape();
        assertEquals(1, here.value("etcd_server_is_leader") + other.value("etcd_server_is_leader"));
        String id = other.find("etcd_server_id").getFirst().labels().get("server_id");
        String self = here.find("etcd_server_id").getFirst().labels().get("server_id");
        assertEquals(1, here.value("etcd_network_active_peers{Local=\"" + self + "\",Remote=\"" + id + "\"}"));
        assertTrue(here.value("etcd_network_peer_sent_bytes_total{To=\"" + id + "\"}") > 0);
        assertTrue(here.value("etcd_network_peer_received_bytes_total{From=\"" + id + "\"}") > 0);
        assertTrue(here.value("tenon_appends_sent_total") + other.value("tenon_appends_sent_total") > 0);
        assertTrue(here.value("tenon_appends_received_total") + other.value("tenon_appends_received_total") > 0);
        Await.until("a probe of a peer", () -> scrape().value("etcd_network_peer_round_trip_time_seconds_count") > 0);
    }

    @Test
    void metricsPortServesMetrics() throws Exception {
        // Optional bundles add their metrics some seconds after the start.
        Await.value("the same metrics on both ports", () -> List.of(scrape().types(), MetricsScrape.of(METRICS).types()),
                both -> both.getFirst().equals(both.getLast()));
    }
}
