package io.tenon.auth;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.tenon.api.CallContext;
import io.tenon.api.Refusal;
import io.tenon.api.Refusals;
import io.tenon.api.auth.Admission;
import io.tenon.api.auth.Demand;
import io.tenon.api.config.Compat;
import io.tenon.testkit.state.MemoryTables;
import io.tenon.wire.authpb.Permission;
import io.tenon.wire.etcdserverpb.AuthDisableRequest;
import io.tenon.wire.etcdserverpb.AuthEnableRequest;
import io.tenon.wire.etcdserverpb.AuthRoleAddRequest;
import io.tenon.wire.etcdserverpb.AuthRoleDeleteRequest;
import io.tenon.wire.etcdserverpb.AuthRoleGrantPermissionRequest;
import io.tenon.wire.etcdserverpb.AuthUserGrantRoleRequest;
import io.tenon.wire.etcdserverpb.Compare;
import io.tenon.wire.etcdserverpb.InternalAuthenticateRequest;
import io.tenon.wire.etcdserverpb.InternalRaftRequest;
import io.tenon.wire.etcdserverpb.PutRequest;
import io.tenon.wire.etcdserverpb.RangeRequest;
import io.tenon.wire.etcdserverpb.RequestHeader;
import io.tenon.wire.etcdserverpb.RequestOp;
import io.tenon.wire.etcdserverpb.TxnRequest;
import io.tenon.wire.etcdserverpb.WatchCreateRequest;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Bob may read and write keys from k to m. */
class AuthGateTest {
    private static final Demand USER = new Demand.User();
    private static final Demand ADMIN = new Demand.Admin();
    private final AuthNode node = AuthNode.enabled();

    @Test
    void tokensAreIgnoredWhileAuthIsOff() {
        AuthNode off = new AuthNode();
        assertTrue(off.machine.isOpen());
        assertEquals(RequestHeader.getDefaultInstance(), admitted(off, ADMIN, "nonsense").call().caller());
        assertFalse(node.machine.isOpen());
    }

    @Test
    void tokenIdentifiesUserWithCurrentRevision() {
        grantBob();
        Admission bob = admitted(node, read("k"), token("bob"));
        assertEquals(node.header("bob"), bob.call().caller());
        assertEquals(node.header("bob"), bob.call().entry().getHeader());
        assertEquals(node.header("bob"), admitted(node, USER, token("bob")).call().caller());
        assertEquals(node.header("root"), admitted(node, ADMIN, token("root")).call().caller());
    }

    @Test
    void missingUserAndPermissionAreRefusedAsInEtcd() {
        grantBob();
        assertEquals(Refusals.USER_NAME_IS_EMPTY, refusal(node, local("k"), ""));
        assertEquals(Refusals.USER_NAME_IS_EMPTY, refusal(node, USER, ""));
        assertEquals(Refusals.USER_NAME_IS_EMPTY, refusal(node, ADMIN, ""));
        assertEquals(Refusals.PERMISSION_DENIED, refusal(node, local("m"), token("bob")));
        assertEquals(Refusals.PERMISSION_DENIED, refusal(node, ADMIN, token("bob")));
        admitted(node, new Demand.Identity(), "");
        admitted(node, new Demand.Nothing(), "nonsense");
    }

    @Test
    void certificateIdentifiesUserWithoutToken() {
        grantBob();
        assertEquals(node.header("bob"), admitted(node, read("k"), certified("bob")).call().caller());
        assertEquals(node.header("root"), admitted(node, ADMIN, certified("bob", token("root"))).call().caller());
    }

    /** Clients such as "etcdctl endpoint health" take "permission denied" for a sign of health, and "user name is empty" for a failure. */
    @Test
    void certificateWithoutNameHasNoPermissions() {
        grantBob();
        CallContext nameless = certified("");
        for (Demand demand : List.of(read("k"), local("k"))) {
            assertEquals(Refusals.PERMISSION_DENIED, refusal(node, demand, nameless));
        }
        assertEquals(Refusals.USER_NAME_IS_EMPTY, refusal(node, ADMIN, nameless));
        admitted(node, USER, nameless);
        InternalRaftRequest put = admitted(node, new Demand.Identity(), nameless).call().entry()
                .setPut(PutRequest.newBuilder().setKey(bytes("k"))).build();
        assertEquals(node.revision(), put.getHeader().getAuthRevision(), "other members have to refuse the entry with the same error");
    }

    @Test
    void invalidTokenIsRefusedForEveryCall() {
        for (Demand demand : List.of(new Demand.Identity(), USER, ADMIN, local("k"), new Demand.KeysOfLeases())) {
            for (String token : List.of("bad.1", "bad", ".", "bad.x")) {
                assertEquals(Refusals.INVALID_AUTH_TOKEN, refusal(node, demand, token));
            }
        }
        assertEquals(0, node.proposals.rounds(), "such a token cannot come with an entry that is still to be applied");
    }

