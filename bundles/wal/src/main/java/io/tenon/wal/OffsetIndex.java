package io.tenon.wal;

import io.tenon.api.consensus.Entry;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The entries of the log and their places, as a replay of its records in order gives them. The writer updates it as it encodes records;
 * recovery builds it from the files, by the same rules.
 *
 * <p>Entries themselves are not here, only a point about every {@value #STRIDE_BYTES} bytes and one wherever the entries in the files are
 * not one after another: at the first of a segment, and where an overwriting begins. So between two points the files hold exactly the
 * entries between their indexes, with nothing overwritten among them.
 *
 * <p>Invariants: {@code firstIndex <= lastIndex + 1}; points ascend by index; when there are entries the first point is at
 * {@code firstIndex}; terms ascend by index. One owner; others see {@link #view}.
 */
final class OffsetIndex {
    /** Distance of points: a read skips half of it on average. */
    static final long STRIDE_BYTES = 64 * 1024;
    /** Term of the entry before the first, if that was never seen. */
    static final long UNKNOWN_TERM = 0;
    private static final int SMALLEST = 16;

    /**
     * Where an entry lies, and the running checksum before it, so that a reader can begin there and check what it reads.
     *
     * @param offset of the entry's frame
     */
    record Point(long index, Segment segment, long offset, int crcBefore) {
    }

    /**
     * The entries that could be read at one instant.
     *
     * @param points of which the first {@code count} belong to this view; the others are the writer's
     */
    record View(Point[] points, int count, long firstIndex, long lastIndex) {

        /** Place of the last point that is not after an entry. The entry must be in the view. */
        int floor(long index) {
            int low = 0;
            int high = count - 1;
            while (low < high) {
                int middle = low + high + 1 >>> 1;
                if (points[middle].index() <= index) {
                    low = middle;
                } else {
                    high = middle - 1;
                }
            }
            return low;
        }

        Point point(int place) {
            return points[place];
        }

        /** The entry before which the point's stretch of the file ends: the next point's, or the one after the last. */
        long stretchEnd(int place) {
            return place + 1 < count ? points[place + 1].index() : lastIndex + 1;
        }
    }

    private Point[] points = new Point[SMALLEST];
    private int pointCount;
    private long[] termStarts = new long[SMALLEST];
    private long[] terms = new long[SMALLEST];
    private int termCount;
    private long firstIndex = 1;
    private long lastIndex;
    private long baseTerm;

    OffsetIndex() {
        // An empty log, which begins with entry 1.
    }

    /**
     * Continues with the content of another index.
     *
     * @param columns  of {@link #columns}
     * @param segments that it refers to, by their sequence
     */
    OffsetIndex(List<long[]> columns, Map<Long, Segment> segments) {
        long[] range = columns.get(0);
        firstIndex = range[0];
        lastIndex = range[1];
        baseTerm = range[2];
        termCount = columns.get(1).length;
        termStarts = Arrays.copyOf(columns.get(1), Math.max(termCount, SMALLEST));
        terms = Arrays.copyOf(columns.get(2), Math.max(termCount, SMALLEST));
        pointCount = columns.get(3).length;
        points = new Point[Math.max(pointCount, SMALLEST)];
        for (int i = 0; i < pointCount; i++) {
            Segment segment = segments.get(columns.get(4)[i]);
            points[i] = new Point(columns.get(3)[i], segment, columns.get(5)[i], (int) columns.get(6)[i]);
        }
    }

    /** The whole content: first and last index with the term before them; where terms begin, and which; points by index, segment, offset and checksum. */
    List<long[]> columns() {
        List<Point> all = Arrays.asList(points).subList(0, pointCount);
        return List.of(new long[] {firstIndex, lastIndex, baseTerm}, Arrays.copyOf(termStarts, termCount), Arrays.copyOf(terms, termCount),
                all.stream().mapToLong(Point::index).toArray(), all.stream().mapToLong(point -> point.segment().sequence()).toArray(),
                all.stream().mapToLong(Point::offset).toArray(), all.stream().mapToLong(Point::crcBefore).toArray());
    }

    long firstIndex() {
        return firstIndex;
    }

    long lastIndex() {
        return lastIndex;
    }

    /** Term of the last entry, or of the snapshot when there is none after it. */
    long lastTerm() {
        return termCount == 0 ? baseTerm : terms[termCount - 1];
    }

    /** The last point in a segment; empty if no entry of the log lies there. */
    Optional<Point> lastPointIn(Segment segment) {
        return pointCount > 0 && points[pointCount - 1].segment() == segment ? Optional.of(points[pointCount - 1]) : Optional.empty();
    }

    /** The number of terms among its entries. */
    int termCount() {
        return termCount;
    }

    /** Takes in one entry that lies at a place; entries from its index on are overwritten by it. */
    void append(Entry entry, Segment segment, long offset, int crcBefore) {
        long index = entry.index();
        if (index <= lastIndex || needsPoint(segment, offset)) {
            appendRun(new Point(index, segment, offset, crcBefore), index, entry.term());
        } else {
            checkFollows(index);
            addTerm(index, entry.term());
            lastIndex = index;
        }
    }

    /** Takes in entries of one term that lie one after another from a point on. */
    void appendRun(Point point, long runLast, long term) {
        checkFollows(point.index());
        if (point.index() <= lastIndex) {
            truncate(point.index());
        }
        addPoint(point);
        addTerm(point.index(), term);
        lastIndex = runLast;
    }

    private void checkFollows(long index) {
        if (index > lastIndex + 1 || index < firstIndex) {
            throw new IllegalStateException("entry " + index + " does not follow entries " + firstIndex + " to " + lastIndex);
        }
    }

    private boolean needsPoint(Segment segment, long offset) {
        if (pointCount == 0) {
            return true;
        }
        Point last = points[pointCount - 1];
        return last.segment() != segment || offset - last.offset() >= STRIDE_BYTES;
    }

    /**
     * Takes in a snapshot record. A log that holds the entry at which the snapshot was made stays as it is; any other is replaced by
     * the snapshot, as Raft does when it restores one from a leader.
     */
    void snapshot(long index, long term) {
        boolean before = index < firstIndex - 1;
        boolean same = index >= firstIndex && index <= lastIndex && termAt(index) == term;
        boolean base = index == firstIndex - 1 && (baseTerm == term || baseTerm == UNKNOWN_TERM);
        if (!before && !same && !base) {
            restart(index, term);
        }
    }

    /** Forgets everything; the next entry is the one after {@code index}. */
    void restart(long index, long term) {
        points = new Point[SMALLEST];
        pointCount = 0;
        termCount = 0;
        firstIndex = index + 1;
        lastIndex = index;
        baseTerm = term;
    }

    /** Forgets the entries that lie in segments before this one. */
    void dropBefore(Segment oldest) {
        int gone = 0;
        while (gone < pointCount && points[gone].segment().sequence() < oldest.sequence()) {
            gone++;
        }
        if (gone == 0) {
            return;
        }
        long newFirst = gone == pointCount ? lastIndex + 1 : points[gone].index();
        baseTerm = termAt(newFirst - 1);
        firstIndex = newFirst;
        dropTermsBefore(newFirst);
        points = Arrays.copyOfRange(points, gone, Math.max(gone + SMALLEST, points.length));
        pointCount -= gone;
    }

    /** A log that exists for years has many terms. */
    private void dropTermsBefore(long index) {
        int gone = 0;
        while (gone < termCount && (gone + 1 < termCount ? termStarts[gone + 1] : lastIndex + 1) <= index) {
            gone++;
        }
        termStarts = Arrays.copyOfRange(termStarts, gone, Math.max(gone + SMALLEST, termStarts.length));
        terms = Arrays.copyOfRange(terms, gone, Math.max(gone + SMALLEST, terms.length));
        termCount -= gone;
    }

    /** Drops the entries from an index on. Readers hold the old array, so it is left as it is. */
    private void truncate(long fromIndex) {
        points = points.clone();
        while (pointCount > 0 && points[pointCount - 1].index() >= fromIndex) {
            points[--pointCount] = null;
        }
        while (termCount > 0 && termStarts[termCount - 1] >= fromIndex) {
            termCount--;
        }
        lastIndex = fromIndex - 1;
    }

    private void addPoint(Point point) {
        if (pointCount == points.length) {
            points = Arrays.copyOf(points, pointCount * 2);
        }
        points[pointCount++] = point;
    }

    private void addTerm(long index, long term) {
        if (termCount > 0 && terms[termCount - 1] == term) {
            return;
        }
        if (termCount == terms.length) {
            terms = Arrays.copyOf(terms, termCount * 2);
            termStarts = Arrays.copyOf(termStarts, termCount * 2);
        }
        termStarts[termCount] = index;
        terms[termCount++] = term;
    }

    private long termAt(long index) {
        int run = termCount - 1;
        while (run >= 0 && termStarts[run] > index) {
            run--;
        }
        return run < 0 ? baseTerm : terms[run];
    }

    /** The present entries, for readers; later changes do not affect the view. */
    View view() {
        return new View(points, pointCount, firstIndex, lastIndex);
    }
}
