package io.tenon.storage.bolt;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.api.consensus.LogMark;
import io.tenon.bolt.BoltBytes;
import io.tenon.bolt.BoltFile;
import io.tenon.bolt.BoltSource;
import io.tenon.bolt.BoltVisitor;
import io.tenon.bolt.BoltWriter;
import io.tenon.bolt.Change;
import io.tenon.bolt.Meta;
import io.tenon.servers.ChildProcess;
import io.tenon.spi.storage.Bucket;
import io.tenon.spi.storage.EngineCorruptException;
import io.tenon.spi.storage.EngineException;
import io.tenon.spi.storage.EngineOptions;
import io.tenon.spi.storage.EngineSession;
import io.tenon.spi.storage.EngineView;
import io.tenon.spi.storage.SharedStore;
import io.tenon.spi.storage.session.FileDisk;
import io.tenon.spi.storage.session.StoreFolder;
import io.tenon.testkit.storage.CommitScript;
import io.tenon.testkit.storage.TestBatch;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** etcd or its tools have changed the file meanwhile, or have it open now. */
class ForeignFileTest {
    private static final EngineOptions OPTIONS = new EngineOptions(1 << 20, true);
    private static final int COMMITS = 30;

    @TempDir
    Path temp;
    private final CommitScript script = new CommitScript(3, 80);

    private Path folder() {
        return temp.resolve("engine");
    }

    private Path database() {
        return folder().resolve("db");
    }

    private EngineSession open() throws EngineException {
        return new BoltEngine().open(folder(), OPTIONS);
    }

    private void fill() throws EngineException {
        try (EngineSession session = open()) {
            script.commit(session, 1, COMMITS);
        }
    }

    private void check(EngineSession session) {
        try (EngineView view = session.view()) {
            assertEquals(List.of(), script.model((int) session.applied().index()).differences(view));
        }
    }

    private Meta meta() throws IOException {
        try (FileChannel file = FileChannel.open(database())) {
            return Meta.newest(BoltBytes.of(file));
        }
    }

    /** Like bolt: the next transaction, with the root's sequence unchanged. */
    private void nextTransaction() throws IOException {
        Meta before = meta();
        Meta next = new Meta(before.pageSize(), before.root(), before.sequence(), Meta.NO_PAGE, before.highWater(), before.transaction() + 1);
        try (FileChannel file = FileChannel.open(database(), StandardOpenOption.WRITE)) {
            file.write(ByteBuffer.wrap(next.page(next.pageId())), next.pageId() * next.pageSize());
        }
    }

    /** Like etcd's defragmentation: another file with the same rows. */
    private void rewrite(Map<String, Map<String, String>> rows) throws IOException {
        BoltSource source = new BoltSource() {
            @Override
            public List<byte[]> buckets() {
                return rows.keySet().stream().map(TestBatch::bytes).toList();
            }

            @Override
            public void rows(byte[] bucket, Rows to) throws IOException {
                for (Map.Entry<String, String> row : rows.get(new String(bucket, StandardCharsets.UTF_8)).entrySet()) {
                    to.row(TestBatch.bytes(row.getKey()), TestBatch.bytes(row.getValue()));
                }
            }
        };
        Path made = Files.createTempFile(temp, "made", "");
        try (OutputStream out = Files.newOutputStream(made)) {
            BoltWriter.of(source).writeTo(out);
        }
        Files.move(made, database(), java.nio.file.StandardCopyOption.REPLACE_EXISTING);
    }

    @Test
    void transactionOfEtcdIsCheckedAndContinued() throws Exception {
        fill();
        for (int round = 1; round <= 3; round++) {
            nextTransaction();
            try (EngineSession session = open()) {
                check(session);
                session.commit(script.batch(COMMITS + round), script.mark(COMMITS + round));
                check(session);
            }
        }
        try (EngineSession session = open()) {
            assertEquals(COMMITS + 3, session.applied().index());
            check(session);
        }
    }

    private boolean isChangedByOthers(boolean flushed) throws EngineException {
        try (EngineSession session = open()) {
            boolean changed = ((SharedStore) session).changedByOthers();
            if (flushed) {
                session.commit(script.batch(COMMITS + 1), script.mark(COMMITS + 1));
                session.flush();
                assertFalse(((SharedStore) session).changedByOthers());
            }
            return changed;
        }
    }

    @Test
    void changesByOthersAreReportedUntilTheFirstFlush() throws Exception {
        fill();
        assertFalse(isChangedByOthers(false));
        nextTransaction();
        assertTrue(isChangedByOthers(false));
        assertTrue(isChangedByOthers(true));
        assertFalse(isChangedByOthers(false));
    }

