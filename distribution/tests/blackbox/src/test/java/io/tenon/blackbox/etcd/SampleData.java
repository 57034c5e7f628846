package io.tenon.blackbox.etcd;

import static io.tenon.blackbox.EtcdClient.bytes;
import static io.tenon.blackbox.EtcdClient.putOf;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.tenon.blackbox.Etcdctl;
import io.tenon.harness.RawCalls;
import java.util.List;

/** Keys of every kind, written and compared by etcd's own client. */
final class SampleData {

    private SampleData() {
    }

    /** Puts versions, a tombstone, a lease with a key, a value of many pages and a user, and compacts old revisions. All names begin with the given one. */
    static void fill(String endpoint, String name, int keys) {
        try (RawCalls calls = new RawCalls(endpoint)) {
            for (int i = 0; i < keys; i++) {
                RawCalls.Reply reply = calls.unary("KV/Put", putOf(name + i, bytes("value ".repeat(40) + i)).toByteArray());
                assertTrue(reply.isOk(), reply::verdict);
            }
        }
        Etcdctl.ok(endpoint, "put", name + 1, "again");
        Etcdctl.ok(endpoint, "del", name + 2);
        Etcdctl.ok(endpoint, "put", name + "-large", "x".repeat(100_000));
        String lease = Etcdctl.ok(endpoint, "lease", "grant", "10000").split(" ")[1];
        Etcdctl.ok(endpoint, "put", name + "-leased", "with a lease", "--lease=" + lease);
        Etcdctl.ok(endpoint, "compact", Long.toString(Hash.of(endpoint, 0).revision() / 2));
        Etcdctl.ok(endpoint, "put", name + "-last", "after the compaction");
        Etcdctl.ok(endpoint, "user", "add", name + ":secret");
    }

    /** Checks that a cluster of one member holds the data of these names and no other leases or users. */
    static void check(String endpoint, List<String> names) {
        for (String name : names) {
            assertEquals(name + "1\nagain", Etcdctl.ok(endpoint, "get", name + 1));
            assertEquals("", Etcdctl.ok(endpoint, "get", name + 2));
            assertEquals(name + "-leased\nwith a lease", Etcdctl.ok(endpoint, "get", name + "-leased"));
            assertEquals(name + "-last\nafter the compaction", Etcdctl.ok(endpoint, "get", name + "-last"));
        }
        assertEquals(names.size(), Etcdctl.ok(endpoint, "lease", "list").lines().skip(1).count());
        assertEquals(names.stream().sorted().toList(), Etcdctl.ok(endpoint, "user", "list").lines().toList());
        assertEquals(1, Etcdctl.ok(endpoint, "member", "list").lines().count());
    }

    /** The answer of HashKV. */
    record Hash(long hash, long revision, long compactRevision) {

        /** The hash of all versions up to a revision; 0 for the newest one. */
        static Hash of(String endpoint, long revision) {
            JsonObject answer = JsonParser.parseString(Etcdctl.ok(endpoint, "endpoint", "hashkv", "--rev=" + revision, "-w", "json")).getAsJsonArray()
                    .get(0).getAsJsonObject().getAsJsonObject("HashKV");
            return new Hash(answer.get("hash").getAsLong(), answer.getAsJsonObject("header").get("revision").getAsLong(),
                    answer.get("compact_revision").getAsLong());
        }
    }
}
