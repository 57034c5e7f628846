package io.tenon.history;

import java.util.Arrays;

/** The revisions in which one action has deleted a key. Thread-safe. */
final class ActionRevisions {
    private long[] sorted = new long[1];
    private int count;
    private long lastAdded;

    synchronized void add(long revision) {
        lastAdded = revision;
        int found = Arrays.binarySearch(sorted, 0, count, revision);
        if (found >= 0) {
            return;
        }
        if (count == sorted.length) {
            sorted = Arrays.copyOf(sorted, 2 * count);
        }
        int at = -found - 1;
        System.arraycopy(sorted, at, sorted, at + 1, count++ - at);
        sorted[at] = revision;
    }

    synchronized boolean contains(long revision) {
        return Arrays.binarySearch(sorted, 0, count, revision) >= 0;
    }

    synchronized int count() {
        return count;
    }

    synchronized long lastAdded() {
        return lastAdded;
    }

    /** Ascending. */
    synchronized long[] toArray() {
        return Arrays.copyOf(sorted, count);
    }
}
