package io.tenon.storage.mvstore;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.tenon.api.consensus.LogMark;
import io.tenon.spi.storage.Bucket;
import io.tenon.spi.storage.EngineCorruptException;
import io.tenon.spi.storage.EngineException;
import io.tenon.spi.storage.EngineOptions;
import io.tenon.spi.storage.EngineSession;
import io.tenon.spi.storage.EngineSize;
import io.tenon.spi.storage.EngineView;
import io.tenon.spi.storage.KeyspaceVisitor;
import io.tenon.spi.storage.session.FileDisk;
import io.tenon.spi.storage.session.StoreDisk;
import io.tenon.testkit.storage.ModelStore;
import io.tenon.testkit.storage.StoreFiles;
import io.tenon.testkit.storage.TestBatch;
import io.tenon.wire.mvccpb.KeyValue;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Large rows of the keyspace are compressed, and neither a start nor the removal of a neighbour touches them. */
class LargeRowsTest {
    private static final EngineOptions OPTIONS = new EngineOptions(1 << 20, false);
    private static final int ROWS = 1_000;
    private static final int VALUE_BYTES = 10_000;
    private static final long ALL_BYTES = (long) ROWS * VALUE_BYTES;

    @TempDir
    Path temp;

    private final ModelStore model = new ModelStore();
    private final SplittableRandom random = new SplittableRandom(3);
    private final AtomicLong readBytes = new AtomicLong();
    private long commits;

    /** Counts the bytes that are read. */
    private record CountingDisk(StoreDisk disk, AtomicLong readBytes) implements StoreDisk {
        @Override
        public void read(ByteBuffer target, long position) throws IOException {
            readBytes.addAndGet(target.remaining());
            disk.read(target, position);
        }

        @Override
        public void write(ByteBuffer source, long position) throws IOException {
            disk.write(source, position);
        }

        @Override
        public void sync() throws IOException {
            disk.sync();
        }

        @Override
        public void truncate(long sizeBytes) throws IOException {
            disk.truncate(sizeBytes);
        }

        @Override
        public long sizeBytes() throws IOException {
            return disk.sizeBytes();
        }

        @Override
        public void close() throws IOException {
            disk.close();
        }
    }

    /** Counts the heads of a scan. */
    private static final class Heads implements KeyspaceVisitor {
        private int count;

        static int of(EngineView view) {
            Heads heads = new Heads();
            view.scanKeyspace(heads);
            return heads.count;
        }

        @Override
        public boolean head(byte[] key, byte[] head, int rowBytes, int checksum) {
            count++;
            return true;
        }

        @Override
        public boolean row(byte[] key, byte[] value) {
            return true;
        }
    }

    private MvStoreSession open(String name) throws EngineException {
        return (MvStoreSession) new MvStoreEngine(file -> new CountingDisk(FileDisk.open(file), readBytes)).open(temp.resolve(name), OPTIONS);
    }

    private static byte[] key(int number) {
        return ByteBuffer.allocate(Integer.BYTES).putInt(number).array();
    }

    /** A row whose value begins with this many random bytes. */
    private byte[] row(int valueBytes, int randomBytes) {
        byte[] value = new byte[randomBytes];
        random.nextBytes(value);
        return KeyValue.newBuilder().setKey(ByteString.copyFromUtf8("/registry/pods/a")).setVersion(1)
                .setValue(ByteString.copyFrom(Arrays.copyOf(value, valueBytes))).setLease(7).build().toByteArray();
    }

    private void commit(EngineSession session, TestBatch batch) throws EngineException {
        LogMark mark = new LogMark(1, ++commits);
        session.commit(batch, mark);
        model.commit(batch, mark);
    }

    private void fill(EngineSession session) throws EngineException {
        for (int first = 0; first < ROWS; first += 100) {
            TestBatch batch = TestBatch.batch();
            for (int number = first; number < first + 100; number++) {
                batch.put(Bucket.KEY, key(number), row(VALUE_BYTES, VALUE_BYTES * 4 / 10));
            }
            commit(session, batch);
        }
    }

    private void check(EngineSession session) {
        try (EngineView view = session.view()) {
            assertEquals(List.of(), model.differences(view));
        }
    }

