package io.tenon.v2store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.tenon.api.Refusals;
import io.tenon.api.RefusedException;
import io.tenon.api.consensus.ConfState;
import io.tenon.api.consensus.Snapshot;
import io.tenon.api.v2.OmittedV2Keys;
import io.tenon.api.v2.V2Error;
import io.tenon.api.v2.V2Event;
import io.tenon.spi.state.Handover;
import io.tenon.spi.state.RequestKind;
import io.tenon.spi.storage.Bucket;
import io.tenon.wire.etcdserverpb.InternalRaftRequest;
import io.tenon.wire.etcdserverpb.PutRequest;
import io.tenon.wire.etcdserverpb.Request;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Storage, snapshots and expiry of the tree. */
class V2StoreMachineTest {
    private static final long TICK_NANOS = Duration.ofMillis(100).toNanos();

    @Test
    void unusedTreeHasNoRowsAndNoSnapshot() {
        V2StoreNode fresh = new V2StoreNode(0);
        assertTrue(fresh.machine.snapshotNodes().isEmpty());
        V2StoreNode counted = new V2StoreNode(3);
        assertEquals("3 {}", counted.told());
        assertEquals(1, counted.node.saved().count(Bucket.TENON_V2), "the index alone");
        assertEquals("3 {}", counted.restarted().told());
    }

    @Test
    void treeSurvivesARestart() {
        V2StoreNode node = full();
        assertEquals(node.told(), node.restarted().told());
        assertEquals(8, node.restarted().machine.index());
        node.put("/1/a/file", "after");
        V2StoreNode after = node.restarted();
        assertEquals("after", ((V2Event) after.apply(Request.newBuilder().setMethod("QGET").setPath("/1/a/file").build()))
                .node().value().orElseThrow());
        after.apply(Request.newBuilder().setMethod("DELETE").setPath("/1/a").setRecursive(true).build());
        assertEquals(List.of("/1/A", "/1/A/x", "/1/a-b", "/1/ttl", "/2", "/2/users", "/2/users/bob", "index"), keys(after));
        assertEquals(after.told(), after.restarted().told());
    }

    @Test
    void snapshotHasTreeInJsonOfEtcd() {
        V2StoreNode node = new V2StoreNode(3);
        node.put("/1/d/k", "v<", 1_799_999_999_500_000_000L);
        assertEquals("4 {1={\"Path\":\"/1\",\"CreatedIndex\":0,\"ModifiedIndex\":0,\"ExpireTime\":\"0001-01-01T00:00:00Z\",\"Value\":\"\","
                + "\"Children\":{\"d\":{\"Path\":\"/1/d\",\"CreatedIndex\":4,\"ModifiedIndex\":4,\"ExpireTime\":\"0001-01-01T00:00:00Z\","
                + "\"Value\":\"\",\"Children\":{\"k\":{\"Path\":\"/1/d/k\",\"CreatedIndex\":4,\"ModifiedIndex\":4,"
                + "\"ExpireTime\":\"2027-01-15T07:59:59.5Z\",\"Value\":\"v\\u003c\",\"Children\":null}}}}}}", node.told());
    }

    @Test
    void newerSnapshotReplacesTree() {
        V2StoreNode node = full();
        String json = "{\"Root\":{\"Path\":\"/\",\"Children\":{\"0\":{\"Path\":\"/0\",\"Children\":{\"x\":{}}},"
                + node.snapshotNodes().entrySet().stream().map(one -> "\"" + one.getKey() + "\":" + one.getValue())
                        .reduce((a, b) -> a + "," + b).orElseThrow()
                + "}},\"WatcherHub\":{\"EventHistory\":{\"Queue\":{\"Events\":[null,{\"action\":\"set\",\"prevNode\":null}]}}},\"CurrentIndex\":8}";
        V2StoreNode other = new V2StoreNode(2);
        other.put("/1/old", "gone");
        other.takeSnapshot(json);
        assertEquals(node.told(), other.told());
        assertEquals(node.told(), other.restarted().told());
        assertEquals(keys(node), keys(other).stream().filter(key -> !key.equals("/1")).toList());
        other.put("/1/new", "x");
        String further = other.told();
        other.takeSnapshot(json);
        assertEquals(further, other.told(), "a snapshot that is not newer says nothing");
        assertThrows(IllegalArgumentException.class, () -> other.takeSnapshot("{\"Root\":"));
    }

