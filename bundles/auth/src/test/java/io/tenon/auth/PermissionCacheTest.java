package io.tenon.auth;

import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.tenon.testkit.Allocations;
import io.tenon.wire.authpb.Permission;
import io.tenon.wire.authpb.Role;
import io.tenon.wire.authpb.User;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class PermissionCacheTest {
    private static final ByteString SHARED = ByteString.copyFromUtf8("shared");

    private final AuthState state = new AuthState();

    @BeforeEach
    void addRole() {
        state.put(Role.newBuilder().setName(SHARED).addKeyPermission(Permission.newBuilder().setKey(SHARED)).build());
    }

    private static User user(String name, String ownRole) {
        return User.newBuilder().setName(ByteString.copyFromUtf8(name)).addRoles(SHARED).addRoles(ByteString.copyFromUtf8(ownRole)).build();
    }

    @Test
    void usersWithTheSameRolesShareAnEntry() {
        assertSame(state.access(user("a", "own")), state.access(user("b", "own")));
    }

    @Test
    void cacheIsLimitedByBytes() {
        AuthData.RangePermissions first = state.access(user("a", "own"));
        for (int other = 0; other < PermissionCache.MAX_BYTES / 256; other++) {
            state.access(user("u" + other, "own" + other));
        }
        assertNotSame(first, state.access(user("a", "own")));
    }

    @Test
    void usersShareTheIntervalsOfALargeRole() {
        Role.Builder large = Role.newBuilder().setName(SHARED);
        for (int key = 0; key < 10_000; key++) {
            large.addKeyPermission(Permission.newBuilder().setPermType(Permission.Type.READWRITE).setKey(ByteString.copyFromUtf8("k" + key)));
        }
        state.put(large.build());
        int[] tenant = {0};
        Allocations.assertBelow(10_000, () -> assertTrue(state.access(user("u", "own" + tenant[0]++)).read()
                .covers(ByteString.copyFromUtf8("k7"), ByteString.EMPTY, PermissionTree.Order.BY_BEGIN)));
    }
}
