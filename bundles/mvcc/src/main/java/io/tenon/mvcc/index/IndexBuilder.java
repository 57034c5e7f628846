package io.tenon.mvcc.index;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Builds a tree of changes that come by key: full leaves from left to right, then the branches above them. No key is searched from the
 * root. Used once.
 */
final class IndexBuilder {
    private final long epoch;
    private final LeafWriter writer = new LeafWriter();
    private final List<IndexNode> leaves = new ArrayList<>();
    /** Between the leaves. */
    private final List<byte[]> bounds = new ArrayList<>();
    /** The complete keys of the next leaf. */
    private final List<Leaf.Entry> entries = new ArrayList<>();
    private long entryKeyBytes;
    /** Has only the last key, which may get more revisions. */
    private Leaf last;
    private byte[] lastKey = {};

    IndexBuilder(long epoch) {
        this.epoch = epoch;
        last = new Leaf(epoch);
    }

    /** Keys ascend, and so do the revisions of each. @throws IllegalStateException a revision does not follow the one before */
    void add(byte[] key, NewRevision newRevision) {
        if (last.count() > 0 && Arrays.equals(key, lastKey)) {
            writer.addRevision(last, 0, newRevision);
            return;
        }
        closeKey();
        if (entries.size() == Leaf.MAX_KEYS || entryKeyBytes + key.length > Leaf.MAX_KEY_BYTES) {
            closeLeaf();
        }
        writer.addKey(last, 0, key, newRevision);
        lastKey = key;
    }

    private void closeKey() {
        if (last.count() > 0) {
            entries.add(last.entry(0));
            entryKeyBytes += lastKey.length;
            last = new Leaf(epoch);
        }
    }

    private void closeLeaf() {
        if (entries.isEmpty()) {
            return;
        }
        Leaf leaf = Leaf.of(epoch, entries);
        if (!leaves.isEmpty()) {
            bounds.add(((Leaf) leaves.getLast()).boundBefore(leaf));
        }
        leaves.add(leaf);
        entries.clear();
        entryKeyBytes = 0;
    }

    IndexNode finish() {
        closeKey();
        closeLeaf();
        return leaves.isEmpty() ? new Leaf(epoch) : join(leaves, bounds);
    }

    private IndexNode join(List<IndexNode> nodes, List<byte[]> between) {
        if (nodes.size() == 1) {
            return nodes.getFirst();
        }
        int parents = Math.ceilDiv(nodes.size(), Branch.MOST_CHILDREN);
        List<IndexNode> branches = new ArrayList<>(parents);
        List<byte[]> betweenBranches = new ArrayList<>(parents);
        for (int parent = 0; parent < parents; parent++) {
            int from = (int) ((long) nodes.size() * parent / parents);
            int to = (int) ((long) nodes.size() * (parent + 1) / parents);
            if (parent > 0) {
                betweenBranches.add(between.get(from - 1));
            }
            branches.add(Branch.of(epoch, nodes.subList(from, to).toArray(IndexNode[]::new), between.subList(from, to - 1).toArray(byte[][]::new)));
        }
        return join(branches, betweenBranches);
    }
}
