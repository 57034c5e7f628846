package io.tenon.v2store;

import io.tenon.api.text.JsonStrings;
import io.tenon.api.v2.V2Node;
import io.tenon.api.v2.V2Sizes;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * A file or a directory of the tree. Members of etcd log paths of thousands of levels, so a node with a long path does not keep it: each level would hold all
 * levels above once more. Owned by the apply loop.
 */
final class StoreNode {
    /** {@link #expireNanos} of a node that does not expire. */
    static final long NEVER = 0;
    /** A longer path is put together from the names when it is needed. */
    static final int MOST_KEPT_BYTES = V2Sizes.MAX_KEPT_PATH_BYTES;

    /** Names and numbers of a node as text. */
    private static final long FIELDS_BYTES = 150;

    final V2Node.Kind kind;
    final long created;
    long modified;
    /** Since 1970. */
    long expireNanos;
    /** Empty in a directory. */
    String value;
    private final String name;
    /** Null for the root, and before the node is added to a directory. Stays when it is removed. */
    private StoreNode parent;
    /** Null if it is long. */
    private String path;
    private int pathBytes;
    private int escapedPathBytes;
    private int level;
    /** Of the row of a node with a long path; null until it is needed. */
    private byte[] longKey;
    /** By name; null until the first child is added, and always in a file. */
    private TreeMap<String, StoreNode> children;

    /** A node gets its path when it is added to its directory. */
    StoreNode(String name, V2Node.Kind kind, long created) {
        this.name = name;
        this.kind = kind;
        this.created = created;
        modified = created;
        value = "";
        path = NodePaths.ROOT;
    }

    String name() {
        return name;
    }

    /** From the root, which is the only node without a directory. */
    String path() {
        if (path != null) {
            return path;
        }
        Deque<String> below = new ArrayDeque<>();
        StoreNode at = this;
        while (at.path == null) {
            below.push(at.name);
            at = at.directory();
        }
        StringBuilder whole = new StringBuilder(pathBytes).append(at.path);
        below.forEach(one -> whole.append('/').append(one));
        return whole.toString();
    }

    /** Length of the path in UTF-8. */
    int pathBytes() {
        return pathBytes;
    }

    /** Length of the path in JSON. */
    int escapedPathBytes() {
        return escapedPathBytes;
    }

    /** The heap that the name, the path and the value take. */
    long stringBytes() {
        return V2Sizes.heapBytes(name) + (path == null ? 0 : V2Sizes.heapBytes(path)) + V2Sizes.heapBytes(value);
    }

    boolean hasLongPath() {
        return path == null;
    }

    StoreNode directory() {
        return Objects.requireNonNull(parent, name);
    }

    /** The key of its row, made once; only for a node with a long path. */
    byte[] longKey(Function<StoreNode, byte[]> make) {
        if (longKey == null) {
            longKey = make.apply(this);
        }
        return longKey;
    }

    /** The order of the paths, without putting them together. */
    static int comparePaths(StoreNode one, StoreNode other) {
        StoreNode here = one.upTo(other.level);
        StoreNode there = other.upTo(one.level);
        if (here == there) {
            return Integer.compare(one.level, other.level);
        }
        while (here.directory() != there.directory()) {
            here = here.directory();
            there = there.directory();
        }
        return (here == one ? here.name : here.name + "/").compareTo(there == other ? there.name : there.name + "/");
    }

    private StoreNode upTo(int wantedLevel) {
        StoreNode at = this;
        while (at.level > wantedLevel) {
            at = at.directory();
        }
        return at;
    }

    boolean isDirectory() {
        return kind == V2Node.Kind.DIRECTORY;
    }

    boolean isHidden() {
        return name.startsWith("_");
    }

    boolean isEmpty() {
        return children == null || children.isEmpty();
    }

    Optional<StoreNode> child(String name) {
        return children == null ? Optional.empty() : Optional.ofNullable(children.get(name));
    }

    void add(StoreNode child) {
        if (!isDirectory()) {
            throw new IllegalStateException("file " + path() + " cannot have child " + child.name);
        }
        if (children == null) {
            children = new TreeMap<>();
        }
        children.put(child.name, child);
        child.parent = this;
        child.level = level + 1;
        child.pathBytes = pathBytes + 1 + child.name.getBytes(StandardCharsets.UTF_8).length;
        child.escapedPathBytes = escapedPathBytes + 1 + Math.toIntExact(JsonStrings.GO.sizeBytes(child.name));
        child.path = child.pathBytes > MOST_KEPT_BYTES ? null : NodePaths.child(path, child.name);
    }

    void remove(StoreNode child) {
        children.remove(child.name);
    }

    /** In the order of their names. */
    List<StoreNode> children() {
        return children == null ? List.of() : new ArrayList<>(children.values());
    }

    /** This node without its children. */
    V2Node seen() {
        return new V2Node(path(), isDirectory() ? Optional.empty() : Optional.of(value), kind, expiration(), List.of(), modified, created);
    }

    /** This node with {@code levels} levels of nodes below it. */
    V2Node seen(int levels) {
        List<V2Node> below = levels == 0 ? List.of()
                : children().stream().filter(child -> !child.isHidden()).map(child -> child.seen(levels - 1)).toList();
        return new V2Node(path(), isDirectory() ? Optional.empty() : Optional.of(value), kind, expiration(), below, modified, created);
    }

    /** Approximate size of {@link #seen(int)}, in which each node has its whole path. Allocates nothing for a node. */
    long textBytes(int levels) {
        long bytes = FIELDS_BYTES + pathBytes + value.length();
        if (levels > 0 && children != null) {
            for (StoreNode child : children.values()) {
                bytes += child.isHidden() ? 0 : child.textBytes(levels - 1);
            }
        }
        return bytes;
    }

    /** The number of levels below this node. */
    int depth() {
        int depth = 0;
        for (StoreNode child : children()) {
            depth = Math.max(depth, 1 + child.depth());
        }
        return depth;
    }

    /** This node as events show it after its removal. */
    V2Node gone(long index) {
        return new V2Node(path(), Optional.empty(), kind, Optional.empty(), List.of(), index, created);
    }

    private Optional<Long> expiration() {
        return expireNanos == NEVER ? Optional.empty() : Optional.of(expireNanos);
    }
}
