package io.tenon.v2store;

import io.tenon.api.memory.HeapBudget;
import io.tenon.api.v2.V2Error;
import io.tenon.api.v2.V2Event;
import io.tenon.api.v2.V2LargeAnswer;
import io.tenon.api.v2.V2Node;
import io.tenon.api.v2.V2Result;
import io.tenon.api.v2.V2Sizes;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * The tree of the v2 API with etcd's rules. Its index grows by one with each change. Methods that change it report
 * the changed nodes to a {@link Changes}. They throw {@link V2StoreException} before they change anything. Owned by the apply loop.
 */
final class NodeTree {
    /** The action of events about expired nodes. */
    static final String EXPIRE = "expire";
    private static final String KEYS = "/1";
    /** The roots of the name spaces; {@code /0} is the membership's. */
    private static final List<String> READ_ONLY = List.of(NodePaths.ROOT, "/0", KEYS);
    /** Limits for an answer from a tree with long paths: each node in it has its whole path, and it is written level by level on a usual stack. */
    private static final int MOST_ANSWER_LEVELS = 1000;
    private static final long MOST_ANSWER_BYTES = HeapBudget.V2_STORE.bytes() / 8;
    /** 2000-01-01. A node with an earlier expiry never expires. */
    private static final long FIRST_EXPIRY_NANOS = 946_684_800_000_000_000L;

    private StoreNode root = emptyRoot();
    private final TreeSet<StoreNode> expiring =
            new TreeSet<>(NodeTree::compareExpiry);
    private long index;
    /** Written by the apply loop, read by any thread. */
    private volatile long bytes;
    /** The text of the nodes with short paths in a snapshot's message. Written by the apply loop, read by any thread. */
    private volatile long shortPathTextBytes;
    private long longPathTextBytes;

    /** Written out, because the JVM would have to make the classes of a composed comparator at each start. */
    private static int compareExpiry(StoreNode one, StoreNode other) {
        int order = Long.compare(one.expireNanos, other.expireNanos);
        return order == 0 ? StoreNode.comparePaths(one, other) : order;
    }

    /** Receives every node that a change affects. */
    interface Changes {

        void written(StoreNode node);

        void removed(StoreNode node);
    }

    /**
     * The requested content of a new or changed node.
     *
     * @param expireNanos 0 for never
     * @param refresh     whether the value stays and only the expiry is new
     */
    record Content(V2Node.Kind kind, String value, long expireNanos, Value refresh) {

        long expiry() {
            return expireNanos < FIRST_EXPIRY_NANOS ? StoreNode.NEVER : expireNanos;
        }
    }

    /** Whether a changed node gets the given value or keeps its own. */
    enum Value { GIVEN, KEPT }

    /**
     * The condition of a change.
     *
     * @param value empty for any
     * @param index 0 for any
     */
    record Condition(String value, long index) {

        /** The parts that do not hold, in etcd's words; empty if all hold. */
        Optional<String> violation(StoreNode node) {
            String wrongValue = value.isEmpty() || value.equals(node.value) ? "" : "[" + value + " != " + node.value + "]";
            String wrongIndex = index == 0 || index == node.modified ? "" : "[" + Long.toUnsignedString(index) + " != " + node.modified + "]";
            String all = (wrongValue + " " + wrongIndex).strip();
            return all.isEmpty() ? Optional.empty() : Optional.of(all);
        }
    }

    private static StoreNode emptyRoot() {
        StoreNode root = new StoreNode("", V2Node.Kind.DIRECTORY, 0);
        root.add(new StoreNode(NodePaths.name(KEYS), V2Node.Kind.DIRECTORY, 0));
        return root;
    }

    void clear() {
        root = emptyRoot();
        bytes = 0;
        shortPathTextBytes = 0;
        longPathTextBytes = 0;
        expiring.clear();
        index = 0;
    }

    long index() {
        return index;
    }

    /** Approximate size of the tree in the heap. Thread-safe. */
    long bytes() {
        return bytes;
    }

    /** An upper bound for the text of these nodes in a snapshot's message. Thread-safe for the short paths. */
    long textBytes(StoreJson.Scope scope) {
        return switch (scope) {
            case EVERYTHING -> shortPathTextBytes + longPathTextBytes;
            case SHORT_PATHS -> shortPathTextBytes;
        };
    }

    private void count(StoreNode node, int sign) {
        bytes += sign * (V2Sizes.NODE_BYTES + node.stringBytes());
        if (node.hasLongPath()) {
            longPathTextBytes += sign * StoreJson.sizeBytes(node);
        } else {
            shortPathTextBytes += sign * StoreJson.sizeBytes(node);
        }
    }

    void index(long now) {
        index = now;
    }

    StoreNode root() {
        return root;
    }

    /** True if the tree has only the nodes that every tree has. */
    boolean isEmpty() {
        return root.children().size() == 1 && root.child(NodePaths.name(KEYS)).orElseThrow().isEmpty();
    }

