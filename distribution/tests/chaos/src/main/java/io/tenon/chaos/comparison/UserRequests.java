package io.tenon.chaos.comparison;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.tenon.wire.authpb.Permission;
import io.tenon.wire.authpb.UserAddOptions;
import io.tenon.wire.etcdserverpb.AuthDisableRequest;
import io.tenon.wire.etcdserverpb.AuthEnableRequest;
import io.tenon.wire.etcdserverpb.AuthRoleAddRequest;
import io.tenon.wire.etcdserverpb.AuthRoleDeleteRequest;
import io.tenon.wire.etcdserverpb.AuthRoleGetRequest;
import io.tenon.wire.etcdserverpb.AuthRoleGrantPermissionRequest;
import io.tenon.wire.etcdserverpb.AuthRoleListRequest;
import io.tenon.wire.etcdserverpb.AuthRoleRevokePermissionRequest;
import io.tenon.wire.etcdserverpb.AuthStatusRequest;
import io.tenon.wire.etcdserverpb.AuthUserAddRequest;
import io.tenon.wire.etcdserverpb.AuthUserChangePasswordRequest;
import io.tenon.wire.etcdserverpb.AuthUserDeleteRequest;
import io.tenon.wire.etcdserverpb.AuthUserGetRequest;
import io.tenon.wire.etcdserverpb.AuthUserGrantRoleRequest;
import io.tenon.wire.etcdserverpb.AuthUserListRequest;
import io.tenon.wire.etcdserverpb.AuthUserRevokeRoleRequest;
import io.tenon.wire.etcdserverpb.AuthenticateRequest;
import java.util.ArrayList;
import java.util.List;

/** Requests of the service Auth. Root can always log in with one of {@link #PASSWORDS}: otherwise the members could not be compared any more. */
public final class UserRequests {
    /** The passwords to try at a login. */
    public static final List<String> PASSWORDS = List.of("p", "q", "");
    private static final ByteString ROOT = RequestValues.text("root");
    private static final List<ByteString> USERS = List.of(ROOT, RequestValues.text("ann"), RequestValues.text("ann"), RequestValues.text("bob"));
    private static final List<ByteString> ODD_USERS = List.of(ByteString.EMPTY, RequestValues.bytes('u', 0xff), RequestValues.text("carl"));
    private static final List<ByteString> ROLES = List.of(RequestValues.text("r1"), RequestValues.text("r1"), RequestValues.text("r2"), ROOT);
    private static final List<ByteString> ODD_ROLES = List.of(ByteString.EMPTY, RequestValues.bytes('r', 0xfe, 0x80), RequestValues.text("r3"));
    /** Text that is not base64, and bytes that are not a hash. */
    private static final List<String> ODD_HASHES = List.of("?", "no base64", "AAA", "????", "AAAA", "\n");

    /** Fewer keys than in requests, so that permissions overlap: their effect depends on their order. */
    private static final List<ByteString> KEYS = List.of(RequestValues.text("a"), RequestValues.text("a"), RequestValues.text("b"));
    private static final List<ByteString> ENDS = List.of(ByteString.EMPTY, RequestValues.text("b0"), RequestValues.text("c"), RequestValues.bytes(0));
    private static final List<ByteString> ODD_RANGE = List.of(ByteString.EMPTY, RequestValues.bytes(0), RequestValues.text("A"), RequestValues.bytes(0xff));
    private static final int OVERLAPPING = 4;

    private final RequestValues random;

    UserRequests(RequestValues random) {
        this.random = random;
    }

    RequestTemplate<MethodCall> any() {
        int roll = random.below(100);
        if (roll < 45) {
            return always(roles());
        } else if (roll < 85) {
            return always(users());
        }
        return always(questions());
    }

    /** Users with permissions, and root, who may switch authentication on. */
    List<RequestTemplate<MethodCall>> prologue() {
        AuthRoleGrantPermissionRequest grant = permission(RequestValues.text("r1"));
        return List.of(
                always(new MethodCall("Auth/UserAdd", AuthUserAddRequest.newBuilder().setNameBytes(ROOT).setPassword("p").build())),
                always(new MethodCall("Auth/UserGrantRole", AuthUserGrantRoleRequest.newBuilder().setUserBytes(ROOT).setRoleBytes(ROOT).build())),
                always(new MethodCall("Auth/UserAdd", AuthUserAddRequest.newBuilder().setName("ann").setPassword("p").build())),
                always(new MethodCall("Auth/RoleAdd", AuthRoleAddRequest.newBuilder().setName("r1").build())),
                always(new MethodCall("Auth/RoleGrantPermission", grant)),
                always(new MethodCall("Auth/UserGrantRole", AuthUserGrantRoleRequest.newBuilder().setUser("ann").setRole("r1").build())));
    }

    /** A user without a role. */
    static RequestTemplate<MethodCall> anotherUser() {
        return always(new MethodCall("Auth/UserAdd", AuthUserAddRequest.newBuilder().setName("bob").setPassword("p").build()));
    }

    static RequestTemplate<MethodCall> enable() {
        return always(new MethodCall("Auth/AuthEnable", AuthEnableRequest.getDefaultInstance()));
    }

