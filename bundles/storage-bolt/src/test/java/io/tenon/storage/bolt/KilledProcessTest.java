package io.tenon.storage.bolt;

import io.tenon.spi.storage.StorageEngine;
import io.tenon.testkit.storage.KilledProcessContract;
import org.junit.jupiter.api.Tag;

@Tag("full")
class KilledProcessTest extends KilledProcessContract {

    @Override
    protected StorageEngine engine() {
        return new BoltEngine();
    }
}
