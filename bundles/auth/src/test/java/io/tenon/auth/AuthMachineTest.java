package io.tenon.auth;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.tenon.api.Refusal;
import io.tenon.api.Refusals;
import io.tenon.api.auth.Auth;
import io.tenon.spi.state.Handover;
import io.tenon.spi.storage.Bucket;
import io.tenon.testkit.state.RecordedReply;
import io.tenon.wire.authpb.Permission;
import io.tenon.wire.authpb.Role;
import io.tenon.wire.authpb.User;
import io.tenon.wire.authpb.UserAddOptions;
import io.tenon.wire.etcdserverpb.AuthDisableRequest;
import io.tenon.wire.etcdserverpb.AuthRoleAddRequest;
import io.tenon.wire.etcdserverpb.AuthRoleDeleteRequest;
import io.tenon.wire.etcdserverpb.AuthRoleGrantPermissionRequest;
import io.tenon.wire.etcdserverpb.AuthUserAddRequest;
import io.tenon.wire.etcdserverpb.AuthUserChangePasswordRequest;
import io.tenon.wire.etcdserverpb.AuthUserDeleteRequest;
import io.tenon.wire.etcdserverpb.AuthUserGetRequest;
import io.tenon.wire.etcdserverpb.AuthUserGetResponse;
import io.tenon.wire.etcdserverpb.AuthUserGrantRoleRequest;
import io.tenon.wire.etcdserverpb.AuthUserListRequest;
import io.tenon.wire.etcdserverpb.AuthUserListResponse;
import io.tenon.wire.etcdserverpb.AuthUserRevokeRoleRequest;
import io.tenon.wire.etcdserverpb.AuthenticateResponse;
import io.tenon.wire.etcdserverpb.InternalAuthenticateRequest;
import io.tenon.wire.etcdserverpb.InternalRaftRequest;
import io.tenon.wire.etcdserverpb.LeaseRevokeRequest;
import io.tenon.wire.etcdserverpb.PutRequest;
import io.tenon.wire.etcdserverpb.RequestHeader;
import java.io.IOException;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Storage of users and roles, and checks of permissions. */
class AuthMachineTest {
    private final AuthNode node = AuthNode.enabled();

    @Test
    void usersAndRolesCountUntilTheyAreRemoved() {
        AuthState state = new AuthState();
        ByteString name = ByteString.copyFrom(new byte[10_000]);
        state.put(User.newBuilder().setName(name).build());
        state.put(User.newBuilder().setName(name).addRoles(name).build());
        state.put(Role.newBuilder().setName(name).addKeyPermission(Permission.newBuilder().setKey(name)).build());
        assertEquals(41_000, (double) state.heapBytes(), 500);
        state.removeUser(name);
        state.removeRole(name);
        assertEquals(0, state.heapBytes());
    }

    @Test
    void rowsAreThoseOfEtcd() {
        assertEquals("01", node.row(Bucket.AUTH, "authEnabled"));
        assertEquals("0000000000000004", node.row(Bucket.AUTH, "authRevision"), "switching on is no step");
        // name, password, no roles, empty options
        assertEquals("0a03626f62120968617368206f6620622200", node.row(Bucket.AUTH_USERS, "bob"));
        assertEquals("0a04726f6f74120968617368206f6620721a04726f6f742200", node.row(Bucket.AUTH_USERS, "root"));
        addReader("reader");
        assertEquals("0a06726561646572" + "1208080112016b1a016d", node.row(Bucket.AUTH_ROLES, "reader"));
        node.applyAs("root", InternalRaftRequest.newBuilder().setAuthUserDelete(AuthUserDeleteRequest.newBuilder().setName("bob")));
        assertEquals("none", node.row(Bucket.AUTH_USERS, "bob"));
        node.applyAs("root", InternalRaftRequest.newBuilder().setAuthDisable(AuthDisableRequest.getDefaultInstance()));
        assertEquals("00", node.row(Bucket.AUTH, "authEnabled"));
        assertEquals(node.revision(), 4 + 2 + 1 + 1);
        AuthNode after = new AuthNode(node.node.saved());
        assertEquals(node.revision(), after.revision());
        assertEquals(RequestHeader.getDefaultInstance(), after.machine.asRoot());
    }

