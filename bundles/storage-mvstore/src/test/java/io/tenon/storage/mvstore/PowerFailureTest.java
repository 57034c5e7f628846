package io.tenon.storage.mvstore;

import io.tenon.spi.storage.EngineOptions;
import io.tenon.spi.storage.EngineSession;
import io.tenon.spi.storage.StorageEngine;
import io.tenon.spi.storage.session.StoreDisk;
import io.tenon.storage.mvstore.file.AgedFile;
import io.tenon.testkit.storage.PowerFailureContract;
import io.tenon.testkit.storage.StoreFiles;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class PowerFailureTest extends PowerFailureContract {
    @Override
    protected StorageEngine engine(StoreDisk.Opener disks) {
        return new MvStoreEngine(disks);
    }

    /** A session without commits must leave a file that opens again. With MVStore 2.4.240, some of these files then counted as damaged. */
    @Override
    protected void checkFiles(Path store) throws IOException {
        Path copy = StoreFiles.copy(store, store.resolveSibling("reopened"));
        EngineOptions withoutSyncs = new EngineOptions(1 << 20, false);
        engine().open(copy, withoutSyncs).close();
        engine().open(copy, withoutSyncs).close();
    }

    /** Begins with a file whose unused chunks have numbers that newer ones get again. */
    @Test
    void powerFailureAtTheChunkNumberWrapKeepsTheLastFlush() throws Exception {
        int commits = COMMITS / 2;
        try (EngineSession session = engine().open(begin(), OPTIONS)) {
            script.commit(session, 1, commits);
        }
        AgedFile.nearTheLastNumber(begin().resolve("data.mv"), 5);
        failAtEveryWrite(3, script.mark(commits));
    }
}
