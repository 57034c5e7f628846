package io.tenon.mvcc;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The ranges that one entry has emptied. The index keeps deleted keys, so without this record each of a transaction's overlapping deletions would visit all of
 * them again. Owned by the apply loop.
 */
final class DeletedRanges {
    /** The end of each range by its first key. The ranges are disjoint, and none is empty. */
    private final TreeMap<byte[], byte[]> ends = new TreeMap<>(Arrays::compareUnsigned);

    /** The keys {@code [from, to)}; an empty {@code to} is no bound. */
    record Range(byte[] from, byte[] to) {
    }

    /** Adds a range, and returns its parts that are new, in the order of their keys. */
    List<Range> add(byte[] from, byte[] to) {
        List<Range> parts = new ArrayList<>();
        if (!isBefore(from, to)) {
            return parts;
        }
        Map.Entry<byte[], byte[]> floor = ends.floorEntry(from);
        byte[] start = floor != null && isBefore(from, floor.getValue()) ? floor.getKey() : from;
        byte[] next = from;
        boolean isEndCovered = false;
        for (Iterator<Map.Entry<byte[], byte[]>> later = ends.tailMap(start).entrySet().iterator(); !isEndCovered && later.hasNext();) {
            Map.Entry<byte[], byte[]> known = later.next();
            if (!isBefore(known.getKey(), to)) {
                break;
            }
            if (Arrays.compareUnsigned(next, known.getKey()) < 0) {
                parts.add(new Range(next, known.getKey()));
            }
            next = known.getValue();
            isEndCovered = next.length == 0 || !isBefore(next, to);
            later.remove();
        }
        if (!isEndCovered) {
            parts.add(new Range(next, to));
        }
        ends.put(start, isEndCovered ? next : to);
        return parts;
    }

    /** The key has a value again. */
    void remove(byte[] key) {
        Map.Entry<byte[], byte[]> floor = ends.floorEntry(key);
        if (floor == null || !isBefore(key, floor.getValue())) {
            return;
        }
        ends.remove(floor.getKey());
        if (!Arrays.equals(floor.getKey(), key)) {
            ends.put(floor.getKey(), key);
        }
        byte[] after = Arrays.copyOf(key, key.length + 1);
        if (isBefore(after, floor.getValue())) {
            ends.put(after, floor.getValue());
        }
    }

    private static boolean isBefore(byte[] key, byte[] end) {
        return end.length == 0 || Arrays.compareUnsigned(key, end) < 0;
    }
}
