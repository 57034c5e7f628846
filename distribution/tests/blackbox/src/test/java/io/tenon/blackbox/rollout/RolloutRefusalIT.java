package io.tenon.blackbox.rollout;

import static io.tenon.blackbox.rollout.RolloutCluster.ELECTION_TIMEOUT;
import static io.tenon.blackbox.rollout.RolloutCluster.NOW;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.tenon.blackbox.EtcdClient;
import io.tenon.blackbox.EtcdServer;
import io.tenon.blackbox.Etcdctl;
import io.tenon.blackbox.InitialCluster;
import io.tenon.blackbox.TenonServer;
import io.tenon.blackbox.rollout.TroubleBundle.Mistake;
import io.tenon.servers.Await;
import io.tenon.servers.CommandResult;
import io.tenon.servers.JarSigning;
import io.tenon.testkit.TlsClient;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Members that refuse a change, and members that take no part. */
@Timeout(600)
class RolloutRefusalIT {
    private static final String FLAG = "snapshot-count";
    private static final String SET = "set " + FLAG + "=1234";
    private static final String UNCHANGED = "Nothing was changed";

    @TempDir
    private Path folder;

    @Test
    void localConfigurationOfOneMemberRefuses() throws IOException {
        try (RolloutCluster cluster = new RolloutCluster(folder, "m1", "m2", "m3")) {
            cluster.launch("m1");
            cluster.launch("m2", "--tenon-rollout-locked=log-level", "--tenon-rollout-signers-file=");
            cluster.launch("m3", "--tenon-rollout=off");
            cluster.awaitReady(List.of("m1", "m2"));
            cluster.lead("m1");
            String own = cluster.setting("m3", FLAG);

            cluster.assertFailed(cluster.run("m1", SET + NOW), "m3 ", "--tenon-rollout", UNCHANGED);
            cluster.assertFailed(cluster.run("m3", SET + NOW), "--tenon-rollout");
            cluster.assertFailed(cluster.run("m1", "set log-level=debug --without m3" + NOW), "m2 refuses: ", "--tenon-rollout-locked", UNCHANGED);
            cluster.assertFailed(cluster.run("m1", "deploy " + cluster.jars().trouble("1.0.0", Mistake.NONE) + " --without m3" + NOW),
                    "m2 refuses: ", "--tenon-rollout-signers-file", UNCHANGED);
            assertEquals(List.of("info", "info", "info"), cluster.settings("log-level"));
            assertEquals(List.of(), cluster.thatPrinted(TroubleBundle.STARTED));

            cluster.assertFailed(cluster.run("m1", SET + " --without m3" + NOW), "m3 was skipped");
            cluster.server("m3").kill();
            cluster.server("m3").start();
            assertEquals(List.of("1234", "1234", own), cluster.settings(FLAG));
        }
    }

    @Test
    void misspelledLockIsRefusedLiveAndAtAStart() {
        Path data = folder.resolve("data");
        try (TenonServer server = TenonServer.start(data, "--tenon-rollout-locked=audit,future:notes")) {
            CommandResult refused = server.shell().run("config set tenon-rollout-locked log-levle");
            assertTrue(refused.exitCode() == 1 && refused.output().contains("locks nothing"), refused::toString);
            assertEquals("audit,future:notes", RolloutCluster.setting(server, "tenon-rollout-locked"));
            server.shell().run("rollout status").ok();
        }
        String log = TenonServer.logOfFailedStart(data, "--tenon-rollout-locked=log-levle");
        assertTrue(log.contains("write future:log-levle"), log);
    }

    @Test
    void badValuesAndUntrustedJarsChangeNothing() throws IOException {
        try (RolloutCluster cluster = new RolloutCluster(folder, "m1")) {
            cluster.launch("m1");
            cluster.awaitReady();
            RolloutJars jars = cluster.jars();
            cluster.ok("m1", "deploy " + jars.trouble("2.0.0", Mistake.NONE) + NOW);
            String exported = cluster.ok("m1", "export");

            cluster.assertFailed(cluster.run("m1", "deploy " + jars.unsignedTrouble("3.0.0", Mistake.NONE) + NOW), "signed");
            cluster.assertFailed(cluster.run("m1", "deploy " + JarSigning.newKey("other").sign(jars.unsignedTrouble("3.0.0", Mistake.NONE)) + NOW), "CN=other");
            cluster.assertFailed(cluster.run("m1", "deploy " + jars.trouble("1.0.0", Mistake.NONE) + NOW), "replay");
            cluster.assertFailed(cluster.run("m1", "deploy " + jars.ofEarlierRelease("lease", "99.0.0") + NOW), "it was built for Tenon 0.1");
            cluster.assertFailed(cluster.run("m1", "set " + FLAG + "=many" + NOW), FLAG);
            cluster.assertFailed(cluster.run("m1", "set peer-trusted-ca-file=/dev/null" + NOW), "peer-trusted-ca-file");
            cluster.assertFailed(cluster.run("m1", "set tenon-rollout=insecure" + NOW), "tenon-rollout");
            cluster.assertFailed(cluster.run("m1", "storage none" + NOW), "none");
            assertEquals(List.of("2.0.0"), cluster.versions("trouble"));
            assertEquals(exported, cluster.ok("m1", "export"));

            // Only a temporary stop holds against the flag of a protection.
            cluster.server("m1").shell().run("stop fairness").ok();
            cluster.assertFailed(cluster.run("m1", "set tenon-quotas=/a/=1keys" + NOW), "the bundle fairness, which is stopped");
            cluster.ok("m1", "apply " + Files.writeString(folder.resolve("quota.yaml"), "settings: {tenon-quotas: /a/=1keys}\nbundles: {fairness: running}\n") + NOW);
            assertEquals("/a/=1keys", cluster.setting("m1", "tenon-quotas"));
            assertAlarmOfATrialIsDisarmed(cluster);
        }
    }

