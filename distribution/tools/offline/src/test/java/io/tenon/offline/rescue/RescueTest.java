package io.tenon.offline.rescue;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.tenon.api.consensus.Entry;
import io.tenon.api.consensus.EntryType;
import io.tenon.api.consensus.HardState;
import io.tenon.api.consensus.LogMark;
import io.tenon.api.disk.DurableFiles;
import io.tenon.mvcc.StoredHash;
import io.tenon.mvcc.read.StoredKeyValue;
import io.tenon.offline.UtilResult;
import io.tenon.offline.command.ProgressLine;
import io.tenon.offline.snapshot.Restoration;
import io.tenon.offline.snapshot.SnapshotFile;
import io.tenon.offline.snapshot.SnapshotFile.HashCheck;
import io.tenon.offline.snapshot.TestSnapshots;
import io.tenon.offline.store.Engines;
import io.tenon.offline.store.LogTail;
import io.tenon.offline.store.MemberFolder;
import io.tenon.offline.store.MemberStore;
import io.tenon.offline.store.OfflineLog;
import io.tenon.offline.store.RowChanges;
import io.tenon.offline.store.StoreCopy;
import io.tenon.runtime.member.folder.DataDirectory;
import io.tenon.runtime.member.proposal.RequestCodec;
import io.tenon.runtime.member.storage.Manifest;
import io.tenon.spi.command.CommandException;
import io.tenon.spi.storage.Bucket;
import io.tenon.spi.storage.EngineView;
import io.tenon.spi.storage.RowKeys;
import io.tenon.wire.etcdserverpb.InternalRaftRequest;
import io.tenon.wire.etcdserverpb.PutRequest;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Damaged directories: what can be read is in the new one, and what is missing is named. */
@Tag("full")
class RescueTest {
    private static final int CASES = Boolean.getBoolean("tenon.test.long") ? 300 : 12;
    private static final int ENTRIES = 40;
    private static final int PAGE_BYTES = 4096;
    private static final int SHORT_LOG_BYTES = 256 << 10;
    private static final ByteString VALUE = ByteString.copyFromUtf8("value ".repeat(30));
    private static final String LOG = "member/wal/0000000000000000-0000000000000000.wal";
    private static final String DATABASE = "member/snap/db";

    @TempDir
    private Path folder;
    private Path damaged;
    private Path rescued;

    /** The content of a directory: rows of the keyspace by revision, and the keys that {@link #put} requests put, applied or not. */
    private record Content(Map<Long, ByteString> rows, List<String> puts) {
    }

    @BeforeEach
    void makeDirectory() throws IOException {
        damaged = folder.resolve("damaged");
        rescued = folder.resolve("rescued");
        Path snapshot = TestSnapshots.snapshot(folder);
        Restoration.Content content = Restoration.Content.of(SnapshotFile.of(snapshot), HashCheck.REQUIRED, ProgressLine.onTerminal());
        String url = "http://127.0.0.1:1";
        new Restoration(new MemberFolder(damaged, Optional.empty()), Map.of("name", "default", "initial-cluster", "default=" + url,
                "initial-cluster-token", "t", "initial-advertise-peer-urls", url), ProgressLine.onTerminal())
                .run(new Restoration.Content(content.name(), content.database(), RescueTest::addPuts), 0, Optional.empty());
    }

    private static void addPuts(LogTail log) throws IOException {
        for (int i = 0; i < ENTRIES; i++) {
            log.add(put("put" + i));
        }
    }

