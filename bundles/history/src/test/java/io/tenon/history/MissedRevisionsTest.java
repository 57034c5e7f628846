package io.tenon.history;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.tenon.history.MissedRevisions.Span;
import io.tenon.testkit.disk.DiskState;
import io.tenon.testkit.disk.PowerLossDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MissedRevisionsTest {
    @TempDir
    private Path folder;

    /** The first and the last missed revision after a start on each state. */
    private Set<String> recovered(Set<DiskState> states) throws IOException {
        Set<String> found = new HashSet<>();
        for (DiskState state : states) {
            MissedRevisions missed = new MissedRevisions(state.writeBelow(folder));
            found.add(missed.isEmpty() ? "none" : missed.first().from() + "-" + missed.lastRevision());
        }
        return found;
    }

    @Test
    void addedSpanSurvivesAPowerFailure() throws IOException {
        PowerLossDisk disk = new PowerLossDisk(folder);
        new MissedRevisions(disk.root()).add(new Span(5, 9, 100));
        assertEquals(Set.of("5-9"), recovered(disk.statesNow()));
    }

    @Test
    void powerFailureDuringAChangeLosesNoUnreadRevision() throws IOException {
        PowerLossDisk disk = new PowerLossDisk(folder);
        MissedRevisions missed = new MissedRevisions(disk.root());
        missed.add(new Span(5, 9, 100));
        disk.syncAll();
        missed.add(new Span(20, 29, 200));
        missed.readBefore(7);
        assertEquals(Set.of("5-9", "5-29", "7-29"), recovered(disk.statesSoFar()));
    }
}
