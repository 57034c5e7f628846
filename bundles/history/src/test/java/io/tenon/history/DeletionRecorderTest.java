package io.tenon.history;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.tenon.api.RefusedException;
import io.tenon.api.encryption.Keyring;
import io.tenon.api.history.DeletedGroup.Request;
import io.tenon.history.DeletedGroups.Group;
import io.tenon.spi.history.HistoryKeeper;
import io.tenon.spi.history.HistoryKeeper.Deletion;
import io.tenon.spi.history.HistoryKeeper.News;
import io.tenon.spi.history.HistoryKeeper.Timing;
import io.tenon.spi.storage.EngineClosedException;
import io.tenon.testkit.disk.DiskState;
import io.tenon.testkit.disk.PowerLossDisk;
import io.tenon.wire.mvccpb.KeyValue;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DeletionRecorderTest {
    private static final long ENDED_LEASE = 7;

    @TempDir
    private Path folder;
    private final PastDeletions history = new PastDeletions();
    /** Of the newest recorder. */
    private RevisionTimes times;

    private DeletionRecorder recorder(RecycleBin bin) throws IOException {
        times = new RevisionTimes(folder, 1 << 20);
        return new DeletionRecorder(new RetryingHistory(history), () -> lease -> lease != ENDED_LEASE,
                new DeletionRecorder.Files(times, GroupFile.open(folder, new Keyring()), bin, new MissedRevisions(folder)),
                        RecordedMember.withoutInterpreter(history, folder));
    }

    private RecycleBin bin() throws IOException {
        return RecycleBin.open(folder.resolve("bin"), new RecycleBin.Limits(1 << 20, Duration.ofHours(1), 1 << 20));
    }

    private static Deletion deletion(long revision, long keys, String first, String last) {
        return new Deletion(revision, keys, ByteString.copyFromUtf8(first), ByteString.copyFromUtf8(last), HistoryKeeper.Request.RANGE, "");
    }

    private static List<String> keys(DeletedValues values) {
        List<String> keys = new ArrayList<>();
        values.forEachRemaining(key -> keys.add(key.place().revision() + " " + DeletionRecorder.keyValue(key).getKey().toStringUtf8()));
        return keys;
    }

    @Test
    void recordedValuesAreSavedBeforeACompaction() throws IOException {
        history.add(3, 0, "/app/a", 0);
        history.add(3, 1, "/app/b", 0);
        history.add(3, 2, "/app/c", 0);
        history.add(4, 0, "/lease/x", ENDED_LEASE); // not told, because its lease has ended
        history.add(5, 0, "/app/d", 0);
        history.add(8, 0, "/app/e", 0);
        RecycleBin bin = bin();
        try (DeletionRecorder recorder = recorder(bin)) {
            recorder.record(new News(0, 9, List.of(
                    deletion(3, 3, "/app/a", "/app/c"), deletion(5, 1, "/app/d", "/app/d"), deletion(8, 1, "/app/e", "/app/e")), Timing.LIVE), 50);
            recorder.save(6);
            history.readable = 7;
            assertEquals(4, bin.size().keys());
            try (DeletedValues values = new DeletedValues(history, bin, 3, 9)) {
                assertEquals(List.of("3 /app/a", "3 /app/b", "3 /app/c", "5 /app/d", "8 /app/e"), keys(values));
            }
            assertEquals(List.of(1L, 2L), recorder.groups().stream().map(Group::number).toList());
        }
    }

    @Test
    void missedDeletionsAreFoundInTheRows() throws IOException {
        history.add(3, 0, "/app/a", 0);
        history.add(3, 1, "/app/b", 0);
        history.add(3, 2, "/app/c", 0);
        history.add(4, 0, "/lease/x", ENDED_LEASE);
        history.add(5, 0, "/app/d", 0);
        try (DeletionRecorder recorder = recorder(bin())) {
            recorder.record(new News(6, 6, List.of(), Timing.LIVE), 50);
            assertTrue(recorder.hasGap());
            while (recorder.hasGap()) {
                recorder.readGap();
            }
            assertEquals(List.of("3 UNKNOWN", "1 UNKNOWN"), recorder.groups().stream().map(group -> group.keys() + " " + group.request()).toList());
            assertEquals("/app/c", recorder.groups().getFirst().last().toStringUtf8());
        }
    }

    @Test
    void powerFailureLeavesADeletionMissedOrRecorded() throws IOException {
        Path states = folder;
        PowerLossDisk disk = new PowerLossDisk(states);
        folder = disk.root();
        history.add(3, 0, "/app/a", 0);
        try (DeletionRecorder recorder = recorder(bin())) {
            recorder.record(new News(6, 6, List.of(), Timing.LIVE), 50);
            disk.syncAll();
            while (recorder.hasGap()) {
                recorder.readGap();
            }
        }
        for (DiskState state : disk.statesSoFar()) {
            folder = state.writeBelow(states);
            try (DeletionRecorder recorder = recorder(bin())) {
                while (recorder.hasGap()) {
                    recorder.readGap();
                }
                assertEquals(List.of(3L), recorder.groups().stream().map(group -> group.lastRevision()).distinct().toList(), state.files().keySet().toString());
            }
        }
    }

    @Test
    void deletionsAppliedAgainAfterARestartCountOnce() throws IOException {
        News news = new News(0, 9, List.of(deletion(3, 3, "/app/a", "/app/c")), Timing.LIVE);
        try (DeletionRecorder recorder = recorder(bin())) {
            recorder.record(news, 50);
        }
        try (DeletionRecorder recorder = recorder(bin())) {
            recorder.record(news, 60);
            assertEquals(List.of(Request.RANGE), recorder.groups().stream().map(Group::request).toList());
            assertEquals(50, recorder.groups().getFirst().seconds());
        }
    }

    @Test
    void timesWithoutRecordsAreUnknown() throws IOException {
        try (DeletionRecorder recorder = recorder(bin())) {
            recorder.record(new News(0, 5, List.of(), Timing.LIVE), 100);
            recorder.record(new News(5, 6, List.of(), Timing.LIVE), 200);
            recorder.record(new News(50, 51, List.of(), Timing.LIVE), 300); // a snapshot was received
            assertEquals(OptionalLong.of(5), times.lookup().revision(Instant.ofEpochSecond(199)));
            assertEquals(OptionalLong.empty(), times.lookup().revision(Instant.ofEpochSecond(250)));
            recorder.end(400);
        }
        try (DeletionRecorder recorder = recorder(bin())) {
            recorder.record(new News(40, 60, List.of(), Timing.LIVE), 500);
            assertEquals(OptionalLong.of(51), times.lookup().revision(Instant.ofEpochSecond(400)));
            assertEquals(OptionalLong.empty(), times.lookup().revision(Instant.ofEpochSecond(450)));
            assertEquals(OptionalLong.of(60), times.lookup().revision(Instant.ofEpochSecond(501)));
        }
    }

    private void deleteFourKeys(DeletionRecorder recorder) throws IOException {
        for (int sub = 0; sub < 4; sub++) {
            history.add(3, sub, "/app/" + sub, 0);
        }
        recorder.record(new News(0, 9, List.of(deletion(3, 4, "/app/0", "/app/3")), Timing.LIVE), 50);
    }

    @Test
    void nextCompactionDoesNotSaveTheSameValues() throws IOException {
        RecycleBin bin = bin();
        try (DeletionRecorder recorder = recorder(bin)) {
            deleteFourKeys(recorder);
            history.add(10, 0, "/app/later", 0);
            recorder.record(new News(9, 10, List.of(deletion(10, 1, "/app/later", "/app/later")), Timing.LIVE), 51);
            recorder.save(6);
            recorder.save(10);
            assertEquals(5, bin.size().keys());
        }
    }

    @Test
    void expiredValuesStayAGapAfterAReplay() throws IOException {
        try (DeletionRecorder recorder = recorder(bin())) {
            deleteFourKeys(recorder);
            recorder.save(6);
            recorder.expire(Instant.now().plus(Duration.ofHours(2)));
        }
        RecycleBin bin = bin();
        try (DeletionRecorder recorder = recorder(bin)) {
            recorder.save(9);
            assertEquals(0, bin.size().keys());
            assertEquals(List.of(new CompleteRevisions.Span(1, 3)), bin.gaps(1, 9));
        }
    }

    @Test
    void valuesThatWereReadInTimeAreSaved() throws IOException {
        RecycleBin bin = bin();
        try (DeletionRecorder recorder = recorder(bin)) {
            deleteFourKeys(recorder);
            history.pagesLeft = 1;
            assertThrows(RefusedException.class, () -> recorder.save(6));
            assertEquals(2, bin.size().keys());
        }
    }

    @Test
    void compactionSavesWhatWasFoundOfUnfinishedGaps() throws IOException {
        RecycleBin bin = bin();
        try (DeletionRecorder recorder = recorder(bin)) {
            for (int revision = 3; revision < 9; revision++) {
                history.add(revision, 0, "/app/" + revision, 0);
            }
            recorder.record(new News(9, 9, List.of(), Timing.LIVE), 50);
            recorder.save(4);
            assertTrue(recorder.hasGap());
            assertEquals(2, bin.size().keys());
        }
    }

    private static List<String> summary(DeletionRecorder recorder) throws IOException {
        while (recorder.hasGap()) {
            recorder.readGap();
        }
        return recorder.groups().stream().map(group -> group.keys() + " " + group.request() + " " + group.prefix().toStringUtf8()).sorted().toList();
    }

    @Test
    void oldDeletionsDoNotJoinNewOnes() throws IOException {
        history.add(3, 0, "/app/old", 0);
        history.add(4, 0, "/app/older", 0);
        try (DeletionRecorder recorder = recorder(bin())) {
            recorder.record(new News(6, 7, List.of(deletion(7, 1, "/app/new", "/app/new")), Timing.LIVE), 50);
            assertEquals(List.of("1 KEYS /app/", "2 UNKNOWN /app/"), summary(recorder));
            assertTrue(recorder.groups().stream().allMatch(Group::isOfSingleKeys));
        }
    }

    @Test
    void gapsSurviveOtherGapsAndARestart() throws IOException {
        for (int revision = 3; revision < 9; revision++) {
            history.add(revision, 0, "/" + revision + "/key", 0);
        }
        try (DeletionRecorder recorder = recorder(bin())) {
            recorder.record(new News(6, 6, List.of(), Timing.LIVE), 50);
            recorder.readGap();
            recorder.record(new News(8, 9, List.of(), Timing.LIVE), 51);
        }
        try (DeletionRecorder recorder = recorder(bin())) {
            assertEquals(IntStream.range(3, 9).mapToObj(revision -> "1 UNKNOWN /" + revision + "/").toList(), summary(recorder));
        }
    }

    @Test
    void timesBeforeACatchUpAreUnknown() throws IOException {
        try (DeletionRecorder recorder = recorder(bin())) {
            recorder.record(new News(0, 5, List.of(), Timing.LIVE), 100);
            recorder.record(new News(5, 900, List.of(), HistoryKeeper.Timing.UNKNOWN), 3700);
            assertEquals(OptionalLong.empty(), times.lookup().revision(Instant.ofEpochSecond(3400)));
        }
    }

    @Test
    void lateDeletionsAndRevisionsHaveNoTime() throws IOException {
        News late = new News(0, 5, List.of(deletion(3, 2, "/app/a", "/app/b")), HistoryKeeper.Timing.UNKNOWN);
        try (DeletionRecorder recorder = recorder(bin())) {
            recorder.record(late, 100);
        }
        try (DeletionRecorder recorder = recorder(bin())) {
            recorder.record(late, 101);
            recorder.record(new News(5, 8, List.of(), HistoryKeeper.Timing.UNKNOWN), 102);
            recorder.record(new News(8, 10, List.of(deletion(9, 2, "/new/a", "/new/b")), Timing.LIVE), 103);
            assertEquals(List.of("2 RANGE /new/", "2 UNKNOWN /app/"), summary(recorder));
            RevisionTimes.Lookup lookup = times.lookup();
            assertEquals(List.of(9L, 10L), LongStream.rangeClosed(1, 11).filter(revision -> lookup.time(revision).isPresent()).boxed().toList());
            assertEquals(OptionalLong.empty(), lookup.revision(Instant.ofEpochSecond(102)));
        }
    }

    @Test
    void keyThatEndsWithItsLeaseAmongOthersIsNotSaved() throws IOException {
        history.add(3, 0, "/app/a", 0);
        history.add(4, 0, "/app/lock", ENDED_LEASE);
        history.add(5, 0, "/app/b", ENDED_LEASE);
        RecycleBin bin = bin();
        try (DeletionRecorder recorder = recorder(bin)) {
            recorder.record(new News(0, 6, List.of(deletion(3, 1, "/app/a", "/app/a"), deletion(5, 1, "/app/b", "/app/b")), Timing.LIVE), 50);
            recorder.save(6);
            history.readable = 7;
            try (DeletedValues values = new DeletedValues(history, bin, 3, 6)) {
                assertEquals(List.of("3 /app/a", "5 /app/b"), keys(values));
            }
        }
    }

    @Test
    void savingWaitsForTheEngine() throws IOException {
        RecycleBin bin = bin();
        try (DeletionRecorder recorder = recorder(bin)) {
            deleteFourKeys(recorder);
            history.closedReads = 2;
            recorder.save(6);
            assertEquals(4, bin.size().keys());
        }
    }

    @Test
    void valuesBeyondTheBinAreReportedAndTheRestIsKept() throws IOException {
        RecycleBin bin = RecycleBin.open(folder.resolve("bin"), new RecycleBin.Limits(200, Duration.ofHours(1)));
        try (DeletionRecorder recorder = recorder(bin)) {
            deleteFourKeys(recorder);
            assertTrue(assertThrows(IOException.class, () -> recorder.save(6)).getMessage().contains("--tenon-recycle-bin-bytes"));
            assertEquals(2, bin.size().keys());
        }
    }

    @Test
    void oldValuesExpireWithoutACompaction() throws IOException {
        RecycleBin bin = bin();
        try (DeletionRecorder recorder = recorder(bin)) {
            deleteFourKeys(recorder);
            recorder.save(6);
            history.readable = 7;
            recorder.expire(Instant.now().plus(Duration.ofHours(2)));
            assertEquals(0, bin.size().sizeBytes());
            recorder.forget(_ -> false);
            assertFalse(recorder.groups().isEmpty());
            recorder.forget(_ -> false);
            assertEquals(List.of(), recorder.groups());
        }
        assertFalse(Files.readString(folder.resolve("deletions"), StandardCharsets.ISO_8859_1).contains("/app/"));
    }

    /** The files were written in format 1: four keys were deleted and saved, a purge followed revision 6, and revisions 10 to 12 were missed. */
    @Test
    void filesOfFormatOneAreRead() throws Exception {
        Path golden = Path.of(DeletionRecorderTest.class.getResource("/format-1").toURI());
        try (Stream<Path> files = Files.walk(golden)) {
            for (Path file : files.skip(1).toList()) {
                Files.copy(file, folder.resolve(golden.relativize(file).toString()));
            }
        }
        history.readable = 7;
        history.add(11, 0, "/missed/key", 0);
        RecycleBin bin = bin();
        try (DeletionRecorder recorder = recorder(bin); DeletedValues values = new DeletedValues(history, bin, 3, 3)) {
            assertEquals(List.of("3 /app/0", "3 /app/1", "3 /app/2", "3 /app/3"), keys(values));
            assertEquals(List.of("1 UNKNOWN /missed/", "4 RANGE /app/"), summary(recorder));
            assertEquals(6, bin.purgedRevision());
            assertEquals(OptionalLong.of(9), times.lookup().revision(Instant.ofEpochSecond(50)));
        }
    }

    @Test
    void readOfAnEarlierVersionWaitsUntilTheBundleStops() {
        KeyValue version = KeyValue.newBuilder().setKey(ByteString.copyFromUtf8("/a")).setModRevision(2).build();
        history.versions.add(version);
        history.closedReads = 2;
        RetryingHistory retrying = new RetryingHistory(history);
        assertEquals(Optional.of(version.toByteString()), retrying.retainedBefore(version.getKey(), 3));

        history.closedReads = 2;
        retrying.stopRetrying();
        assertThrows(EngineClosedException.class, () -> retrying.retainedBefore(version.getKey(), 3));
    }

    @Test
    void newMemberSavesNothingOfTheLogThatItCatchesUpWith() throws IOException {
        history.add(3, 0, "/app/purged", 0);
        history.add(5, 0, "/app/later", 0);
        RecycleBin bin = bin();
        try (DeletionRecorder recorder = recorder(bin)) {
            history.waitingCompaction = 4;
            recorder.record(new News(1, 4, List.of(deletion(3, 1, "/app/purged", "/app/purged")), Timing.UNKNOWN), 100);
            recorder.record(new News(4, 5, List.of(deletion(5, 1, "/app/later", "/app/later")), Timing.LIVE), 101);
            recorder.save(4);
            history.waitingCompaction = 5;
            recorder.save(5);
            history.readable = 6;
            assertEquals(List.of("5 /app/later"), keys(new DeletedValues(history, bin, 1, 5)));
        }
    }

    @Test
    void newClusterSavesTheValuesOfItsFirstCompaction() throws IOException {
        history.add(3, 0, "/app/first", 0);
        RecycleBin bin = bin();
        try (DeletionRecorder recorder = recorder(bin)) {
            history.waitingCompaction = 4;
            recorder.record(new News(1, 4, List.of(deletion(3, 1, "/app/first", "/app/first")), Timing.LIVE), 100);
            recorder.save(4);
            history.readable = 5;
            assertEquals(List.of("3 /app/first"), keys(new DeletedValues(history, bin, 1, 4)));
        }
    }

    @Test
    void revisionsThatASnapshotHasSkippedStayAGap() throws IOException {
        try (DeletionRecorder recorder = recorder(bin())) {
            recorder.record(new News(1, 4, List.of(), Timing.LIVE), 100);
            recorder.readGap();
            history.readable = 10;
            recorder.record(new News(20, 20, List.of(), Timing.UNKNOWN), 200);
            // A second snapshot comes before the rows of the first one were read.
            history.readable = 15;
            recorder.readGap();
        }
        try (DeletionRecorder recorder = recorder(bin())) {
            recorder.record(new News(20, 20, List.of(), Timing.UNKNOWN), 300);
            assertEquals(List.of(new MissedRevisions.Span(5, 9, 200), new MissedRevisions.Span(10, 14, 200)), recorder.unseen());
        }
    }

    @Test
    void restartAfterACompactionOfLateRevisionsIsNoGap() throws IOException {
        try (DeletionRecorder recorder = recorder(bin())) {
            recorder.record(new News(1, 4, List.of(), Timing.LIVE), 100);
            recorder.record(new News(4, 9, List.of(), Timing.UNKNOWN), 200);
            recorder.save(8);
            history.readable = 9;
        }
        try (DeletionRecorder recorder = recorder(bin())) {
            recorder.record(new News(9, 9, List.of(), Timing.UNKNOWN), 300);
            assertEquals(List.of(), recorder.unseen());
        }
    }
}
