package io.tenon.mvcc.index;

import java.util.Arrays;

/** Children in key order; every key of child i is below {@code bounds[i]}, every key of child i + 1 is not. At least one child. */
final class Branch extends IndexNode {
    static final int MOST_CHILDREN = 64;
    /** The object, and the headers of its three arrays. */
    private static final int OBJECT_BYTES = 112;
    /** The references to a child and to a bound, half as many spare ones, and a head. */
    private static final int CHILD_BYTES = 3 * REFERENCE_BYTES + Long.BYTES;
    private IndexNode[] children;
    private byte[][] bounds;
    /** {@link KeyHeads} of the bounds, which all begin with {@link #prefix} bytes of the first one. */
    private long[] heads;
    private int prefix;
    private int count;

    private Branch(long epoch) {
        super(epoch);
    }

    static Branch of(long epoch, IndexNode left, byte[] bound, IndexNode right) {
        return of(epoch, new IndexNode[] {left, right}, new byte[][] {bound});
    }

    static Branch of(long epoch, IndexNode[] children, byte[][] bounds) {
        Branch branch = new Branch(epoch);
        branch.children = children;
        branch.bounds = bounds;
        branch.count = children.length;
        branch.rebuildHeads();
        branch.sumUp();
        return branch;
    }

    Branch owned(long writerEpoch) {
        if (epoch == writerEpoch) {
            return this;
        }
        Branch copy = new Branch(writerEpoch);
        copy.copySums(this);
        copy.children = Arrays.copyOf(children, count + 1);
        copy.bounds = Arrays.copyOf(bounds, count);
        copy.heads = heads; // replaced as a whole, never changed
        copy.prefix = prefix;
        copy.count = count;
        return copy;
    }

    @Override
    int count() {
        return count;
    }

    IndexNode child(int i) {
        return children[i];
    }

    byte[] bound(int i) {
        return bounds[i];
    }

    private void rebuildHeads() {
        int last = count - 2;
        prefix = last < 0 ? 0 : KeyHeads.common(bounds[0], bounds[last]);
        heads = new long[count - 1];
        for (int i = 0; i <= last; i++) {
            heads[i] = KeyHeads.of(bounds[i], prefix, bounds[i].length);
        }
    }

    /** The child that has a key, if any has. */
    int childOf(byte[] key) {
        if (count == 1) {
            return 0;
        }
        int order = Arrays.compareUnsigned(key, 0, Math.min(prefix, key.length), bounds[0], 0, prefix);
        if (order != 0) {
            return order < 0 ? 0 : count - 1;
        }
        long head = KeyHeads.of(key, prefix, key.length);
        // Keys that ascend always go there.
        return Long.compareUnsigned(head, heads[count - 2]) > 0 ? count - 1 : search(key, head);
    }

    private int search(byte[] key, long head) {
        int low = 0;
        int high = count - 1;
        while (low < high) {
            int middle = low + high >>> 1;
            int order = Long.compareUnsigned(head, heads[middle]);
            if (order == 0) {
                order = Arrays.compareUnsigned(key, bounds[middle]);
            }
            if (order < 0) {
                high = middle;
            } else {
                low = middle + 1;
            }
        }
        return low;
    }

    void replace(int i, IndexNode child) {
        children[i] = child;
    }

    /** Puts a child behind child i. */
    void insert(int i, byte[] bound, IndexNode child) {
        if (count == children.length) {
            children = Arrays.copyOf(children, count + count / 2 + 1);
            bounds = Arrays.copyOf(bounds, children.length - 1);
        }
        System.arraycopy(children, i + 1, children, i + 2, count - i - 1);
        System.arraycopy(bounds, i, bounds, i + 1, count - 1 - i);
        children[i + 1] = child;
        bounds[i] = bound;
        count++;
        heapBytes += CHILD_BYTES + arrayBytes(bound.length) + child.heapBytes;
        rebuildHeads();
    }

    void remove(int i) {
        int bound = Math.max(0, i - 1);
        System.arraycopy(children, i + 1, children, i, count - i - 1);
        if (count > 1) {
            System.arraycopy(bounds, bound + 1, bounds, bound, count - 2 - bound);
            bounds[count - 2] = null;
        }
        children[--count] = null;
        if (count > 0) {
            rebuildHeads();
        }
    }

    Branch part(int from, int to) {
        return of(epoch, Arrays.copyOfRange(children, from, to), Arrays.copyOfRange(bounds, from, to - 1));
    }

    Branch join(byte[] bound, Branch next, long writerEpoch) {
        IndexNode[] nodes = Arrays.copyOf(children, count + next.count);
        System.arraycopy(next.children, 0, nodes, count, next.count);
        byte[][] keys = Arrays.copyOf(bounds, nodes.length - 1);
        keys[count - 1] = bound;
        System.arraycopy(next.bounds, 0, keys, count, next.count - 1);
        return of(writerEpoch, nodes, keys);
    }

    void sumUp() {
        keyCount = 0;
        live = 0;
        stale = 0;
        newest = 0;
        heapBytes = OBJECT_BYTES;
        for (int i = 0; i < count; i++) {
            keyCount += children[i].keyCount;
            live += children[i].live;
            stale += children[i].stale;
            newest = Math.max(newest, children[i].newest);
            heapBytes += CHILD_BYTES + (i == 0 ? 0 : arrayBytes(bounds[i - 1].length)) + children[i].heapBytes;
        }
    }

    /** JDK arrays alone: children, bounds. */
    @Override
    Object[] park() {
        Object[] nodes = new Object[count];
        for (int i = 0; i < count; i++) {
            nodes[i] = children[i].park();
        }
        return new Object[] {nodes, Arrays.copyOf(bounds, count - 1)};
    }

    static Branch unpark(Object[] parked) {
        Object[] nodes = (Object[]) parked[0];
        IndexNode[] children = new IndexNode[nodes.length];
        for (int i = 0; i < nodes.length; i++) {
            children[i] = IndexNode.unpark((Object[]) nodes[i]);
        }
        return of(0, children, (byte[][]) parked[1]);
    }
}
