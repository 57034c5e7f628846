package io.tenon.blackbox.etcd;

import static io.tenon.blackbox.EtcdClient.bytes;
import static io.tenon.blackbox.EtcdClient.putOf;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.protobuf.InvalidProtocolBufferException;
import io.tenon.blackbox.EtcdClient;
import io.tenon.blackbox.Etcdctl;
import io.tenon.wire.etcdserverpb.DeleteRangeRequest;
import io.tenon.wire.etcdserverpb.LeaseGrantRequest;
import io.tenon.wire.etcdserverpb.LeaseGrantResponse;
import io.tenon.wire.etcdserverpb.PutResponse;
import java.util.List;

/** Keys of every kind, and the hash that etcd's own client reports for them. */
final class SampleData {

    private SampleData() {
    }

    /** Puts versions, a tombstone, a lease with a key, a value of many pages and a user, and compacts old revisions. All names begin with the given one. */
    static void fill(String endpoint, String name, int keys) {
        try (EtcdClient client = new EtcdClient(endpoint)) {
            for (int i = 0; i < keys; i++) {
                client.ok("KV/Put", putOf(name + i, bytes("value ".repeat(40) + i)));
            }
            client.ok("KV/Put", putOf(name + 1, bytes("again")));
            client.ok("KV/DeleteRange", DeleteRangeRequest.newBuilder().setKey(bytes(name + 2)).build());
            client.ok("KV/Put", putOf(name + "-large", bytes("x".repeat(100_000))));
            long lease = LeaseGrantResponse.parseFrom(client.ok("Lease/LeaseGrant", LeaseGrantRequest.newBuilder().setTTL(10_000).build())).getID();
            byte[] leased = client.ok("KV/Put", putOf(name + "-leased", bytes("with a lease")).toBuilder().setLease(lease).build());
            client.compact(PutResponse.parseFrom(leased).getHeader().getRevision() / 2);
            client.ok("KV/Put", putOf(name + "-last", bytes("after the compaction")));
        } catch (InvalidProtocolBufferException malformed) {
            throw new AssertionError(malformed);
        }
        Etcdctl.ok(endpoint, "user", "add", name + ":secret");
    }

    /** Checks that a cluster of one member holds the data of these names and no other leases or users. */
    static void check(String endpoint, List<String> names) {
        try (EtcdClient client = new EtcdClient(endpoint)) {
            for (String name : names) {
                assertEquals(List.of("again"), values(client, name + 1));
                assertEquals(List.of(), values(client, name + 2));
                assertEquals(List.of("with a lease"), values(client, name + "-leased"));
                assertEquals(List.of("after the compaction"), values(client, name + "-last"));
            }
        }
        assertEquals(names.size(), Etcdctl.ok(endpoint, "lease", "list").lines().skip(1).count());
        assertEquals(names.stream().sorted().toList(), Etcdctl.ok(endpoint, "user", "list").lines().toList());
        assertEquals(1, Etcdctl.ok(endpoint, "member", "list").lines().count());
    }

    private static List<String> values(EtcdClient client, String key) {
        return assertDoesNotThrow(() -> client.get(key)).getKvsList().stream().map(found -> found.getValue().toStringUtf8()).toList();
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
