package io.tenon.storage.bolt;

import io.tenon.bolt.BoltFile;
import io.tenon.spi.storage.StorageEngine;
import io.tenon.spi.storage.session.StoreDisk;
import io.tenon.testkit.storage.PowerFailureContract;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;

@Tag("full")
class PowerFailureTest extends PowerFailureContract {
    @Override
    protected StorageEngine engine(StoreDisk.Opener disks) {
        return new BoltEngine(disks);
    }

    /** etcd can read the file, too. */
    @Override
    protected void checkFiles(Path store) throws IOException {
        try (BoltFile file = BoltFile.open(store.resolve("db"))) {
            file.check();
        }
    }
}
