package io.tenon.auth;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import io.tenon.api.Refusals;
import io.tenon.testkit.state.FakeLeases;
import io.tenon.wire.authpb.Permission;
import io.tenon.wire.etcdserverpb.AuthRoleAddRequest;
import io.tenon.wire.etcdserverpb.AuthRoleGrantPermissionRequest;
import io.tenon.wire.etcdserverpb.AuthUserGrantRoleRequest;
import io.tenon.wire.etcdserverpb.Compare;
import io.tenon.wire.etcdserverpb.DeleteRangeRequest;
import io.tenon.wire.etcdserverpb.InternalRaftRequest;
import io.tenon.wire.etcdserverpb.PutRequest;
import io.tenon.wire.etcdserverpb.RangeRequest;
import io.tenon.wire.etcdserverpb.RequestOp;
import io.tenon.wire.etcdserverpb.TxnRequest;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Every part of a transaction needs its permission. Older releases of etcd leave out some of these checks, so no comparison with them covers this. */
class TransactionPermissionsTest {
    private static final ByteString READABLE = ByteString.copyFromUtf8("readable");
    private static final ByteString WRITABLE = ByteString.copyFromUtf8("writable");
    private static final ByteString BOTH = ByteString.copyFromUtf8("both");
    private static final int MAX_DEPTH = 2;

    private final AuthNode node = AuthNode.enabled();

    @BeforeEach
    void grantToBob() {
        node.applyAs("root", InternalRaftRequest.newBuilder().setAuthRoleAdd(AuthRoleAddRequest.newBuilder().setName("r")));
        grant(Permission.Type.READ, READABLE);
        grant(Permission.Type.WRITE, WRITABLE);
        grant(Permission.Type.READWRITE, BOTH);
        node.applyAs("root", InternalRaftRequest.newBuilder().setAuthUserGrantRole(AuthUserGrantRoleRequest.newBuilder().setUser("bob").setRole("r")));
    }

    @Test
    void comparesAndRangesNeedRead() {
        assertOnlyFirstIsAllowed(TxnRequest.newBuilder().addCompare(Compare.newBuilder().setKey(READABLE)).build(),
                TxnRequest.newBuilder().addCompare(Compare.newBuilder().setKey(WRITABLE)).build());
        assertOnlyFirstIsAllowed(RequestOp.newBuilder().setRequestRange(RangeRequest.newBuilder().setKey(READABLE)),
                RequestOp.newBuilder().setRequestRange(RangeRequest.newBuilder().setKey(WRITABLE)));
    }

    @Test
    void deniedRangeStopsAnAllowedPut() {
        TxnRequest writes = TxnRequest.newBuilder().addSuccess(put(WRITABLE, false, 0)).build();
        assertOnlyFirstIsAllowed(writes,
                writes.toBuilder().addSuccess(0, RequestOp.newBuilder().setRequestRange(RangeRequest.newBuilder().setKey(WRITABLE))).build());
    }

    @Test
    void putsAndDeletionsNeedWrite() {
        assertOnlyFirstIsAllowed(put(WRITABLE, false, 0), put(READABLE, false, 0));
        assertOnlyFirstIsAllowed(delete(WRITABLE, false), delete(READABLE, false));
    }

    @Test
    void previousValuesNeedRead() {
        assertOnlyFirstIsAllowed(put(BOTH, true, 0), put(WRITABLE, true, 0));
        assertOnlyFirstIsAllowed(delete(BOTH, true), delete(WRITABLE, true));
    }

    @Test
    void leaseNeedsWriteForItsKeys() {
        node.node.fakeLeases().grant(7);
        node.node.fakeLeases().attach(7, BOTH);
        node.node.fakeLeases().grant(8);
        node.node.fakeLeases().attach(8, READABLE);
        assertOnlyFirstIsAllowed(put(WRITABLE, false, 7), put(WRITABLE, false, 8));
    }

    @Test
    void keysOfALeaseAreListedOnlyBeyondOnePermission() {
        node.applyAs("root", InternalRaftRequest.newBuilder().setAuthRoleGrantPermission(AuthRoleGrantPermissionRequest.newBuilder().setName("r")
                .setPerm(Permission.newBuilder().setPermType(Permission.Type.WRITE).setKey(key("/app/")).setRangeEnd(key("/app0")))));
        FakeLeases leases = node.node.fakeLeases();
        leases.grant(7);
        leases.attach(7, key("/app/a"));
        leases.attach(7, key("/app/b"));
        TxnRequest puts = TxnRequest.newBuilder().addSuccess(put(key("/app/c"), false, 7)).addSuccess(put(key("/app/d"), false, 7)).build();
        node.check(ofBob(puts).build());
        assertEquals(0, leases.listings());
        leases.attach(7, BOTH);
        node.check(ofBob(puts).build());
        assertEquals(1, leases.listings());
        leases.attach(7, key("/apq"));
        leases.detach(BOTH);
        assertEquals(Refusals.PERMISSION_DENIED, node.refusal(ofBob(puts)));
    }

    private static ByteString key(String text) {
        return ByteString.copyFromUtf8(text);
    }

    private void assertOnlyFirstIsAllowed(RequestOp.Builder allowed, RequestOp.Builder denied) {
        assertOnlyFirstIsAllowed(TxnRequest.newBuilder().addSuccess(allowed).build(), TxnRequest.newBuilder().addSuccess(denied).build());
        assertOnlyFirstIsAllowed(TxnRequest.newBuilder().addFailure(allowed).build(), TxnRequest.newBuilder().addFailure(denied).build());
    }

    private void assertOnlyFirstIsAllowed(TxnRequest allowed, TxnRequest denied) {
        nestings(allowed, MAX_DEPTH).forEach(transaction -> node.check(ofBob(transaction).build()));
        nestings(denied, MAX_DEPTH).forEach(transaction -> assertEquals(Refusals.PERMISSION_DENIED, node.refusal(ofBob(transaction)), transaction::toString));
    }

    /** The transaction itself, and inside either branch of others. */
    private static List<TxnRequest> nestings(TxnRequest transaction, int depth) {
        if (depth == 0) {
            return List.of(transaction);
        }
        RequestOp nested = RequestOp.newBuilder().setRequestTxn(transaction).build();
        List<TxnRequest> all = new ArrayList<>(List.of(transaction));
        all.addAll(nestings(TxnRequest.newBuilder().addSuccess(nested).build(), depth - 1));
        all.addAll(nestings(TxnRequest.newBuilder().addFailure(nested).build(), depth - 1));
        return List.copyOf(all);
    }

    private InternalRaftRequest.Builder ofBob(TxnRequest transaction) {
        return InternalRaftRequest.newBuilder().setHeader(node.header("bob")).setTxn(transaction);
    }

    private void grant(Permission.Type type, ByteString key) {
        node.applyAs("root", InternalRaftRequest.newBuilder().setAuthRoleGrantPermission(AuthRoleGrantPermissionRequest.newBuilder().setName("r")
                .setPerm(Permission.newBuilder().setPermType(type).setKey(key))));
    }

    private static RequestOp.Builder put(ByteString key, boolean previous, long lease) {
        return RequestOp.newBuilder().setRequestPut(PutRequest.newBuilder().setKey(key).setPrevKv(previous).setLease(lease));
    }

    private static RequestOp.Builder delete(ByteString key, boolean previous) {
        return RequestOp.newBuilder().setRequestDeleteRange(DeleteRangeRequest.newBuilder().setKey(key).setPrevKv(previous));
    }
}
