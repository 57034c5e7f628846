package io.tenon.blackbox.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.tenon.blackbox.EtcdClient;
import io.tenon.blackbox.Etcdctl;
import io.tenon.blackbox.TenonServer;
import io.tenon.blackbox.TenonUtil;
import io.tenon.servers.Await;
import io.tenon.servers.CommandResult;
import io.tenon.wire.etcdserverpb.DeleteRangeRequest;
import io.tenon.wire.etcdserverpb.LeaseGrantRequest;
import io.tenon.wire.etcdserverpb.LeaseRevokeRequest;
import io.tenon.wire.etcdserverpb.PutResponse;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code undo} with plain keys, from each source. */
class UndoIT {
    @TempDir
    private Path folder;

    private static JsonObject json(TenonServer server, String command, int exitCode) {
        CommandResult answer = server.shell().run(command + " --json");
        assertEquals(exitCode, answer.exitCode(), answer::output);
        return JsonParser.parseString(answer.output()).getAsJsonObject();
    }

    private static List<String> problems(JsonObject answer) {
        return answer.getAsJsonArray("problems").asList().stream().map(JsonElement::getAsJsonObject).map(item -> item.get("key").getAsString()).toList();
    }

    private static long line(TenonServer server, String prefix) {
        return Await.value("the record of the deletion", () -> json(server, "deleted " + prefix, 0).getAsJsonArray("deleted"), lines -> !lines.isEmpty())
                .get(0).getAsJsonObject().get("number").getAsLong();
    }

    private static String stored(TenonServer server, String prefix) {
        return String.join(" ", Etcdctl.ok(server.endpoint(), "get", "--prefix", prefix).lines().toList()).replace(prefix, "");
    }

    private static long put(EtcdClient client, String prefix, String value, String... names) throws Exception {
        long revision = 0;
        for (String name : names) {
            revision = client.putOk(prefix + name, EtcdClient.bytes(value));
        }
        return revision;
    }

    private static void delete(EtcdClient client, String prefix, String... names) throws Exception {
        for (String name : names) {
            client.ok("KV/DeleteRange", DeleteRangeRequest.newBuilder().setKey(EtcdClient.bytes(prefix + name)).build());
        }
    }

    /** Returns the command for the span of the accident. */
    private static String accident(EtcdClient client, String prefix) throws Exception {
        long good = put(client, prefix, "good", "again", "changed", "deleted", "later", "twice", "unrelated");
        put(client, prefix, "worse", "changed");
        put(client, prefix, "bad", "changed", "later", "twice");
        delete(client, prefix, "again", "deleted", "twice");
        long last = put(client, prefix, "bad", "new");
        put(client, prefix, "mine", "again", "later", "unrelated");
        delete(client, prefix, "again");
        return "undo --revisions " + (good + 1) + "-" + last;
    }

    private static void assertUndone(TenonServer server, String prefix, String command, String source) {
        JsonObject answer = json(server, command + " --yes", 1);
        assertEquals(source, answer.get("source").getAsString());
        assertEquals("[]", answer.get("unknown").toString());
        assertEquals(List.of(prefix + "again", prefix + "later"), problems(answer));
        assertEquals("changed good deleted good later mine new bad twice good unrelated mine", stored(server, prefix));
        assertEquals(0, json(server, command + " --except " + prefix + "again --except " + prefix + "later --yes", 0).get("restored").getAsInt());
    }

    private static void awaitTools(TenonServer server) {
        Await.until("the tools", () -> server.shell().run("deleted").exitCode() == 0 && server.shell().run("backup").exitCode() == 0);
    }

    @Test
    void spanIsUndoneFromHistoryAndTheBinNamesItsLimits() throws Exception {
        try (TenonServer server = TenonServer.start(folder.resolve("node")); EtcdClient client = new EtcdClient(server)) {
            awaitTools(server);
            assertTrue(server.shell().run("undo --since 1h").output().contains("did not record the revisions"));
            assertUndone(server, "/a/", accident(client, "/a/"), "history");

            String command = accident(client, "/b/");
            client.compact(put(client, "/other", "", ""));
            JsonObject answer = json(server, command + " --yes", 1);
            assertEquals("bin", answer.get("source").getAsString());
            assertTrue(answer.get("unknown").toString().contains("no overwritten values"), answer::toString);
            assertEquals(List.of("/b/again", "/b/changed", "/b/later", "/b/twice", "/b/unrelated"), problems(answer));
            assertEquals("changed bad deleted good later mine new bad unrelated mine", stored(server, "/b/"));

            assertLinesAreUndone(server, client);
            assertTimesBecomeRevisions(server, client);
            assertEndedLeaseIsAConflict(server, client);
            assertLockKeepsItsHolder(server, client);
            assertCreatedKeysAreDeleted(server, client);
        }
    }

