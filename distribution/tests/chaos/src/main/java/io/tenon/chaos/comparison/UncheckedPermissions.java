package io.tenon.chaos.comparison;

import com.google.protobuf.Message;
import io.tenon.wire.etcdserverpb.RequestOp;
import io.tenon.wire.etcdserverpb.TxnRequest;
import io.tenon.wire.v3electionpb.CampaignRequest;
import io.tenon.wire.v3electionpb.ProclaimRequest;
import io.tenon.wire.v3lockpb.LockRequest;
import java.util.List;
import java.util.stream.Stream;

/** Keeps {@link KnownDifference#UNCHECKED_PARTS_OF_TRANSACTION} out of the requests of users, if the cluster has a member of etcd with that fault. */
final class UncheckedPermissions {
    /** No script grants this lease, so it has no keys. */
    private static final long UNUSED_LEASE = 777;

    private UncheckedPermissions() {
    }

    static RequestTemplate<MethodCall> avoid(RequestUser requestUser, RequestTemplate<MethodCall> template) {
        return clusterValues -> {
            MethodCall call = template.in(clusterValues);
            return clusterValues.checksWholeTransactions() ? call : new MethodCall(call.method(), checkedByAll(requestUser, call.message()));
        };
    }

    /** Locks and elections put a key with a lease in a transaction. Root is refused only for its token, which any checked part shows. */
    private static Message checkedByAll(RequestUser requestUser, Message request) {
        boolean isRoot = requestUser.user().equals(RequestUser.ROOT.user());
        return switch (request) {
            case TxnRequest transaction when !isRoot || !hasCheckedPart(transaction) -> transaction.toBuilder()
                    .clearSuccess().addAllSuccess(checkedByAll(transaction.getSuccessList()))
                    .clearFailure().addAllFailure(checkedByAll(transaction.getFailureList())).build();
            case LockRequest lock when !isRoot -> lock.toBuilder().setLease(UNUSED_LEASE).build();
            case CampaignRequest campaign when !isRoot -> campaign.toBuilder().setLease(UNUSED_LEASE).build();
            case ProclaimRequest proclaim when !isRoot -> proclaim.toBuilder().setLeader(proclaim.getLeader().toBuilder().setLease(UNUSED_LEASE)).build();
            default -> request;
        };
    }

    private static boolean hasCheckedPart(TxnRequest transaction) {
        return transaction.getCompareCount() > 0 || Stream.concat(transaction.getSuccessList().stream(), transaction.getFailureList().stream())
                .anyMatch(operation -> operation.hasRequestPut() || operation.hasRequestRange() || operation.hasRequestDeleteRange());
    }

    private static List<RequestOp> checkedByAll(List<RequestOp> branch) {
        return branch.stream().filter(operation -> !operation.hasRequestTxn()).map(operation -> !operation.hasRequestPut() ? operation
                : RequestOp.newBuilder().setRequestPut(operation.getRequestPut().toBuilder().clearPrevKv().clearLease()).build()).toList();
    }
}