    boolean hasExpiring() {
        return !expiring.isEmpty();
    }

    /** Whether a node has a path that it does not keep. The text of such nodes, which has all their paths, may be much larger than the tree. */
    private boolean hasLongPaths() {
        return longPathTextBytes > 0;
    }

    /**
     * Adds a node of a stored tree to the directory with this path, which must have been added before.
     *
     * @return the node in the tree: another one if every tree has it
     */
    StoreNode load(String directory, StoreNode node) {
        if (directory.equals(NodePaths.ROOT) && node.name().equals(NodePaths.name(KEYS))) {
            return find(KEYS);
        }
        load(find(directory), node);
        return node;
    }

    void load(StoreNode directory, StoreNode node) {
        directory.add(node);
        count(node, 1);
        if (node.expireNanos != StoreNode.NEVER) {
            expiring.add(node);
        }
    }

    /** Adds a node of another version of this tree, unless this tree has a newer one, or a file in the place of its directory. */
    void merge(String directory, StoreNode node, Changes changes) {
        Optional<StoreNode> parent = Optional.of(root);
        for (String name : NodePaths.names(directory)) {
            parent = parent.flatMap(at -> at.child(name)).filter(StoreNode::isDirectory);
        }
        Optional<StoreNode> there = parent.flatMap(at -> at.child(node.name()));
        if (parent.isPresent() && there.filter(own -> own.isDirectory() || own.modified >= node.modified).isEmpty()) {
            there.ifPresent(old -> take(old, changes));
            load(parent.get(), node);
            changes.written(node);
        }
    }

    /**
     * @param levels   below the node that the answer has
     * @param maxBytes the memory that the caller has for the answer; a larger one is not made
     */
    V2Result get(String path, int levels, long maxBytes) {
        StoreNode node = find(NodePaths.clean(path));
        long answerBytes = node.textBytes(levels);
        if (hasLongPaths() && (answerBytes > MOST_ANSWER_BYTES || levels > MOST_ANSWER_LEVELS && node.depth() > MOST_ANSWER_LEVELS)) {
            throw refusal(V2Error.INTERNAL, "the answer is too large, ask for a part of the directory");
        }
        return answerBytes > maxBytes ? new V2LargeAnswer(answerBytes, index) : new V2Event("get", node.seen(levels), Optional.empty(), index);
    }

    /** Creates a node; refused if it exists. */
    V2Event create(String path, Content content, Changes changes) {
        return make("create", NodePaths.clean(path), content, changes);
    }

    /** Creates a node whose name is the index of this change. */
    V2Event createInOrder(String path, Content content, Changes changes) {
        return make("create", NodePaths.clean(path + "/" + String.format(Locale.ROOT, "%020d", index + 1)), content, changes);
    }

    /** Creates a node, or replaces a file. */
    V2Event set(String path, Content content, Changes changes) {
        String clean = NodePaths.clean(path);
        Optional<StoreNode> before = findIfThere(clean);
        if (content.refresh == Value.KEPT) {
            StoreNode kept = before.orElseThrow(() -> refusal(V2Error.KEY_NOT_FOUND, missing(clean)));
            return make("set", clean, new Content(content.kind, kept.value, content.expireNanos, Value.GIVEN), changes);
        }
        return make("set", clean, content, changes);
    }

    private V2Event make(String action, String path, Content content, Changes changes) {
        checkWritable(path);
        Optional<StoreNode> there = findIfThere(path);
        if (there.isPresent() && !action.equals("set")) {
            throw refusal(V2Error.KEY_ALREADY_EXISTS, path);
        }
        if (there.isPresent() && there.get().isDirectory()) {
            throw refusal(V2Error.NOT_A_FILE, path);
        }
        Optional<V2Node> before = there.map(StoreNode::seen);
        index++;
        there.ifPresent(old -> take(old, changes));
        StoreNode node = new StoreNode(NodePaths.name(path), content.kind, index);
        node.value = node.isDirectory() ? "" : content.value;
        directory(NodePaths.parent(path), changes).add(node);
        expire(node, content.expiry());
        count(node, 1);
        changes.written(node);
        return new V2Event(action, node.seen(), before, index);
    }

    /** Changes the value and expiry of a file. */
    V2Event update(String path, Content content, Changes changes) {
        String clean = NodePaths.clean(path);
        checkWritable(clean);
        StoreNode node = find(clean);
        String value = content.refresh == Value.KEPT ? node.value : content.value;
        if (node.isDirectory()) {
            // etcd intends to change the directory's expiry, but fails at its value.
            throw value.isEmpty() ? refusal(V2Error.INTERNAL, "nodePath " + clean + " : Not a file ()") : refusal(V2Error.NOT_A_FILE, clean);
        }
        return write("update", node, value, content, changes);
    }