    @Test
    void permissionOfUnknownTypeAllowsNothing() {
        node.applyAs("root", InternalRaftRequest.newBuilder().setAuthRoleAdd(AuthRoleAddRequest.newBuilder().setName("odd")));
        node.applyAs("root", InternalRaftRequest.newBuilder().setAuthRoleGrantPermission(AuthRoleGrantPermissionRequest.newBuilder().setName("odd")
                .setPerm(Permission.newBuilder().setPermTypeValue(9).setKey(bytes("k")))));
        assertEquals("0a036f6464" + "1205080912016b", node.row(Bucket.AUTH_ROLES, "odd"));
        grant("bob", "odd");
        assertEquals(Refusals.PERMISSION_DENIED, node.refusal(put("k").setHeader(node.header("bob"))));
    }

    /** Go accepts any bytes as a string, so members of etcd may log such a name. */
    @Test
    void nonTextNamesAreAccepted() {
        ByteString user = ByteString.copyFrom(new byte[] {'b', (byte) 0xff});
        ByteString role = ByteString.copyFrom(new byte[] {'r', (byte) 0xfe});
        node.applyAs("root", InternalRaftRequest.newBuilder().setAuthUserAdd(AuthNode.user("", "b").toBuilder().setNameBytes(user)));
        node.applyAs("root", InternalRaftRequest.newBuilder().setAuthRoleAdd(AuthRoleAddRequest.newBuilder().setNameBytes(role)));
        node.applyAs("root", InternalRaftRequest.newBuilder().setAuthUserGrantRole(
                AuthUserGrantRoleRequest.newBuilder().setUserBytes(user).setRoleBytes(role)));
        AuthNode restarted = new AuthNode(node.node.saved());
        AuthUserGetResponse got = (AuthUserGetResponse) restarted.applyAs("root", InternalRaftRequest.newBuilder().setAuthUserGet(
                AuthUserGetRequest.newBuilder().setNameBytes(user)));
        assertEquals(List.of(role), got.getRolesList().asByteStringList());
        AuthUserListResponse all = (AuthUserListResponse) restarted.applyAs("root", InternalRaftRequest.newBuilder().setAuthUserList(
                AuthUserListRequest.getDefaultInstance()));
        assertEquals(List.of(bytes("bob"), user, bytes("root")), all.getUsersList().asByteStringList(), "in the order of bytes");
    }

    @Test
    void restartAndSuccessorCheckAlike() {
        addReader("reader");
        grant("bob", "reader");
        AuthNode restarted = new AuthNode(node.node.saved());
        AuthNode successor = new AuthNode();
        assertTrue(successor.machine.takeOver(node.machine.handOver().orElseThrow(), successor.node.ports()));
        for (AuthNode one : List.of(node, restarted, successor)) {
            one.check(put("k").setHeader(node.header("bob")).build());
            assertEquals(Refusals.PERMISSION_DENIED, one.refusal(put("m").setHeader(node.header("bob"))));
            assertEquals(node.machine.asRoot(), one.machine.asRoot());
        }
        assertFalse(successor.machine.takeOver(new Handover("auth", 99, List.of()), successor.node.ports()));
    }

    @Test
    void entriesAreNotCheckedWhileAuthIsOff() {
        AuthNode off = new AuthNode();
        off.check(put("k").build());
        off.check(put("k").setHeader(RequestHeader.newBuilder().setUsername("nobody").setAuthRevision(1)).build());
        assertEquals(RequestHeader.getDefaultInstance(), off.machine.asRoot());
    }

    @Test
    void entryWithOlderAuthRevisionIsRefused() {
        RequestHeader old = node.header("root");
        addReader("reader");
        assertEquals(Refusals.REVISION_OF_AUTH_STORE_IS_OLD, node.refusal(put("k").setHeader(old)));
        node.check(put("k").setHeader(node.machine.asRoot()).build());
        assertEquals(Refusals.USER_NAME_IS_EMPTY, node.refusal(put("k")));
        assertEquals(Refusals.PERMISSION_DENIED, node.refusal(put("k").setHeader(node.header("ghost"))));
    }

    @Test
    void revokedRoleRemovesItsPermissions() {
        addReader("reader");
        grant("bob", "reader");
        node.check(put("l").setHeader(node.header("bob")).build());
        node.applyAs("root", InternalRaftRequest.newBuilder().setAuthRoleDelete(AuthRoleDeleteRequest.newBuilder().setRole("reader")));
        assertEquals(Refusals.PERMISSION_DENIED, node.refusal(put("l").setHeader(node.header("bob"))));
        assertEquals("0a03626f62120968617368206f6620622200", node.row(Bucket.AUTH_USERS, "bob"), "the role is gone from the user too");
    }

