package io.tenon.offline.recover;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.api.consensus.LogMark;
import io.tenon.offline.recover.Source.Kind;
import io.tenon.offline.recover.Source.Reach;
import io.tenon.offline.recover.Source.State;
import io.tenon.offline.recover.Source.Status;
import io.tenon.offline.rescue.RescuedMember.Integrity;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** The choice among sources, in cases that are hard to make with real members. */
class DecisionTest {
    private static final String ASKS = "the operator decides";
    private static final long RAISED = 1_000_000_500;

    /** An intact data directory of cluster 1, in term 2, at second 100. */
    private static final class Sample {
        private final String name;
        private final long revision;
        private Kind kind = Kind.DIRECTORY;
        private long cluster = 1;
        private LogMark place;
        private long since = 100;
        private long time = 100;
        private Integrity integrity = Integrity.INTACT;
        private long unconfirmed;

        Sample(String name, long revision) {
            this.name = name;
            this.revision = revision;
            place = new LogMark(2, revision + 10);
        }

        Sample timeline(long from, long to) {
            kind = Kind.BACKUP;
            since = from;
            time = to;
            return this;
        }

        Sample cluster(long id) {
            cluster = id;
            return this;
        }

        Sample at(long term, long index) {
            place = new LogMark(term, index);
            return this;
        }

        Sample copiedAt(long second) {
            since = second;
            time = second;
            return this;
        }

        Sample with(Integrity state, long unconfirmedEntries) {
            integrity = state;
            unconfirmed = unconfirmedEntries;
            return this;
        }

        private Reach reach() {
            return new Reach(OptionalLong.of(cluster), revision, place.index(), Optional.of(Instant.ofEpochSecond(time)));
        }

        Source usable() {
            return new Source(name, kind, Status.USABLE, Optional.of(new State(Path.of(name), new Contents(revision, 0, place, List.of(), Set.of()),
                    Instant.ofEpochSecond(time), Instant.ofEpochSecond(since), integrity, unconfirmed)), reach(), List.of());
        }

        Source without(Status status) {
            return Source.without(name, kind, status, "a reason").reaching(reach());
        }
    }

    private static Decision decide(Overlap rows, List<Source> sources) throws IOException {
        return Decision.of(sources, Histories.of(sources, (_, _) -> rows), new Decision.Wishes(Optional.empty(), Optional.empty(), false));
    }

    /** Checks both orders of the command line. */
    private static void assertChoice(String wanted, Overlap rows, Source one, Source other) throws IOException {
        for (List<Source> sources : List.of(List.of(one, other), List.of(other, one))) {
            assertEquals(wanted, decide(rows, sources) instanceof Decision.Chosen chosen ? chosen.source().name() : ASKS);
        }
    }

    @Test
    void laggingDirectoryLosesEvenIfCopiedLater() throws IOException {
        assertChoice("backup", Overlap.NONE, new Sample("backup", 500).timeline(0, 100).usable(), new Sample("disk", 400).copiedAt(900).usable());
    }

    @Test
    void replacedEndOfLogLosesToLaterTerm() throws IOException {
        assertChoice("new", Overlap.CONFLICT, new Sample("old leader", 510).with(Integrity.INTACT, 10).usable(), new Sample("new", 505).at(3, 516).usable());
    }

    @Test
    void conflictInCommittedEntriesIsNotDecided() throws IOException {
        assertChoice(ASKS, Overlap.CONFLICT, new Sample("a", 510).with(Integrity.INTACT, 2).usable(), new Sample("b", 505).at(3, 516).usable());
    }

    @Test
    void holesLoseToIntactStateUnlessFilled() throws IOException {
        assertChoice("intact", Overlap.SHARED, new Sample("holes", 510).with(Integrity.HOLES, 0).usable(), new Sample("intact", 400).usable());
        assertChoice("filled", Overlap.SHARED, new Sample("filled", 510).with(Integrity.FILLED, 0).usable(), new Sample("intact", 400).usable());
    }

    @Test
    void holesDoNotLoseToAnUnconfirmedState() throws IOException {
        Source holes = new Sample("holes", 510).with(Integrity.HOLES, 0).usable();
        assertChoice(ASKS, Overlap.NONE, holes, new Sample("started empty", 20).usable());
        assertChoice(ASKS, Overlap.CONFLICT, holes, new Sample("started empty", 20).usable());
        assertChoice("intact", Overlap.CONFLICT, holes, new Sample("intact", 520).usable());
    }

