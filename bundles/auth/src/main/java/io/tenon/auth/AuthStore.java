package io.tenon.auth;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.tenon.api.Refusal;
import io.tenon.api.Refusals;
import io.tenon.api.StatusCode;
import io.tenon.api.auth.Auth;
import io.tenon.spi.state.ApplyContext;
import io.tenon.spi.storage.Bucket;
import io.tenon.wire.authpb.Permission;
import io.tenon.wire.authpb.Role;
import io.tenon.wire.authpb.User;
import io.tenon.wire.authpb.UserAddOptions;
import io.tenon.wire.etcdserverpb.AuthRoleGrantPermissionRequest;
import io.tenon.wire.etcdserverpb.AuthRoleRevokePermissionRequest;
import io.tenon.wire.etcdserverpb.AuthUserAddRequest;
import io.tenon.wire.etcdserverpb.AuthUserChangePasswordRequest;
import io.tenon.wire.etcdserverpb.AuthUserGrantRoleRequest;
import io.tenon.wire.etcdserverpb.AuthUserRevokeRoleRequest;
import io.tenon.wire.etcdserverpb.InternalAuthenticateRequest;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Changes users and roles, and their rows. Each change raises the revision by one, except enabling auth. A refused
 * entry has changed nothing. Called on the apply loop.
 */
final class AuthStore {
    private static final ByteString ZERO = ByteString.copyFrom(new byte[] {0});
    private static final Comparator<ByteString> ORDER = ByteString.unsignedLexicographicalComparator();

    private final AuthState state;
    private final SimpleTokenStore tokens;

    AuthStore(AuthState state, SimpleTokenStore tokens) {
        this.state = state;
        this.tokens = tokens;
    }

    void enable(ApplyContext context) {
        if (state.enabled()) {
            return;
        }
        User root = state.user(AuthState.ROOT).orElseThrow(Refusals.ROOT_USER_DOES_NOT_EXIST::asException);
        if (!root.getRolesList().contains(AuthState.ROOT)) {
            throw Refusals.ROOT_USER_DOES_NOT_HAVE_ROOT_ROLE.asException();
        }
        state.enabled(true);
        context.put(Bucket.AUTH, AuthRow.ENABLED_KEY, AuthRow.enabled(true));
    }

    void disable(ApplyContext context) {
        if (!state.enabled()) {
            return;
        }
        state.enabled(false);
        context.put(Bucket.AUTH, AuthRow.ENABLED_KEY, AuthRow.enabled(false));
        tokens.clear();
        commit(context);
    }

    void add(ApplyContext context, AuthUserAddRequest request) {
        if (request.getName().isEmpty()) {
            throw Refusals.USER_NAME_IS_EMPTY.asException();
        }
        if (state.user(request.getNameBytes()).isPresent()) {
            throw Refusals.USER_NAME_ALREADY_EXISTS.asException();
        }
        checkLength(request.getNameBytes());
        UserAddOptions options = request.getOptions();
        User.Builder user = User.newBuilder().setName(request.getNameBytes()).setOptions(options);
        if (!options.getNoPassword()) {
            user.setPassword(stored(context, LoggedPassword.of(request)));
        }
        store(context, user.build());
        commit(context);
    }

    void deleteUser(ApplyContext context, ByteString name) {
        if (state.enabled() && name.equals(AuthState.ROOT)) {
            throw Refusals.INVALID_AUTH_MANAGEMENT.asException();
        }
        user(name);
        state.removeUser(name);
        context.delete(Bucket.AUTH_USERS, name.toByteArray());
        tokens.dropOf(name);
        commit(context);
    }

    void changePassword(ApplyContext context, AuthUserChangePasswordRequest request) {
        User user = user(request.getNameBytes());
        User.Builder changed = user.toBuilder().clearPassword();
        if (!user.getOptions().getNoPassword()) {
            changed.setPassword(stored(context, LoggedPassword.of(request)));
        }
        store(context, changed.build());
        tokens.dropOf(request.getNameBytes());
        commit(context);
    }

