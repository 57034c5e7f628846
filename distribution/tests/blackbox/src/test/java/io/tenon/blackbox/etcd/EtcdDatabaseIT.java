package io.tenon.blackbox.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.tenon.api.config.DatabasePlaceholder;
import io.tenon.blackbox.EtcdPrograms;
import io.tenon.blackbox.EtcdServer;
import io.tenon.blackbox.Etcdctl;
import io.tenon.blackbox.TenonServer;
import io.tenon.blackbox.TenonUtil;
import io.tenon.blackbox.etcd.SampleData.Hash;
import io.tenon.harness.EtcdVersion;
import io.tenon.servers.FreePorts;
import io.tenon.testkit.process.NotifySocket;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Snapshots and data directories go from Tenon to stock etcd and back. */
class EtcdDatabaseIT {
    @TempDir
    private Path folder;

    @Test
    void snapshotIsRestoredByEtcdAndBack() throws IOException {
        Path backup = folder.resolve("backup.db");
        Hash before;
        try (TenonServer tenon = TenonServer.start(folder.resolve("tenon"))) {
            SampleData.fill(tenon.endpoint(), "key", 40);
            Etcdctl.ok(tenon.endpoint(), "snapshot", "save", backup.toString());
            before = Hash.of(tenon.endpoint(), 0);
        }
        assertEquals(32, Files.size(backup) % 512);
        JsonObject status = JsonParser.parseString(EtcdPrograms.etcdutl("snapshot", "status", backup.toString(), "-w", "json"))
                .getAsJsonObject();
        assertEquals(before.revision(), status.get("revision").getAsLong());
        Path restored = restore(backup, "restored");
        try (EtcdServer go = EtcdServer.start(restored)) {
            assertEquals(before, Hash.of(go.endpoint(), 0));
            assertEquals("key-leased\nwith a lease", Etcdctl.ok(go.endpoint(), "get", "key-leased"));
            assertEquals(1, Etcdctl.ok(go.endpoint(), "lease", "list").lines().skip(1).count());
            go.stop();
        }
        try (TenonServer tenon = TenonServer.start(restore(backup, "restored-again"))) {
            assertEquals(before, Hash.of(tenon.endpoint(), 0));
            assertEquals("OK", Etcdctl.ok(tenon.endpoint(), "put", "one", "more"));
        }
        backupRestoredAsNewClusterStarts(backup);
    }

    /** The database in such a directory still names the members of the original cluster, of which none is a member any more. */
    private void backupRestoredAsNewClusterStarts(Path backup) {
        String peer = "http://127.0.0.1:" + FreePorts.next();
        Path data = folder.resolve("other");
        EtcdPrograms.etcdutl("snapshot", "restore", backup.toString(), "--data-dir", data.toString(), "--name", "other", "--initial-cluster",
                "other=" + peer, "--initial-advertise-peer-urls", peer);
        try (TenonServer tenon = TenonServer.start(data, "--name", "other", "--listen-peer-urls", peer)) {
            String members = Etcdctl.ok(tenon.endpoint(), "member", "list");
            assertEquals(1, members.lines().count(), members);
            assertTrue(members.contains("other, " + peer), members);
            assertEquals("key-last\nafter the compaction", Etcdctl.ok(tenon.endpoint(), "get", "key-last"));
        }
    }

    /** Both tools describe the snapshot of etcd alike, and Tenon's tool restores it. */
    @Test
    @Tag("long")
    void snapshotOfEtcdIsDescribedAndRestoredByUtil() {
        Path backup = folder.resolve("backup.db");
        Hash before;
        try (EtcdServer go = EtcdServer.start(folder.resolve("first"))) {
            SampleData.fill(go.endpoint(), "key", 40);
            Etcdctl.ok(go.endpoint(), "snapshot", "save", backup.toString());
            before = Hash.of(go.endpoint(), 0);
        }
        assertEquals(JsonParser.parseString(EtcdPrograms.etcdutl("snapshot", "status", backup.toString(), "-w", "json")),
                JsonParser.parseString(TenonUtil.ok("snapshot", "status", backup, "-w", "json")));
        Path data = folder.resolve("second");
        TenonUtil.ok("snapshot", "restore", backup, "--data-dir", data);
        try (TenonServer tenon = TenonServer.start(data)) {
            assertEquals(before, Hash.of(tenon.endpoint(), 0));
            SampleData.check(tenon.endpoint(), List.of("key"));
        }
    }

    private Path restore(Path backup, String name) {
        Path data = folder.resolve(name);
        EtcdPrograms.etcdutl("snapshot", "restore", backup.toString(), "--data-dir", data.toString());
        return data;
    }

