package io.tenon.auth;

import com.google.protobuf.ByteString;
import io.tenon.wire.authpb.User;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Users and roles at one index, published by the apply loop for all other threads. Immutable, except that a user's permissions are computed on first
 * use.
 */
final class AuthView implements AuthData {
    private static final int NO_REVISION = 0;
    /** Before there is a state, and after its handover to another version of this bundle. */
    static final AuthView NONE = new AuthView(Standing.NONE, NO_REVISION, Map.of(), Map.of());

    private final Standing standing;
    private final long revision;
    private final Map<ByteString, User> users;
    private final Map<ByteString, RoleKeys> roles;
    private final PermissionCache access = new PermissionCache();

    /** Whether there is a state here, and whether auth is on. */
    enum Standing { NONE, OFF, ON }

    private AuthView(Standing standing, long revision, Map<ByteString, User> users, Map<ByteString, RoleKeys> roles) {
        this.standing = standing;
        this.revision = revision;
        this.users = users;
        this.roles = roles;
    }

    /** Sorted maps are copied in linear time, whatever the hash codes of the names are. */
    static AuthView on(long revision, SortedMap<ByteString, User> users, SortedMap<ByteString, RoleKeys> roles) {
        return new AuthView(Standing.ON, revision, new TreeMap<>(users), new TreeMap<>(roles));
    }

    /** With auth off, no caller is checked, so the view has no users. */
    static AuthView off(long revision) {
        return new AuthView(Standing.OFF, revision, Map.of(), Map.of());
    }

    Standing standing() {
        return standing;
    }

    @Override
    public long revision() {
        return revision;
    }

    @Override
    public Optional<User> user(ByteString name) {
        return Optional.ofNullable(users.get(name));
    }

    @Override
    public Optional<RoleKeys> keysOfRole(ByteString name) {
        return Optional.ofNullable(roles.get(name));
    }

    @Override
    public RangePermissions access(User user) {
        return access.of(user, this);
    }
}
