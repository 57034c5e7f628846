package io.tenon.auth;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.tenon.api.Refusals;
import io.tenon.api.config.Compat;
import io.tenon.spi.state.ApplyContext;
import io.tenon.wire.authpb.Permission;
import io.tenon.wire.authpb.Role;
import io.tenon.wire.authpb.User;
import io.tenon.wire.etcdserverpb.AuthDisableResponse;
import io.tenon.wire.etcdserverpb.AuthEnableResponse;
import io.tenon.wire.etcdserverpb.AuthRoleAddResponse;
import io.tenon.wire.etcdserverpb.AuthRoleDeleteResponse;
import io.tenon.wire.etcdserverpb.AuthRoleGetResponse;
import io.tenon.wire.etcdserverpb.AuthRoleGrantPermissionResponse;
import io.tenon.wire.etcdserverpb.AuthRoleListResponse;
import io.tenon.wire.etcdserverpb.AuthRoleRevokePermissionResponse;
import io.tenon.wire.etcdserverpb.AuthStatusResponse;
import io.tenon.wire.etcdserverpb.AuthUserAddResponse;
import io.tenon.wire.etcdserverpb.AuthUserChangePasswordResponse;
import io.tenon.wire.etcdserverpb.AuthUserDeleteResponse;
import io.tenon.wire.etcdserverpb.AuthUserGetResponse;
import io.tenon.wire.etcdserverpb.AuthUserGrantRoleResponse;
import io.tenon.wire.etcdserverpb.AuthUserListResponse;
import io.tenon.wire.etcdserverpb.AuthUserRevokeRoleResponse;
import io.tenon.wire.etcdserverpb.AuthenticateResponse;
import io.tenon.wire.etcdserverpb.InternalRaftRequest;
import io.tenon.wire.etcdserverpb.ResponseHeader;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** Applies entries about users and roles, and builds their answers. Called on the apply loop. */
final class AuthApplier {
    /** From 3.6 on, etcd answers with this for the role root, whatever is stored. */
    private static final Permission EVERYTHING = Permission.newBuilder().setPermType(Permission.Type.READWRITE)
            .setRangeEnd(ByteString.copyFrom(new byte[1])).build();

    private final AuthState state;
    private final AuthStore changes;
    private final Compat compat;
    /** The answers of reads at the current revision, by their subjects. */
    private IdentityHashMap<Object, MessageLite> sharedAnswers = new IdentityHashMap<>();

    AuthApplier(AuthState state, AuthStore changes, Compat compat) {
        this.state = state;
        this.changes = changes;
        this.compat = compat;
    }

    /** Applies an entry and returns its answer. */
    Object answer(ApplyContext context, InternalRaftRequest request) {
        ResponseHeader header = context.header(context.ports().keyspace().revision());
        if (request.hasAuthEnable()) {
            changes.enable(context);
            return AuthEnableResponse.newBuilder().setHeader(header).build();
        }
        if (request.hasAuthDisable()) {
            changes.disable(context);
            return AuthDisableResponse.newBuilder().setHeader(header).build();
        }
        if (request.hasAuthStatus()) {
            return AuthStatusResponse.newBuilder().setHeader(header).setEnabled(state.enabled()).setAuthRevision(state.revision()).build();
        }
        if (request.hasAuthenticate()) {
            return AuthenticateResponse.newBuilder().setHeader(header).setToken(changes.authenticate(context, request.getAuthenticate()))
                    .build();
        }
        return user(context, request, header).or(() -> role(context, request, header))
                .orElseThrow(() -> new IllegalStateException("entry of an unknown request about auth: " + request.getAllFields().keySet()));
    }

