package io.tenon.mvcc.read;

import io.tenon.api.Refusal;
import io.tenon.api.StatusCode;
import io.tenon.mvcc.index.KeyVersion;
import io.tenon.wire.etcdserverpb.RangeRequest;
import io.tenon.wire.etcdserverpb.RangeRequest.SortOrder;
import java.util.Arrays;
import java.util.Comparator;
import java.util.stream.IntStream;

/**
 * The keys that a range answers with, found in the index alone unless they are to be in the order of their values.
 *
 * @param rows  in the order of the answer
 * @param more  the limit left some out
 * @param count keys in the range, whatever limit and filters say
 */
public record RangeSelection(RevisionList rows, boolean more, long count) {
    /** Bytes of values that one request may have sorted: they have to be in the heap for it. */
    public static final long MOST_SORTED_BYTES = Math.max(16L << 20, Runtime.getRuntime().maxMemory() / 32);
    private static final Refusal TOO_MUCH_TO_SORT = Refusal.of(StatusCode.RESOURCE_EXHAUSTED,
            "etcdserver: more than " + (MOST_SORTED_BYTES >> 20) + " MiB of values to sort, sort them at the client");

    /** In key order, as in nearly every request. */
    public static RangeSelection inOrder(long limit, MvccView view, Span span, long atRevision) {
        RevisionList rows = new RevisionList();
        boolean whole = collect(rows, limit > 0 ? limit : Long.MAX_VALUE, view, span, atRevision);
        long count = whole ? rows.size() : view.count(span, atRevision);
        return new RangeSelection(rows, count > rows.size(), count);
    }

    /** False when there are more keys. */
    private static boolean collect(RevisionList rows, long most, MvccView view, Span span, long atRevision) {
        boolean[] whole = {true};
        view.scan(span, atRevision, found -> {
            if (rows.size() >= most) {
                whole[0] = false;
                return false;
            }
            rows.add(found.main(), found.sub());
            return true;
        });
        return whole[0];
    }

    /** Sorted, filtered, or both. The limit applies to the result, also without a sort order, where etcd applies it before sorting (ADR 57). */
    static RangeSelection arranged(RangeRequest request, MvccView view, Span span, long atRevision) {
        long limit = request.getLimit();
        SortedRows found = new SortedRows(request);
        long[] seen = {0};
        view.scan(span, atRevision, key -> {
            seen[0]++;
            found.take(key);
            return true;
        });
        boolean more = limit > 0 && found.rows.size() > limit;
        int kept = more ? (int) limit : found.rows.size();
        return new RangeSelection(found.rows.pick(found.order(view), kept), more, seen[0]);
    }

    /** The rows that passed the filters, with the numbers to sort by. */
    private static final class SortedRows {
        private final RangeRequest request;
        private final RevisionList rows = new RevisionList();
        private long[] numbers = new long[16];

        SortedRows(RangeRequest request) {
            this.request = request;
        }

        void take(KeyVersion key) {
            if (!Ranges.passes(request, key)) {
                return;
            }
            if (rows.size() == numbers.length) {
                numbers = Arrays.copyOf(numbers, 2 * numbers.length);
            }
            numbers[rows.size()] = switch (request.getSortTarget()) {
                case KEY, VALUE -> rows.size();
                case VERSION -> key.version();
                case CREATE -> key.created();
                case MOD -> key.main();
                case UNRECOGNIZED -> throw new IllegalStateException("sort target " + request.getSortTargetValue() + " was not refused");
            };
            rows.add(key.main(), key.sub());
        }

        /** Keys with equal numbers stay in key order. */
        int[] order(MvccView view) {
            if (request.getSortTarget() == RangeRequest.SortTarget.VALUE) {
                return byValue(view);
            }
            if (request.getSortOrder() == SortOrder.UNRECOGNIZED) { // 3.5 takes such a request and does not sort
                return IntStream.range(0, rows.size()).toArray();
            }
            if (request.getSortOrder() == SortOrder.DESCEND) {
                for (int i = 0; i < rows.size(); i++) {
                    numbers[i] = -numbers[i];
                }
            }
            return ArgSort.ascending(numbers, rows.size());
        }

        private int[] byValue(MvccView view) {
            StoredKeyValue[] stored = new StoredKeyValue[rows.size()];
            long[] bytes = {0};
            RowFetch.fetch(view, rows, 0, rows.size(), (position, row) -> {
                bytes[0] += row.length;
                if (bytes[0] > MOST_SORTED_BYTES) {
                    throw TOO_MUCH_TO_SORT.asException();
                }
                stored[position] = StoredKeyValue.parse(row);
                return true;
            });
            Comparator<Integer> ascending = Comparator.comparing(i -> stored[i], StoredKeyValue::compareValues);
            IntStream all = IntStream.range(0, rows.size());
            return switch (request.getSortOrder()) {
                case NONE, ASCEND -> all.boxed().sorted(ascending).mapToInt(i -> i).toArray();
                case DESCEND -> all.boxed().sorted(ascending.reversed()).mapToInt(i -> i).toArray();
                case UNRECOGNIZED -> all.toArray();
            };
        }
    }
}
