package io.tenon.shell.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.tenon.api.history.RestoreCounts;
import io.tenon.api.history.RestoreItem;
import io.tenon.api.history.RestoreItem.Outcome;
import io.tenon.api.history.RestoreRequest.Leaseless;
import io.tenon.api.history.RestoreRequest.Mode;
import io.tenon.api.history.RestoreRequest.Revisions;
import io.tenon.api.history.RestoreResult;
import io.tenon.commands.RestoreListing;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RestoreAnswerTest {
    private final RestoreListing listing = new RestoreListing(_ -> true, 0, 20);
    private final RestoreFindings findings = new RestoreFindings(1);
    private final List<RestoreItem> differences = new ArrayList<>();

    private void add(String name, Outcome outcome) {
        add(new RestoreItem(ByteString.copyFromUtf8("/registry/deployments/shop/" + name), "Deployment", outcome, ""));
    }

    private void add(RestoreItem item) {
        listing.add(item);
        if (item.outcome() == Outcome.CONFLICT) {
            differences.add(item);
        }
    }

    private List<String> lines(Optional<Duration> watched, Optional<Revisions> span, List<String> unknown, String command) {
        var result = new RestoreResult(differences, unknown, new RestoreCounts(2, listing.count(Outcome.CREATE), 10, 0, 0, 0, 0, 0, 0, 0, List.of()), span);
        return new RestoreAnswer(new RestoreAnswer.Kind(Mode.WRITE, Leaseless.LEAVE_OUT), result, listing, new RestoreAnswer.Times(Duration.ZERO, watched),
                Optional.empty(), findings).text(Optional.empty(), command).lines().toList();
    }

    private List<String> lines(Optional<Duration> watched) {
        return lines(watched, Optional.empty(), List.of(), "undelete 1");
    }

    @Test
    void conflictIsNamedAndIsInTheLastLine() {
        add("web", Outcome.CREATE);
        add("mail", Outcome.CONFLICT);
        List<String> lines = lines(Optional.of(Duration.ofSeconds(5)));
        assertTrue(lines.toString().contains("/shop/mail"), lines::toString);
        assertEquals("1 object restored, but NOT 1 other; 5 s later the restored ones are still there", lines.getLast());
        assertEquals("1 object restored, but NOT 1 other", lines(Optional.empty()).getLast());
    }

    @Test
    void objectThatWasChangedAgainIsNotCalledLeftOut() {
        add("web", Outcome.CREATE);
        listing.beginWatch();
        add("web", Outcome.CONFLICT);
        List<String> lines = lines(Optional.of(Duration.ofSeconds(5)));
        assertFalse(lines.toString().contains("left out"), lines::toString);
        assertEquals("1 object restored; 5 s later 1 of them was changed again", lines.getLast());
    }

    @Test
    void onlyConflictsAreNotCalledNothingToRestore() {
        add("web", Outcome.CONFLICT);
        assertEquals("nothing can be restored", lines(Optional.empty()).getFirst());
    }

    private List<String> linesOfUndo(String... unknown) {
        return lines(Optional.empty(), Optional.of(new Revisions(5, 9)), List.of(unknown), "undo --revisions 5-9");
    }

    @Test
    void unknownSpanIsNotCalledNothingToRestore() {
        assertEquals(List.of("there is nothing to restore"), linesOfUndo());
        assertEquals("nothing can be restored", linesOfUndo("the bin is empty").getFirst());
    }

    @Test
    void failedUndoNamesTheCommandForTheSameSpan() {
        add("web", Outcome.CONFLICT);
        assertEquals("after you have removed the causes, this repeats the same span:  undo --revisions 5-9 --yes", linesOfUndo().getLast());
    }

    @Test
    void differenceIsNeitherLeftOutNorChangedAgain() {
        add("web", Outcome.CREATE);
        listing.beginWatch();
        add("mail", Outcome.CONFLICT);
        findings.countDifference(new RestoreItem(ByteString.EMPTY, "Deployment", Outcome.CONFLICT, ""));
        List<String> lines = lines(Optional.of(Duration.ofSeconds(5)));
        assertEquals("NOT as at the start of the span: 1 object", lines.getLast());
        assertFalse(lines.toString().contains("left out") || lines.toString().contains("changed again"), lines::toString);
    }

    @Test
    void deletedObjectIsNotSaidToBeStillThere() {
        add("web", Outcome.CREATE);
        add("mail", Outcome.CREATE);
        findings.count(new RestoreItem(ByteString.EMPTY, "Deployment", Outcome.OVERWRITE, "any words", RestoreItem.Detail.DELETION));
        assertEquals("2 objects restored or deleted; 5 s later the restored ones are still there", lines(Optional.of(Duration.ofSeconds(5))).getLast());
    }

    @Test
    void adviceToDeleteAnObjectEndsWithASpanThatIncludesThat() {
        add(new RestoreItem(ByteString.EMPTY, "Job", Outcome.CONFLICT, "any words", RestoreItem.Detail.NEEDS_LONGER_SPAN));
        assertTrue(linesOfUndo().getLast().endsWith("  undo --revisions 5-now"));
    }
}
