package io.tenon.mvcc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.protobuf.ByteString;
import io.tenon.api.Refusals;
import io.tenon.api.RefusedException;
import io.tenon.api.kv.KeyHistory.Page;
import io.tenon.api.kv.KeyHistory.Place;
import io.tenon.mvcc.read.StoredKeyValue;
import io.tenon.spi.state.Change;
import io.tenon.testkit.state.RecordedEvents;
import io.tenon.wire.etcdserverpb.DeleteRangeRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class MvccHistoryTest {
    private final MvccNode node = MvccNode.start();

    @BeforeEach
    void makeHistory() {
        for (int i = 0; i < 5; i++) {
            node.put("a", "a" + i);
            node.put("b", "b" + i);
        }
        node.delete(DeleteRangeRequest.newBuilder().setKey(MvccNode.bytes("a")).setRangeEnd(MvccNode.bytes("c")).build()).answer();
        node.put("a", "again");
    }

    @Test
    void historyEqualsPublishedEvents() {
        List<RecordedEvents.Revision> told = node.state.recordedEvents().revisions();
        Page page = node.past.read(Place.of(2), 100, 1 << 20);
        assertEquals(told.size(), page.revisions().size());
        for (int i = 0; i < told.size(); i++) {
            assertEquals(told.get(i).revision(), page.revisions().get(i).revision());
            assertEquals(told.get(i).changes(), page.revisions().get(i).changes());
        }
        assertEquals(Place.of(14), page.next());
        assertEquals(13, page.current());
    }

    @Test
    void pagesLeaveNoGapAndRepeatNothing() {
        List<Change> all = node.state.recordedEvents().revisions().stream().flatMap(revision -> revision.changes().stream()).toList();
        for (long mostBytes : new long[] {1, 300, 1 << 20}) {
            List<Change> seen = new ArrayList<>();
            for (Place next = Place.of(2); next.revision() <= 13; ) {
                Page page = node.past.read(next, 3, mostBytes);
                assertEquals(next, new Place(page.revisions().getFirst().revision(), page.revisions().getFirst().firstSub()));
                page.revisions().forEach(revision -> seen.addAll(revision.changes()));
                next = page.next();
            }
            assertEquals(all, seen);
        }
    }

    @Test
    void fullPageEndsWithinARevision() {
        Page first = node.past.read(Place.of(12), 1, 1);
        assertEquals(List.of(MvccNode.bytes("a")), first.revisions().getFirst().changes().stream().map(Change::key).toList());
        assertEquals(new Place(12, 1), first.next());
        assertEquals(Place.of(13), node.past.read(first.next(), 1, 1 << 20).next());
    }

    @Test
    void futureRevisionReturnsEmptyPage() {
        Page page = node.past.read(Place.of(20), 10, 1000);
        assertEquals(List.of(), page.revisions());
        assertEquals(Place.of(20), page.next());
    }

    @Test
    void compactedRevisionIsRefused() {
        node.compactNow(8);
        RefusedException refused = assertThrows(RefusedException.class, () -> node.past.read(Place.of(7), 10, 1000));
        assertEquals(Refusals.COMPACTED, refused.refusal());
        assertEquals(8, node.past.compactRevision());
        assertEquals(8, node.past.read(Place.of(8), 10, 1000).revisions().getFirst().revision());
    }

    @Test
    void valueBeforeReturnsValueOfPreviousRevision() {
        assertEquals("a0", value("a", 4));
        assertEquals("", value("a", 2));
        assertEquals("a4", value("a", 12));
        assertEquals("", value("a", 13));
        assertEquals("b3", value("b", 11));
        node.compactNow(8);
        assertEquals("", value("a", 8));
        assertEquals("a3", value("a", 9));
    }

    private String value(String key, long before) {
        Optional<ByteString> found = node.past.valueBefore(MvccNode.bytes(key), before);
        return found.map(StoredKeyValue::message).map(kv -> kv.getValue().toStringUtf8()).orElse("");
    }

    @Test
    void readersSeeARevisionOnlyWhenItIsPublished() {
        node.state.applyUnpublished(io.tenon.wire.etcdserverpb.InternalRaftRequest.newBuilder()
                .setPut(io.tenon.wire.etcdserverpb.PutRequest.newBuilder().setKey(MvccNode.bytes("z"))).build(), true);
        assertEquals(14, node.mvcc.revision());
        assertEquals(13, node.past.revision());
        node.state.publish();
        assertEquals(14, node.past.revision());
    }
}
