package io.tenon.runtime.member.storage;

import io.tenon.spi.state.DerivedRows;
import io.tenon.spi.storage.RowKeys;
import io.tenon.spi.storage.RowVisitor;

/** One row that repeats the value of the first put of an earlier revision. */
record RepeatedRow(long main, long previous, long sizeBytes) implements DerivedRows {

    @Override
    public byte[] firstKey() {
        return RowKeys.put(main, 0);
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
        return visitor.row(firstKey(), earlier.get(RowKeys.put(previous, 0)).orElseThrow());
    }
}
