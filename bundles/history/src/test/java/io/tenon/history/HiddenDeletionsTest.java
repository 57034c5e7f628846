package io.tenon.history;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.tenon.api.history.RestoreOptions.Handling;
import io.tenon.api.history.RestoreRequest;
import io.tenon.api.history.RestoreRequest.Mode;
import io.tenon.api.history.RestoreRequest.Revisions;
import io.tenon.spi.history.HistoryKeeper;
import io.tenon.spi.history.HistoryKeeper.Deletion;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A restore allows for the deletions that have no line: it was dropped or purged, or the key went with its lease. */
class HiddenDeletionsTest extends RestoringMember {
    private static final List<String> CONFLICT = List.of("/b/2 DELETED_LATER");

    @BeforeEach
    void previewPlainKeys() {
        interpreter = Optional.empty();
        mode = Mode.DRY_RUN;
    }

    private long putAndDelete(String... keys) throws IOException {
        List.of(keys).forEach(key -> put(key, "good"));
        return deleteRange(keys);
    }

    private void restart() throws IOException {
        stop();
        start();
    }

    /** Line 1 is large, so it stays. Line 2 deletes one of its keys again, and is dropped. */
    private void dropSecondDeletion() throws IOException {
        putAndDelete(IntStream.range(0, 100).mapToObj(number -> "/b/" + number).sorted().toArray(String[]::new));
        compact();
        put("/b/2", "again");
        delete("/b/2");
        List<Deletion> others = new ArrayList<>();
        while (others.size() < DeletedGroups.MOST_GROUPS) {
            ByteString key = bytes("/" + ++revision + "/key");
            others.add(new Deletion(revision, 1, key, key, HistoryKeeper.Request.KEY, ""));
        }
        tell(others);
        assertTrue(open.recorder().groups().stream().noneMatch(line -> line.number() == 2));
    }

    @Test
    void deletionOfADroppedLineIsSavedAndFound() throws Exception {
        dropSecondDeletion();
        compact();
        assertEquals(CONFLICT, differences(undoLines(1L)));
    }

    @Test
    void droppedLineThatTheBinLacksMayHaveAnyKey() throws Exception {
        dropSecondDeletion();
        history.readable = revision + 1;
        restart();
        assertTrue(differences(undoLines(1L)).containsAll(CONFLICT));
        assertGolden("dropped");
    }

    @Test
    void endOfALeaseIsASecondDeletionAfterACompaction() throws Exception {
        long first = putAndDelete("/b/1", "/b/2");
        putAndDelete("/c/1", "/c/2");
        put("/b/2", "again");
        expire("/b/2");
        compact();
        assertEquals(CONFLICT, differences(undoLines(1L)));
        assertEquals(CONFLICT, differences(undoLines(1L, 2L)));
        assertEquals(CONFLICT, differences(undo(first, Handling.INTERPRETED)));
    }

    @Test
    void endOfALeaseBeforeTheDeletionIsNoConflict() throws Exception {
        put("/b/2", "earlier");
        expire("/b/2");
        putAndDelete("/b/1", "/b/2");
        compact();
        assertTrue(undoLines(1L).isComplete());
    }

    /** Returns the revisions of two deletions. The second one loses a key. */
    private Revisions purgeKeyOfSecondLine() throws IOException {
        List.of("/z/1", "/d/1", "/d/2").forEach(key -> put(key, "good"));
        Revisions span = new Revisions(delete("/z/1"), deleteRange("/d/1", "/d/2"));
        compact();
        open.recorder().purge(new PurgeTarget.OneKey(bytes("/d/2")), Mode.WRITE);
        restart();
        return span;
    }

    private List<String> unknownBelow(String prefix, Revisions span) throws Exception {
        filter = new RestoreRequest.Filter(List.of(), List.of(), List.of(), List.of(bytes(prefix)), Optional.empty());
        return undo(span, Handling.INTERPRETED).unknown();
    }

    @Test
    void purgeFailsOnlyAnUndoInItsFolder() throws Exception {
        Revisions span = purgeKeyOfSecondLine();
        assertEquals(List.of(), unknownBelow("/z/", span));
        for (String prefix : List.of("/d/", "/d", "/")) {
            assertTrue(unknownBelow(prefix, span).toString().contains("a purge has removed"), prefix);
        }
        assertGolden("purges");
    }

    @Test
    void purgeOfAnOlderValueFailsNoUndo() throws Exception {
        putAndDelete("/d/1", "/d/2");
        put("/d/3", "good");
        long later = delete("/d/3");
        compact();
        open.recorder().purge(new PurgeTarget.OneKey(bytes("/d/2")), Mode.WRITE);
        assertTrue(undo(later, Handling.INTERPRETED).isComplete());
    }

    @Test
    void purgeOfAnEarlierReleaseMayHaveHadAnyKey() throws Exception {
        Revisions span = purgeKeyOfSecondLine();
        Files.delete(folder.resolve("purges"));
        restart();
        assertTrue(unknownBelow("/z/", span).toString().contains("a purge has removed"));
    }

    @Test
    void partlyPurgedLineIsIncomplete() throws Exception {
        purgeKeyOfSecondLine();
        assertEquals(List.of("a purge has removed keys from line 2 for good"), undoLines(2L).unknown());
        assertTrue(undoLines(1L).isComplete());
    }

    private void assertGolden(String name) throws Exception {
        assertEquals(-1, Files.mismatch(Path.of(HiddenDeletionsTest.class.getResource("/format-4/" + name).toURI()), folder.resolve(name)), name);
    }
}
