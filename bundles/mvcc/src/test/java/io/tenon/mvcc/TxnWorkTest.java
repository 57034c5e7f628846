package io.tenon.mvcc;

import static io.tenon.mvcc.MvccNode.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.api.Refusal;
import io.tenon.api.StatusCode;
import io.tenon.spi.state.ApplyContext;
import io.tenon.spi.state.RequestKind;
import io.tenon.spi.state.Rows;
import io.tenon.spi.storage.RowVisitor;
import io.tenon.wire.etcdserverpb.Compare;
import io.tenon.wire.etcdserverpb.Compare.CompareResult;
import io.tenon.wire.etcdserverpb.Compare.CompareTarget;
import io.tenon.wire.etcdserverpb.InternalRaftRequest;
import io.tenon.wire.etcdserverpb.RangeRequest;
import io.tenon.wire.etcdserverpb.RangeRequest.SortTarget;
import io.tenon.wire.etcdserverpb.TxnRequest;
import io.tenon.wire.etcdserverpb.TxnResponse;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The work of the apply loop for a transaction that writes does not grow with the product of its operations and the keys. */
class TxnWorkTest {
    private static final int KEYS = 4_096;
    private static final int OPERATIONS = 64;

    private final MvccNode node = MvccNode.start();
    private int readRows;

    private void fill(int keys) {
        for (int from = 0; from < keys; from += KEYS) {
            node.putAll(IntStream.range(from, Math.min(keys, from + KEYS)).mapToObj(TxnWorkTest::key).toList(), _ -> "v");
        }
    }

    private static String key(int number) {
        return "k" + (10_000 + number);
    }

    /** A put, and nested transactions to each of which the step adds {@value #OPERATIONS} times. */
    private static TxnRequest nested(int transactions, Consumer<TxnRequest.Builder> step) {
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        for (int inner = 0; inner < transactions; inner++) {
            TxnRequest.Builder builder = txn.addSuccessBuilder().getRequestTxnBuilder();
            IntStream.range(0, OPERATIONS).forEach(_ -> step.accept(builder));
        }
        txn.addSuccessBuilder().getRequestPutBuilder().setKey(bytes("written"));
        return txn.build();
    }

    private static TxnRequest ranges(int transactions, RangeRequest.Builder range) {
        return nested(transactions, txn -> txn.addSuccessBuilder().setRequestRange(range));
    }

    private static RangeRequest.Builder firstKey() {
        return RangeRequest.newBuilder().setKey(bytes("k")).setRangeEnd(bytes("l")).setLimit(1);
    }

    private static <T> T proxy(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }

    private Rows counting(Rows rows) {
        return proxy(Rows.class, (_, method, arguments) -> {
            readRows += method.getName().equals("get") ? 1 : 0;
            if (method.getName().equals("scan") && arguments[3] instanceof RowVisitor visitor) {
                arguments[3] = (RowVisitor) (key, value) -> {
                    readRows++;
                    return visitor.row(key, value);
                };
            }
            return method.invoke(rows, arguments);
        });
    }

    /** Applies an entry for which a client waits, without the checks before its proposal, and counts the rows that it reads. */
    private Object applyLogged(TxnRequest txn) {
        Object[] answer = new Object[1];
        node.state.within(context -> answer[0] = node.mvcc.apply(proxy(ApplyContext.class, (_, method, arguments) -> switch (method.getName()) {
            case "rows" -> counting(context.rows());
            case "answered" -> true;
            default -> method.invoke(context, arguments);
        }), RequestKind.TXN, InternalRaftRequest.newBuilder().setTxn(txn).build()));
        node.state.publish();
        return answer[0];
    }

    private boolean isWritten() {
        return node.range(RangeRequest.newBuilder().setKey(bytes("written")).build()).answer().count() == 1;
    }

