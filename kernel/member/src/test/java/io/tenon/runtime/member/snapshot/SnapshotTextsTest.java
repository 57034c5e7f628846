package io.tenon.runtime.member.snapshot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.tenon.api.memory.HeapBudget;
import io.tenon.runtime.member.snapshot.SnapshotTexts.V2Keys;
import io.tenon.spi.state.ApplyContext;
import io.tenon.spi.state.V2Port;
import io.tenon.spi.transport.PeerVersion;
import io.tenon.spi.transport.PeerVersion.Program;
import java.util.Optional;
import java.util.SortedMap;
import org.junit.jupiter.api.Test;

class SnapshotTextsTest {
    private static final V2Port SMALL = new SizedTree(1000, true);
    private static final V2Port LARGE = new SizedTree(SnapshotTexts.MAX_PEER_BYTES + 1, true);
    private static final V2Port BEYOND_HEAP = new SizedTree(0, false);

    private record SizedTree(long snapshotBytes, boolean fitsSnapshot) implements V2Port {

        @Override
        public boolean isSnapshotComplete() {
            return fitsSnapshot;
        }

        @Override
        public long index() {
            throw new UnsupportedOperationException();
        }

        @Override
        public void mirrored(ApplyContext context, int changes) {
            throw new UnsupportedOperationException();
        }

        @Override
        public SortedMap<String, ByteString> snapshotNodes() {
            throw new UnsupportedOperationException();
        }
    }

    private static V2Keys keysFor(Program program, int minor, V2Port tree) {
        return V2Keys.of(Optional.of(new PeerVersion(program, 3, minor)), tree);
    }

    @Test
    void largeTextDelaysOthersUntilItIsReleased() {
        SnapshotTexts texts = new SnapshotTexts();
        texts.hold(ByteString.copyFromUtf8("members"));
        assertTrue(texts.admitsAnother());
        Runnable release = texts.hold(ByteString.copyFrom(new byte[(int) SnapshotTexts.MAX_FREE_BYTES]));
        assertFalse(texts.admitsAnother());
        release.run();
        assertTrue(texts.admitsAnother());
    }

    @Test
    void textThatIsSmallForTheHeapDelaysNoSnapshot() {
        SnapshotTexts texts = new SnapshotTexts();
        texts.hold(ByteString.copyFrom(new byte[(int) (HeapBudget.heapBytes() / 100)]));
        assertTrue(texts.admitsAnother());
    }

    @Test
    void etcdWithV2StoreGetsTheKeysOrNoSnapshot() {
        assertEquals(V2Keys.INCLUDED, keysFor(Program.ETCD, 5, LARGE));
        assertEquals(V2Keys.TOO_LARGE, keysFor(Program.ETCD, 5, BEYOND_HEAP));
        assertEquals(V2Keys.TOO_LARGE, V2Keys.of(Optional.empty(), BEYOND_HEAP));
        assertEquals(V2Keys.LEFT_OUT, keysFor(Program.ETCD, 6, BEYOND_HEAP));
    }

    @Test
    void tenonGetsNoTextThatItWouldRefuse() {
        assertEquals(V2Keys.INCLUDED, keysFor(Program.TENON, 5, SMALL));
        assertEquals(V2Keys.LEFT_OUT, keysFor(Program.TENON, 5, LARGE));
        assertEquals(V2Keys.LEFT_OUT, keysFor(Program.TENON, 5, BEYOND_HEAP));
    }
}