    @Test
    void writtenAndRemovedRowsStayOutOfTheCache() throws Exception {
        try (var session = (MvStoreSession) new MvStoreEngine(FileDisk::open).open(temp.resolve("store"), new EngineOptions(64 << 20, false))) {
            fill(session);
            assertEquals(0, session.cachedMiB());
            TestBatch batch = TestBatch.batch();
            for (int number = 0; number < ROWS; number += 2) {
                batch.delete(Bucket.KEY, key(number));
            }
            commit(session, batch);
            assertEquals(0, session.cachedMiB());
            check(session);
        }
    }

    @Test
    void movedRowsStayOutOfTheCache() throws Exception {
        try (var session = (MvStoreSession) new MvStoreEngine(FileDisk::open).open(temp.resolve("store"), new EngineOptions(64 << 20, false))) {
            TestBatch removal = TestBatch.batch();
            for (int first = 0; first < 300; first += 10) {
                TestBatch batch = TestBatch.batch();
                for (int number = first; number < first + 10; number += 2) {
                    batch.put(Bucket.KEY, key(number), row(50_000, 50_000));
                    batch.put(Bucket.KEY, key(number + 1), row(50_000, 50_000));
                    removal.delete(Bucket.KEY, key(number));
                }
                commit(session, batch);
            }
            commit(session, removal);
            long before = session.writtenBytes();
            while (session.reclaim(1_000_000_000)) {
                assertEquals(0, session.cachedMiB());
            }
            assertTrue(session.writtenBytes() - before > 2 << 20, "rows were moved");
            check(session);
        }
    }

    @Test
    void sizeTellsWhatCompressionSaves() throws Exception {
        long savedBytes;
        try (EngineSession session = open("store")) {
            fill(session);
            EngineSize size = session.size();
            assertTrue(size.allocatedBytes() < ALL_BYTES / 2, size.toString());
            assertTrue(Math.abs(size.uncompressed().allocatedBytes() - ALL_BYTES) < ALL_BYTES / 10, size.toString());
            savedBytes = size.savedBytes();
            session.defragment();
        }
        try (EngineSession session = open("store")) {
            assertEquals(savedBytes, session.size().savedBytes());
            check(session);
            TestBatch batch = TestBatch.batch();
            for (int number = 0; number < ROWS; number += 2) {
                batch.delete(Bucket.KEY, key(number)).put(Bucket.KEY, key(number + 1), new byte[1]);
            }
            commit(session, batch);
            assertEquals(0, session.size().savedBytes());
            check(session);
        }
    }

    @Test
    void startAfterAKillReadsNoOldValues() throws Exception {
        try (EngineSession session = open("store")) {
            fill(session);
            session.flush();
            commit(session, TestBatch.batch().put(Bucket.KEY, key(ROWS), row(VALUE_BYTES, 0)));
            StoreFiles.copy(temp.resolve("store"), temp.resolve("killed"));
        }
        readBytes.set(0);
        try (EngineSession session = open("killed"); EngineView view = session.view()) {
            assertEquals(ROWS + 1, Heads.of(view));
            assertTrue(readBytes.get() < session.size().allocatedBytes() / 4, readBytes + " bytes were read of " + session.size());
            check(session);
        }
    }

    /** Rows that fill half a block. Returns one in their middle. */
    private byte[] fillWithShortRows(EngineSession session) throws EngineException {
        List<byte[]> rows = Stream.generate(() -> row(LargeRow.MIN_VALUE_BYTES, LargeRow.MIN_VALUE_BYTES)).limit(ROWS).toList();
        TestBatch batch = TestBatch.batch();
        for (int number = 0; number < ROWS; number++) {
            batch.put(Bucket.KEY, key(number), rows.get(number));
        }
        commit(session, batch);
        return rows.get(ROWS / 2);
    }

    @Test
    void neighboursShareAReadAndScatteredRowsReadLittle() throws Exception {
        try (EngineSession session = open("store")) {
            fillWithShortRows(session);
            try (EngineView view = session.view()) {
                readBytes.set(0);
                IntStream.range(0, ROWS).forEach(number -> assertTrue(view.get(Bucket.KEY, key(number)).isPresent()));
                assertTrue(readBytes.get() < 3L * ROWS * LargeRow.MIN_VALUE_BYTES / 2, readBytes + " bytes in order");
                readBytes.set(0);
                IntStream.range(0, ROWS).forEach(number -> assertTrue(view.get(Bucket.KEY, key(number * 37 % ROWS)).isPresent()));
                assertTrue(readBytes.get() < 5L * ROWS * LargeRow.MIN_VALUE_BYTES, readBytes + " scattered bytes");
            }
            check(session);
        }
    }