    private static void assertLinesAreUndone(TenonServer server, EtcdClient client) throws Exception {
        put(client, "/c/", "good", "1/k", "2/k", "3/k");
        delete(client, "/c/", "1/k", "2/k", "3/k");
        long last = line(server, "/c/3/");
        String lines = (last - 2) + "-" + (last - 1);
        assertTrue(server.shell().run("undelete " + lines).output().contains("'undo " + lines + "'"));
        assertEquals(2, json(server, "undo " + lines + " --yes", 0).get("restored").getAsInt());
        assertEquals("1/k good 2/k good", stored(server, "/c/"));
    }

    private static void assertTimesBecomeRevisions(TenonServer server, EtcdClient client) throws Exception {
        long good = put(client, "/d/", "good", "a", "b");
        Await.until("a time for the last put",
                () -> !json(server, "history /d/b", 0).getAsJsonArray("versions").get(0).getAsJsonObject().get("time").isJsonNull());
        Instant since = Instant.ofEpochSecond(Instant.now().getEpochSecond() + 1);
        Await.until("the next second", () -> Instant.now().isAfter(since));
        long bad = put(client, "/d/", "bad", "a", "b");
        String exact = "undo --revisions " + (good + 1) + "-" + bad + " --prefix /d/a --yes";
        String preview = server.shell().run("undo --since " + since + " --prefix /d/a").ok();
        assertTrue(preview.contains("run:  " + exact), preview);
        assertTrue(server.shell().run(exact + " --prefix /typo").output().contains("matches the prefix /typo"));
        assertEquals("a bad b bad", stored(server, "/d/"));
        server.shell().run(exact).ok();
        assertEquals("a good b bad", stored(server, "/d/"));

        long both = put(client, "/f/", "good", "db", "db-admin");
        put(client, "/f/", "later", "db", "db-admin");
        json(server, "restore --key /f/db --revision " + both + " --yes", 0);
        assertEquals("db good db-admin later", stored(server, "/f/"));
    }

    private static void assertEndedLeaseIsAConflict(TenonServer server, EtcdClient client) throws Exception {
        client.ok("Lease/LeaseGrant", LeaseGrantRequest.newBuilder().setID(7).setTTL(3000).build());
        client.ok("KV/Put", EtcdClient.putOf("/e/k", EtcdClient.bytes("good")).toBuilder().setLease(7).build());
        long bad = put(client, "/e/", "bad", "k");
        client.ok("Lease/LeaseRevoke", LeaseRevokeRequest.newBuilder().setID(7).build());
        assertEquals(List.of("/e/k"), problems(json(server, "undo --revisions " + bad + " --yes", 1)));
        json(server, "undo --revisions " + bad + " --without-lease --yes", 0);
        assertEquals("k good", stored(server, "/e/"));

        long leased = putWithNewLease(client, "/e/leased", "good", 11);
        client.ok("Lease/LeaseRevoke", LeaseRevokeRequest.newBuilder().setID(11).build());
        delete(client, "/e/", "k");
        client.compact(put(client, "/other", "", ""));
        assertEquals(List.of("/e/leased"), problems(json(server, "undo --revisions " + (leased + 1) + "-now --prefix /e/ --yes", 1)));
        assertEquals("k good", stored(server, "/e/"));
    }

    private static long putWithNewLease(EtcdClient client, String key, String value, long lease) throws Exception {
        client.ok("Lease/LeaseGrant", LeaseGrantRequest.newBuilder().setID(lease).setTTL(3000).build());
        return PutResponse.parseFrom(client.ok("KV/Put", EtcdClient.putOf(key, EtcdClient.bytes(value)).toBuilder().setLease(lease).build()))
                .getHeader().getRevision();
    }

    /** The keys of Patroni in a switchover, after which both nodes still have their leases. */
    private static void assertLockKeepsItsHolder(TenonServer server, EtcdClient client) throws Exception {
        put(client, "/pg/", "good", "config");
        long good = putWithNewLease(client, "/pg/leader", "a", 8);
        put(client, "/pg/", "bad", "config", "failover");
        delete(client, "/pg/", "leader", "failover");
        String undelete = "undelete " + line(server, "/pg/") + " --key /pg/leader --yes";
        assertEquals(List.of("/pg/leader"), problems(json(server, undelete, 1)));
        String undo = "undo --revisions " + (good + 1) + "-" + putWithNewLease(client, "/pg/leader", "b", 9);
        String preview = server.shell().run(undo).ok();
        assertTrue(preview.contains("CHECK: it overwrites: /pg/config") && preview.contains("- bad\n+ good"), preview);
        assertEquals(List.of("/pg/leader"), problems(json(server, undo + " --yes", 1)));
        assertEquals(List.of("/pg/leader"), problems(json(server, "restore /pg/ --revision " + good + " --yes", 1)));
        assertEquals("config good leader b", stored(server, "/pg/"));
        assertEquals(2, json(server, "restore /pg/ --revision " + good + " --into /copy/ --yes", 0).get("restored").getAsInt());
        json(server, undo + " --force-leased --yes", 0);
        assertEquals("config good leader a", stored(server, "/pg/"));
    }

