package io.tenon.auth;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import io.tenon.api.Refusals;
import io.tenon.api.auth.Auth;
import io.tenon.testkit.state.RecordedReply;
import io.tenon.wire.authpb.Permission;
import io.tenon.wire.etcdserverpb.AuthRoleAddRequest;
import io.tenon.wire.etcdserverpb.AuthRoleGrantPermissionRequest;
import io.tenon.wire.etcdserverpb.AuthUserGrantRoleRequest;
import io.tenon.wire.etcdserverpb.InternalRaftRequest;
import org.junit.jupiter.api.Test;

/** Grants that are small enough one by one do not make a user or role grow without a limit. */
class GrantSizeTest {
    private static final int HALF_BYTES = Auth.MAX_ROW_BYTES / 2;

    private final AuthNode node = new AuthNode();

    private static InternalRaftRequest.Builder grantKey(String role, String key) {
        return InternalRaftRequest.newBuilder().setAuthRoleGrantPermission(AuthRoleGrantPermissionRequest.newBuilder().setName(role)
                .setPerm(Permission.newBuilder().setKey(ByteString.copyFromUtf8(key))));
    }

    private static InternalRaftRequest.Builder grantRole(String user, String role) {
        return InternalRaftRequest.newBuilder().setAuthUserGrantRole(AuthUserGrantRoleRequest.newBuilder().setUser(user).setRole(role));
    }

    private void addRole(String name) {
        node.apply(InternalRaftRequest.newBuilder().setAuthRoleAdd(AuthRoleAddRequest.newBuilder().setName(name)));
    }

    private RecordedReply<InternalRaftRequest> check(InternalRaftRequest.Builder grant) {
        return RecordedReply.of(reply -> node.machine.checkGrant(grant.build(), reply));
    }

    @Test
    void permissionBeyondTheLimitOfItsRoleIsRefused() {
        addRole("large");
        addRole("small");
        node.apply(check(grantKey("large", "a".repeat(HALF_BYTES))).answer().toBuilder());
        assertEquals(Refusals.REQUEST_IS_TOO_LARGE, check(grantKey("large", "b".repeat(HALF_BYTES))).refusal());
        node.apply(check(grantKey("small", "b".repeat(HALF_BYTES))).answer().toBuilder());
        node.apply(check(grantKey("large", "c")).answer().toBuilder());
    }

    @Test
    void roleBeyondTheLimitOfItsUserIsRefused() {
        node.apply(InternalRaftRequest.newBuilder().setAuthUserAdd(AuthNode.user("bob", "b".repeat(HALF_BYTES))));
        assertEquals(Refusals.REQUEST_IS_TOO_LARGE, check(grantRole("bob", "r".repeat(HALF_BYTES))).refusal());
        assertEquals(grantRole("bob", "r").build(), check(grantRole("bob", "r")).answer());
    }

    /** A member of etcd may have logged it. */
    @Test
    void loggedGrantBeyondTheLimitIsApplied() {
        addRole("large");
        long before = node.revision();
        node.apply(grantKey("large", "a".repeat(Auth.MAX_ROW_BYTES)));
        assertEquals(before + 1, node.revision());
    }
}
