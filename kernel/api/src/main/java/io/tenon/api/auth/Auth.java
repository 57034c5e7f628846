package io.tenon.api.auth;

import io.tenon.api.CallContext;
import io.tenon.api.Reply;
import io.tenon.wire.etcdserverpb.AuthUserAddRequest;
import io.tenon.wire.etcdserverpb.AuthUserAddResponse;
import io.tenon.wire.etcdserverpb.AuthUserChangePasswordRequest;
import io.tenon.wire.etcdserverpb.AuthUserChangePasswordResponse;
import io.tenon.wire.etcdserverpb.AuthenticateRequest;
import io.tenon.wire.etcdserverpb.AuthenticateResponse;
import io.tenon.wire.etcdserverpb.InternalRaftRequest;
import org.osgi.annotation.versioning.ProviderType;

/**
 * The calls of etcd's Auth service that carry passwords, which are hashed before they are logged. All other calls are logged unchanged.
 * Thread-safe; nothing blocks. Responses carry a complete header.
 */
@ProviderType
public interface Auth {
    /**
     * The longest name of a user or a role: a key in etcd's database file takes no more bytes. etcd logs longer names, and all its members
     * crash when they apply them.
     */
    int MOST_NAME_BYTES = 32_768;

    /** The largest user or role that a grant may leave. Each change writes the whole row again, and etcd crashes when that exceeds 2 GiB. */
    int MAX_ROW_BYTES = 16 << 20;

    /** Answers with a token when the password is right. */
    void authenticate(AuthenticateRequest request, CallContext context, Reply<AuthenticateResponse> reply);

    void userAdd(AuthUserAddRequest request, CallContext context, Reply<AuthUserAddResponse> reply);

    void userChangePassword(AuthUserChangePasswordRequest request, CallContext context, Reply<AuthUserChangePasswordResponse> reply);

    /**
     * Checks a grant of a role or a permission before it is logged, against this member's state. Answers with the same entry, or refuses it as too large if
     * the user or role could exceed {@link #MAX_ROW_BYTES}. A logged grant is applied whatever its size, as in etcd.
     */
    void checkGrant(InternalRaftRequest entry, Reply<InternalRaftRequest> reply);

    /** A digest of all users and roles, by which members are compared. */
    void digest(Reply<AuthDigest> reply);

    /**
     * Equal on all members that have applied the same changes.
     *
     * @param revision counts the changes of users and roles
     * @param hash     of all rows, 32 bits, not negative
     */
    record AuthDigest(long revision, long hash) {
    }
}
