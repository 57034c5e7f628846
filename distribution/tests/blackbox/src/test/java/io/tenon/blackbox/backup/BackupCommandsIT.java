package io.tenon.blackbox.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.tenon.blackbox.EtcdClient;
import io.tenon.blackbox.EtcdPrograms;
import io.tenon.blackbox.EtcdServer;
import io.tenon.blackbox.Etcdctl;
import io.tenon.blackbox.InitialCluster;
import io.tenon.blackbox.TenonServer;
import io.tenon.blackbox.TenonUtil;
import io.tenon.servers.FileTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** {@code tenon util backup} on the two timelines of a cluster that was restored once, with a raised revision. No key has its newest revision. */
class BackupCommandsIT {
    private static final long BUMP = 1_000_000_000;
    private static final long LAST_REVISION = 3 + BUMP + 2;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private static Path folder;
    private static Path target;
    private static String first;
    private static String second;

    @BeforeAll
    static void loseTheClusterTwice() throws Exception {
        target = folder.resolve("backups");
        InitialCluster cluster = InitialCluster.of("m1");
        try (TenonServer server = TenonServer.start(folder.resolve("node"), cluster.flags("m1", "--tenon-backup-url=" + target, BackupView.SHORT_DELAY))) {
            BackupView.await(server, 1);
            Etcdctl.ok(server.endpoint(), "put", "stays", "1");
            Etcdctl.ok(server.endpoint(), "put", "goes", "1");
            first = BackupView.await(server, 3).timeline();
            server.stop();
            new DirectBackupCall("restore", target, "-o=" + folder.resolve("first.db")).okWithoutWarnings();
            FileTree.remove(server.dataDirectory());
            EtcdPrograms.etcdutl("snapshot", "restore", folder.resolve("first.db").toString(), "--data-dir=" + server.dataDirectory(), "--name=m1",
                    "--initial-cluster=" + cluster.members(), "--initial-advertise-peer-urls=" + cluster.urls().get("m1"), "--bump-revision=" + BUMP,
                    "--mark-compacted");
            server.start();
            BackupView.await(server, 3 + BUMP);
            Etcdctl.ok(server.endpoint(), "put", "goes", "2");
            Etcdctl.ok(server.endpoint(), "del", "goes");
            second = BackupView.await(server, LAST_REVISION).timeline();
        }
    }

    private static void assertContains(String part, String text) {
        assertTrue(text.contains(part), text);
    }

    @Test
    void secondBumpBeginsAboveEveryRevisionThatWasSeen() throws Exception {
        Path snapshot = folder.resolve("second.db");
        TenonUtil.ok("backup", "restore", target, "--timeline", second, "-o", snapshot);
        assertContains(", " + LAST_REVISION + ", ", EtcdPrograms.etcdutl("snapshot", "status", snapshot.toString()));
        EtcdPrograms.etcdutl("snapshot", "restore", snapshot.toString(), "--data-dir", folder.resolve("go").toString(), "--bump-revision=" + BUMP,
                "--mark-compacted");
        TenonUtil.ok("snapshot", "restore", snapshot, "--data-dir", folder.resolve("tenon"), "--bump-revision=" + BUMP, "--mark-compacted");
        try (EtcdServer etcd = EtcdServer.start(folder.resolve("go")); TenonServer tenon = TenonServer.start(folder.resolve("tenon"))) {
            for (String endpoint : List.of(etcd.endpoint(), tenon.endpoint())) {
                assertEquals("stays", Etcdctl.ok(endpoint, "get", "", "--prefix", "--keys-only").strip());
                try (EtcdClient client = new EtcdClient(endpoint)) {
                    assertEquals(LAST_REVISION + BUMP + 1, client.putOk("next", EtcdClient.bytes("")));
                }
            }
            assertEquals(hash(etcd.endpoint()), hash(tenon.endpoint()));
        }
    }

    private static String hash(String endpoint) {
        return Etcdctl.ok(endpoint, "endpoint", "hashkv").split(", ")[1];
    }

    @Test
    void stateBeforeABumpNamesTheAmountThatIsNeeded() throws IOException {
        assertContains("--bump-revision " + (LAST_REVISION - 3 + BUMP),
                new DirectBackupCall("restore", target, "--timeline=" + first, "-o=" + folder.resolve("before.db")).warnings());
    }

    @Test
    void eachListedTimeGivesItsRevision() throws IOException {
        String text = new DirectBackupCall("list", target).okWithoutWarnings();
        assertTrue(text.lines().anyMatch(line -> line.strip().startsWith("recoverable ") && line.contains(" revision " + LAST_REVISION + " (")), text);
        JsonArray timelines = JsonParser.parseString(TenonUtil.ok("backup", "list", target, "-w", "json")).getAsJsonObject().getAsJsonArray("timelines");
        assertEquals(2, timelines.size());
        for (int number = 0; number < timelines.size(); number++) {
            for (String end : List.of("from", "to")) {
                JsonObject point = timelines.get(number).getAsJsonObject().getAsJsonArray("ranges").get(0).getAsJsonObject().getAsJsonObject(end);
                assertContains("revision " + point.get("revision") + " (" + point.get("time").getAsString() + ")", text);
                assertContains("Recovered revision " + point.get("revision") + " ",
                        new DirectBackupCall("restore", target, "--at=" + point.get("time").getAsString(), "-o=" + folder.resolve(end + number)).ok());
            }
        }
        assertContains("unsupported output format", new DirectBackupCall("list", target, "-w=table").failure());
    }

    @Test
    void timeBeforeAllTimelinesNamesTheFirstState() {
        assertContains("the backup begins later, at revision 1 ", TenonUtil.run("backup", "restore", target, "--at=2d", "-o", folder.resolve("early")).err());
    }

    @Test
    void removalNeedsYesAndForceForATimelineInUse() throws IOException {
        Path copy = folder.resolve("copy");
        try (Stream<Path> files = Files.walk(target)) {
            for (Path file : files.toList()) {
                Files.copy(file, copy.resolve(target.relativize(file)));
            }
        }
        assertContains("give the timeline with --timeline", new DirectBackupCall("remove", copy, "--yes").failure());
        assertContains("no later timeline", new DirectBackupCall("remove", copy, "--timeline=" + second, "--yes").failure());
        assertContains("not removed: it was written within the last day", new DirectBackupCall("remove", copy, "--timeline=" + first, "--yes").failure());
        assertContains("Nothing was changed yet", new DirectBackupCall("remove", copy, "--timeline=" + first, "--force").ok());
        assertContains("Removed the timeline", TenonUtil.run("backup", "remove", copy, "--timeline", first, "--force", "--yes").ok());
        try (Stream<Path> files = Files.walk(copy)) {
            assertFalse(files.filter(Files::isRegularFile).anyMatch(file -> file.toString().contains(first)));
        }
        assertContains("Recovered revision " + LAST_REVISION, new DirectBackupCall("restore", copy, "-o=" + folder.resolve("left.db")).okWithoutWarnings());
    }
}
