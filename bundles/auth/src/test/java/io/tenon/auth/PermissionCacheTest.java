package io.tenon.auth;

import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;

import com.google.protobuf.ByteString;
import io.tenon.wire.authpb.Permission;
import io.tenon.wire.authpb.Role;
import io.tenon.wire.authpb.User;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class PermissionCacheTest {
    private static final ByteString SHARED = ByteString.copyFromUtf8("shared");
    private static final int KEY_BYTES = 100_000;

    private final AuthState state = new AuthState();

    @BeforeEach
    void addRole() {
        state.put(Role.newBuilder().setName(SHARED).addKeyPermission(Permission.newBuilder().setKey(ByteString.copyFrom(new byte[KEY_BYTES]))).build());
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
        for (int other = 0; other < PermissionCache.MAX_BYTES / KEY_BYTES; other++) {
            state.access(user("u" + other, "own" + other));
        }
        assertNotSame(first, state.access(user("a", "own")));
    }
}
