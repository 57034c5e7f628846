package io.tenon.blackbox.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.protobuf.ByteString;
import io.tenon.blackbox.EtcdClient;
import io.tenon.blackbox.EtcdServer;
import io.tenon.blackbox.Etcdctl;
import io.tenon.blackbox.InitialCluster;
import io.tenon.blackbox.TenonServer;
import io.tenon.servers.Await;
import io.tenon.servers.CommandResult;
import io.tenon.wire.etcdserverpb.DeleteRangeRequest;
import io.tenon.wire.etcdserverpb.LeaseGrantRequest;
import io.tenon.wire.etcdserverpb.LeaseRevokeRequest;
import io.tenon.wire.etcdserverpb.RangeRequest;
import io.tenon.wire.etcdserverpb.RangeResponse;
import io.tenon.wire.mvccpb.KeyValue;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Deleted keys come back on every member of a cluster, of which one is etcd's. */
class UndeleteIT {
    private static final int KEYS = 300;
    private static final long LEASE = 5;
    private static final ByteString PREFIX = EtcdClient.bytes("/app/");
    private static final ByteString END = EtcdClient.bytes("/app0");

    @TempDir
    private Path folder;

    @Test
    void deletedKeysComeBackAfterCompactionAndRestart() throws Exception {
        InitialCluster members = InitialCluster.of("first", "second", "go");
        // etcd loses writes in an election, which a pause of one second would cause.
        String election = "--election-timeout=3000";
        try (TenonServer first = TenonServer.launch(folder.resolve("first"), members.flags("first", election));
                TenonServer second = TenonServer.launch(folder.resolve("second"), members.flags("second", election));
                EtcdServer go = EtcdServer.start(folder.resolve("go"), members.flags("go", election));
                EtcdClient client = new EtcdClient(go.endpoint())) {
            first.awaitReady();
            second.awaitReady();
            // At a member's first start, compactions do not wait for the bundle that saves values (ADR 39).
            assertEquals(0, json(first, "deleted").getAsJsonArray("deleted").size());
            fill(client);
            Map<String, String> before = keys(go.endpoint());
            client.ok("KV/DeleteRange", DeleteRangeRequest.newBuilder().setKey(PREFIX).setRangeEnd(END).build());
            client.putOk("/app/1", EtcdClient.bytes("written later"));
            Path backup = folder.resolve("backup.db");
            Etcdctl.ok(go.endpoint(), "snapshot", "save", backup.toString());
            try (EtcdClient compacting = new EtcdClient(first)) {
                compacting.compact(client.putOk("other", ByteString.EMPTY));
            }
            first.stop();
            first.start();

            JsonObject deletion = json(first, "deleted").getAsJsonArray("deleted").get(0).getAsJsonObject();
            assertEquals(KEYS, deletion.get("keys").getAsInt());
            assertEquals("bin", deletion.get("values").getAsString());
            String undelete = "undelete " + deletion.get("number").getAsLong();
            assertEquals(KEYS - 1, json(first, undelete + " --force-leased").get("restored").getAsInt());
            assertEquals(1, keys(go.endpoint()).size());
            assertEquals("no", newestUndone(first));
            assertEquals(2, json(first, undelete).get("conflicts").getAsInt(), "the key of a living lease, and the one that was written later");
            JsonObject result = incomplete(first, undelete + " --force-leased --yes");
            assertEquals("partly", newestUndone(first));
            assertEquals(KEYS - 1, result.get("restored").getAsInt());
            assertEquals(1, result.get("changed").getAsInt());
            assertEquals(1, result.get("withLease").getAsInt());

            before.put("/app/1", "written later 0");
            assertEquals(before, keys(go.endpoint()));
            assertEquals(before, keys(second.endpoint()));
            assertEquals(0, incomplete(first, undelete + " --yes").get("restored").getAsInt());

            JsonObject copy = json(second, "restore /app/1 --from " + backup + " --into /copy/1 --yes");
            assertEquals(1, copy.get("restored").getAsInt());
            assertEquals("written later", client.get("/copy/1").getKvs(0).getValue().toStringUtf8());

            assertLateDeletionHasNoTimeAndStays(first, client, undelete);
            assertPurgeNeedsACompactionAndAllMembers(first, second);
            assertUnseenRevisionsFailTheList(first);
        }
    }

    private static String newestUndone(TenonServer server) {
        return json(server, "deleted").getAsJsonArray("deleted").get(0).getAsJsonObject().get("undone").getAsString();
    }

    private static void assertLateDeletionHasNoTimeAndStays(TenonServer server, EtcdClient other, String undelete) throws Exception {
        server.stop();
        other.ok("KV/DeleteRange", DeleteRangeRequest.newBuilder().setKey(EtcdClient.bytes("/app/2")).build());
        server.start();
        JsonObject late = Await.value("the missed deletion", () -> json(server, "deleted").getAsJsonArray("deleted").get(0).getAsJsonObject(),
                newest -> newest.get("keys").getAsInt() == 1);
        assertTrue(late.get("time").isJsonNull(), late::toString);
        JsonObject again = incomplete(server, undelete + " --yes");
        assertEquals(List.of(0, 1), List.of(again.get("restored").getAsInt(), again.get("deletedAgain").getAsInt()));
    }

