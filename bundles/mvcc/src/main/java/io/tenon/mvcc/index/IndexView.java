package io.tenon.mvcc.index;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The index as it was when it was frozen. Any number of threads. An empty {@code to} means no upper bound; a range whose end is not above
 * its start is empty.
 */
public final class IndexView {
    private static final byte[] UNBOUNDED = new byte[0];
    private final IndexNode root;

    IndexView(IndexNode root) {
        this.root = root;
    }

    /** An index without keys. */
    public static IndexView empty() {
        return new IndexView(new Leaf(0));
    }

    /** Receives the keys of a range in ascending order. */
    @FunctionalInterface
    public interface Visitor {

        /**
         * @param found valid during this call
         * @return false to stop
         */
        boolean key(KeyVersion found);
    }

    /** Finds the version of a key that was valid at a revision. False when it had none then; {@code into} is undefined in that case. */
    public boolean find(byte[] key, long atRevision, KeyVersion into) {
        Leaf leaf = leafOf(key);
        int i = leaf.find(key);
        if (i < 0) {
            return false;
        }
        RevisionCursor revisionCursor = new RevisionCursor();
        if (!seek(leaf, i, atRevision, revisionCursor)) {
            return false;
        }
        into.set(revisionCursor);
        into.key(leaf, i);
        return true;
    }

    /** Visits the keys of {@code [from, to)} that had a value at a revision. */
    public void scan(byte[] from, byte[] to, long atRevision, Visitor visitor) {
        new Scan(to, atRevision, visitor).visit(root, from);
    }

    /** Number of keys in {@code [from, to)} that had a value at a revision. Logarithmic while nothing in the range changed since. */
    public long count(byte[] from, byte[] to, long atRevision) {
        if (to.length > 0 && Arrays.compareUnsigned(from, to) >= 0) {
            return 0;
        }
        return count(root, from, to, atRevision);
    }

    /** Number of keys in {@code [from, to)}, with the deleted ones that are not compacted yet. No scan of the range visits more. Logarithmic. */
    public long keyCount(byte[] from, byte[] to) {
        return Math.max(0, (to.length == 0 ? root.keyCount : keysBelow(to)) - keysBelow(from));
    }

    private long keysBelow(byte[] key) {
        long count = 0;
        IndexNode node = root;
        while (node instanceof Branch branch) {
            int child = branch.childOf(key);
            for (int i = 0; i < child; i++) {
                count += branch.child(i).keyCount;
            }
            node = branch.child(child);
        }
        return count + ((Leaf) node).ceiling(key);
    }

    /** All kept revisions of a key, newest first. */
    public List<RevisionRow> revisions(byte[] key) {
        List<RevisionRow> revisions = new ArrayList<>();
        Leaf leaf = leafOf(key);
        int i = leaf.find(key);
        if (i >= 0) {
            collect(leaf.open(i, new RevisionCursor()), revisions);
            RevisionChunk[] chunks = leaf.hasHistory(i) ? leaf.history(i).chunks() : new RevisionChunk[0];
            for (int c = chunks.length - 1; c >= 0; c--) {
                collect(new RevisionCursor().open(chunks[c].run(), 0), revisions);
            }
        }
        return revisions;
    }

    /** True when this revision of the key is kept. */
    public boolean knows(byte[] key, RevisionRow row) {
        Leaf leaf = leafOf(key);
        int i = leaf.find(key);
        if (i < 0) {
            return false;
        }
        RevisionCursor revisionCursor = new RevisionCursor();
        boolean found = leaf.open(i, revisionCursor).seek(row.main()) || leaf.hasHistory(i) && leaf.history(i).seek(row.main(), revisionCursor);
        while (found && revisionCursor.main() == row.main()) {
            if (revisionCursor.sub() == row.sub() && revisionCursor.tombstone() == row.tombstone()) {
                return true;
            }
            found = revisionCursor.older();
        }
        // Revisions of one request may be on both sides of a seam between runs.
        return revisions(key).contains(row);
    }

    /** Revisions that are kept of all keys, deletions included. Goes through the whole index. */
    public long revisionCount() {
        return revisionCount(root);
    }

    private static long revisionCount(IndexNode node) {
        return switch (node) {
            case Leaf leaf -> revisionsOf(leaf);
            case Branch branch -> {
                long count = 0;
                for (int i = 0; i < branch.count(); i++) {
                    count += revisionCount(branch.child(i));
                }
                yield count;
            }
        };
    }

