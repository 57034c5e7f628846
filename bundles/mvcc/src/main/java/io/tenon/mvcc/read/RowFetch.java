package io.tenon.mvcc.read;

import io.tenon.mvcc.index.RevisionRow;
import io.tenon.spi.storage.Bucket;
import io.tenon.spi.storage.RowKeys;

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
    /** Positions behind the first, ascending by main revision. */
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
        long[] mains = new long[to - from];
        for (int i = 0; i < mains.length; i++) {
            mains[i] = revisionList.main(from + i);
        }
        order = ArgSort.ascending(mains, mains.length);
        taken = new boolean[mains.length];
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
        view.rows().scan(Bucket.KEY, RowKeys.first(main(from)), end, (rowKey, row) -> {
            long main = RowKeys.main(rowKey);
            while (next[0] < to && main(next[0]) < main) {
                next[0]++;
            }
            if (!RowKeys.isTombstone(rowKey)) {
                take(next[0], to, rowKey, row);
            }
            return going && next[0] < to;
        });
    }

    /** Gives a row to the position it belongs to; those of one main revision are few. */
    private void take(int from, int to, byte[] rowKey, byte[] row) {
        long main = RowKeys.main(rowKey);
        long sub = RowKeys.sub(rowKey);
        for (int i = from; i < to && going && main(i) == main; i++) {
            if (revisionList.sub(first + order[i]) == sub && !taken[order[i]]) {
                taken[order[i]] = true;
                going = taker.row(first + order[i], row);
            }
        }
    }
}
