package io.tenon.auth;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.tenon.api.Refusals;
import io.tenon.api.auth.Auth;
import io.tenon.api.config.Compat;
import io.tenon.spi.storage.Bucket;
import io.tenon.testkit.state.MemoryTables;
import io.tenon.wire.authpb.Permission;
import io.tenon.wire.authpb.User;
import io.tenon.wire.etcdserverpb.AuthRoleAddRequest;
import io.tenon.wire.etcdserverpb.AuthRoleDeleteRequest;
import io.tenon.wire.etcdserverpb.AuthRoleGetRequest;
import io.tenon.wire.etcdserverpb.AuthRoleGetResponse;
import io.tenon.wire.etcdserverpb.AuthRoleGrantPermissionRequest;
import io.tenon.wire.etcdserverpb.AuthStatusRequest;
import io.tenon.wire.etcdserverpb.AuthUserAddRequest;
import io.tenon.wire.etcdserverpb.AuthUserChangePasswordRequest;
import io.tenon.wire.etcdserverpb.AuthUserDeleteRequest;
import io.tenon.wire.etcdserverpb.AuthUserGetRequest;
import io.tenon.wire.etcdserverpb.AuthUserGrantRoleRequest;
import io.tenon.wire.etcdserverpb.AuthUserListRequest;
import io.tenon.wire.etcdserverpb.AuthUserRevokeRoleRequest;
import io.tenon.wire.etcdserverpb.InternalRaftRequest;
import io.tenon.wire.etcdserverpb.LeaseRevokeRequest;
import io.tenon.wire.etcdserverpb.PutRequest;
import io.tenon.wire.etcdserverpb.RequestHeader;
import java.io.IOException;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Entries that members of etcd log: each has the same effect here as in etcd, or none in both. None stops the member. */
class EtcdEntriesTest {
    private static final String REST = "0123456789";

    /** The leader revokes expired leases as root, while an administrator changes users and roles. */
    @Test
    void rootRevokesLeaseWithAnyAuthRevision() {
        AuthNode node = AuthNode.enabled();
        node.node.fakeLeases().grant(7);
        node.node.fakeLeases().attach(7, bytes("k"));
        InternalRaftRequest.Builder revoke = InternalRaftRequest.newBuilder().setLeaseRevoke(LeaseRevokeRequest.newBuilder().setID(7));
        for (long revision : new long[] {0, 1, node.revision(), node.revision() + 1}) {
            node.check(revoke.setHeader(header("root", revision)).build());
        }
        assertEquals(Refusals.REVISION_OF_AUTH_STORE_IS_OLD, node.refusal(revoke.setHeader(header("bob", 1))));
        assertEquals(Refusals.USER_NAME_IS_EMPTY, node.refusal(revoke.clearHeader()));
        InternalRaftRequest.Builder put = InternalRaftRequest.newBuilder().setPut(PutRequest.newBuilder().setKey(bytes("k")).setLease(7));
        assertEquals(Refusals.REVISION_OF_AUTH_STORE_IS_OLD, node.refusal(put.setHeader(header("root", 1))), "writing is another matter");
    }

    @Test
    void grantReplacesFirstPermissionForSameRange() {
        AuthNode node = roleOf("r");
        grant(node, Permission.Type.READWRITE, "app/", "app0");
        grant(node, Permission.Type.READWRITE, "app/", "appz");
        grant(node, Permission.Type.READ, "app/", "appz");
        assertEquals("READWRITE app/-app0, READWRITE app/-appz, READ app/-appz", permissions(node));
        grant(node, Permission.Type.WRITE, "app/", "app0");
        assertEquals("WRITE app/-app0, READWRITE app/-appz, READ app/-appz", permissions(node));
    }

    /** etcd has no fixed order in a role of this size, but all members of Tenon need the same. */
    @Test
    void largeRoleKeepsOrderOfGrantsForOneKey() {
        AuthNode node = roleOf("r");
        List<String> ends = IntStream.range(0, 40).mapToObj(number -> "z" + number * 7 % 40).toList();
        for (String end : ends) {
            grant(node, Permission.Type.READ, "b", end);
            grant(node, Permission.Type.READ, "a", end);
        }
        grant(node, Permission.Type.WRITE, "a", "z0");
        String expected = Stream.of("a", "b").flatMap(key -> ends.stream().map(end -> "READ " + key + "-" + end)).collect(Collectors.joining(", "));
        assertEquals(expected.replaceFirst("READ", "WRITE"), permissions(node));
    }

