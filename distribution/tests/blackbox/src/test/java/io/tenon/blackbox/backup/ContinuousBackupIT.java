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
import io.tenon.servers.Await;
import io.tenon.servers.CommandResult;
import io.tenon.servers.FileTree;
import io.tenon.wire.etcdserverpb.RequestOp;
import io.tenon.wire.etcdserverpb.TxnRequest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** The stories of {@code docs/backup.md}, with one member that uploads. */
class ContinuousBackupIT {
    private static final ByteString LARGE_VALUE = ByteString.copyFrom(new byte[1_000_000]);

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path folder;

    private Path target() {
        return folder.resolve("backups");
    }

    private List<Path> objects() throws IOException {
        try (Stream<Path> files = Files.walk(target())) {
            return files.filter(Files::isRegularFile).sorted().toList();
        } catch (UncheckedIOException failure) {
            if (failure.getCause() instanceof NoSuchFileException) {
                // An upload has renamed its file meanwhile.
                return objects();
            }
            throw failure;
        }
    }

    private static void assertContains(String part, String text) {
        assertTrue(text.contains(part), text);
    }

    @Test
    void emptiedTargetGetsANewTimelineThatTheShellReads() throws Exception {
        try (TenonServer server = TenonServer.start(folder.resolve("node"), "--tenon-backup-url=" + target(), BackupView.SHORT_DELAY,
                "--tenon-backup-verify-every=0s", "--tenon-recycle-bin-age=0s", "--tenon-snapshot-every=1h"); EtcdClient client = new EtcdClient(server)) {
            assertEmptiedTargetIsReported(server, client);
            assertShellReadsTheBackupAfterACompaction(server, client);
        }
    }

    private void assertEmptiedTargetIsReported(TenonServer server, EtcdClient client) throws Exception {
        String first = BackupView.await(server, 1).timeline();
        Files.move(target(), folder.resolve("removed"));
        long revision = client.putOk("/one", EtcdClient.bytes("1"));
        // Soon after a listing, the member uploads first and lists afterwards. It reports the old timeline between the two.
        Await.until("the member leaves " + first, () -> !BackupView.await(server, revision).timeline().equals(first));
        BackupView view = BackupView.await(server, revision);
        assertEquals(first.replaceFirst("-1$", "-2"), view.timeline());
        assertContains("the timeline " + first + " was missing from the target", view.json().get("problem").getAsString());
        assertContains("Recovered revision 2 ", new DirectBackupCall("restore", target(), "-o=" + folder.resolve("s.db")).okWithoutWarnings());
    }