    /** Until it writes a snapshot, a member of etcd has the tree only in its log. */
    @Test
    void treeIsRebuiltFromLogWithoutSnapshot() {
        V2StoreNode node = new V2StoreNode(0);
        node.takeSnapshot("");
        assertFalse(node.machine.isBehind(), "nothing was logged yet");
        node.apply(Request.newBuilder().setMethod("GET").setPath("/1").build());
        node.takeSnapshot("");
        assertTrue(node.machine.isBehind());
        node.missed(RequestKind.CLUSTER_VERSION_SET, InternalRaftRequest.getDefaultInstance());
        node.missed(RequestKind.PUT, InternalRaftRequest.getDefaultInstance());
        for (String method : List.of("PUT", "PATCH")) {
            node.missed(RequestKind.V2, InternalRaftRequest.newBuilder().setV2(Request.newBuilder().setMethod(method).setPath("/1/a").setVal("x")).build());
        }
        node.machine.caughtUp();
        V2StoreNode other = new V2StoreNode(1);
        other.put("/1/a", "x");
        assertEquals(other.told(), node.told());
        node.takeSnapshot("");
        assertFalse(node.machine.isBehind());
        assertEquals(other.told(), node.restarted().told());
    }

    @Test
    void removedRowsAreRestoredFromSnapshot() {
        V2StoreNode node = full();
        String json = "{\"Root\":{\"Path\":\"/\",\"Children\":{\"1\":{\"Path\":\"/1\",\"Children\":"
                + "{\"k\":{\"Path\":\"/1/k\",\"Value\":\"v\"}}}}},\"CurrentIndex\":3}";
        node.takeSnapshot(json);
        assertFalse(node.machine.isBehind(), "the rows are newer");
        node.node.within(context -> node.machine.forgetRows(context, snapshot(1, json)));
        node.takeSnapshot(json);
        assertTrue(node.machine.isBehind());
        assertEquals(List.of("/1", "/1/k", "index"), keys(node));
        assertEquals(node.told(), node.restarted().told());
    }

    private static Snapshot snapshot(long index, String json) {
        return new Snapshot(index, 1, ConfState.EMPTY, ByteString.copyFromUtf8(json));
    }

    private static String incomplete(long treeIndex, String keys) {
        return "{\"Root\":{\"Children\":{\"0\":{\"Path\":\"/0\",\"Children\":{\"m\":{\"Path\":\"" + OmittedV2Keys.PATH + "\"}}},"
                + "\"1\":{\"Path\":\"/1\",\"Children\":{" + keys + "}}}},\"CurrentIndex\":" + treeIndex + "}";
    }

    @Test
    void rowsThatTheSnapshotLacksContinueWithTheEntriesOfEtcd() {
        V2StoreNode before = new V2StoreNode(3);
        Request post = Request.newBuilder().setMethod("POST").setPath("/1/queue").setVal("v").build();
        before.put("/1/large", "<".repeat(200_000));
        before.apply(post);
        V2StoreNode node = before.restarted();
        long[] lastEntry = {0};
        before.node.within(context -> lastEntry[0] = context.mark().index());
        node.node.within(context -> node.machine.forgetRows(context, snapshot(lastEntry[0] - 1, incomplete(4, ""))));
        node.takeSnapshot(incomplete(4, ""));
        assertTrue(node.machine.isBehind());
        for (long entry = lastEntry[0]; entry <= lastEntry[0] + 1; entry++) {
            node.machine.onReplay(entry);
            node.missed(RequestKind.V2, InternalRaftRequest.newBuilder().setV2(post).build());
        }
        before.apply(post);
        assertEquals(keys(before), keys(node));
        assertEquals(before.machine.index(), node.machine.index());
    }

    @Test
    void snapshotOfEtcdFromAnIncompleteTreeRemovesNoKey() {
        V2StoreNode node = new V2StoreNode(3);
        node.put("/1/kept", "v");
        node.put("/1/changed", "old");
        String json = incomplete(9, "\"changed\":{\"Path\":\"/1/changed\",\"Value\":\"new\",\"ModifiedIndex\":8},\"added\":{\"Path\":\"/1/added\"}");
        node.node.within(context -> node.machine.forgetRows(context, snapshot(100, json)));
        node.takeSnapshot(json);
        assertEquals(List.of("/1/added", "/1/changed", "/1/kept", "index"), keys(node));
        assertEquals("new", ((V2Event) node.read("/1/changed", Long.MAX_VALUE)).node().value().orElseThrow());
        assertEquals(9, node.machine.index());
        assertEquals(node.told(), node.restarted().told());
    }

    @Test
    void handoverKeepsTree() {
        V2StoreNode node = full();
        Handover handover = node.machine.handOver().orElseThrow();
        V2StoreNode next = new V2StoreNode(0);
        assertTrue(next.machine.takeOver(handover, next.node.ports()));
        assertEquals(node.told(), next.told());
        assertFalse(next.machine.takeOver(new Handover("v2store", 99, List.of()), next.node.ports()));
    }

