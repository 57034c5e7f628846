package io.tenon.mvcc.index;

import io.tenon.spi.storage.RowKeys;

/** A revision of a key, as it is a row in the store. */
public record RevisionRow(long main, long sub, boolean tombstone) {

    /** The revision in the key of a row. */
    public static RevisionRow of(byte[] rowKey) {
        return new RevisionRow(RowKeys.main(rowKey), RowKeys.sub(rowKey), RowKeys.isTombstone(rowKey));
    }
}
