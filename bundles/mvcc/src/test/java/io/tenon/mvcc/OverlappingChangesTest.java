package io.tenon.mvcc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.api.Refusals;
import io.tenon.wire.etcdserverpb.Compare;
import io.tenon.wire.etcdserverpb.DeleteRangeRequest;
import io.tenon.wire.etcdserverpb.InternalRaftRequest;
import io.tenon.wire.etcdserverpb.PutRequest;
import io.tenon.wire.etcdserverpb.RangeRequest;
import io.tenon.wire.etcdserverpb.RequestOp;
import io.tenon.wire.etcdserverpb.TxnRequest;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Transactions that put and delete one key. They are refused here, and applied if a member of etcd has logged them (ADR 57). */
class OverlappingChangesTest {
    private static final PutRequest PUT = PutRequest.newBuilder().setKey(MvccNode.bytes("k")).setValue(MvccNode.bytes("new")).build();
    private static final RequestOp PUT_KEY = RequestOp.newBuilder().setRequestPut(PUT).build();
    private static final RequestOp PUT_KEEPING_VALUE = RequestOp.newBuilder().setRequestPut(PUT.toBuilder().clearValue().setIgnoreValue(true)).build();
    private static final RequestOp DELETE_KEY = delete("k", "");
    private static final RequestOp DELETE_FROM_KEY = delete("a", "\0");

    private final MvccNode node = MvccNode.start();

    private static RequestOp delete(String key, String end) {
        return RequestOp.newBuilder().setRequestDeleteRange(DeleteRangeRequest.newBuilder().setKey(MvccNode.bytes(key)).setRangeEnd(MvccNode.bytes(end)))
                .build();
    }

    private static TxnRequest txn(RequestOp... operations) {
        return TxnRequest.newBuilder().addAllSuccess(List.of(operations)).build();
    }

    private static RequestOp nested(TxnRequest txn) {
        return RequestOp.newBuilder().setRequestTxn(txn).build();
    }

    /** The operation itself, and the operation in each place of a nested transaction. */
    private static List<RequestOp> placements(RequestOp operation) {
        return List.of(operation, nested(txn(operation)), nested(TxnRequest.newBuilder().addFailure(operation).build()), nested(txn(nested(txn(operation)))));
    }

    private void applyLogged(TxnRequest txn) {
        node.state.apply(InternalRaftRequest.newBuilder().setTxn(txn).build());
    }

    private static List<String> values(MvccNode at) {
        return MvccNode.message(at.range(RangeRequest.newBuilder().setKey(PUT.getKey()).build()).answer()).getKvsList().stream()
                .map(kv -> kv.getValue().toStringUtf8()).toList();
    }

    @Test
    void putAndDeleteAreRefusedInAnyOrderAndNesting() {
        for (RequestOp deletion : List.of(DELETE_KEY, delete("a", "z"), DELETE_FROM_KEY)) {
            for (RequestOp delete : placements(deletion)) {
                for (RequestOp put : placements(PUT_KEY)) {
                    assertEquals(Refusals.DUPLICATE_KEY, node.txn(txn(delete, put)).refusal());
                    assertEquals(Refusals.DUPLICATE_KEY, node.txn(txn(put, delete)).refusal());
                }
            }
        }
        assertEquals(List.of(), node.proposals.proposed());
    }

    @Test
    void exclusiveBranchesAndOtherKeysAreAccepted() {
        assertTrue(node.txn(txn(nested(txn(PUT_KEY).toBuilder().addFailure(DELETE_KEY).build()))).answer().getSucceeded());
        assertTrue(node.txn(txn(nested(txn(DELETE_KEY).toBuilder().addFailure(PUT_KEY).build()))).answer().getSucceeded());
        assertTrue(node.txn(txn(nested(txn(PUT_KEY)), nested(txn(delete("a", "k"), delete("l", "\0"))))).answer().getSucceeded());
        assertEquals(List.of("new"), values(node));
    }

    @Test
    void loggedPutAndNestedDeleteAreBothApplied() {
        applyLogged(txn(nested(txn(PUT_KEY)), nested(txn(DELETE_KEY))));
        assertEquals(2, node.state.recordedEvents().revisions().getLast().changes().size());
        assertEquals(List.of(), values(node));
    }

    @Test
    void loggedDeleteAndPutSurviveCompactionAtTheirRevision() {
        node.put("k", "old");
        applyLogged(txn(DELETE_FROM_KEY, PUT_KEY));
        node.compactNow(node.mvcc.revision());
        assertEquals(List.of("new"), values(node));
        assertEquals(List.of("new"), values(node.restarted()));
    }

    @Test
    void loggedPutThatKeepsDeletedValueWritesEmptyValue() {
        node.put("k", "old");
        applyLogged(txn(DELETE_FROM_KEY, PUT_KEEPING_VALUE));
        assertEquals(List.of(""), values(node));
    }

    @Test
    void loggedEmptyOperationIsSkipped() {
        TxnRequest txn = txn(RequestOp.getDefaultInstance(), PUT_KEY);
        assertEquals(Refusals.KEY_NOT_FOUND, node.txn(txn).refusal());
        applyLogged(txn);
        assertEquals(List.of("new"), values(node));
    }

    @Test
    void nestedCompareSeesStateBeforeTransaction() {
        Compare absent = Compare.newBuilder().setKey(PUT.getKey()).setTarget(Compare.CompareTarget.VERSION).setVersion(0).build();
        TxnRequest txn = txn(PUT_KEY, nested(TxnRequest.newBuilder().addCompare(absent).build()));
        assertTrue(node.txn(txn).answer().getResponses(1).getResponseTxn().getSucceeded());
    }
}
