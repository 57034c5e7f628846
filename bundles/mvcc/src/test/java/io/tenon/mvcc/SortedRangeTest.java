package io.tenon.mvcc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.tenon.api.StatusCode;
import io.tenon.api.kv.RangeResult;
import io.tenon.mvcc.read.Ranges;
import io.tenon.wire.etcdserverpb.InternalRaftRequest;
import io.tenon.wire.etcdserverpb.PutRequest;
import io.tenon.wire.etcdserverpb.RangeRequest;
import io.tenon.wire.etcdserverpb.RangeRequest.SortOrder;
import io.tenon.wire.etcdserverpb.RangeRequest.SortTarget;
import io.tenon.wire.etcdserverpb.RangeResponse;
import io.tenon.wire.etcdserverpb.RequestOp;
import io.tenon.wire.etcdserverpb.TxnRequest;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Ranges that are sorted by something other than the key. */
class SortedRangeTest {
    private static final RangeRequest FIRST = RangeRequest.newBuilder().setKey(MvccNode.bytes("a")).setRangeEnd(MvccNode.bytes("z")).setLimit(1).build();
    private static final int VALUE_BYTES = 1 << 20;

    private final MvccNode node = MvccNode.start();

    private static RequestOp put(String key) {
        return RequestOp.newBuilder().setRequestPut(PutRequest.newBuilder().setKey(MvccNode.bytes(key))).build();
    }

    /** The last key is the first by each of these targets. */
    @ParameterizedTest
    @EnumSource(names = {"VERSION", "CREATE", "MOD", "VALUE"})
    void limitWithoutOrderAppliesAfterSorting(SortTarget target) {
        node.put("d", "1");
        for (String key : List.of("a", "b", "c", "a", "b", "c")) {
            node.put(key, "2");
        }
        RangeRequest request = FIRST.toBuilder().setSortTarget(target).build();
        RangeResponse found = MvccNode.message(node.range(request).answer());
        assertEquals("d", found.getKvs(0).getKey().toStringUtf8());
        assertEquals(MvccNode.message(node.range(request.toBuilder().setSortOrder(SortOrder.ASCEND).build()).answer()), found);
    }

    /** More keys than are sorted at once, with many equal versions and values. */
    @ParameterizedTest
    @EnumSource(names = {"KEY", "VERSION", "CREATE", "MOD", "VALUE"})
    void limitKeepsTheFirstKeysOfTheWholeOrder(SortTarget target) {
        Random random = new Random(3);
        for (int txn = 0; txn < 12; txn++) {
            node.putAll(random.ints(500, 0, 4_000).distinct().mapToObj(key -> "k" + key).toList(), _ -> "v" + random.nextInt(20));
        }
        for (SortOrder order : List.of(SortOrder.ASCEND, SortOrder.DESCEND)) {
            RangeRequest.Builder request = FIRST.toBuilder().setSortTarget(target).setSortOrder(order);
            List<ByteString> all = node.range(request.setLimit(0).build()).answer().kvs();
            for (int limit : List.of(1, 512, 513, 1_100, all.size() - 1, all.size())) {
                RangeResult first = node.range(request.setLimit(limit).build()).answer();
                assertEquals(all.subList(0, limit), first.kvs());
                assertEquals(limit < all.size(), first.more());
                assertEquals(all.size(), first.count());
            }
        }
    }

    @Test
    void sortedRangeDoesNotRunOnEventLoop() {
        assertTrue(Ranges.isShort(FIRST, 1));
        assertFalse(Ranges.isShort(FIRST.toBuilder().setSortTarget(SortTarget.MOD).build(), 1));
    }

    /** Only the member whose client waits reads the range, so its refusal must not keep that member from writing. */
    @Test
    void refusedSortDoesNotStopWritesOfTransaction() {
        node.memory.lists().limit(4 * VALUE_BYTES);
        for (int key = 0; key <= 4; key++) {
            node.put("large" + key, "x".repeat(VALUE_BYTES));
        }
        MvccNode other = node.restarted();
        RangeRequest byValue = FIRST.toBuilder().setSortTarget(SortTarget.VALUE).setSortOrder(SortOrder.ASCEND).build();
        TxnRequest txn = TxnRequest.newBuilder().addSuccess(put("before")).addSuccess(RequestOp.newBuilder().setRequestRange(byValue))
                .addSuccess(put("behind")).build();

        assertEquals(StatusCode.RESOURCE_EXHAUSTED, node.txn(txn).refusal().code());
        other.state.applyUnpublished(InternalRaftRequest.newBuilder().setTxn(txn).build(), false);
        other.state.publish();

        assertEquals(other.mvcc.revision(), node.mvcc.revision());
        assertEquals(other.hashKv(0).answer().getHash(), node.hashKv(0).answer().getHash());
    }
}
