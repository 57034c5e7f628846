package io.tenon.blackbox.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.Gson;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import io.tenon.blackbox.EtcdPrograms;
import io.tenon.blackbox.Etcdctl;
import io.tenon.blackbox.SharedServer;
import io.tenon.blackbox.TenonServer;
import io.tenon.servers.Await;
import io.tenon.servers.CommandResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** The commands of a stock etcdctl, a grpc-go client. */
class EtcdctlIT {
    private static final Pattern LEASE = Pattern.compile("lease ([0-9a-f]+) granted with TTL\\((\\d+)s\\)");

    @RegisterExtension
    private static final SharedServer SHARED = new SharedServer("--name", "node", "--initial-advertise-peer-urls", "http://localhost:2380");
    private static final Etcdctl ETCDCTL = new Etcdctl(SHARED.server());

    @TempDir
    private Path directory;

    /** The programs that Tenon is compared with. */
    @Test
    void referenceEtcdHasReportedVersion() {
        String version = CommandResult.of(EtcdPrograms.program("etcd").toString(), "--version").ok();
        assertTrue(version.startsWith("etcd Version: 3.5."), version);
    }

    @Test
    void putGetAndDelete() {
        assertEquals("OK", ETCDCTL.run("put", "kv/a", "1").ok());
        ETCDCTL.run("put", "kv/b", "2").ok();
        assertEquals("kv/a\n1", ETCDCTL.run("get", "kv/a").ok());
        assertEquals("kv/a\n1\nkv/b\n2", ETCDCTL.run("get", "--prefix", "kv/").ok());
        assertEquals("kv/b\n2", ETCDCTL.run("get", "--prefix", "kv/", "--order=DESCEND", "--limit=1").ok());
        assertEquals("kv/a\n1", ETCDCTL.run("get", "kv/a", "--consistency=s").ok());
        assertEquals("1\nkv/a\n1", ETCDCTL.run("del", "--prev-kv", "kv/a").ok());
        assertEquals("", ETCDCTL.run("get", "kv/a").ok());
    }

    @Test
    void transactions() {
        ETCDCTL.run("put", "txn/a", "old").ok();
        String txn = "value(\"txn/a\") = \"old\"\n\nput txn/a new\nget txn/a\n\nput txn/a never\n\n";
        assertEquals("SUCCESS\n\nOK\n\ntxn/a\nnew", ETCDCTL.runWithInput(txn, "txn").ok());
        assertTrue(ETCDCTL.runWithInput(txn, "txn").ok().startsWith("FAILURE"));
    }

    @Test
    void compactedRevisionsAreRefused() {
        ETCDCTL.run("put", "compacted", "1").ok();
        ETCDCTL.run("put", "compacted", "2").ok();
        long revision = revisionOf("compacted");
        assertEquals("compacted\n1", ETCDCTL.run("get", "compacted", "--rev=" + (revision - 1)).ok());
        assertEquals("compacted revision " + revision, ETCDCTL.run("compact", Long.toString(revision), "--physical").ok());
        assertTrue(ETCDCTL.run("get", "compacted", "--rev=" + (revision - 1)).err().contains("required revision has been compacted"));
        assertTrue(ETCDCTL.run("compact", Long.toString(revision + 100)).err().contains("required revision is a future revision"));
    }

    private static long revisionOf(String key) {
        JsonObject answer = new Gson().fromJson(ETCDCTL.run("get", key, "-w", "json").ok(), JsonObject.class);
        return answer.getAsJsonArray("kvs").get(0).getAsJsonObject().get("mod_revision").getAsLong();
    }