    private static void assertAlarmOfATrialIsDisarmed(RolloutCluster cluster) {
        CompletableFuture<CommandResult> command = cluster.begin("m1", "set quota-backend-bytes=1MiB --yes --observe 1h");
        cluster.awaitObserved("m1");
        try (EtcdClient client = new EtcdClient(cluster.server("m1"))) {
            ByteString large = ByteString.copyFrom(new byte[1 << 20]);
            assertEquals(Status.Code.RESOURCE_EXHAUSTED, client.put("large", large).code());
            cluster.assertFailed(command.join(), "was taken back", "space exceeded");
            assertEquals(Status.Code.OK, client.put("large", large).code());
        }
    }

    /** No client writes during these trials, and authentication is on. */
    @Test
    void changeThatStopsWritesOrProbesIsTakenBack() throws Exception {
        try (RolloutCluster cluster = new RolloutCluster(folder, "m1")) {
            TenonServer server = cluster.launch("m1", "--bcrypt-cost=4");
            cluster.awaitReady();
            var etcdctl = new Etcdctl(server);
            for (String command : List.of("put other 1", "put " + TroubleBundle.KEY + " 1", "user add root:secret", "auth enable")) {
                etcdctl.run(command.split(" ", -1)).ok();
            }
            String[] read = {"--user=root:secret", "get", "", "--prefix", "--write-out=json"};
            String before = etcdctl.run(read).ok();
            RolloutJars jars = cluster.jars();

            cluster.assertFailed(cluster.run("m1", "set max-txn-ops=0" + NOW), "would refuse the requests of clients");
            cluster.assertFailed(cluster.run("m1", "deploy " + jars.trouble("1.0.0", Mistake.REFUSES_PUTS) + NOW), "refuses every put", "a planted rule");
            cluster.assertFailed(cluster.run("m1", "deploy " + jars.trouble("1.0.1", Mistake.THROWS_AT_DELETES) + NOW), "was taken back", "a planted mistake");
            cluster.assertFailed(cluster.run("m1", "deploy " + jars.trouble("1.0.2", Mistake.HIDES_PROBE) + NOW), "GET /readyz", "status 404");
            cluster.ok("m1", "deploy " + jars.trouble("1.0.3", Mistake.ACCEPTS_ONLY_KEY) + NOW);
            cluster.ok("m1", "set tenon-protect=" + TroubleBundle.KEY + " tenon-quotas=t=1keys" + NOW);
            assertEquals(before, etcdctl.run(read).ok());
        }
    }

    @Test
    void ownChoicesCountButCannotEndThoseOfTheCluster() throws IOException {
        try (RolloutCluster cluster = new RolloutCluster(folder, "m1")) {
            TenonServer server = cluster.launch("m1");
            cluster.awaitReady();
            cluster.ok("m1", "apply " + Files.writeString(folder.resolve("cluster.yaml"), "settings: {" + FLAG + ": 1234, tenon-protect: /a/}\n"
                    + "storage: mvstore\nbundles: {trouble: running, raft-prevote: stopped}\njars: {trouble: " + cluster.jars().trouble("2.0.0", Mistake.NONE)
                    + "}\n") + NOW);
            cluster.assertFailed(server.shell().run("choices reset " + FLAG), "only 'rollout reset " + FLAG);
            cluster.assertFailed(server.shell().run("stop trouble --keep"), "cannot be kept");
            cluster.assertFailed(server.shell().run("config set tenon-protect /b/ --keep"), "the cluster has chosen the protection");
            cluster.assertFailed(server.shell().run("update trouble " + cluster.jars().trouble("1.0.0", Mistake.NONE) + " --keep"), "only a newer jar");
            server.shell().runAll(List.of("config set " + FLAG + "=5678 pre-vote=true --keep", "storage swap bolt --wait")).ok();
            assertTrue(cluster.ok("m1", "set " + FLAG + "=4321" + NOW).contains("keeps its own choice"));
            assertTrue(cluster.ok("m1", "reset tenon-protect").contains("stops delete-limit, which ends a protection"));
            server.stop();
            server.start();
            assertEquals(List.of("5678", "true", "2.0.0", "bolt"), List.of(cluster.setting("m1", FLAG), cluster.setting("m1", "pre-vote"),
                    cluster.version("m1", "trouble"), cluster.engines().getFirst()));
            server.shell().run("choices reset " + FLAG).ok();
            String explained = server.shell().run("config " + FLAG + " --json").ok();
            assertTrue(explained.contains("\"value\":\"4321\",\"from\":\"cluster, by unix:") && explained.contains("in rollout 2"), explained);
        }
    }

