package io.tenon.chaos.comparison;

import com.google.protobuf.ByteString;
import io.tenon.wire.etcdserverpb.CompactionRequest;
import io.tenon.wire.etcdserverpb.Compare;
import io.tenon.wire.etcdserverpb.DeleteRangeRequest;
import io.tenon.wire.etcdserverpb.PutRequest;
import io.tenon.wire.etcdserverpb.RangeRequest;
import io.tenon.wire.etcdserverpb.RequestOp;
import io.tenon.wire.etcdserverpb.TxnRequest;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** Requests of the service KV. */
final class KeyRequests {
    private static final int SORT_TARGETS = 5;
    private static final ByteString FROM_KEY = RequestValues.bytes(0);

    private final RequestValues random;
    private final int deepest;

    /** @param deepest how many transactions are inside of one another, beside the outermost */
    KeyRequests(RequestValues random, int deepest) {
        this.random = random;
        this.deepest = deepest;
    }

    RequestTemplate<MethodCall> any() {
        int roll = random.below(100);
        if (roll < 35) {
            PutRequest put = put();
            return clusterValues -> new MethodCall("KV/Put", put);
        } else if (roll < 50) {
            RequestTemplate<RangeRequest> range = range(RelativeRevision.any(random));
            return clusterValues -> new MethodCall("KV/Range", range.in(clusterValues));
        } else if (roll < 62) {
            DeleteRangeRequest delete = delete();
            return clusterValues -> new MethodCall("KV/DeleteRange", delete);
        }
        return transaction();
    }

    private RequestTemplate<MethodCall> transaction() {
        RequestTemplate<TxnRequest> transaction = transaction(0, RelativeRevision::readable);
        return clusterValues -> new MethodCall("KV/Txn", transaction.in(clusterValues));
    }

    /** A transaction that may write, and reads at revisions that may not exist. */
    RequestTemplate<MethodCall> transactionAtAnyMoment() {
        RequestTemplate<TxnRequest> transaction = transaction(0, RelativeRevision::any);
        return clusterValues -> new MethodCall("KV/Txn", transaction.in(clusterValues));
    }

    RequestTemplate<MethodCall> compact() {
        RelativeRevision until = RelativeRevision.any(random);
        boolean physical = random.percent(30);
        return clusterValues -> new MethodCall("KV/Compact", CompactionRequest.newBuilder().setRevision(until.in(clusterValues)).setPhysical(physical).build());
    }

    PutRequest put() {
        PutRequest.Builder put = PutRequest.newBuilder().setKey(random.key()).setPrevKv(random.percent(30));
        if (random.percent(12)) {
            put.setIgnoreValue(true);
        }
        if (random.percent(12)) {
            put.setIgnoreLease(true);
        }
        if (!put.getIgnoreValue() || random.percent(5)) {
            put.setValue(random.content());
        }
        if (random.percent(35) && (!put.getIgnoreLease() || random.percent(5))) {
            put.setLease(random.lease());
        }
        return put.build();
    }

    private DeleteRangeRequest delete() {
        return DeleteRangeRequest.newBuilder().setKey(random.key()).setRangeEnd(random.end()).setPrevKv(random.percent(30)).build();
    }

    /** {@link KnownDifference#PUT_BESIDE_DELETION_FROM_KEY}. */
    private DeleteRangeRequest deleteBesidePuts() {
        DeleteRangeRequest delete = delete();
        return delete.getRangeEnd().equals(FROM_KEY) ? delete.toBuilder().setRangeEnd(RequestValues.text("c")).build() : delete;
    }

    private RequestTemplate<RangeRequest> range(RelativeRevision at) {
        RangeRequest.Builder range = RangeRequest.newBuilder().setKey(random.key()).setRangeEnd(random.end()).setLimit(random.count())
                .setSortOrderValue(random.choice(3)).setSortTargetValue(random.below(SORT_TARGETS)).setSerializable(random.percent(30))
                .setKeysOnly(random.percent(15)).setCountOnly(random.percent(10));
        if (random.percent(10)) {
            range.setMinModRevision(random.count()).setMaxModRevision(random.count()).setMinCreateRevision(random.count())
                    .setMaxCreateRevision(random.count());
        }
        RangeRequest otherwise = withSortOrder(range.build());
        return clusterValues -> otherwise.toBuilder().setRevision(at.in(clusterValues)).build();
    }

    /** {@link KnownDifference#LIMIT_WITHOUT_SORT_ORDER}. */
    private static RangeRequest withSortOrder(RangeRequest range) {
        boolean differs = range.getLimit() > 0 && range.getSortTarget() != RangeRequest.SortTarget.KEY && range.getSortOrder() == RangeRequest.SortOrder.NONE;
        return differs ? range.toBuilder().setSortOrder(RangeRequest.SortOrder.ASCEND).build() : range;
    }

