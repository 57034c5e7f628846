package io.tenon.watch;

import com.google.protobuf.ByteString;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Consumer;

/** Finds the watchers of a key: those of exactly this key by one hash lookup, then those of ranges. One thread. */
final class WatcherIndex<T extends WatcherIndex.Entry> {
    /** Linked, so that walking over all is in an order that histories decide, not hashes. */
    private final Map<OrderedKey, Bag<T>> single = new LinkedHashMap<>();
    private final IntervalTree<T> ranges = new IntervalTree<>();
    private int count;

    void add(T entry) {
        if (entry.range().single()) {
            single.computeIfAbsent(new OrderedKey(entry.range().from()), key -> new Bag<>()).add(entry);
        } else {
            ranges.add(entry);
        }
        count++;
    }

    void remove(T entry) {
        if (entry.range().single()) {
            Bag<T> bag = single.get(new OrderedKey(entry.range().from()));
            if (bag == null) {
                throw new IllegalStateException("no watcher of " + entry.range());
            }
            bag.remove(entry);
            if (bag.isEmpty()) {
                single.remove(new OrderedKey(entry.range().from()));
            }
        } else {
            ranges.remove(entry);
        }
        count--;
    }

    void match(ByteString key, Consumer<? super T> found) {
        if (!single.isEmpty()) {
            Bag<T> bag = single.get(new OrderedKey(key));
            if (bag != null) {
                bag.forEach(found);
            }
        }
        if (!ranges.isEmpty()) {
            ranges.match(key.toByteArray(), found);
        }
    }

    /** True if {@link #match} would find an entry. It does not visit them all. */
    boolean hasMatch(ByteString key) {
        return (!single.isEmpty() && single.containsKey(new OrderedKey(key))) || (!ranges.isEmpty() && ranges.hasMatch(key.toByteArray()));
    }

    void forEach(Consumer<? super T> consumer) {
        single.values().forEach(bag -> bag.forEach(consumer));
        ranges.forEach(consumer);
    }

    int count() {
        return count;
    }

    boolean isEmpty() {
        return count == 0;
    }

    /** Clients can choose keys that have one hash. A hash map finds such keys in logarithmic time only if it can compare them. */
    private record OrderedKey(ByteString bytes) implements Comparable<OrderedKey> {
        @Override
        public int compareTo(OrderedKey other) {
            return ByteString.unsignedLexicographicalComparator().compare(bytes, other.bytes);
        }
    }

    /** An entry of a {@link WatcherIndex}, of at most one at a time. */
    abstract static class Entry {
        private final KeyRange range;
        /** Its position in its {@link Bag}, so that removal needs no search; -1 if it is in none. Owned by the index. */
        int index = -1;

        Entry(KeyRange range) {
            this.range = range;
        }

        final KeyRange range() {
            return range;
        }
    }

    /** Entries of one key or range, without order: added and removed in constant time. {@code entries[i].index == i} for all i below the size. */
    static final class Bag<T extends Entry> {
        private Entry[] entries = new Entry[1];
        private int count;

        void add(T entry) {
            if (entry.index != -1) {
                throw new IllegalStateException("entry of " + entry.range() + " is already at index " + entry.index);
            }
            if (count == entries.length) {
                entries = Arrays.copyOf(entries, 2 * count);
            }
            entry.index = count;
            entries[count++] = entry;
        }

        void remove(T entry) {
            int index = entry.index;
            if (index < 0 || index >= count || entries[index] != entry) {
                throw new IllegalStateException("entry of " + entry.range() + " is not at index " + index + " of " + count);
            }
            Entry last = entries[--count];
            entries[count] = null;
            if (last != entry) {
                entries[index] = last;
                last.index = index;
            }
            entry.index = -1;
        }

        boolean isEmpty() {
            return count == 0;
        }

        @SuppressWarnings("unchecked") // only T are put in
        void forEach(Consumer<? super T> consumer) {
            for (int i = 0; i < count; i++) {
                consumer.accept((T) entries[i]);
            }
        }
    }

    /**
     * Finds the ranges that contain a key. A search tree by (from, to) in which every node knows the furthest end below it, balanced by
     * priorities (a treap; Seidel and Aragon 1996). Watchers of equal ranges share a node. The priorities are random, so that no client can
     * make the tree deep. The order of the results does not depend on them.
     */
    private static final class IntervalTree<T extends WatcherIndex.Entry> {
        /** An end beyond every key; known by identity. */
        private static final byte[] NO_END = new byte[0];
        private final SplittableRandom priorities = new SplittableRandom();
        private Node<T> root;

        private static final class Node<T extends WatcherIndex.Entry> {
            final byte[] from;
            final byte[] to;
            final int priority;
            final WatcherIndex.Bag<T> bag = new WatcherIndex.Bag<>();
            /** The furthest {@code to} of this node and all below it. */
            byte[] furthest;
            Node<T> left;
            Node<T> right;

            Node(KeyRange range, int priority) {
                from = range.from().toByteArray();
                to = end(range);
                this.priority = priority;
                furthest = to;
            }

