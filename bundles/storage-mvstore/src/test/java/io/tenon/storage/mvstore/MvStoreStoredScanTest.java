package io.tenon.storage.mvstore;

import io.tenon.spi.storage.StorageEngine;
import io.tenon.testkit.storage.StoredScanContract;

class MvStoreStoredScanTest extends StoredScanContract {

    @Override
    protected StorageEngine engine() {
        return new MvStoreEngine();
    }

    @Override
    protected boolean hasRows(String file) {
        return file.equals("data.mv");
    }
}
