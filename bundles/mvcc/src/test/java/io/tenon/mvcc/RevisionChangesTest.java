package io.tenon.mvcc;

import static io.tenon.mvcc.MvccNode.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import io.tenon.spi.state.Change;
import io.tenon.testkit.state.RecordedEvents;
import io.tenon.testkit.state.RecordedEvents.LargeRevision;
import java.util.List;
import org.junit.jupiter.api.Test;

class RevisionChangesTest {
    /** With keys and values of one byte. */
    private static final int FITTING_CHANGES = RevisionChanges.MAX_LISTED_BYTES / (RevisionChanges.CHANGE_BYTES + 2);

    private final RevisionChanges changes = new RevisionChanges();
    private final RecordedEvents events = new RecordedEvents();

    private void add(String key, int valueBytes) {
        changes.add(new Change(Change.Type.PUT, bytes(key), ByteString.copyFrom(new byte[valueBytes]), true));
    }

    @Test
    void changesUpToTheLimitAreListed() {
        for (int i = 0; i < FITTING_CHANGES; i++) {
            add("k", 1);
        }
        changes.announce(7, events);
        assertEquals(FITTING_CHANGES, events.revisions().getFirst().changes().size());
    }

    @Test
    void moreChangesAreAnnouncedByTheirOuterKeys() {
        add("z", 1);
        for (int i = 0; i < FITTING_CHANGES; i++) {
            add("k", 1);
        }
        add("a", 1);
        changes.announce(7, events);
        assertEquals(List.of(), events.revisions());
        assertEquals(List.of(new LargeRevision(7, bytes("a"), bytes("z"))), events.largeRevisions());
    }

    @Test
    void largeChangeIsListedOnlyAlone() {
        add("b", RevisionChanges.MAX_LISTED_BYTES);
        changes.announce(7, events);
        add("a", 1);
        changes.announce(8, events);
        assertEquals(1, events.revisions().size());
        assertEquals(List.of(new LargeRevision(8, bytes("a"), bytes("b"))), events.largeRevisions());
    }
}
