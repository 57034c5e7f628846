package io.tenon.bolt;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Changes many keys of a tree at once: every page on the way to a changed key is replaced once. Owned by the writer of the file.
 *
 * <p>The key of a branch's element equals the first key of its child: bolt uses it to find the child again. A page that is left with less than a quarter is
 * merged with the page beside it. A page that gets too large is split evenly, except at the right end of a tree, where ascending keys would leave half
 * of every page empty.
 */
public final class TreeEdit {
    private static final int FEWEST_CHILDREN = 2;
    private static final int UNDERFULL_SHARE = 4;
    /** A bucket with a single leaf up to this fraction of a page is stored within its element. */
    private static final int INLINE_SHARE = 4;

    private final PageSource source;
    private final PageTarget target;
    private final int pageBytes;
    private final int fullBytes;

    /** Notified of added and removed rows. */
    public interface Observer {

        void added(byte[] key, byte[] value);

        void removed(byte[] key, byte[] value);

        /** Ignores all changes. */
        Observer NONE = new Observer() {
            @Override
            public void added(byte[] key, byte[] value) {
                // Not counted.
            }

            @Override
            public void removed(byte[] key, byte[] value) {
                // Not counted.
            }
        };
    }

    /** The position of a subtree: at the right end of its tree, or not. */
    private enum Edge { INNER, RIGHT }

    /** A new subtree: already saved, or to be saved once it is known whether it is merged. */
    private sealed interface Part {
        record Saved(byte[] firstKey, long page) implements Part {
        }

        record Unsaved(Draft draft) implements Part {
        }
    }

    /** The changes of one bucket. */
    private record Work(List<Change> changes, Observer observer) {
        Work part(int from, int to) {
            return new Work(changes.subList(from, to), observer);
        }
    }

    public TreeEdit(PageSource source, PageTarget target) {
        this.source = source;
        this.target = target;
        pageBytes = target.pageSizeBytes();
        fullBytes = pageBytes * 9 / 10;
    }

    /** @param changes with keys strictly ascending in unsigned byte order */
    public BoltBucket bucket(BoltBucket before, List<Change> changes, Observer observer) throws IOException {
        Page root = before.root(source);
        Part after = top(root, new Work(changes, observer));
        if (!before.isInline()) {
            target.free(root);
        }
        if (after instanceof Part.Unsaved(Draft draft) && draft.isLeaf() && draft.sizeBytes() <= pageBytes / INLINE_SHARE && !draft.hasBuckets()) {
            return before.with(draft);
        }
        return before.at(save(after));
    }

    /**
     * Changes the tree of the buckets.
     *
     * @return its new root
     */
    public long root(long before, List<Change> changes) throws IOException {
        Page root = source.page(before);
        long after = save(top(root, new Work(changes, Observer.NONE)));
        target.free(root);
        return after;
    }

    /** Builds the root of a file's first transaction. */
    public long newRoot(List<Change> changes) throws IOException {
        return save(top(Page.emptyLeaf(), new Work(changes, Observer.NONE)));
    }

    private long save(Part part) throws IOException {
        return switch (part) {
            case Part.Saved(byte[] _, long page) -> page;
            case Part.Unsaved(Draft draft) -> target.add(draft);
        };
    }

    private Part top(Page root, Work work) throws IOException {
        List<Part> parts = changed(root, work, Edge.RIGHT, 0);
        while (parts.size() > 1) {
            parts = split(branch(parts), Edge.RIGHT);
        }
        if (parts.isEmpty()) {
            return new Part.Unsaved(Draft.leaf());
        }
        Part only = parts.getFirst();
        if (only instanceof Part.Unsaved(Draft draft) && !draft.isLeaf() && draft.count() == 1) {
            return new Part.Saved(draft.firstKey(), draft.onlyChild());
        }
        return only;
    }

    /** Returns the replacement of a page; the caller that referred to the page frees it. */
    private List<Part> changed(Page page, Work work, Edge edge, int level) throws IOException {
        if (level > BoltBucket.MOST_LEVELS) {
            throw new BoltException(page.id(), "is " + level + " levels deep");
        }
        if (page.isLeaf()) {
            return split(leaf(page, work), edge);
        }
        List<Part> children = settled(children(page, work, edge, level), edge);
        // A root with one child is not needed: the child replaces it.
        return level == 0 && children.size() == 1 ? children : split(branch(children), edge);
    }