    /** The import may take long, so the first start extends the timeout of systemd. */
    @Test
    void etcdDirectoryIsServed() throws IOException {
        Path data = folder.resolve("data");
        Hash before;
        try (EtcdServer go = EtcdServer.start(data, "--snapshot-count=10")) {
            SampleData.fill(go.endpoint(), "key", 60);
            before = Hash.of(go.endpoint(), 0);
            go.stop();
        }
        try (Stream<Path> files = Files.list(EtcdServer.database(data).getParent())) {
            assertEquals(!EtcdVersion.tested().atLeast(EtcdVersion.V3_8), files.anyMatch(file -> file.toString().endsWith(".snap")), "files of snapshots");
        }
        try (NotifySocket manager = new NotifySocket(folder.resolve("notify").toString());
                TenonServer tenon = TenonServer.startWith(Map.of("NOTIFY_SOCKET", manager.name()), data, "--tenon-storage-engine=mvstore")) {
            assertEquals("EXTEND_TIMEOUT_USEC=300000000", manager.await(Duration.ofMinutes(1)));
            assertEquals("READY=1", manager.await(Duration.ofMinutes(1)));
            assertEquals(before, Hash.of(tenon.endpoint(), 0));
            assertEquals("key1\nagain", Etcdctl.ok(tenon.endpoint(), "get", "key1"));
            assertEquals("OK", Etcdctl.ok(tenon.endpoint(), "put", "one", "more"));
            assertEquals(DatabasePlaceholder.TEXT, Files.readString(EtcdServer.database(data)));
            assertTrue(Files.exists(EtcdServer.database(data).resolveSibling("db.imported")));
            assertTrue(tenon.log().contains("copies of member/snap/db are no backups any more"), tenon::log);
            tenon.stop();
            // "kubeadm upgrade" writes etcd's image into the manifest.
            String refusal = assertThrows(IllegalStateException.class, () -> EtcdServer.start(data).close()).getMessage();
            assertTrue(refusal.contains("failed to open database"), refusal);
            tenon.start();
            assertEquals("one\nmore", Etcdctl.ok(tenon.endpoint(), "get", "one"));
            assertEquals(before.hash(), Hash.of(tenon.endpoint(), before.revision()).hash());
        }
    }

    /** A job that has copied the database of etcd goes on saving the keys. */
    @Test
    void directoryOfKilledEtcdIsServedAfterLogReplay() throws IOException {
        Path data = folder.resolve("data");
        Hash before;
        try (EtcdServer go = EtcdServer.start(data, "--backend-batch-interval=1h")) {
            SampleData.fill(go.endpoint(), "key", 30);
            before = Hash.of(go.endpoint(), 0);
            for (int i = 0; i < 20; i++) {
                Etcdctl.ok(go.endpoint(), "put", "behind" + i, "only in the log");
            }
            go.kill();
        }
        try (TenonServer tenon = TenonServer.start(data, "--profile=minimal")) {
            assertEquals("behind19\nonly in the log", Etcdctl.ok(tenon.endpoint(), "get", "behind19"));
            assertEquals(before.hash(), Hash.of(tenon.endpoint(), before.revision()).hash());
            tenon.stop();
        }
        Path copy = Files.copy(EtcdServer.database(data), folder.resolve("copy.db"));
        assertEquals(TenonUtil.ok("hashkv", data), TenonUtil.ok("hashkv", copy));
    }

    @Test
    void etcdKilledBeforeItsFirstCommitIsServed() {
        Path data = folder.resolve("data");
        try (EtcdServer go = EtcdServer.start(data, "--backend-batch-interval=1h")) {
            Etcdctl.ok(go.endpoint(), "put", "a", "b");
            go.kill();
        }
        try (TenonServer tenon = TenonServer.start(data)) {
            assertEquals("a\nb", Etcdctl.ok(tenon.endpoint(), "get", "a"));
        }
    }

    @Test
    void restoredDirectoryTakesMembersFromLog() {
        Path backup = folder.resolve("backup.db");
        try (EtcdServer go = EtcdServer.start(folder.resolve("first"))) {
            Etcdctl.ok(go.endpoint(), "put", "a", "b");
            Etcdctl.ok(go.endpoint(), "snapshot", "save", backup.toString());
        }
        // Its database still names the voters of the first cluster.
        Path data = folder.resolve("second");
        EtcdPrograms.etcdutl("snapshot", "restore", backup.toString(), "--data-dir", data.toString(), "--initial-cluster-token", "other");
        try (EtcdServer go = EtcdServer.start(data)) {
            Etcdctl.ok(go.endpoint(), "put", "a", "c");
            go.stop();
        }
        try (TenonServer tenon = TenonServer.start(data)) {
            assertEquals("a\nc", Etcdctl.ok(tenon.endpoint(), "get", "a"));
            assertEquals("OK", Etcdctl.ok(tenon.endpoint(), "put", "a", "d"));
        }
    }

    /** Many guides set these two flags for the member, and restore without them. */
    @Test
    void restoreWithoutWalDirIsServed() {
        Path backup = folder.resolve("backup.db");
        try (EtcdServer go = EtcdServer.start(folder.resolve("first"))) {
            Etcdctl.ok(go.endpoint(), "put", "a", "b");
            Etcdctl.ok(go.endpoint(), "snapshot", "save", backup.toString());
        }
        Path data = restore(backup, "second");
        try (TenonServer tenon = TenonServer.start(data, "--wal-dir=" + folder.resolve("wal"), "--initial-cluster-token=guide")) {
            assertEquals("a\nb", Etcdctl.ok(tenon.endpoint(), "get", "a"));
            assertEquals("OK", Etcdctl.ok(tenon.endpoint(), "put", "a", "c"));
            assertTrue(DatabasePlaceholder.isAt(EtcdServer.database(data)), "a restored directory gets the default engine");
        }
    }

    @Test
    void damagedDatabaseIsRefusedAndUnchanged() throws IOException {
        Path data = folder.resolve("data");
        try (EtcdServer go = EtcdServer.start(data)) {
            SampleData.fill(go.endpoint(), "key", 40);
            go.stop();
        }
        Path database = EtcdServer.database(data);
        byte[] bytes = Files.readAllBytes(database);
        for (int page = 2; page < bytes.length / 4096; page++) {
            // Makes every page look like the list of free pages.
            bytes[page * 4096 + 8] = 0x10;
        }
        Files.write(database, bytes, StandardOpenOption.TRUNCATE_EXISTING);
        String log = TenonServer.logOfFailedStart(data);
        assertTrue(log.contains("cannot be imported: page "), log);
        assertTrue(Files.exists(database));
        assertFalse(Files.exists(data.resolve("member").resolve("tenon").resolve("MANIFEST")));
    }
}
