package io.tenon.mapengine;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.tenon.api.consensus.LogMark;
import io.tenon.spi.storage.Bucket;
import io.tenon.spi.storage.EngineClosedException;
import io.tenon.spi.storage.EngineCorruptException;
import io.tenon.spi.storage.EngineOptions;
import io.tenon.spi.storage.EngineSession;
import io.tenon.spi.storage.EngineView;
import io.tenon.spi.storage.RowVisitor;
import io.tenon.spi.storage.SealedBatch;
import io.tenon.spi.storage.StorageEngine;
import io.tenon.spi.storage.session.StoreDisk;
import io.tenon.testkit.storage.DamagedFilesContract;
import io.tenon.testkit.storage.FailingDiskContract;
import io.tenon.testkit.storage.KilledProcessContract;
import io.tenon.testkit.storage.PowerFailureContract;
import io.tenon.testkit.storage.StorageEngineContract;
import io.tenon.testkit.storage.StorageEngineStressContract;
import io.tenon.testkit.storage.TestBatch;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The suites of engines, except for those of space and of the cache, which test only the map. */
@Tag("full")
class MapEngineTest {
    private static final EngineOptions UNSYNCED = new EngineOptions(0, false);
    private static final byte[] KEY = {'k'};

    private final JournalEngine journal = new JournalEngine();

    @Test
    void rowHasTheDocumentedFormat(@TempDir Path store) throws IOException {
        try (EngineSession session = journal.open(store, UNSYNCED)) {
            session.commit(TestBatch.batch().put(Bucket.KEY, "k", "v"), new LogMark(1, 1));
        }
        assertEquals("76bc7d2201", HexFormat.of().formatHex(journal.lastRows.get("key\0k".getBytes(UTF_8))));
        assertEquals("0000000000000002d00cfd99", HexFormat.of().formatHex(Files.readAllBytes(store.resolve("commits"))));
    }

    @Test
    void changedAndLostRowsAreReported(@TempDir Path store) throws IOException {
        try (EngineSession session = journal.open(store, UNSYNCED)) {
            session.commit(TestBatch.batch().put(Bucket.KEY, "k", "v"), new LogMark(1, 1));
            try (EngineView view = session.view()) {
                journal.lastRows.get(MapRows.key(Bucket.KEY, KEY))[0] = 'w';
                assertThrows(EngineCorruptException.class, () -> view.get(Bucket.KEY, KEY));
                journal.lastRows.remove(MapRows.key(Bucket.KEY, KEY));
                assertThrows(EngineCorruptException.class, () -> view.scanVerified(Bucket.KEY, (_, _) -> true));
            }
        }
    }

    @Test
    void viewsKeepValuesBeyondTheLimitOfMemory(@TempDir Path store) throws IOException {
        Deque<EngineView> views = new ArrayDeque<>();
        try (EngineSession session = journal.open(store, UNSYNCED)) {
            for (int index = 1; index <= 12; index++) {
                session.commit(TestBatch.batch().put(Bucket.KEY, KEY, largeValue(index)), new LogMark(1, index));
                views.add(session.view());
                while (index % 6 == 0 && !views.isEmpty()) {
                    try (EngineView view = views.removeFirst()) {
                        assertArrayEquals(largeValue(view.applied().index()), view.get(Bucket.KEY, KEY).orElseThrow());
                    }
                }
            }
        }
    }

    @Test
    void oldViewIsClosedBeyondTheLimitOfKeys(@TempDir Path store) throws IOException {
        try (EngineSession session = journal.open(store, UNSYNCED); EngineView old = session.view()) {
            TestBatch batch = TestBatch.batch();
            for (int key = 0; key < 32; key++) {
                batch = batch.put(Bucket.KEY, ByteBuffer.allocate(SealedBatch.MOST_KEY_BYTES).putInt(key).array(), KEY);
            }
            for (long index = 1; index <= UndoLog.MAX_KEY_BYTES / batch.sizeBytes() + 3; index++) {
                try (EngineView recent = session.view()) {
                    session.commit(batch, new LogMark(1, index));
                    assertEquals(Optional.empty(), (index < 60 ? old : recent).get(Bucket.KEY, KEY));
                }
            }
            assertThrows(EngineClosedException.class, () -> old.get(Bucket.KEY, KEY));
        }
    }

    @Test
    void rowsBeforeDamageAreReturned(@TempDir Path store) {
        OrderedMap map = (OrderedMap) Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] {OrderedMap.class}, (_, _, scan) -> {
            if (Arrays.equals((byte[]) scan[0], KEY)) {
                ((RowVisitor) scan[2]).row(KEY, KEY);
            }
            throw new EngineCorruptException("a page is damaged");
        });
        MapRows rows = new MapRows(map, store, UnaryOperator.identity());
        byte[] end = {'z'};
        assertEquals(1, rows.page(KEY, end, 8).rows().size());
        assertFalse(rows.page(KEY, end, 8).isLast());
        assertThrows(EngineCorruptException.class, () -> rows.page(MapRows.successor(KEY), end, 8));
    }

    private static byte[] largeValue(long index) {
        return ByteBuffer.allocate(UndoLog.MAX_MEMORY_BYTES / 3).putLong(index).array();
    }

    @Nested
    class Basics extends StorageEngineContract {
        @Override
        protected StorageEngine engine() {
            return new JournalEngine();
        }
    }

    @Nested
    class Stress extends StorageEngineStressContract {
        @Override
        protected StorageEngine engine() {
            return new JournalEngine();
        }
    }

    @Nested
    class KilledProcess extends KilledProcessContract {
        @Override
        protected StorageEngine engine() {
            return new JournalEngine();
        }
    }

    @Nested
    class DamagedFiles extends DamagedFilesContract {
        @Override
        protected StorageEngine engine() {
            return new JournalEngine();
        }

        @Override
        protected boolean isRequired(String file, Map<String, byte[]> store) {
            return file.equals(JournalEngine.FILE);
        }
    }

    @Nested
    class FailingDisk extends FailingDiskContract {
        @Override
        protected StorageEngine engine(StoreDisk.Opener disks) {
            return new JournalEngine(disks);
        }

        @Override
        protected int appliedAfterFailedSync() {
            return 10;
        }
    }

    @Nested
    class PowerFailure extends PowerFailureContract {
        @Override
        protected StorageEngine engine(StoreDisk.Opener disks) {
            return new JournalEngine(disks);
        }
    }
}
