package io.tenon.auth;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.tenon.testkit.Allocations;
import io.tenon.wire.authpb.Permission;
import io.tenon.wire.authpb.Role;
import io.tenon.wire.authpb.User;
import io.tenon.wire.etcdserverpb.AuthRoleAddRequest;
import io.tenon.wire.etcdserverpb.AuthRoleDeleteRequest;
import io.tenon.wire.etcdserverpb.AuthRoleGetRequest;
import io.tenon.wire.etcdserverpb.AuthRoleGrantPermissionRequest;
import io.tenon.wire.etcdserverpb.AuthRoleListRequest;
import io.tenon.wire.etcdserverpb.AuthUserGetRequest;
import io.tenon.wire.etcdserverpb.AuthUserGrantRoleRequest;
import io.tenon.wire.etcdserverpb.AuthUserListRequest;
import io.tenon.wire.etcdserverpb.AuthUserListResponse;
import io.tenon.wire.etcdserverpb.InternalRaftRequest;
import java.util.List;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;

/** The copies that reads and changes make of users and roles. */
class AuthMemoryTest {
    private static final int COUNT = 1500;
    private static final InternalRaftRequest USER_LIST = InternalRaftRequest.newBuilder().setAuthUserList(AuthUserListRequest.getDefaultInstance()).build();

    private final AuthNode node = new AuthNode();

    private void apply(InternalRaftRequest.Builder request) {
        node.node.applyUnpublished(request.build(), false);
    }

    private void addUserAndRole(String name) {
        apply(InternalRaftRequest.newBuilder().setAuthUserAdd(AuthNode.user(name, "")));
        apply(InternalRaftRequest.newBuilder().setAuthRoleAdd(AuthRoleAddRequest.newBuilder().setName(name)));
    }

    private void grant(String user, String role) {
        apply(InternalRaftRequest.newBuilder().setAuthUserGrantRole(AuthUserGrantRoleRequest.newBuilder().setUser(user).setRole(role)));
    }

    @Test
    void readsOfOneRevisionShareTheirLists() {
        for (int number = 0; number < COUNT; number++) {
            addUserAndRole("n" + number);
            grant("n0", "n" + number);
            apply(InternalRaftRequest.newBuilder().setAuthRoleGrantPermission(AuthRoleGrantPermissionRequest.newBuilder().setName("n0")
                    .setPerm(Permission.newBuilder().setKey(ByteString.copyFromUtf8("k" + number)))));
        }
        for (InternalRaftRequest read : List.of(USER_LIST, InternalRaftRequest.newBuilder().setAuthRoleList(AuthRoleListRequest.getDefaultInstance()).build(),
                InternalRaftRequest.newBuilder().setAuthUserGet(AuthUserGetRequest.newBuilder().setName("n0")).build(),
                InternalRaftRequest.newBuilder().setAuthRoleGet(AuthRoleGetRequest.newBuilder().setRole("n0")).build())) {
            Allocations.assertBelow((long) Integer.BYTES * COUNT, () -> node.node.applyUnpublished(read, true));
        }
    }

    @Test
    void listIsNotBuiltForAClientOfAnotherMember() {
        addUserAndRole("a");
        assertEquals(0, ((AuthUserListResponse) node.node.applyUnpublished(USER_LIST, false)).getUsersCount());
    }

    @Test
    void sharedListFollowsAChange() {
        addUserAndRole("a");
        AuthUserListResponse before = (AuthUserListResponse) node.node.apply(USER_LIST);
        addUserAndRole("b");
        assertEquals(List.of("a", "b"), ((AuthUserListResponse) node.node.apply(USER_LIST)).getUsersList());
        assertEquals(List.of("a"), before.getUsersList());
    }

    @Test
    void rowsThatADeletedRoleRewritesAreReserved() {
        String name = "n".repeat(30_000);
        addUserAndRole("role");
        addUserAndRole(name);
        grant(name, "role");
        assertTrue(node.machine.reservedHeapBytes() > 2L * name.length());
        apply(InternalRaftRequest.newBuilder().setAuthRoleDelete(AuthRoleDeleteRequest.newBuilder().setRole("role")));
        assertEquals(0, node.machine.reservedHeapBytes());
    }

    /** Members of earlier releases compare this number. */
    @Test
    void digestIsTheChecksumOfAllRows() {
        AuthState state = new AuthState();
        state.put(User.newBuilder().setName(AuthState.ROOT).addRoles(AuthState.ROOT).build());
        state.put(Role.newBuilder().setName(AuthState.ROOT).build());
        CRC32C hash = new CRC32C();
        state.rows().forEach(row -> {
            hash.update(row.key());
            hash.update(row.value());
        });
        assertEquals(hash.getValue(), state.digest().hash());
    }

    @Test
    void digestCopiesEachRowOnce() {
        AuthState state = new AuthState();
        state.put(User.newBuilder().setName(ByteString.copyFrom(new byte[30_000])).build());
        Allocations.assertBelow(70_000, state::digest);
    }
}
