package io.tenon.auth;

import com.google.protobuf.ByteString;
import io.tenon.wire.authpb.Role;
import io.tenon.wire.authpb.User;
import java.util.Optional;

/** The users, roles and permissions that a check needs: the apply loop's own state, or the state that it has published. */
interface AuthData {

    long revision();

    Optional<User> user(ByteString name);

    default Optional<Role> role(ByteString name) {
        return keysOfRole(name).map(RoleKeys::role);
    }

    Optional<RoleKeys> keysOfRole(ByteString name);

    RangePermissions access(User user);

    /** The keys that a user or a role may read and write. */
    record RangePermissions(KeyIntervals read, KeyIntervals write) {
    }
}