    @Test
    void comparesOfOverlappingRangesReadEachRowOnce() {
        fill(KEYS);
        int[] made = {0};
        TxnResponse response = (TxnResponse) applyLogged(nested(4, txn -> {
            Compare.Builder compare = txn.addCompareBuilder().setKey(bytes(key(made[0]))).setRangeEnd(bytes("l")).setResult(CompareResult.NOT_EQUAL);
            if (++made[0] % 2 == 0) {
                compare.setTarget(CompareTarget.LEASE).setLease(made[0]);
            } else {
                compare.setTarget(CompareTarget.VALUE).setValue(bytes("v" + made[0]));
            }
        }));
        assertTrue(response.getResponses(3).getResponseTxn().getSucceeded());
        assertEquals(KEYS, readRows);
    }

    @Test
    void comparesOfOneKeyReadItsRowOnce() {
        fill(2);
        applyLogged(nested(4, txn -> txn.addCompareBuilder().setKey(bytes(key(0))).setTarget(CompareTarget.VALUE).setValue(bytes("v"))));
        assertEquals(1, readRows);
    }

    @Test
    void failedCompareEndsTheOthersOfItsTransaction() {
        fill(KEYS);
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        txn.addCompareBuilder().setKey(bytes(key(0))).setTarget(CompareTarget.VALUE).setValue(bytes("other"));
        txn.addCompareBuilder().setKey(bytes("k")).setRangeEnd(bytes("l")).setTarget(CompareTarget.LEASE).setLease(0);
        assertFalse(((TxnResponse) applyLogged(txn.build())).getSucceeded());
        assertEquals(1, readRows);
    }

    @Test
    void largeRowIsNotReadForEachRange() {
        node.put("k", "x".repeat(1 << 20));
        for (RangeRequest.Builder range : List.of(firstKey(), firstKey().clearRangeEnd())) {
            readRows = 0;
            applyLogged(ranges(4, range));
            assertTrue(readRows < OPERATIONS, readRows + " rows");
        }
    }

    @Test
    void tooManyScansAreRefusedBeforeTheProposal() {
        fill(2 * KEYS);
        int proposed = node.proposals.proposed().size();
        for (RangeRequest.Builder range : List.of(firstKey().setSortTarget(SortTarget.MOD), firstKey().setMinModRevision(9), firstKey().setRevision(2))) {
            Refusal refusal = node.txn(ranges(60, range)).refusal();
            assertEquals(StatusCode.RESOURCE_EXHAUSTED, refusal.code());
            assertTrue(refusal.text().contains("would scan too many keys"), refusal.text());
        }
        assertEquals(proposed, node.proposals.proposed().size());
    }

    @Test
    void scansWithinTheLimitAndPlainRangesAreAnswered() {
        fill(2 * KEYS);
        assertTrue(node.txn(ranges(2, firstKey().setSortTarget(SortTarget.MOD))).answer().getSucceeded());
        assertTrue(node.txn(ranges(60, firstKey())).answer().getSucceeded());
        assertTrue(node.txn(ranges(60, firstKey().setSortTarget(SortTarget.MOD).setCountOnly(true))).answer().getSucceeded());
    }

    @Test
    void loggedEntryWithTooManyScansLosesOnlyItsAnswer() {
        fill(2 * KEYS);
        Refusal refusal = assertInstanceOf(Refusal.class, applyLogged(ranges(80, firstKey().setMinModRevision(9))));
        assertTrue(refusal.text().contains("was applied"), refusal.text());
        assertTrue(isWritten());
    }

    @Test
    void sortsOfLargeValuesEndAtTheLimit() {
        node.putAll(List.of(key(0), key(1), key(2), key(3)), key -> key + "x".repeat(1 << 20));
        assertInstanceOf(Refusal.class, applyLogged(ranges(60, firstKey().setSortTarget(SortTarget.VALUE))));
        assertTrue(readRows < 60 * OPERATIONS, readRows + " rows");
        assertTrue(isWritten());
    }
}
