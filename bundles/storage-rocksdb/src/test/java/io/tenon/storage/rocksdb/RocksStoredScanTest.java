package io.tenon.storage.rocksdb;

import io.tenon.spi.storage.StorageEngine;
import io.tenon.testkit.storage.StoredScanContract;

class RocksStoredScanTest extends StoredScanContract {

    @Override
    protected StorageEngine engine() {
        return new SmallMemtableEngine();
    }

    @Override
    protected boolean hasRows(String file) {
        return file.endsWith(".sst");
    }
}
