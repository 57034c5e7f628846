package io.tenon.blackbox.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.blackbox.EtcdPrograms;
import io.tenon.blackbox.EtcdServer;
import io.tenon.blackbox.Etcdctl;
import io.tenon.blackbox.InitialCluster;
import io.tenon.blackbox.TenonServer;
import io.tenon.blackbox.TenonUtil;
import io.tenon.harness.AwaitStart;
import io.tenon.servers.Await;
import io.tenon.servers.CommandResult;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code --tenon-snapshot-every}. */
class ScheduledSnapshotsIT {
    private static final String SAVED = "saved and verified a scheduled snapshot";

    @TempDir
    private Path folder;

    private static List<Path> snapshots(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> file.toString().endsWith(".db")).sorted().toList();
        }
    }

    private static long savedCount(TenonServer server) {
        return server.log().lines().filter(line -> line.contains(SAVED)).count();
    }

    /** At first a file is in the place of the directory: the member reports that, and tries again. */
    @Test
    void newestAreKeptAndEtcdRestoresThem() throws IOException {
        Path saved = Files.createFile(Files.createDirectory(folder.resolve("node.etcd")).resolve("snapshots"));
        try (var server = TenonServer.start(folder.resolve("node.etcd"), "--tenon-snapshot-every=1s", "--tenon-snapshot-keep=2", "--profile=minimal")) {
            server.awaitPrinted("cannot save a scheduled snapshot");
            Files.delete(saved);
            server.awaitPrinted(SAVED);
            Etcdctl.ok(server.endpoint(), "put", "k", "v");
            Etcdctl.ok(server.endpoint(), "user", "add", "root:secret");
            Etcdctl.ok(server.endpoint(), "auth", "enable");
            long before = savedCount(server);
            Await.until("three more snapshots", () -> savedCount(server) >= before + 3);
            Await.until("two that are kept", () -> snapshots(saved).size() == 2);
            server.stop();
        }
        EtcdPrograms.etcdutl("snapshot", "restore", snapshots(saved).getLast().toString(), "--data-dir", folder.resolve("go.etcd").toString());
        try (var etcd = EtcdServer.start(folder.resolve("go.etcd"))) {
            assertEquals("v", Etcdctl.ok(etcd.endpoint(), "--user=root:secret", "get", "k", "--print-value-only"));
        }
        List<Path> kept = snapshots(saved);
        Files.move(folder.resolve("node.etcd/member"), folder.resolve("lost"));
        TenonUtil.ok("snapshot", "restore", kept.getLast(), "--data-dir", folder.resolve("node.etcd"));
        assertEquals(kept, snapshots(saved));
    }

    @Test
    void restartWithinTheIntervalSavesNoFurtherOne() throws IOException {
        Path saved = folder.resolve("backups/of today");
        try (var server = TenonServer.start(folder.resolve("node.etcd"), "--tenon-snapshot-every=1h", "--tenon-snapshot-dir=" + saved)) {
            server.awaitPrinted(SAVED);
            server.stop();
            server.start();
            server.shell().runProgram("status").ok();
            server.stop();
            assertFalse(server.log().contains(SAVED), server.log());
            assertEquals(1, snapshots(saved).size());
        }
    }

    @Test
    void encryptionCoversEarlierAndLaterSnapshots() throws IOException {
        Path saved = folder.resolve("node.etcd/snapshots");
        Path backupKey = folder.resolve("backup.key");
        String encryption = "config set tenon-encryption-key-file=" + Files.writeString(folder.resolve("store.key"), "1".repeat(64));
        try (var server = TenonServer.start(folder.resolve("node.etcd"), "--tenon-snapshot-every=1h")) {
            server.awaitPrinted(SAVED);
            Etcdctl.ok(server.endpoint(), "put", "/app/a", "planted");
            server.shell().run("backup save").ok();
            assertRefused(server.shell().run(encryption), "Also set --tenon-backup-key-file");
            String both = encryption + " tenon-backup-key-file=" + backupKey;
            assertRefused(server.shell().run(both), backupKey + " does not exist");

            Files.writeString(backupKey, "2".repeat(64));
            server.shell().run(both).ok();
            server.awaitPrinted("all files have the current key");
            Path earlier = snapshots(saved).getLast();
            server.shell().run("backup save").ok();
            for (Path file : snapshots(saved)) {
                assertTrue(Files.readString(file, StandardCharsets.ISO_8859_1).startsWith("TENONENC"), file::toString);
            }
            server.shell().run("restore /app/ --from " + earlier + " --into /copy/ --yes").ok();
            assertEquals("planted", Etcdctl.ok(server.endpoint(), "get", "/copy/a", "--print-value-only"));
        }
        TenonUtil.ok("snapshot", "status", snapshots(saved).getLast(), "--key-file", backupKey);
    }

    @Test
    void memberThatHasNotCaughtUpDisplacesNoSnapshot() throws IOException {
        Path saved = Files.createDirectory(folder.resolve("backups"));
        Path good = Files.createFile(saved.resolve("m1-20250101T000000Z.db"));
        InitialCluster cluster = InitialCluster.of("m1", "m2");
        String peer = cluster.urls().get("m1");
        try (var server = TenonServer.launch(folder.resolve("node.etcd"), "--name=m1", "--initial-cluster=" + cluster.members(), "--listen-peer-urls=" + peer,
                "--initial-advertise-peer-urls=" + peer, "--tenon-snapshot-every=1s", "--tenon-snapshot-keep=1", "--tenon-snapshot-dir=" + saved)) {
            AwaitStart.until("the bundle", () -> server.shell().run("bundles").out().lines().anyMatch(line -> line.matches(".* backup .* active .*")));
            server.shell().runProgram("status").ok();
            server.stop();
        }
        assertEquals(List.of(good), snapshots(saved));
    }

    private static void assertRefused(CommandResult result, String reason) {
        assertTrue(result.exitCode() == 1 && result.output().contains(reason), result::output);
    }
}
