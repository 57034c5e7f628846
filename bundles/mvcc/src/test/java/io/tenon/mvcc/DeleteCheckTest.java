package io.tenon.mvcc;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import io.tenon.api.Refusal;
import io.tenon.api.Refusals;
import io.tenon.spi.kv.DeleteCheck;
import io.tenon.testkit.state.RecordedReply;
import io.tenon.wire.etcdserverpb.CompactionRequest;
import io.tenon.wire.etcdserverpb.DeleteRangeRequest;
import io.tenon.wire.etcdserverpb.DeleteRangeResponse;
import io.tenon.wire.etcdserverpb.PutRequest;
import io.tenon.wire.etcdserverpb.RangeRequest;
import io.tenon.wire.etcdserverpb.RequestOp;
import io.tenon.wire.etcdserverpb.TxnRequest;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class DeleteCheckTest {
    private static final Refusal REFUSAL = Refusal.unknown("no");
    private static final DeleteRangeRequest ALL = DeleteRangeRequest.newBuilder().setKey(MvccNode.bytes("a")).setRangeEnd(MvccNode.bytes("\0")).build();

    private final MvccNode node = MvccNode.start();
    private final List<Long> counts = new ArrayList<>();
    private final DeleteCheck check = (request, keys, call, refuse) -> {
        counts.add(keys.count(MvccNode.bytes("a"), MvccNode.bytes("c")));
        counts.add(keys.count(MvccNode.bytes("b"), ByteString.EMPTY));
        refuse.accept(REFUSAL);
        return false;
    };

    @BeforeEach
    void fill() {
        for (String key : List.of("a", "b", "c", "d")) {
            node.put(key, "1");
        }
        node.delete("b");
        node.mvcc.bindDeleteCheck(check);
    }

    private long keys() {
        return node.range(RangeRequest.newBuilder().setKey(ALL.getKey()).setRangeEnd(ALL.getRangeEnd()).setCountOnly(true).build()).answer().count();
    }

    @Test
    void refusedDeleteIsNotProposed() {
        assertEquals(REFUSAL, node.delete(ALL).refusal());
        assertEquals(REFUSAL, node.txn(TxnRequest.newBuilder().addFailure(RequestOp.newBuilder().setRequestDeleteRange(ALL)).build()).refusal());
        assertEquals(3, keys());
        assertEquals(List.of(1L, 0L, 1L, 0L), counts);
    }

    @Test
    void readsAndPutsAreNotChecked() {
        node.put(PutRequest.newBuilder().setKey(MvccNode.bytes("e")).build()).answer();
        node.txn(TxnRequest.newBuilder().addSuccess(RequestOp.newBuilder().setRequestRange(RangeRequest.newBuilder().setKey(ALL.getKey()))).build()).answer();
        assertEquals(4, keys());
        assertEquals(List.of(), counts);
    }

    @Test
    void checkEndsWithItsBundle() {
        node.mvcc.unbindDeleteCheck(check);
        assertEquals(3, node.delete(ALL).answer().getDeleted());
    }

    @Test
    void lostDeletesAreCheckedAgainstTheNewKeys() {
        node.mvcc.unbindDeleteCheck(check);
        node.mvcc.bindDeleteCheck((_, keys, _, refuse) -> {
            boolean few = keys.count(ALL.getKey(), ALL.getRangeEnd()) <= 3;
            if (!few) {
                refuse.accept(REFUSAL);
            }
            return few;
        });
        List<RecordedReply<?>> replies = new ArrayList<>();
        Runnable retry = node.proposals.lose(() -> {
            replies.add(node.delete(ALL));
            replies.add(node.txn(TxnRequest.newBuilder().addSuccess(RequestOp.newBuilder().setRequestDeleteRange(ALL)).build()));
        });
        node.put("e", "1");
        retry.run();
        assertEquals(List.of(REFUSAL, REFUSAL), replies.stream().map(RecordedReply::refusal).toList());
        assertEquals(4, keys());
    }

    @Test
    void lostDeleteContinuesAtTheNextVersion() {
        node.mvcc.unbindDeleteCheck(check);
        node.mvcc.bindDeleteCheck((_, _, _, _) -> true);
        RecordedReply<DeleteRangeResponse> reply = new RecordedReply<>();
        Runnable retry = node.proposals.lose(() -> node.mvcc.deleteRange(ALL, MvccNode.CALLER, reply));
        MvccNode next = node.restarted();
        next.mvcc.bindDeleteCheck(check);
        node.successor.set(next.mvcc);
        node.mvcc.handOver();
        retry.run();
        assertEquals(REFUSAL, reply.refusal());
    }

    @Test
    void lostTransactionChecksItsRevisionsAgain() {
        node.mvcc.unbindDeleteCheck(check);
        TxnRequest readsThePast = TxnRequest.newBuilder().addSuccess(RequestOp.newBuilder().setRequestDeleteRange(ALL))
                .addSuccess(RequestOp.newBuilder().setRequestRange(RangeRequest.newBuilder().setKey(ALL.getKey()).setRevision(2))).build();
        List<RecordedReply<?>> replies = new ArrayList<>();
        Runnable retry = node.proposals.lose(() -> replies.add(node.txn(readsThePast)));
        node.compact(CompactionRequest.newBuilder().setRevision(4).build()).answer();
        int proposed = node.proposals.proposed().size();
        retry.run();
        node.workers.runAll();
        assertEquals(Refusals.COMPACTED, replies.getFirst().refusal());
        assertEquals(proposed, node.proposals.proposed().size());
    }
}