    @Test
    void leaderExpiresNodesThroughLog() {
        V2StoreNode node = new V2StoreNode(0);
        node.node.leadershipChanged(true);
        node.node.tick(TICK_NANOS);
        assertEquals(List.of(), node.proposals.proposed(), "nothing can expire");
        node.put("/1/soon", "x", V2StoreNode.NOW_NANOS);
        node.put("/1/late", "x", V2StoreNode.NOW_NANOS + 1);
        node.put("/1/stays", "x", 1);
        node.node.tick(TICK_NANOS);
        node.node.tick(TICK_NANOS);
        assertEquals(List.of("SYNC"), node.proposals.proposed().stream().map(request -> request.getV2().getMethod()).toList());
        assertEquals(List.of("/1/late", "/1/stays", "index"), keys(node));
        assertEquals(4, node.machine.index());
        node.node.leadershipChanged(false);
        node.node.tick(Duration.ofSeconds(1).toNanos());
        assertEquals(1, node.proposals.proposed().size());
    }

    @Test
    void expiredDirectoryIsRemovedInOneChange() {
        V2StoreNode node = new V2StoreNode(0);
        node.apply(Request.newBuilder().setMethod("PUT").setPath("/1/d").setDir(true).setExpiration(V2StoreNode.NOW_NANOS).build());
        node.put("/1/d/a", "x", V2StoreNode.NOW_NANOS + 1);
        node.put("/1/d/b/c", "x");
        node.apply(Request.newBuilder().setMethod("SYNC").setTime(V2StoreNode.NOW_NANOS + 1).build());
        assertEquals("4 {}", node.told());
        assertEquals(List.of("index"), keys(node));
    }

    @Test
    void refusedRequestHasNoEffect() {
        V2StoreNode node = full();
        String before = node.told();
        assertEquals(new V2Error(V2Error.NOT_A_DIRECTORY, "/1/a/file", 8), node.put("/1/a/file/below", "x"));
        assertEquals(new V2Error(V2Error.INTERNAL, "nodePath /1/a : Not a file ()", 8), node.apply(
                Request.newBuilder().setMethod("PUT").setPath("/1/a").setPrevExist(true).build()));
        assertThrows(RefusedException.class, () -> node.apply(Request.newBuilder().setMethod("PATCH").setPath("/1/a").build()));
        assertEquals(before, node.told());
        assertEquals(before, node.restarted().told());
    }

    /** Members of etcd accept every path that fits into a URL. */
    @Test
    void deepTreeIsStored() throws InterruptedException {
        String deep = "/1" + "/x".repeat(5_000);
        List<String> told = new ArrayList<>();
        Thread loop = Thread.ofPlatform().stackSize(64L << 20).start(() -> {
            V2StoreNode node = new V2StoreNode(0);
            node.put(deep, "far down");
            V2Event some = (V2Event) node.read("/1" + "/x".repeat(4_500), Long.MAX_VALUE);
            told.add(some.node().nodes().getFirst().key());
            V2StoreNode other = new V2StoreNode(0);
            other.takeSnapshot("{\"Root\":{\"Path\":\"/\",\"Children\":{\"1\":" + node.snapshotNodes().get("1") + "}},\"CurrentIndex\":1}");
            other.apply(Request.newBuilder().setMethod("DELETE").setPath("/1/x").setRecursive(true).build());
            told.add(other.told());
        });
        loop.join();
        assertEquals(List.of("/1" + "/x".repeat(4_501), "2 {}"), told);
    }

    @Test
    void unknownEntriesAreRefused() {
        V2StoreNode node = new V2StoreNode(0);
        InternalRaftRequest put = InternalRaftRequest.newBuilder().setPut(PutRequest.getDefaultInstance()).build();
        assertThrows(IllegalStateException.class, () -> node.node.within(context -> node.machine.apply(context, RequestKind.PUT, put)));
        assertEquals(Refusals.UNKNOWN_METHOD, assertThrows(RefusedException.class, () -> node.apply(
                Request.newBuilder().setMethod("WAIT").setPath("/1/a").build())).refusal());
    }

    /** A tree with names that differ only in case, a second name space, and a node that expires. */
    private static V2StoreNode full() {
        V2StoreNode node = new V2StoreNode(3);
        node.put("/1/a/file", "text");
        node.put("/1/A/x", "other");
        node.put("/1/a-b", "between");
        node.put("/1/ttl", "t", 2_000_000_000_123_456_000L);
        node.put("/2/users/bob", "{}");
        node.apply(Request.newBuilder().setMethod("DELETE").setPath("/1/nothing").build());
        assertEquals(8, node.machine.index());
        return node;
    }

    private static List<String> keys(V2StoreNode node) {
        List<String> keys = new ArrayList<>();
        node.node.saved().scan(Bucket.TENON_V2, new byte[0], new byte[0], (key, value) -> keys.add(new String(key, StandardCharsets.UTF_8)));
        return keys;
    }
}
