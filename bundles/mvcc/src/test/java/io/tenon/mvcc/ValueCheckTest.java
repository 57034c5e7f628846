package io.tenon.mvcc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.api.consensus.LogMark;
import io.tenon.mvcc.index.IndexView;
import io.tenon.mvcc.index.RowSummaries;
import io.tenon.mvcc.read.MvccView;
import io.tenon.mvcc.read.Projection;
import io.tenon.mvcc.read.Reads;
import io.tenon.mvcc.read.RowKeys;
import io.tenon.spi.state.Rows;
import io.tenon.spi.storage.Bucket;
import io.tenon.spi.storage.EngineCorruptException;
import io.tenon.spi.storage.EngineView;
import io.tenon.spi.storage.KeyspaceVisitor;
import io.tenon.spi.storage.RowVisitor;
import io.tenon.testkit.state.ManualWorkerPool;
import io.tenon.testkit.state.MemoryTables;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A start from an engine that keeps values apart from their keys. */
class ValueCheckTest {
    private static final int VALUE_BYTES = 256 << 10;
    /** The start checks the first two thirds of these. */
    private static final int ROWS = (int) (ValueCheck.MAX_BYTES_AT_START / VALUE_BYTES * 3 / 2);
    private static final long LAST_REVISION = ROWS + 1;
    private static final long INTACT = -1;

    private final MvccNode original = MvccNode.start();
    private final ManualWorkerPool workers = new ManualWorkerPool();
    private final List<String> failures = new ArrayList<>();
    private final Reads reads = new Reads(workers, failures::add);

    /** Gives heads to a start, and reports damage when the value of one revision is read. */
    private record HeadsView(MemoryTables tables, long damagedRevision) implements EngineView, Rows {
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
        public boolean acquire() {
            return true;
        }

        @Override
        public void release() {
            // The tables stay.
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

    private ValueCheck begin(long damagedRevision) {
        HeadsView view = new HeadsView(original.state.saved(), damagedRevision);
        reads.publish(new MvccView(IndexView.empty(), view, LAST_REVISION, MvccView.NEVER_COMPACTED));
        return ValueCheck.begin(view, LAST_REVISION);
    }

    private int ticksUntilTheEnd(ValueCheck check) {
        int ticks = 0;
        for (; !check.isFinished() && failures.isEmpty() && ticks <= ROWS; ticks++) {
            check.tick(reads);
            workers.runAll();
        }
        return ticks;
    }

    @Test
    void keyspaceFromHeadsHasTheSameCompactionHash() {
        MvccNode restarted = new MvccNode(original.state.saved(), Map.of());
        restarted.state.restore(_ -> new HeadsView(original.state.saved(), INTACT));
        assertFalse(restarted.mvcc.isAtRest(), "values are left to check");
        int hashOfRows = original.hashKv(ROWS - 3).answer().getHash();
        restarted.compactNow(ROWS - 3);
        assertEquals(hashOfRows, restarted.hashKv(ROWS - 3).answer().getHash());
        assertTrue(restarted.mvcc.isAtRest());
    }

    @Test
    void eachDamagedValueIsFoundAtTheStartOrAfterIt() {
        int foundAtStart = 0;
        for (long revision = 2; revision <= LAST_REVISION; revision++) {
            failures.clear();
            try {
                ticksUntilTheEnd(ValueCheck.unpark(begin(revision).park()));
            } catch (EngineCorruptException atStart) {
                failures.add(atStart.getMessage());
                foundAtStart++;
            }
            assertEquals(List.of("revision " + revision + " is damaged"), failures);
        }
        assertTrue(foundAtStart > ROWS / 2 && foundAtStart < ROWS, foundAtStart + " of " + ROWS + " were found at the start");
    }

    @Test
    void damageInASmallStoreEndsTheStart() {
        assertThrows(EngineCorruptException.class, () -> new MvccNode(original.state.saved(), Map.of()).state
                .restore(_ -> new HeadsView(original.state.saved(), 2)));
    }

    @Test
    void checkTakesOneSliceInEachTick() {
        assertEquals(ROWS / 3 * VALUE_BYTES / ValueCheck.SLICE_BYTES, ticksUntilTheEnd(begin(INTACT)));
        assertEquals(List.of(), failures);
    }
}
