package io.tenon.mvcc.index;

import java.util.Arrays;
import java.util.Optional;

/**
 * One bounded slice of a compaction. Subtrees without revisions to forget are skipped by their sums, so the cost follows
 * the changes since the last compaction and not the number of keys.
 */
final class CompactionSweep {
    /** A slice also ends after checking this many keys per revision it may forget. */
    private static final int KEYS_PER_REVISION = 16;
    /** Neighbours that together are this full become one. */
    private static final int JOIN_KEYS = Leaf.MAX_KEYS * 3 / 4;
    private static final int JOIN_BYTES = Leaf.MAX_KEY_BYTES / 2;

    private final RevisionCursor revisionCursor = new RevisionCursor();
    private byte[] scratch = new byte[256];
    private long epoch;
    private Task order;
    private int dropsLeft;
    private long looksLeft;
    private byte[] next;

    /** The task of a slice. */
    record Task(byte[] from, long revision, int most, KeyIndex.DropVisitor dropped) {
    }

    /** Returns the root after it. */
    IndexNode run(IndexNode root, long writerEpoch, Task what) {
        epoch = writerEpoch;
        order = what;
        dropsLeft = what.most();
        looksLeft = (long) what.most() * KEYS_PER_REVISION;
        next = null;
        return sweep(root);
    }

    /** Where the next slice begins; empty when the last key was seen. */
    Optional<byte[]> next() {
        return Optional.ofNullable(next);
    }

    private IndexNode sweep(IndexNode node) {
        if (node.stale == 0) {
            return node;
        }
        return switch (node) {
            case Leaf leaf -> sweepLeaf(leaf);
            case Branch branch -> sweepBranch(branch);
        };
    }

    private IndexNode sweepBranch(Branch branch) {
        Branch own = branch;
        for (int i = branch.childOf(order.from()); i < own.count() && next == null; i++) {
            IndexNode before = own.child(i);
            IndexNode after = sweep(before);
            if (after == before && after.epoch != epoch) {
                continue;
            }
            own = own.owned(epoch);
            own.replace(i, after);
            if (after.count() == 0) {
                own.remove(i--);
            } else if (i > 0 && joinable(own.child(i - 1), after)) {
                own.replace(i - 1, join(own.child(i - 1), own.bound(i - 1), after));
                own.remove(i--);
            }
        }
        if (own.epoch == epoch) {
            own.sumUp();
        }
        return own;
    }

    private boolean joinable(IndexNode left, IndexNode right) {
        return left.count() + right.count() <= JOIN_KEYS && !(left instanceof Leaf a && right instanceof Leaf b && !isSmallerJoined(a, b));
    }

    /** A compaction has to free memory, and joined leaves may have a shorter common prefix. */
    private boolean isSmallerJoined(Leaf left, Leaf right) {
        return KeyBlock.keyBytes(left.keys()) + KeyBlock.keyBytes(right.keys()) <= JOIN_BYTES
                && left.join(right, epoch).heapBytes <= left.heapBytes + right.heapBytes;
    }

    private IndexNode join(IndexNode left, byte[] bound, IndexNode right) {
        return switch (left) {
            case Leaf leaf -> leaf.join((Leaf) right, epoch);
            case Branch branch -> branch.join(bound, (Branch) right, epoch);
        };
    }

    private IndexNode sweepLeaf(Leaf leaf) {
        Leaf own = leaf;
        int i = leaf.ceiling(order.from());
        while (i < own.count()) {
            if (dropsLeft <= 0 || looksLeft-- <= 0) {
                next = own.key(i);
                break;
            }
            int drops = drops(own, i);
            if (drops == 0) {
                i++;
            } else {
                own = own.owned(epoch);
                dropOldest(own, i, Math.min(drops, dropsLeft)); // and look at the same key again
            }
        }
        if (own.epoch == epoch) {
            own.sumUp();
        }
        return own;
    }