    /** As in etcd 3.5.16, which uses Go's base64. */
    @Test
    void passwordHashMustBeBase64() {
        AuthNode node = new AuthNode();
        node.apply(InternalRaftRequest.newBuilder().setAuthUserAdd(AuthNode.user("bob", "b")));
        for (String good : List.of("YWJj", "YW\nJj", "YW\r\n\nJj\n", "YWJjZA==", "YWJjZB==")) {
            node.apply(change(bytes(good)));
            assertTrue(node.row(Bucket.AUTH_USERS, "bob").contains("616263"), good);
        }
        String before = node.row(Bucket.AUTH_USERS, "bob");
        for (String bad : List.of("!!!no", "YWJ", "YWJj ", "YWJjZA=", "YWJjZA", "YWJjZA==YWJj", "YW-_", "=", "====", "Y===", "\u00e4", "\0")) {
            assertEquals(LoggedPassword.PASSWORD_FOR_NO_PASSWORD_USER, node.refusalOf(change(bytes(bad))), bad);
        }
        assertEquals(LoggedPassword.PASSWORD_FOR_NO_PASSWORD_USER, node.refusalOf(change(ByteString.copyFrom(new byte[] {(byte) 0xff, 1, 2, 3}))));
        assertEquals(before, node.row(Bucket.AUTH_USERS, "bob"));
        assertEquals(7, node.revision(), "what was refused is no step");
        assertEquals(LoggedPassword.PASSWORD_FOR_NO_PASSWORD_USER, node.refusalOf(InternalRaftRequest.newBuilder().setAuthUserAdd(
                AuthUserAddRequest.newBuilder().setName("eve").setHashedPassword("!"))));
    }

    /** etcd 3.4 logged the password itself, and each member hashed it. */
    @Test
    void loggedPasswordHasSameHashOnEveryMember() throws IOException {
        AuthNode one = new AuthNode();
        AuthNode other = new AuthNode();
        InternalRaftRequest.Builder add = InternalRaftRequest.newBuilder().setAuthUserAdd(
                AuthUserAddRequest.newBuilder().setName("old").setPassword("clear"));
        one.apply(add);
        other.apply(add);
        assertEquals(one.row(Bucket.AUTH_USERS, "old"), other.row(Bucket.AUTH_USERS, "old"));
        User stored = User.parseFrom(java.util.HexFormat.of().parseHex(one.row(Bucket.AUTH_USERS, "old")));
        assertTrue(new PasswordHasher(PasswordHasher.LEAST_COST).isRight(bytes("clear"), stored.getPassword(), ByteString.EMPTY));
        assertEquals(LoggedPassword.PASSWORD_FOR_NO_PASSWORD_USER, one.refusalOf(InternalRaftRequest.newBuilder().setAuthUserAdd(
                AuthUserAddRequest.newBuilder().setName("long").setPassword(REST.repeat(8)))));
    }

    @Test
    void tooLongNameIsRefused() {
        AuthNode node = new AuthNode();
        String longest = "n".repeat(Auth.MOST_NAME_BYTES);
        for (String name : List.of(longest, longest + "n")) {
            InternalRaftRequest.Builder user = InternalRaftRequest.newBuilder().setAuthUserAdd(AuthNode.user(name, "b"));
            InternalRaftRequest.Builder role = InternalRaftRequest.newBuilder().setAuthRoleAdd(AuthRoleAddRequest.newBuilder().setName(name));
            if (name.equals(longest)) {
                node.apply(user);
                node.apply(role);
            } else {
                assertEquals(Refusals.REQUEST_IS_TOO_LARGE, node.refusalOf(user));
                assertEquals(Refusals.REQUEST_IS_TOO_LARGE, node.refusalOf(role));
            }
        }
        assertEquals(3, node.revision());
    }

    /** As etcd 3.5.16 answers. */
    @Test
    void impossibleNamesAreNotFound() {
        AuthNode node = roleOf("r");
        node.apply(InternalRaftRequest.newBuilder().setAuthUserAdd(AuthNode.user("bob", "b")));
        for (String name : List.of("", "n".repeat(Auth.MOST_NAME_BYTES + 1))) {
            for (InternalRaftRequest.Builder ofUser : List.of(
                    InternalRaftRequest.newBuilder().setAuthUserDelete(AuthUserDeleteRequest.newBuilder().setName(name)),
                    InternalRaftRequest.newBuilder().setAuthUserChangePassword(AuthUserChangePasswordRequest.newBuilder().setName(name)),
                    InternalRaftRequest.newBuilder().setAuthUserGrantRole(AuthUserGrantRoleRequest.newBuilder().setUser(name).setRole("r")),
                    InternalRaftRequest.newBuilder().setAuthUserRevokeRole(AuthUserRevokeRoleRequest.newBuilder().setName(name).setRole("r")))) {
                assertEquals(Refusals.USER_NAME_NOT_FOUND, node.refusalOf(ofUser));
            }
            for (InternalRaftRequest.Builder ofRole : List.of(
                    InternalRaftRequest.newBuilder().setAuthRoleDelete(AuthRoleDeleteRequest.newBuilder().setRole(name)),
                    InternalRaftRequest.newBuilder().setAuthUserGrantRole(AuthUserGrantRoleRequest.newBuilder().setUser("bob").setRole(name)),
                    InternalRaftRequest.newBuilder().setAuthRoleGrantPermission(AuthRoleGrantPermissionRequest.newBuilder().setName(name)
                            .setPerm(Permission.newBuilder().setKey(bytes("k")))))) {
                assertEquals(Refusals.ROLE_NAME_NOT_FOUND, node.refusalOf(ofRole));
            }
        }
        assertEquals(Refusals.USER_NAME_IS_EMPTY, node.refusalOf(InternalRaftRequest.newBuilder().setAuthUserAdd(AuthNode.user("", "b"))));
        assertEquals(Refusals.ROLE_NAME_IS_EMPTY, node.refusalOf(InternalRaftRequest.newBuilder().setAuthRoleAdd(AuthRoleAddRequest.getDefaultInstance())));
    }

