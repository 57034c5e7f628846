package io.tenon.auth;

import com.google.protobuf.ByteString;
import io.tenon.api.Refusals;
import io.tenon.api.auth.Demand.Use;
import io.tenon.auth.AuthData.RangePermissions;
import io.tenon.spi.state.Ports;
import io.tenon.spi.state.RequestKind;
import io.tenon.wire.authpb.User;
import io.tenon.wire.etcdserverpb.Compare;
import io.tenon.wire.etcdserverpb.DeleteRangeRequest;
import io.tenon.wire.etcdserverpb.InternalRaftRequest;
import io.tenon.wire.etcdserverpb.PutRequest;
import io.tenon.wire.etcdserverpb.RangeRequest;
import io.tenon.wire.etcdserverpb.RequestHeader;
import io.tenon.wire.etcdserverpb.RequestOp;
import io.tenon.wire.etcdserverpb.TxnRequest;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Checks a user's permissions. Entries are checked exactly as etcd checks them when it applies them: an entry that etcd accepts has to be accepted
 * here, too. A check throws {@link io.tenon.api.RefusedException} if the user has no permission. Used only while auth is on.
 *
 * <p>There are two kinds of checks. The check of a range of keys refuses a header with an older revision than the store's. The
 * check for an administrator uses only the store, so it accepts a header of any revision: the leader's entry for an expired lease is applied
 * although users change at the same time.
 *
 * @param ports empty outside of the apply loop, where a lease counts as one without keys
 */
record PermissionChecks(AuthData authData, Optional<Ports> ports, PermissionTree.Order order) {

    /** Whether an entry may be applied for the user that its header names. */
    void check(RequestKind kind, InternalRaftRequest request) {
        RequestHeader who = request.getHeader();
        switch (kind) {
            case RANGE -> check(who, request.getRange());
            case PUT -> check(who, request.getPut(), new HashSet<>());
            case DELETE_RANGE -> check(who, request.getDeleteRange());
            case TXN -> check(who, request.getTxn());
            case LEASE_REVOKE -> checkKeysOf(who, request.getLeaseRevoke().getID(), Use.WRITE);
            case AUTH -> checkAuth(who, request);
            case COMPACTION, LEASE_GRANT, LEASE_CHECKPOINT, ALARM, CLUSTER_VERSION_SET, CLUSTER_MEMBER_ATTR_SET, DOWNGRADE_INFO_SET, V2 -> {
                // The proposing member has checked it.
            }
        }
    }

    private void check(RequestHeader who, RangeRequest range) {
        checkRange(who, range.getKey(), range.getRangeEnd(), Use.READ);
    }

    /** @param checkedLeases of the same request */
    private void check(RequestHeader who, PutRequest put, Set<Long> checkedLeases) {
        checkRange(who, put.getKey(), ByteString.EMPTY, Use.WRITE);
        if (put.getLease() != 0 && checkedLeases.add(put.getLease())) {
            checkKeysOf(who, put.getLease(), Use.WRITE);
        }
        if (put.getPrevKv()) {
            checkRange(who, put.getKey(), ByteString.EMPTY, Use.READ);
        }
    }

    private void check(RequestHeader who, DeleteRangeRequest delete) {
        checkRange(who, delete.getKey(), delete.getRangeEnd(), Use.WRITE);
        if (delete.getPrevKv()) {
            checkRange(who, delete.getKey(), delete.getRangeEnd(), Use.READ);
        }
    }

    void check(RequestHeader who, TxnRequest txn) {
        check(who, txn, new HashSet<>());
    }

    private void check(RequestHeader who, TxnRequest txn, Set<Long> checkedLeases) {
        for (Compare compare : txn.getCompareList()) {
            checkRange(who, compare.getKey(), compare.getRangeEnd(), Use.READ);
        }
        check(who, txn.getSuccessList(), checkedLeases);
        check(who, txn.getFailureList(), checkedLeases);
    }

