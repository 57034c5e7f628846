package io.tenon.storage.memory;

import static io.tenon.testkit.storage.TestBatch.batch;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.api.consensus.LogMark;
import io.tenon.api.memory.StateTooLargeException;
import io.tenon.spi.storage.Bucket;
import io.tenon.spi.storage.EngineException;
import io.tenon.spi.storage.EngineOptions;
import io.tenon.spi.storage.EngineSession;
import io.tenon.spi.storage.RowKeys;
import io.tenon.testkit.storage.TestBatch;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The heap that the rows take (ADR 100). */
class MemoryLimitTest {
    private static final EngineOptions OPTIONS = new EngineOptions(0, false);

    @TempDir
    Path folder;

    @Test
    void rowReservesItsTombstone() throws Exception {
        try (EngineSession session = new MemoryEngine().open(folder, OPTIONS)) {
            session.commit(batch().put(Bucket.KEY, RowKeys.put(2, 0), new byte[10_000]), new LogMark(1, 1));
            long fullBytes = session.heapBytes();
            assertEquals(20_000, (double) fullBytes, 1_000);
            session.commit(batch().put(Bucket.KEY, RowKeys.tombstone(3, 0), new byte[10_000]), new LogMark(1, 2));
            assertEquals(fullBytes, session.heapBytes());
            session.commit(batch().delete(Bucket.KEY, RowKeys.put(2, 0)), new LogMark(1, 3));
            assertEquals(0, (double) session.heapBytes(), 1_000);
        }
    }

    @Test
    void copyOfATooLargeStoreIsRefused() throws Exception {
        byte[] value = new byte[1 << 20];
        TestBatch rows = batch();
        for (int revision = 1; revision <= StateTooLargeException.maxLoadedBytes() / value.length / 2 + 1; revision++) {
            rows.put(Bucket.KEY, RowKeys.put(revision, 0), value);
        }
        try (EngineSession session = new MemoryEngine().open(folder, OPTIONS)) {
            String message = assertThrows(EngineException.class, () -> session.commit(rows, LogMark.ZERO)).getMessage();
            assertTrue(message.matches(".*TENON_HEAP=[0-9]+m"), message);
        }
    }
}
