package io.tenon.chaos;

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
import io.tenon.wire.etcdserverpb.Compare;
import io.tenon.wire.etcdserverpb.DeleteRangeRequest;
import io.tenon.wire.etcdserverpb.LeaseGrantRequest;
import io.tenon.wire.etcdserverpb.LeaseRevokeRequest;
import io.tenon.wire.etcdserverpb.PutRequest;
import io.tenon.wire.etcdserverpb.RangeRequest;
import io.tenon.wire.etcdserverpb.RequestOp;
import io.tenon.wire.etcdserverpb.TxnRequest;
import java.util.List;
import java.util.Random;

/**
 * Calls that change users, roles and permissions, and calls that need them, from one seed: valid ones, and others with names that are no text,
 * malformed hashes, empty ranges and unknown types. There are few names and keys, so that calls affect each other.
 */
final class RandomAuthCalls {
    private static final List<ByteString> USERS = names("root", "root", "bob", "bob", "eve", "x", "", "\u00ff");
    private static final List<ByteString> ROLES = names("root", "r1", "r1", "r2", "r3", "", "\u00fe\u0080");
    private static final List<ByteString> KEYS = names("a", "a", "b", "c", "d", "da", "e", "f", "\0");
    private static final List<ByteString> ENDS = names("", "", "b", "c", "d", "db", "e", "f", "g", "z", "\0", "\0\0", "a\0");
    private static final List<ByteString> HASHES = names("", "YWJj", "YW\nJj", "YWJjZA==", "YWJjZA", "!", "\u00ff\u00ff\u00ff\u00ff");
    private static final List<String> CALLERS = List.of("root", "root", "root", "root", "bob", "bob", "bob", "eve", "x", "ghost", "");
    private static final int LEASES = 4;
    private static final long LEASE_SECONDS = 100_000;

    private final Random random;

    /** A call by a user, or without one. */
    record Request(String method, Message request, String user) {

        @Override
        public String toString() {
            return method + " by '" + user + "': " + request.toString().replace('\n', ' ');
        }
    }

    RandomAuthCalls(long seed) {
        random = new Random(seed);
    }

    private static List<ByteString> names(String... names) {
        return java.util.stream.Stream.of(names).map(name -> ByteString.copyFrom(name, java.nio.charset.StandardCharsets.ISO_8859_1)).toList();
    }

    private <T> T any(List<T> some) {
        return some.get(random.nextInt(some.size()));
    }

    private boolean once(int in) {
        return random.nextInt(in) == 0;
    }

    Request next() {
        String user = any(CALLERS);
        return switch (random.nextInt(10)) {
            case 0, 1 -> ofUsers(user);
            case 2, 3, 4 -> ofRoles(user);
            case 5 -> asking(user);
            case 6 -> ofLeases(user);
            default -> ofKeys(user);
        };
    }

    private Request ofUsers(String user) {
        return switch (random.nextInt(16)) {
            case 0, 1, 2 -> new Request("Auth/UserAdd", AuthUserAddRequest.newBuilder().setNameBytes(any(USERS)).setHashedPasswordBytes(any(HASHES))
                    .setPassword(once(2) ? "p" : "").setOptions(UserAddOptions.newBuilder().setNoPassword(once(3))).build(), user);
            case 3 -> new Request("Auth/UserAdd", AuthUserAddRequest.newBuilder().setNameBytes(any(USERS)).build(), user);
            case 4 -> new Request("Auth/UserDelete", AuthUserDeleteRequest.newBuilder().setNameBytes(any(USERS)).build(), user);
            case 5, 6, 7 -> new Request("Auth/UserChangePassword", AuthUserChangePasswordRequest.newBuilder().setNameBytes(any(USERS))
                    .setHashedPasswordBytes(any(HASHES)).setPassword(once(4) ? "p" : "").build(), user);
            case 8, 9, 10, 11 -> new Request("Auth/UserGrantRole", AuthUserGrantRoleRequest.newBuilder().setUserBytes(any(USERS)).setRoleBytes(any(ROLES))
                    .build(), user);
            case 12 -> new Request("Auth/UserRevokeRole", AuthUserRevokeRoleRequest.newBuilder().setNameBytes(any(USERS)).setRoleBytes(any(ROLES)).build(),
                    user);
            case 13 -> new Request("Auth/AuthDisable", AuthDisableRequest.getDefaultInstance(), once(2) ? user : "ghost");
            default -> new Request("Auth/AuthEnable", AuthEnableRequest.getDefaultInstance(), user);
        };
    }

