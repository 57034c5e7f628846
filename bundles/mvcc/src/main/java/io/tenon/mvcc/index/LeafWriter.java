package io.tenon.mvcc.index;

import java.nio.charset.StandardCharsets;

/** Adds revisions to leaves, and adjusts the sums of the nodes above them. One owner. */
final class LeafWriter {
    /** Older revisions of a key that stay in its leaf; when there are more, all move to a chunk of its history. */
    static final int MOST_INLINE = 24;

    private final RevisionCursor revisionCursor = new RevisionCursor();
    private byte[] scratch = new byte[256];
    private int keyChange;
    private int liveChange;
    private int staleChange;

    /** After a change below it, or in it. */
    void adjustSums(IndexNode node, long main) {
        node.keyCount += keyChange;
        node.live += liveChange;
        node.stale += staleChange;
        node.newest = Math.max(node.newest, main);
    }

    /** A key that the leaf does not have, at its place. */
    void addKey(Leaf leaf, int i, byte[] key, NewRevision newRevision) {
        RevisionCursor.Revision first = newRevision.tombstone()
                ? new RevisionCursor.Revision(newRevision.main(), newRevision.sub(), newRevision.main(), 0, true)
                : newRevision.derived() ? new RevisionCursor.Revision(newRevision.main(), newRevision.sub(), newRevision.main(), 1, false)
                : new RevisionCursor.Revision(newRevision.main(), newRevision.sub(), newRevision.created(), newRevision.version(), false);
        leaf.insert(i, key, scratch, RevisionCursor.writeHead(scratch, 0, first, 0));
        keyChange = 1;
        liveChange = first.tombstone() ? 0 : 1;
        staleChange = first.tombstone() ? 1 : 0;
        newRevision.after().set(first.main(), first.sub(), first.created(), first.version());
    }

    /** One more revision of a key that the leaf has. @throws IllegalStateException it does not follow the newest one */
    void addRevision(Leaf leaf, int i, NewRevision newRevision) {
        leaf.open(i, revisionCursor);
        RevisionCursor.Revision next = following(leaf, i, newRevision);
        boolean wasLive = !revisionCursor.tombstone();
        keyChange = 0;
        staleChange = Leaf.isStale(revisionCursor, leaf.hasHistory(i)) ? 0 : 1;
        liveChange = (next.tombstone() ? 0 : 1) - (wasLive ? 1 : 0);
        if (revisionCursor.remaining() >= MOST_INLINE) {
            spill(leaf, i);
            leaf.replaceRun(i, scratch, RevisionCursor.writeHead(scratch, 0, next, 0));
        } else {
            leaf.replaceRun(i, scratch, prepend(leaf, i, next));
        }
        newRevision.after().set(next.main(), next.sub(), next.created(), next.version());
    }

    /** Writes the run with one more revision in front to the scratch block; returns its length. */
    private int prepend(Leaf leaf, int i, RevisionCursor.Revision next) {
        int from = revisionCursor.place();
        int rest = leaf.runStart(i + 1) - from;
        int most = rest + RevisionCursor.HEAD_BYTES + RevisionCursor.OLDER_BYTES;
        if (scratch.length < most) {
            scratch = new byte[most * 2];
        }
        int at = RevisionCursor.writeHead(scratch, 0, next, revisionCursor.remaining() + 1);
        at = revisionCursor.writeAsOlder(scratch, at, next.main());
        System.arraycopy(leaf.runs(), from, scratch, at, rest);
        return at + rest;
    }

    private static void spill(Leaf leaf, int i) {
        RevisionChunk chunk = RevisionChunk.of(leaf.run(i));
        leaf.history(i, leaf.hasHistory(i) ? leaf.history(i).with(chunk) : OlderRevisions.of(chunk));
    }

    /** The revision that follows from a change of the one that {@link #revisionCursor} stands at. */
    private RevisionCursor.Revision following(Leaf leaf, int i, NewRevision newRevision) {
        if (newRevision.main() < revisionCursor.main()) {
            throw broken(leaf, i, newRevision);
        }
        if (newRevision.tombstone()) {
            return new RevisionCursor.Revision(newRevision.main(), newRevision.sub(), revisionCursor.created(), revisionCursor.version(), true);
        }
        long created = revisionCursor.tombstone() ? newRevision.main() : revisionCursor.created();
        long version = revisionCursor.tombstone() ? 1 : revisionCursor.version() + 1;
        if (!newRevision.derived() && (newRevision.created() != created || newRevision.version() != version)) {
            throw broken(leaf, i, newRevision);
        }
        return new RevisionCursor.Revision(newRevision.main(), newRevision.sub(), created, version, false);
    }

    private IllegalStateException broken(Leaf leaf, int i, NewRevision newRevision) {
        return new IllegalStateException("key " + new String(leaf.key(i), StandardCharsets.ISO_8859_1) + ": revision "
                + newRevision.main() + "/" + newRevision.sub() + " (created " + newRevision.created() + ", version " + newRevision.version()
                + ") does not follow " + revisionCursor.main() + "/" + revisionCursor.sub() + " (created " + revisionCursor.created() + ", version "
                + revisionCursor.version()
                + (revisionCursor.tombstone() ? ", deleted)" : ")"));
    }
}
