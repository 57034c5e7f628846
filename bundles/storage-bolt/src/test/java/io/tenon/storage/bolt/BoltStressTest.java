package io.tenon.storage.bolt;

import io.tenon.spi.storage.StorageEngine;
import io.tenon.testkit.storage.StorageEngineStressContract;
import org.junit.jupiter.api.Tag;

@Tag("full")
class BoltStressTest extends StorageEngineStressContract {
    @Override
    protected StorageEngine engine() {
        return new BoltEngine();
    }
}