    private Request ofRoles(String user) {
        return switch (random.nextInt(16)) {
            case 0, 1 -> new Request("Auth/RoleAdd", AuthRoleAddRequest.newBuilder().setNameBytes(any(ROLES)).build(), user);
            case 2 -> new Request("Auth/RoleDelete", AuthRoleDeleteRequest.newBuilder().setRoleBytes(any(ROLES)).build(), once(3) ? user : "ghost");
            case 3, 4 -> new Request("Auth/RoleRevokePermission", AuthRoleRevokePermissionRequest.newBuilder().setRoleBytes(any(ROLES)).setKey(any(KEYS))
                    .setRangeEnd(any(ENDS)).build(), user);
            case 5 -> new Request("Auth/RoleGrantPermission", AuthRoleGrantPermissionRequest.newBuilder().setNameBytes(any(ROLES)).build(), user);
            default -> new Request("Auth/RoleGrantPermission", AuthRoleGrantPermissionRequest.newBuilder().setNameBytes(any(ROLES)).setPerm(
                    Permission.newBuilder().setPermTypeValue(random.nextInt(once(9) ? 9 : 3)).setKey(once(20) ? ByteString.EMPTY : any(KEYS))
                            .setRangeEnd(any(ENDS))).build(), user);
        };
    }

    private Request asking(String user) {
        return switch (random.nextInt(5)) {
            case 0 -> new Request("Auth/AuthStatus", AuthStatusRequest.getDefaultInstance(), user);
            case 1 -> new Request("Auth/UserList", AuthUserListRequest.getDefaultInstance(), user);
            case 2 -> new Request("Auth/UserGet", AuthUserGetRequest.newBuilder().setNameBytes(any(USERS)).build(), user);
            case 3 -> new Request("Auth/RoleList", AuthRoleListRequest.getDefaultInstance(), user);
            default -> new Request("Auth/RoleGet", AuthRoleGetRequest.newBuilder().setRoleBytes(any(ROLES)).build(), user);
        };
    }

    /** etcd checks the user of a lease grant only since 3.5.28, so there always is one. */
    private Request ofLeases(String user) {
        long lease = 1L + random.nextInt(LEASES);
        return once(2) ? new Request("Lease/LeaseRevoke", LeaseRevokeRequest.newBuilder().setID(lease).build(), user)
                : new Request("Lease/LeaseGrant", LeaseGrantRequest.newBuilder().setID(lease).setTTL(LEASE_SECONDS).build(), "root");
    }

    private Request ofKeys(String user) {
        return switch (random.nextInt(10)) {
            case 0, 1, 2 -> new Request("KV/Range", range(), user);
            case 3, 4 -> new Request("KV/Put", put().setPrevKv(once(3)).setLease(once(2) ? random.nextInt(LEASES + 2) : 0).build(), user);
            case 5, 6 -> new Request("KV/DeleteRange", delete(), user);
            default -> new Request("KV/Txn", transaction(), user);
        };
    }

    private RangeRequest range() {
        return RangeRequest.newBuilder().setKey(any(KEYS)).setRangeEnd(any(ENDS)).setSerializable(once(2)).build();
    }

    private PutRequest.Builder put() {
        return PutRequest.newBuilder().setKey(any(KEYS)).setValue(any(KEYS));
    }

    private DeleteRangeRequest delete() {
        return DeleteRangeRequest.newBuilder().setKey(any(KEYS)).setRangeEnd(any(ENDS)).setPrevKv(once(3)).build();
    }

    /** Without previous values and leases in puts, which etcd checks only from 3.5.30 on, and without nested transactions, checked only from 3.5.28 on. */
    private TxnRequest transaction() {
        TxnRequest.Builder transaction = TxnRequest.newBuilder();
        if (once(2)) {
            transaction.addCompare(Compare.newBuilder().setKey(any(KEYS)).setRangeEnd(any(ENDS)).setTarget(Compare.CompareTarget.VERSION)
                    .setResult(Compare.CompareResult.GREATER));
        }
        if (!once(4)) {
            transaction.addSuccess(operation());
        }
        if (once(2)) {
            transaction.addFailure(operation());
        }
        return transaction.build();
    }

    private RequestOp operation() {
        return switch (random.nextInt(3)) {
            case 0 -> RequestOp.newBuilder().setRequestRange(range()).build();
            case 1 -> RequestOp.newBuilder().setRequestPut(put()).build();
            default -> RequestOp.newBuilder().setRequestDeleteRange(delete()).build();
        };
    }
}