    @Test
    void newTransactionOverridesKnownChecksums() throws Exception {
        try (EngineSession session = open()) {
            session.commit(TestBatch.batch().put(Bucket.KEY, "key", "before").put(Bucket.ALARM, "a", ""), new LogMark(1, 7));
        }
        byte[] bytes = Files.readAllBytes(database());
        int at = new String(bytes, StandardCharsets.ISO_8859_1).lastIndexOf("before");
        System.arraycopy(TestBatch.bytes("behind"), 0, bytes, at, 6);
        Files.write(database(), bytes);
        assertThrows(EngineCorruptException.class, () -> open().close(), "changed without a new transaction");
        nextTransaction();
        try (EngineSession session = open(); EngineView view = session.view()) {
            assertArrayEquals(TestBatch.bytes("behind"), view.get(Bucket.KEY, TestBatch.bytes("key")).orElseThrow());
            view.scanVerified(Bucket.KEY, (key, value) -> true);
            assertEquals(1, view.count(Bucket.ALARM));
            assertEquals(new LogMark(1, 7), session.applied());
        }
    }

    /** The node died before it wrote its meta, and bolt's next transaction has the same number, and even the same pages. */
    @Test
    void transactionOfEtcdWithTheSameNumberIsRecognized() throws Exception {
        try (EngineSession session = open()) {
            session.commit(TestBatch.batch().put(Bucket.KEY, "key", "before"), new LogMark(1, 1));
        }
        Meta before = meta();
        try (EngineSession session = open()) {
            session.commit(TestBatch.batch().put(Bucket.KEY, "key", "ours".repeat(400)), new LogMark(1, 2));
        }
        Meta ours = meta();
        byte[] bytes = Files.readAllBytes(database());
        int at = new String(bytes, StandardCharsets.ISO_8859_1).indexOf("oursours");
        System.arraycopy(TestBatch.bytes("bolt".repeat(400)), 0, bytes, at, 1600);
        Meta bolts = new Meta(ours.pageSize(), ours.root(), before.sequence(), Meta.NO_PAGE, ours.highWater(), ours.transaction());
        System.arraycopy(bolts.page(bolts.pageId()), 0, bytes, (int) bolts.pageId() * bolts.pageSize(), bolts.pageSize());
        Files.write(database(), bytes);
        Files.delete(folder().resolve("closed"));
        try (EngineSession session = open(); EngineView view = session.view()) {
            assertArrayEquals(TestBatch.bytes("bolt".repeat(400)), view.get(Bucket.KEY, TestBatch.bytes("key")).orElseThrow());
        }
    }

    @Test
    void rewrittenFileWithLowerTransactionIsAccepted() throws Exception {
        fill();
        assertTrue(meta().transaction() > 2);
        rewrite(new TreeMap<>(Map.of("key", new TreeMap<>(Map.of("a", "1", "b", "2")), "meta", Map.of("consistent_index", "12345678"))));
        for (int round = 0; round < 3; round++) {
            try (EngineSession session = open(); EngineView view = session.view()) {
                assertEquals(2, view.count(Bucket.KEY));
                assertEquals(0, view.count(Bucket.LEASE));
                view.scanVerified(Bucket.KEY, (key, value) -> true);
                session.commit(TestBatch.batch().put(Bucket.META, "round", "" + round), new LogMark(2, 1000 + round));
            }
        }
    }

    @Test
    void unknownBucketsAreKept() throws Exception {
        fill();
        rewrite(new TreeMap<>(Map.of("key", new TreeMap<>(Map.of("a", "1")), "of another time", new TreeMap<>(Map.of("x", "y")))));
        try (EngineSession session = open()) {
            session.commit(TestBatch.batch().put(Bucket.KEY, "b", "2"), new LogMark(1, 1));
            session.defragment();
            session.commit(TestBatch.batch().put(Bucket.LEASE, "c", "3"), new LogMark(1, 2));
        }
        List<String> seen = new ArrayList<>();
        try (BoltFile file = BoltFile.open(database())) {
            file.read(new BoltVisitor() {
                @Override
                public void bucket(int depth, byte[] name) {
                    seen.add(new String(name, StandardCharsets.UTF_8));
                }

                @Override
                public void row(int depth, byte[] key, byte[] value) {
                    seen.add(new String(key, StandardCharsets.UTF_8));
                }
            });
        }
        assertEquals(List.of("key", "a", "b", "lease", "c", "meta", "consistent_index", "term", "of another time", "x"), seen);
    }

