package io.tenon.history;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.api.history.KeyRecovery.TimedRevisions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RevisionTimesTest {
    @TempDir
    private Path folder;

    private RevisionTimes open() throws IOException {
        return new RevisionTimes(folder, 1000);
    }

    private static Optional<Instant> at(long seconds) {
        return Optional.of(Instant.ofEpochSecond(seconds));
    }

    @Test
    void timesAndRevisionsAreFoundAfterARestart() throws IOException {
        try (RevisionTimes times = open()) {
            times.add(100, 10);
            times.add(101, 20);
            times.add(200, 21);
        }
        try (RevisionTimes times = open()) {
            times.add(300, 21); // applied again from the log
            times.add(301, 30);
            RevisionTimes.Lookup lookup = times.lookup();
            assertEquals(Optional.empty(), lookup.time(10)); // it was made before the records began
            assertEquals(at(101), lookup.time(11));
            assertEquals(at(200), lookup.time(21));
            assertEquals(at(301), lookup.time(22));
            assertEquals(Optional.empty(), lookup.time(9));
            assertEquals(Optional.empty(), lookup.time(31));
            assertEquals(OptionalLong.empty(), lookup.revision(Instant.ofEpochSecond(99)));
            assertEquals(OptionalLong.of(20), lookup.revision(Instant.ofEpochSecond(199)));
            assertEquals(OptionalLong.of(30), lookup.revision(Instant.ofEpochSecond(999)));
        }
    }

    private static Optional<TimedRevisions> span(long from, long to, long first, long last) {
        return Optional.of(new TimedRevisions(Instant.ofEpochSecond(from), Instant.ofEpochSecond(to), first, last));
    }

    @Test
    void spanIsNarrowedToTheRecordedTimes() throws IOException {
        try (RevisionTimes times = open()) {
            times.add(100, 10);
            times.add(101, 20);
            times.add(105, 30);
            times.pause();
            times.add(200, 90);
            RevisionTimes.Lookup lookup = times.lookup();
            assertEquals(span(101, 105, 11, 20), lookup.between(Instant.ofEpochMilli(101_500), Instant.ofEpochSecond(105)));
            assertEquals(span(101, 106, 11, 30), lookup.between(Instant.EPOCH, Instant.ofEpochSecond(150)));
            assertEquals(span(201, 300, 91, 90), lookup.between(Instant.ofEpochSecond(150), Instant.ofEpochSecond(300)));
            assertEquals(Optional.empty(), lookup.between(Instant.ofEpochSecond(150), Instant.ofEpochSecond(160)));
            assertEquals(Optional.empty(), lookup.between(Instant.EPOCH, Instant.ofEpochSecond(50)));
        }
    }

    @Test
    void clockThatWasAheadDoesNotHideLaterRevisions() throws IOException {
        try (RevisionTimes times = open()) {
            times.add(300, 10);
            times.add(9000, 20);
            times.add(400, 30);
            times.add(600, 40);
            assertEquals(at(400), times.lookup().time(20));
            assertEquals(at(400), times.lookup().time(30));
            assertEquals(OptionalLong.of(30), times.lookup().revision(Instant.ofEpochSecond(550)));
            assertEquals(OptionalLong.of(40), times.lookup().revision(Instant.ofEpochSecond(601)));
        }
    }

    @Test
    void filesStayWithinTheirLimit() throws IOException {
        try (RevisionTimes times = open()) {
            for (int second = 1; second <= 500; second++) {
                times.add(second, second);
            }
            assertTrue(Files.size(folder.resolve("times")) + Files.size(folder.resolve("times.old")) < 2200);
            assertEquals(at(500), times.lookup().time(500));
            assertEquals(at(465), times.lookup().time(465));
            assertEquals(Optional.empty(), times.lookup().time(1));
        }
    }

    @Test
    void damagedEndIsReplacedByLaterTimes() throws IOException {
        try (RevisionTimes times = open()) {
            times.add(100, 10);
            times.add(200, 20);
        }
        Path file = folder.resolve("times");
        byte[] bytes = Files.readAllBytes(file);
        bytes[bytes.length - 1]++;
        Files.write(file, bytes);
        try (RevisionTimes times = open()) {
            assertEquals(10, times.lastRevision());
            times.add(300, 10);
            times.add(301, 30);
            assertEquals(at(301), times.lookup().time(20));
        }
    }

    @Test
    void revisionsOfAPauseHaveNoTime() throws IOException {
        try (RevisionTimes times = open()) {
            times.add(100, 10);
            times.end(150);
            assertEquals(OptionalLong.empty(), times.lookup().revision(Instant.ofEpochSecond(151)));
        }
        try (RevisionTimes times = open()) {
            times.add(200, 20);
            times.add(201, 30);
            RevisionTimes.Lookup lookup = times.lookup();
            assertEquals(Optional.empty(), lookup.time(15));
            assertEquals(at(201), lookup.time(21));
            assertEquals(OptionalLong.of(10), lookup.revision(Instant.ofEpochSecond(149)));
            assertEquals(OptionalLong.empty(), lookup.revision(Instant.ofEpochSecond(199)));
            assertEquals(List.of(Instant.ofEpochSecond(150), Instant.ofEpochSecond(200)), lookup.nearest(Instant.ofEpochSecond(170)));
        }
    }
}