    private RequestTemplate<TxnRequest> transaction(int depth, Function<RequestValues, RelativeRevision> moments) {
        List<Compare> compares = several(2, this::compare);
        List<RequestTemplate<RequestOp>> success = several(3, () -> operation(depth, moments));
        List<RequestTemplate<RequestOp>> failure = several(3, () -> operation(depth, moments));
        return clusterValues -> TxnRequest.newBuilder().addAllCompare(compares).addAllSuccess(branch(success, clusterValues))
                .addAllFailure(branch(failure, clusterValues)).build();
    }

    /** The operations of a branch, without the deletions of {@link KnownDifference#DELETION_AFTER_NESTED_PUT}. */
    private static List<RequestOp> branch(List<RequestTemplate<RequestOp>> templates, ClusterValues clusterValues) {
        List<RequestOp> operations = new ArrayList<>();
        for (RequestTemplate<RequestOp> template : templates) {
            List<ByteString> earlierPuts = operations.stream().filter(RequestOp::hasRequestTxn).flatMap(KeyRequests::putKeys).toList();
            operations.add(withoutNestedDeletions(template.in(clusterValues), earlierPuts));
        }
        return operations;
    }

    private static Stream<ByteString> putKeys(RequestOp operation) {
        TxnRequest nested = operation.getRequestTxn();
        return operation.hasRequestPut() ? Stream.of(operation.getRequestPut().getKey())
                : Stream.concat(nested.getSuccessList().stream(), nested.getFailureList().stream()).flatMap(KeyRequests::putKeys);
    }

    private static RequestOp withoutNestedDeletions(RequestOp operation, List<ByteString> keys) {
        if (!operation.hasRequestTxn()) {
            return operation;
        }
        UnaryOperator<List<RequestOp>> kept = branch -> branch.stream().filter(inner -> keys.stream().noneMatch(key -> deletes(inner, key)))
                .map(inner -> withoutNestedDeletions(inner, keys)).toList();
        TxnRequest nested = operation.getRequestTxn();
        return RequestOp.newBuilder().setRequestTxn(TxnRequest.newBuilder().addAllCompare(nested.getCompareList())
                .addAllSuccess(kept.apply(nested.getSuccessList())).addAllFailure(kept.apply(nested.getFailureList()))).build();
    }

    /** A range to {@link #FROM_KEY} does not occur here. */
    private static boolean deletes(RequestOp operation, ByteString key) {
        DeleteRangeRequest delete = operation.getRequestDeleteRange();
        Comparator<ByteString> order = ByteString.unsignedLexicographicalComparator();
        return operation.hasRequestDeleteRange() && (delete.getRangeEnd().isEmpty() ? delete.getKey().equals(key)
                : order.compare(delete.getKey(), key) <= 0 && order.compare(key, delete.getRangeEnd()) < 0);
    }

    private <T> List<T> several(int most, Supplier<T> one) {
        List<T> parts = new ArrayList<>();
        for (int left = random.below(most + 1); left > 0; left--) {
            parts.add(one.get());
        }
        return parts;
    }

    private RequestTemplate<RequestOp> operation(int depth, Function<RequestValues, RelativeRevision> moments) {
        int roll = random.below(100);
        if (roll < 2) {
            return clusterValues -> RequestOp.getDefaultInstance();
        } else if (roll < 45) {
            PutRequest put = put();
            return clusterValues -> RequestOp.newBuilder().setRequestPut(put).build();
        } else if (roll < 60) {
            DeleteRangeRequest delete = deleteBesidePuts();
            return clusterValues -> RequestOp.newBuilder().setRequestDeleteRange(delete).build();
        } else if (roll < 85 || depth == deepest) {
            RequestTemplate<RangeRequest> range = range(moments.apply(random));
            return clusterValues -> RequestOp.newBuilder().setRequestRange(range.in(clusterValues)).build();
        }
        RequestTemplate<TxnRequest> inner = transaction(depth + 1, moments);
        return clusterValues -> RequestOp.newBuilder().setRequestTxn(inner.in(clusterValues)).build();
    }

    private Compare compare() {
        Compare.Builder compare = Compare.newBuilder().setKey(random.key()).setResultValue(random.choice(4)).setTargetValue(random.choice(5));
        if (random.percent(20)) {
            compare.setRangeEnd(random.end());
        }
        // The compared value may belong to another target, or be missing.
        switch (random.percent(85) ? compare.getTargetValue() : random.below(6)) {
            case 0 -> compare.setVersion(random.count());
            case 1 -> compare.setCreateRevision(random.count());
            case 2 -> compare.setModRevision(random.count());
            case 3 -> compare.setValue(random.content());
            case 4 -> compare.setLease(random.lease());
            default -> compare.clearTargetUnion();
        }
        return compare.build();
    }
}