    V2Event compareAndSwap(String path, Condition condition, Content content, Changes changes) {
        String clean = NodePaths.clean(path);
        checkWritable(clean);
        StoreNode node = comparable(clean, condition);
        return write("compareAndSwap", node, content.refresh == Value.KEPT ? node.value : content.value, content, changes);
    }

    private V2Event write(String action, StoreNode node, String value, Content content, Changes changes) {
        V2Node before = node.seen();
        count(node, -1);
        node.value = value;
        count(node, 1);
        node.modified = ++index;
        expire(node, content.expiry());
        changes.written(node);
        return new V2Event(action, node.seen(), Optional.of(before), index);
    }

    V2Event compareAndDelete(String path, Condition condition, Changes changes) {
        return remove("compareAndDelete", comparable(NodePaths.clean(path), condition), changes);
    }

    /** What a deletion may remove. */
    enum Reach { FILE, EMPTY_DIRECTORY, EVERYTHING }

    V2Event delete(String path, Reach reach, Changes changes) {
        String clean = NodePaths.clean(path);
        checkWritable(clean);
        StoreNode node = find(clean);
        if (node.isDirectory() && reach == Reach.FILE) {
            throw refusal(V2Error.NOT_A_FILE, clean);
        }
        if (!node.isEmpty() && reach != Reach.EVERYTHING) {
            throw refusal(V2Error.DIRECTORY_NOT_EMPTY, clean);
        }
        return remove("delete", node, changes);
    }

    private V2Event remove(String action, StoreNode node, Changes changes) {
        V2Node before = node.seen();
        index++;
        take(node, changes);
        return new V2Event(action, node.gone(index), Optional.of(before), index);
    }

    /** Removes what expires up to this time, oldest first; each counts as a change. */
    void expireUpTo(long nanos, Changes changes, Consumer<V2Event> expired) {
        while (!expiring.isEmpty() && expiring.first().expireNanos <= nanos) {
            expired.accept(remove(EXPIRE, expiring.first(), changes));
        }
    }

    private StoreNode comparable(String path, Condition condition) {
        StoreNode node = find(path);
        if (node.isDirectory()) {
            throw refusal(V2Error.NOT_A_FILE, path);
        }
        condition.violation(node).ifPresent(what -> {
            throw refusal(V2Error.COMPARE_FAILED, what);
        });
        return node;
    }

    private void expire(StoreNode node, long nanos) {
        expiring.remove(node);
        node.expireNanos = nanos;
        if (nanos != StoreNode.NEVER) {
            expiring.add(node);
        }
    }

    /** Removes a node and all nodes below it. */
    private void take(StoreNode node, Changes changes) {
        node.children().forEach(child -> take(child, changes));
        expiring.remove(node);
        node.directory().remove(node);
        count(node, -1);
        changes.removed(node);
    }

    /** Returns the directory of this path, and creates missing ones. */
    private StoreNode directory(String path, Changes changes) {
        StoreNode at = root;
        for (String name : NodePaths.names(path)) {
            Optional<StoreNode> child = at.child(name);
            if (child.isEmpty()) {
                StoreNode made = new StoreNode(name, V2Node.Kind.DIRECTORY, index);
                at.add(made);
                count(made, 1);
                changes.written(made);
                child = Optional.of(made);
            }
            at = child.get();
        }
        return at;
    }

    private void checkWritable(String path) {
        if (READ_ONLY.contains(path)) {
            throw refusal(V2Error.ROOT_IS_READ_ONLY, NodePaths.ROOT);
        }
    }

    /** Refuses a path that has a file in the place of a directory. */
    private Optional<StoreNode> findIfThere(String path) {
        StoreNode at = root;
        for (String name : NodePaths.names(path)) {
            if (!at.isDirectory()) {
                throw refusal(V2Error.NOT_A_DIRECTORY, at.path());
            }
            Optional<StoreNode> child = at.child(name);
            if (child.isEmpty()) {
                return Optional.empty();
            }
            at = child.get();
        }
        return Optional.of(at);
    }

    private StoreNode find(String path) {
        return findIfThere(path).orElseThrow(() -> refusal(V2Error.KEY_NOT_FOUND, missing(path)));
    }

    /** The first part of the path that does not exist. */
    private String missing(String path) {
        StoreNode at = root;
        for (String name : NodePaths.names(path)) {
            Optional<StoreNode> child = at.child(name);
            if (child.isEmpty()) {
                return NodePaths.child(at.path(), name);
            }
            at = child.get();
        }
        throw new IllegalStateException(path + " is there");
    }

    private V2StoreException refusal(int code, String cause) {
        return new V2StoreException(code, cause, index);
    }

    /** The tree refuses a request, which then has no effect. */
    static final class V2StoreException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        private final transient V2Error error;

        V2StoreException(int code, String cause, long index) {
            super(code + " " + cause, null, false, false);
            error = new V2Error(code, cause, index);
        }

        V2Error error() {
            return error;
        }
    }
}
