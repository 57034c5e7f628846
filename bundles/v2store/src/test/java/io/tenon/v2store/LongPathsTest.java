package io.tenon.v2store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.api.v2.V2Error;
import io.tenon.api.v2.V2Event;
import io.tenon.api.v2.V2Result;
import io.tenon.api.v2.V2Watch;
import io.tenon.spi.storage.Bucket;
import io.tenon.spi.storage.EngineCorruptException;
import io.tenon.spi.storage.SealedBatch;
import io.tenon.spi.storage.export.CanonicalReader;
import io.tenon.testkit.state.MemoryTables;
import io.tenon.testkit.state.RecordedReply;
import io.tenon.wire.etcdserverpb.Request;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Test;

/** Nodes with longer paths than clients of this member may create: members of etcd log them. */
class LongPathsTest {
    private static final String LONG = "/1/" + "n".repeat(StoreNode.MOST_KEPT_BYTES);
    private static final long LATER_NANOS = V2StoreNode.NOW_NANOS + 1;

    private final V2StoreNode node = new V2StoreNode(3);

    private static Object delete(V2StoreNode from, String path) {
        return from.apply(Request.newBuilder().setMethod("DELETE").setPath(path).setRecursive(true).build());
    }

    private static List<byte[]> keys(V2StoreNode of) {
        List<byte[]> keys = new ArrayList<>();
        of.node.saved().scan(Bucket.TENON_V2, new byte[0], new byte[0], (key, value) -> keys.add(key));
        return keys;
    }

    private static List<Integer> keyLengths(V2StoreNode of) {
        return keys(of).stream().map(key -> key.length).toList();
    }

    @Test
    void nodeSurvivesRestartUntilDeleted() {
        node.put(LONG + "/a", "one");
        node.put(LONG + "/b", "two");
        node.put(LONG + "/a", "three");
        V2StoreNode next = node.restarted();
        assertEquals(node.told(), next.told());
        assertEquals("three", ((V2Event) next.apply(Request.newBuilder().setMethod("GET").setPath(LONG + "/a").build())).node().value().orElseThrow());
        delete(next, LONG + "/a");
        assertEquals(next.told(), next.restarted().told());
        delete(next, LONG);
        assertEquals("8 {}", next.restarted().told());
        assertEquals(List.of("index".length()), keyLengths(next));
    }

    @Test
    void longestKeyHoldsWholePath() {
        String path = LONG.substring(0, StoreNode.MOST_KEPT_BYTES);
        node.put(path, "fits");
        assertEquals(path, new String(keys(node).getFirst(), StandardCharsets.UTF_8));
        node.put(path + "n", "does not");
        assertEquals(2, keys(node).stream().filter(key -> key[0] == '/').count());
        assertEquals(node.told(), node.restarted().told());
    }

    /** A row is read after the row of its directory, whatever the digests are. */
    @Test
    void deeplyNestedDirectoriesAreStored() {
        StringBuilder path = new StringBuilder(LONG);
        for (int level = 0; level < 50; level++) {
            node.put(path.append("/ü").append(level) + "/file", "of level " + level);
        }
        assertEquals(node.told(), node.restarted().told());
    }

    /** A client of this member cannot create such a node, but it can delete one. */
    @Test
    void clientDeletesNodeWithLongPath() {
        node.put(LONG, "of etcd");
        RecordedReply<V2Result> reply = new RecordedReply<>();
        node.machine.propose(Request.newBuilder().setMethod("PUT").setPath(LONG).setVal("mine").build(), reply);
        assertEquals("a key may have 4096 bytes and 100 levels", reply.refusal().text());
        node.machine.propose(Request.newBuilder().setMethod("DELETE").setPath(LONG).build(), new RecordedReply<>());
        assertEquals("5 {}", node.told());
    }

    @Test
    void nodeWithLongPathExpires() {
        node.put(LONG, "soon gone", V2StoreNode.NOW_NANOS);
        node.put(LONG + "n", "stays a moment", LATER_NANOS);
        V2StoreNode next = node.restarted();
        next.apply(Request.newBuilder().setMethod("SYNC").setTime(V2StoreNode.NOW_NANOS).build());
        assertTrue(next.restarted().told().contains("stays a moment"));
        next.apply(Request.newBuilder().setMethod("SYNC").setTime(LATER_NANOS).build());
        assertEquals("7 {}", next.restarted().told());
    }

    @Test
    void snapshotAndHandoverContainLongPath() {
        node.put(LONG + "/a", "one");
        V2StoreNode other = new V2StoreNode(2);
        other.put(LONG + "/old", "gone");
        other.takeSnapshot("{\"Root\":{\"Path\":\"/\",\"Children\":{\"1\":" + node.snapshotNodes().get("1") + "}},\"CurrentIndex\":4}");
        assertEquals(node.told(), other.restarted().told());
        V2StoreNode next = new V2StoreNode(other.node.saved());
        assertTrue(next.machine.takeOver(other.machine.handOver().orElseThrow(), next.node.ports()));
        delete(next, LONG);
        assertEquals("5 {}", next.restarted().told());
    }

