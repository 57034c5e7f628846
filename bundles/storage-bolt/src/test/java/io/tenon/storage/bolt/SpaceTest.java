package io.tenon.storage.bolt;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.spi.storage.Bucket;
import io.tenon.spi.storage.EngineOptions;
import io.tenon.spi.storage.EngineSession;
import io.tenon.spi.storage.EngineView;
import io.tenon.spi.storage.StorageEngine;
import io.tenon.testkit.storage.ModelStore;
import io.tenon.testkit.storage.StorageSpaceContract;
import io.tenon.testkit.storage.TestBatch;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("full")
class SpaceTest extends StorageSpaceContract {
    @Override
    protected StorageEngine engine() {
        return new BoltEngine();
    }

    @Override
    protected long fileBytes() throws IOException {
        return Files.size(folder.resolve("db"));
    }

    /** A leaf takes whole pages. */
    @Override
    protected int maxPaddingBytes() {
        return 4096;
    }

    @Test
    void emptiedPagesAreMergedAndReused() throws Exception {
        try (EngineSession session = engine().open(folder, new EngineOptions(4 << 20, true))) {
            fill(session);
            long full = session.size().inUseBytes();
            TestBatch batch = TestBatch.batch();
            for (int i = 0; i < ROWS; i++) {
                if (i % 20 != 0) {
                    batch.delete(Bucket.KEY, key(i));
                }
            }
            commit(session, batch);
            session.flush();
            commit(session, TestBatch.batch());
            assertTrue(session.size().inUseBytes() < full / 8, session.size() + " after " + full);
            fill(session);
            assertTrue(session.size().allocatedBytes() < 2 * full, session.size() + " after " + full);
            check(session);
        }
    }

    @Test
    void openViewRetainsOnlyItsPages() throws Exception {
        try (EngineSession session = engine().open(folder, new EngineOptions(1 << 20, true))) {
            fill(session);
            try (EngineView old = session.view()) {
                ModelStore then = model.copy();
                for (int round = 0; round < 30; round++) {
                    TestBatch batch = TestBatch.batch();
                    for (int i = 0; i < 50; i++) {
                        put(batch, random.nextInt(ROWS));
                    }
                    commit(session, batch);
                    if (round % 5 == 0) {
                        session.flush();
                    }
                }
                assertEquals(List.of(), then.differences(old));
            }
            long before = session.size().allocatedBytes();
            for (int round = 0; round < 30; round++) {
                commit(session, put(TestBatch.batch(), random.nextInt(ROWS)));
            }
            assertTrue(session.size().allocatedBytes() <= before, session.size() + " after " + before);
            check(session);
        }
    }
}
