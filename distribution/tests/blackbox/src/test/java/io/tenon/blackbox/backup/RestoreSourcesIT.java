package io.tenon.blackbox.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.tenon.blackbox.EtcdClient;
import io.tenon.blackbox.Etcdctl;
import io.tenon.blackbox.TenonServer;
import io.tenon.servers.Await;
import io.tenon.servers.CommandResult;
import io.tenon.servers.FileTree;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** {@code undelete} and {@code restore} choose their source, name it, and take the next one if it fails. */
class RestoreSourcesIT {
    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path folder;

    private static void assertContains(String part, String text) {
        assertTrue(text.contains(part), text);
    }

    private static JsonObject json(TenonServer server, String command) {
        return JsonParser.parseString(server.shell().run(command + " --json").ok()).getAsJsonObject();
    }

    /** The source of the values of the first deletion, which is below {@code /gone/}; empty until it is recorded. */
    private static String values(TenonServer server) {
        return values(server, "/gone/", 1);
    }

    private static String values(TenonServer server, String prefix, int number) {
        return json(server, "deleted " + prefix).getAsJsonArray("deleted").asList().stream().map(row -> row.getAsJsonObject())
                .filter(row -> row.get("number").getAsInt() == number).map(row -> row.get("values").getAsString()).findFirst().orElse("");
    }

    /** A member serves before its tools have started. */
    private static void awaitTools(TenonServer server) {
        Await.until("the tools", () -> server.shell().run("deleted").exitCode() == 0 && server.shell().run("backup").exitCode() == 0);
    }

    /** Keys and values, in one line. */
    private static String stored(TenonServer server, String prefix) {
        return String.join(" ", Etcdctl.ok(server.endpoint(), "get", "--prefix", prefix).lines().toList());
    }

    /** Waits until this number of seconds has begun, and returns the second of the call. */
    private static Instant awaitSeconds(int count) {
        Instant second = Instant.ofEpochSecond(Instant.now().getEpochSecond());
        Await.until("a later second", () -> Instant.now().isAfter(second.plusSeconds(count)));
        return second;
    }

    /** Times are recorded, and snapshots named, to the second. Returns a time whose recorded revision is the current one, whatever is written later. */
    private static Instant endSecond(TenonServer server) {
        // The command waits until the current revision is recorded, and warns if a busy node has not done that in time.
        Await.until("the record of the last revision", () -> server.shell().run("deleted").exitCode() == 0);
        return awaitSeconds(1);
    }

    private static Path saveSnapshot(TenonServer server) {
        endSecond(server);
        return Path.of(server.shell().run("backup save").ok().strip().replaceFirst(".*saved the snapshot ", ""));
    }