    @Test
    void tokenOfAnotherMemberIsAwaited() {
        String token = "abcdefghijklmnop.4";
        node.proposals.committedElsewhere(() -> {
            assertEquals(token, authenticate("bob", "abcdefghijklmnop"));
        });
        assertEquals("bob", admitted(node, USER, token).call().caller().getUsername());
        assertEquals(Refusals.INVALID_AUTH_TOKEN, refusal(node, USER, "abcdefghijklmnop.99"));
        assertEquals(2, node.proposals.rounds());
    }

    @Test
    void linearizableReadSeesPermissionGrantedElsewhere() {
        String token = token("bob");
        node.proposals.committedElsewhere(this::grantBob);
        assertEquals(Refusals.PERMISSION_DENIED, refusal(node, local("k"), token), "a local read sees what this member knows");
        long revision = admitted(node, read("k"), token).call().caller().getAuthRevision();
        assertEquals(node.revision(), revision);
    }

    @Test
    void compareAloneSeesPermissionGrantedElsewhere() {
        String token = token("bob");
        node.proposals.committedElsewhere(this::grantBob);
        Demand compare = Demand.of(TxnRequest.newBuilder().addCompare(Compare.newBuilder().setKey(bytes("k"))).build());
        assertEquals("bob", admitted(node, compare, token).call().caller().getUsername());
    }

    @Test
    void refusalOfLinearizableReadNeedsLeader() {
        node.proposals.leader(0);
        assertEquals(Refusals.REQUEST_TIMED_OUT, refusal(node, read("k"), ""));
        assertEquals(Refusals.USER_NAME_IS_EMPTY, refusal(node, local("k"), ""));
    }

    @Test
    void admissionEndsWhenPermissionsChange() {
        grantBob();
        Admission bob = admitted(node, read("k"), token("bob"));
        token("root");
        assertTrue(bob.holds(), "that somebody logs in changes nobody's permissions");
        root(InternalRaftRequest.newBuilder().setAuthRoleAdd(AuthRoleAddRequest.newBuilder().setName("other")));
        assertFalse(bob.holds());
        Admission again = admitted(node, read("k"), token("bob"));
        root(InternalRaftRequest.newBuilder().setAuthDisable(AuthDisableRequest.getDefaultInstance()));
        assertFalse(again.holds());
        assertTrue(node.machine.isOpen());
        node.apply(InternalRaftRequest.newBuilder().setAuthEnable(AuthEnableRequest.getDefaultInstance()));
        assertFalse(node.machine.isOpen(), "switching on is no step of the revision and shuts the gate all the same");
    }

    @Test
    void memberCallsHaveOwnRefusalsUpTo35() {
        Demand operator = new Demand.Operator();
        assertEquals(Refusal.unknown("auth: user name is empty"), refusal(node, operator, ""));
        assertEquals(Refusal.unknown("auth: invalid auth token"), refusal(node, operator, "bad.1"));
        assertEquals(Refusal.unknown("auth: permission denied"), refusal(node, operator, token("bob")));
        AuthNode newer = AuthNode.enabled(new AuthNode(new MemoryTables(), Compat.V3_6));
        assertEquals(Refusals.USER_NAME_IS_EMPTY, refusal(newer, operator, ""));
    }

    @Test
    void transactionWithALeasedPutIsAdmittedByItsKey() {
        grantBob();
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        txn.addSuccessBuilder().getRequestPutBuilder().setKey(bytes("k")).setLease(7);
        admitted(node, new Demand.Transaction(txn.build(), Demand.Freshness.LOCAL), token("bob"));
    }

    @Test
    void readOnlyTransactionChecksRangesAndCompares() {
        grantBob();
        String token = token("bob");
        admitted(node, Demand.of(TxnRequest.getDefaultInstance()), "");
        admitted(node, Demand.of(TxnRequest.newBuilder().addSuccess(range("k")).addFailure(range("l")).build()), token);
        assertEquals(Refusals.PERMISSION_DENIED, refusal(node, Demand.of(TxnRequest.newBuilder().addFailure(range("m")).build()), token));
        assertEquals(Refusals.PERMISSION_DENIED,
                refusal(node, Demand.of(TxnRequest.newBuilder().addCompare(Compare.newBuilder().setKey(bytes("m"))).build()), token));
        TxnRequest writes = TxnRequest.newBuilder().addSuccess(RequestOp.newBuilder().setRequestTxn(TxnRequest.getDefaultInstance())).build();
        assertEquals(new Demand.Identity(), Demand.of(writes), "what is logged is checked when it is applied");
    }

