package io.tenon.chaos.comparison;

import com.google.protobuf.Message;
import io.tenon.wire.etcdserverpb.RequestOp;
import io.tenon.wire.etcdserverpb.TxnRequest;
import io.tenon.wire.v3electionpb.CampaignRequest;
import io.tenon.wire.v3electionpb.ProclaimRequest;
import io.tenon.wire.v3lockpb.LockRequest;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Keeps {@link KnownDifference#DENIED_RANGE_BESIDE_WRITES} out of the requests of users, and {@link KnownDifference#UNCHECKED_PARTS_OF_TRANSACTION} if the
 * cluster has a member of etcd with that fault.
 */
final class UncheckedPermissions {
    /** No script grants this lease, so it has no keys. */
    private static final long UNUSED_LEASE = 777;

    private UncheckedPermissions() {
    }

    static RequestTemplate<MethodCall> avoid(RequestUser requestUser, RequestTemplate<MethodCall> template) {
        return clusterValues -> {
            MethodCall call = template.in(clusterValues);
            Message request = clusterValues.checksWholeTransactions() ? call.message() : checkedByAll(requestUser, call.message());
            return new MethodCall(call.method(),
                    request instanceof TxnRequest transaction && !isRoot(requestUser) ? withoutSkippedRanges(transaction) : request);
        };
    }

    private static boolean isRoot(RequestUser requestUser) {
        return requestUser.user().equals(RequestUser.ROOT.user());
    }

    /** A transaction that has only ranges is not logged, so no member skips them. */
    private static TxnRequest withoutSkippedRanges(TxnRequest transaction) {
        UnaryOperator<List<RequestOp>> others = branch -> branch.stream().filter(operation -> !operation.hasRequestRange()).toList();
        return operations(transaction).allMatch(RequestOp::hasRequestRange) ? transaction : replaceBranches(transaction, others);
    }

    private static TxnRequest replaceBranches(TxnRequest transaction, UnaryOperator<List<RequestOp>> replacement) {
        return transaction.toBuilder().clearSuccess().addAllSuccess(replacement.apply(transaction.getSuccessList()))
                .clearFailure().addAllFailure(replacement.apply(transaction.getFailureList())).build();
    }

    private static Stream<RequestOp> operations(TxnRequest transaction) {
        return Stream.concat(transaction.getSuccessList().stream(), transaction.getFailureList().stream());
    }

    /** Locks and elections put a key with a lease in a transaction. Root is refused only for its token, which any checked part shows. */
    private static Message checkedByAll(RequestUser requestUser, Message request) {
        boolean isRoot = isRoot(requestUser);
        return switch (request) {
            case TxnRequest transaction when !isRoot || !hasCheckedPart(transaction) -> replaceBranches(transaction, UncheckedPermissions::checkedOperations);
            case LockRequest lock when !isRoot -> lock.toBuilder().setLease(UNUSED_LEASE).build();
            case CampaignRequest campaign when !isRoot -> campaign.toBuilder().setLease(UNUSED_LEASE).build();
            case ProclaimRequest proclaim when !isRoot -> proclaim.toBuilder().setLeader(proclaim.getLeader().toBuilder().setLease(UNUSED_LEASE)).build();
            default -> request;
        };
    }

    private static boolean hasCheckedPart(TxnRequest transaction) {
        return transaction.getCompareCount() > 0
                || operations(transaction).anyMatch(operation -> operation.hasRequestPut() || operation.hasRequestDeleteRange());
    }

    private static List<RequestOp> checkedOperations(List<RequestOp> branch) {
        return branch.stream().filter(operation -> !operation.hasRequestTxn()).map(operation -> !operation.hasRequestPut() ? operation
                : RequestOp.newBuilder().setRequestPut(operation.getRequestPut().toBuilder().clearPrevKv().clearLease()).build()).toList();
    }
}