    private static void damage(Path file) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        bytes[bytes.length - 1] ^= 1;
        Files.write(file, bytes);
    }

    private static void compact(EtcdClient client) throws Exception {
        client.compact(client.putOk("/other", EtcdClient.bytes("")));
    }

    /** Copies both accidents' keys, and checks the source and the copies. */
    private static void assertCopies(TenonServer server, long good, String source, String warning) {
        for (String command : List.of("restore /app/ --revision " + good, "undelete 1")) {
            JsonObject answer = json(server, command + " --into /" + source + "/ --yes");
            assertEquals(source, answer.get("source").getAsString());
            assertTrue(answer.get("inexactRevision").isJsonNull());
            assertContains(warning, answer.get("warnings").toString());
        }
        assertEquals("/S/a new /S/b new /S/c new /S/web good".replace("S", source), stored(server, "/" + source + "/"));
    }

    @Test
    void eachSourceIsTakenWhenTheOneBeforeFails() throws Exception {
        Path target = folder.resolve("backups");
        try (TenonServer server = TenonServer.start(folder.resolve("node"), "--tenon-backup-url=" + target, "--tenon-backup-verify-every=0s",
                BackupView.SHORT_DELAY, "--tenon-recycle-bin-age=0s", "--tenon-snapshot-every=1h"); EtcdClient client = new EtcdClient(server)) {
            awaitTools(server);
            BackupView.await(server, 1);
            long old = 0;
            for (String key : List.of("/gone/a", "/gone/b", "/gone/b-stays", "/app/web")) {
                old = client.putOk(key, EtcdClient.bytes("old"));
            }
            Path older = saveSnapshot(server);
            for (String key : List.of("/gone/a", "/gone/b", "/gone/c")) {
                client.putOk(key, EtcdClient.bytes("new"));
            }
            long good = client.putOk("/app/web", EtcdClient.bytes("good"));
            Instant goodTime = endSecond(server);
            new Etcdctl(server).runWithInput("\ndel /gone/a\ndel /gone/b\ndel /gone/c\n\n\n", "txn").ok();
            client.putOk("/app/web", EtcdClient.bytes("bad"));
            Await.until("the record of the deletion", () -> values(server).equals("history"));
            assertCopies(server, good, "history", "[]");

            // Deleted on purpose after the accident.
            client.putOk("/gone/b", EtcdClient.bytes("again"));
            Etcdctl.ok(server.endpoint(), "del", "/gone/b");
            Path exact = saveSnapshot(server);
            compact(client);
            BackupView.await(server, client.putOk("/other", EtcdClient.bytes("")));
            Await.until("the compaction", () -> values(server).equals("backup"));
            assertCopies(server, good, "backup", "[]");
            for (String undo : List.of("undelete 1", "undo --revisions " + (good + 1))) {
                assertContains("/gone/b\",\"reason\":\"it was written and deleted again", json(server, undo).get("problems").toString());
            }

            try (Stream<Path> files = Files.walk(target)) {
                for (Path base : files.filter(file -> file.toString().endsWith(".base")).toList()) {
                    damage(base);
                }
            }
            assertCopies(server, good, "snapshot", "the continuous backup cannot be used: the object ");
            assertContains("the snapshot " + exact + ", which still has revision " + good, server.shell().run("restore /app/ --at " + goodTime).ok());
            assertEquals(1, json(server, "undelete 1").get("deletedAgain").getAsInt());
            for (String undo : List.of("undo 1", "undo --revisions " + (good + 1) + "-" + (good + 2))) {
                JsonObject preview = json(server, undo);
                assertEquals("snapshot []", preview.get("source").getAsString() + " " + preview.get("unknown"));
                assertContains("/gone/c", preview.get("items").toString());
            }

            damage(exact);
            assertOlderSnapshotNeedsConsent(server, "restore /app/ --at " + goodTime, older, old);
            assertEquals("/app/web old", stored(server, "/app/"));
            assertOlderSnapshotNeedsConsent(server, "undelete 1 --except /gone/b", older, old);
            assertEquals("/gone/a old /gone/b-stays old", stored(server, "/gone/"));
        }
    }

    private static void assertOlderSnapshotNeedsConsent(TenonServer server, String command, Path older, long revision) {
        String before = stored(server, "/app/") + stored(server, "/gone/");
        String preview = server.shell().run(command).ok();
        for (String part : List.of("warning: NOT EXACT", "(revision " + revision + ")", "the older snapshot " + older, "SHA-256 does not match")) {
            assertContains(part, preview);
        }
        assertFalse(preview.contains("ABANDONED"), preview);
        for (String consent : List.of("", " --inexact " + (revision + 1))) {
            CommandResult refused = server.shell().run(command + consent + " --yes");
            assertNotEquals(0, refused.exitCode());
            assertContains("--inexact " + revision, refused.output());
        }
        assertEquals(before, stored(server, "/app/") + stored(server, "/gone/"));
        server.shell().run(preview.strip().replaceFirst("(?s).*run: +", "")).ok();
    }

    @Test
    void earlierHistoryIsNeverExactAndAHungFolderIsUnknown() throws Exception {
        Path snapshots = folder.resolve("node/snapshots");
        try (TenonServer server = TenonServer.start(folder.resolve("node"), "--tenon-recycle-bin-age=0s", "--tenon-snapshot-every=1h")) {
            awaitTools(server);
            Path older;
            Path exact;
            try (EtcdClient client = new EtcdClient(server)) {
                client.putOk("/gone/a", EtcdClient.bytes("first cluster"));
                older = saveSnapshot(server);
                Etcdctl.ok(server.endpoint(), "del", "/gone/a");
                exact = saveSnapshot(server);
                compact(client);
            }
            Await.until("the compaction", () -> values(server).equals("snapshot"));
            Files.move(exact, folder.resolve("aside"));
            assertEquals("older snapshot", values(server));
            Files.move(folder.resolve("aside"), exact);

            server.stop();
            FileTree.remove(server.dataDirectory().resolve("member"));
            awaitSeconds(1);
            server.start();
            awaitTools(server);
            try (EtcdClient client = new EtcdClient(server)) {
                client.putOk("/gone/a", EtcdClient.bytes("second cluster"));
                Etcdctl.ok(server.endpoint(), "del", "/gone/a");
                compact(client);
            }
            Await.until("the compaction", () -> values(server).equals("gone"));
            assertEquals(1, json(server, "undelete 1").get("gone").getAsInt());
            assertEquals(1, server.shell().run("undelete 1 --yes").exitCode());
            assertContains("a compaction has removed", server.shell().run("restore /gone/ --revision 2").output());
            String byTime = server.shell().run("restore /gone/ --at " + older.getFileName().toString().replaceAll(".*-|\\.db", "")).ok();
            assertContains("NOT EXACT", byTime);
            assertContains("ABANDONED HISTORY", byTime);
            assertFalse(byTime.contains(exact.toString()), byTime);
            assertDeletedAnswersWhileTheFolderHangs(server, snapshots);
        }
    }

    /** Opening a named pipe blocks, as a mount does whose server is away. */
    private void assertDeletedAnswersWhileTheFolderHangs(TenonServer server, Path snapshots) throws Exception {
        try (EtcdClient client = new EtcdClient(server)) {
            client.putOk("/hung/a", EtcdClient.bytes("value"));
            server.shell().run("backup save").ok();
            Files.move(snapshots, folder.resolve("aside"));
            CommandResult.of("mkfifo", snapshots.toString()).ok();
            Etcdctl.ok(server.endpoint(), "del", "/hung/a");
            Await.until("the record of the deletion", () -> values(server, "/hung/", 2).equals("history"));
            compact(client);
            Await.until("the compaction", () -> values(server, "/hung/", 2).equals("unknown"));
        }
    }

    /** The removal of the line without a source shows that the timer has run, which takes two of its minutes. */
    @Test
    @Tag("long")
    void onlyTheLineWithoutAnySourceIsRemoved() throws Exception {
        try (TenonServer server = TenonServer.start(folder.resolve("node"), "--tenon-recycle-bin-age=0s", "--tenon-snapshot-every=1h");
             EtcdClient client = new EtcdClient(server)) {
            awaitTools(server);
            for (String key : List.of("/lost/a", "/kept/a")) {
                client.putOk(key, EtcdClient.bytes("value"));
                Etcdctl.ok(server.endpoint(), "del", key);
                Await.until("the record of the deletion", () -> server.shell().run("deleted").ok().contains(key.substring(0, 6)));
                if (key.startsWith("/kept/")) {
                    saveSnapshot(server);
                }
                compact(client);
            }
            Path records = server.dataDirectory().resolve("member/tenon/history/deletions");
            for (int second = 0; Files.readString(records, StandardCharsets.ISO_8859_1).contains("/lost/"); second++) {
                assertTrue(second < 300, "the line without a source stays");
                TimeUnit.SECONDS.sleep(1);
            }
            assertEquals("snapshot", json(server, "undelete 2 --yes").get("source").getAsString());
            assertTrue(server.shell().run("deleted").ok().matches("(?s).* /kept/ .* snapshot +yes\n.*"));
        }
    }

    @Test
    @Tag("long")
    void unusableTargetIsNamedAndASnapshotTaken() throws Exception {
        Path target = Files.writeString(folder.resolve("target"), "no directory");
        try (TenonServer server = TenonServer.start(folder.resolve("node"), "--tenon-backup-url=" + target, "--tenon-snapshot-every=1s",
                "--tenon-snapshot-keep=0"); EtcdClient client = new EtcdClient(server)) {
            awaitTools(server);
            long good = client.putOk("/app/web", EtcdClient.bytes("good"));
            Instant written = endSecond(server);
            Await.until("a later snapshot", () -> json(server, "backup").getAsJsonArray("snapshots").asList().stream()
                    .anyMatch(row -> Instant.parse(row.getAsJsonObject().get("time").getAsString()).isAfter(written)));
            client.putOk("/app/web", EtcdClient.bytes("bad"));
            compact(client);
            String answer = server.shell().run("restore /app/ --revision " + good + " --yes").ok();
            assertContains("warning: the continuous backup cannot be used: ", answer);
            assertContains("which still has revision " + good, answer);
            assertEquals("/app/web good", stored(server, "/app/"));
        }
    }

    @Test
    void historyAndBinAndLaggingBackupAreNamed() throws Exception {
        String url = "--tenon-backup-url=" + folder.resolve("backups");
        long saved;
        try (TenonServer server = TenonServer.start(folder.resolve("node"), url, BackupView.SHORT_DELAY); EtcdClient client = new EtcdClient(server)) {
            awaitTools(server);
            assertDeletionWaitsForHistoryBesideTheBackup(server, client);
            assertRecycleBinIsNamedAndTakesAnotherPrefix(server, client);
            saved = client.putOk("/app/web", EtcdClient.bytes("good"));
            BackupView.await(server, saved);
        }
        // The times within a pause of the records are unknown if it lasts longer than two seconds.
        Instant whileStopped = awaitSeconds(3).plusSeconds(1);
        try (TenonServer server = TenonServer.start(folder.resolve("node"), url, "--tenon-backup-delay=5m"); EtcdClient client = new EtcdClient(server)) {
            awaitTools(server);
            Await.until("the range of the backup", () -> json(server, "backup").toString().contains("\"ranges\":[{"));
            client.putOk("/app/web", EtcdClient.bytes("bad"));
            JsonObject answer = json(server, "restore /app/ --at " + whileStopped);
            assertEquals("backup", answer.get("source").getAsString());
            assertContains("the backup has no revision after " + saved + " yet", answer.get("unknown").toString());
        }
    }

    /** The lease has ended, so the rows would not show that the key was deleted: only the note of the keyspace does. */
    private static void assertDeletionWaitsForHistoryBesideTheBackup(TenonServer server, EtcdClient client) throws Exception {
        server.shell().run("stop history").ok();
        String lease = Etcdctl.ok(server.endpoint(), "lease", "grant", "600").split(" ", -1)[1];
        Etcdctl.ok(server.endpoint(), "put", "/gone/a", "value", "--lease", lease);
        Etcdctl.ok(server.endpoint(), "del", "/gone/a");
        Etcdctl.ok(server.endpoint(), "lease", "revoke", lease);
        BackupView.await(server, client.putOk("/other", EtcdClient.bytes("")));
        // The keyspace passes its notes on once a second.
        awaitSeconds(3);
        server.shell().run("start history").ok();
        awaitTools(server);
        Await.until("the record of the deletion", () -> values(server).equals("history"));
    }

    private static void assertRecycleBinIsNamedAndTakesAnotherPrefix(TenonServer server, EtcdClient client) throws Exception {
        client.putOk("/binned/a", EtcdClient.bytes("value"));
        Etcdctl.ok(server.endpoint(), "del", "/binned/a");
        compact(client);
        Await.until("the compaction", () -> values(server, "/binned/", 2).equals("bin"));
        String preview = server.shell().run("undelete 2 --into /copy/").ok();
        assertContains("The values come from the recycle bin.", preview);
        server.shell().run(preview.strip().replaceFirst("(?s).*run: +", "")).ok();
        assertEquals(List.of("/copy/a value", ""), List.of(stored(server, "/copy/"), stored(server, "/binned/")));
    }
}
