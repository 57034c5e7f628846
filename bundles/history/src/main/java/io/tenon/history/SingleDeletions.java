package io.tenon.history;

import io.tenon.spi.history.HistoryKeeper.News;
import java.util.BitSet;

/**
 * The recent revisions in which a request deleted one key. A group of single keys has only its first and last revision, and a key of its folder may have ended
 * with its lease between these. Kept in memory alone. Thread-safe.
 */
final class SingleDeletions {
    /** One bit each: 2 MiB. */
    private static final int MAX_REVISIONS = 1 << 24;

    /** The revision of the first bit. Nothing is known of earlier ones. */
    private long first = Long.MAX_VALUE;
    /** The last revision that has a bit. */
    private long last = -1;
    private BitSet bits = new BitSet();

    synchronized void add(News news) {
        if (news.completeAfter() != last || news.revision() - last > MAX_REVISIONS / 2) {
            first = Math.max(news.completeAfter(), news.revision() - MAX_REVISIONS / 2) + 1;
            bits = new BitSet();
        } else if (news.revision() - first >= MAX_REVISIONS) {
            bits = bits.get(MAX_REVISIONS / 2, MAX_REVISIONS);
            first += MAX_REVISIONS / 2;
        }
        last = news.revision();
        news.deletions().stream().filter(deletion -> deletion.keys() == 1 && deletion.revision() >= first)
                .forEach(deletion -> bits.set((int) (deletion.revision() - first)));
    }

    /** True also for the revisions of which nothing is known. */
    synchronized boolean mayContain(long revision) {
        return revision < first || revision > last || bits.get((int) (revision - first));
    }
}