            void refresh() {
                furthest = to;
                if (left != null) {
                    furthest = further(furthest, left.furthest);
                }
                if (right != null) {
                    furthest = further(furthest, right.furthest);
                }
            }
        }

        boolean isEmpty() {
            return root == null;
        }

        void add(T entry) {
            byte[] from = entry.range().from().toByteArray();
            byte[] to = end(entry.range());
            Node<T> node = find(from, to);
            if (node == null) {
                node = new Node<>(entry.range(), priorities.nextInt());
                root = insert(root, node);
            }
            node.bag.add(entry);
        }

        void remove(T entry) {
            byte[] from = entry.range().from().toByteArray();
            byte[] to = end(entry.range());
            Node<T> node = find(from, to);
            if (node == null) {
                throw new IllegalStateException("no watcher of " + entry.range());
            }
            node.bag.remove(entry);
            if (node.bag.isEmpty()) {
                root = delete(root, node);
            }
        }

        /** Gives every entry whose range holds the key. */
        void match(byte[] key, Consumer<? super T> found) {
            match(root, key, found);
        }

        /** If a range in the left subtree ends after the key but none there holds it, all later ranges begin after the key too. */
        boolean hasMatch(byte[] key) {
            Node<T> node = root;
            while (node != null && (Arrays.compareUnsigned(node.from, key) > 0 || !before(key, node.to))) {
                node = node.left != null && before(key, node.left.furthest) ? node.left : node.right;
            }
            return node != null;
        }

        void forEach(Consumer<? super T> consumer) {
            forEach(root, consumer);
        }

        private static <T extends WatcherIndex.Entry> void match(Node<T> node, byte[] key, Consumer<? super T> found) {
            if (node == null || !before(key, node.furthest)) {
                return;
            }
            match(node.left, key, found);
            if (Arrays.compareUnsigned(node.from, key) <= 0) {
                if (before(key, node.to)) {
                    node.bag.forEach(found);
                }
                match(node.right, key, found);
            }
        }

        private static <T extends WatcherIndex.Entry> void forEach(Node<T> node, Consumer<? super T> consumer) {
            if (node != null) {
                forEach(node.left, consumer);
                node.bag.forEach(consumer);
                forEach(node.right, consumer);
            }
        }

        private Node<T> find(byte[] from, byte[] to) {
            Node<T> node = root;
            while (node != null) {
                int order = compare(from, to, node);
                if (order == 0) {
                    break;
                }
                node = order < 0 ? node.left : node.right;
            }
            return node;
        }

        private static <T extends WatcherIndex.Entry> Node<T> insert(Node<T> node, Node<T> added) {
            if (node == null) {
                return added;
            }
            Node<T> top = node;
            if (compare(added.from, added.to, node) < 0) {
                node.left = insert(node.left, added);
                if (node.left.priority > node.priority) {
                    top = liftLeft(node);
                }
            } else {
                node.right = insert(node.right, added);
                if (node.right.priority > node.priority) {
                    top = liftRight(node);
                }
            }
            top.refresh();
            return top;
        }

        private static <T extends WatcherIndex.Entry> Node<T> liftLeft(Node<T> node) {
            Node<T> top = node.left;
            node.left = top.right;
            top.right = node;
            node.refresh();
            return top;
        }

        private static <T extends WatcherIndex.Entry> Node<T> liftRight(Node<T> node) {
            Node<T> top = node.right;
            node.right = top.left;
            top.left = node;
            node.refresh();
            return top;
        }

        private static <T extends WatcherIndex.Entry> Node<T> delete(Node<T> node, Node<T> gone) {
            if (node == gone) {
                return join(node.left, node.right);
            }
            if (compare(gone.from, gone.to, node) < 0) {
                node.left = delete(node.left, gone);
            } else {
                node.right = delete(node.right, gone);
            }
            node.refresh();
            return node;
        }

        /** Every range of {@code low} is before every range of {@code high}. */
        private static <T extends WatcherIndex.Entry> Node<T> join(Node<T> low, Node<T> high) {
            if (low == null) {
                return high;
            }
            if (high == null) {
                return low;
            }
            Node<T> top;
            if (low.priority > high.priority) {
                low.right = join(low.right, high);
                top = low;
            } else {
                high.left = join(low, high.left);
                top = high;
            }
            top.refresh();
            return top;
        }

        private static <T extends WatcherIndex.Entry> int compare(byte[] from, byte[] to, Node<T> node) {
            int order = Arrays.compareUnsigned(from, node.from);
            return order != 0 ? order : compareEnds(to, node.to);
        }

        private static int compareEnds(byte[] a, byte[] b) {
            if (a == NO_END || b == NO_END) {
                return Boolean.compare(a == NO_END, b == NO_END);
            }
            return Arrays.compareUnsigned(a, b);
        }

        private static boolean before(byte[] key, byte[] end) {
            return end == NO_END || Arrays.compareUnsigned(key, end) < 0;
        }

        private static byte[] further(byte[] a, byte[] b) {
            return compareEnds(a, b) >= 0 ? a : b;
        }

        private static byte[] end(KeyRange range) {
            return range.unbounded() ? NO_END : range.to().toByteArray();
        }
    }
}