    private static void assertPurgeNeedsACompactionAndAllMembers(TenonServer server, TenonServer second) throws Exception {
        CommandResult early = server.shell().run("purge /app/2 --yes");
        assertTrue(early.exitCode() == 1 && early.output().contains("etcdctl compact --physical"), early::output);
        second.stop();
        try (EtcdClient client = new EtcdClient(server)) {
            client.compact(client.putOk("other", ByteString.EMPTY));
        }
        CommandResult alone = server.shell().run("purge /app/2 --yes");
        assertTrue(alone.exitCode() == 1 && alone.output().contains("it does not answer"), alone::output);
        second.start();
        Await.value("the purge on all members", () -> server.shell().run("purge /app/2 --yes"), purge -> purge.exitCode() == 0);
        for (TenonServer member : List.of(server, second)) {
            Await.value("no version of the key", () -> json(member, "history /app/2").getAsJsonArray("versions"), versions -> versions.isEmpty());
        }
    }

    /** As for a member that catches up through a snapshot, the rows are gone before the bundle sees them. */
    private static void assertUnseenRevisionsFailTheList(TenonServer server) throws Exception {
        server.shell().run("stop history").ok();
        try (EtcdClient client = new EtcdClient(server)) {
            client.ok("KV/DeleteRange", DeleteRangeRequest.newBuilder().setKey(EtcdClient.bytes("/app/3")).build());
            client.compact(client.putOk("other", ByteString.EMPTY));
        }
        // The keyspace keeps its notes on deletions for the bundle, but only in memory.
        server.stop();
        server.start();
        CommandResult list = Await.value("the gap", () -> server.shell().run("deleted"),
                result -> result.output().contains("INCOMPLETE: this member has not seen"));
        assertEquals(1, list.exitCode());
    }

    /** With authentication, with transactions that take few keys, and on a member that has swapped its engine since. */
    @Test
    void pastTimeIsRestoredAndEndedLeasesAreLeftOut() throws Exception {
        try (TenonServer server = TenonServer.start(folder.resolve("one"), "--max-txn-ops=8"); EtcdClient client = new EtcdClient(server)) {
            json(server, "deleted"); // revisions have a time only while the bundle history runs
            fill(client);
            Map<String, String> before = keys(server.endpoint());
            Await.until("a time for the last put", () -> !json(server, "history /app/" + (KEYS - 1)).getAsJsonArray("versions").get(0).getAsJsonObject()
                    .get("time").isJsonNull());
            Instant good = Instant.now();
            Await.until("a later second", () -> Instant.now().isAfter(good.plusSeconds(2)));
            client.putOk("/app/1", EtcdClient.bytes("overwritten"));
            client.putOk("/app/new", EtcdClient.bytes("stays"));
            client.ok("KV/DeleteRange", DeleteRangeRequest.newBuilder().setKey(EtcdClient.bytes("/app/2")).setRangeEnd(EtcdClient.bytes("/app/8")).build());
            client.ok("Lease/LeaseRevoke", LeaseRevokeRequest.newBuilder().setID(LEASE).build());
            json(server, "storage swap memory --wait");
            assertEquals("[\"- value 1\",\"+ overwritten\"]",
                    json(server, "history /app/1 --diff").getAsJsonArray("versions").get(0).getAsJsonObject().get("changes").toString());
            Etcdctl.ok(server.endpoint(), "user", "add", "root:secret");
            Etcdctl.ok(server.endpoint(), "auth", "enable");

            assertEquals(1, incomplete(server, "restore /app/ --at " + good + " --yes").get("leaseEnded").getAsInt());
            assertEquals(1, json(server, "restore /app/ --at " + good + " --yes --without-lease").get("restored").getAsInt());

            Etcdctl.ok(server.endpoint(), "--user", "root:secret", "auth", "disable");
            before.putAll(Map.of("/app/new", "stays 0", "/app/7", "value 7 0"));
            assertEquals(before, keys(server.endpoint()));
        }
    }

    private static void fill(EtcdClient client) throws Exception {
        client.ok("Lease/LeaseGrant", LeaseGrantRequest.newBuilder().setID(LEASE).setTTL(3000).build());
        for (int key = 0; key < KEYS; key++) {
            client.ok("KV/Put", EtcdClient.putOf("/app/" + key, EtcdClient.bytes("value " + key)).toBuilder().setLease(key == 7 ? LEASE : 0).build());
        }
    }

    /** Value and lease of each key, as this member has them. */
    private static Map<String, String> keys(String endpoint) throws Exception {
        Map<String, String> keys = new TreeMap<>();
        try (EtcdClient client = new EtcdClient(endpoint)) {
            RangeResponse found = RangeResponse.parseFrom(client.ok("KV/Range", RangeRequest.newBuilder().setKey(PREFIX).setRangeEnd(END).build()));
            for (KeyValue kv : found.getKvsList()) {
                keys.put(kv.getKey().toStringUtf8(), kv.getValue().toStringUtf8() + " " + kv.getLease());
            }
        }
        return keys;
    }

    private static JsonObject json(TenonServer server, String command) {
        return json(server, command, 0);
    }

    private static JsonObject incomplete(TenonServer server, String command) {
        return json(server, command, 1);
    }

    private static JsonObject json(TenonServer server, String command, int exitCode) {
        CommandResult answer = server.shell().run(command + " --json");
        assertEquals(exitCode, answer.exitCode(), answer::output);
        return JsonParser.parseString(answer.output()).getAsJsonObject();
    }
}