    /** How many revisions of the oldest run of a key are to be forgotten. When that is 0, no newer run has any to forget. */
    private int drops(Leaf leaf, int i) {
        leaf.open(i, revisionCursor);
        if (!leaf.hasHistory(i)) {
            int total = revisionCursor.remaining() + 1;
            return total - kept(total);
        }
        OlderRevisions olderRevisions = leaf.history(i);
        RevisionChunk oldest = olderRevisions.oldest();
        if (oldestOfNext(olderRevisions) <= order.revision()) {
            return oldest.count();
        }
        revisionCursor.open(oldest.run(), 0);
        return oldest.count() - kept(oldest.count());
    }

    /** The oldest revision of the run that follows the oldest one; {@link #run} stands at the newest of the leaf. */
    private long oldestOfNext(OlderRevisions olderRevisions) {
        if (olderRevisions.single()) {
            revisionCursor.seek(Long.MIN_VALUE);
        }
        return olderRevisions.oldestAfterFirst(revisionCursor.main());
    }

    /** How many revisions of the run that is open stay: those above, and the newest one not above unless it is a tombstone below. */
    private int kept(int total) {
        int above = 0;
        while (revisionCursor.main() > order.revision()) {
            above++;
            if (!revisionCursor.older()) {
                return total;
            }
        }
        return revisionCursor.tombstone() && revisionCursor.main() < order.revision() ? above : above + 1;
    }

    private void dropOldest(Leaf leaf, int i, int drops) {
        dropsLeft -= drops;
        if (!leaf.hasHistory(i)) {
            leaf.open(i, revisionCursor);
            int kept = revisionCursor.remaining() + 1 - drops;
            report(kept, drops);
            if (kept == 0) {
                leaf.remove(i);
            } else {
                leaf.replaceRun(i, scratch, truncate(leaf.runs(), leaf.runStart(i), kept));
            }
            return;
        }
        OlderRevisions olderRevisions = leaf.history(i);
        RevisionChunk oldest = olderRevisions.oldest();
        revisionCursor.open(oldest.run(), 0);
        report(oldest.count() - drops, drops);
        if (drops < oldest.count()) {
            int length = truncate(oldest.run(), 0, oldest.count() - drops);
            leaf.history(i, olderRevisions.withOldest(RevisionChunk.of(Arrays.copyOf(scratch, length))));
        } else if (olderRevisions.single()) {
            leaf.dropHistory(i);
        } else {
            leaf.history(i, olderRevisions.withoutOldest());
        }
    }

    /** Reports the oldest revisions of the current run, oldest first. */
    private void report(int skip, int drops) {
        for (int k = 0; k < skip; k++) {
            revisionCursor.older();
        }
        RevisionRow[] rows = new RevisionRow[drops];
        for (int k = drops - 1; k >= 0; k--) {
            rows[k] = new RevisionRow(revisionCursor.main(), revisionCursor.sub(), revisionCursor.tombstone());
            revisionCursor.older();
        }
        for (RevisionRow row : rows) {
            order.dropped().dropped(row.main(), row.sub(), row.tombstone());
        }
    }

    /** Writes the newest revisions of a run to the scratch block; returns their length. */
    private int truncate(byte[] bytes, int at, int kept) {
        revisionCursor.open(bytes, at);
        RevisionCursor.Revision newest = RevisionCursor.Revision.of(revisionCursor);
        int from = revisionCursor.place();
        for (int k = 1; k < kept; k++) {
            revisionCursor.older();
        }
        int rest = revisionCursor.place() - from;
        if (scratch.length < rest + RevisionCursor.HEAD_BYTES) {
            scratch = new byte[rest * 2 + RevisionCursor.HEAD_BYTES];
        }
        int head = RevisionCursor.writeHead(scratch, 0, newest, kept - 1);
        System.arraycopy(bytes, from, scratch, head, rest);
        return head + rest;
    }
}