    private static void assertCreatedKeysAreDeleted(TenonServer server, EtcdClient client) throws Exception {
        long first = put(client, "/g/", "bad", "later");
        put(client, "/g/", "bad", "new");
        String undo = "undo --revisions " + first + "-" + putWithNewLease(client, "/g/lock", "held", 10) + " --delete-created";
        put(client, "/g/", "mine", "later");
        assertEquals(List.of("/g/later", "/g/lock"), problems(json(server, undo + " --yes", 1)).stream().sorted().toList());
        assertEquals("later mine lock held", stored(server, "/g/"));
    }

    @Test
    void backupHasTheValuesThatTheMemberLacks() throws Exception {
        try (TenonServer server = TenonServer.start(folder.resolve("node"), "--tenon-backup-url=" + folder.resolve("backups"), BackupView.SHORT_DELAY,
                "--tenon-backup-verify-every=0s", "--tenon-recycle-bin-age=0s"); EtcdClient client = new EtcdClient(server)) {
            awaitTools(server);
            BackupView.await(server, 1);
            String compacted = accident(client, "/a/");
            put(client, "/c/", "good", "k");
            delete(client, "/c/", "k");
            String line = "undo " + line(server, "/c/");
            long leased = putWithNewLease(client, "/l/k", "good", 7);
            client.ok("Lease/LeaseRevoke", LeaseRevokeRequest.newBuilder().setID(7).build());
            String halfCompacted = accident(client, "/b/");
            long revision = put(client, "/other", "", "");
            BackupView.await(server, revision);
            client.compact(Long.parseLong(halfCompacted.replaceFirst(".* (\\d+)-\\d+", "$1")) + 2);

            assertUndone(server, "/b/", halfCompacted, "backup");
            assertEquals("backup", json(server, line + " --yes", 0).get("source").getAsString());
            assertEquals("k good", stored(server, "/c/"));
            assertEquals(List.of("/l/k"), problems(json(server, "undo --revisions " + (leased + 1) + " --yes", 1)));
            JsonObject answer = json(server, compacted + " --only /a/changed --only /a/twice --yes", 0);
            assertEquals(2, answer.get("restored").getAsInt());
            assertTrue(stored(server, "/a/").matches("changed good .* twice good .*"));
        }
    }

    @Test
    void spanFromBeforeARecoveryIsUndone() throws Exception {
        String[] flags = {"--tenon-backup-url=" + folder.resolve("backups"), BackupView.SHORT_DELAY, "--tenon-backup-verify-every=0s"};
        Instant since;
        Instant dropped;
        long good;
        try (TenonServer lost = TenonServer.start(folder.resolve("lost"), flags); EtcdClient client = new EtcdClient(lost)) {
            awaitTools(lost);
            good = put(client, "/a/", "good", "changed", "deleted", "later");
            BackupView.await(lost, good);
            since = Instant.ofEpochSecond(Instant.now().getEpochSecond() + 2);
            Await.until("the start of the span", () -> Instant.now().isAfter(since));
            put(client, "/a/", "bad", "changed");
            delete(client, "/a/", "deleted", "later");
            BackupView.await(lost, put(client, "/a/", "dropped", "changed"));
            dropped = Instant.now();
        }
        TenonUtil.run("recover", folder.resolve("backups"), "--revision", good + 2, "--data-dir", folder.resolve("new"), "--name", "default").ok();
        try (TenonServer server = TenonServer.start(folder.resolve("new"), flags); EtcdClient client = new EtcdClient(server)) {
            awaitTools(server);
            BackupView.await(server, put(client, "/a/", "bad", "later"));
            assertEquals(2, json(server, "history /a/changed --backup", 0).getAsJsonArray("versions").size());
            String refusal = server.shell().run("restore /a/ --at " + dropped + " --yes").output();
            assertTrue(refusal.contains("which is before that time"), refusal);
            json(server, "undo --revisions " + (good + 1) + " --yes", 0);
            assertEquals("changed good later bad", stored(server, "/a/"));
            json(server, "undo --since " + since + " --yes", 0);
            assertEquals("changed good deleted good later good", stored(server, "/a/"));
        }
    }
}