    private static ByteString put(String key) {
        return InternalRaftRequest.newBuilder().setID(1).setPut(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key))
                .setValue(VALUE)).build().toByteString();
    }

    /** Lets another engine keep the data, as a start of Tenon does. */
    private void moveTo(String engine) throws IOException {
        MemberFolder member = new MemberFolder(damaged, Optional.empty());
        try (OfflineLog log = OfflineLog.open(member.log()); var store = MemberStore.takeOver(member, log, Engines.of(engine))) {
            store.session().flush();
        }
        Files.deleteIfExists(member.snap().resolve("db.imported"));
    }

    /** Cuts most of the 64 MB of zeros behind the log, which each of many cases would read three times. Tests of a single case keep them. */
    private void shortenLog() throws IOException {
        try (RandomAccessFile log = new RandomAccessFile(damaged.resolve(LOG).toFile(), "rw")) {
            log.setLength(SHORT_LOG_BYTES);
        }
    }

    @Test
    void storeOfALaterFormatIsNotTakenForDamaged() throws IOException {
        moveTo("mvstore");
        Path engines = damaged.resolve("member/tenon");
        new Manifest("mvstore", 99, Manifest.read(engines).orElseThrow().generation()).write(engines);
        UtilResult result = rescue();
        assertEquals(1, result.exit());
        assertTrue(result.toString().contains("use the version of Tenon that wrote it"), result.toString());
    }

    private UtilResult rescue() throws IOException {
        Map<String, Integer> before = hashes(damaged);
        UtilResult result = UtilResult.of("rescue", damaged, "--to", rescued);
        assertEquals(before, hashes(damaged), "the damaged directory has changed");
        assertEquals(result.exit() != 1, Files.exists(rescued), result.toString());
        assertFalse(Files.exists(rescued.resolve(DataDirectory.UNFINISHED_RESTORE)));
        return result;
    }

    /** The hash of each file in a folder, which may be missing. */
    static Map<String, Integer> hashes(Path directory) throws IOException {
        Map<String, Integer> hashes = new HashMap<>();
        if (Files.notExists(directory)) {
            return hashes;
        }
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.toList()) {
                hashes.put(file.toString(), Files.isDirectory(file) ? 0 : checksum(file));
            }
        }
        return hashes;
    }

    private static int checksum(Path file) throws IOException {
        try (var in = new CheckedInputStream(Files.newInputStream(file), new CRC32C())) {
            in.transferTo(OutputStream.nullOutputStream());
            return (int) in.getChecksum().getValue();
        }
    }

    /** Also restores the index of keys as a start does, which refuses versions that do not follow one another. */
    private static Content read(Path directory) throws IOException {
        Content content = new Content(new TreeMap<>(), new ArrayList<>());
        MemberFolder member = new MemberFolder(directory, Optional.empty());
        try (MemberStore store = MemberStore.open(member); EngineView view = store.session().view()) {
            view.scanVerified(Bucket.KEY, (key, value) -> {
                StoredKeyValue stored = StoredKeyValue.parse(value);
                return stored.valueSlice().equals(VALUE) ? content.puts.add(ByteString.copyFrom(stored.keyBytes()).toStringUtf8())
                        : content.rows.put(RowKeys.uncheckedMain(key), ByteString.copyFrom(value)) == null;
            });
            StoredHash.of(view, 0);
        }
        try (OfflineLog log = OfflineLog.open(member.log())) {
            for (Entry entry : log.inspected().read(1, Long.MAX_VALUE, Long.MAX_VALUE)) {
                if (entry.type() == EntryType.NORMAL) {
                    content.puts.add(RequestCodec.parse(entry.data()).getPut().getKey().toStringUtf8());
                }
            }
        }
        return content;
    }

    private void change(String file, long at, byte[] bytes) throws IOException {
        try (RandomAccessFile open = new RandomAccessFile(damaged.resolve(file).toFile(), "rw")) {
            open.seek(at);
            open.write(bytes);
        }
    }

    /** Overwrites the pages of etcd's database that have these bytes. */
    private void losePages(byte[] content) throws IOException {
        byte[] file = Files.readAllBytes(damaged.resolve(DATABASE));
        int lost = 0;
        for (int at = indexOf(file, content, 0); at >= 0; at = indexOf(file, content, at + 1)) {
            change(DATABASE, at - at % PAGE_BYTES, new byte[PAGE_BYTES]);
            lost++;
        }
        assertTrue(lost > 0, "not in the file");
    }

    private static int indexOf(byte[] file, byte[] content, int from) {
        for (int at = from; at <= file.length - content.length; at++) {
            if (Arrays.equals(file, at, at + content.length, content, 0, content.length)) {
                return at;
            }
        }
        return -1;
    }

    /** Checks that the new directory has nothing that the old one did not have, and all of it if the command says so. */
    private void check(Content whole, UtilResult result) throws IOException {
        assertEquals("", result.err());
        assertEquals(result.exit() == 2, result.out().contains("\nmissing  "), result.out());
        Content left = read(rescued);
        assertTrue(whole.rows.entrySet().containsAll(left.rows.entrySet()), "rows that were not there before");
        assertEquals(whole.puts.subList(0, left.puts.size()), left.puts);
        if (result.exit() == 0) {
            assertEquals(whole, left);
        }
        DurableFiles.deleteTree(rescued);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "bolt", "mvstore", "rocksdb", "memory"})
    void undamagedDirectoryIsCopiedCompletely(String engine) throws IOException {
        Content whole = read(damaged);
        assertEquals(TestSnapshots.KEYS, whole.rows.size());
        assertEquals(ENTRIES, whole.puts.size());
        if (!engine.isEmpty()) {
            moveTo(engine);
        }
        UtilResult result = rescue();
        assertEquals(0, result.exit(), result.toString());
        check(whole, result);
    }

    /** Go etcd's file has no checksums, so whole pages are damaged here: a changed letter within a value cannot be noticed. */
    @Test
    void lostPagesOfEtcdsDatabaseAreNamed() throws IOException {
        shortenLog();
        Content whole = read(damaged);
        byte[] file = Files.readAllBytes(damaged.resolve(DATABASE));
        Random random = new Random(1);
        int incomplete = 0;
        for (int i = 0; i < CASES; i++) {
            for (int pages = random.nextInt(3); pages >= 0; pages--) {
                change(DATABASE, (long) random.nextInt(file.length / PAGE_BYTES) * PAGE_BYTES, new byte[PAGE_BYTES]);
            }
            UtilResult result = rescue();
            if (result.exit() != 1) {
                incomplete += result.exit() == 2 ? 1 : 0;
                check(whole, result);
            }
            Files.write(damaged.resolve(DATABASE), file);
        }
        assertTrue(incomplete > CASES / 3, incomplete + " of " + CASES);
    }

    @Test
    void versionsBeforeALostOneAreLeftOut() throws IOException {
        Content whole = read(damaged);
        losePages(RowKeys.put(TestSnapshots.KEYS / 2, 0));
        UtilResult result = rescue();
        assertEquals(2, result.exit());
        assertTrue(result.out().matches("(?s).*\nmissing  store: [0-9]+ earlier versions of keys.*"), result.out());
        assertTrue(read(rescued).rows.size() > TestSnapshots.KEYS / 4, result.out());
        check(whole, result);
    }

    /** The file from before a change to Tenon has more rows than what is left of the newer one. */
    @ParameterizedTest
    @ValueSource(strings = {"key", "consistent_index"})
    void recentStoreIsPreferredToAnOldOne(String lost) throws IOException {
        MemberFolder member = new MemberFolder(damaged, Optional.empty());
        Files.copy(member.database(), member.snap().resolve("db.imported"));
        long revision = 2L + TestSnapshots.KEYS;
        try (MemberStore store = MemberStore.openForChange(member)) {
            RowChanges newer = new RowChanges();
            newer.put(Bucket.KEY, RowKeys.put(revision, 0), StoredKeyValue.encode(TestSnapshots.utf8("new"),
                    new StoredKeyValue.Numbers(revision, revision, 1, 0), ByteString.EMPTY));
            store.session().commit(newer, new LogMark(1, ENTRIES / 2));
            store.session().flush();
        }
        DurableFiles.deleteTree(member.wal());
        losePages(lost.equals("key") ? RowKeys.put(TestSnapshots.KEYS / 2, 0) : TestSnapshots.utf8(lost));
        UtilResult result = rescue();
        assertEquals(2, result.exit());
        assertTrue(result.out().startsWith("store    " + DATABASE + ": "), result.out());
        assertTrue(read(rescued).rows.containsKey(revision), result.out());
    }

    @Test
    void fullDiskEndsTheCommand() {
        OutputStream full = new OutputStream() {
            @Override
            public void write(int one) throws IOException {
                throw new IOException("No space left on device");
            }
        };
        assertThrows(CommandException.class, () -> StoreCopy.copy(new ByteArrayInputStream(new byte[1]), full));
    }

    @ParameterizedTest
    @CsvSource({"bolt,member/snap/db", "mvstore,member/tenon/1-mvstore", "rocksdb,member/tenon/1-rocksdb"})
    void changedBytesOfAnEngineAreNamed(String engine, String files) throws IOException {
        Content whole = read(damaged);
        moveTo(engine);
        shortenLog();
        Path largest;
        try (Stream<Path> all = Files.walk(damaged.resolve(files))) {
            largest = all.filter(Files::isRegularFile).max((a, b) -> Long.compare(a.toFile().length(), b.toFile().length())).orElseThrow();
        }
        byte[] file = Files.readAllBytes(largest);
        Random random = new Random(2);
        for (int i = 0; i < CASES; i++) {
            byte[] changed = file.clone();
            changed[random.nextInt(changed.length)] ^= (byte) (1 + random.nextInt(255));
            Files.write(largest, changed);
            UtilResult result = rescue();
            if (result.exit() != 1) {
                check(whole, result);
            }
        }
    }

    @Test
    void truncatedDatabaseGivesItsFirstPart() throws IOException {
        shortenLog();
        Content whole = read(damaged);
        byte[] file = Files.readAllBytes(damaged.resolve(DATABASE));
        Random random = new Random(3);
        for (int i = 0; i < CASES; i++) {
            Files.write(damaged.resolve(DATABASE), Arrays.copyOf(file, random.nextInt(file.length)));
            UtilResult result = rescue();
            if (result.exit() != 1) {
                check(whole, result);
            }
        }
    }

    @Test
    void logIsReadUpToAGapThatIsNamed() throws IOException {
        shortenLog();
        Content whole = read(damaged);
        byte[] log = Files.readAllBytes(damaged.resolve(LOG));
        int end = log.length;
        while (log[end - 1] == 0) {
            end--;
        }
        Random random = new Random(4);
        for (int i = 0; i < CASES; i++) {
            int at = random.nextInt(end);
            change(LOG, at, new byte[] {(byte) (log[at] ^ (1 + random.nextInt(255)))});
            check(whole, rescue());
            change(LOG, at, new byte[] {log[at]});
        }
        change(LOG, end / 2, new byte[] {(byte) ~log[end / 2]});
        UtilResult result = rescue();
        assertEquals(2, result.exit());
        assertTrue(result.out().matches("(?s).*missing  log: entry [0-9]+\n.*which can be read, but not applied.*"), result.out());
    }

    /** A new leader has replaced an entry that was never committed. When the new record is lost, the old one does not take its place. */
    @Test
    void lostReplacementOfAnEntryIsAGap() throws IOException {
        MemberFolder member = new MemberFolder(damaged, Optional.empty());
        try (OfflineLog log = OfflineLog.open(member.log())) {
            long last = log.inspected().recovery().lastIndex();
            log.append(List.of(new Entry(1, last + 1, EntryType.NORMAL, put("uncommitted"))), new HardState(1, 0, last));
            log.append(List.of(new Entry(2, last + 1, EntryType.NORMAL, put("replacement"))), new HardState(2, 0, last));
            log.append(List.of(new Entry(2, last + 2, EntryType.NORMAL, put("later"))), new HardState(2, 0, last + 2));
        }
        byte[] log = Files.readAllBytes(damaged.resolve(LOG));
        change(LOG, indexOf(log, TestSnapshots.utf8("replacement"), 0), new byte[1]);
        UtilResult result = rescue();
        assertEquals(2, result.exit(), result.toString());
        assertTrue(result.out().contains("missing  log: entries that may have replaced the last ones before "), result.out());
        assertFalse(read(rescued).puts.contains("later"));
    }

    @Test
    void logInAnotherFolderIsAskedFor() throws IOException {
        Path log = Files.move(damaged.resolve("member/wal"), folder.resolve("log"));
        UtilResult without = rescue();
        assertEquals(2, without.exit(), without.toString());
        assertTrue(without.out().contains("rescue again with that --wal-dir"), without.out());

        UtilResult advised = UtilResult.of("rescue", damaged, "--to", folder.resolve("advised"), "--wal-dir", log);
        assertEquals(0, advised.exit(), advised.toString());
        assertFalse(advised.out().contains("--wal-dir"), advised.out());
    }

    @Test
    void unreadableSnapshotFileIsNamed() throws IOException {
        Content whole = read(damaged);
        Files.createDirectory(damaged.resolve("member/snap/ffffffffffffffff-ffffffffffffffff.snap"));
        UtilResult result = rescue();
        assertEquals(2, result.exit(), result.toString());
        assertTrue(result.out().contains("missing  keys of the v2 API, if there were any: "), result.out());
        check(whole, result);
    }

    @Test
    void newDirectoryInTheDamagedOneIsRefused() throws IOException {
        Map<String, Integer> before = hashes(damaged);
        UtilResult result = UtilResult.of("rescue", damaged, "--to", damaged.resolve("member/new/rescued"));
        assertEquals(1, result.exit());
        assertTrue(result.err().contains("is in the damaged directory"), result.err());
        assertEquals(before, hashes(damaged));
    }

    @Test
    void missingSnapshotFileDoesNotMatter() throws IOException {
        Content whole = read(damaged);
        try (Stream<Path> files = Files.list(damaged.resolve("member/snap"))) {
            for (Path file : files.filter(file -> file.toString().endsWith(".snap")).toList()) {
                Files.delete(file);
            }
        }
        UtilResult result = rescue();
        assertEquals(0, result.exit(), result.toString());
        check(whole, result);
    }

    @Test
    void missingLogIsNamed() throws IOException {
        Content whole = read(damaged);
        DurableFiles.deleteTree(damaged.resolve("member/wal"));
        UtilResult result = rescue();
        assertEquals(2, result.exit());
        assertTrue(result.out().contains("missing  log: entries after "), result.out());
        check(whole, result);
    }

    @Test
    void nothingIsWrittenIfNothingCanBeRead() throws IOException {
        DurableFiles.deleteTree(damaged.resolve("member"));
        assertEquals(new UtilResult(1, "", "Error: " + damaged + " is not a data directory: it has no folder member"), rescue());
        Files.createDirectories(damaged.resolve("member/snap"));
        assertEquals("Error: nothing can be read in " + damaged, rescue().err());
    }
}
