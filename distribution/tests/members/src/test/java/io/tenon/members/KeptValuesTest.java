package io.tenon.members;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.tenon.api.config.Compat;
import io.tenon.storage.mvstore.MvStoreEngine;
import io.tenon.testkit.disk.MemoryTempDir;
import io.tenon.wire.etcdserverpb.CompactionRequest;
import io.tenon.wire.etcdserverpb.InternalRaftRequest;
import io.tenon.wire.etcdserverpb.TxnRequest;
import io.tenon.wire.etcdserverpb.TxnResponse;
import io.tenon.wire.mvccpb.KeyValue;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A small transaction of puts with {@code ignore_value} writes more rows than may be unsaved. */
class KeptValuesTest {
    private static final long MAX_UNSAVED_BYTES = 96 << 10;
    private static final int KEYS = 24;
    private static final int VALUE_BYTES = 16 << 10;

    @TempDir(factory = MemoryTempDir.class)
    Path folder;

    private static ByteString key(int number) {
        return ByteString.copyFromUtf8("k" + number);
    }

    private static String value(int key) {
        return key + "x".repeat(VALUE_BYTES);
    }

    private static void assertKept(int key, KeyValue found) {
        assertEquals(List.of(key(key), value(key), 2L), List.of(found.getKey(), found.getValue().toStringUtf8(), found.getVersion()));
    }

    /** The last previous row is in the same batch as its successor, the others are in the store, and the compaction runs meanwhile. */
    @Test
    void rowsAreReadBeforeAndAfterTheyAreSaved() throws Exception {
        ManualCluster cluster = new ManualCluster(new MvStoreEngine(), Compat.V3_5, MAX_UNSAVED_BYTES);
        for (String name : List.of("a", "b", "c")) {
            cluster.start(name, folder.resolve(name));
        }
        cluster.until("a leader", cluster::hasLeader);
        cluster.awaitClusterVersion();
        InProcessMember leader = cluster.leader();
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        for (int key = 0; key < KEYS; key++) {
            cluster.until("a put", leader.put("k" + key, value(key))::done);
            txn.addSuccessBuilder().getRequestPutBuilder().setKey(key(key)).setIgnoreValue(true);
        }
        txn.addSuccessBuilder().getRequestRangeBuilder().setKey(key(KEYS - 1));
        txn.addSuccessBuilder().getRequestRangeBuilder().setKey(key(KEYS / 2));
        leader.propose(InternalRaftRequest.newBuilder().setCompaction(CompactionRequest.newBuilder().setRevision(leader.revision())).build());
        var reply = leader.propose(InternalRaftRequest.newBuilder().setTxn(txn).build());
        cluster.until("the answer", reply::done);
        assertTrue(leader.parts.storage().holdsDerivedRows());
        assertTrue(leader.parts.storage().sealedBytes() < 2 * MAX_UNSAVED_BYTES);
        assertKept(KEYS - 1, ((TxnResponse) reply.answer()).getResponses(KEYS).getResponseRange().getKvs(0));
        assertKept(KEYS / 2, ((TxnResponse) reply.answer()).getResponses(KEYS + 1).getResponseRange().getKvs(0));

        cluster.until("a later put", leader.put("later", "")::done);
        cluster.converge();
        assertFalse(leader.parts.storage().holdsDerivedRows());
        for (int key = 0; key < KEYS; key++) {
            var read = leader.read("k" + key, true);
            cluster.until("a read", read::done);
            assertKept(key, KeyValue.parseFrom(read.answer().kvs().getFirst()));
        }
        cluster.members.values().forEach(member -> assertEquals(List.of(), member.failures));
        cluster.stop();
    }
}
