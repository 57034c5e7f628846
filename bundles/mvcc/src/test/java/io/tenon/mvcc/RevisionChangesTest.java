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
    private final RevisionChanges changes = new RevisionChanges();
    private final RecordedEvents events = new RecordedEvents();

    private void add(String key, int valueBytes) {
        changes.add(new Change(Change.Type.PUT, bytes(key), ByteString.copyFrom(new byte[valueBytes]), true));
    }

    @Test
    void changesUpToTheLimitAreListed() {
        for (int i = 0; i < RevisionChanges.MAX_LISTED_CHANGES; i++) {
            add("k" + i, 1);
        }
        changes.announce(7, events);
        assertEquals(RevisionChanges.MAX_LISTED_CHANGES, events.revisions().getFirst().changes().size());
    }

    @Test
    void moreChangesAreAnnouncedByTheirOuterKeys() {
        add("z", 1);
        for (int i = 0; i < RevisionChanges.MAX_LISTED_CHANGES; i++) {
            add("k" + i, 1);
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