    @Test
    void leaseChangesNeedPermissionForItsKeys() {
        addReader("reader");
        grant("bob", "reader");
        node.node.fakeLeases().grant(7);
        node.node.fakeLeases().attach(7, ByteString.copyFromUtf8("k"));
        InternalRaftRequest.Builder revoke = InternalRaftRequest.newBuilder().setLeaseRevoke(LeaseRevokeRequest.newBuilder().setID(7));
        InternalRaftRequest.Builder attach = InternalRaftRequest.newBuilder().setPut(
                PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("l")).setLease(7));
        node.check(revoke.setHeader(node.header("bob")).build());
        node.check(attach.setHeader(node.header("bob")).build());
        node.node.fakeLeases().attach(7, ByteString.copyFromUtf8("zzz"));
        assertEquals(Refusals.PERMISSION_DENIED, node.refusal(revoke));
        assertEquals(Refusals.PERMISSION_DENIED, node.refusal(attach));
        node.check(revoke.setHeader(node.machine.asRoot()).build());
    }

    @Test
    void rootCannotBeRemovedWhileAuthIsOn() {
        assertEquals(Refusals.INVALID_AUTH_MANAGEMENT, refusalOf(
                InternalRaftRequest.newBuilder().setAuthUserDelete(AuthUserDeleteRequest.newBuilder().setName("root"))));
        assertEquals(Refusals.INVALID_AUTH_MANAGEMENT, refusalOf(
                InternalRaftRequest.newBuilder().setAuthUserRevokeRole(AuthUserRevokeRoleRequest.newBuilder().setName("root").setRole("root"))));
        assertEquals(Refusals.INVALID_AUTH_MANAGEMENT, refusalOf(
                InternalRaftRequest.newBuilder().setAuthRoleDelete(AuthRoleDeleteRequest.newBuilder().setRole("root"))));
    }

    @Test
    void tokenEndsWhenIdleOrPasswordChanges() {
        String token = authenticate("bob");
        assertEquals("AbCdEfGhIjKlMnOp.4", token, "made by the fifth entry");
        long now = node.node.nowNanos();
        assertEquals(Optional.of("bob"), node.machine.userOf(token, now + AuthNode.TTL.toNanos() - 1));
        assertEquals(Optional.of("bob"), node.machine.userOf(token, now + AuthNode.TTL.toNanos() + 1));
        assertEquals(Optional.empty(), node.machine.userOf(token, now + 3 * AuthNode.TTL.toNanos()));
        String next = authenticate("bob");
        node.applyAs("root", InternalRaftRequest.newBuilder().setAuthUserChangePassword(
                AuthUserChangePasswordRequest.newBuilder().setName("bob").setHashedPassword(AuthNode.hash("n"))));
        assertEquals(Optional.empty(), node.machine.userOf(next, now));
        assertEquals("0a03626f62120968617368206f66206e2200", node.row(Bucket.AUTH_USERS, "bob"));
        String idle = authenticate("bob");
        node.node.tick(AuthNode.TTL.toNanos());
        assertEquals(Optional.empty(), node.machine.userOf(idle, now));
    }

    @Test
    void userWithoutPasswordGetsNoToken() {
        node.applyAs("root", InternalRaftRequest.newBuilder().setAuthUserAdd(
                AuthUserAddRequest.newBuilder().setName("cn").setOptions(UserAddOptions.newBuilder().setNoPassword(true))));
        assertEquals("0a02636e22020801", node.row(Bucket.AUTH_USERS, "cn"));
        assertEquals(LoggedPassword.PASSWORD_FOR_NO_PASSWORD_USER, refusalOf(authentication("cn")));
        assertEquals(Refusals.AUTHENTICATION_FAILED_INVALID_USER_ID_OR_PASSWORD, refusalOf(authentication("ghost")));
        assertEquals(Refusals.AUTHENTICATION_IS_NOT_ENABLED, new AuthNode().refusalOf(authentication("bob")));
    }

    @Test
    void adjacentPermissionsAreMerged() {
        KeyIntervals.Builder parts = new KeyIntervals.Builder();
        parts.add(KeyIntervals.interval(bytes("b"), bytes("d")));
        parts.add(KeyIntervals.interval(bytes("d"), bytes("f")));
        parts.add(KeyIntervals.interval(bytes("a"), ByteString.EMPTY));
        parts.add(KeyIntervals.interval(bytes("x"), ByteString.copyFrom(new byte[] {0})));
        parts.add(KeyIntervals.interval(bytes("y"), bytes("z")));
        KeyIntervals keyIntervals = parts.build();
        assertTrue(covers(keyIntervals, bytes("b"), bytes("f")));
        assertTrue(covers(keyIntervals, bytes("a"), ByteString.EMPTY));
        assertTrue(covers(keyIntervals, bytes("x"), ByteString.copyFrom(new byte[] {0})));
        assertTrue(covers(keyIntervals, bytes("zz"), bytes("zzz")));
        assertFalse(covers(keyIntervals, bytes("a"), bytes("c")), "what is between a and b is not granted");
        assertFalse(covers(keyIntervals, bytes("f"), ByteString.EMPTY));
        assertTrue(covers(keyIntervals, bytes("b"), bytes("a")), "a range of nothing from a key that is granted");
        assertFalse(covers(keyIntervals, bytes("n"), bytes("a")), "a range of nothing from a key that is not");
        assertFalse(covers(keyIntervals, bytes("b"), ByteString.copyFrom(new byte[] {0})));
    }

    @Test
    void digestFollowsUsersAndRoles() {
        Auth.AuthDigest before = digest(AuthNode.enabled());
        assertEquals(before, digest(node));
        addReader("reader");
        assertNotEquals(before.hash(), digest(node).hash());
    }

    @Test
    void unknownOptionsAreStoredButDoNotChangeTheDigest() throws IOException {
        AuthNode withUnknown = withOptions("08011007");
        assertTrue(withUnknown.row(Bucket.AUTH_USERS, "u").endsWith("220408011007"));
        assertEquals(digest(withOptions("0801")), digest(withUnknown));
        assertNotEquals(digest(withOptions("1007")), digest(withUnknown));
    }

    private static AuthNode withOptions(String hex) throws IOException {
        AuthNode node = new AuthNode();
        node.apply(InternalRaftRequest.newBuilder().setAuthUserAdd(
                AuthUserAddRequest.newBuilder().setName("u").setOptions(UserAddOptions.parseFrom(HexFormat.of().parseHex(hex)))));
        return node;
    }

    private static Auth.AuthDigest digest(AuthNode of) {
        return RecordedReply.<Auth.AuthDigest>of(of.machine::digest).answer();
    }

    private void addReader(String role) {
        node.applyAs("root", InternalRaftRequest.newBuilder().setAuthRoleAdd(AuthRoleAddRequest.newBuilder().setName(role)));
        node.applyAs("root", InternalRaftRequest.newBuilder().setAuthRoleGrantPermission(AuthRoleGrantPermissionRequest.newBuilder().setName(role)
                .setPerm(Permission.newBuilder().setPermType(Permission.Type.WRITE).setKey(bytes("k")).setRangeEnd(bytes("m")))));
    }

    private void grant(String user, String role) {
        node.applyAs("root", InternalRaftRequest.newBuilder().setAuthUserGrantRole(
                AuthUserGrantRoleRequest.newBuilder().setUser(user).setRole(role)));
    }

    private String authenticate(String user) {
        return ((AuthenticateResponse) node.apply(authentication(user))).getToken();
    }

    private static InternalRaftRequest.Builder authentication(String user) {
        return InternalRaftRequest.newBuilder().setAuthenticate(
                InternalAuthenticateRequest.newBuilder().setName(user).setSimpleToken("AbCdEfGhIjKlMnOp"));
    }

    private static InternalRaftRequest.Builder put(String key) {
        return InternalRaftRequest.newBuilder().setPut(PutRequest.newBuilder().setKey(bytes(key)));
    }

    private static ByteString bytes(String text) {
        return ByteString.copyFromUtf8(text);
    }

    private Refusal refusalOf(InternalRaftRequest.Builder request) {
        return node.refusalOf(request.setHeader(node.header("root")));
    }

    private static boolean covers(KeyIntervals granted, ByteString key, ByteString rangeEnd) {
        return granted.covers(key, rangeEnd, PermissionTree.Order.BY_BEGIN);
    }
}
