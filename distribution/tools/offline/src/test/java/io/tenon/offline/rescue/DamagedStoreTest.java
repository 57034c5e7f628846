package io.tenon.offline.rescue;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import io.tenon.api.consensus.LogMark;
import io.tenon.bolt.BoltFile;
import io.tenon.bolt.DamagedBoltFile;
import io.tenon.mvcc.read.StoredKeyValue;
import io.tenon.offline.snapshot.TestSnapshots;
import io.tenon.offline.store.Engines;
import io.tenon.spi.storage.Bucket;
import io.tenon.spi.storage.EngineCorruptException;
import io.tenon.spi.storage.EngineSession;
import io.tenon.spi.storage.EngineView;
import io.tenon.spi.storage.RowKeys;
import io.tenon.spi.storage.RowVisitor;
import io.tenon.storage.bolt.BoltEngine;
import io.tenon.storage.memory.MemoryEngine;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.LongPredicate;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DamagedStoreTest {
    private static final long LAST = 5_000;

    /** One row for each revision; some cannot be read. */
    private record DamagedView(LongPredicate isDamaged) implements EngineView {

        @Override
        public void scan(Bucket bucket, byte[] from, byte[] toExclusive, RowVisitor visitor) {
            // A key that is longer than a revision is behind its row.
            long first = from.length == 0 ? 1 : RowKeys.uncheckedMain(from) + (from.length > Long.BYTES ? 1 : 0);
            boolean more = true;
            for (long revision = first; more && revision <= LAST; revision++) {
                if (isDamaged.test(revision)) {
                    throw new EngineCorruptException("damaged");
                }
                more = visitor.row(RowKeys.put(revision, 0), StoredKeyValue.encode(new byte[] {'a'},
                        new StoredKeyValue.Numbers(1, revision, revision, 0), ByteString.EMPTY));
            }
        }

        @Override
        public void scanVerified(Bucket bucket, RowVisitor visitor) {
            scan(bucket, new byte[0], new byte[0], visitor);
        }

        @Override
        public LogMark applied() {
            return LogMark.ZERO;
        }

        @Override
        public Optional<byte[]> get(Bucket bucket, byte[] key) {
            return Optional.empty();
        }

        @Override
        public long count(Bucket bucket) {
            return LAST;
        }

        @Override
        public void close() {
            // It has no files.
        }
    }

    private static void checkAllReadableRowsAreFound(LongPredicate isDamaged) throws IOException {
        List<Long> found = new ArrayList<>();
        DamagedStore.Engine.read(new DamagedView(isDamaged), Bucket.KEY, new StoreFindings((bucket, key, value) -> found.add(RowKeys.uncheckedMain(key))),
                Optional.empty());
        assertEquals(LongStream.rangeClosed(1, LAST).filter(isDamaged.negate()).boxed().toList(), found);
    }

    @Test
    void rowsBetweenDamagedPlacesAreRead() throws IOException {
        checkAllReadableRowsAreFound(revision -> revision >= 100 && revision < 110 || revision >= 114 && revision < 135);
        checkAllReadableRowsAreFound(revision -> revision >= 100 && revision != 3_000);
    }

    @Test
    void guardOfAnInterruptedCommitIsNoLoss(@TempDir Path folder) throws IOException {
        TestSnapshots.withInterruptedCommit(folder);
        StoreFindings findings = new StoreFindings((_, _, _) -> { });
        try (EngineSession store = new MemoryEngine().open(folder.resolve("store"), Engines.OPTIONS)) {
            new DamagedStore.Engine("store", store, Optional.empty()).read(findings);
        }
        assertEquals(List.of(), findings.losses());
    }

    @Test
    void rowsOfAnInterruptedCommitAreLeftOut(@TempDir Path folder) throws IOException {
        TestSnapshots.withInterruptedCommit(folder);
        Path database = folder.resolve("rescued.db");
        try (EngineSession store = new MemoryEngine().open(folder.resolve("store"), Engines.OPTIONS)) {
            new DamagedStore.Engine("store", store, Optional.empty()).writeTo(database, _ -> { });
        }
        assertHasOnlyWholeRevisions(database);
    }

    @Test
    void interruptedCommitIsLeftOutWithoutAPlaceInTheLog(@TempDir Path folder) throws IOException {
        Path damaged = TestSnapshots.withInterruptedCommit(folder);
        String content = Files.readString(damaged, StandardCharsets.ISO_8859_1);
        Files.writeString(damaged, content.replace("consistent_index", "consistent_indey"), StandardCharsets.ISO_8859_1);
        Path database = folder.resolve("rescued.db");
        try (DamagedBoltFile file = DamagedBoltFile.open(damaged)) {
            new DamagedStore.Database("store", file, file.states().getFirst(), DamagedBoltFile.PageTest.NONE, List.of()).writeTo(database, _ -> { });
        }
        assertHasOnlyWholeRevisions(database);
    }

    @Test
    void olderDatabaseFillsNoGapWithItsGuard(@TempDir Path folder) throws IOException {
        List<Boolean> areRevisions = new ArrayList<>();
        try (BoltFile older = BoltFile.open(TestSnapshots.withInterruptedCommit(folder))) {
            OlderRows.scan(older, Bucket.KEY, (_, key, value) -> areRevisions.add(StoreFindings.isRevision(key, value)));
        }
        assertEquals(List.of(true), areRevisions.stream().distinct().toList());
    }

    private static void assertHasOnlyWholeRevisions(Path database) throws IOException {
        Path folder = database.getParent();
        try (EngineSession rescued = new BoltEngine().openInUse(folder.resolve("companions"), database, Engines.OPTIONS); EngineView view = rescued.view()) {
            assertEquals(TestSnapshots.KEYS, view.count(Bucket.KEY));
        }
    }
}