    private Draft leaf(Page leaf, Work work) {
        Draft merged = Draft.leaf();
        int at = 0;
        for (Change change : work.changes) {
            int to = leaf.lowerBound(change.key());
            for (; at < to; at++) {
                merged.copy(leaf, at);
            }
            if (at < leaf.count() && leaf.isKey(at, change.key())) {
                work.observer.removed(change.key(), leaf.value(at));
                at++;
            }
            if (change.value().isPresent()) {
                merged.leafElement(change.flags(), change.key(), change.value().get());
                work.observer.added(change.key(), change.value().get());
            }
        }
        for (; at < leaf.count(); at++) {
            merged.copy(leaf, at);
        }
        return merged;
    }

    private List<Part> children(Page branch, Work work, Edge edge, int level) throws IOException {
        List<Part> children = new ArrayList<>();
        int from = 0;
        for (int i = 0; i < branch.count(); i++) {
            boolean last = i + 1 == branch.count();
            int to = last ? work.changes.size() : below(branch, i + 1, work.changes, from);
            if (from == to) {
                children.add(new Part.Saved(branch.key(i), branch.child(i)));
            } else {
                Page child = source.page(branch.child(i));
                children.addAll(changed(child, work.part(from, to), last ? edge : Edge.INNER, level + 1));
                target.free(child);
            }
            from = to;
        }
        return children;
    }

    /** The end of the changes that belong below a branch's element. */
    private static int below(Page branch, int element, List<Change> changes, int from) {
        int low = from;
        int high = changes.size();
        while (low < high) {
            int middle = low + high >>> 1;
            if (branch.compare(element, changes.get(middle).key()) > 0) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    /** Merges subtrees that are too small with the subtree beside them. */
    private List<Part> settled(List<Part> children, Edge edge) throws IOException {
        List<Part> settled = new ArrayList<>();
        for (int i = 0; i < children.size(); i++) {
            Part child = children.get(i);
            boolean growing = edge == Edge.RIGHT && i + 1 == children.size() && child instanceof Part.Unsaved(Draft draft) && draft.isLeaf();
            if (!settled.isEmpty() && (isUnderfull(child) && !growing || isUnderfull(settled.getLast()))) {
                Draft joined = draft(settled.removeLast());
                joined.addAll(draft(child));
                settled.addAll(split(joined, Edge.INNER));
            } else {
                settled.add(child);
            }
        }
        return settled;
    }

    private boolean isUnderfull(Part part) {
        return part instanceof Part.Unsaved(Draft draft)
                && (draft.sizeBytes() < pageBytes / UNDERFULL_SHARE || !draft.isLeaf() && draft.count() < FEWEST_CHILDREN);
    }

    private Draft draft(Part part) throws IOException {
        return switch (part) {
            case Part.Saved(byte[] _, long id) -> {
                Page page = source.page(id);
                target.free(page);
                yield Draft.of(page);
            }
            case Part.Unsaved(Draft draft) -> draft;
        };
    }

    private Draft branch(List<Part> children) throws IOException {
        Draft branch = Draft.branch();
        for (Part child : children) {
            switch (child) {
                case Part.Saved(byte[] firstKey, long page) -> branch.child(firstKey, page);
                case Part.Unsaved(Draft draft) -> branch.child(draft.firstKey(), target.add(draft));
            }
        }
        return branch;
    }

    private List<Part> split(Draft draft, Edge edge) {
        if (draft.count() == 0) {
            return List.of();
        }
        if (draft.sizeBytes() <= pageBytes && draft.count() < PageFormat.MOST_ELEMENTS) {
            return List.of(new Part.Unsaved(draft));
        }
        long pages = (draft.sizeBytes() + fullBytes - 1) / fullBytes;
        long enoughBytes = edge == Edge.RIGHT ? Long.MAX_VALUE : draft.sizeBytes() / pages;
        long mostBytes = edge == Edge.RIGHT ? fullBytes : pageBytes;
        int fewest = draft.isLeaf() ? 1 : FEWEST_CHILDREN;
        List<Part> parts = new ArrayList<>();
        Draft open = draft.another();
        for (int i = 0; i < draft.count(); i++) {
            boolean full = open.sizeBytes() >= enoughBytes || open.sizeBytes() + draft.elementBytes(i) > mostBytes
                    || open.count() == PageFormat.MOST_ELEMENTS - 1;
            if (full && open.count() >= fewest && draft.count() - i >= fewest) {
                parts.add(new Part.Unsaved(open));
                open = draft.another();
            }
            open.copy(draft, i);
        }
        parts.add(new Part.Unsaved(open));
        return List.copyOf(parts);
    }
}
