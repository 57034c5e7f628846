package io.tenon.storage.rocksdb;

import io.tenon.spi.storage.StorageEngine;
import io.tenon.testkit.storage.StorageEngineStressContract;
import org.junit.jupiter.api.Tag;

@Tag("full")
class RocksStressTest extends StorageEngineStressContract {
    @Override
    protected StorageEngine engine() {
        return new RocksEngine(RocksSettings.DEFAULT);
    }
}
