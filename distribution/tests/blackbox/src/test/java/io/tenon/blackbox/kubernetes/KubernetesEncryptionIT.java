package io.tenon.blackbox.kubernetes;

import static io.tenon.blackbox.EtcdClient.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.blackbox.EtcdClient;
import io.tenon.blackbox.TenonServer;
import io.tenon.blackbox.V2Client;
import io.tenon.blackbox.rollout.RolloutCluster;
import io.tenon.harness.BackgroundLoad;
import io.tenon.harness.FileSearch;
import io.tenon.harness.KeyFile;
import io.tenon.servers.Await;
import io.tenon.servers.CommandResult;
import io.tenon.servers.FreePorts;
import io.tenon.servers.LocalAuthority;
import io.tenon.wire.etcdserverpb.MoveLeaderRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Rollouts turn encryption at rest on and rotate its key, while the real kube-apiserver uses three members. It and the peers connect with TLS. */
class KubernetesEncryptionIT {
    /** The secrets share no part, so that compression leaves them as they are. */
    private static final String NAME = "kq7wzx2m";
    private static final String VALUE = "Vb4nRt9c";
    private static final List<String> SECRETS = List.of(NAME, VALUE, "/registry/");
    private static final String SECRET = "{metadata: {name: " + NAME + "-%d}, stringData: {password: " + VALUE + "}}";

    private final AtomicInteger written = new AtomicInteger();
    private final List<String> urls = new ArrayList<>();

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path folder;

    @Test
    @Timeout(900)
    void noRequestFailsAndNoFileShowsASecret() throws Exception {
        ControlPlane.assumePrograms();
        LocalAuthority authority = LocalAuthority.in(Files.createDirectories(folder.resolve("client-ca")));
        LocalAuthority.Issued own = authority.issue("kubernetes", "ip:127.0.0.1");
        try (RolloutCluster cluster = RolloutCluster.start(folder, server -> withClientTls(server, authority, own));
                ControlPlane plane = new ControlPlane(folder.resolve("plane"), String.join(",", urls),
                        List.of("--etcd-cafile=" + authority.certificate(), "--etcd-certfile=" + own.certificate(), "--etcd-keyfile=" + own.key()))) {
            plane.startApiServer();
            plane.await("the namespace", "get", "namespace", "default");
            try (ApiServerClient client = plane.connect()) {
                write(client);
                for (TenonServer server : cluster.servers()) {
                    Await.value("the secrets in plain files", () -> FileSearch.find(server.dataDirectory(), SECRETS), found -> found.size() == SECRETS.size());
                }
                List<String> failuresBefore = failures(plane);
                try (BackgroundLoad load = new BackgroundLoad()) {
                    load.repeat("kube-apiserver's client", Duration.ofMillis(100), () -> write(client));
                    for (String name : List.of("first.key", "second.key")) {
                        int before = written.get();
                        KeyFile key = KeyFile.create(folder.resolve(name));
                        cluster.ok("m2", change(key));
                        cluster.servers().forEach(server -> key.awaitComplete(server.shell()));
                        Await.until("a write during the rollout", () -> written.get() > before || load.hasFailed());
                        assertHidden(cluster);
                    }
                }
                assertEquals(failuresBefore, failures(plane));
                catchUpBySnapshot(cluster, client);
                killDuringWrites(cluster, client);
                for (int number = 0; number < written.get(); number += 2) {
                    assertEquals(Base64.getEncoder().encodeToString(bytes(VALUE).toByteArray()),
                            client.get(ApiResource.SECRET, "default", NAME + "-" + number).text("data.password"));
                }
            }
            assertTrue(Pattern.compile("(?m)^etcd_debugging_mvcc_compact_revision [1-9]").matcher(metrics(cluster.server("m1"))).find());
            assertHidden(cluster);
        }
    }

