package io.tenon.history;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.tenon.api.RefusedException;
import io.tenon.api.encryption.Keyring;
import io.tenon.api.history.RestoreItem.Outcome;
import io.tenon.api.history.RestoreRequest.Revisions;
import io.tenon.wire.mvccpb.KeyValue;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KeyTracesTest {
    private static final Revisions SPAN = new Revisions(10, 20);
    private static final ByteString KEY = ByteString.copyFromUtf8("key");

    private KeyTraces traces;

    @BeforeEach
    void create(@TempDir Path folder) {
        traces = new KeyTraces(new ValueSpool(folder, new Keyring()), 10_000);
    }

    private static KeyValue version(String value, long created, long written) {
        return KeyValue.newBuilder().setKey(KEY).setValue(ByteString.copyFromUtf8(value)).setCreateRevision(created).setModRevision(written).build();
    }

    private PlainUndo undo(Optional<KeyValue> present) {
        return PlainUndo.of(traces.trace(KEY), SPAN, present);
    }

    private static String written(PlainUndo undo) {
        return ((PlainUndo.Write) undo).version().value().get().toStringUtf8();
    }

    @Test
    void keyThatTheSpanCreatedAgainGetsItsOldValue() {
        traces.add(version("old", 2, 3), 12).deleteAt(12);
        traces.add(version("new", 14, 14), 21);
        assertEquals("old", written(undo(Optional.of(version("new", 14, 14)))));
    }

    @Test
    void keyThatWasCreatedAgainAfterTheSpanIsAConflict() {
        traces.add(version("old", 2, 3), 12).deleteAt(12);
        traces.add(version("new", 25, 25), 30);
        assertEquals(Outcome.CONFLICT, ((PlainUndo.Keep) undo(Optional.of(version("new", 25, 25)))).outcome());
    }

    @Test
    void keyThatTheSpanCreatedAndDeletedStaysAway() {
        traces.add(version("first", 10, 10), 11);
        traces.add(version("last", 10, 11), 20).deleteAt(20);
        assertEquals(new PlainUndo.CreatedAndDeleted(), undo(Optional.empty()));
    }

    @Test
    void changeThatTheSpanRevertedIsNotUndone() {
        traces.add(version("old", 2, 3), 12);
        traces.add(version("old", 2, 14), 21);
        assertEquals(new PlainUndo.Nothing(), undo(Optional.of(version("later", 2, 25))));
    }

    @Test
    void keyThatWentWithALeaseFromTheSpanIsAConflict() {
        traces.add(version("old", 2, 3), 12);
        traces.add(version("old", 2, 12).toBuilder().setLease(7).build(), 21);
        assertEquals(Outcome.CONFLICT, ((PlainUndo.Keep) undo(Optional.empty())).outcome());
    }

    @Test
    void keysBeyondTheHeapLimitAreRefused() {
        RefusedException refused = assertThrows(RefusedException.class,
                () -> IntStream.range(0, 10).forEach(number -> traces.trace(ByteString.copyFromUtf8("key" + number))));
        assertTrue(refused.refusal().text().contains("--prefix"));
    }
}
