package io.tenon.history;

import io.tenon.api.history.RestoreItem.Outcome;
import io.tenon.api.history.UndoRequest.Revisions;
import io.tenon.history.KeyTrace.Kept;
import io.tenon.wire.mvccpb.KeyValue;
import java.util.Optional;

/** What the undo of a span does with a key that is no object. Has no effects. */
sealed interface PlainUndo {

    /** The key gets an earlier version, unless it is no longer as it was read. */
    record Write(Kept version, long seenRevision) implements PlainUndo {
    }

    /** The key is deleted, unless it is no longer as it was read. */
    record Delete(long seenRevision) implements PlainUndo {
    }

    /** The key stays as it is, and is reported. */
    record Keep(Outcome outcome, String reason) implements PlainUndo {
    }

    /** The span has created the key, which stays. */
    record Created() implements PlainUndo {
    }

    /** The span has created and deleted the key. It did not exist at the start, so it does not come back. */
    record CreatedAndDeleted() implements PlainUndo {
    }

    /** The span has left nothing to undo. */
    record Nothing() implements PlainUndo {
    }

    /** @param trace has a newest version, and is certain */
    static PlainUndo of(KeyTrace trace, Revisions span, Optional<KeyValue> present) {
        Kept after = trace.newest(span).orElseThrow();
        Optional<Kept> before = trace.at(span.first() - 1);
        if (trace.finalDeletion(span) > 0) {
            return before.isPresent() ? ofDeleted(before.get(), present, trace) : new CreatedAndDeleted();
        }
        if (before.isEmpty()) {
            return present.isPresent() ? new Created() : new Nothing();
        }
        if (before.get().hasContentOf(after.read())) {
            return new Nothing();
        }
        if (present.isEmpty()) {
            return before.get().header().getLease() != 0 ? new Keep(Outcome.SKIP, "it had a lease, and is gone")
                    : new Keep(Outcome.CONFLICT, "it was deleted after the span");
        }
        if (before.get().hasContentOf(present.get())) {
            return new Keep(Outcome.UNCHANGED, "it exists with this value");
        }
        if (present.get().getValue().equals(before.get().value().get())) {
            return new Keep(Outcome.CONFLICT, "it has this value, but another lease");
        }
        return after.hasContentOf(present.get()) ? new Write(before.get(), present.get().getModRevision())
                : new Keep(Outcome.CONFLICT, "it was changed again after the span");
    }

    /**
     * For {@code --delete-created}.
     *
     * @param created the version with which the span has left the key
     */
    static PlainUndo ofCreated(Kept created, KeyValue present) {
        return created.createRevision() == present.getCreateRevision() && created.hasContentOf(present) ? new Delete(present.getModRevision())
                : new Keep(Outcome.CONFLICT, "it was created in the span, and stays: it was changed after the span");
    }

    /** For a key that was deleted, in a span or by a line. */
    static PlainUndo ofDeleted(Kept wanted, Optional<KeyValue> present, KeyTrace trace) {
        if (present.isPresent()) {
            return present.get().getValue().equals(wanted.value().get()) ? new Keep(Outcome.UNCHANGED, "it exists with this value")
                    : new Keep(Outcome.CONFLICT, "it was created again with another value");
        }
        return trace.isDeletedLater() ? new Keep(Outcome.CONFLICT, "it was written and deleted again since") : new Write(wanted, 0);
    }
}
