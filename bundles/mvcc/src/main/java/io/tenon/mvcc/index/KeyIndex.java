package io.tenon.mvcc.index;

import java.util.List;
import java.util.Optional;

/**
 * The index's writer. Owned by the apply loop. Changes are seen at once through {@link #current()}, and by other threads only after
 * {@link #freeze()}.
 */
public final class KeyIndex {
    private IndexNode root;
    private long epoch = 1;
    private boolean frozen;
    private IndexView view;
    private final LeafWriter writer = new LeafWriter();
    private final CompactionSweep sweep = new CompactionSweep();
    // The node that the present change split off below; read on the way back to the root.
    private IndexNode right;
    private byte[] rightBound;

    public KeyIndex() {
        this(new Leaf(0));
    }

    private KeyIndex(IndexNode root) {
        this.root = root;
        view = new IndexView(root);
    }

    /** The keys and revisions now; for the writer's own thread, until the next change. */
    public IndexView current() {
        if (view.root() != root) {
            view = new IndexView(root);
        }
        return view;
    }

    /** Makes the tree as it is now one that never changes, for any thread. */
    public IndexView freeze() {
        if (!frozen) {
            epoch++;
            frozen = true;
        }
        return current();
    }

    /** The heap that the index takes, without the nodes that only older views have. Takes constant time. */
    public long heapBytes() {
        return root.heapBytes;
    }

    /** The number of keys, with the deleted ones that are not compacted yet. */
    public long keyCount() {
        return root.keyCount;
    }

    /** Adds a put. {@code after} gets the resulting creation and version. Revisions of a key must ascend. */
    public void put(byte[] key, long main, long sub, KeyVersion after) {
        change(key, new NewRevision(main, sub, NewRevision.DERIVED, 0, after));
    }

    /** Adds a tombstone. False, and nothing is changed, when the key has no value. */
    public boolean remove(byte[] key, long main, long sub) {
        if (!current().find(key, Long.MAX_VALUE, new KeyVersion())) {
            return false;
        }
        change(key, new NewRevision(main, sub, NewRevision.TOMBSTONE, 0, new KeyVersion()));
        return true;
    }

    /**
     * Adds stored rows. Those of a key come in order of their revisions.
     *
     * @throws IllegalStateException a row does not follow from the rows before
     */
    void load(RowBuffer rows) {
        KeyVersion unread = new KeyVersion();
        int[] byKey = new RowBuffer.KeySort(rows).sorted();
        if (root.count() > 0) {
            for (int row : byKey) {
                change(rows.key(row), rows.change(row, unread));
            }
            return;
        }
        IndexBuilder tree = new IndexBuilder(epoch);
        for (int row : byKey) {
            tree.add(rows.key(row), rows.change(row, unread));
        }
        frozen = false;
        root = tree.finish();
    }

    /**
     * Forgets a bounded number of revisions that no reader at {@code revision} or above can see. Of each key the newest one not above it
     * stays, unless that is a tombstone below it; older ones go first, so that an interrupted compaction leaves a proper index.
     *
     * @param from where to begin: an empty array, or the result of the previous call
     * @param most about how many revisions to forget
     * @return the key to continue with; empty after the last one
     */
    public Optional<byte[]> compact(byte[] from, long revision, int most, DropVisitor dropped) {
        frozen = false;
        root = sweep.run(root, epoch, new CompactionSweep.Task(from, revision, most, dropped));
        while (root instanceof Branch branch && branch.count() <= 1) {
            root = branch.count() == 0 ? new Leaf(epoch) : branch.child(0);
        }
        return sweep.next();
    }

    /** JDK arrays alone. */
    public Object[] park() {
        return root.park();
    }

    public static KeyIndex unpark(Object[] parked) {
        return new KeyIndex(IndexNode.unpark(parked));
    }

    private void change(byte[] key, NewRevision newRevision) {
        frozen = false;
        right = null;
        root = change(root, key, newRevision);
        if (right != null) {
            root = Branch.of(epoch, root, rightBound, right);
            right = null;
        }
    }

    private IndexNode change(IndexNode node, byte[] key, NewRevision newRevision) {
        return switch (node) {
            case Leaf leaf -> changeLeaf(leaf.owned(epoch), key, newRevision);
            case Branch branch -> changeBranch(branch.owned(epoch), key, newRevision);
        };
    }

    private IndexNode changeBranch(Branch branch, byte[] key, NewRevision newRevision) {
        int i = branch.childOf(key);
        branch.heapBytes -= branch.child(i).heapBytes;
        branch.replace(i, change(branch.child(i), key, newRevision));
        branch.heapBytes += branch.child(i).heapBytes;
        writer.adjustSums(branch, newRevision.main());
        if (right == null) {
            return branch;
        }
        branch.insert(i, rightBound, right);
        right = null;
        if (branch.count() <= Branch.MOST_CHILDREN) {
            return branch;
        }
        int middle = branch.count() / 2;
        right = branch.part(middle, branch.count());
        rightBound = branch.bound(middle - 1);
        return branch.part(0, middle);
    }

    private IndexNode changeLeaf(Leaf leaf, byte[] key, NewRevision newRevision) {
        int i = leaf.find(key);
        if (i >= 0) {
            writer.addRevision(leaf, i, newRevision);
        } else {
            writer.addKey(leaf, -(i + 1), key, newRevision);
        }
        writer.adjustSums(leaf, newRevision.main());
        if (i >= 0 || !leaf.overflows()) {
            return leaf;
        }
        // Also for ascending keys. If the new key got a leaf of its own, descending keys behind a full leaf would each get one.
        List<Leaf> halves = leaf.halves();
        right = halves.getLast();
        rightBound = halves.getFirst().boundBefore(halves.getLast());
        return halves.getFirst();
    }

    /** Receives the revisions that compaction forgets. */
    @FunctionalInterface
    public interface DropVisitor {

        void dropped(long main, long sub, boolean tombstone);
    }
}
