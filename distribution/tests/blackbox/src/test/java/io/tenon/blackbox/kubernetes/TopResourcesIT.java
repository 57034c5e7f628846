package io.tenon.blackbox.kubernetes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.blackbox.MetricsScrape;
import io.tenon.blackbox.TenonServer;
import io.tenon.servers.Await;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A client lists all pods in a loop, with the real kube-apiserver and kube-controller-manager. */
@Tag("long")
class TopResourcesIT {
    private static final ApiResource LEASE = new ApiResource("coordination.k8s.io/v1", "Lease", "leases", ApiResource.Scope.NAMESPACED);
    private static final String LEADER = "kube-controller-manager";
    private static final int PODS = 30;
    private static final int NODES = 5;
    private static final int OPEN_LISTS = 12;
    /** The leader renews every 2 s, so these outlast the 15 s of its lease. */
    private static final int LEADER_RENEWALS = 10;
    private static final Duration RENEWALS_TIMEOUT = Duration.ofMinutes(2);

    private final AtomicBoolean listing = new AtomicBoolean(true);
    @TempDir
    private Path folder;

    @Test
    @Timeout(600)
    void repeatedListOfAllPodsIsNamedAndDisturbsNoLease() throws Exception {
        ControlPlane.assumePrograms();
        // With its cache, the API server answers most lists by itself.
        List<String> flags = List.of("--watch-cache-sizes=pods#0", "--disable-admission-plugins=ServiceAccount");
        try (TenonServer server = TenonServer.start(folder.resolve("a"), "--tenon-audit");
                ControlPlane plane = new ControlPlane(folder.resolve("plane"), server.endpoint(), flags)) {
            plane.startApiServer();
            plane.restartControllers(List.of("--leader-elect=true"));
            plane.await("the namespace", "get", "namespace", "default");
            plane.await("a leader", "get", "lease", "--namespace=kube-system", LEADER);
            try (ApiServerClient heavy = plane.connect(); ApiServerClient quiet = plane.connect(); ExecutorService threads = Executors.newCachedThreadPool()) {
                createPods(heavy);
                List<Future<?>> lists = Stream.<Future<?>>generate(() -> threads.submit(() -> listPods(heavy))).limit(OPEN_LISTS).toList();
                try {
                    renewNodesBesideLeader(quiet);
                    String top = server.shell().run("top --by bytes --since 1m --limit 4").ok();
                    String heaviest = top.lines().dropWhile(line -> !line.startsWith("CLIENT")).skip(1).findFirst().orElseThrow();
                    assertTrue(heaviest.matches("127\\.0\\.0\\.1 +pods +list Range.*"), top);
                } finally {
                    listing.set(false);
                }
                for (Future<?> list : lists) {
                    list.get();
                }
            }
            MetricsScrape metrics = MetricsScrape.of("http://" + server.endpoint());
            assertEquals(0, metrics.value("tenon_fairness_refused_total"));
            assertEquals(0, metrics.value("tenon_audit_dropped_records_total"));
        }
    }

    private static void createPods(ApiServerClient client) {
        for (int pod = 0; pod < PODS; pod++) {
            client.create(ApiResource.POD, "default", "{metadata: {name: web-%d, annotations: {filler: %s}}, spec: {containers: [{name: web, image: web}]}}"
                    .formatted(pod, "x".repeat(30_000)));
        }
    }

    private void listPods(ApiServerClient client) {
        while (listing.get()) {
            assertEquals(PODS, client.list(ApiResource.POD, ApiResource.POD.path("")).items().size());
        }
    }

    /** Renews the leases of nodes as kubelets do, until the leader has renewed its own often enough. A leader that loses its lease exits. */
    private static void renewNodesBesideLeader(ApiServerClient client) {
        List<ApiObject> nodes = IntStream.range(0, NODES)
                .mapToObj(node -> client.create(LEASE, "kube-node-lease", "{metadata: {name: node-%d}, spec: {leaseDurationSeconds: 40}}".formatted(node)))
                .toList();
        Set<String> renewals = new HashSet<>();
        Set<String> terms = new HashSet<>();
        Await.value(RENEWALS_TIMEOUT, "the renewals of the leader", () -> {
            TimeUnit.MILLISECONDS.sleep(500);
            String now = Instant.now().toString().substring(0, "2026-01-01T00:00:00".length()) + ".000000Z";
            nodes.forEach(node -> client.patch(node, "{spec: {renewTime: '%s'}}".formatted(now)));
            ApiObject leader = client.get(LEASE, "kube-system", LEADER);
            terms.add(leader.text("spec.holderIdentity") + " since " + leader.text("spec.acquireTime"));
            renewals.add(leader.text("spec.renewTime"));
            return renewals.size();
        }, seen -> seen > LEADER_RENEWALS);
        assertEquals(1, terms.size(), terms.toString());
    }
}
