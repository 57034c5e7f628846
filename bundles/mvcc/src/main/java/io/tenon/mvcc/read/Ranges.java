package io.tenon.mvcc.read;

import io.tenon.mvcc.index.KeyVersion;
import io.tenon.wire.etcdserverpb.RangeRequest;
import io.tenon.wire.etcdserverpb.RangeRequest.SortOrder;
import io.tenon.wire.etcdserverpb.RangeRequest.SortTarget;
import io.tenon.wire.etcdserverpb.RangeResponse;
import io.tenon.wire.etcdserverpb.ResponseHeader;

/** Finds the keys of a range request. Thread-safe. */
public final class Ranges {

    private Ranges() {
    }

    /** @param atRevision the revision that was read */
    public record Found(ResponseRows rows, boolean more, long count, long atRevision) {

        /** The response, but for rows that are many or large. */
        public RangeResponse response(ResponseHeader header) {
            return RangeResponse.newBuilder().setHeader(header).addAllKvs(rows.messages()).setMore(more).setCount(count).build();
        }
    }

    /** Short reads touch few keys and may run on an event loop. */
    public static boolean isShort(RangeRequest request, int mostKeys) {
        boolean oneKey = request.getRangeEnd().isEmpty();
        boolean few = request.getLimit() > 0 && request.getLimit() <= mostKeys && !readsAll(request) && !request.getCountOnly();
        return oneKey || few;
    }

    public static Found read(RangeRequest request, MvccView view) {
        long at = view.readRevision(request.getRevision());
        Span span = Span.of(request);
        if (request.getCountOnly()) {
            return new Found(ResponseRows.NOTHING, false, view.count(span, at), at);
        }
        if (span.isKey() && !filters(request)) {
            return one(view, span.from(), at, shape(request));
        }
        RangeSelection selection = select(request, view, at);
        ResponseRows rows = ResponseRows.of(selection.rows(), RangeResponse.KVS_FIELD_NUMBER, shape(request), view);
        return new Found(rows, selection.more(), selection.count(), at);
    }

    /** The rows of the answer, in its order. */
    public static RangeSelection select(RangeRequest request, MvccView view, long at) {
        Span span = Span.of(request);
        return sorts(request) || filters(request) ? RangeSelection.arranged(request, view, span, at)
                : RangeSelection.inOrder(request.getLimit(), view, span, at);
    }

    /** One key, as most requests ask for. */
    private static Found one(MvccView view, byte[] key, long at, Projection projection) {
        KeyVersion found = new KeyVersion();
        boolean exists = view.index().find(key, at, found);
        ResponseRows row = exists ? ResponseRows.one(found.main(), found.sub(), RangeResponse.KVS_FIELD_NUMBER, projection, view.row(found.main(), found.sub()))
                : ResponseRows.NOTHING;
        return new Found(row, false, exists ? 1 : 0, at);
    }

    /** Keys without values keep their lease in every version. etcd 3.7 omits it, which is a bug (ADR 57). */
    public static Projection shape(RangeRequest request) {
        return request.getKeysOnly() ? Projection.WITHOUT_VALUE : Projection.WHOLE;
    }

    /** True if the limit may not bound the number of keys that are read. */
    private static boolean readsAll(RangeRequest request) {
        return request.getSortOrderValue() != SortOrder.NONE_VALUE || sorts(request) || filters(request);
    }

    public static boolean filters(RangeRequest request) {
        return request.getMinModRevision() != 0 || request.getMaxModRevision() != 0
                || request.getMinCreateRevision() != 0 || request.getMaxCreateRevision() != 0;
    }

    static boolean sorts(RangeRequest request) {
        boolean byKey = request.getSortTargetValue() == SortTarget.KEY_VALUE;
        return !byKey || request.getSortOrder() == SortOrder.DESCEND;
    }

    static boolean passes(RangeRequest request, KeyVersion key) {
        return (request.getMaxModRevision() == 0 || key.main() <= request.getMaxModRevision())
                && (request.getMinModRevision() == 0 || key.main() >= request.getMinModRevision())
                && (request.getMaxCreateRevision() == 0 || key.created() <= request.getMaxCreateRevision())
                && (request.getMinCreateRevision() == 0 || key.created() >= request.getMinCreateRevision());
    }
}
