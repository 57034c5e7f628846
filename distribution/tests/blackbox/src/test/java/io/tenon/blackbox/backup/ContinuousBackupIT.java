package io.tenon.blackbox.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.tenon.blackbox.EtcdClient;
import io.tenon.blackbox.Etcdctl;
import io.tenon.blackbox.InitialCluster;
import io.tenon.blackbox.TenonServer;
import io.tenon.blackbox.TenonUtil;
import io.tenon.harness.ServerKind;
import io.tenon.servers.Await;
import io.tenon.servers.CommandResult;
import io.tenon.servers.FileTree;
import io.tenon.testkit.backup.FaultyProxy;
import io.tenon.testkit.backup.S3Server;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** The stories of {@code docs/backup.md}, with one member that uploads. */
class ContinuousBackupIT {
    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path folder;

    private Path target() {
        return folder.resolve("backups");
    }

    private List<Path> objects() throws IOException {
        try (Stream<Path> files = Files.walk(target())) {
            return files.filter(Files::isRegularFile).sorted().toList();
        }
    }

    private static void assertContains(String part, String text) {
        assertTrue(text.contains(part), text);
    }

    @Test
    void shellFallsBackToTheBackupAfterACompaction() throws Exception {
        try (TenonServer server = TenonServer.start(folder.resolve("node"), "--tenon-backup-url=" + target(), "--tenon-recycle-bin-age=0s",
                "--tenon-snapshot-every=1h"); EtcdClient client = new EtcdClient(server)) {
            BackupView.await(server, 1);
            client.putOk("/gone/one", EtcdClient.bytes("deleted"));
            long good = client.putOk("/app/one", EtcdClient.bytes("good"));
            Etcdctl.ok(server.endpoint(), "del", "--prefix", "/gone/");
            client.putOk("/app/one", EtcdClient.bytes("bad"));
            Await.until("the record of the deletion", () -> server.shell().run("deleted").ok().contains("/gone/"));
            long last = client.putOk("/other", EtcdClient.bytes(""));
            client.compact(last);
            BackupView.await(server, last);

            assertFalse(server.shell().run("history /app/one").ok().contains("good"));
            assertContains("good", server.shell().run("history /app/one --backup").ok());
            assertContains("deleted", server.shell().run("history /gone/one").ok());
            assertContains("from the continuous backup", server.shell().run("restore /app/ --revision " + good + " --yes").ok());
            assertEquals("good", client.get("/app/one").getKvs(0).getValue().toStringUtf8());
            assertContains(" backup", server.shell().run("deleted").ok());
            server.shell().run("undelete 1 --yes").ok();
            assertEquals("deleted", client.get("/gone/one").getKvs(0).getValue().toStringUtf8());
            assertContains("the backup begins later", server.shell().run("restore /app/ --at \"yesterday 14:02\"").output());
            assertTrue(server.shell().run("backup save").ok().matches("(?s)saved a base at revision \\d+, and saved the snapshot .*\\.db\\s*"));
        }
    }

    @Test
    void restoredClusterHasUsersAndBeginsANewTimeline() throws Exception {
        Path key = Files.writeString(folder.resolve("key"), "ab".repeat(32) + "\n");
        Path snapshot = folder.resolve("snapshot.db");
        InitialCluster cluster = InitialCluster.of("m1");
        try (TenonServer server = TenonServer.start(folder.resolve("node"), cluster.flags("m1", "--tenon-backup-url=" + target(),
                "--tenon-backup-key-file=" + key))) {
            String first = BackupView.await(server, 1).timeline();
            Etcdctl.ok(server.endpoint(), "put", "secret-name", "secret-value");
            Etcdctl.ok(server.endpoint(), "user", "add", "root:password");
            Etcdctl.ok(server.endpoint(), "auth", "enable");
            server.stop();
            List<Path> old = objects();
            for (Path object : old) {
                assertFalse(Files.readString(object, StandardCharsets.ISO_8859_1).contains("secret"), object.toString());
            }
            assertContains("is encrypted; give its key", TenonUtil.run("backup", "restore", target(), "-o", snapshot).err());
            assertContains("Recovered revision 2 ", TenonUtil.ok("backup", "restore", target(), "-o", snapshot, "--key-file", key));

            FileTree.remove(server.dataDirectory());
            TenonUtil.ok("snapshot", "restore", snapshot, "--data-dir", server.dataDirectory(), "--name=m1", "--initial-cluster=" + cluster.members(),
                    "--initial-advertise-peer-urls=" + cluster.urls().get("m1"));
            server.start();
            assertEquals("secret-value", Etcdctl.ok(server.endpoint(), "--user=root:password", "get", "secret-name", "--print-value-only"));
            assertEquals(first.replace("-1-", "-2-"), BackupView.await(server, 2).timeline());
            assertEquals(old.stream().filter(file -> file.startsWith(target().resolve(first))).toList(),
                    objects().stream().filter(file -> file.startsWith(target().resolve(first))).toList());
            assertContains("choose one with --timeline", TenonUtil.run("backup", "verify", target(), "--key-file", key).err());
            assertContains("objects are intact", TenonUtil.ok("backup", "verify", target(), "--key-file", key, "--timeline", first));
        }
    }