    private void check(RequestHeader who, List<RequestOp> operations, Set<Long> checkedLeases) {
        for (RequestOp operation : operations) {
            switch (operation.getRequestCase()) {
                case REQUEST_RANGE -> check(who, operation.getRequestRange());
                case REQUEST_PUT -> check(who, operation.getRequestPut(), checkedLeases);
                case REQUEST_DELETE_RANGE -> check(who, operation.getRequestDeleteRange());
                case REQUEST_TXN -> check(who, operation.getRequestTxn(), checkedLeases);
                case REQUEST_NOT_SET -> {
                    // Refused elsewhere, as an invalid request.
                }
            }
        }
    }

    /** Revoking a lease deletes its keys, and renewing it keeps them, so the caller needs permissions for the keys. An administrator may do both. */
    void checkKeysOf(RequestHeader who, long lease, Use use) {
        Optional<ByteString> prefix = isAdmin(who) ? Optional.empty() : ports.flatMap(machines -> machines.leases().prefixOf(lease));
        // Each put with a lease comes here. If one permission covers the prefix, the cost does not grow with the keys of the lease.
        if (prefix.isEmpty() || intervals(user(who), use).coversPrefix(prefix.get())) {
            return;
        }
        for (ByteString key : ports.orElseThrow().leases().keysOf(lease)) {
            checkRange(who, key, ByteString.EMPTY, use);
        }
    }

    private void checkAuth(RequestHeader who, InternalRaftRequest request) {
        boolean free = request.hasAuthenticate()
                || request.hasAuthUserGet() && request.getAuthUserGet().getNameBytes().equals(who.getUsernameBytes())
                || request.hasAuthRoleGet() && holds(who.getUsernameBytes(), request.getAuthRoleGet().getRoleBytes());
        if (!free) {
            checkAdmin(who);
        }
    }

    private boolean holds(ByteString user, ByteString role) {
        return authData.user(user).map(one -> one.getRolesList().contains(role)).orElse(false);
    }

    boolean isAdmin(RequestHeader who) {
        return holds(who.getUsernameBytes(), AuthState.ROOT);
    }

    void checkAdmin(RequestHeader who) {
        checkUser(who);
        if (authData.user(who.getUsernameBytes()).isEmpty()) {
            throw Refusals.USER_NAME_NOT_FOUND.asException();
        }
        if (!isAdmin(who)) {
            throw Refusals.PERMISSION_DENIED.asException();
        }
    }

    private static void checkUser(RequestHeader who) {
        if (who.getUsernameBytes().isEmpty()) {
            throw Refusals.USER_NAME_IS_EMPTY.asException();
        }
    }

    /** Key and end are as in requests. */
    void checkRange(RequestHeader who, ByteString key, ByteString rangeEnd, Use use) {
        User user = user(who);
        if (!user.getRolesList().contains(AuthState.ROOT) && !intervals(user, use).covers(key, rangeEnd, order)) {
            throw Refusals.PERMISSION_DENIED.asException();
        }
    }

    private KeyIntervals intervals(User user, Use use) {
        RangePermissions rangePermissions = authData.access(user);
        return switch (use) {
            case READ -> rangePermissions.read();
            case WRITE -> rangePermissions.write();
        };
    }

    /** Refuses a header whose user was checked against older permissions. */
    private User user(RequestHeader who) {
        // As in etcd, a header without a revision counts as one without a user.
        if (who.getAuthRevision() == 0) {
            throw Refusals.USER_NAME_IS_EMPTY.asException();
        }
        if (Long.compareUnsigned(who.getAuthRevision(), authData.revision()) < 0) {
            throw Refusals.REVISION_OF_AUTH_STORE_IS_OLD.asException();
        }
        return authData.user(who.getUsernameBytes()).orElseThrow(Refusals.PERMISSION_DENIED::asException);
    }
}