    @Test
    void pageSizeOfTheFileIsKept() throws Exception {
        for (int pageBytes : new int[] {512, 1024, 16384, 65536}) {
            Path made = temp.resolve("of" + pageBytes);
            try (EngineSession session = StoreFolder.open(made, true, folder -> {
                BoltFolder files = new BoltFolder(folder, FileDisk::open, OPTIONS);
                BoltStore store = BoltStoreOpener.empty(files, files.makeDatabase(), new Meta(pageBytes, BoltState.NO_ROOT, 0, Meta.NO_PAGE, 2, 1));
                store.commit(new TreeMap<>(Map.of("key", List.of(Change.put(new byte[] {1}, new byte[] {2})))), LogMark.ZERO, 0);
                store.flushFirst();
                files.replaceDatabase(store.file());
                store.close();
                return BoltSession.open(files);
            })) {
                for (int i = 1; i <= COMMITS; i++) {
                    session.commit(script.batch(i).put(Bucket.KEY, new byte[] {1}, new byte[] {2}), script.mark(i));
                }
                session.defragment();
            }
            try (BoltFile file = BoltFile.open(made.resolve("db"))) {
                assertEquals(pageBytes, file.pageSizeBytes());
                file.check();
            }
        }
    }

    private static Process flock(Path file, String... command) throws IOException {
        Assumptions.assumeTrue(Files.isExecutable(Path.of("/usr/bin/flock")), "the program flock is there");
        List<String> words = new ArrayList<>(List.of("/usr/bin/flock", "-n", file.toString()));
        words.addAll(List.of(command));
        return ChildProcess.builder(words).start();
    }

    @Test
    void fileLockExcludesEtcdAndTenon() throws Exception {
        open().close();
        Process other = flock(database(), "cat");
        try {
            other.outputWriter().write("locked\n");
            other.outputWriter().flush();
            assertEquals("locked", other.inputReader().readLine());
            EngineException refused = assertThrows(EngineException.class, this::open);
            assertTrue(refused.getMessage().contains(database() + " is in use: stop the other process"), refused.getMessage());
        } finally {
            other.outputWriter().close();
            other.waitFor();
        }
        try (EngineSession session = open()) {
            assertEquals(1, flock(database(), "true").waitFor());
            session.commit(script.batch(1), script.mark(1));
            session.defragment();
            assertEquals(1, flock(database(), "true").waitFor(), "the file that took its place is locked too");
        }
        assertEquals(0, flock(database(), "true").waitFor());
    }

    @Test
    void databaseMovesToEtcdsPathUnderAnOpenSession() throws Exception {
        Path snap = Files.createDirectories(temp.resolve("snap"));
        Path place = Files.write(snap.resolve("db"), new byte[] {1});
        try (EngineSession session = open()) {
            session.commit(script.batch(1), script.mark(1));
            try (EngineView view = session.view()) {
                session.inUse(place);
                session.inUse(place);
                assertFalse(Files.exists(database()));
                session.commit(script.batch(2), script.mark(2));
                session.defragment();
                session.commit(script.batch(3), script.mark(3));
                assertEquals(List.of(), script.model(1).differences(view));
            }
            check(session);
        }
        assertFalse(Files.exists(database()));
        try (EngineSession session = new BoltEngine().openInUse(folder(), place, OPTIONS)) {
            assertEquals(3, session.applied().index());
            check(session);
        }
        assertEquals(List.of(place), list(snap));
        EngineCorruptException elsewhere = assertThrows(EngineCorruptException.class, this::open);
        assertTrue(elsewhere.getMessage().contains("db is missing"), elsewhere.getMessage());
    }

    private static List<Path> list(Path folder) throws IOException {
        try (var files = Files.list(folder)) {
            return files.toList();
        }
    }

    @Test
    void nextStartCompletesAnInterruptedMove() throws Exception {
        Path snap = Files.createDirectories(temp.resolve("snap"));
        Path place = Files.write(snap.resolve("db"), "of the generation before".getBytes(StandardCharsets.UTF_8));
        fill();
        try (EngineSession session = new BoltEngine().openInUse(folder(), place, OPTIONS)) {
            assertEquals(COMMITS, session.applied().index());
            check(session);
        }
        assertFalse(Files.exists(database()));
        try (EngineSession session = new BoltEngine().openInUse(folder(), place, OPTIONS)) {
            check(session);
        }
    }
}