    static RequestTemplate<MethodCall> disable() {
        return always(new MethodCall("Auth/AuthDisable", AuthDisableRequest.getDefaultInstance()));
    }

    private static RequestTemplate<MethodCall> always(MethodCall call) {
        return clusterValues -> call;
    }

    private MethodCall roles() {
        ByteString role = role();
        return switch (random.below(12)) {
            case 0, 1 -> new MethodCall("Auth/RoleAdd", AuthRoleAddRequest.newBuilder().setNameBytes(role).build());
            case 2 -> new MethodCall("Auth/RoleDelete", AuthRoleDeleteRequest.newBuilder().setRoleBytes(role).build());
            case 3, 4 -> new MethodCall("Auth/RoleRevokePermission", AuthRoleRevokePermissionRequest.newBuilder().setRoleBytes(role)
                    .setKey(random.mostly(KEYS, ODD_RANGE)).setRangeEnd(random.mostly(ENDS, ODD_RANGE)).build());
            default -> new MethodCall("Auth/RoleGrantPermission", permission(role));
        };
    }

    private AuthRoleGrantPermissionRequest permission(ByteString role) {
        AuthRoleGrantPermissionRequest.Builder grant = AuthRoleGrantPermissionRequest.newBuilder().setNameBytes(role);
        if (!random.percent(3)) {
            grant.setPerm(Permission.newBuilder().setPermTypeValue(random.choice(3)).setKey(random.mostly(KEYS, ODD_RANGE))
                    .setRangeEnd(random.mostly(ENDS, ODD_RANGE)));
        }
        return grant.build();
    }

    private MethodCall users() {
        ByteString user = user();
        return switch (random.below(8)) {
            case 0, 1 -> new MethodCall("Auth/UserAdd", newUser(user));
            case 2 -> new MethodCall("Auth/UserDelete", AuthUserDeleteRequest.newBuilder().setNameBytes(user).build());
            case 3, 4 -> new MethodCall("Auth/UserChangePassword", newPassword(user));
            case 5, 6 -> new MethodCall("Auth/UserGrantRole", AuthUserGrantRoleRequest.newBuilder().setUserBytes(user).setRoleBytes(role()).build());
            default -> new MethodCall("Auth/UserRevokeRole", AuthUserRevokeRoleRequest.newBuilder().setNameBytes(user).setRoleBytes(role()).build());
        };
    }

    /** Some permissions of one role for the same key and few ends: which one a new one replaces depends on those before it. */
    List<RequestTemplate<MethodCall>> overlappingPermissions() {
        ByteString role = RequestValues.text("r1");
        ByteString key = random.one(KEYS);
        List<RequestTemplate<MethodCall>> calls = new ArrayList<>();
        calls.add(always(new MethodCall("Auth/RoleAdd", AuthRoleAddRequest.newBuilder().setNameBytes(role).build())));
        for (int i = 0; i < OVERLAPPING; i++) {
            Permission permission = Permission.newBuilder().setPermTypeValue(random.below(3)).setKey(key)
                    .setRangeEnd(random.one(RequestValues.text("c"), RequestValues.text("d"))).build();
            calls.add(always(new MethodCall("Auth/RoleGrantPermission", AuthRoleGrantPermissionRequest.newBuilder().setNameBytes(role).setPerm(permission)
                    .build())));
        }
        return calls;
    }

    private Message newUser(ByteString user) {
        AuthUserAddRequest.Builder request = AuthUserAddRequest.newBuilder().setNameBytes(user).setPassword(random.one(PASSWORDS));
        if (random.percent(15) && !user.equals(ROOT)) {
            request.setOptions(UserAddOptions.newBuilder().setNoPassword(random.percent(70)));
        }
        if (random.percent(10)) {
            request.setHashedPassword(random.one(ODD_HASHES));
        }
        return request.build();
    }

    private Message newPassword(ByteString user) {
        AuthUserChangePasswordRequest.Builder request = AuthUserChangePasswordRequest.newBuilder().setNameBytes(user);
        // Without a password, the hash in the request is used.
        if (user.equals(ROOT) || random.percent(60)) {
            request.setPassword(random.one("p", "q"));
        }
        if (random.percent(50)) {
            request.setHashedPassword(random.one(ODD_HASHES));
        }
        return request.build();
    }

    private MethodCall questions() {
        return switch (random.below(6)) {
            case 0 -> new MethodCall("Auth/AuthStatus", AuthStatusRequest.getDefaultInstance());
            case 1 -> new MethodCall("Auth/Authenticate", AuthenticateRequest.newBuilder().setNameBytes(user()).setPassword(random.one(PASSWORDS)).build());
            case 2 -> new MethodCall("Auth/UserGet", AuthUserGetRequest.newBuilder().setNameBytes(user()).build());
            case 3 -> new MethodCall("Auth/UserList", AuthUserListRequest.getDefaultInstance());
            case 4 -> new MethodCall("Auth/RoleGet", AuthRoleGetRequest.newBuilder().setRoleBytes(role()).build());
            default -> new MethodCall("Auth/RoleList", AuthRoleListRequest.getDefaultInstance());
        };
    }

    private ByteString user() {
        return random.mostly(USERS, ODD_USERS);
    }

    private ByteString role() {
        return random.mostly(ROLES, ODD_ROLES);
    }
}