    @Test
    void deletedAdministratorIsNotFound() {
        AuthNode node = AuthNode.enabled();
        InternalRaftRequest.Builder list = InternalRaftRequest.newBuilder().setAuthUserList(AuthUserListRequest.getDefaultInstance());
        assertEquals(Refusals.USER_NAME_NOT_FOUND, node.refusal(list.setHeader(header("ghost", 1))));
        assertEquals(Refusals.PERMISSION_DENIED, node.refusal(list.setHeader(header("bob", 1))));
        assertEquals(Refusals.USER_NAME_IS_EMPTY, node.refusal(list.clearHeader()));
        node.check(list.setHeader(header("root", 1)).build());
        assertEquals(Refusals.USER_NAME_NOT_FOUND, node.refusalOf(InternalRaftRequest.newBuilder().setAuthUserGet(
                AuthUserGetRequest.getDefaultInstance())), "nobody may ask for nobody");
    }

    @Test
    void authStatusNeedsNoUserSince37() {
        InternalRaftRequest status = InternalRaftRequest.newBuilder().setAuthStatus(AuthStatusRequest.getDefaultInstance()).build();
        AuthNode.enabled(new AuthNode(new MemoryTables(), Compat.V3_7)).check(status);
        assertEquals(Refusals.USER_NAME_IS_EMPTY, AuthNode.enabled(new AuthNode(new MemoryTables(), Compat.V3_6)).refusal(status.toBuilder()));
    }

    private static AuthNode roleOf(String name) {
        AuthNode node = new AuthNode();
        node.apply(InternalRaftRequest.newBuilder().setAuthRoleAdd(AuthRoleAddRequest.newBuilder().setName(name)));
        return node;
    }

    private static void grant(AuthNode node, Permission.Type type, String key, String rangeEnd) {
        node.apply(InternalRaftRequest.newBuilder().setAuthRoleGrantPermission(AuthRoleGrantPermissionRequest.newBuilder().setName("r")
                .setPerm(Permission.newBuilder().setPermType(type).setKey(bytes(key)).setRangeEnd(bytes(rangeEnd)))));
    }

    private static String permissions(AuthNode node) {
        AuthRoleGetResponse role = (AuthRoleGetResponse) node.apply(InternalRaftRequest.newBuilder().setAuthRoleGet(
                AuthRoleGetRequest.newBuilder().setRole("r")));
        return role.getPermList().stream().map(one -> one.getPermType() + " " + one.getKey().toStringUtf8() + "-" + one.getRangeEnd().toStringUtf8())
                .collect(Collectors.joining(", "));
    }

    private static InternalRaftRequest.Builder change(ByteString hash) {
        return InternalRaftRequest.newBuilder().setAuthUserChangePassword(
                AuthUserChangePasswordRequest.newBuilder().setName("bob").setHashedPasswordBytes(hash));
    }

    private static RequestHeader header(String user, long revision) {
        return RequestHeader.newBuilder().setUsername(user).setAuthRevision(revision).build();
    }

    private static ByteString bytes(String text) {
        return ByteString.copyFromUtf8(text);
    }

    /** A group that ends with another number, and a tag whose low 32 bits are those of the known field. */
    @Test
    void storedOptionsMayHaveOddFields() {
        Map.of("7b8401", false, "08017b8401", true, "888080801001", false, "0801888080801000", true).forEach((options, hasNoPassword) -> {
            byte[] row = HexFormat.of().parseHex("0a0175" + "22%02x".formatted(options.length() / 2) + options);
            assertEquals(hasNoPassword, AuthRow.readUser(bytes("u").toByteArray(), row).getOptions().getNoPassword(), options);
        });
    }
}
