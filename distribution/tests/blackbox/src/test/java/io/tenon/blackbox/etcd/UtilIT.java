package io.tenon.blackbox.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.tenon.blackbox.EtcdPrograms;
import io.tenon.blackbox.EtcdServer;
import io.tenon.blackbox.Etcdctl;
import io.tenon.blackbox.TenonServer;
import io.tenon.blackbox.TenonUtil;
import io.tenon.blackbox.etcd.SampleData.Hash;
import io.tenon.servers.CommandResult;
import io.tenon.servers.FreePorts;
import io.tenon.servers.LocalAuthority;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Snapshots and data directories are moved from {@code tenon util} to stock etcd and its tools, and back. */
class UtilIT {
    @TempDir
    private Path folder;

    /** The hash of a snapshot, or of a stopped member. */
    private static Hash hashAtRest(Path place) {
        JsonObject answer = JsonParser.parseString(TenonUtil.ok("hashkv", place, "-w", "json")).getAsJsonObject();
        return new Hash(answer.get("hash").getAsLong(), answer.get("hashRevision").getAsLong(), answer.get("compactRevision").getAsLong());
    }

    private void checkFilled(String endpoint, Hash before) {
        assertEquals(before, Hash.of(endpoint, 0));
        SampleData.check(endpoint, List.of("key"));
        assertEquals("OK", Etcdctl.ok(endpoint, "put", "one", "more"));
    }

    /** Checks that both tools report the same about a file. */
    private void compareStatus(Path snapshot, String form) {
        assertEquals(EtcdPrograms.etcdutl("snapshot", "status", snapshot.toString(), "-w", form),
                TenonUtil.ok("snapshot", "status", snapshot, "-w", form));
    }

    @Test
    void etcdSnapshotsAreRestoredLikeEtcdutl() {
        Path byEtcdctl = folder.resolve("etcdctl.db");
        Path byUtil = folder.resolve("util.db");
        Hash before;
        try (EtcdServer go = EtcdServer.start(folder.resolve("go"))) {
            SampleData.fill(go.endpoint(), "key", 8);
            Etcdctl.ok(go.endpoint(), "snapshot", "save", byEtcdctl.toString());
            TenonUtil.ok("snapshot", "save", byUtil, "--endpoints", "http://" + go.endpoint());
            before = Hash.of(go.endpoint(), 0);
        }
        compareStatus(byEtcdctl, "table");
        compareStatus(byUtil, "simple");
        assertEquals(before, hashAtRest(byEtcdctl));
        String peer = "http://127.0.0.1:" + FreePorts.next();
        List<String> flags = List.of("--name", "m1", "--initial-cluster", "m1=" + peer, "--initial-advertise-peer-urls", peer,
                "--initial-cluster-token", "another", "--bump-revision", "1000", "--mark-compacted");
        Path theirs = restored("theirs", flags, EtcdPrograms::etcdutl, byUtil);
        Path ours = restored("ours", flags, words -> TenonUtil.ok((Object[]) words), byEtcdctl);
        assertEquals(EtcdPrograms.etcdutl("snapshot", "status", EtcdServer.database(theirs).toString()).replaceAll(",[^,]*$", ""),
                EtcdPrograms.etcdutl("snapshot", "status", EtcdServer.database(ours).toString()).replaceAll(",[^,]*$", ""));
        try (EtcdServer go = EtcdServer.start(ours, "--name", "m1"); TenonServer tenon = TenonServer.start(theirs, "--name", "m1")) {
            assertEquals(before.revision() + 1000, Hash.of(go.endpoint(), 0).revision());
            assertEquals(Etcdctl.ok(go.endpoint(), "member", "list").split(",")[0], Etcdctl.ok(tenon.endpoint(), "member", "list").split(",")[0]);
            checkFilled(go.endpoint(), Hash.of(tenon.endpoint(), 0));
        }
    }

    private Path restored(String name, List<String> flags, Consumer<String[]> tool, Path snapshot) {
        Path data = folder.resolve(name);
        List<String> words = new ArrayList<>(List.of("snapshot", "restore", snapshot.toString(), "--data-dir", data.toString()));
        words.addAll(flags);
        tool.accept(words.toArray(String[]::new));
        return data;
    }

    /** A stopped member is saved, restored, defragmented and converted; etcd starts on the result. The restored member is saved with a password. */
    @Test
    void memberWithNativeEngineMigratesToEtcd() {
        migrateToEtcd("rocksdb");
    }

    /** The tests of {@code distribution/tools/offline} run the same commands with these engines, in one process. */
    @ParameterizedTest
    @ValueSource(strings = {"mvstore", "bolt"})
    @Tag("long")
    void memberWithOtherEngineMigratesToEtcd(String engine) {
        migrateToEtcd(engine);
    }

