package io.tenon.mvcc.read;

import io.tenon.api.Refusal;
import io.tenon.api.StatusCode;
import io.tenon.mvcc.index.IndexView;
import io.tenon.wire.etcdserverpb.RangeRequest;
import io.tenon.wire.etcdserverpb.RequestOp;
import io.tenon.wire.etcdserverpb.TxnRequest;
import java.util.List;

/**
 * Limits the work for the ranges of a transaction that writes, because the member that answers reads them on its apply loop. A range that sorts, filters or
 * names a revision may visit all of its keys, however short its answer is. The work for other ranges follows their answer, whose memory has a limit.
 *
 * <p>The unit of work is the visit of one key. A transaction above the limit is not proposed. The keys may have grown when its entry is applied, and the sizes
 * of values are known only then, so the apply loop counts again, with twice the limit. Beyond that the client loses the answer; the effect stays the same.
 * Thread-safe.
 */
public final class ScanLimit {
    public static final Refusal TOO_MANY_SCANS = Refusal.of(StatusCode.RESOURCE_EXHAUSTED, "etcdserver: the transaction writes, and its ranges that sort, "
            + "filter or name a revision would scan too many keys; read them in a separate request");
    static final Refusal APPLIED_WITH_TOO_MANY_SCANS = Refusal.of(StatusCode.RESOURCE_EXHAUSTED,
            "etcdserver: the request was applied, but its ranges scan too many keys or values for an answer");
    /** The limit is this many scans of the whole index, and at least this many keys. */
    private static final int MAX_SCANS = 32;
    private static final long MIN_LIMIT_KEYS = 1 << 24;
    /** A sort by value reads the row of each key. That counts as this many visits, and as one more for each of so many bytes. */
    private static final int VISITS_PER_ROW = 16;
    private static final int BYTES_PER_VISIT = 64;
    private static final byte[] NO_BOUND = {};

    private ScanLimit() {
    }

    /** True if a transaction may be proposed. Takes logarithmic time for each range that scans. */
    public static boolean admits(TxnRequest txn, IndexView index) {
        long visits = visits(txn, index);
        return visits <= MIN_LIMIT_KEYS || visits <= limit(index);
    }

    /**
     * True if an entry that is being applied may read its next range.
     *
     * @param visits      of the ranges so far, with the next one
     * @param sortedBytes of the values that these have read
     */
    static boolean admitsApplied(long visits, long sortedBytes, IndexView index) {
        long work = visits + sortedBytes / BYTES_PER_VISIT;
        return work <= MIN_LIMIT_KEYS || work <= 2 * limit(index);
    }

    private static long limit(IndexView index) {
        return Math.max(MIN_LIMIT_KEYS, MAX_SCANS * index.keyCount(NO_BOUND, NO_BOUND));
    }

    private static long visits(TxnRequest txn, IndexView index) {
        return Math.max(visits(txn.getSuccessList(), index), visits(txn.getFailureList(), index));
    }

    private static long visits(List<RequestOp> operations, IndexView index) {
        long sum = 0;
        for (RequestOp operation : operations) {
            sum += operation.hasRequestTxn() ? visits(operation.getRequestTxn(), index) : visits(operation.getRequestRange(), index);
        }
        return sum;
    }

    /** 0 for a range that does not scan. */
    static long visits(RangeRequest range, IndexView index) {
        boolean isArranged = !range.getCountOnly() && (Ranges.sorts(range) || Ranges.filters(range));
        if (range.getRangeEnd().isEmpty() || !isArranged && range.getRevision() <= 0) {
            return 0;
        }
        Span span = Span.of(range);
        return index.keyCount(span.from(), span.to()) * (isArranged && range.getSortTarget() == RangeRequest.SortTarget.VALUE ? VISITS_PER_ROW : 1);
    }
}
