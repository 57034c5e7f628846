package io.tenon.auth;

import com.google.protobuf.ByteString;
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
import java.util.List;
import java.util.Optional;

/** Applies entries about users and roles, and builds their answers. Called on the apply loop. */
final class AuthApplier {
    /** From 3.6 on, etcd answers with this for the role root, whatever is stored. */
    private static final Permission EVERYTHING = Permission.newBuilder().setPermType(Permission.Type.READWRITE)
            .setRangeEnd(ByteString.copyFrom(new byte[1])).build();

    private final AuthState state;
    private final AuthStore changes;
    private final Compat compat;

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
            AuthUserGetResponse.Builder got = AuthUserGetResponse.newBuilder().setHeader(header);
            user.getRolesList().forEach(got::addRolesBytes);
            answer = got.build();
        } else if (request.hasAuthUserList()) {
            AuthUserListResponse.Builder all = AuthUserListResponse.newBuilder().setHeader(header);
            state.userNames().forEach(all::addUsersBytes);
            answer = all.build();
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
            answer = AuthRoleGetResponse.newBuilder().setHeader(header).addAllPerm(hasEverything ? List.of(EVERYTHING) : role.getKeyPermissionList()).build();
        } else if (request.hasAuthRoleList()) {
            AuthRoleListResponse.Builder all = AuthRoleListResponse.newBuilder().setHeader(header);
            state.roleNames().forEach(all::addRolesBytes);
            answer = all.build();
        }
        return Optional.ofNullable(answer);
    }
}
