package io.tenon.mvcc;

import io.tenon.mvcc.index.RevisionRow;
import io.tenon.mvcc.read.StoredKeyValue;
import io.tenon.spi.state.DerivedRows;
import io.tenon.spi.storage.EngineCorruptException;
import io.tenon.spi.storage.RowKeys;
import io.tenon.spi.storage.RowVisitor;

/**
 * The row of a put with {@code ignore_value}. Its entry does not contain the value, so the row is computed from the key's previous row (ADR 100).
 *
 * @param previous is of an earlier revision
 */
record KeptValue(RevisionRow row, RevisionRow previous, StoredKeyValue.Numbers numbers, long sizeBytes) implements DerivedRows {

    @Override
    public byte[] firstKey() {
        return RowKeys.put(row.main(), row.sub());
    }

    @Override
    public byte[] lastKey() {
        return firstKey();
    }

    @Override
    public int count() {
        return 1;
    }

    @Override
    public boolean scan(EarlierRows earlier, RowVisitor visitor) {
        StoredKeyValue stored = StoredKeyValue.parse(earlier.get(RowKeys.put(previous.main(), previous.sub())).orElseThrow(() -> new EngineCorruptException(
                "row of revision " + previous.main() + "/" + previous.sub() + " is missing; revision " + row.main() + " keeps its value")));
        return visitor.row(firstKey(), StoredKeyValue.encode(stored.keyBytes(), numbers, stored.valueSlice()));
    }
}