    @Test
    void outageBeyondTheBufferIsBridgedOrNamedAsAGap() throws Exception {
        try (S3Server s3 = new S3Server(folder.resolve("s3")); FaultyProxy proxy = new FaultyProxy(s3.port());
                TenonServer server = TenonServer.startWith(S3Server.ENVIRONMENT, folder.resolve("node"), "--log-level=debug",
                        "--tenon-backup-url=" + S3Server.url("prod", proxy.port()), "--tenon-backup-buffer-bytes=1048576");
                EtcdClient client = new EtcdClient(server)) {
            BackupView.await(server, 1);
            long bridged = overflowDuringOutage(server, client, proxy);
            proxy.set(FaultyProxy.Fault.NONE);
            assertEquals(0, BackupView.await(server, bridged).gaps());

            long lost = overflowDuringOutage(server, client, proxy);
            client.compact(lost);
            proxy.set(FaultyProxy.Fault.NONE);
            assertEquals(1, BackupView.await(server, lost).gaps());
            assertContains("the backup has a gap", server.shell().run("restore / --revision " + (lost - 1)).output());
            assertContains("from the continuous backup", server.shell().run("restore / --revision " + (bridged - 1)).ok());
            String metrics = new String(URI.create("http://" + server.endpoint() + "/metrics").toURL().openStream().readAllBytes(), StandardCharsets.UTF_8);
            assertContains("\ntenon_backup_gaps 1\n", metrics);
            assertContains("\ntenon_backup_recoverable 1\n", metrics);
            // The manual of the image has the rules of the alerts.
            List<String> alerted = Pattern.compile("tenon_backup_\\w+").matcher(Files.readString(ServerKind.image().resolve("docs/backup.md"))).results()
                    .map(found -> found.group()).toList();
            assertTrue(alerted.size() > 5, alerted.toString());
            alerted.forEach(name -> assertContains("\n" + name + " ", metrics));

            String shown = server.log() + server.shell().run("config --all").output() + metrics;
            assertFalse(shown.contains(S3Server.ACCESS_KEY) || shown.contains(S3Server.SECRET_KEY));
        }
    }

    /** Returns the last revision. */
    private static long overflowDuringOutage(TenonServer server, EtcdClient client, FaultyProxy proxy) throws Exception {
        proxy.set(FaultyProxy.Fault.REFUSE);
        long revision = 0;
        for (int count = 0; count < 30; count++) {
            revision = client.putOk("/large", ByteString.copyFrom(new byte[100_000]));
        }
        Await.until("the problem", () -> server.shell().run("backup").ok().contains("cannot upload changes"));
        return revision;
    }