    void grant(ApplyContext context, AuthUserGrantRoleRequest request) {
        User user = user(request.getUserBytes());
        if (!request.getRoleBytes().equals(AuthState.ROOT)) {
            role(request.getRoleBytes());
        }
        if (user.getRolesList().contains(request.getRoleBytes())) {
            return;
        }
        List<ByteString> roles = new ArrayList<>(user.getRolesList());
        roles.add(request.getRoleBytes());
        roles.sort(ORDER);
        store(context, user.toBuilder().clearRoles().addAllRoles(roles).build());
        commit(context);
    }

    void revoke(ApplyContext context, AuthUserRevokeRoleRequest request) {
        if (state.enabled() && request.getNameBytes().equals(AuthState.ROOT) && request.getRoleBytes().equals(AuthState.ROOT)) {
            throw Refusals.INVALID_AUTH_MANAGEMENT.asException();
        }
        User user = user(request.getNameBytes());
        if (!user.getRolesList().contains(request.getRoleBytes())) {
            throw Refusals.ROLE_IS_NOT_GRANTED_TO_THE_USER.asException();
        }
        takeRole(context, user, request.getRoleBytes());
        commit(context);
    }

    private void takeRole(ApplyContext context, User user, ByteString role) {
        List<ByteString> roles = user.getRolesList().stream().filter(one -> !one.equals(role)).toList();
        store(context, user.toBuilder().clearRoles().addAllRoles(roles).build());
    }

    void addRole(ApplyContext context, ByteString name) {
        if (name.isEmpty()) {
            throw Refusals.ROLE_NAME_IS_EMPTY.asException();
        }
        if (state.role(name).isPresent()) {
            throw Refusals.ROLE_NAME_ALREADY_EXISTS.asException();
        }
        checkLength(name);
        store(context, Role.newBuilder().setName(name).build());
        commit(context);
    }

    void deleteRole(ApplyContext context, ByteString name) {
        if (state.enabled() && name.equals(AuthState.ROOT)) {
            throw Refusals.INVALID_AUTH_MANAGEMENT.asException();
        }
        role(name);
        state.removeRole(name);
        context.delete(Bucket.AUTH_ROLES, name.toByteArray());
        for (ByteString user : state.userNames()) {
            state.user(user).filter(one -> one.getRolesList().contains(name)).ifPresent(one -> takeRole(context, one, name));
        }
        commit(context);
    }

    void grant(ApplyContext context, AuthRoleGrantPermissionRequest request) {
        if (!request.hasPerm()) {
            throw Refusals.PERMISSION_NOT_GIVEN.asException();
        }
        Permission given = request.getPerm();
        if (!isRange(given)) {
            throw Refusals.INVALID_AUTH_MANAGEMENT.asException();
        }
        Role role = role(request.getNameBytes());
        // Copied by its number: etcd keeps an unknown type, and a committed entry has to be applied.
        Permission stored = Permission.newBuilder().setPermTypeValue(given.getPermTypeValue()).setKey(given.getKey())
                .setRangeEnd(given.getRangeEnd()).build();
        List<Permission> all = withPermission(role.getKeyPermissionList(), stored);
        store(context, role.toBuilder().clearKeyPermission().addAllKeyPermission(all).build());
        commit(context);
    }

    /**
     * As in etcd, the first permission for a key is the only one that may be replaced: any other stays, even if one for the same keys is added. They are
     * sorted by key, and those of one key by the order in which they were granted; etcd keeps that order only in roles of at most 12 permissions.
     */
    private static List<Permission> withPermission(List<Permission> all, Permission given) {
        List<Permission> changed = new ArrayList<>(all);
        Optional<Permission> first = all.stream().filter(one -> one.getKey().equals(given.getKey())).findFirst();
        if (first.isPresent() && first.get().getRangeEnd().equals(given.getRangeEnd())) {
            changed.set(all.indexOf(first.get()), given);
        } else {
            changed.add(given);
            changed.sort(Comparator.comparing(Permission::getKey, ORDER));
        }
        return changed;
    }

