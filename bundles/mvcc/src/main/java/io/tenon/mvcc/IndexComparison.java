package io.tenon.mvcc;

import io.tenon.mvcc.index.HeldIndexes;
import io.tenon.mvcc.index.RevisionRow;
import io.tenon.mvcc.read.StoredKeyValue;
import io.tenon.spi.state.RowComparison;
import io.tenon.spi.storage.EngineCorruptException;
import io.tenon.spi.storage.RowKeys;
import java.util.Arrays;

/**
 * Compares rows with the index: each row must be a revision that the index knows of its key, and the index must know no more than there are
 * rows. Rows are distinct, so together that means that each entry of the index has its row. Rows that a compaction is about to remove do not count.
 */
final class IndexComparison implements RowComparison {
    private final HeldIndexes.Hold index;
    private final byte[][] forgotten;
    private long rows;

    /** @param forgotten sorted keys of rows that the index no longer has */
    IndexComparison(HeldIndexes.Hold index, byte[][] forgotten) {
        this.index = index;
        this.forgotten = forgotten;
    }

    @Override
    public void row(byte[] rowKey, byte[] value) {
        if (forgotten.length > 0 && Arrays.binarySearch(forgotten, rowKey, Arrays::compareUnsigned) >= 0) {
            return;
        }
        RevisionRow row = new RevisionRow(RowKeys.main(rowKey), RowKeys.sub(rowKey), RowKeys.isTombstone(rowKey));
        if (!index.view().knows(StoredKeyValue.parse(value).keyBytes(), row)) {
            throw new EngineCorruptException("the row of revision " + row.main() + "/" + row.sub() + " is not in the index");
        }
        rows++;
    }

    @Override
    public Agreement end() {
        long revisions = index.view().revisionCount();
        if (revisions != rows) {
            throw new EngineCorruptException("the index has " + revisions + " revisions, and there are rows of " + rows);
        }
        return new Agreement(index.view().size(), revisions);
    }

    @Override
    public void close() {
        index.close();
    }
}
