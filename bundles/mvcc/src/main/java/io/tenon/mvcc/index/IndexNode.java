package io.tenon.mvcc.index;

/**
 * A node of the tree. Nodes of the writer's epoch are its own and are changed in place; all others may be held by readers and never change.
 * The sums describe the subtree.
 */
abstract sealed class IndexNode permits Leaf, Branch {
    /** As in every heap that bin/tenon chooses. */
    static final int REFERENCE_BYTES = 4;
    private static final int ARRAY_HEADER_BYTES = 16;

    /** The writer's epoch in which this node was made. */
    final long epoch;
    /** All keys, deleted ones included. */
    int keyCount;
    /** Keys whose newest revision is not a tombstone. */
    int live;
    /** Keys that compaction may find something of: more than one revision, or a tombstone. */
    int stale;
    /** No revision in it is above this one. */
    long newest;
    /** The heap that all its objects take. */
    long heapBytes;

    IndexNode(long epoch) {
        this.epoch = epoch;
    }

    /** Entries of this node itself. */
    abstract int count();

    /** The subtree as nested arrays, for the next version of the bundle. */
    abstract Object[] park();

    static IndexNode unpark(Object[] parked) {
        return parked[0] instanceof byte[] ? Leaf.unpark(parked) : Branch.unpark(parked);
    }

    void copySums(IndexNode other) {
        keyCount = other.keyCount;
        live = other.live;
        stale = other.stale;
        newest = other.newest;
        heapBytes = other.heapBytes;
    }

    /** The heap that an array with this content takes. */
    static long arrayBytes(long contentBytes) {
        return ARRAY_HEADER_BYTES + (contentBytes + Long.BYTES - 1 & -Long.BYTES);
    }
}
