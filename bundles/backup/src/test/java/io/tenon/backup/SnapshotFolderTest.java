package io.tenon.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.tenon.api.backup.ChoiceFiles;
import io.tenon.api.backup.SavedChoices;
import io.tenon.api.config.Flags;
import io.tenon.api.config.NodeConfig;
import io.tenon.api.config.RetentionWait;
import io.tenon.api.maintenance.DatabaseSnapshot;
import io.tenon.backup.archive.Recovery;
import io.tenon.bolt.BoltSource;
import io.tenon.bolt.BoltWriter;
import io.tenon.commands.Times;
import io.tenon.spi.encryption.MasterKey;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SnapshotFolderTest {
    private static final Instant NOON = Instant.parse("2026-01-02T12:00:00Z");
    private static final Optional<MasterKey> PLAIN = Optional.empty();

    @TempDir
    private Path path;
    @TempDir
    private Path disks;

    /** A snapshot that announces a size and writes these bytes. */
    record FakeSnapshot(long sizeBytes, byte[] bytes) implements DatabaseSnapshot {
        @Override
        public void writeTo(OutputStream stream) throws IOException {
            stream.write(bytes);
        }

        @Override
        public void close() {
        }
    }

    static FakeSnapshot database() throws IOException {
        var bytes = new ByteArrayOutputStream();
        BoltWriter.of(new BoltSource() {
            @Override
            public List<byte[]> buckets() {
                return List.of(new byte[] {'b'});
            }

            @Override
            public void rows(byte[] bucket, Rows rows) throws IOException {
                rows.row(new byte[] {'k'}, new byte[300_000]);
            }
        }).writeTo(bytes);
        return new FakeSnapshot(bytes.size(), bytes.toByteArray());
    }

    private SnapshotFolder folder(String member) {
        return new SnapshotFolder(path, member, Optional.empty(), () -> false);
    }

    /** A member with the default name and flags, which shares the folder. */
    private SnapshotFolder sharedBy(String disk) {
        return new SnapshotFolder(path, "default", Optional.of(new FolderMemory(disks.resolve(disk), "flags")), () -> false);
    }

    private static void keep(SnapshotFolder folder, int count, Instant now) throws IOException {
        folder.keep(List.of(new SnapshotFolder.Newest(count, now)), now);
    }

    private List<String> names() throws IOException {
        try (Stream<Path> files = Files.list(path)) {
            return files.map(file -> file.getFileName().toString()).sorted().toList();
        }
    }

    @Test
    void timeInTheNameAndInMessagesIsValidInput() throws Exception {
        folder("m").save(SnapshotFolderTest::database, NOON, PLAIN);
        String inName = names().getFirst().replaceAll("^m-|\\.db$", "");
        for (String text : List.of(inName, Recovery.text(NOON))) {
            assertEquals(Optional.of(NOON), Times.parse(text, Instant.EPOCH.atZone(ZoneOffset.ofHours(5))), text);
        }
    }

    @Test
    void onlyTheOldestOfThisMemberAreRemoved() throws Exception {
        folder("m-2").save(SnapshotFolderTest::database, NOON, PLAIN);
        Files.createFile(path.resolve("m-manual.db"));
        SnapshotFolder folder = folder("m");
        folder.save(SnapshotFolderTest::database, NOON, PLAIN);
        folder.save(SnapshotFolderTest::database, NOON.plusSeconds(1), PLAIN);
        keep(folder, 2, folder.save(SnapshotFolderTest::database, NOON.plusSeconds(2), PLAIN).time());
        assertEquals(List.of("m-2-20260102T120000Z.db", "m-20260102T120001Z.db", "m-20260102T120002Z.db", "m-manual.db"), names());
    }

    /** Three hourly snapshots are followed by the change, and by five at intervals of a second. */
    @ParameterizedTest
    @CsvSource({"1s, 3, PT1M, 6", "1s, 3, PT2H, 4", "1s, 3, PT24H, 3", "1h, 1, PT5H, 3", "1h, 1, PT24H, 1"})
    void shorterScheduleSparesSnapshotsOfTheFormerOne(String every, String count, Duration passed, int left) throws Exception {
        Files.createDirectories(disks.resolve(RetentionWait.FILE).getParent());
        NodeConfig shorter = schedule(every, count);
        RetentionWait.record(schedule("1h", "3"), shorter, NOON);
        for (int seconds : List.of(-7_200, -3_600, 0, 1, 2, 3, 4, 5)) {
            Files.createFile(path.resolve("m-" + NOON.plusSeconds(seconds).toString().replaceAll("[-:]", "") + ".db"));
        }
        Instant now = NOON.plus(passed);
        folder("m").keep(SnapshotSchedule.kept(new RetentionWait(shorter, () -> now), now), now);
        assertEquals(left, names().size(), names().toString());
    }

    private NodeConfig schedule(String every, String count) {
        return Flags.parse(Map.of("data-dir", disks.toString(), "tenon-snapshot-every", every, "tenon-snapshot-keep", count));
    }

    @Test
    void choicesFollowTheNewestSnapshotAndArePrunedWithIt() throws Exception {
        SnapshotFolder folder = folder("m");
        var choices = new SnapshotChoices(folder);
        Optional<ByteString> early = Optional.of(ByteString.copyFromUtf8("early"));
        Optional<ByteString> late = Optional.of(ByteString.copyFromUtf8("late"));
        Path first = folder.save(SnapshotFolderTest::database, NOON, PLAIN).file();
        choices.onSaved(first, early);
        choices.follow(late);
        assertEquals(List.of(early, late), List.of(ChoiceFiles.read(ChoiceFiles.beside(first)), ChoiceFiles.read(ChoiceFiles.laterBeside(first))));

        choices.onSaved(folder.save(SnapshotFolderTest::database, NOON.plusSeconds(1), PLAIN).file(), late);
        new SnapshotChoices(folder).follow(late);
        assertEquals(List.of("m-20260102T120000Z.db", "m-20260102T120000Z.db.choices", "m-20260102T120000Z.db.later.choices",
                "m-20260102T120001Z.db", "m-20260102T120001Z.db.choices"), names());
        folder.keep(List.of(new SnapshotFolder.Newest(1, NOON.plusSeconds(1))), NOON.plusSeconds(1));
        assertEquals(List.of("m-20260102T120001Z.db", "m-20260102T120001Z.db.choices"), names());
    }

    /** The first restore may have taken the wrong snapshot. */
    @Test
    void restoredMemberKeepsTheLaterChoicesOfItsPredecessor() throws Exception {
        SnapshotFolder folder = folder("m");
        Path newest = folder.save(SnapshotFolderTest::database, NOON, PLAIN).file();
        var before = new SnapshotChoices(folder);
        before.onSaved(newest, afterRollout(6));
        new SnapshotChoices(folder).follow(afterRollout(0));
        assertEquals(Optional.empty(), ChoiceFiles.read(ChoiceFiles.laterBeside(newest)));

        before.follow(afterRollout(8));
        new SnapshotChoices(folder).follow(afterRollout(7));
        assertEquals(afterRollout(8), ChoiceFiles.read(ChoiceFiles.laterBeside(newest)));
    }

    private static Optional<ByteString> afterRollout(long number) {
        return Optional.of(new SavedChoices(number, List.of(), List.of()).encode());
    }

    @Test
    void clustersWithOneNameKeepEachOthersFiles() throws Exception {
        Path first = sharedBy("one").save(SnapshotFolderTest::database, NOON, PLAIN).file();
        sharedBy("other").save(SnapshotFolderTest::database, NOON, PLAIN);
        keep(sharedBy("other"), 1, sharedBy("other").save(SnapshotFolderTest::database, NOON.plusSeconds(5), PLAIN).time());
        assertEquals(List.of("default-20260102T120000Z.db", "default-20260102T120005Z.db"), names());
        assertEquals(List.of(new SnapshotFolder.Saved(first, NOON)), sharedBy("one").list());
    }

    @Test
    void copiedDiskKeepsTheFilesOfItsOriginal() throws Exception {
        sharedBy("one").save(SnapshotFolderTest::database, NOON, PLAIN);
        Files.copy(disks.resolve("one/snapshots"), Files.createDirectory(disks.resolve("copy")).resolve("snapshots"));
        keep(sharedBy("copy"), 1, sharedBy("copy").save(SnapshotFolderTest::database, NOON.plusSeconds(5), PLAIN).time());
        assertEquals(List.of("default-20260102T120000Z.db", "default-20260102T120005Z.db"), names());
    }

    private SnapshotFolder advertising(String host, String peers) {
        NodeConfig own = Flags.parse(Map.of("initial-advertise-peer-urls", "http://" + host + ":2380"));
        // The bundle that declares this flag is not on the class path.
        NodeConfig config = new NodeConfig(own.name(), disks, own.walDirectory(), own.urls(), own.bootstrap(), own.timing(), own.limits(), own.storage(),
                own.compaction(), own.leases(), own.watches(), own.compat(), Map.of("tenon-peers", peers));
        return new SnapshotFolder(path, "default", Optional.of(FolderMemory.of(config)), () -> false);
    }

    @ParameterizedTest
    @CsvSource({
        "10.0.0.1,  dns:prod,    10.0.0.2,  dns:prod,    1",
        "[fd00::1], dns:prod,    [fd00::2], dns:prod,    1",
        "10.0.0.1,  file:/peers, 10.0.0.2,  file:/peers, 1",
        "10.0.0.1,  dns:prod,    10.0.0.2,  dns:test,    2",
        "m.prod,    file:/peers, m.test,    file:/peers, 2",
        "10.0.0.1,  '',          10.0.0.2,  '',          2"})
    void newAddressKeepsTheRecordOnlyInTheSameList(String host, String peers, String laterHost, String laterPeers, int files) throws Exception {
        advertising(host, peers).save(SnapshotFolderTest::database, NOON, PLAIN);
        SnapshotFolder later = advertising(laterHost, laterPeers);
        keep(later, 1, later.save(SnapshotFolderTest::database, NOON.plusSeconds(5), PLAIN).time());
        assertEquals(files, names().size());
    }

    @Test
    void onlyItsOwnUnfinishedFileIsRemoved() throws Exception {
        Files.createFile(path.resolve("default-20260102T120005Z.db.part"));
        Files.move(sharedBy("one").save(SnapshotFolderTest::database, NOON, PLAIN).file(), path.resolve("default-20260102T120000Z.db.part"));
        sharedBy("one").save(SnapshotFolderTest::database, NOON.plusSeconds(5), PLAIN);
        assertEquals(List.of("default-20260102T120005Z.db.part", "default-20260102T120006Z.db"), names());
    }

    @Test
    void unfinishedFileExistsBeforeTheStateIsFixed() throws Exception {
        folder("m").save(() -> {
            assertEquals(List.of("m-20260102T120000Z.db.part"), names());
            return database();
        }, NOON, PLAIN);
    }

    @Test
    void snapshotsFromTheFutureDisplaceNone() throws Exception {
        SnapshotFolder folder = folder("m");
        folder.save(SnapshotFolderTest::database, NOON.plus(Duration.ofDays(365)), PLAIN);
        keep(folder, 1, folder.save(SnapshotFolderTest::database, NOON.plusMillis(500), PLAIN).time());
        assertEquals(List.of("m-20260102T120000Z.db", "m-20270102T120000Z.db"), names());
    }

    @Test
    void nameOfAMemberStaysInTheFolder() throws Exception {
        folder("../a b").save(SnapshotFolderTest::database, NOON, PLAIN);
        assertEquals(List.of("..%2Fa+b-20260102T120000Z.db"), names());
        assertEquals(1, folder("../a b").list().size());
    }

    @Test
    void damagedSnapshotLeavesNoFile() throws Exception {
        FakeSnapshot whole = database();
        var cut = new FakeSnapshot(whole.sizeBytes, Arrays.copyOf(whole.bytes, whole.bytes.length - 1));
        var noDatabase = new FakeSnapshot(whole.sizeBytes, new byte[whole.bytes.length]);
        assertThrows(IOException.class, () -> folder("m").save(() -> cut, NOON, PLAIN));
        assertThrows(IOException.class, () -> folder("m").save(() -> noDatabase, NOON, PLAIN));
        assertEquals(List.of(), names());
    }

    @Test
    void snapshotThatWouldFillTheDiskIsNotBegun() throws Exception {
        var large = new FakeSnapshot(path.toFile().getTotalSpace(), new byte[0]);
        assertTrue(assertThrows(IOException.class, () -> folder("m").save(() -> large, NOON, PLAIN)).getMessage().contains("bytes free"));
    }

    @Test
    void cancelledSnapshotLeavesNoFile() throws Exception {
        assertThrows(IOException.class, () -> new SnapshotFolder(path, "m", Optional.empty(), () -> true).save(SnapshotFolderTest::database, NOON, PLAIN));
        assertEquals(List.of(), names());
    }

    @Test
    void slowSnapshotsDoNotFollowWithoutAPause() {
        assertEquals(Duration.ofSeconds(50), SnapshotSchedule.nextPause(Duration.ofMinutes(1), Duration.ofSeconds(10)));
        assertEquals(Duration.ofSeconds(70), SnapshotSchedule.nextPause(Duration.ofMinutes(1), Duration.ofSeconds(70)));
    }
}
