package io.tenon.mvcc.read;

import io.tenon.mvcc.index.IndexView;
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
    /** This many rows are collected before memory is reserved: the number of threads bounds their sum, and a short range need not be counted first. */
    private static final int MAX_UNRESERVED_ROWS = 1024;
    /** To sort a row takes its number and its place in the order. */
    private static final int SORT_BYTES = Long.BYTES + Integer.BYTES;
    /** A sort that compares objects also takes a boxed place, and references to it. */
    private static final int BOXED_SORT_BYTES = 32;
    /** The objects around a row that is sorted by its value. */
    private static final int STORED_ROW_BYTES = 96;

    /** The keys of a span at a revision. */
    record Source(MvccView view, Span span, long atRevision) {

        long count() {
            return view.count(span, atRevision);
        }

        void scan(IndexView.Visitor visitor) {
            view.scan(span, atRevision, visitor);
        }
    }

    /** In key order, as in nearly every request. The caller frees the reserved memory. */
    static RangeSelection inOrder(Source source, long limit, ListMemory memory) {
        OrderedRows found = new OrderedRows(source, limit > 0 ? limit : Long.MAX_VALUE, memory);
        source.scan(found);
        long count = Math.max(found.count, found.rows.size());
        return new RangeSelection(found.rows, count > found.rows.size(), count);
    }

    /**
     * Sorted, filtered, or both. The limit applies to the result, also without a sort order, where etcd applies it before sorting (ADR 57). The caller frees
     * the reserved memory.
     */
    static RangeSelection arranged(Source source, RangeRequest request, ListMemory memory) {
        SortedRows found = new SortedRows(source, request, memory);
        source.scan(found);
        found.sortAndCut();
        return new RangeSelection(found.rows, found.passed > found.rows.size(), found.seen);
    }

    /** The first rows of a range. */
    private static final class OrderedRows implements IndexView.Visitor {
        private final Source source;
        private final long limit;
        private final ListMemory memory;
        private final RevisionList rows = new RevisionList();
        /** Keys in the range; 0 until they are counted, which a short range that is within the limit does not need. */
        private long count;

        OrderedRows(Source source, long limit, ListMemory memory) {
            this.source = source;
            this.limit = limit;
            this.memory = memory;
        }

        @Override
        public boolean key(KeyVersion key) {
            if (count == 0 && rows.size() == Math.min(limit, MAX_UNRESERVED_ROWS)) {
                count = source.count();
            }
            if (rows.size() == limit) {
                return false;
            }
            if (rows.size() == MAX_UNRESERVED_ROWS) {
                long wanted = Math.min(limit, count);
                memory.reserve(RevisionList.maxHeapBytes(wanted, source.view.revision()));
                rows.resize(Math.toIntExact(wanted));
            }
            rows.add(key.main(), key.sub());
            return true;
        }
    }

    /** The rows that passed the filters, with the numbers to sort by. Rows that cannot be within the limit are dropped whenever there are as many again. */
    private static final class SortedRows implements IndexView.Visitor {
        private final Source source;
        private final RangeRequest request;
        private final ListMemory memory;
        private final int limit;
        private RevisionList rows = new RevisionList();
        private long[] numbers = new long[16];
        /** The rows that may be collected before more memory is reserved, or some are dropped. */
        private long capacity = MAX_UNRESERVED_ROWS;
        private long seen;
        private long passed;

        SortedRows(Source source, RangeRequest request, ListMemory memory) {
            this.source = source;
            this.request = request;
            this.memory = memory;
            limit = request.getLimit() > 0 ? (int) Math.min(request.getLimit(), Integer.MAX_VALUE) : Integer.MAX_VALUE;
        }

        @Override
        public boolean key(KeyVersion key) {
            seen++;
            if (!Ranges.passes(request, key)) {
                return true;
            }
            if (rows.size() == capacity) {
                makeSpace();
            }
            if (rows.size() == numbers.length) {
                numbers = Arrays.copyOf(numbers, 2 * numbers.length);
            }
            long number = switch (request.getSortTarget()) {
                case KEY, VALUE -> passed;
                case VERSION -> key.version();
                case CREATE -> key.created();
                case MOD -> key.main();
                case UNRECOGNIZED -> throw new IllegalStateException("sort target " + request.getSortTargetValue() + " was not refused");
            };
            numbers[rows.size()] = switch (request.getSortOrder()) {
                case NONE, ASCEND -> number;
                case DESCEND -> -number;
                case UNRECOGNIZED -> passed; // 3.5 takes such a request and does not sort
            };
            rows.add(key.main(), key.sub());
            passed++;
            return true;
        }

        private void makeSpace() {
            if (capacity >= 2L * limit) {
                // The kept rows have smaller keys than all that follow, so equal numbers stay in key order.
                long[] unsorted = Arrays.copyOf(numbers, rows.size());
                int[] order = sortAndCut();
                for (int i = 0; i < limit; i++) {
                    numbers[i] = unsorted[order[i]];
                }
            } else {
                capacity = Math.min(2L * limit, rows.size() + 1 + source.count() - seen);
                long revision = source.view.revision();
                // The sorted list is a second one, and dropping rows copies their numbers. Revisions of more than 31 bits may be sorted as objects.
                int rowBytes = SORT_BYTES + (capacity == 2L * limit ? Long.BYTES : 0) + (revision > Integer.MAX_VALUE ? BOXED_SORT_BYTES : 0);
                memory.reserve(RevisionList.maxHeapBytes(capacity + Math.min(capacity, limit), revision) + capacity * rowBytes);
                numbers = Arrays.copyOf(numbers, Math.toIntExact(capacity));
            }
            rows.resize(Math.toIntExact(capacity));
        }

        /** Sorts the rows, keeps those within the limit, and returns their former places. Keys with equal numbers stay in key order. */
        int[] sortAndCut() {
            boolean byValue = request.getSortTarget() == RangeRequest.SortTarget.VALUE && request.getSortOrder() != SortOrder.UNRECOGNIZED;
            int[] order = byValue ? orderByValue() : ArgSort.ascending(numbers, rows.size());
            rows = rows.pick(order, Math.min(limit, rows.size()));
            return order;
        }

        private int[] orderByValue() {
            long usedBytes = memory.usedBytes();
            memory.reserve((long) rows.size() * (STORED_ROW_BYTES + BOXED_SORT_BYTES));
            StoredKeyValue[] stored = new StoredKeyValue[rows.size()];
            for (int from = 0; from < rows.size(); from += MAX_UNRESERVED_ROWS) {
                RowFetch.fetch(source.view, rows, from, Math.min(rows.size(), from + MAX_UNRESERVED_ROWS), (position, row) -> {
                    memory.reserveSorted(row.length);
                    stored[position] = StoredKeyValue.parse(row);
                    return true;
                });
            }
            Comparator<Integer> ascending = Comparator.comparing(i -> stored[i], StoredKeyValue::compareValues);
            int[] order = IntStream.range(0, rows.size()).boxed().sorted(request.getSortOrder() == SortOrder.DESCEND ? ascending.reversed() : ascending)
                    .mapToInt(i -> i).toArray();
            memory.rewindTo(usedBytes);
            return order;
        }
    }
}
