package io.tenon.mvcc.read;

import io.tenon.api.answer.AnswerMemory;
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

    /** A range that is a request of its own. If its rows are a listing, the memory for that stays reserved. */
    public static Found read(RangeRequest request, MvccView view, ListMemory memory) {
        return isOneKey(request) ? one(request, view, AnswerMemory.FREE_BYTES) : read(request, view, memory, AnswerMemory.FREE_BYTES);
    }

    /** @param maxInlineBytes longer rows become a listing, and none of them is held */
    static Found read(RangeRequest request, MvccView view, ListMemory memory, int maxInlineBytes) {
        if (isOneKey(request) && maxInlineBytes > 0) {
            Found one = one(request, view, maxInlineBytes);
            return one.rows.listing().map(held -> new Found(ResponseRows.later(held.unread(), memory), false, one.count, one.atRevision)).orElse(one);
        }
        long at = view.readRevision(request.getRevision());
        if (request.getCountOnly()) {
            return new Found(ResponseRows.NOTHING, false, view.count(Span.of(request), at), at);
        }
        RangeSelection selection = select(request, view, at, memory);
        RowPieces listing = new RowPieces(selection.rows(), RangeResponse.KVS_FIELD_NUMBER, shape(request));
        return new Found(ResponseRows.of(listing, view, memory, maxInlineBytes), selection.more(), selection.count(), at);
    }

    /** The rows of the answer, in its order. The caller reserves the memory of their list again if it keeps them. */
    static RangeSelection select(RangeRequest request, MvccView view, long at, ListMemory memory) {
        RangeSelection.Source source = new RangeSelection.Source(view, Span.of(request), at);
        long usedBytes = memory.usedBytes();
        RangeSelection selection = sorts(request) || filters(request) ? RangeSelection.arranged(source, request, memory)
                : RangeSelection.inOrder(source, request.getLimit(), memory);
        memory.rewindTo(usedBytes);
        return selection;
    }

    private static boolean isOneKey(RangeRequest request) {
        return request.getRangeEnd().isEmpty() && !request.getCountOnly() && !filters(request);
    }

    /** One key, as most requests ask for. */
    private static Found one(RangeRequest request, MvccView view, int maxInlineBytes) {
        long at = view.readRevision(request.getRevision());
        KeyVersion found = new KeyVersion();
        if (!view.index().find(request.getKey().toByteArray(), at, found)) {
            return new Found(ResponseRows.NOTHING, false, 0, at);
        }
        byte[] shown = shape(request).of(view.row(found.main(), found.sub()));
        return new Found(ResponseRows.one(found, shape(request), shown, maxInlineBytes), false, 1, at);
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
