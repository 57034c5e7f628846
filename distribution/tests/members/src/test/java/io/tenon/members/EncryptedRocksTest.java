package io.tenon.members;

import io.tenon.spi.storage.StorageEngine;
import io.tenon.storage.rocksdb.RocksEngine;
import io.tenon.testkit.storage.StorageEngineContract;
import org.junit.jupiter.api.Tag;

@Tag("full")
class EncryptedRocksTest extends StorageEngineContract {

    @Override
    protected StorageEngine engine() {
        return new EncryptedEngine(new RocksEngine());
    }
}
