package io.tenon.cluster;

import com.google.protobuf.ByteString;
import io.tenon.api.cluster.ClusterMember;
import io.tenon.api.cluster.MemberIds;
import io.tenon.api.cluster.MemberJson;
import io.tenon.api.v2.OmittedV2Keys;
import io.tenon.spi.state.V2Port;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Membership as the v2 store that etcd puts into a Raft snapshot: a new store to which each member, its attributes, the removed members and the
 * version were written in this order. So equal memberships give equal bytes on every member.
 */
final class V2StoreJson {
    private static final int HISTORY_CAPACITY = 1000;
    private static final String MEMBERS = "/0/members/";

    private final Node root = new Node("/", 0);
    private final List<String> events = new ArrayList<>();
    private long currentIndex;
    private int creates;
    private int sets;

    private V2StoreJson() {
        root.children.put("0", new Node("/0", 0));
        root.children.put("1", new Node("/1", 0));
    }

    /** A directory; or a file, which has a value and no children. Children are in the order of their names, as Go writes maps. */
    private static final class Node {
        final String path;
        final long index;
        final String value;
        final TreeMap<String, Node> children;

        Node(String path, long index) {
            this.path = path;
            this.index = index;
            value = "";
            children = new TreeMap<>();
        }

        Node(String path, long index, String value) {
            this.path = path;
            this.index = index;
            this.value = value;
            children = null;
        }
    }

    /**
     * With the tree of the v2 API beside the membership.
     *
     * @param treeIndex 0 if that API was never used
     * @param others    as {@link io.tenon.spi.state.V2Port#snapshotNodes} gives them
     */
    static ByteString write(Membership membership, long treeIndex, SortedMap<String, ByteString> others) {
        V2StoreJson store = of(membership);
        if (treeIndex > store.currentIndex || !others.isEmpty()) {
            store.goOnFrom(treeIndex);
        }
        return store.text(others);
    }

    /** As {@link #write}, with the marker that the tree has more keys than {@code others}. */
    static ByteString writeIncomplete(Membership membership, long treeIndex, SortedMap<String, ByteString> others) {
        V2StoreJson store = of(membership);
        long index = store.currentIndex;
        store.create(OmittedV2Keys.PATH, "");
        // The marker is no change of the tree.
        store.currentIndex = index;
        store.goOnFrom(treeIndex);
        return store.text(others);
    }

    private static V2StoreJson of(Membership membership) {
        V2StoreJson store = new V2StoreJson();
        membership.members().forEach(member -> store.create(MEMBERS + MemberIds.hex(member.id()) + "/raftAttributes",
                MemberJson.writeRaftAttributes(member)));
        membership.members().stream().filter(ClusterMember::started).forEach(member ->
                store.set(MEMBERS + MemberIds.hex(member.id()) + "/attributes",
                        MemberJson.writeAttributes(member.name(), member.clientUrls())));
        membership.removed().forEach(id -> store.create("/0/removed_members/" + MemberIds.hex(id), ""));
        membership.clusterVersion().ifPresent(version -> store.set("/0/version", version.toString()));
        return store;
    }

    /** The store's earlier events are left out: a client that asks for them is told that they are gone. */
    private void goOnFrom(long index) {
        currentIndex = Math.max(currentIndex, index);
        events.clear();
    }

    private void create(String path, String value) {
        creates++;
        write("create", path, value);
    }

    private void set(String path, String value) {
        sets++;
        write("set", path, value);
    }

    private void write(String action, String path, String value) {
        currentIndex++;
        Node directory = root;
        int from = 1;
        for (int end = path.indexOf('/', from); end >= 0; end = path.indexOf('/', from)) {
            String directoryPath = path.substring(0, end);
            directory = directory.children.computeIfAbsent(path.substring(from, end), name -> new Node(directoryPath, currentIndex));
            from = end + 1;
        }
        directory.children.put(path.substring(from), new Node(path, currentIndex, value));
        StringBuilder event = new StringBuilder("{\"action\":\"").append(action).append("\",\"node\":{\"key\":");
        MemberJson.appendText(event, path).append(",\"value\":");
        MemberJson.appendText(event, value).append(",\"modifiedIndex\":").append(currentIndex);
        events.add(event.append(",\"createdIndex\":").append(currentIndex).append("}}").toString());
    }

    /** The result refers to the texts of the other nodes, and does not copy them. */
    private ByteString text(SortedMap<String, ByteString> others) {
        List<ByteString> parts = new ArrayList<>();
        StringBuilder out = new StringBuilder("{\"Root\":");
        others.keySet().forEach(root.children::remove);
        append(out, root);
        if (!others.isEmpty()) {
            // Their names follow 0, the one remaining child, or 1, which remains if they do not have it.
            out.setLength(out.length() - "}}".length());
            others.forEach((name, json) -> {
                parts.add(ByteString.copyFromUtf8(MemberJson.appendText(out.append(','), name).append(':').toString()));
                parts.add(json);
                out.setLength(0);
            });
            out.append("}}");
        }
        appendHistory(out.append(",\"WatcherHub\":{\"EventHistory\":{\"Queue\":{\"Events\":["));
        out.append("},\"CurrentIndex\":").append(currentIndex);
        out.append(",\"Stats\":{\"getsSuccess\":0,\"getsFail\":0,\"setsSuccess\":").append(sets);
        out.append(",\"setsFail\":0,\"deleteSuccess\":0,\"deleteFail\":0,\"updateSuccess\":0,\"updateFail\":0,\"createSuccess\":");
        out.append(creates).append(",\"createFail\":0,\"compareAndSwapSuccess\":0,\"compareAndSwapFail\":0,\"compareAndDeleteSuccess\":0");
        out.append(",\"compareAndDeleteFail\":0,\"expireCount\":0,\"watchers\":0},\"CurrentVersion\":2}");
        parts.add(ByteString.copyFromUtf8(out.toString()));
        return ByteString.copyFrom(parts);
    }

    /** The newest events in a ring of fixed capacity, with null in every place that was never used. */
    private void appendHistory(StringBuilder out) {
        int size = Math.min(events.size(), HISTORY_CAPACITY);
        int first = events.size() - size;
        for (int i = 0; i < HISTORY_CAPACITY; i++) {
            out.append(i == 0 ? "" : ",").append(i < size ? events.get(first + i) : "null");
        }
        out.append("],\"Size\":").append(size).append(",\"Front\":0,\"Back\":").append(size % HISTORY_CAPACITY);
        out.append(",\"Capacity\":").append(HISTORY_CAPACITY).append("},\"StartIndex\":").append(size == 0 && currentIndex == 0 ? 0 : currentIndex - size + 1);
        out.append(",\"LastIndex\":").append(currentIndex).append('}');
    }

    private static void append(StringBuilder out, Node node) {
        MemberJson.appendText(out.append("{\"Path\":"), node.path);
        out.append(",\"CreatedIndex\":").append(node.index).append(",\"ModifiedIndex\":").append(node.index);
        MemberJson.appendText(out.append(",\"ExpireTime\":\"0001-01-01T00:00:00Z\",\"Value\":"), node.value);
        out.append(",\"Children\":");
        if (node.children == null) {
            out.append("null}");
            return;
        }
        String separator = "{";
        for (var child : node.children.entrySet()) {
            MemberJson.appendText(out.append(separator), child.getKey()).append(':');
            append(out, child.getValue());
            separator = ",";
        }
        out.append(node.children.isEmpty() ? "{}}" : "}}");
    }
}
