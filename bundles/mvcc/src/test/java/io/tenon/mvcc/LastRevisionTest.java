package io.tenon.mvcc;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.tenon.api.Refusals;
import io.tenon.api.StatusCode;
import io.tenon.api.kv.KeyHistory.Place;
import io.tenon.testkit.state.RecordedReply;
import io.tenon.wire.etcdserverpb.Compare;
import io.tenon.wire.etcdserverpb.DeleteRangeRequest;
import io.tenon.wire.etcdserverpb.PutRequest;
import io.tenon.wire.etcdserverpb.RangeRequest;
import io.tenon.wire.etcdserverpb.RequestOp;
import io.tenon.wire.etcdserverpb.TxnRequest;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A keyspace that has come to its last revision: nothing is changed any more, and everything can be read. */
class LastRevisionTest {
    private static final long LAST = Keyspace.LAST_REVISION;
    private MvccNode node = MvccNode.start();

    @BeforeEach
    void countToTheEnd() {
        node.put("early", "1");
        node = MvccNode.start(MvccNode.bumped(node.state.saved(), LAST - 3), Map.of());
        node.put("late", "1");
        node.put("late", "2");
        node.put("last", "1");
    }

    private static PutRequest put(String key) {
        return PutRequest.newBuilder().setKey(MvccNode.bytes(key)).build();
    }

    private static RangeRequest get(String key, long revision) {
        return RangeRequest.newBuilder().setKey(MvccNode.bytes(key)).setRevision(revision).build();
    }

    private static DeleteRangeRequest delete(String key) {
        return DeleteRangeRequest.newBuilder().setKey(MvccNode.bytes(key)).build();
    }

    private String value(String key, long revision) {
        return MvccNode.message(node.range(get(key, revision)).answer()).getKvs(0).getValue().toStringUtf8();
    }

    @Test
    void changesAreRefusedAtLastRevision() {
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        Stream<RecordedReply<?>> refused = Stream.of(node.put(put("more")), node.delete(delete("late")),
                node.txn(txn.clone().addSuccess(RequestOp.newBuilder().setRequestPut(put("more"))).build()),
                node.txn(txn.clone().addSuccess(RequestOp.newBuilder().setRequestDeleteRange(delete("late"))).build()));
        refused.forEach(reply -> {
            assertEquals(StatusCode.RESOURCE_EXHAUSTED, reply.refusal().code());
            assertEquals("etcdserver: mvcc: the last revision is reached", reply.refusal().text());
        });
        assertEquals(LAST, node.mvcc.revision());
        assertEquals("2", value("late", 0));
        assertEquals("2", value("late", LAST));
        assertEquals("1", value("late", LAST - 2));
        assertEquals("1", value("early", 2));
        assertEquals(Refusals.FUTURE_REVISION, node.range(get("late", Long.MAX_VALUE)).refusal());
    }

    @Test
    void readsAndCompactionWorkAtLastRevision() {
        TxnRequest read = TxnRequest.newBuilder()
                .addCompare(Compare.newBuilder().setKey(MvccNode.bytes("last")).setTarget(Compare.CompareTarget.MOD).setModRevision(LAST))
                .addSuccess(RequestOp.newBuilder().setRequestRange(get("last", LAST))).build();
        assertEquals(LAST, node.txn(read).answer().getResponses(0).getResponseRange().getKvs(0).getModRevision());
        int hash = node.hashKv(LAST).answer().getHash();
        assertEquals(hash, node.hashKv(0).answer().getHash());
        assertEquals(List.of(LAST), node.past.read(Place.of(LAST), 10, 1000).revisions().stream().map(one -> one.revision()).toList());
        node.compactNow(LAST);
        assertEquals(Refusals.COMPACTED, node.range(get("late", LAST - 1)).refusal());
        node = node.restarted();
        assertEquals("2", value("late", 0));
        assertEquals("1", value("early", LAST));
        assertEquals(LAST, node.mvcc.revision());
        assertEquals(StatusCode.RESOURCE_EXHAUSTED, node.put(put("more")).refusal().code());
    }
}