    @Test
    void watchSeesEveryChange() throws Exception {
        Path out = directory.resolve("watch.out");
        Process watch = ETCDCTL.start(out, "watch", "--prefix", "--prev-kv", "watched/");
        try {
            // The watch has started when it reports the first of these.
            Await.until("the start of the watch", () -> {
                ETCDCTL.run("put", "watched/first", "0").ok();
                return Files.size(out) > 0;
            });
            ETCDCTL.run("put", "watched/a", "1").ok();
            ETCDCTL.run("put", "watched/a", "2").ok();
            ETCDCTL.run("del", "watched/a").ok();
            Await.value("all events", () -> Files.readString(out),
                    text -> text.endsWith("PUT\nwatched/a\n1\nPUT\nwatched/a\n1\nwatched/a\n2\nDELETE\nwatched/a\n2\nwatched/a\n\n"));
        } finally {
            watch.destroy();
            watch.waitFor();
        }
    }

    @Test
    void expiredLeaseDeletesItsKeys() throws Exception {
        String lease = grant(5);
        ETCDCTL.run("put", "leased", "x", "--lease=" + lease).ok();
        Await.until("the end of the lease", () -> ETCDCTL.run("get", "leased").ok().isEmpty());
        assertTrue(ETCDCTL.run("lease", "timetolive", lease).ok().contains("already expired"));
        String revoked = grant(100);
        ETCDCTL.run("put", "leased", "y", "--lease=" + revoked).ok();
        assertTrue(ETCDCTL.run("lease", "list").ok().contains(revoked));
        assertTrue(ETCDCTL.run("lease", "timetolive", "--keys", revoked).ok().contains("attached keys([leased])"));
        assertTrue(ETCDCTL.run("lease", "keep-alive", "--once", revoked).ok().contains("keepalived with TTL(100)"));
        assertEquals("lease " + revoked + " revoked", ETCDCTL.run("lease", "revoke", revoked).ok());
        assertEquals("", ETCDCTL.run("get", "leased").ok());
        assertTrue(ETCDCTL.run("lease", "revoke", revoked).err().contains("requested lease not found"));
    }

    private static String grant(int seconds) {
        Matcher granted = LEASE.matcher(ETCDCTL.run("lease", "grant", Integer.toString(seconds)).ok());
        assertTrue(granted.matches());
        return granted.group(1);
    }

    @Test
    void endpointsMembersAndMaintenance() {
        assertTrue(ETCDCTL.run("endpoint", "health").ok().isEmpty() || ETCDCTL.run("endpoint", "health").exitCode() == 0);
        JsonElement status = new Gson().fromJson(ETCDCTL.run("endpoint", "status", "-w", "json").ok(), JsonElement.class);
        JsonObject one = status.getAsJsonArray().get(0).getAsJsonObject().getAsJsonObject("Status");
        assertEquals("3.5.33", one.get("version").getAsString());
        assertEquals(one.getAsJsonObject("header").get("member_id").getAsBigInteger(), one.get("leader").getAsBigInteger());
        String members = ETCDCTL.run("member", "list").ok();
        assertTrue(members.contains("started, node, http://localhost:2380, http://" + SHARED.server().endpoint()), members);
        assertNotEquals("", ETCDCTL.run("endpoint", "hashkv").ok());
        assertEquals("", ETCDCTL.run("alarm", "list").ok());
        assertTrue(ETCDCTL.run("defrag").ok().contains("Finished defragmenting etcd member"));
        String snapshot = directory.resolve("snapshot.db").toString();
        assertTrue(ETCDCTL.run("snapshot", "save", snapshot).ok().contains("Snapshot saved at " + snapshot));
        assertEquals(4, ETCDCTL.run("snapshot", "status", snapshot).ok().split(", ").length);
    }

    @Test
    void locksAndElections() {
        assertEquals("held", ETCDCTL.run("lock", "lock", "echo", "held").ok());
    }