    @Test
    void damageFailsOnlyTheRowsOfItsBlock() throws Exception {
        try (EngineSession session = open("store")) {
            String middle = new String(fillWithShortRows(session), 100, 16, StandardCharsets.ISO_8859_1);
            try (Stream<Path> files = Files.list(temp.resolve("store"))) {
                for (Path file : files.toList()) {
                    int at = Files.readString(file, StandardCharsets.ISO_8859_1).indexOf(middle);
                    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
                        channel.write(ByteBuffer.allocate(at < 0 ? 0 : middle.length()), Math.max(0, at));
                    }
                }
            }
            int failed = 0;
            try (EngineView view = session.view()) {
                for (int number = 0; number < ROWS; number++) {
                    try {
                        assertTrue(view.get(Bucket.KEY, key(number)).isPresent());
                    } catch (EngineCorruptException damage) {
                        failed++;
                    }
                }
            }
            assertTrue(failed >= 1 && failed <= 4, failed + " rows have failed");
        }
    }

    @Test
    void removalRewritesNoOtherValue() throws Exception {
        try (MvStoreSession session = open("store")) {
            fill(session);
            TestBatch batch = TestBatch.batch();
            for (int number = 0; number < ROWS; number += 2) {
                batch.delete(Bucket.KEY, key(number));
            }
            long before = session.writtenBytes();
            commit(session, batch);
            assertTrue(session.writtenBytes() - before < ALL_BYTES / 50, session.writtenBytes() - before + " bytes were written");
            check(session);
        }
    }

    @Test
    void rowsOfAnyFormAreReadAsWritten() throws Exception {
        byte[] sound = row(LargeRow.MIN_VALUE_BYTES, 0);
        TestBatch batch = TestBatch.batch().put(Bucket.KEY, key(-1), new byte[] {-1}).put(Bucket.KEY, key(-2), row(3 << 20, 1 << 20))
                .put(Bucket.KEY, key(-3), row(VALUE_BYTES, VALUE_BYTES)).put(Bucket.KEY, key(-4), row(LargeRow.MIN_VALUE_BYTES - 1, 0));
        // Each byte before the value gets values that are tags, lengths and parts of long numbers.
        for (int number = 0; number < ROWS; number++) {
            byte[] changed = Arrays.copyOf(sound, sound.length - random.nextInt(4));
            int from = random.nextInt(24);
            Arrays.fill(changed, from, from + 1 + random.nextInt(2) * random.nextInt(12), (byte) random.nextInt());
            batch.put(Bucket.KEY, key(number), changed);
        }
        try (EngineSession session = open("store")) {
            commit(session, batch);
        }
        try (EngineSession session = open("store"); EngineView view = session.view()) {
            model.rows(Bucket.KEY).forEach((key, row) -> assertArrayEquals(row, view.get(Bucket.KEY, key).orElseThrow()));
        }
    }

    @Test
    void damagedValueIsReportedWhenItIsRead() throws Exception {
        byte[] row = row(4 * VALUE_BYTES, 4 * VALUE_BYTES);
        try (EngineSession session = open("store")) {
            commit(session, TestBatch.batch().put(Bucket.KEY, key(-1), row));
            fill(session);
        }
        Path data = temp.resolve("store/data.mv");
        byte[] file = Files.readAllBytes(data);
        String text = new String(file, StandardCharsets.ISO_8859_1);
        String start = new String(row, 100, 16, StandardCharsets.ISO_8859_1);
        // Dead pages have copies of the value.
        for (int at = text.indexOf(start); at >= 0; at = text.indexOf(start, at + 1)) {
            file[at + VALUE_BYTES] ^= 1;
        }
        Files.write(data, file);
        try (EngineSession session = open("store"); EngineView view = session.view()) {
            assertEquals(ROWS + 1, Heads.of(view));
            assertArrayEquals(model.rows(Bucket.KEY).get(key(1)), view.get(Bucket.KEY, key(1)).orElseThrow());
            assertThrows(EngineCorruptException.class, () -> view.get(Bucket.KEY, key(-1)));
            assertThrows(EngineCorruptException.class, () -> view.scanVerified(Bucket.KEY, (_, _) -> true));
        }
    }
}
