package io.tenon.mvcc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.api.consensus.LogMark;
import io.tenon.mvcc.index.RowSummaries;
import io.tenon.mvcc.read.Projection;
import io.tenon.spi.storage.Bucket;
import io.tenon.spi.storage.EngineCorruptException;
import io.tenon.spi.storage.EngineView;
import io.tenon.spi.storage.KeyspaceVisitor;
import io.tenon.spi.storage.RowKeys;
import io.tenon.spi.storage.RowVisitor;
import io.tenon.testkit.state.MemoryTables;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A start from an engine that keeps values apart from their keys. */
class RestoreFromHeadsTest {
    private static final int VALUE_BYTES = 256 << 10;
    /** The start checks the first two thirds of these. */
    private static final int ROWS = (int) (Restore.MAX_CHECKED_BYTES / VALUE_BYTES * 3 / 2);
    private static final long LAST_REVISION = ROWS + 1;
    private static final long INTACT = -1;

    private final MvccNode original = MvccNode.start();

    /** Gives heads to a start, and reports damage when the value of one revision is read. */
    private record HeadsView(MemoryTables tables, long damagedRevision) implements EngineView {
        @Override
        public void scanKeyspace(KeyspaceVisitor visitor) {
            tables.scan(Bucket.KEY, new byte[0], new byte[0],
                    (key, value) -> visitor.head(key, Projection.WITHOUT_VALUE.of(value), value.length, (int) RowSummaries.summarize(key, value)));
        }

        @Override
        public void scan(Bucket bucket, byte[] from, byte[] toExclusive, RowVisitor visitor) {
            tables.scan(bucket, from, toExclusive, (key, value) -> {
                if (RowKeys.main(key) == damagedRevision) {
                    throw new EngineCorruptException("revision " + damagedRevision + " is damaged");
                }
                return visitor.row(key, value);
            });
        }

        @Override
        public void scanVerified(Bucket bucket, RowVisitor visitor) {
            throw new AssertionError("the start reads all values");
        }

        @Override
        public Optional<byte[]> get(Bucket bucket, byte[] key) {
            return tables.get(bucket, key);
        }

        @Override
        public long count(Bucket bucket) {
            return tables.count(bucket);
        }

        @Override
        public LogMark applied() {
            return LogMark.ZERO;
        }

        @Override
        public void close() {
            // The tables stay.
        }
    }

    @BeforeEach
    void fill() {
        for (int row = 0; row < ROWS; row++) {
            original.put("key" + row % 7, String.valueOf(row % 10).repeat(VALUE_BYTES));
        }
    }

    @Test
    void keyspaceFromHeadsHasTheSameCompactionHash() {
        MvccNode restarted = new MvccNode(original.state.saved(), Map.of());
        restarted.state.restore(_ -> new HeadsView(original.state.saved(), INTACT));
        int hashOfRows = original.hashKv(ROWS - 3).answer().getHash();
        restarted.compactNow(ROWS - 3);
        assertEquals(hashOfRows, restarted.hashKv(ROWS - 3).answer().getHash());
        assertTrue(restarted.mvcc.isAtRest());
    }

    @Test
    void damageInASmallStoreEndsTheStart() {
        assertThrows(EngineCorruptException.class, () -> new MvccNode(original.state.saved(), Map.of()).state
                .restore(_ -> new HeadsView(original.state.saved(), 2)));
    }

    @Test
    void startLeavesLaterValuesUnread() {
        MvccNode restarted = new MvccNode(original.state.saved(), Map.of());
        restarted.state.restore(_ -> new HeadsView(original.state.saved(), LAST_REVISION));
        assertEquals(LAST_REVISION, restarted.mvcc.revision());
    }
}
