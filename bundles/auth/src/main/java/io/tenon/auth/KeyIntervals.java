package io.tenon.auth;

import com.google.protobuf.ByteString;
import io.tenon.api.kv.KeyPrefix;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Keys that a user may read or write, as intervals that neither overlap nor touch, in ascending order. Immutable.
 */
final class KeyIntervals {
    /** The end of an interval that has none. */
    private static final ByteString INFINITY = ByteString.EMPTY;
    private static final ByteString ZERO = ByteString.copyFrom(new byte[] {0});
    private static final Comparator<ByteString> ORDER = ByteString.unsignedLexicographicalComparator();
    private static final Comparator<Interval> BY_BEGIN = Comparator.comparing(Interval::from, ORDER);

    private final List<Interval> intervals;
    private final Map<PermissionTree.Order, PermissionTree> trees;

    /** {@code [from, toExclusive)}. */
    record Interval(ByteString from, ByteString toExclusive) {

        boolean reaches(ByteString key) {
            return toExclusive.isEmpty() || ORDER.compare(toExclusive, key) >= 0;
        }

        boolean endsAfter(ByteString key) {
            return toExclusive.isEmpty() || ORDER.compare(key, toExclusive) < 0;
        }

        boolean contains(Interval other) {
            return ORDER.compare(from, other.from) <= 0
                    && (toExclusive.isEmpty() || !other.toExclusive.isEmpty() && ORDER.compare(toExclusive, other.toExclusive) >= 0);
        }
    }

    private KeyIntervals(List<Interval> intervals, Map<PermissionTree.Order, PermissionTree> trees) {
        this.intervals = List.copyOf(intervals);
        this.trees = trees;
    }

    /** True if one interval has all of these keys. Key and end are as in requests. */
    boolean covers(ByteString key, ByteString rangeEnd, PermissionTree.Order order) {
        Interval asked = interval(key, rangeEnd);
        return asked.endsAfter(key) ? contains(asked) : trees.get(order).allows(key, rangeEnd);
    }

    /** True if one interval has all keys that begin with these bytes. */
    boolean coversPrefix(ByteString prefix) {
        return contains(interval(prefix, KeyPrefix.end(prefix)));
    }

    /** Only the last interval that begins at or before the asked one can contain it. */
    private boolean contains(Interval asked) {
        int found = Collections.binarySearch(intervals, asked, BY_BEGIN);
        int last = found >= 0 ? found : -found - 2;
        return last >= 0 && intervals.get(last).contains(asked);
    }

    /** True for a range whose end is not after its key. */
    static boolean isEmpty(ByteString key, ByteString rangeEnd) {
        return !rangeEnd.isEmpty() && !interval(key, rangeEnd).endsAfter(key);
    }

    /** An empty end means one key, a zero byte as the end means all keys from this one on. */
    private static Interval interval(ByteString key, ByteString rangeEnd) {
        if (rangeEnd.isEmpty()) {
            return new Interval(key, key.concat(ZERO));
        }
        return new Interval(key, rangeEnd.equals(ZERO) ? INFINITY : rangeEnd);
    }

    /** Collects what is granted. Used once. */
    static final class Builder {
        private final List<Interval> parts = new ArrayList<>();

        void add(ByteString key, ByteString rangeEnd) {
            parts.add(interval(key, rangeEnd));
        }

        KeyIntervals build() {
            Map<PermissionTree.Order, PermissionTree> trees = Stream.of(PermissionTree.Order.values())
                    .collect(Collectors.toMap(order -> order, order -> new PermissionTree(parts, order)));
            parts.sort(BY_BEGIN);
            List<Interval> merged = new ArrayList<>();
            for (Interval part : parts) {
                if (!merged.isEmpty() && merged.getLast().reaches(part.from)) {
                    merged.add(union(merged.removeLast(), part));
                } else {
                    merged.add(part);
                }
            }
            merged.removeIf(interval -> !interval.endsAfter(interval.from));
            return new KeyIntervals(merged, trees);
        }

        private static Interval union(Interval first, Interval next) {
            boolean firstGoesFurther = first.toExclusive.isEmpty()
                    || !next.toExclusive.isEmpty() && ORDER.compare(first.toExclusive, next.toExclusive) >= 0;
            return firstGoesFurther ? first : new Interval(first.from, next.toExclusive);
        }
    }
}
