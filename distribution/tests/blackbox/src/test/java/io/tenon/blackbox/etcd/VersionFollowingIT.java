package io.tenon.blackbox.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.blackbox.EtcdClient;
import io.tenon.blackbox.Etcdctl;
import io.tenon.blackbox.GatewayClient;
import io.tenon.blackbox.InitialCluster;
import io.tenon.blackbox.TenonServer;
import io.tenon.harness.OperatorShell;
import io.tenon.servers.Await;
import io.tenon.wire.etcdserverpb.AuthenticateRequest;
import io.tenon.wire.etcdserverpb.AuthenticateResponse;
import io.tenon.wire.etcdserverpb.DowngradeRequest;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A member whose peer has another version: with {@code --tenon-compat} it reports that, and without the flag its process restarts by itself. */
class VersionFollowingIT {

    @TempDir
    Path folder;

    private static List<String> versionsOfStarts(TenonServer server) {
        return server.log().lines().filter(line -> line.contains("\"msg\":\"starting\"")).map(line -> line.replaceAll(".*\"compat\":\"(3\\.\\d).*", "$1"))
                .toList();
    }

    private static void awaitClusterVersion(TenonServer server, String version) {
        server.shell().awaitStatus(status -> OperatorShell.line(status, "cluster version").equals(version));
    }

    @Test
    void memberReportsWithFlagAndFollowsWithout() throws Exception {
        InitialCluster cluster = InitialCluster.of("ahead", "behind");
        try (TenonServer ahead = TenonServer.launch(folder.resolve("ahead"), cluster.flags("ahead", "--tenon-compat=3.6"));
             TenonServer behind = TenonServer.start(folder.resolve("behind"), cluster.flags("behind", "--tenon-compat=3.5"))) {
            String status = behind.shell().awaitStatus(text -> text.contains("version held back"));
            assertTrue(status.contains("--tenon-compat=3.5 fixes its version"), status);
            assertTrue(behind.log().contains("this member holds the cluster's version back"), behind.log());
            try (GatewayClient http = new GatewayClient(behind)) {
                assertTrue(http.get("/metrics").body().contains("\ntenon_version_held_back 1\n"));
            }

            behind.stop();
            try (TenonServer follower = behind.withFlags(cluster.flags("behind", "--bcrypt-cost=4"));
                 TenonServer downgraded = ahead.withFlags(cluster.flags("ahead", "--tenon-compat=3.5"))) {
                follower.start();
                awaitClusterVersion(ahead, "3.6.0");
                assertEquals(List.of("3.5", "3.6"), versionsOfStarts(follower));

                downgrade(ahead, downgraded);
                assertEquals(List.of("3.5", "3.6", "3.5"), versionsOfStarts(follower));

                memberThatRequiresAuthStaysAfterAuthDisable(cluster, downgraded, follower);
            }
        }
    }

    /** Both members run as 3.5, and only the one ahead has the flag. */
    private static void memberThatRequiresAuthStaysAfterAuthDisable(InitialCluster cluster, TenonServer ahead, TenonServer behind) throws Exception {
        Await.until("the last restart has ended", () -> new Etcdctl(behind).run("get", "key").exitCode() == 0);
        Etcdctl.ok(behind.endpoint(), "user", "add", "root:sesame");
        Etcdctl.ok(behind.endpoint(), "auth", "enable");
        behind.stop();
        try (TenonServer strict = behind.withFlags(cluster.flags("behind", "--tenon-require-auth"));
             TenonServer upgraded = ahead.withFlags(cluster.flags("ahead", "--tenon-compat=3.6"))) {
            strict.start();
            disableAuth(strict);
            ahead.stop();
            upgraded.start();
            strict.awaitPrinted("--tenon-require-auth would end the start");
            assertEquals(List.of("3.5"), versionsOfStarts(strict));
            try (EtcdClient client = new EtcdClient(strict)) {
                client.putOk("key", EtcdClient.bytes("value"));
            }
        }
    }

    private static void disableAuth(TenonServer server) throws Exception {
        String token;
        try (EtcdClient client = new EtcdClient(server)) {
            AuthenticateRequest login = AuthenticateRequest.newBuilder().setName("root").setPassword("sesame").build();
            token = AuthenticateResponse.parseFrom(client.ok("Auth/Authenticate", login)).getToken();
        }
        try (GatewayClient root = new GatewayClient(server, "Authorization", token)) {
            String outcome = root.outcome("/v3/auth/disable", "{}");
            assertTrue(outcome.startsWith("200 "), outcome);
        }
    }

    /** Takes only this member back to 3.5, and waits until the downgrade has ended, which needs the other member too. */
    private static void downgrade(TenonServer ahead, TenonServer downgraded) {
        try (EtcdClient client = new EtcdClient(ahead)) {
            client.ok("Maintenance/Downgrade", DowngradeRequest.newBuilder().setAction(DowngradeRequest.DowngradeAction.ENABLE).setVersion("3.5").build());
        }
        awaitClusterVersion(ahead, "3.5.0");
        ahead.stop();
        downgraded.start();
        downgraded.awaitPrinted("\"msg\":\"downgrade\",\"enabled\":false");
    }
}