    @Test
    void leaseCallChecksEachKey() {
        grantBob();
        String token = token("bob");
        node.node.fakeLeases().grant(7);
        node.node.fakeLeases().attach(7, bytes("k"));
        Demand shown = new Demand.KeysOfLease(7, Demand.Use.READ);
        Demand renewed = new Demand.KeysOfLease(7, Demand.Use.WRITE);
        Demand all = new Demand.KeysOfLeases();
        for (Demand demand : List.of(shown, renewed, all)) {
            assertEquals("bob", admitted(node, demand, token).call().caller().getUsername());
            assertEquals(Refusals.USER_NAME_IS_EMPTY, refusal(node, demand, ""));
        }
        node.node.fakeLeases().attach(7, bytes("m"));
        for (Demand demand : List.of(shown, renewed, all)) {
            assertEquals(Refusals.PERMISSION_DENIED, refusal(node, demand, token));
            admitted(node, demand, token("root"));
        }
        admitted(node, new Demand.KeysOfLease(8, Demand.Use.READ), token);
    }

    @Test
    void callAfterHandoverWaitsForSuccessor() {
        Admission bob = admitted(node, USER, token("bob"));
        String token = token("bob");
        var handover = node.machine.handOver().orElseThrow();
        assertFalse(node.machine.isOpen());
        assertFalse(bob.holds());
        assertFalse(node.admit(USER, call(token)).done());
        assertEquals(List.of(USER), node.slots.waiting);
        AuthNode next = new AuthNode();
        assertTrue(next.machine.takeOver(handover, next.node.ports()));
        assertEquals("bob", admitted(next, USER, token).call().caller().getUsername());
        assertFalse(next.machine.isOpen());
    }

    @Test
    void watchNeedsPermissionForItsRange() {
        assertEquals(new Demand.Range(bytes("\0"), bytes("\0"), Demand.Freshness.LASTING),
                Demand.of(WatchCreateRequest.newBuilder().setRangeEnd(bytes("\0")).build()));
    }

    private static RequestOp range(String key) {
        return RequestOp.newBuilder().setRequestRange(RangeRequest.newBuilder().setKey(bytes(key))).build();
    }

    private static Demand read(String key) {
        return Demand.of(RangeRequest.newBuilder().setKey(bytes(key)).build());
    }

    private static Demand local(String key) {
        return Demand.of(RangeRequest.newBuilder().setKey(bytes(key)).setSerializable(true).build());
    }

    private void grantBob() {
        root(InternalRaftRequest.newBuilder().setAuthRoleAdd(AuthRoleAddRequest.newBuilder().setName("writer")));
        root(InternalRaftRequest.newBuilder().setAuthRoleGrantPermission(AuthRoleGrantPermissionRequest.newBuilder().setName("writer")
                .setPerm(Permission.newBuilder().setPermType(Permission.Type.READWRITE).setKey(bytes("k")).setRangeEnd(bytes("m")))));
        root(InternalRaftRequest.newBuilder().setAuthUserGrantRole(AuthUserGrantRoleRequest.newBuilder().setUser("bob").setRole("writer")));
    }

    @Test
    void revokedRoleTakesEffectImmediately() {
        grantBob();
        String token = token("bob");
        admitted(node, local("k"), token);
        root(InternalRaftRequest.newBuilder().setAuthRoleDelete(AuthRoleDeleteRequest.newBuilder().setRole("writer")));
        assertEquals(Refusals.PERMISSION_DENIED, refusal(node, local("k"), token), "the token is still good");
    }

    private void root(InternalRaftRequest.Builder entry) {
        node.applyAs("root", entry);
    }

    private String token(String user) {
        return authenticate(user, "AbCdEfGhIjKlMnOp");
    }

    private String authenticate(String user, String letters) {
        var answer = (io.tenon.wire.etcdserverpb.AuthenticateResponse) node.apply(InternalRaftRequest.newBuilder().setAuthenticate(
                InternalAuthenticateRequest.newBuilder().setName(user).setSimpleToken(letters)));
        return answer.getToken();
    }

    private static CallContext call(String token) {
        return new CallContext(Runnable::run, token);
    }

    private static CallContext certified(String name) {
        return certified(name, "");
    }

    private static CallContext certified(String name, String token) {
        return call(token).certified(name);
    }

    private static Admission admitted(AuthNode at, Demand demand, String token) {
        return admitted(at, demand, call(token));
    }

    private static Admission admitted(AuthNode at, Demand demand, CallContext call) {
        return at.admit(demand, call).answer();
    }

    private static Refusal refusal(AuthNode at, Demand demand, String token) {
        return refusal(at, demand, call(token));
    }

    private static Refusal refusal(AuthNode at, Demand demand, CallContext call) {
        return at.admit(demand, call).refusal();
    }

    private static ByteString bytes(String text) {
        return ByteString.copyFromUtf8(text);
    }
}