    private static long revisionsOf(Leaf leaf) {
        long count = 0;
        for (int i = 0; i < leaf.count(); i++) {
            RevisionCursor revisionCursor = leaf.open(i, new RevisionCursor());
            do {
                count++;
            } while (revisionCursor.older());
            count += leaf.hasHistory(i) ? leaf.history(i).count() : 0;
        }
        return count;
    }

    /** Keys that have a value now. */
    public long size() {
        return root.live;
    }

    private Leaf leafOf(byte[] key) {
        IndexNode node = root;
        while (node instanceof Branch branch) {
            node = branch.child(branch.childOf(key));
        }
        return (Leaf) node;
    }

    private static void collect(RevisionCursor revisionCursor, List<RevisionRow> into) {
        do {
            into.add(new RevisionRow(revisionCursor.main(), revisionCursor.sub(), revisionCursor.tombstone()));
        } while (revisionCursor.older());
    }

    /** Goes to the version of key i valid at a revision; false when there is none. */
    private static boolean seek(Leaf leaf, int i, long atRevision, RevisionCursor revisionCursor) {
        boolean found = leaf.open(i, revisionCursor).seek(atRevision)
                || leaf.hasHistory(i) && leaf.history(i).seek(atRevision, revisionCursor);
        return found && !revisionCursor.tombstone();
    }

    private static long count(IndexNode node, byte[] from, byte[] to, long atRevision) {
        boolean whole = from.length == 0 && to.length == 0;
        if (whole && node.newest <= atRevision) {
            return node.live;
        }
        return switch (node) {
            case Leaf leaf -> countLeaf(leaf, from, to, atRevision);
            case Branch branch -> countBranch(branch, from, to, atRevision);
        };
    }

    private static long countBranch(Branch branch, byte[] from, byte[] to, long atRevision) {
        int first = branch.childOf(from);
        int last = to.length == 0 ? branch.count() - 1 : branch.childOf(to);
        long count = 0;
        for (int i = first; i <= last; i++) {
            count += count(branch.child(i), i == first ? from : UNBOUNDED, i == last ? to : UNBOUNDED, atRevision);
        }
        return count;
    }

    private static long countLeaf(Leaf leaf, byte[] from, byte[] to, long atRevision) {
        int end = to.length == 0 ? leaf.count() : leaf.ceiling(to);
        long count = 0;
        RevisionCursor revisionCursor = new RevisionCursor();
        for (int i = leaf.ceiling(from); i < end; i++) {
            count += seek(leaf, i, atRevision, revisionCursor) ? 1 : 0;
        }
        return count;
    }

    IndexNode root() {
        return root;
    }

    /** One pass over a range. */
    private static final class Scan {
        private final byte[] to;
        private final long atRevision;
        private final Visitor visitor;
        private final RevisionCursor revisionCursor = new RevisionCursor();
        private final KeyVersion found = new KeyVersion();

        Scan(byte[] to, long atRevision, Visitor visitor) {
            this.to = to;
            this.atRevision = atRevision;
            this.visitor = visitor;
        }

        /** False when the scan is over. */
        boolean visit(IndexNode node, byte[] from) {
            // Deleted keys stay until a compaction, and each scan of their range would visit them.
            if (node.live == 0 && node.newest <= atRevision) {
                return true;
            }
            return switch (node) {
                case Leaf leaf -> visitLeaf(leaf, from);
                case Branch branch -> visitBranch(branch, from);
            };
        }

        private boolean visitBranch(Branch branch, byte[] from) {
            int first = branch.childOf(from);
            for (int i = first; i < branch.count(); i++) {
                if (!visit(branch.child(i), i == first ? from : UNBOUNDED)) {
                    return false;
                }
            }
            return true;
        }

        private boolean visitLeaf(Leaf leaf, byte[] from) {
            int end = to.length == 0 ? leaf.count() : leaf.ceiling(to);
            for (int i = leaf.ceiling(from); i < end; i++) {
                if (seek(leaf, i, atRevision, revisionCursor)) {
                    found.set(revisionCursor);
                    found.key(leaf, i);
                    if (!visitor.key(found)) {
                        return false;
                    }
                }
            }
            return end == leaf.count();
        }
    }
}
