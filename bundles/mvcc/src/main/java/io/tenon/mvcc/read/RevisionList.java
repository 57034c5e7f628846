package io.tenon.mvcc.read;

import java.util.Arrays;

/**
 * The rows of an answer, in its order, by main and sub revision. A list of ten million keys must not take the memory of
 * its index, so a row takes four bytes if revisions are close to one another, as in practice. Filled and read by one thread at a time.
 */
public final class RevisionList {
    private int size;
    private long base;
    /** Distances of the main revisions to the first one; empty once one of them did not fit. */
    private int[] near = new int[16];
    /** The main revisions themselves, once a distance did not fit. */
    private long[] far = new long[0];
    /** Empty as long as all are zero: a put of its own. */
    private int[] subs = new int[0];

    /** The most that a list of this many rows takes, if none of their revisions is above the given one. */
    static long maxHeapBytes(long rows, long revision) {
        // While the list changes to whole revisions, it has all three arrays.
        return rows * (revision <= Integer.MAX_VALUE ? 2 * Integer.BYTES : 2 * Integer.BYTES + Long.BYTES);
    }

    public void add(long main, long sub) {
        if (size == 0) {
            base = main;
        }
        if (far.length == 0 && (int) (main - base) != main - base) {
            spread();
        }
        grow();
        if (far.length == 0) {
            near[size] = (int) (main - base);
        } else {
            far[size] = main;
        }
        if (sub != 0 && subs.length == 0) {
            subs = new int[Math.max(near.length, far.length)];
        }
        if (subs.length > 0) {
            subs[size] = Math.toIntExact(sub);
        }
        size++;
    }

    private void spread() {
        long[] mains = new long[near.length];
        for (int i = 0; i < size; i++) {
            mains[i] = main(i);
        }
        far = mains;
        near = new int[0];
    }

    private void grow() {
        int room = Math.max(near.length, far.length);
        if (size == room) {
            resize(room + (room >> 1) + 1);
        }
    }

    /** Makes space for exactly this many rows, which are no fewer than the list has. */
    void resize(int rows) {
        if (far.length == 0) {
            near = Arrays.copyOf(near, rows);
        } else {
            far = Arrays.copyOf(far, rows);
        }
        if (subs.length > 0) {
            subs = Arrays.copyOf(subs, rows);
        }
    }

    int size() {
        return size;
    }

    long main(int i) {
        return far.length == 0 ? base + near[i] : far[i];
    }

    /** False if all sub revisions are zero. */
    boolean hasSubs() {
        return subs.length > 0;
    }

    long sub(int i) {
        return subs.length == 0 ? 0 : subs[i];
    }

    /** Their size in the heap. */
    long heapBytes() {
        return (long) Integer.BYTES * (near.length + subs.length) + (long) Long.BYTES * far.length;
    }

    /** The same rows in another order, or some of them. */
    RevisionList pick(int[] order, int count) {
        RevisionList picked = new RevisionList();
        picked.resize(count);
        for (int i = 0; i < count; i++) {
            picked.add(main(order[i]), sub(order[i]));
        }
        return picked;
    }
}
