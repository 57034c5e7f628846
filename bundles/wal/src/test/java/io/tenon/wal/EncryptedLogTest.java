package io.tenon.wal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.tenon.api.consensus.HardState;
import io.tenon.api.consensus.Snapshot;
import io.tenon.api.encryption.Keyring;
import io.tenon.api.encryption.MissingKeyException;
import io.tenon.spi.log.LogBeginning;
import io.tenon.spi.log.LogException;
import io.tenon.spi.log.LogLocation;
import io.tenon.spi.log.LogSession;
import io.tenon.wal.disk.LocalDisk;
import io.tenon.wal.format.Frame;
import io.tenon.wal.format.RecordType;
import io.tenon.wal.format.StoredSnapshot;
import io.tenon.wire.snappb.snapshot;
import io.tenon.wire.walpb.Record;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The files of a log with a key, and the difference between a missing key and damage. */
class EncryptedLogTest {
    private static final String KEY_ID = LogKey.FIRST.key().orElseThrow().id();
    private static final String SNAPSHOT_FILE = new SnapshotFiles.SnapshotName(1, 2).toString();

    @TempDir
    Path directory;
    private WalHarness wal;

    @BeforeEach
    void makeHarness() {
        wal = harness(LogKey.FIRST.keyring());
    }

    private WalHarness harness(Keyring keys) {
        return new WalHarness(new LocalDisk(), directory, 1 << 12).with(keys);
    }

    /** A closed log with an empty and two other entries, and a snapshot at the second. */
    private void writeSmallLog() throws LogException {
        try (LogSession log = wal.create()) {
            wal.write(log, WalHarness.entry(1, 1, ""));
            wal.write(log, WalHarness.entries(1, 2, 4));
            wal.write(log, new HardState(1, 2, 3));
            wal.save(log, WalHarness.snapshot(2, 1));
        }
    }

    private Path snapshotFile() {
        return wal.location.snapshotDirectory().resolve(SNAPSHOT_FILE);
    }

    private Map<Path, String> files() throws IOException {
        Map<Path, String> files = new TreeMap<>();
        try (Stream<Path> all = Files.walk(directory)) {
            for (Path file : all.filter(Files::isRegularFile).toList()) {
                files.put(file, Files.readString(file, StandardCharsets.ISO_8859_1));
            }
        }
        return files;
    }

    @Test
    void filesOfFormat1AreWritten() throws IOException {
        writeSmallLog();
        assertEquals(golden("sealed.wal.txt"), ByteString.copyFrom(encode(records())));
        assertEquals(golden("sealed.snap.txt"), ByteString.copyFrom(Files.readAllBytes(snapshotFile())));
    }

    @Test
    void filesOfFormat1AreRead() throws IOException {
        Files.createDirectories(wal.location.walDirectory());
        Files.createDirectories(wal.location.snapshotDirectory());
        Files.write(wal.segment(0, 0), golden("sealed.wal.txt").toByteArray());
        Files.write(snapshotFile(), golden("sealed.snap.txt").toByteArray());
        try (LogSession log = wal.open()) {
            assertEquals(WalHarness.snapshot(2, 1), log.recovery().snapshot());
            assertEquals(List.of(WalHarness.entry(1, 1, "")), log.read(1, 2, 0));
            assertEquals(List.of(WalHarness.entries(1, 2, 4)), log.read(2, 4, WalHarness.ALL_BYTES));
        }
    }

    private static ByteString golden(String name) throws IOException {
        try (InputStream in = EncryptedLogTest.class.getResourceAsStream("/vectors/" + name)) {
            return new String(in.readAllBytes(), StandardCharsets.US_ASCII).lines().filter(line -> !line.startsWith("#"))
                    .map(line -> ByteString.copyFrom(HexFormat.of().parseHex(line.split(" ")[1]))).reduce(ByteString.EMPTY, ByteString::concat);
        }
    }

