package io.tenon.runtime.member.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.tenon.api.consensus.LogMark;
import io.tenon.spi.storage.Bucket;
import io.tenon.spi.storage.EngineView;
import io.tenon.spi.storage.RowVisitor;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class MergedRowsTest {
    private final List<Integer> ends = new ArrayList<>();

    private static byte[] key(long revision) {
        return ByteBuffer.allocate(Long.BYTES).putLong(revision).array();
    }

    /** An engine with the rows 0 to 9. */
    private final class TenRows implements EngineView {
        @Override
        public LogMark applied() {
            return LogMark.ZERO;
        }

        @Override
        public Optional<byte[]> get(Bucket bucket, byte[] key) {
            return Optional.empty();
        }

        @Override
        public void scan(Bucket bucket, byte[] from, byte[] toExclusive, RowVisitor visitor) {
            ends.add(toExclusive.length);
            long end = toExclusive.length == 0 ? 10 : Math.min(10, ByteBuffer.wrap(toExclusive).getLong());
            for (long row = ByteBuffer.wrap(from).getLong(); row < end && visitor.row(key(row), key(row)); row++) {
                // the visitor does the work
            }
        }

        @Override
        public void scanVerified(Bucket bucket, RowVisitor visitor) {
            throw new UnsupportedOperationException();
        }

        @Override
        public long count(Bucket bucket) {
            return 10;
        }

        @Override
        public void close() {
        }
    }

    /** A saved segment stays listed for a moment after the engine has its rows. */
    @Test
    void openScanVisitsEachRowOnce() {
        MemTable unsaved = new MemTable();
        for (long row = 7; row < 13; row++) {
            unsaved.put(Bucket.KEY, key(row), key(row));
        }
        MergedRows rows = new MergedRows(List.of(unsaved), Optional.of(new SharedView(new TenRows())));
        List<Long> seen = new ArrayList<>();
        rows.scan(Bucket.KEY, key(3), new byte[0], (key, value) -> seen.add(ByteBuffer.wrap(key).getLong()));
        assertEquals(LongStream.range(3, 13).boxed().toList(), seen);
        assertEquals(List.of(0), ends);
        seen.clear();
        rows.scan(Bucket.KEY, key(3), key(9), (key, value) -> seen.add(ByteBuffer.wrap(key).getLong()));
        assertEquals(LongStream.range(3, 9).boxed().toList(), seen);
    }
}