    @Test
    void changedObjectFailsTheVerificationUntilItExpires() throws Exception {
        try (TenonServer server = TenonServer.start(folder.resolve("node"), "--tenon-backup-url=" + target(), "--tenon-backup-verify-every=0s");
                EtcdClient client = new EtcdClient(server)) {
            BackupView.await(server, 1);
            BackupView.await(server, client.putOk("/one", EtcdClient.bytes("1")));
            Path changed = objects().stream().filter(file -> file.toString().matches(".*-r2-.*\\.changes")).findFirst().orElseThrow();
            Files.write(changed, new byte[] {1}, StandardOpenOption.APPEND);
            CommandResult failed = server.shell().run("backup verify");
            assertNotEquals(0, failed.exitCode());
            assertContains(changed.getFileName().toString(), failed.output());
            assertContains(changed.getFileName().toString(), TenonUtil.run("backup", "verify", target()).err());
            // The member saves a new base by itself, which does not need that object.
            Await.until("a new base", () -> objects().stream().filter(file -> file.toString().endsWith(".base")).count() == 2);
            server.stop();
            try (TenonServer again = server.withFlags("--tenon-backup-url=" + target(), "--tenon-backup-keep=1s", "--tenon-backup-base-every=1s",
                    "--tenon-backup-verify-every=1s")) {
                again.start();
                Etcdctl.ok(again.endpoint(), "put", "/two", "2");
                Await.until("the removal", () -> Files.notExists(changed));
                Await.until("a verification", () -> BackupView.await(again, 3).json().get("verificationFailure").isJsonNull());
                assertIdle(again);
            }
        }
    }

    /** Three more verifications pass, while bases and removals would be due, too. */
    private void assertIdle(TenonServer server) throws IOException {
        Runnable awaitVerifications = () -> {
            long before = server.log().lines().filter(line -> line.contains("verified the backup")).count();
            Await.until("verifications", () -> server.log().lines().filter(line -> line.contains("verified the backup")).count() >= before + 3);
        };
        awaitVerifications.run();
        List<Path> before = objects();
        awaitVerifications.run();
        assertEquals(before, objects());
    }

    @Test
    void emptiedTargetIsReportedAndGetsANewTimeline() throws Exception {
        try (TenonServer server = TenonServer.start(folder.resolve("node"), "--tenon-backup-url=" + target(), "--tenon-backup-verify-every=0s");
                EtcdClient client = new EtcdClient(server)) {
            String first = BackupView.await(server, 1).timeline();
            FileTree.remove(target());
            BackupView view = BackupView.await(server, client.putOk("/one", EtcdClient.bytes("1")));
            assertEquals(first.replaceFirst("-1$", "-2"), view.timeline());
            assertContains("the timeline " + first + " was missing from the target", view.json().get("problem").getAsString());
            assertContains("Recovered revision 2 ", TenonUtil.ok("backup", "restore", target(), "-o", folder.resolve("s.db")));
        }
    }

    @Test
    void snapshotFromTheLeaderLeavesNoGap() throws Exception {
        InitialCluster first = InitialCluster.of("leader");
        InitialCluster both = first.with("learner");
        try (TenonServer leader = TenonServer.start(folder.resolve("leader"), first.flags("leader", "--snapshot-count=10", "--snapshot-catchup-entries=5",
                "--max-wals=1"));
                EtcdClient client = new EtcdClient(leader)) {
            Etcdctl.ok(leader.endpoint(), "member", "add", "learner", "--learner", "--peer-urls=" + both.urls().get("learner"));
            try (TenonServer learner = TenonServer.start(folder.resolve("learner"), both.flags("learner", "--initial-cluster-state=existing",
                    "--tenon-backup-url=" + target()))) {
                BackupView.await(learner, 1);
                learner.kill();
                for (int number = 2; number <= 60; number++) {
                    client.putOk("/key", EtcdClient.bytes("value " + number));
                }
                // The leader sends entries for as long as it has their file of the log, which holds 64 MB.
                for (int number = 61; number <= 210; number++) {
                    client.putOk("/large", ByteString.copyFrom(new byte[1_000_000]));
                }
                learner.start();
                assertContains("installed snapshot", learner.log());
                assertEquals(0, BackupView.await(learner, 210).gaps());
                assertContains("value\\x2030", learner.shell().run("history /key --backup --limit 100").ok());
                assertContains("has the hash of this member's", learner.shell().run("backup verify").ok());
                assertContains("Recovered revision 30 ", TenonUtil.run("backup", "restore", target(), "--revision=30", "-o", folder.resolve("s.db")).ok());
                leader.kill();
                Await.until("the report of the lost leader", () -> learner.shell().run("backup").ok().contains("has not reached the leader"));
            }
        }
    }
}