    @Test
    void restoredLogHasNoPlainData() throws IOException {
        LogBeginning beginning = new LogBeginning(WalHarness.IDENTITY, List.of(WalHarness.entries(1, 1, 3)), new HardState(1, 0, 2));
        LogLocation elsewhere = new LogLocation(directory.resolve("log"), wal.location.snapshotDirectory(), 1 << 12, true, wal.location.retention(),
                wal.location.keys());
        Files.createDirectories(wal.location.snapshotDirectory());
        wal.store.createRestored(wal.location, beginning, WalHarness.snapshot(2, 1), wal.loops).close();
        try (LogSession log = wal.store.createRestored(elsewhere, beginning, WalHarness.snapshot(2, 1), wal.host)) {
            assertEquals(beginning.entries(), WalHarness.readAll(log));
            files().forEach((file, bytes) -> assertTrue(LogKey.PLAIN.traces().stream().noneMatch(bytes::contains), file.toString()));

            Path replaced = Path.of(wal.segment(0, 0) + ".replaced");
            assertTrue(Files.exists(replaced));
            wal.removeBefore(log, wal.beginSegment(log));
            assertFalse(Files.exists(replaced));
        }
    }

    @Test
    void limitOfAReadCountsPlainBytes() throws IOException {
        try (LogSession log = wal.createWithTen()) {
            int entryBytes = WalHarness.entries(1, 1, 2)[0].data().size();
            assertEquals(3, log.read(1, 11, 3L * entryBytes).size());
            assertEquals(2, log.read(1, 11, 3L * entryBytes - 1).size());
        }
    }

    @Test
    void largeSnapshotIsSealedInBlocks() throws IOException {
        byte[] data = new byte[(1 << 20) + 1];
        new Random(1).nextBytes(data);
        Snapshot large = new Snapshot(2, 1, WalHarness.snapshot(2, 1).confState(), ByteString.copyFrom(data));
        LogSession log = wal.createWithTen();
        wal.save(log, large);
        try (LogSession reopened = wal.reopen(log)) {
            assertEquals(large, reopened.recovery().snapshot());
        }
        var message = io.tenon.wire.raftpb.Snapshot.parseFrom(snapshot.parseFrom(Files.readAllBytes(snapshotFile())).getData());
        assertEquals(5, message.getUnknownFields().getField(100).getLengthDelimitedList().size());
    }

    @Test
    void missingKeyIsNamedAndChangesNoFile() throws IOException {
        writeSmallLog();
        // A torn tail, which an opening would cut.
        byte[] torn = Files.readAllBytes(wal.segment(0, 0));
        torn[encode(records()).length] = 64;
        Files.write(wal.segment(0, 0), torn);
        requireKeyIsMissed();
        Files.delete(snapshotFile());
        requireKeyIsMissed();
    }

    @Test
    void segmentWithoutEntriesNeedsItsKey() throws IOException {
        wal.create().close();
        requireKeyIsMissed();
        assertEquals(RecordType.KEY.number(), records().get(1).getType(), "the record that etcd refuses");
    }

    @Test
    void snapshotFileAloneNeedsItsKey() throws IOException {
        WalHarness plain = harness(new Keyring());
        try (LogSession log = plain.create()) {
            new SnapshotFiles(wal.disk, wal.location).writeUncounted(WalHarness.snapshot(9, 1));
            plain.save(log, WalHarness.snapshot(2, 1));
        }
        // The log has not recorded the snapshot at 9.
        plain.open().close();
        new SnapshotFiles(wal.disk, wal.location).writeUncounted(WalHarness.snapshot(2, 1));
        requireKeyIsMissed();
    }

    private void requireKeyIsMissed() throws IOException {
        Map<Path, String> before = files();
        for (LogKey other : List.of(LogKey.PLAIN, LogKey.SECOND)) {
            WalHarness without = harness(other.keyring());
            assertEquals(Optional.of(WalHarness.IDENTITY), without.store.identify(without.location));
            LogException refused = assertThrows(LogException.class, without::open);
            assertEquals(KEY_ID, assertInstanceOf(MissingKeyException.class, refused.getCause()).keyId());
            assertTrue(refused.getMessage().contains(KEY_ID) && !refused.getMessage().contains("damaged"), refused.getMessage());
        }
        assertEquals(before, files());
    }

    @Test
    void rescueNeedsTheKeyExceptForTheIdentity() throws IOException {
        writeSmallLog();
        assertThrows(MissingKeyException.class, () -> DamagedLog.read(wal.location.walDirectory(), new Keyring()));
        assertThrows(MissingKeyException.class, () -> DamagedLog.newestSnapshot(wal.location.snapshotDirectory(), new Keyring()));
        assertEquals(Optional.of(WalHarness.IDENTITY), DamagedLog.identify(wal.location.walDirectory()));
        assertEquals(Optional.of(WalHarness.snapshot(2, 1)), DamagedLog.newestSnapshot(wal.location.snapshotDirectory(), wal.location.keys()));
    }