    private static void assertShellReadsTheBackupAfterACompaction(TenonServer server, EtcdClient client) throws Exception {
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

    /** The keys of the deletion take more than the buffer, and the target fails until after the compaction. */
    @Test
    void compactionAfterALargeDeletionLeavesNoGap() throws Exception {
        try (TenonServer server = TenonServer.startWith(Map.of("TENON_HEAP", "128m"), folder.resolve("node"), "--tenon-backup-url=" + target(),
                BackupView.SHORT_DELAY, "--tenon-recycle-bin-age=0s"); EtcdClient client = new EtcdClient(server)) {
            long revision = 0;
            for (int key = 0; key < 1500; key++) {
                revision = client.putOk("/long/" + key + "k".repeat(16_000), ByteString.EMPTY);
            }
            BackupView.await(server, revision);
            Path away = Files.move(target(), folder.resolve("away"));
            Files.createFile(target());
            Etcdctl.ok(server.endpoint(), "del", "--prefix", "/long/");
            long last = client.putOk("/other", ByteString.EMPTY);
            Etcdctl.ok(server.endpoint(), "compact", Long.toString(last));
            Thread.sleep(Duration.ofSeconds(2));
            Files.delete(target());
            Files.move(away, target());
            BackupView view = BackupView.await(server, last);
            assertEquals(0, view.gaps(), view::toString);
            assertTrue(view.firstRevision() <= revision, view::toString);
            server.awaitPrinted("finished scheduled compaction");
        }
    }

    @Test
    void restoredClusterHasUsersAndBeginsANewTimeline() throws Exception {
        Path key = Files.writeString(folder.resolve("key"), "ab".repeat(32) + "\n");
        Path snapshot = folder.resolve("snapshot.db");
        InitialCluster cluster = InitialCluster.of("m1");
        try (TenonServer server = TenonServer.start(folder.resolve("node"), cluster.flags("m1", "--tenon-backup-url=" + target(),
                "--tenon-backup-key-file=" + key, "--bcrypt-cost=4"))) {
            String first = BackupView.await(server, 1).timeline();
            Etcdctl.ok(server.endpoint(), "put", "secret-name", "secret-value");
            Etcdctl.ok(server.endpoint(), "user", "add", "root:password");
            Etcdctl.ok(server.endpoint(), "auth", "enable");
            server.stop();
            List<Path> old = objects();
            for (Path object : old) {
                assertFalse(Files.readString(object, StandardCharsets.ISO_8859_1).contains("secret"), object.toString());
            }
            assertContains("is encrypted; give its key", new DirectBackupCall("restore", target(), "-o=" + snapshot).failure());
            assertContains("Recovered revision 2 ", TenonUtil.ok("backup", "restore", target(), "-o", snapshot, "--key-file", key));

            FileTree.remove(server.dataDirectory());
            TenonUtil.ok("snapshot", "restore", snapshot, "--data-dir", server.dataDirectory(), "--name=m1", "--initial-cluster=" + cluster.members(),
                    "--initial-advertise-peer-urls=" + cluster.urls().get("m1"));
            server.start();
            assertEquals("secret-value", Etcdctl.ok(server.endpoint(), "--user=root:password", "get", "secret-name", "--print-value-only"));
            assertEquals(first.replace("-1-", "-2-"), BackupView.await(server, 2).timeline());
            assertEquals(old.stream().filter(file -> file.startsWith(target().resolve(first))).toList(),
                    objects().stream().filter(file -> file.startsWith(target().resolve(first))).toList());
            assertContains("choose one with --timeline", new DirectBackupCall("verify", target(), "--key-file=" + key).failure());
            assertContains("objects are intact", TenonUtil.ok("backup", "verify", target(), "--key-file", key, "--timeline", first));
        }
    }

    @Test
    void changedObjectFailsTheVerificationUntilItExpires() throws Exception {
        try (TenonServer server = TenonServer.start(folder.resolve("node"), "--tenon-backup-url=" + target(), BackupView.SHORT_DELAY,
                "--tenon-backup-verify-every=0s"); EtcdClient client = new EtcdClient(server)) {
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
                    "--tenon-backup-verify-every=1s", BackupView.SHORT_DELAY)) {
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
    void snapshotFromTheLeaderLeavesNoGap() throws Exception {
        InitialCluster first = InitialCluster.of("leader");
        InitialCluster both = first.with("learner");
        try (TenonServer leader = TenonServer.start(folder.resolve("leader"), first.flags("leader", "--snapshot-count=10", "--snapshot-catchup-entries=5",
                "--max-wals=1"))) {
            Etcdctl.ok(leader.endpoint(), "member", "add", "learner", "--learner", "--peer-urls=" + both.urls().get("learner"));
            try (TenonServer learner = TenonServer.start(folder.resolve("learner"), both.flags("learner", "--initial-cluster-state=existing",
                    "--tenon-backup-url=" + target(), BackupView.SHORT_DELAY))) {
                BackupView.await(learner, 1);
                learner.kill();
                // The learner has joined by a snapshot, after which the leader's process keeps its log for a while.
                leader.kill();
                leader.start();
                try (EtcdClient client = new EtcdClient(leader)) {
                    for (int number = 2; number <= 60; number++) {
                        client.putOk("/key", EtcdClient.bytes("value " + number));
                    }
                    // More than one object of the backup holds.
                    for (int number = 61; number <= 66; number++) {
                        client.putOk("/large", LARGE_VALUE);
                    }
                    fillTwoLogFiles(client);
                }
                learner.start();
                assertContains("installed snapshot", learner.log());
                assertEquals(0, BackupView.await(learner, 66).gaps());
                assertContains("value 30", learner.shell().run("history /key --backup --limit 100").ok());
                assertContains("has the hash of this member's", learner.shell().run("backup verify").ok());
                leader.kill();
                assertContains("Recovered revision 30 ", TenonUtil.run("backup", "restore", target(), "--revision=30", "-o", folder.resolve("s.db")).ok());
                Await.until("the report of the lost leader", () -> learner.shell().run("backup").ok().contains("has not reached the leader"));
            }
        }
    }

    /**
     * The leader sends entries for as long as it has their file of the log, which holds 64 MB. The puts are in the branch that does not run, so the store, the
     * snapshot and the backup stay small.
     */
    private static void fillTwoLogFiles(EtcdClient client) {
        TxnRequest unused = TxnRequest.newBuilder().addFailure(RequestOp.newBuilder().setRequestPut(EtcdClient.putOf("/large", LARGE_VALUE))).build();
        for (int megabytes = 0; megabytes < 144; megabytes++) {
            client.ok("KV/Txn", unused);
        }
    }
}
