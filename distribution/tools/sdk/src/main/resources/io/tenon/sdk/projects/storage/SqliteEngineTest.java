package __package__;

import io.tenon.spi.storage.StorageEngine;
import io.tenon.testkit.storage.KilledProcessContract;
import io.tenon.testkit.storage.StorageEngineContract;
import org.junit.jupiter.api.Nested;

/** Two suites that Tenon's own engines pass. They cannot find a missing sync, because a killed process loses no written bytes. */
class SqliteEngineTest {
    @Nested
    class Basics extends StorageEngineContract {
        @Override
        protected StorageEngine engine() {
            return new SqliteEngine();
        }
    }

    @Nested
    class KilledProcess extends KilledProcessContract {
        @Override
        protected StorageEngine engine() {
            return new SqliteEngine();
        }
    }
}
