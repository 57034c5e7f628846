package io.tenon.blackbox.rollout;

import static io.tenon.blackbox.rollout.RolloutCluster.NOW;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.tenon.blackbox.EtcdClient;
import io.tenon.blackbox.Etcdctl;
import io.tenon.blackbox.TenonServer;
import io.tenon.blackbox.TenonUtil;
import io.tenon.blackbox.V2Client;
import io.tenon.blackbox.rollout.TroubleBundle.Mistake;
import io.tenon.harness.OperatorShell;
import io.tenon.servers.Await;
import io.tenon.servers.CommandResult;
import io.tenon.servers.FileTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Each form of {@code rollout} on one cluster of three members with TLS. The tests run in order, because a new member has to adopt the choices of all. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Timeout(600)
class RolloutIT {
    private static final String SMALL_QUOTA = "--quota-backend-bytes=2097152";
    private static final String QUOTA_BYTES = "1073741824";
    private static final String PATCH = "99.0.0";

    @TempDir
    private static Path folder;
    private static RolloutCluster cluster;

    @BeforeAll
    static void start() throws IOException {
        cluster = RolloutCluster.start(folder, SMALL_QUOTA);
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @BeforeEach
    void awaitCluster() throws IOException {
        cluster.lead("m3");
        cluster.awaitReady();
    }

    private static List<String> onAll(String value) {
        return Collections.nCopies(3, value);
    }

    private static int statusOfV2(TenonServer server) throws InterruptedException {
        try (V2Client client = new V2Client(server.endpoint())) {
            return client.send(V2Client.Call.get("/v2/keys/")).status();
        }
    }

    @Test
    @Order(1)
    void quotaIsRaisedDuringNoSpace() throws Exception {
        var etcdctl = new Etcdctl(cluster.server("m1"));
        try (EtcdClient client = new EtcdClient(cluster.server("m1"))) {
            Await.until("a full store", () -> client.put("fill", ByteString.copyFrom(new byte[256 << 10])).code() == Status.Code.RESOURCE_EXHAUSTED);
            Await.until("the alarm", () -> etcdctl.run("alarm", "list").ok().contains("NOSPACE"));
            long revision = client.get("any").getHeader().getRevision();

            assertTrue(cluster.ok("m1", "set quota-backend-bytes=1GiB").contains("Nothing was changed"));
            assertEquals(onAll("2097152"), cluster.settings("quota-backend-bytes"));
            cluster.ok("m1", "set quota-backend-bytes=1GiB" + NOW);
            assertEquals(onAll(QUOTA_BYTES), cluster.settings("quota-backend-bytes"));
            assertEquals(revision, client.get("any").getHeader().getRevision());
        }
        etcdctl.run("alarm", "disarm").ok();
        for (TenonServer server : cluster.servers()) {
            try (EtcdClient client = new EtcdClient(server)) {
                client.putOk("fill", ByteString.copyFrom(new byte[256 << 10]));
            }
        }
        // The size of the store grows when its engine has written the puts.
        CommandResult undo = Await.value("the refusal of the undo", () -> cluster.run("m1", "undo"), plan -> plan.exitCode() != 0);
        cluster.assertFailed(undo, "--quota-backend-bytes=2097152 would refuse the writes of clients");
    }

    @Test
    @Order(2)
    void bundlesStartAndStopWithTheLeaderLast() throws Throwable {
        cluster.underLoad(() -> {
            String output = cluster.ok("m3", "start api-v2" + NOW);
            List<String> passed = output.lines().filter(line -> line.contains(": passed")).map(line -> line.substring(0, 2)).toList();
            assertEquals(List.of("m1", "m2", "m3"), passed, output);
            for (TenonServer server : cluster.servers()) {
                assertEquals(200, statusOfV2(server));
            }
            cluster.ok("m2", "stop raft-prevote" + NOW);
            assertEquals(onAll(""), cluster.versions("raft-prevote"));
        });
    }

    @Test
    @Order(3)
    void enginesAreSwapped() throws Throwable {
        cluster.underLoad(() -> cluster.ok("m1", "storage rocksdb" + NOW));
        assertEquals(onAll("rocksdb"), cluster.engines());
    }

    @Test
    @Order(4)
    void signedJarIsDeployedAndUndone() throws Throwable {
        List<String> shipped = cluster.versions("mvcc");
        cluster.underLoad(() -> {
            cluster.ok("m2", "deploy " + cluster.jars().patch("mvcc", PATCH) + NOW);
            assertEquals(onAll(PATCH), cluster.versions("mvcc"));
            cluster.ok("m1", "undo" + NOW);
        });
        assertEquals(shipped, cluster.versions("mvcc"));
    }

    @Test
    @Order(5)
    void failingJarNeverReachesASecondMember() throws Throwable {
        String exported = cluster.ok("m3", "export");
        cluster.underLoad(() -> {
            try (TroubleWriter _ = new TroubleWriter(cluster.servers())) {
                cluster.assertFailed(cluster.run("m3", "deploy " + cluster.jars().trouble("1.0.0", Mistake.THROWS) + " --yes"), "was taken back: ");
            }
        });
        assertEquals(List.of("m1"), cluster.thatPrinted(TroubleBundle.STARTED + Mistake.THROWS));
        assertEquals(onAll(""), cluster.versions("trouble"));
        assertEquals(exported, cluster.ok("m3", "export"));
    }

    @Test
    @Order(6)
    void editedExportIsApplied() throws Throwable {
        Path jar = cluster.jars().trouble("1.0.1", Mistake.NONE);
        Path file = Files.writeString(folder.resolve("cluster.yaml"), cluster.ok("m1", "export").replace("  raft-prevote: stopped\n", "")
                + "\njars:\n  trouble: " + jar + "\nmembers:\n  m2:\n    settings:\n      snapshot-count: 12345\n");
        cluster.underLoad(() -> cluster.ok("m1", "apply " + file + NOW));

        assertEquals(onAll("1.0.1"), cluster.versions("trouble"));
        assertFalse(cluster.versions("raft-prevote").contains(""));
        assertEquals(List.of(false, true, false), cluster.settings("snapshot-count").stream().map("12345"::equals).toList());
        assertTrue(cluster.ok("m3", "status").startsWith("No differences; 3 of 3"));
    }

    @Test
    @Order(7)
    void replacedMemberAdoptsBeforeItServes() throws Exception {
        Path belowAFile = Files.createFile(folder.resolve("file")).resolve("backup");
        cluster.assertFailed(cluster.run("m1", "set tenon-backup-url=" + belowAFile + NOW), "cannot upload changes to the backup");
        cluster.ok("m1", "set tenon-backup-url=" + Files.createDirectory(folder.resolve("backup")) + NOW);
        Await.until("a base", () -> cluster.server("m1").shell().run("backup verify").output().contains("has the hash of this member's"));
        cluster.replace("m2", RolloutCluster.status(cluster.server("m2").endpoint()).getHeader().getMemberId(), SMALL_QUOTA).awaitReady();

        TenonServer replaced = cluster.server("m2");
        String beforeServing = replaced.log().substring(0, replaced.log().indexOf("ready to serve client requests"));
        assertTrue(beforeServing.contains(TroubleBundle.STARTED) && beforeServing.contains("rocksdb"), beforeServing);
        Await.until("the new member's backup", () -> replaced.log().contains("the continuous backup is connected"));
        assertFalse(replaced.log().contains("began a new timeline"), replaced::log);
        assertEquals(200, statusOfV2(replaced));
        assertEquals("rocksdb", OperatorShell.line(replaced.shell().run("storage").ok(), "engine"));
        assertEquals(QUOTA_BYTES, cluster.setting("m2", "quota-backend-bytes"));
        assertEquals("12345", cluster.setting("m2", "snapshot-count"));
        // Its store has been above the quota of its flag before it got that of the cluster. An alarm would now refuse the write.
        try (EtcdClient client = new EtcdClient(replaced)) {
            client.assertServed();
        }
        cluster.assertEqualHashes();
        cluster.awaitReady();
        assertTrue(cluster.ok("m1", "status").startsWith("No differences; 3 of 3"));
    }

    @Test
    @Order(8)
    void newMemberWithoutSignersWaitsForTheFix() throws Exception {
        String reason = "this member accepts no jars; start it with --tenon-rollout-signers-file";
        String fix = "99.0.1";
        // Without an added bundle, the member has all that it needs to serve with the shipped code.
        cluster.ok("m3", "reset trouble" + NOW);
        cluster.ok("m3", "deploy " + cluster.jars().patch("mvcc", fix) + NOW);
        long id = RolloutCluster.status(cluster.server("m1").endpoint()).getHeader().getMemberId();
        TenonServer replaced = cluster.replace("m1", id, "--tenon-rollout-signers-file=");

        Await.value(RolloutCluster.TIMEOUT, "the warning of the start", replaced::log,
                log -> log.lines().anyMatch(line -> line.contains("the start waits") && line.contains(reason)));
        Await.value("the reason in diag", () -> replaced.shell().run("diag").ok().replaceAll("\\s+", " "),
                diag -> diag.contains("the cluster's choices clients it cannot adopt") && diag.contains(reason));

        replaced.shell().run("config set tenon-rollout-signers-file " + cluster.signersFile() + " --keep").ok();
        replaced.awaitReady();
        // The new value restarts the bundle that holds the start.
        String log = replaced.log();
        assertTrue(log.substring(0, log.indexOf("ready to serve client requests")).contains(fix), log);
    }

    @Test
    @Order(9)
    void recoveryRestoresTheChoicesButNotForACopy() throws Exception {
        Path backup = folder.resolve("backup");
        Path export = folder.resolve("export");
        cluster.ok("m3", "deploy " + cluster.jars().trouble("1.0.2", Mistake.NONE) + " " + cluster.jars().notes() + NOW);
        cluster.ok("m3", "set tenon-backup-url=" + backup + " tenon-protect=/app/" + NOW);
        cluster.ok("m1", "export " + export);
        Await.value("the choices in the backup", () -> TenonUtil.run("recover", backup).out(), report -> report.contains("--tenon-protect=/app/: restored"));
        checkCopy(backup);

        cluster.servers().forEach(TenonServer::kill);
        for (String name : List.of("m1", "m2", "m3")) {
            FileTree.remove(cluster.server(name).dataDirectory());
            String report = TenonUtil.run("recover", backup, "--data-dir", cluster.server(name).dataDirectory(), "--name", name).ok();
            assertTrue(report.matches("(?s).*jar of notes [^\n]*SET ASIDE.*jar of trouble [^\n]*WAIT.*"), report);
        }
        // Two members that run would begin a timeline, from which the third would be recovered.
        for (String name : List.of("m1", "m2", "m3")) {
            cluster.launch(name, SMALL_QUOTA);
        }
        cluster.servers().forEach(RolloutIT::awaitMissingJar);
        try (Stream<Path> files = Files.list(export)) {
            cluster.ok("m2", "deploy " + files.map(Path::toString).filter(file -> file.matches(".*/(trouble|mvcc)-[^/]*jar")).collect(Collectors.joining(" ")));
        }
        cluster.awaitReady();
        assertEquals(onAll("1.0.2"), cluster.versions("trouble"));
        assertEquals(onAll("/app/"), cluster.settings("tenon-protect"));
        Await.until("the second timeline", () -> timelines(backup) == 2);

        assertTrue(diag(cluster.server("m1")).contains("the recovery had no jar of notes"));
        cluster.ok("m1", "apply " + export + NOW);
        assertEquals(onAll("1.0.0"), cluster.versions("notes"));
        assertFalse(diag(cluster.server("m1")).contains("the recovery"));
        String exported = Files.readString(export.resolve("choices.yaml"));
        assertEquals(exported.strip(), cluster.ok("m3", "export").strip());
        String plan = CommandResult.of(OperatorShell.command(cluster.server("m3").dataDirectory(), "-c", "rollout apply -"), Map.of(), exported).ok();
        assertTrue(plan.contains("This changes no choice"), plan);
    }

    /** The recovery records the peer URL of the original member, and only the flags of the copy have another one. */
    private static void checkCopy(Path backup) {
        TenonUtil.run("recover", backup, "--data-dir", folder.resolve("copy"), "--name", "m1", "--alone").ok();
        try (TenonServer copy = TenonServer.launch(folder.resolve("copy"), "--name=m1")) {
            awaitMissingJar(copy);
            copy.shell().run("rollout serve --yes").ok();
            copy.awaitReady();
            assertEquals("/app/", RolloutCluster.setting(copy, "tenon-protect"));
            assertTrue(diag(copy).contains("run: rollout set tenon-backup-url=" + backup + " --yes"), () -> diag(copy));
            copy.shell().run("rollout reset backup notes trouble" + NOW).ok();
            assertFalse(diag(copy).contains("the recovery"), () -> diag(copy));
        }
        assertEquals(1, timelines(backup));
    }

    private static void awaitMissingJar(TenonServer server) {
        Await.value(RolloutCluster.TIMEOUT, "the wait for a jar", server::log, log -> log.contains("it cannot adopt the cluster's choice of jar of"));
        assertFalse(server.log().contains("ready to serve client requests"));
    }

    private static String diag(TenonServer server) {
        return server.shell().run("diag").output().replaceAll("\\s+", " ");
    }

    private static int timelines(Path backup) {
        return backup.resolve("timelines").toFile().list().length;
    }
}
