package io.tenon.runtime.member.storage;

import io.tenon.spi.state.DerivedRows;
import io.tenon.spi.storage.RowKeys;
import io.tenon.spi.storage.RowVisitor;
import java.util.Optional;

/** Tombstones of one revision. The value of each is its sub-revision, in one byte. */
record NumberedRows(long main, int firstSub, int count) implements DerivedRows {
    static final int ROW_BYTES = RowKeys.TOMBSTONE_BYTES + 1;
    /** These rows read no others. */
    static final EarlierRows NO_ROWS = _ -> Optional.empty();

    @Override
    public byte[] firstKey() {
        return RowKeys.tombstone(main, firstSub);
    }

    @Override
    public byte[] lastKey() {
        return RowKeys.tombstone(main, firstSub + count - 1L);
    }

    @Override
    public long sizeBytes() {
        return (long) count * ROW_BYTES;
    }

    @Override
    public boolean scan(EarlierRows earlier, RowVisitor visitor) {
        for (int sub = firstSub; sub < firstSub + count; sub++) {
            if (!visitor.row(RowKeys.tombstone(main, sub), new byte[] {(byte) sub})) {
                return false;
            }
        }
        return true;
    }
}
