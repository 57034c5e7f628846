package io.tenon.storage.bolt;

import io.tenon.spi.storage.StorageEngine;
import io.tenon.testkit.storage.StoredScanContract;

class BoltStoredScanTest extends StoredScanContract {

    @Override
    protected StorageEngine engine() {
        return new BoltEngine();
    }

    @Override
    protected boolean hasRows(String file) {
        return file.equals("db");
    }
}
