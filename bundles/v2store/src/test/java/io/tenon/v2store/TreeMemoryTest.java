package io.tenon.v2store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.tenon.api.StatusCode;
import io.tenon.api.memory.HeapBudget;
import io.tenon.api.v2.V2Event;
import io.tenon.api.v2.V2LargeAnswer;
import io.tenon.api.v2.V2Result;
import io.tenon.api.v2.V2Sizes;
import io.tenon.testkit.Allocations;
import io.tenon.testkit.state.RecordedReply;
import io.tenon.wire.etcdserverpb.InternalRaftRequest;
import io.tenon.wire.etcdserverpb.Request;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The memory for the tree's text in a snapshot, and for answers. */
class TreeMemoryTest {
    private final V2StoreNode node = new V2StoreNode(3);

    private void fill(int count, String value) {
        for (int key = 0; key < count; key++) {
            node.node.applyUnpublished(InternalRaftRequest.newBuilder().setV2(put("/1/d/" + key, value)).build(), false);
        }
    }

    private static Request put(String path, String value) {
        return Request.newBuilder().setMethod("PUT").setPath(path).setVal(value).build();
    }

    private ByteString message() {
        return ByteString.copyFromUtf8("{\"Root\":{\"Children\":{\"1\":" + node.snapshotNodes().get("1") + "}},\"CurrentIndex\":" + node.machine.index() + "}");
    }

    @Test
    void textOfSnapshotIsInSmallChunks() {
        fill(4, "\u0001".repeat(1 << 20));
        assertTrue(node.machine.snapshotNodes().get("1").asReadOnlyByteBufferList().stream().allMatch(chunk -> chunk.remaining() < 128 << 10));
    }

    @Test
    void chunksKeepEveryCharacter() {
        fill(3, "a😀ü\u2028<€".repeat(30_000));
        V2StoreNode other = new V2StoreNode(0);
        other.takeSnapshot(message().toStringUtf8());
        assertEquals(node.read("/1/d", Long.MAX_VALUE), other.read("/1/d", Long.MAX_VALUE));
    }

    @Test
    void escapedTextIsReserved() {
        for (String text : List.of("plain", "\u0001<\"", "😀ü\u2028€")) {
            node.put("/1/" + text.repeat(100) + "/" + text.repeat(100), text.repeat(10_000), Long.MAX_VALUE);
            long sizeBytes = node.machine.snapshotNodes().get("1").size();
            assertEquals((double) sizeBytes, (double) node.machine.reservedHeapBytes(), 200);
        }
        assertEquals(node.machine.reservedHeapBytes(), node.restarted().machine.reservedHeapBytes());
    }

    @Test
    void sizeOfAWriteCoversTheGrowthOfTheState() {
        for (String text : List.of("plain", "\u0001<\"", "😀ü\u2028€")) {
            String path = "/1" + ("/" + text.repeat(10)).repeat(20);
            long before = node.machine.heapBytes() + node.machine.reservedHeapBytes();
            node.put(path, text.repeat(10_000));
            long unusedBytes = V2Sizes.writeBytes(path, text.repeat(10_000)) - (node.machine.heapBytes() + node.machine.reservedHeapBytes() - before);
            assertTrue(unusedBytes >= 0 && unusedBytes < 1000, unusedBytes + " bytes");
        }
    }

    @Test
    void deletionReleasesReservedText() {
        fill(10, "<");
        node.apply(Request.newBuilder().setMethod("DELETE").setPath("/1/d").setRecursive(true).build());
        assertEquals(0, node.machine.reservedHeapBytes());
    }

    @Test
    void escapedTextCountsInTheLimit() {
        fill((int) (HeapBudget.V2_STORE.bytes() / 6 >> 20) + 1, "<".repeat(1 << 20));
        assertEquals(StatusCode.RESOURCE_EXHAUSTED, RecordedReply.<V2Result>of(reply -> node.machine.propose(put("/1/k", ""), reply)).refusal().code());
        assertTrue(node.machine.fitsSnapshot());
    }

    @Test
    void loggedTextBeyondTheHeapIsNotMade() {
        fill((int) (HeapBudget.V2_STORE.bytes() / 4 >> 20), "<".repeat(1 << 20));
        assertFalse(node.machine.fitsSnapshot());
        assertTrue(node.machine.snapshotNodes().isEmpty());
    }

    @Test
    void startDoesNotParseATreeThatTheRowsHave() {
        fill(40, "v".repeat(100_000));
        ByteString message = message();
        Allocations.assertBelow(message.size() / 10, () -> node.node.within(context -> node.machine.restoreFromSnapshot(context, message)));
    }

    @Test
    void largeDirectoryIsNotCopiedWithoutMemory() {
        fill(20_000, "v");
        var get = InternalRaftRequest.newBuilder().setV2(Request.newBuilder().setMethod("QGET").setPath("/1/d")).build();
        Allocations.assertBelow(20_000, () -> node.node.applyUnpublished(get, true));
    }

    @Test
    void largeDirectoryIsReadWithTheNamedMemory() {
        fill(1000, "v");
        long bytes = assertInstanceOf(V2LargeAnswer.class, node.read("/1/d", 1000)).sizeBytes();
        assertEquals(1000, assertInstanceOf(V2Event.class, node.read("/1/d", bytes)).node().nodes().size());
        assertEquals(1, node.machine.counts().get("getsSuccess"));
    }
}
