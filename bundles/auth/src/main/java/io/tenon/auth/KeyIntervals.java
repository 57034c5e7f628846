package io.tenon.auth;

import com.google.protobuf.ByteString;
import io.tenon.api.kv.KeyPrefix;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;

/** Keys that a user or a role may read or write. Immutable. */
final class KeyIntervals {
    /** The end of an interval that has none. */
    private static final ByteString INFINITY = ByteString.EMPTY;
    private static final ByteString ZERO = ByteString.copyFrom(new byte[] {0});
    private static final Comparator<ByteString> ORDER = ByteString.unsignedLexicographicalComparator();
    private static final Comparator<Interval> BY_BEGIN = Comparator.comparing(Interval::from, ORDER);
    /** A longer run of a role is not copied for each user. */
    private static final int MAX_COPIED_INTERVALS = 32;
    /** This object with its lists, and its place in the cache. */
    private static final int OWN_BYTES = 192;
    /** A reference, and a joined interval. */
    private static final int PLACE_BYTES = 16;

    /** The permissions of each role, in their order. */
    private final List<List<Interval>> granted;
    /** The intervals of one run neither overlap nor touch, and are in ascending order. */
    private final List<List<Interval>> runs;
    private final long sizeBytes;
    private final TreeSource trees;

    /** Gives the tree of the permissions, which only an empty range needs. */
    interface TreeSource {
        PermissionTree of(KeyIntervals intervals, PermissionTree.Order order);
    }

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

    private KeyIntervals(List<List<Interval>> granted, List<List<Interval>> runs, long sizeBytes, TreeSource trees) {
        this.granted = granted;
        this.runs = runs;
        this.sizeBytes = sizeBytes;
        this.trees = trees;
    }

    /** The keys of all these roles. The runs of small roles are merged, so that a check has few to search. Those of large roles are shared. */
    static KeyIntervals union(List<KeyIntervals> roles, TreeSource trees) {
        List<List<Interval>> runs = new ArrayList<>();
        List<Interval> copied = new ArrayList<>();
        for (KeyIntervals role : roles) {
            for (List<Interval> run : role.runs) {
                if (run.size() > MAX_COPIED_INTERVALS) {
                    runs.add(run);
                } else {
                    copied.addAll(run);
                }
            }
        }
        runs.add(merge(copied));
        long sizeBytes = OWN_BYTES + (long) PLACE_BYTES * (roles.size() + copied.size());
        return new KeyIntervals(roles.stream().flatMap(role -> role.granted.stream()).toList(), List.copyOf(runs), sizeBytes, trees);
    }

    /** The heap that a {@link #union} takes besides its roles. */
    long sizeBytes() {
        return sizeBytes;
    }

    /** True if the permissions have all of these keys. Key and end are as in requests. */
    boolean covers(ByteString key, ByteString rangeEnd, PermissionTree.Order order) {
        Interval asked = interval(key, rangeEnd);
        // The tree allows no empty range whose key is in no permission.
        return asked.endsAfter(key) ? contains(asked) : contains(interval(key, ByteString.EMPTY)) && trees.of(this, order).allows(key, rangeEnd);
    }

    PermissionTree newTree(PermissionTree.Order order) {
        return new PermissionTree(granted.stream().flatMap(List::stream).toList(), order);
    }

    /** True if the permissions have all keys that begin with these bytes. */
    boolean coversPrefix(ByteString prefix) {
        return contains(interval(prefix, KeyPrefix.end(prefix)));
    }

    private boolean contains(Interval asked) {
        for (List<Interval> run : runs) {
            int last = lastFrom(run, asked);
            if (last >= 0 && run.get(last).contains(asked)) {
                return true;
            }
        }
        return runs.size() > 1 && containsAcrossRuns(asked);
    }

    /** The index of the last interval that begins at or before the asked one, or -1. In its run, only that one can contain the asked one. */
    private static int lastFrom(List<Interval> run, Interval asked) {
        int found = Collections.binarySearch(run, asked, BY_BEGIN);
        return found >= 0 ? found : -found - 2;
    }

    /** Merges the runs from the asked key on, until they have a gap or reach the asked end. */
    private boolean containsAcrossRuns(Interval asked) {
        PriorityQueue<Place> next = new PriorityQueue<>(Comparator.comparing(Place::interval, BY_BEGIN));
        runs.stream().filter(run -> !run.isEmpty()).forEach(run -> next.add(new Place(run, Math.max(0, lastFrom(run, asked)))));
        ByteString reached = asked.from;
        while (!next.isEmpty() && ORDER.compare(next.element().interval().from, reached) <= 0) {
            Place place = next.remove();
            if (place.interval().contains(new Interval(reached, asked.toExclusive))) {
                return true;
            }
            if (place.interval().endsAfter(reached)) {
                reached = place.interval().toExclusive;
            }
            if (place.index + 1 < place.run.size()) {
                next.add(new Place(place.run, place.index + 1));
            }
        }
        return false;
    }

    private record Place(List<Interval> run, int index) {

        Interval interval() {
            return run.get(index);
        }
    }

    /** True for a range whose end is not after its key. */
    static boolean isEmpty(ByteString key, ByteString rangeEnd) {
        return !rangeEnd.isEmpty() && !interval(key, rangeEnd).endsAfter(key);
    }

    /** An empty end means one key, a zero byte as the end means all keys from this one on. */
    static Interval interval(ByteString key, ByteString rangeEnd) {
        if (rangeEnd.isEmpty()) {
            return new Interval(key, key.concat(ZERO));
        }
        return new Interval(key, rangeEnd.equals(ZERO) ? INFINITY : rangeEnd);
    }

    /** Returns the run with the keys of these intervals. */
    private static List<Interval> merge(List<Interval> parts) {
        List<Interval> merged = new ArrayList<>();
        for (Interval part : parts.stream().sorted(BY_BEGIN).toList()) {
            if (!merged.isEmpty() && merged.getLast().reaches(part.from)) {
                merged.add(join(merged.removeLast(), part));
            } else {
                merged.add(part);
            }
        }
        merged.removeIf(interval -> !interval.endsAfter(interval.from));
        return List.copyOf(merged);
    }

    private static Interval join(Interval first, Interval next) {
        return first.contains(next) ? first : new Interval(first.from, next.toExclusive);
    }

    /** Collects the permissions of a role. Used once. */
    static final class Builder {
        private final List<Interval> parts = new ArrayList<>();

        void add(Interval interval) {
            parts.add(interval);
        }

        KeyIntervals build() {
            return new KeyIntervals(List.of(List.copyOf(parts)), List.of(merge(parts)), OWN_BYTES, KeyIntervals::newTree);
        }
    }
}