    private void migrateToEtcd(String engine) {
        Path data = folder.resolve("data");
        Path running = folder.resolve("running.db");
        Path stopped = folder.resolve("stopped.db");
        Hash before;
        try (TenonServer tenon = TenonServer.start(data, "--tenon-storage-engine", engine)) {
            SampleData.fill(tenon.endpoint(), "key", 8);
            TenonUtil.ok("snapshot", "save", running, "--endpoints", tenon.endpoint());
            before = Hash.of(tenon.endpoint(), 0);
            CommandResult refused = TenonUtil.run("snapshot", "save", stopped, "--data-dir", data);
            assertEquals(1, refused.exitCode());
            assertTrue(refused.err().contains("another process uses this data directory") && refused.err().lines().count() == 1, refused.err());
            tenon.stop();
        }
        TenonUtil.ok("defrag", "--data-dir", data);
        assertEquals(before, hashAtRest(data));
        TenonUtil.ok("snapshot", "save", stopped, "--data-dir", data);
        compareStatus(running, "json");
        compareStatus(stopped, "fields");
        assertEquals(before, hashAtRest(stopped));
        Path again = folder.resolve("again");
        TenonUtil.ok("snapshot", "restore", stopped, "--data-dir", again, "--engine", engine);
        try (TenonServer tenon = TenonServer.start(again, "--bcrypt-cost=4")) {
            checkFilled(tenon.endpoint(), before);
            snapshotSaveUsesPasswords(tenon);
        }
        TenonUtil.ok("convert", data, "--to", "3.5");
        try (EtcdServer go = EtcdServer.start(data)) {
            checkFilled(go.endpoint(), before);
            go.stop();
        }
    }

    /** etcd 3.5 uses its v2 store and lets the rows of members become stale; later versions use the rows. */
    @Test
    void etcdDirectoryIsMigratedToLaterVersion() {
        Path data = folder.resolve("data");
        Hash before;
        String id;
        try (EtcdServer go = EtcdServer.start(data)) {
            SampleData.fill(go.endpoint(), "key", 8);
            before = Hash.of(go.endpoint(), 0);
            id = Etcdctl.ok(go.endpoint(), "member", "list").split(",")[0];
            go.stop();
        }
        TenonUtil.ok("convert", data, "--to", "3.7");
        assertTrue(Files.exists(EtcdServer.database(data).resolveSibling("db.imported")));
        try (TenonServer tenon = TenonServer.start(data)) {
            assertTrue(Etcdctl.ok(tenon.endpoint(), "endpoint", "status").contains(" 3.6."), "a cluster of version 3.6 is served as that");
            assertEquals(id, Etcdctl.ok(tenon.endpoint(), "member", "list").split(",")[0]);
            checkFilled(tenon.endpoint(), before);
            tenon.stop();
        }
        TenonUtil.ok("convert", data, "--to", "3.5");
        try (EtcdServer go = EtcdServer.start(data)) {
            assertEquals("one\nmore", Etcdctl.ok(go.endpoint(), "get", "one"));
        }
    }

    @Test
    void snapshotSaveUsesCertificates() throws IOException {
        LocalAuthority authority = LocalAuthority.in(folder);
        LocalAuthority.Issued server = authority.issue("server", "ip:127.0.0.1");
        LocalAuthority.Issued client = authority.issue("client");
        String url = "https://127.0.0.1:" + FreePorts.next();
        Path file = folder.resolve("file.db");
        try (EtcdServer go = EtcdServer.start(folder.resolve("data"), "--listen-client-urls", url, "--advertise-client-urls", url, "--client-cert-auth",
                "--trusted-ca-file", authority.certificate().toString(), "--cert-file", server.certificate().toString(), "--key-file", server.key()
                .toString())) {
            Etcdctl.withCertificate(url, authority, client).run("--dial-timeout=30s", "--command-timeout=60s", "put", "key", "value").ok();
            CommandResult stranger = TenonUtil.run("snapshot", "save", file, "--endpoints", url);
            assertEquals(1, stranger.exitCode());
            assertEquals(1, stranger.err().lines().count(), stranger.err());
            TenonUtil.ok("snapshot", "save", file, "--endpoints", url, "--cacert", authority.certificate(), "--cert", client.certificate(), "--key",
                    client.key());
            go.stop();
        }
        assertEquals(2, revisionByEtcdutl(file));
    }

    private void snapshotSaveUsesPasswords(TenonServer tenon) {
        Path file = folder.resolve("file.db");
        long revision = Hash.of(tenon.endpoint(), 0).revision();
        Etcdctl.ok(tenon.endpoint(), "user", "add", "root:secret");
        Etcdctl.ok(tenon.endpoint(), "user", "grant-role", "root", "root");
        Etcdctl.ok(tenon.endpoint(), "auth", "enable");
        assertEquals(1, TenonUtil.run("snapshot", "save", file, "--endpoints", tenon.endpoint()).exitCode());
        CommandResult wrong = TenonUtil.run("snapshot", "save", file, "--endpoints", tenon.endpoint(), "--user", "root:wrong");
        assertTrue(wrong.err().contains("etcdserver: authentication failed, invalid user ID or password"), wrong.err());
        assertFalse(Files.exists(file));
        TenonUtil.ok("snapshot", "save", file, "--endpoints", tenon.endpoint(), "--user", "root:secret");
        CommandResult second = TenonUtil.run("snapshot", "save", file, "--endpoints", tenon.endpoint(), "--user", "root:secret");
        assertTrue(second.err().contains("exists"), second.err());
        assertEquals(revision, revisionByEtcdutl(file));
    }

    private static long revisionByEtcdutl(Path snapshot) {
        return JsonParser.parseString(EtcdPrograms.etcdutl("snapshot", "status", snapshot.toString(), "-w", "json")).getAsJsonObject().get("revision")
                .getAsLong();
    }
}
