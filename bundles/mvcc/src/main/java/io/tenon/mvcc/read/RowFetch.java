package io.tenon.mvcc.read;

import io.tenon.mvcc.index.RevisionRow;
import io.tenon.spi.storage.Bucket;
import io.tenon.spi.storage.RowKeys;
import java.util.Arrays;

/**
 * Fetches the rows of many revisions. Keys that were written one after the other are adjacent in the store whatever their names, so
 * clusters of them are read by one scan each, and only lone ones one by one. Used once, by one thread.
 */
final class RowFetch {
    /** Revisions that lie no farther apart belong to one cluster: passing over a row costs far less than finding one. */
    private static final long MOST_GAP = 8;
    /** Smaller clusters are not worth a scan. */
    private static final int LEAST_CLUSTER = 8;
    /** The pages of a longer answer would replace all others in the engine's cache, and the collector would carry them through the heap. */
    private static final int MOST_CACHED_ROWS = 4096;
    /** Passing over a row of this size costs more than finding one, so such rows are read one by one. */
    private static final int MIN_LARGE_ROW_BYTES = 2 << 10;
    private static final byte[] NO_BOUND = {};
    private final MvccView view;
    private final RevisionList revisionList;
    private final int first;
    private final Taker taker;
    /** Positions behind the first, ascending by revision. */
    private final int[] order;
    private final boolean[] taken;
    private boolean going = true;

    /** Gets each row once, in any order. */
    @FunctionalInterface
    interface Taker {

        /**
         * @param position in the list of revisions
         * @return false to stop
         */
        boolean row(int position, byte[] row);
    }

    private RowFetch(MvccView view, RevisionList revisionList, int from, int to, Taker taker) {
        this.view = view;
        this.revisionList = revisionList;
        this.first = from;
        this.taker = taker;
        order = ascending(revisionList, from, to);
        taken = new boolean[to - from];
    }

    /** The order of the store: by main revision, and within a transaction by sub revision. */
    private static int[] ascending(RevisionList list, int from, int to) {
        long[] numbers = new long[to - from];
        if (!list.hasSubs()) {
            Arrays.setAll(numbers, i -> list.main(from + i));
            return ArgSort.ascending(numbers, numbers.length);
        }
        Arrays.setAll(numbers, i -> list.sub(from + i));
        int[] bySub = ArgSort.ascending(numbers, numbers.length);
        Arrays.setAll(numbers, i -> list.main(from + bySub[i]));
        int[] order = ArgSort.ascending(numbers, numbers.length);
        Arrays.setAll(order, i -> bySub[order[i]]);
        return order;
    }

    /** The rows of puts that the index knows, {@code [from, to)} of the list. */
    static void fetch(MvccView view, RevisionList revisionList, int from, int to, Taker taker) {
        if (to - from >= LEAST_CLUSTER) {
            new RowFetch(view, revisionList, from, to, taker).fetch();
            return;
        }
        boolean going = true;
        for (int i = from; i < to && going; i++) {
            going = taker.row(i, view.row(revisionList.main(i), revisionList.sub(i)));
        }
    }

    private void fetch() {
        int from = 0;
        for (int i = 1; i <= order.length && going; i++) {
            if (i == order.length || main(i) - main(i - 1) > MOST_GAP) {
                fetch(from, i);
                from = i;
            }
        }
    }

    private long main(int i) {
        return revisionList.main(first + order[i]);
    }

    private long sub(int i) {
        return revisionList.sub(first + order[i]);
    }

    private void fetch(int from, int to) {
        if (to - from >= LEAST_CLUSTER && !isLarge(first + order[from])) {
            scan(from, to);
        }
        // After a scan of a cluster, only missing rows are left: this names them.
        for (int i = from; i < to && going; i++) {
            if (!taken[order[i]]) {
                int position = first + order[i];
                going = taker.row(position, view.row(revisionList.main(position), revisionList.sub(position)));
            }
        }
    }

    private boolean isLarge(int position) {
        int place = view.summaries().placeOf(new RevisionRow(revisionList.main(position), revisionList.sub(position), false));
        return place >= 0 && view.summaries().valueBytes(place) >= MIN_LARGE_ROW_BYTES;
    }

    private void scan(int from, int to) {
        int[] next = {from};
        // Without an end, the engine need not cache what it reads.
        byte[] end = revisionList.size() > MOST_CACHED_ROWS ? NO_BOUND : RowKeys.first(main(to - 1) + 1);
        view.rows().scan(Bucket.KEY, RowKeys.put(main(from), sub(from)), end, (rowKey, row) -> {
            long main = RowKeys.main(rowKey);
            long sub = RowKeys.sub(rowKey);
            for (; going && next[0] < to && (main(next[0]) < main || main(next[0]) == main && sub(next[0]) <= sub); next[0]++) {
                if (main(next[0]) == main && sub(next[0]) == sub && !RowKeys.isTombstone(rowKey)) {
                    taken[order[next[0]]] = true;
                    going = taker.row(first + order[next[0]], row);
                }
            }
            return going && next[0] < to;
        });
    }
}
