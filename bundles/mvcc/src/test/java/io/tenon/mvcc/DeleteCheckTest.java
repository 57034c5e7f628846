package io.tenon.mvcc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.google.protobuf.ByteString;
import io.tenon.api.Refusal;
import io.tenon.api.Refusals;
import io.tenon.spi.call.FilterChain;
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
import java.util.Map;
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

    private final FakeProvider bundle = new FakeProvider();

    static final class FakeProvider implements BundleChecks.Provider {
        boolean replaced;
        boolean stopped;

        @Override
        public String name() {
            return "fake";
        }

        @Override
        public boolean isBeingReplaced() {
            return replaced;
        }

        @Override
        public boolean isStopped() {
            return stopped;
        }
    }

    @BeforeEach
    void fill() {
        for (String key : List.of("a", "b", "c", "d")) {
            node.put(key, "1");
        }
        node.delete("b");
        node.mvcc.deleteChecks.add(check, bundle);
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
    void deleteWaitsWhileTheKeyspaceIsRestored() {
        node.successor.set(node.mvcc);
        node.state.restore(view -> {
            node.mvcc.restore(view, node.state.ports());
            assertFalse(node.delete(ALL).done());
            return view;
        });
        assertEquals(List.of(1L, 0L), counts);
    }

    @Test
    void readsAndPutsAreNotChecked() {
        node.put(PutRequest.newBuilder().setKey(MvccNode.bytes("e")).build()).answer();
        node.txn(TxnRequest.newBuilder().addSuccess(RequestOp.newBuilder().setRequestRange(RangeRequest.newBuilder().setKey(ALL.getKey()))).build()).answer();
        assertEquals(4, keys());
        assertEquals(List.of(), counts);
    }

    @Test
    void checkThatThrowsRefusesTheDelete() {
        node.mvcc.deleteChecks.remove(check, bundle);
        node.mvcc.deleteChecks.add((_, _, _, _) -> {
            throw new NoClassDefFoundError("missing");
        }, bundle);
        assertEquals(CheckCalls.FAILED, node.delete(ALL).refusal());
        assertEquals(3, keys());
    }

    @Test
    void onlyTheFirstAnswerOfACheckCounts() {
        node.mvcc.deleteChecks.remove(check, bundle);
        node.mvcc.deleteChecks.add((_, _, _, refuse) -> {
            refuse.accept(REFUSAL);
            refuse.accept(Refusals.COMPACTED);
            return true;
        }, bundle);
        assertEquals(REFUSAL, node.delete(ALL).refusal());
        assertEquals(3, keys());
    }

    @Test
    void checkEndsWithItsBundle() {
        node.mvcc.deleteChecks.remove(check, bundle);
        assertEquals(3, node.delete(ALL).answer().getDeleted());
    }

    @Test
    void lostDeletesAreCheckedAgainstTheNewKeys() {
        node.mvcc.deleteChecks.remove(check, bundle);
        node.mvcc.deleteChecks.add((_, keys, _, refuse) -> {
            boolean few = keys.count(ALL.getKey(), ALL.getRangeEnd()) <= 3;
            if (!few) {
                refuse.accept(REFUSAL);
            }
            return few;
        }, bundle);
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
        node.mvcc.deleteChecks.remove(check, bundle);
        node.mvcc.deleteChecks.add((_, _, _, _) -> true, bundle);
        RecordedReply<DeleteRangeResponse> reply = new RecordedReply<>();
        Runnable retry = node.proposals.lose(() -> node.mvcc.deleteRange(ALL, MvccNode.CALLER, reply));
        MvccNode next = node.restarted();
        next.mvcc.deleteChecks.add(check, bundle);
        node.successor.set(next.mvcc);
        node.mvcc.handOver();
        retry.run();
        assertEquals(REFUSAL, reply.refusal());
    }

    @Test
    void lostTransactionChecksItsRevisionsAgain() {
        node.mvcc.deleteChecks.remove(check, bundle);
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

    private void beginUpdate(DeleteCheck old) {
        node.successor.set(node.mvcc);
        bundle.replaced = true;
        node.mvcc.deleteChecks.remove(old, bundle);
    }

    @Test
    void requestsDuringAnUpdateGetTheNextCheck() {
        beginUpdate(check);
        List<RecordedReply<?>> replies = List.of(node.delete(ALL),
                node.txn(TxnRequest.newBuilder().addSuccess(RequestOp.newBuilder().setRequestDeleteRange(ALL)).build()));
        node.state.tick(MvccNode.TICK_NANOS);
        node.mvcc.deleteChecks.add((_, _, _, _) -> true, new FakeProvider());
        node.mvcc.deleteChecks.add(check, bundle);
        assertEquals(List.of(REFUSAL, REFUSAL), replies.stream().map(RecordedReply::refusal).toList());
    }

    @Test
    void updateToAVersionWithoutACheckEndsTheWait() {
        beginUpdate(check);
        RecordedReply<DeleteRangeResponse> reply = node.delete(ALL);
        bundle.replaced = false;
        node.state.tick(MvccNode.TICK_NANOS);
        assertEquals(3, reply.answer().getDeleted());
    }

    @Test
    void deleteIsRefusedIfNoVersionComesBack() {
        beginUpdate(check);
        RecordedReply<DeleteRangeResponse> reply = node.delete(ALL);
        bundle.replaced = false;
        bundle.stopped = true;
        node.state.tick(MvccNode.TICK_NANOS);
        node.state.tick(FilterChain.SUCCESSOR_TIMEOUT.toNanos());
        assertEquals(node.mvcc.deleteChecks.absent, reply.refusal());
    }

    @Test
    void waitingRequestsAreLimited() {
        beginUpdate(check);
        for (int i = 0; i < BundleChecks.MAX_WAITING_REQUESTS; i++) {
            node.delete(ALL);
        }
        assertEquals(Refusals.TOO_MANY_REQUESTS, node.delete(ALL).refusal());
    }

    @Test
    void lostDeleteWaitsForTheUpdateOfItsCheck() {
        DeleteCheck lenient = (_, _, _, _) -> true;
        node.mvcc.deleteChecks.remove(check, bundle);
        node.mvcc.deleteChecks.add(lenient, bundle);
        RecordedReply<DeleteRangeResponse> reply = new RecordedReply<>();
        Runnable retry = node.proposals.lose(() -> node.mvcc.deleteRange(ALL, MvccNode.CALLER, reply));
        beginUpdate(lenient);
        retry.run();
        node.mvcc.deleteChecks.add(check, bundle);
        assertEquals(REFUSAL, reply.refusal());
    }

    @Test
    void deleteBeforeTheFirstViewWaitsForTheKeys() {
        MvccNode next = new MvccNode(node.state.saved(), Map.of());
        next.successor.set(next.mvcc);
        next.mvcc.deleteChecks.add(check, bundle);
        RecordedReply<DeleteRangeResponse> reply = next.delete(ALL);
        next.state.restore();
        assertEquals(REFUSAL, reply.refusal());
        assertEquals(List.of(1L, 0L), counts);
    }
}