    /** Refuses a grant that would leave a right to the same keys that it does not name, although it looks like its replacement (ADR 57). */
    static Optional<Refusal> refusalBeforeLogging(Role role, Permission given) {
        boolean keepsWider = given.getPermType() != Permission.Type.READWRITE && withPermission(role.getKeyPermissionList(), given).stream()
                .anyMatch(one -> one.getKey().equals(given.getKey()) && one.getRangeEnd().equals(given.getRangeEnd())
                        && one.getPermType() != given.getPermType() && one.getPermType() != Permission.Type.UNRECOGNIZED);
        return keepsWider ? Optional.of(Refusal.of(StatusCode.FAILED_PRECONDITION, "etcdserver: the role has another permission for these keys, which this "
                + "grant would not replace; remove it first with \"etcdctl role revoke-permission\"")) : Optional.empty();
    }

    void revoke(ApplyContext context, AuthRoleRevokePermissionRequest request) {
        Role role = role(request.getRoleBytes());
        List<Permission> others = role.getKeyPermissionList().stream()
                .filter(one -> !one.getKey().equals(request.getKey()) || !one.getRangeEnd().equals(request.getRangeEnd())).toList();
        if (others.size() == role.getKeyPermissionCount()) {
            throw Refusals.PERMISSION_IS_NOT_GRANTED_TO_THE_ROLE.asException();
        }
        store(context, role.toBuilder().clearKeyPermission().addAllKeyPermission(others).build());
        commit(context);
    }

    /**
     * The token of a user whose password was checked by the member that proposed this entry. It ends with the index of the previous entry, as on
     * every member of etcd (recorded: the 44th entry makes a token 43); otherwise members would not know each other's tokens. If the entry has no
     * simple token, members sign their own tokens and there is none to store.
     */
    String authenticate(ApplyContext context, InternalAuthenticateRequest request) {
        if (!state.enabled()) {
            throw Refusals.AUTHENTICATION_IS_NOT_ENABLED.asException();
        }
        User user = state.user(request.getNameBytes()).orElseThrow(Refusals.AUTHENTICATION_FAILED_INVALID_USER_ID_OR_PASSWORD::asException);
        if (user.getOptions().getNoPassword()) {
            throw LoggedPassword.PASSWORD_FOR_NO_PASSWORD_USER.asException();
        }
        if (request.getSimpleToken().isEmpty()) {
            return "";
        }
        String token = request.getSimpleToken() + "." + Long.toUnsignedString(context.mark().index() - 1);
        // The name object of the user's row is shared, because a user may have many tokens.
        tokens.assign(token, user.getName(), context.nowNanos());
        return token;
    }

    private User user(ByteString name) {
        return state.user(name).orElseThrow(Refusals.USER_NAME_NOT_FOUND::asException);
    }

    private Role role(ByteString name) {
        return state.role(name).orElseThrow(Refusals.ROLE_NAME_NOT_FOUND::asException);
    }

    /** An entry with a longer name crashes every member of etcd. Here it has no effect: no member of etcd could store its row. */
    private static void checkLength(ByteString name) {
        if (name.size() > Auth.MOST_NAME_BYTES) {
            throw Refusals.REQUEST_IS_TOO_LARGE.asException();
        }
    }

    /** True for one key or a range that is not empty. */
    private static boolean isRange(Permission given) {
        boolean one = given.getRangeEnd().isEmpty() || given.getRangeEnd().equals(ZERO);
        return !given.getKey().isEmpty() && (one || ORDER.compare(given.getKey(), given.getRangeEnd()) < 0);
    }

    private static ByteString stored(ApplyContext context, LoggedPassword password) {
        return password.hash(context.header(0), context.mark().index());
    }

    private void store(ApplyContext context, User user) {
        state.put(user);
        context.put(Bucket.AUTH_USERS, user.getName().toByteArray(), bytes(user));
    }

    private void store(ApplyContext context, Role role) {
        state.put(role);
        context.put(Bucket.AUTH_ROLES, role.getName().toByteArray(), bytes(role));
    }

    private static byte[] bytes(Message message) {
        return message.toByteArray();
    }

    private void commit(ApplyContext context) {
        state.revision(state.revision() + 1);
        context.put(Bucket.AUTH, AuthRow.REVISION_KEY, AuthRow.revision(state.revision()));
    }
}
