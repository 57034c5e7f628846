package io.tenon.mvcc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.TextFormat;
import io.tenon.api.CallContext;
import io.tenon.api.Refusals;
import io.tenon.api.RefusedException;
import io.tenon.api.config.Compat;
import io.tenon.testkit.state.MemoryTables;
import io.tenon.wire.etcdserverpb.InternalRaftRequest;
import io.tenon.wire.etcdserverpb.RequestHeader;
import io.tenon.wire.etcdserverpb.TxnRequest;
import io.tenon.wire.etcdserverpb.TxnResponse;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Transactions that the versions of etcd treat in different ways. */
class TxnVersionsTest {
    private static final String FUTURE_RANGE = " success { request_range { key: 'k' revision: 99 } }";
    private static final String PUT = " success { request_put { key: 'new' } }";

    private static MvccNode start(String compat) {
        return MvccNode.start(new MemoryTables(), Map.of("tenon-compat", compat));
    }

    private static TxnRequest txn(String text) throws TextFormat.ParseException {
        return TextFormat.parse(text, TxnRequest.class);
    }

    @Test
    void programsOfThePeersDecideAboutAnUnreadableRange() throws TextFormat.ParseException {
        MvccNode node = start("3.6");
        node.state.release(Compat.V3_6);
        InternalRaftRequest entry = InternalRaftRequest.newBuilder().setTxn(txn(PUT + FUTURE_RANGE)).build();
        node.state.besideEtcd(Compat.V3_7);
        assertThrows(RefusedException.class, () -> node.state.apply(entry));
        assertEquals(1, node.mvcc.revision());
        node.state.besideEtcd(Compat.V3_6);
        assertEquals(Refusals.FUTURE_REVISION, node.state.apply(entry));
        assertEquals(2, node.mvcc.revision());
    }

    @Test
    void unreadableRangeOfAUserIsNotLogged() throws TextFormat.ParseException {
        MvccNode node = start("3.5");
        TxnRequest request = txn(PUT + FUTURE_RANGE);
        CallContext bob = MvccNode.CALLER.by(RequestHeader.newBuilder().setUsername("bob").setAuthRevision(1).build());
        assertEquals(Refusals.FUTURE_REVISION, node.<TxnResponse>ask(reply -> node.mvcc.txn(request, bob, reply)).refusal());
        assertEquals(List.of(), node.proposals.proposed());
    }

    @ParameterizedTest
    @CsvSource({"3.5, key not found, key not found", "3.6, future revision, key not found", "3.7, future revision, lease not found"})
    void firstErrorIsThatOfTheVersion(String compat, String afterRange, String alone) throws TextFormat.ParseException {
        MvccNode node = start(compat);
        String wrongPut = " success { request_put { key: 'new' ignore_value: true lease: 5 } }";
        assertTrue(node.txn(txn(FUTURE_RANGE + wrongPut)).refusal().text().endsWith(afterRange));
        assertTrue(node.txn(txn(wrongPut + FUTURE_RANGE)).refusal().text().endsWith(alone));
        InternalRaftRequest logged = InternalRaftRequest.newBuilder().setTxn(txn(FUTURE_RANGE + wrongPut)).build();
        assertTrue(assertThrows(RefusedException.class, () -> node.state.apply(logged)).getMessage().endsWith(afterRange));
    }

    @Test
    void unknownSortOrderIsNotLogged() throws TextFormat.ParseException {
        MvccNode node = start("3.5");
        String range = " success { request_range { key: 'k' sort_order: 7 } }";
        assertTrue(node.txn(txn(range)).answer().getSucceeded());
        assertEquals(Refusals.INVALID_SORT_OPTION, node.txn(txn(PUT + range)).refusal());
    }
}