    private Optional<Object> user(ApplyContext context, InternalRaftRequest request, ResponseHeader header) {
        Object answer = null;
        if (request.hasAuthUserAdd()) {
            changes.add(context, request.getAuthUserAdd());
            answer = AuthUserAddResponse.newBuilder().setHeader(header).build();
        } else if (request.hasAuthUserDelete()) {
            changes.deleteUser(context, request.getAuthUserDelete().getNameBytes());
            answer = AuthUserDeleteResponse.newBuilder().setHeader(header).build();
        } else if (request.hasAuthUserChangePassword()) {
            changes.changePassword(context, request.getAuthUserChangePassword());
            answer = AuthUserChangePasswordResponse.newBuilder().setHeader(header).build();
        } else if (request.hasAuthUserGrantRole()) {
            changes.grant(context, request.getAuthUserGrantRole());
            answer = AuthUserGrantRoleResponse.newBuilder().setHeader(header).build();
        } else if (request.hasAuthUserRevokeRole()) {
            changes.revoke(context, request.getAuthUserRevokeRole());
            answer = AuthUserRevokeRoleResponse.newBuilder().setHeader(header).build();
        } else if (request.hasAuthUserGet()) {
            User user = state.user(request.getAuthUserGet().getNameBytes()).orElseThrow(Refusals.USER_NAME_NOT_FOUND::asException);
            answer = shared(context, user, AuthUserGetResponse.getDefaultInstance(), () -> {
                AuthUserGetResponse.Builder got = AuthUserGetResponse.newBuilder();
                user.getRolesList().forEach(got::addRolesBytes);
                return got.build();
            }).toBuilder().setHeader(header).build();
        } else if (request.hasAuthUserList()) {
            answer = shared(context, AuthUserListResponse.class, AuthUserListResponse.getDefaultInstance(), () -> {
                AuthUserListResponse.Builder all = AuthUserListResponse.newBuilder();
                state.userNames().forEach(all::addUsersBytes);
                return all.build();
            }).toBuilder().setHeader(header).build();
        }
        return Optional.ofNullable(answer);
    }

    private Optional<Object> role(ApplyContext context, InternalRaftRequest request, ResponseHeader header) {
        Object answer = null;
        if (request.hasAuthRoleAdd()) {
            changes.addRole(context, request.getAuthRoleAdd().getNameBytes());
            answer = AuthRoleAddResponse.newBuilder().setHeader(header).build();
        } else if (request.hasAuthRoleDelete()) {
            changes.deleteRole(context, request.getAuthRoleDelete().getRoleBytes());
            answer = AuthRoleDeleteResponse.newBuilder().setHeader(header).build();
        } else if (request.hasAuthRoleGrantPermission()) {
            changes.grant(context, request.getAuthRoleGrantPermission());
            answer = AuthRoleGrantPermissionResponse.newBuilder().setHeader(header).build();
        } else if (request.hasAuthRoleRevokePermission()) {
            changes.revoke(context, request.getAuthRoleRevokePermission());
            answer = AuthRoleRevokePermissionResponse.newBuilder().setHeader(header).build();
        } else if (request.hasAuthRoleGet()) {
            Role role = state.role(request.getAuthRoleGet().getRoleBytes()).orElseThrow(Refusals.ROLE_NAME_NOT_FOUND::asException);
            boolean hasEverything = compat.atLeast(Compat.V3_6) && role.getName().equals(AuthState.ROOT);
            answer = shared(context, role, AuthRoleGetResponse.getDefaultInstance(),
                    () -> AuthRoleGetResponse.newBuilder().addAllPerm(hasEverything ? List.of(EVERYTHING) : role.getKeyPermissionList()).build())
                    .toBuilder().setHeader(header).build();
        } else if (request.hasAuthRoleList()) {
            answer = shared(context, AuthRoleListResponse.class, AuthRoleListResponse.getDefaultInstance(), () -> {
                AuthRoleListResponse.Builder all = AuthRoleListResponse.newBuilder();
                state.roleNames().forEach(all::addRolesBytes);
                return all.build();
            }).toBuilder().setHeader(header).build();
        }
        return Optional.ofNullable(answer);
    }

    /**
     * Returns an answer without a header. It is built once for each revision, and its copies with headers share its list.
     *
     * @param subject the user, the role, or the type of a list of all
     * @param empty   the answer if no client of this member waits
     */
    private <T extends MessageLite> T shared(ApplyContext context, Object subject, T empty, Supplier<T> build) {
        if (!context.answered()) {
            return empty;
        }
        @SuppressWarnings("unchecked") // The subject determines the type.
        T answer = (T) sharedAnswers.computeIfAbsent(subject, _ -> build.get());
        return answer;
    }

    /** Forgets the shared answers, because the state has changed. */
    void clear() {
        sharedAnswers = new IdentityHashMap<>();
    }
}
