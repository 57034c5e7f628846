package io.tenon.auth;

import io.tenon.api.Refusal;
import io.tenon.api.Refusals;
import io.tenon.api.RefusedException;
import io.tenon.auth.PermissionTree.Order;
import io.tenon.spi.state.ApplyContext;
import io.tenon.spi.state.MembershipPort.PeerRule;
import io.tenon.spi.state.Ports;
import io.tenon.wire.etcdserverpb.InternalRaftRequest;
import io.tenon.wire.etcdserverpb.RequestHeader;
import io.tenon.wire.etcdserverpb.RequestOp;
import io.tenon.wire.etcdserverpb.TxnRequest;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Checks the permissions of a transaction that writes. The versions of etcd differ in two ways: up to 3.6 only the member whose client waits checks the
 * outermost ranges, and 3.7 judges some ranges without keys in another way ({@link PermissionTree}). A transaction is logged only if all versions permit it.
 * One that a member of etcd has logged is applied as the other members apply it (ADR 21). Used on the apply loop.
 */
record TxnPermissions(AuthData authData, Ports ports) {
    static final Refusal DIFFERS_BY_VERSION = Refusal.of(Refusals.PERMISSION_DENIED.code(), Refusals.PERMISSION_DENIED.text()
            + ": the versions of etcd disagree about a range whose end is not after its key; leave that range out of the transaction");

    /** The check on the member whose client waits. A later change of permissions refuses the transaction on all members, whatever their version. */
    void checkAwaited(InternalRaftRequest request, Order own) {
        RequestHeader who = request.getHeader();
        checks(own).check(who, request.getTxn());
        if (!hasEmptyRange(request.getTxn()) && who.getAuthRevision() == authData.revision()) {
            return;
        }
        if (Stream.of(Order.values()).anyMatch(order -> refusal(who, request.getTxn(), order).isPresent())) {
            throw DIFFERS_BY_VERSION.asException();
        }
    }

    /** The check of a transaction for which no client of this member waits. */
    void checkLogged(ApplyContext context, InternalRaftRequest request) {
        RequestHeader who = request.getHeader();
        TxnRequest txn = request.getTxn();
        Order order = Order.BY_BEGIN;
        if (hasEmptyRange(txn) && Stream.of(txn, withoutRanges(txn)).anyMatch(form -> dependsOnOrder(who, form))
                && ports.membership().peersFollow(PeerRule.ORDERS_PERMISSIONS_BY_END, context, request)) {
            order = Order.BY_BEGIN_AND_END;
        }
        Optional<Refusal> refusal = refusal(who, txn, order);
        if (refusal.isPresent() && (!writes(txn) || refusal(who, withoutRanges(txn), order).isPresent()
                || ports.membership().peersFollow(PeerRule.CHECKS_PERMISSIONS_OF_RANGES, context, request))) {
            throw refusal.get().asException();
        }
    }

    private boolean dependsOnOrder(RequestHeader who, TxnRequest txn) {
        return refusal(who, txn, Order.BY_BEGIN).isPresent() != refusal(who, txn, Order.BY_BEGIN_AND_END).isPresent();
    }

    private Optional<Refusal> refusal(RequestHeader who, TxnRequest txn, Order order) {
        try {
            checks(order).check(who, txn);
            return Optional.empty();
        } catch (RefusedException denied) {
            return Optional.of(denied.refusal());
        }
    }

    PermissionChecks checks(Order order) {
        return new PermissionChecks(authData, Optional.of(ports), order);
    }

    private static TxnRequest withoutRanges(TxnRequest txn) {
        return txn.toBuilder().clearSuccess().addAllSuccess(txn.getSuccessList().stream().filter(operation -> !operation.hasRequestRange()).toList())
                .clearFailure().addAllFailure(txn.getFailureList().stream().filter(operation -> !operation.hasRequestRange()).toList()).build();
    }

    private static Stream<RequestOp> operations(TxnRequest txn) {
        return Stream.concat(txn.getSuccessList().stream(), txn.getFailureList().stream());
    }

    private static boolean writes(TxnRequest txn) {
        return operations(txn).anyMatch(operation -> operation.hasRequestPut() || operation.hasRequestDeleteRange()
                || operation.hasRequestTxn() && writes(operation.getRequestTxn()));
    }

    private static boolean hasEmptyRange(TxnRequest txn) {
        return txn.getCompareList().stream().anyMatch(compare -> KeyIntervals.isEmpty(compare.getKey(), compare.getRangeEnd()))
                || operations(txn).anyMatch(operation -> switch (operation.getRequestCase()) {
                    case REQUEST_RANGE -> KeyIntervals.isEmpty(operation.getRequestRange().getKey(), operation.getRequestRange().getRangeEnd());
                    case REQUEST_DELETE_RANGE ->
                            KeyIntervals.isEmpty(operation.getRequestDeleteRange().getKey(), operation.getRequestDeleteRange().getRangeEnd());
                    case REQUEST_TXN -> hasEmptyRange(operation.getRequestTxn());
                    case REQUEST_PUT, REQUEST_NOT_SET -> false;
                });
    }
}
