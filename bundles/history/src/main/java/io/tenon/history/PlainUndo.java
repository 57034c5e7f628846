package io.tenon.history;

import io.tenon.api.history.RestoreItem.Detail;
import io.tenon.api.history.RestoreItem.Outcome;
import io.tenon.api.history.RestoreRequest.Revisions;
import io.tenon.history.KeyTrace.Kept;
import io.tenon.wire.mvccpb.KeyValue;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** What a restore does with a key that no interpreter plans. Has no effects. */
sealed interface PlainUndo {

    /** Decides by the key's present version. {@link KeyRestorer} asks again whenever a client has changed that. */
    @FunctionalInterface
    interface Rule {
        PlainUndo decide(Optional<KeyValue> present);
    }

    /** The key gets an earlier version. */
    record Write(Kept version) implements PlainUndo {
    }

    /** The key is deleted. */
    record Delete() implements PlainUndo {
    }

    /** The key stays as it is, and is reported. */
    record Keep(Outcome outcome, String reason, Detail detail) implements PlainUndo {

        Keep(Outcome outcome, String reason) {
            this(outcome, reason, Detail.NONE);
        }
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
            return before.isPresent() ? ofDeleted(before.get(), present, trace::isDeletedLater) : new CreatedAndDeleted();
        }
        if (before.isEmpty()) {
            return present.isPresent() ? new Created() : new Nothing();
        }
        if (before.get().hasContentOf(after.read())) {
            return new Nothing();
        }
        if (present.isEmpty()) {
            return new Keep(Outcome.CONFLICT, before.get().header().getLease() != 0 ? "it had a lease, and is gone" : "it was deleted after the span");
        }
        if (before.get().hasContentOf(present.get())) {
            return new Keep(Outcome.UNCHANGED, "it exists with this value");
        }
        if (present.get().getValue().equals(before.get().value().get())) {
            return new Keep(Outcome.CONFLICT, "it has this value, but another lease");
        }
        return after.hasContentOf(present.get()) ? new Write(before.get()) : new Keep(Outcome.CONFLICT, "it was changed again after the span");
    }

    /**
     * For {@code --delete-created}.
     *
     * @param created the version with which the span has left the key
     */
    static PlainUndo ofCreated(Kept created, KeyValue present) {
        return created.createRevision() == present.getCreateRevision() && created.hasContentOf(present) ? new Delete()
                : new Keep(Outcome.CONFLICT, "it was created in the span, and stays: it was changed after the span");
    }

    /** For a key that comes back only if it is missing: it was deleted in a span or by a line, or it is copied. */
    static PlainUndo ofDeleted(Kept wanted, Optional<KeyValue> present, BooleanSupplier isDeletedLater) {
        if (present.isPresent()) {
            return present.get().getValue().equals(wanted.value().get()) ? new Keep(Outcome.UNCHANGED, "it exists with this value")
                    : new Keep(Outcome.CONFLICT, "it exists with another value", Detail.OTHER_VALUE);
        }
        return isDeletedLater.getAsBoolean() ? new Keep(Outcome.CONFLICT, "it was written and deleted again since", Detail.DELETED_LATER) : new Write(wanted);
    }
}