    /** The test's own calls use the plain port. */
    private List<String> withClientTls(TenonServer server, LocalAuthority authority, LocalAuthority.Issued own) {
        urls.add("https://127.0.0.1:" + FreePorts.next());
        return List.of("--listen-client-urls=http://" + server.endpoint() + "," + urls.getLast(), "--cert-file=" + own.certificate(), "--key-file=" + own.key(),
                "--trusted-ca-file=" + authority.certificate(), "--client-cert-auth");
    }

    private static String metrics(TenonServer server) throws InterruptedException {
        try (V2Client http = new V2Client(server.endpoint())) {
            return http.send(V2Client.Call.get("/metrics")).body();
        }
    }

    /** Creates two Secrets, and deletes the one with the odd number. The client throws at the first error. */
    private void write(ApiServerClient client) {
        client.create(ApiResource.SECRET, "default", SECRET.formatted(written.get()));
        client.delete(client.create(ApiResource.SECRET, "default", SECRET.formatted(written.get() + 1)), "{}");
        written.addAndGet(2);
    }

    /** etcd's client repeats some failed requests, and logs each. */
    private List<String> failures(ControlPlane plane) throws IOException {
        return Stream.concat(Files.readAllLines(folder.resolve("plane/apiserver.log")).stream().filter(line -> line.contains("unary invoker failed")),
                plane.ok("get", "--raw", "/metrics").lines().filter(line -> line.startsWith("etcd_request_errors_total"))).toList();
    }

    private static String change(KeyFile key) {
        return "set " + KeyFile.FLAG + "=" + key.path() + RolloutCluster.NOW;
    }

    private static void assertHidden(RolloutCluster cluster) throws IOException {
        for (TenonServer server : cluster.servers()) {
            assertEquals(Map.of(), FileSearch.find(server.dataDirectory(), SECRETS), server.dataDirectory()::toString);
        }
    }

    /** A rotation removes the older entries of the log. The member that has missed it needs a snapshot, and then follows the rotation. */
    private void catchUpBySnapshot(RolloutCluster cluster, ApiServerClient client) throws Exception {
        TenonServer down = cluster.server("m1");
        cluster.lead("m3");
        down.stop();
        write(client);
        try (EtcdClient direct = new EtcdClient(cluster.server("m3"))) {
            // More than a follower keeps in memory. The present leader keeps all that a member lacks, so a follower takes over.
            for (int put = 0; put < 3; put++) {
                direct.putOk("large", bytes("x".repeat(1 << 20)));
            }
            direct.ok("Maintenance/MoveLeader", MoveLeaderRequest.newBuilder().setTargetID(memberId(cluster.server("m2"))).build());
        }
        KeyFile key = KeyFile.create(folder.resolve("third.key"));
        CommandResult skipping = cluster.server("m2").shell().run("rollout", change(key), "--without m1");
        assertTrue(skipping.output().contains("skipped"), skipping::output);
        Stream.of("m2", "m3").forEach(name -> key.awaitComplete(cluster.server(name).shell()));
        down.start();
        down.awaitPrinted("installed snapshot");
        assertHidden(cluster);
        key.awaitComplete(down.shell());
    }

    private static long memberId(TenonServer server) throws Exception {
        try (EtcdClient direct = new EtcdClient(server)) {
            return direct.get("any").getHeader().getMemberId();
        }
    }

    /** A request of kube-apiserver to the killed member would fail, so the writes go to the leader directly. */
    private void killDuringWrites(RolloutCluster cluster, ApiServerClient client) throws Exception {
        write(client);
        cluster.lead("m3");
        try (EtcdClient direct = new EtcdClient(cluster.server("m3")); BackgroundLoad load = new BackgroundLoad()) {
            AtomicInteger puts = new AtomicInteger();
            load.repeat("writer", () -> direct.putOk(NAME + puts.incrementAndGet(), bytes(VALUE)));
            Await.until("some puts", () -> puts.get() > 10 || load.hasFailed());
            cluster.server("m2").kill();
        }
        assertHidden(cluster);
        cluster.server("m2").start();
        cluster.assertEqualHashes();
    }
}