    @Test
    void rowWithWrongPathIsRefused() {
        node.put(LONG, "");
        byte[] key = keys(node).getFirst();
        byte[] value = node.node.saved().get(Bucket.TENON_V2, key).orElseThrow();
        for (int length : new int[] {10, 1000, value.length}) {
            byte[] other = Arrays.copyOf(value, length);
            other[length - 1]++;
            MemoryTables damaged = node.node.saved();
            damaged.put(Bucket.TENON_V2, key, other);
            assertThrows(EngineCorruptException.class, () -> new V2StoreNode(damaged));
        }
    }

    /** Rows that the engine `memory` saved on an older version, which used every path as a key. */
    private static V2StoreNode old() throws IOException {
        MemoryTables tables = new MemoryTables();
        try (var recorded = new GZIPInputStream(LongPathsTest.class.getResourceAsStream("/long-keys.gz"))) {
            new CanonicalReader(recorded, 1 << 20).read(tables::put);
        }
        return new V2StoreNode(tables);
    }

    @Test
    void oldRowsGetNewKeys() throws IOException {
        V2StoreNode old = old();
        List<Integer> before = keyLengths(old);
        String told = old.told();
        assertEquals(5, before.stream().filter(length -> length > SealedBatch.MOST_KEY_BYTES).count());
        assertTrue(told.contains("in a long directory") && told.contains("deeper") && told.contains("just fits"));
        assertEquals(Optional.empty(), old.machine.handOver(), "the next version has to find the old keys");
        old.node.tick(Duration.ofMillis(100).toNanos());
        assertEquals(0, keyLengths(old).stream().filter(length -> length > StoreNode.MOST_KEPT_BYTES).count());
        assertEquals(before.size(), keys(old).size());
        assertEquals(told, old.restarted().told());
    }

    @Test
    void oldRowsAreReplacedBeforeFirstEntry() throws IOException {
        V2StoreNode old = old();
        delete(old, "/1/" + "n".repeat(SealedBatch.MOST_KEY_BYTES));
        assertEquals(old.told(), old.restarted().told());
        assertEquals(0, keyLengths(old).stream().filter(length -> length > StoreNode.MOST_KEPT_BYTES).count());
    }

    /** If each of them held its path, or its row did, they would take 250 MB. */
    @Test
    void memoryOfDeepTreeGrowsOnlyWithNames() throws Exception {
        // A member's loop has such a stack, too.
        var test = new FutureTask<>(this::checkThousandsOfLevels, "done");
        Thread.ofPlatform().stackSize(64L << 20).start(test);
        assertEquals("done", test.get());
    }

    private void checkThousandsOfLevels() {
        String path = "/1" + "/a".repeat(16_000);
        RecordedWatch recordedWatch = new RecordedWatch();
        node.machine.watch(new V2Watch("/1/a", true, true, 0), recordedWatch);
        node.put(path, "deep");
        assertEquals("set " + path + " 4", recordedWatch.told.getLast());
        long[] bytes = new long[1];
        node.node.saved().scan(Bucket.TENON_V2, new byte[0], new byte[0], (key, value) -> {
            bytes[0] += key.length + value.length;
            return true;
        });
        assertTrue(bytes[0] < 10_000_000, "rows have " + bytes[0] + " bytes");
        V2StoreNode next = node.restarted();
        assertEquals("deep", ((V2Event) next.apply(Request.newBuilder().setMethod("GET").setPath(path).build())).node().value().orElseThrow());
        assertEquals(keys(node).size(), keys(next).size());
        V2Error tooLarge = (V2Error) next.apply(Request.newBuilder().setMethod("GET").setPath("/1").setRecursive(true).build());
        assertEquals("the answer is too large, ask for a part of the directory", tooLarge.cause());
        delete(next, "/1/a");
        assertEquals(List.of("index".length()), keyLengths(next));
    }

    /** Which of two nodes expires first decides their indexes, so it must be the same on every member. */
    @Test
    void nodesExpireInTheOrderOfTheirPaths() {
        List<String> paths = new ArrayList<>(List.of("/1/a/b", "/1/a-b", "/1/a.b/c", "/1/a0", "/1/a/b-/c", LONG + "/x", LONG + "-/x", LONG + "/x-"));
        paths.forEach(path -> node.put(path, "", V2StoreNode.NOW_NANOS));
        RecordedWatch recordedWatch = new RecordedWatch();
        node.machine.watch(new V2Watch("/1", true, true, 0), recordedWatch);
        node.apply(Request.newBuilder().setMethod("SYNC").setTime(LATER_NANOS).build());
        paths.sort(null);
        assertEquals(paths, recordedWatch.told.stream().filter(told -> told.startsWith("expire ")).map(told -> told.split(" ")[1]).toList());
    }
}