    /** The present speed of the machine does not matter, only that every write succeeds. */
    @Test
    @Tag("long")
    void checkPerfSucceeds() {
        CommandResult check = ETCDCTL.run("check", "perf", "--load=s");
        String verdict = check.out().substring(check.out().lastIndexOf('%') + 1).strip();
        System.out.println("check perf says: " + verdict);
        assertTrue(verdict.matches("(?s).*(PASS: Throughput is|FAIL: Throughput too low:) \\d+ writes/s.*"), verdict);
        assertFalse(verdict.contains("ERROR("), verdict);
        assertFalse(verdict.contains("FAIL: too many errors"), verdict);
    }

    /** An operator manages users. */
    @Test
    void rolesAreEnforcedUntilAuthIsDisabled() throws Exception {
        try (TenonServer server = TenonServer.start(directory.resolve("node.etcd"), "--bcrypt-cost", "4")) {
            Etcdctl etcdctl = new Etcdctl(server);
            Etcdctl bob = new Etcdctl(server, "--user=bob:b");
            Etcdctl root = new Etcdctl(server, "--user=root:r");
            setUp(etcdctl);
            assertEquals("Authentication Enabled", etcdctl.run("auth", "enable").ok());
            assertRefused("user name is empty", etcdctl.run("get", "app/a"));
            assertRefused("user name is empty", etcdctl.run("put", "app/a", "2"));
            assertRefused("authentication failed, invalid user ID or password", etcdctl.run("--user", "bob:wrong", "get", "app/a"));
            assertEquals("app/a\n1", bob.run("get", "app/a").ok());
            assertEquals("app/a\n1", bob.run("get", "--prefix", "app/").ok());
            assertEquals("OK", bob.run("put", "app/a", "2").ok());
            assertRefused("permission denied", bob.run("get", "other"));
            assertRefused("permission denied", bob.run("put", "other", "2"));
            assertRefused("permission denied", bob.run("get", "--prefix", ""));
            assertRefused("permission denied", bob.run("user", "list"));
            assertRefused("permission denied", bob.run("compact", "1"));
            assertEquals("bob\nroot", root.run("user", "list").ok());
            assertEquals("0", root.run("del", "nothing").ok());
            watches(etcdctl, bob);
            assertEquals("Role app is revoked from user bob", root.run("user", "revoke-role", "bob", "app").ok());
            assertRefused("permission denied", bob.run("get", "app/a"));
            assertEquals("Authentication Disabled", root.run("auth", "disable").ok());
            assertEquals("app/a\nseen", etcdctl.run("get", "app/a").ok());
        }
    }

    private static void setUp(Etcdctl etcdctl) {
        assertEquals("User root created", etcdctl.run("user", "add", "root:r").ok());
        assertEquals("User bob created", etcdctl.run("user", "add", "bob:b").ok());
        assertEquals("Role root is granted to user root", etcdctl.run("user", "grant-role", "root", "root").ok());
        assertEquals("Role app created", etcdctl.run("role", "add", "app").ok());
        assertEquals("Role app updated", etcdctl.run("role", "grant-permission", "app", "readwrite", "--prefix", "app/").ok());
        assertEquals("Role app is granted to user bob", etcdctl.run("user", "grant-role", "bob", "app").ok());
        assertEquals("OK", etcdctl.run("put", "app/a", "1").ok());
        assertEquals("OK", etcdctl.run("put", "other", "1").ok());
    }

    private void watches(Etcdctl etcdctl, Etcdctl bob) throws Exception {
        assertRefused("watch is canceled by the server", bob.run("watch", "other"));
        assertRefused("watch is canceled by the server", etcdctl.run("watch", "app/a"));
        Path out = directory.resolve("watch.out");
        Process watch = bob.start(out, "watch", "--prefix", "app/");
        try {
            Await.until("an event of the watch", () -> {
                bob.run("put", "app/a", "seen").ok();
                return Files.readString(out).contains("seen");
            });
        } finally {
            watch.destroy();
            watch.waitFor();
        }
    }

    private static void assertRefused(String why, CommandResult result) {
        assertTrue(result.exitCode() != 0 && result.err().contains(why), result.toString());
    }
}