    @Test
    void laterStartWithLowerRevisionIsNotDecided() throws IOException {
        Source old = new Sample("old", 500).timeline(0, 100).usable();
        assertChoice(ASKS, Overlap.NONE, old, new Sample("timeline", 400).timeline(200, 300).usable());
        assertChoice(ASKS, Overlap.NONE, old, new Sample("restored", 400).at(2, 50).copiedAt(300).usable());
        assertChoice(ASKS, Overlap.NONE, old, new Sample("longer log", 400).at(2, 900).usable());
    }

    @Test
    void emptyClusterAfterTheLossIsPassedOver() throws IOException {
        assertChoice("old", Overlap.NONE, new Sample("old", 500).timeline(0, 100).usable(), new Sample("empty", 1).cluster(2).timeline(200, 300).usable());
    }

    @Test
    void successorNeedsSharedRowsAndLaterBeginning() throws IOException {
        Source old = new Sample("old", 500).timeline(0, 100).usable();
        Source successor = new Sample("successor", RAISED).cluster(2).at(2, 20).timeline(200, 300).usable();
        assertChoice("successor", Overlap.SHARED, old, successor);
        assertChoice(ASKS, Overlap.NONE, old, successor);
        assertChoice(ASKS, Overlap.SHARED, old, new Sample("staging", RAISED).cluster(2).at(2, 20).timeline(50, 300).usable());
        assertChoice(ASKS, Overlap.SHARED, old, new Sample("same script", 600).cluster(2).timeline(200, 300).usable());
    }

    @Test
    void predecessorOfAWrongRecoveryIsOffered() throws IOException {
        List<Source> sources = List.of(new Sample("real", 500).timeline(0, 100).usable(), new Sample("real disk", 505).usable(),
                new Sample("lagging disk", 400).usable(), new Sample("started empty", 20).timeline(120, 150).usable(),
                new Sample("too early", RAISED).cluster(2).at(2, 20).timeline(200, 300).usable());
        List<List<Source>> histories = Histories.of(sources, (_, lower) -> lower.file().endsWith("started empty") ? Overlap.CONFLICT : Overlap.SHARED);
        Decision decision = Decision.of(sources, histories, new Decision.Wishes(Optional.empty(), Optional.empty(), false));
        assertEquals(List.of("too early", "real disk", "real", "started empty"),
                ((Decision.Ambiguous) decision).candidates().stream().map(Source::name).toList());
    }

    @Test
    void timelineWithoutKeyStopsOnlyIfItMayBeNewer() throws IOException {
        Source disk = new Sample("disk", 500).usable();
        assertChoice("disk", Overlap.NONE, disk, new Sample("old key", 400).timeline(0, 50).without(Status.UNREADABLE));
        assertChoice(ASKS, Overlap.NONE, disk, new Sample("higher", 501).timeline(0, 50).without(Status.UNREADABLE));
        assertChoice(ASKS, Overlap.NONE, disk, new Sample("later", 400).timeline(200, 300).without(Status.UNREADABLE));
    }

    @Test
    void damagedSourcesProveLaterWrites() throws IOException {
        Decision decision = decide(Overlap.NONE, List.of(new Sample("disk", 500).usable(), new Sample("backup", 520).timeline(0, 100).without(Status.DAMAGED),
                new Sample("log", 0).at(2, 540).without(Status.DAMAGED), new Sample("foreign", 900).cluster(2).without(Status.DAMAGED)));
        List<String> losses = ((Decision.Chosen) decision).losses();
        assertTrue(losses.size() == 2 && losses.getFirst().contains("revision 520 existed") && losses.getLast().contains("511 to 540"), losses.toString());
    }

    @Test
    void laterExcludedTimelineIsNamedAsLost() throws IOException {
        Decision decision = decide(Overlap.NONE, List.of(new Sample("chosen", 500).timeline(50, 100).usable(),
                new Sample("earlier", 20).cluster(2).timeline(0, 40).without(Status.EXCLUDED),
                new Sample("successor", RAISED).cluster(3).timeline(200, 300).without(Status.EXCLUDED)));
        List<String> losses = ((Decision.Chosen) decision).losses();
        assertTrue(losses.size() == 1 && losses.getFirst().contains("excluded timeline successor"), losses.toString());
    }
}
