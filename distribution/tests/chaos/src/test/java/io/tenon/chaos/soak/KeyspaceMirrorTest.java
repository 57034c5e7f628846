package io.tenon.chaos.soak;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import com.google.protobuf.ByteString;
import io.tenon.chaos.history.Anomaly;
import io.tenon.wire.mvccpb.Event;
import io.tenon.wire.mvccpb.KeyValue;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class KeyspaceMirrorTest {
    private final List<Anomaly.Kind> found = new ArrayList<>();
    private final KeyspaceMirror mirror = new KeyspaceMirror(anomaly -> found.add(anomaly.kind()));

    private static Event put(long revision, String key) {
        return Event.newBuilder().setKv(KeyValue.newBuilder().setKey(ByteString.copyFromUtf8(key)).setModRevision(revision)).build();
    }

    @Test
    void skippedAndRepeatedRevisionsAreAnomalies() {
        mirror.apply(List.of(put(2, "a"), put(2, "b"), put(4, "c")));
        mirror.apply(List.of(put(4, "d")));
        assertEquals(List.of(Anomaly.Kind.MISSING_EVENT, Anomaly.Kind.REPEATED_EVENT), found);
    }

    @Test
    void onlySeenRevisionsOfOtherKeysAreExempt() {
        mirror.apply(List.of(put(2, "chaos/a"), put(2, "b"), put(3, "b")));
        assertEquals(List.of(false, true, false), Stream.of(2L, 3L, 4L).map(mirror::isOfOtherKeys).toList());
    }

    @Test
    void sumDependsOnTheRowsAndNotOnTheirHistory() {
        mirror.apply(List.of(put(2, "a"), put(3, "b"), put(4, "b"), put(5, "b").toBuilder().setType(Event.EventType.DELETE).build()));
        assertNotEquals(mirror.sumAt(3), mirror.sumAt(4));
        assertEquals(mirror.sumAt(2), mirror.sumAt(5));
    }

    @Test
    void missingPreviousValueIsAnAnomaly() {
        mirror.apply(List.of(put(2, "a"), put(3, "a").toBuilder().setPrevKv(put(2, "a").getKv()).build(), put(4, "a")));
        assertEquals(List.of(Anomaly.Kind.WRONG_EVENT), found);
    }
}
