package io.tenon.mvcc;

import com.google.protobuf.ByteString;
import io.tenon.api.Refusal;
import io.tenon.api.Refusals;
import io.tenon.api.StatusCode;
import io.tenon.api.config.Compat;
import io.tenon.mvcc.read.Ranges;
import io.tenon.wire.etcdserverpb.Compare;
import io.tenon.wire.etcdserverpb.DeleteRangeRequest;
import io.tenon.wire.etcdserverpb.PutRequest;
import io.tenon.wire.etcdserverpb.RangeRequest;
import io.tenon.wire.etcdserverpb.RequestOp;
import io.tenon.wire.etcdserverpb.TxnRequest;
import java.util.List;
import java.util.function.IntSupplier;
import java.util.function.Predicate;

/**
 * The checks that etcd makes on a request before it looks at any state. Every method throws {@link io.tenon.api.RefusedException} or returns. Thread-safe.
 */
final class RequestChecks {
    private final Compat compat;
    private final IntSupplier mostOperations;

    RequestChecks(Compat compat, IntSupplier mostOperations) {
        this.compat = compat;
        this.mostOperations = mostOperations;
    }

    void check(RangeRequest request) {
        checkKey(request.getKey());
        boolean badOrder = request.getSortOrder() == RangeRequest.SortOrder.UNRECOGNIZED;
        boolean badTarget = request.getSortTarget() == RangeRequest.SortTarget.UNRECOGNIZED;
        // etcd 3.5 ignores an unknown order and crashes on an unknown target; the latter is refused here in every version.
        if (badTarget || badOrder && compat.atLeast(Compat.V3_6)) {
            throw Refusals.INVALID_SORT_OPTION.asException();
        }
    }

    /** Refuses, in etcd's words, what it does not support for a range in pages. */
    void checkPages(RangeRequest request) {
        check(request);
        boolean byKey = request.getSortTarget() == RangeRequest.SortTarget.KEY && request.getSortOrder() == RangeRequest.SortOrder.ASCEND;
        if (!byKey && request.getSortOrder() != RangeRequest.SortOrder.NONE) {
            throw Refusal.of(StatusCode.UNIMPLEMENTED, "RangeStream does not support custom sort orders").asException();
        }
        if (Ranges.filters(request)) {
            throw Refusal.of(StatusCode.UNIMPLEMENTED, "RangeStream does not support revision filters").asException();
        }
    }

    void check(PutRequest request) {
        checkKey(request.getKey());
        if (request.getIgnoreValue() && !request.getValue().isEmpty()) {
            throw Refusals.VALUE_PROVIDED.asException();
        }
        if (request.getIgnoreLease() && request.getLease() != 0) {
            throw Refusals.LEASE_PROVIDED.asException();
        }
    }

    void check(DeleteRangeRequest request) {
        checkKey(request.getKey());
    }

    void check(TxnRequest request) {
        check(request, mostOperations.getAsInt());
        DuplicateKeyCheck.check(request.getSuccessList());
        DuplicateKeyCheck.check(request.getFailureList());
        // Such a transaction is logged, and the ports of etcd refuse it from 3.6 on.
        if (!compat.atLeast(Compat.V3_6) && hasRange(request, range -> range.getSortOrder() == RangeRequest.SortOrder.UNRECOGNIZED) && !isReadOnly(request)) {
            throw Refusals.INVALID_SORT_OPTION.asException();
        }
    }

    /** A transaction inside of another one may have as many operations as the outer one leaves unused. */
    private void check(TxnRequest request, int budget) {
        int operations = Math.max(request.getCompareCount(), Math.max(request.getSuccessCount(), request.getFailureCount()));
        if (operations > budget) {
            throw Refusals.TOO_MANY_OPS.asException();
        }
        for (Compare compare : request.getCompareList()) {
            checkKey(compare.getKey());
        }
        checkOperations(request.getSuccessList(), budget - operations);
        checkOperations(request.getFailureList(), budget - operations);
    }

    private void checkOperations(List<RequestOp> operations, int budget) {
        for (RequestOp operation : operations) {
            switch (operation.getRequestCase()) {
                case REQUEST_RANGE -> check(operation.getRequestRange());
                case REQUEST_PUT -> check(operation.getRequestPut());
                case REQUEST_DELETE_RANGE -> check(operation.getRequestDeleteRange());
                case REQUEST_TXN -> check(operation.getRequestTxn(), budget);
                case REQUEST_NOT_SET -> throw Refusals.KEY_NOT_FOUND.asException();
            }
        }
    }

    private static void checkKey(ByteString key) {
        if (key.isEmpty()) {
            throw Refusals.EMPTY_KEY.asException();
        }
    }

    /** Only ranges, in both branches, and nothing nested: such a transaction is a read. */
    static boolean isReadOnly(TxnRequest request) {
        return hasOnlyRanges(request.getSuccessList()) && hasOnlyRanges(request.getFailureList());
    }

    private static boolean hasOnlyRanges(List<RequestOp> operations) {
        for (RequestOp operation : operations) {
            if (!operation.hasRequestRange()) {
                return false;
            }
        }
        return true;
    }

    /** Some of its ranges name the revision to read at. */
    static boolean readsAtRevision(TxnRequest request) {
        return hasRange(request, range -> range.getRevision() != 0);
    }

    /** Looks into both branches, at any depth. */
    private static boolean hasRange(TxnRequest request, Predicate<RangeRequest> test) {
        return hasRange(request.getSuccessList(), test) || hasRange(request.getFailureList(), test);
    }

    private static boolean hasRange(List<RequestOp> operations, Predicate<RangeRequest> test) {
        for (RequestOp operation : operations) {
            if (operation.hasRequestRange() ? test.test(operation.getRequestRange()) : operation.hasRequestTxn() && hasRange(operation.getRequestTxn(), test)) {
                return true;
            }
        }
        return false;
    }

    /** For a read-only transaction: it has ranges, and all are serializable. Without a range, the client has not allowed old data (ADR 57). */
    static boolean isSerializable(TxnRequest request) {
        return request.getSuccessCount() + request.getFailureCount() > 0
                && request.getSuccessList().stream().allMatch(operation -> operation.getRequestRange().getSerializable())
                && request.getFailureList().stream().allMatch(operation -> operation.getRequestRange().getSerializable());
    }
}