    /** Such a client may open the peer port. It names itself as the leader, and sends the leader's report with another value and a later version. */
    @Test
    void clientWithCertificateOfTheSameCaChangesNothing() throws IOException {
        try (RolloutCluster cluster = new RolloutCluster(folder, "m1", "m2")) {
            cluster.launch("m1");
            cluster.launch("m2");
            cluster.awaitReady();
            cluster.lead("m2");
            cluster.ok("m1", SET + NOW);
            String exported = cluster.ok("m1", "export");
            var client = new TlsClient(cluster.authority().issue("root"));
            String leader = Long.toHexString(RolloutCluster.status(cluster.server("m2").endpoint()).getLeader());
            String target = "/tenon/rollout/1/report?from=" + leader + "&stamp=1 HTTP/1.0\r\nHost: localhost\r\n";

            String answer = client.exchange(URI.create(cluster.peerUrl("m2")).getPort(), "TLSv1.3", "localhost", "GET " + target + "\r\n");
            String report = answer.substring(answer.indexOf('{'));
            String changed = report.replace("\"1234\"", "\"4321\"").replaceAll("(\"sequence\": ?\"?)\\d+", "$19999");
            assertTrue(changed.contains("4321") && changed.contains("9999"), report);
            for (String method : List.of("POST ", "PUT ", "GET ")) {
                client.exchange(URI.create(cluster.peerUrl("m1")).getPort(), "TLSv1.3", "localhost",
                        method + target + "Content-Type: application/json\r\nContent-Length: " + changed.length() + "\r\n\r\n" + changed);
            }
            assertEquals(exported, cluster.ok("m1", "export"));
            assertEquals(List.of("1234", "1234"), cluster.settings(FLAG));
        }
    }

    @Test
    void plainHttpNeedsTheConsentOfEachMember() {
        InitialCluster peers = InitialCluster.of("m1", "m2");
        try (TenonServer first = TenonServer.launch(folder.resolve("m1"), peers.flags("m1", ELECTION_TIMEOUT, "--tenon-rollout=insecure"));
             TenonServer second = TenonServer.start(folder.resolve("m2"), peers.flags("m2", ELECTION_TIMEOUT))) {
            first.awaitReady();
            for (TenonServer member : List.of(first, second)) {
                RolloutCluster.awaitInformed(member);
                CommandResult refused = member.shell().run("rollout", SET, NOW);
                assertTrue(refused.exitCode() == 1 && refused.output().contains("--tenon-rollout"), refused::output);
                assertNotEquals("1234", RolloutCluster.setting(member, FLAG));
            }
            second.kill();
            second.launch(List.of("--tenon-rollout=insecure"));
            second.awaitReady();
            Await.value("a plan", () -> first.shell().run("rollout", SET), plan -> plan.exitCode() == 0);
            first.shell().run("rollout", SET, NOW).ok();
            assertEquals("1234", RolloutCluster.setting(second, FLAG));
        }
    }

    /** The third member runs Tenon without the bundle, as an older release does. */
    @Test
    void membersWithoutRolloutsAreNamedAndLeftAlone() throws IOException {
        try (RolloutCluster cluster = new RolloutCluster(folder, "m1", "m2", "etcd", "older");
             EtcdServer etcd = cluster.launchEtcd("etcd");
             TenonServer older = TenonServer.launch(folder.resolve("older"),
                     Stream.concat(Stream.of(cluster.peerFlags("older")), Stream.of("--profile=minimal")).toArray(String[]::new))) {
            cluster.launch("m1");
            cluster.launch("m2");
            etcd.awaitReady();
            older.awaitReady();
            cluster.awaitReady();
            List<String> all = List.of(etcd.endpoint(), older.endpoint(), cluster.server("m1").endpoint(), cluster.server("m2").endpoint());

            RolloutCluster.lead(etcd.endpoint(), all);
            cluster.assertFailed(cluster.run("m1", SET + NOW), "the leader etcd ", "move-leader", UNCHANGED);

            RolloutCluster.lead(cluster.server("m2").endpoint(), all);
            String output = cluster.ok("m1", "stop raft-prevote" + NOW);
            assertTrue(output.contains("Left alone: etcd") && output.contains("Left alone: older"), output);
            assertEquals(List.of("", ""), cluster.versions("raft-prevote"));
            assertTrue(cluster.ok("m1", "set tenon-protect=/app/").contains("is not enforced for calls through etcd or older"));

            RolloutCluster.lead(etcd.endpoint(), all);
            cluster.replace("m1", RolloutCluster.status(cluster.server("m1").endpoint()).getHeader().getMemberId());
            assertEquals("", cluster.version("m1", "raft-prevote"));
            assertTrue(etcd.isAlive() && older.isAlive());
        }
    }
}
