package io.tenon.testkit.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.tenon.api.consensus.LogMark;
import io.tenon.spi.storage.Bucket;
import io.tenon.spi.storage.EngineCorruptException;
import io.tenon.spi.storage.EngineOptions;
import io.tenon.spi.storage.EngineSession;
import io.tenon.spi.storage.EngineView;
import io.tenon.spi.storage.RowVisitor;
import io.tenon.spi.storage.StorageEngine;
import io.tenon.wire.mvccpb.KeyValue;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@link EngineView#scanStored} gives the rows of a scan, and reads them from the files of an engine that has a cache. */
public abstract class StoredScanContract {
    private static final EngineOptions OPTIONS = new EngineOptions(16 << 20, false);
    private static final byte[] NO_BOUND = {};
    private static final int COMMITS = 120;
    /** Enough for trees with branches. */
    private static final int ROWS = 120;
    private static final int KEY_BYTES = 17;
    private static final int MARK_BYTES = 8;

    @TempDir
    protected Path folder;

    protected abstract StorageEngine engine();

    /** Whether a file of a closed store has its rows. */
    protected abstract boolean hasRows(String file);

    @Test
    void storedScanInPiecesGivesTheRowsOfItsView() throws Exception {
        CommitScript script = new CommitScript(5, 200);
        try (EngineSession session = engine().open(folder, OPTIONS)) {
            for (int commit = 0; commit < COMMITS; commit += COMMITS / 4) {
                try (EngineView view = session.view()) {
                    script.commit(session, commit + 1, commit + COMMITS / 4);
                    session.flush();
                    session.reclaim(1_000_000_000);
                    assertSameRows(view);
                }
            }
            session.defragment();
            try (EngineView view = session.view()) {
                assertSameRows(view);
            }
        }
    }

    private static void assertSameRows(EngineView view) {
        for (Bucket bucket : Bucket.values()) {
            List<ByteString> stored = new ArrayList<>();
            byte[] from = NO_BOUND;
            for (int before = -1; stored.size() > before; ) {
                before = stored.size();
                byte[] first = from;
                stored.addAll(rows(visitor -> view.scanStored(bucket, first, visitor), ROWS));
                from = stored.isEmpty() ? from : Arrays.copyOf(stored.get(stored.size() - 2).toByteArray(), stored.get(stored.size() - 2).size() + 1);
            }
            assertTrue(rows(visitor -> view.scan(bucket, NO_BOUND, NO_BOUND, visitor), Integer.MAX_VALUE).equals(stored), bucket + " at " + view.applied());
        }
    }

    /** Keys and values in turn. */
    private static List<ByteString> rows(Consumer<RowVisitor> scan, int maxRows) {
        List<ByteString> rows = new ArrayList<>();
        scan.accept((key, value) -> {
            rows.add(ByteString.copyFrom(key));
            rows.add(ByteString.copyFrom(value));
            return rows.size() / 2 < maxRows;
        });
        return rows;
    }

    /** A key is in its leaf, and some are in a branch or an index, too. */
    @Test
    void storedScanFindsDamageBehindTheCache() throws Exception {
        List<byte[]> keys = new ArrayList<>();
        List<byte[]> marks = fill(keys);
        try (EngineSession session = engine().open(folder, OPTIONS); EngineView view = session.view(); Stream<Path> files = Files.list(folder)) {
            keys.forEach(key -> assertTrue(view.get(Bucket.KEY, key).isPresent()));
            int places = 0;
            for (Path file : files.filter(one -> hasRows(one.getFileName().toString())).toList()) {
                for (int place : placesOf(marks, file)) {
                    flip(file, place);
                    assertThrows(EngineCorruptException.class, () -> view.scanStored(Bucket.KEY, NO_BOUND, (_, _) -> true), "byte " + place + " of " + file);
                    flip(file, place);
                    places++;
                }
            }
            assertTrue(places > ROWS, "only " + places + " keys and values are in the files");
            assertEquals(2 * ROWS, rows(visitor -> view.scanStored(Bucket.KEY, NO_BOUND, visitor), Integer.MAX_VALUE).size());
        }
    }

    /** Writes small and large rows that cannot be compressed, and returns the end of each key and value. */
    private List<byte[]> fill(List<byte[]> keys) throws IOException {
        SplittableRandom random = new SplittableRandom(1);
        List<byte[]> marks = new ArrayList<>();
        TestBatch batch = TestBatch.batch();
        for (int row = 0; row < ROWS; row++) {
            byte[] key = new byte[KEY_BYTES];
            byte[] value = new byte[row % 4 == 0 ? 3_000 : 100];
            random.nextBytes(key);
            random.nextBytes(value);
            batch.put(Bucket.KEY, key, KeyValue.newBuilder().setKey(ByteString.copyFromUtf8("k")).setValue(ByteString.copyFrom(value)).build().toByteArray());
            keys.add(key);
            marks.add(Arrays.copyOfRange(key, KEY_BYTES - MARK_BYTES, KEY_BYTES));
            marks.add(Arrays.copyOfRange(value, value.length - MARK_BYTES, value.length));
        }
        try (EngineSession session = engine().open(folder, OPTIONS)) {
            session.commit(batch, new LogMark(1, 1));
            session.flush();
        }
        return marks;
    }

    private static List<Integer> placesOf(List<byte[]> marks, Path file) throws IOException {
        String content = Files.readString(file, StandardCharsets.ISO_8859_1);
        List<Integer> places = new ArrayList<>();
        for (byte[] bytes : marks) {
            String mark = new String(bytes, StandardCharsets.ISO_8859_1);
            for (int place = content.indexOf(mark); place >= 0; place = content.indexOf(mark, place + 1)) {
                places.add(place);
            }
        }
        return places;
    }

    private static void flip(Path file, int place) throws IOException {
        try (RandomAccessFile bytes = new RandomAccessFile(file.toFile(), "rw")) {
            bytes.seek(place);
            int before = bytes.read();
            bytes.seek(place);
            bytes.write(before ^ 1);
        }
    }
}
