package io.tenon.mvcc;

import static io.tenon.mvcc.MvccNode.bytes;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.tenon.spi.state.ApplyContext;
import io.tenon.spi.state.DerivedRows;
import io.tenon.spi.state.RequestKind;
import io.tenon.spi.storage.Bucket;
import io.tenon.spi.storage.RowKeys;
import io.tenon.wire.etcdserverpb.InternalRaftRequest;
import io.tenon.wire.etcdserverpb.TxnRequest;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Transactions that move keys to a lease. */
class KeptValueTest {
    private static final int KEYS = 20;
    private static final int LARGE_BYTES = 100 << 10;
    private static final long LEASE = 7;

    private final List<DerivedRows> derived = new ArrayList<>();

    private static String value(int key, int valueBytes) {
        return key + "x".repeat(valueBytes);
    }

    private MvccNode moved(int valueBytes, TxnRequest.Builder txn) {
        MvccNode node = MvccNode.start();
        node.state.fakeLeases().grant(LEASE);
        IntStream.range(0, KEYS).forEach(key -> node.put("k" + key, value(key, valueBytes)));
        node.state.within(context -> node.mvcc.apply((ApplyContext) Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] {ApplyContext.class},
                (_, method, arguments) -> {
                    if (method.getName().equals("putAll")) {
                        derived.add((DerivedRows) arguments[0]);
                    }
                    return method.invoke(context, arguments);
                }), RequestKind.TXN, InternalRaftRequest.newBuilder().setTxn(txn).build()));
        node.state.publish();
        return node;
    }

    private static TxnRequest.Builder keeping() {
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        IntStream.range(0, KEYS).forEach(key -> txn.addSuccessBuilder().getRequestPutBuilder().setKey(bytes("k" + key)).setLease(LEASE).setIgnoreValue(true));
        return txn;
    }

    @Test
    void smallValuesAreWrittenLikeOthers() {
        moved(100, keeping());
        assertEquals(List.of(), derived);
    }

    @Test
    void largeValuesGiveTheRowsAndHashesOfPlainPuts() {
        TxnRequest.Builder plain = keeping();
        IntStream.range(0, KEYS)
                .forEach(key -> plain.getSuccessBuilder(key).getRequestPutBuilder().clearIgnoreValue().setValue(bytes(value(key, LARGE_BYTES))));
        MvccNode expected = moved(LARGE_BYTES, plain);
        MvccNode node = moved(LARGE_BYTES, keeping());
        assertEquals(KEYS - 1, derived.size());
        for (DerivedRows rows : derived) {
            byte[] row = expected.state.published().get(Bucket.KEY, rows.firstKey()).orElseThrow();
            assertArrayEquals(row, node.state.published().get(Bucket.KEY, rows.firstKey()).orElseThrow());
            assertEquals(RowKeys.PUT_BYTES + row.length, rows.sizeBytes());
        }
        // The hash of a compaction comes from the summaries of the rows.
        List.of(expected, node).forEach(each -> each.compactNow(each.mvcc.revision()));
        assertEquals(List.of(expected.mvcc.compactionHashes().getFirst()), node.mvcc.compactionHashes());
    }
}