    @Test
    void changedEntryWithARightChecksumIsDamage() throws IOException {
        writeSmallLog();
        Files.delete(wal.location.walDirectory().resolve(SyncMark.FILE));
        List<Record> records = records();
        int place = records.stream().map(Record::getType).toList().lastIndexOf((long) RecordType.SEALED_ENTRY.number());
        Record entry = records.get(place);
        List<Record> changes = new ArrayList<>(List.of(entry.toBuilder().setType(RecordType.ENTRY.number()).build(), entry.toBuilder()
                .setType(RecordType.ENTRY.number()).setData(io.tenon.wire.raftpb.Entry.newBuilder().setTerm(1).setIndex(3).build().toByteString()).build()));
        for (int at = 0; at < entry.getData().size(); at++) {
            changes.add(entry.toBuilder().setData(flipped(entry.getData(), at)).build());
        }
        for (Record changed : changes) {
            records.set(place, changed);
            Files.write(wal.segment(0, 0), encode(records));
            LogException refused = assertThrows(LogException.class, () -> {
                try (var log = wal.store.inspect(wal.location, wal.loops)) {
                    log.read(1, 4, WalHarness.ALL_BYTES);
                }
            });
            assertNull(refused.getCause());
            assertTrue(refused.getMessage().contains("remove this member"), refused.getMessage());
            assertEquals(List.of(new DamagedLog.Span(1, 2)), DamagedLog.read(wal.location.walDirectory(), wal.location.keys()).spans());
        }
    }

    @Test
    void changedSnapshotWithARightChecksumIsDamage() throws IOException {
        writeSmallLog();
        ByteString message = snapshot.parseFrom(Files.readAllBytes(snapshotFile())).getData();
        for (int at = 0; at < message.size(); at++) {
            Optional<StoredSnapshot> stored = StoredSnapshot.decode(snapshotFile(flipped(message, at)));
            Optional<Snapshot> opened = stored.isPresent() ? stored.get().open(wal.location.keys()) : Optional.empty();
            // A few bits of protobuf have no meaning.
            assertEquals(WalHarness.snapshot(2, 1), opened.orElse(WalHarness.snapshot(2, 1)), "byte " + at);
        }
        Files.write(snapshotFile(), snapshotFile(flipped(message, message.size() - 1)).toByteArray());
        try (LogSession log = wal.open()) {
            assertEquals(Snapshot.EMPTY, log.recovery().snapshot());
        }
        assertTrue(Files.exists(Path.of(snapshotFile() + ".broken")));
    }

    private static ByteString snapshotFile(ByteString message) {
        CRC32C crc = new CRC32C();
        crc.update(message.toByteArray());
        return snapshot.newBuilder().setCrc((int) crc.getValue()).setData(message).build().toByteString();
    }

    private static ByteString flipped(ByteString bytes, int at) {
        byte[] copy = bytes.toByteArray();
        copy[at] ^= 1;
        return ByteString.copyFrom(copy);
    }

    /** The records of the first segment, decoded by protobuf's own code. */
    private List<Record> records() throws IOException {
        ByteBuffer file = ByteBuffer.wrap(Files.readAllBytes(wal.segment(0, 0))).order(ByteOrder.LITTLE_ENDIAN);
        List<Record> records = new ArrayList<>();
        for (int at = 0; file.getInt(at) != 0; at += (int) Frame.frameBytes(file.getInt(at))) {
            records.add(Record.parseFrom(file.slice(at + Frame.HEADER_BYTES, file.getInt(at))));
        }
        return records;
    }

    /** Frames with new checksums. */
    private static byte[] encode(List<Record> records) {
        CRC32C crc = new CRC32C();
        ByteString file = ByteString.EMPTY;
        for (Record record : records) {
            crc.update(record.getData().toByteArray());
            byte[] bytes = record.toBuilder().setCrc((int) crc.getValue()).build().toByteArray();
            ByteBuffer frame = ByteBuffer.allocate((int) Frame.frameBytes(bytes.length)).order(ByteOrder.LITTLE_ENDIAN);
            file = file.concat(ByteString.copyFrom(frame.putLong(Frame.header(bytes.length)).put(bytes).array()));
        }
        return file.toByteArray();
    }
}
