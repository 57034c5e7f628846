package io.tenon.spi.history;

import com.google.protobuf.ByteString;
import io.tenon.api.history.RestoreItem;
import io.tenon.wire.mvccpb.KeyValue;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * How objects come back. Each candidate of the task is in one of the first three lists. Values are read from the disk whenever their suppliers are called, so a
 * plan needs memory for keys alone. Suppliers work until the restore ends.
 *
 * @param stages  each is committed before the next begins
 * @param kept    objects that exist, and stay as they are
 * @param omitted objects that stay absent
 * @param notes   sentences for the operator
 */
public record RestorePlan(List<Stage> stages, List<RestoreItem> kept, List<RestoreItem> omitted, List<String> notes) {

    /**
     * The objects that an operator wants back.
     *
     * @param namespace     present if only this one is restored
     * @param firstRevision of the deletions that are undone; 0 for other purposes
     */
    public record Task(Purpose purpose, Optional<String> namespace, long firstRevision, List<Candidate> candidates) {
    }

    /** Why objects are restored. */
    public enum Purpose {
        /** The application has deleted them key by key. Candidates also have versions before their last one. */
        UNDO_DELETION,
        /** They were deleted without the application, or come from a backup. Objects that exist stay. */
        RECREATE,
        /** They are to be as they were at some time, also if they exist. */
        ROLL_BACK
    }

    /** @param versions newest first: the last one, and some earlier ones in which the deletion had not begun, or may not have */
    public record Candidate(ByteString key, String kind, List<Version> versions) {
    }

    /** The value that a key had in the revisions {@code [revision, replacedRevision)}. The end is {@link Long#MAX_VALUE} for the last version. */
    public record Version(long revision, long replacedRevision, Supplier<ByteString> value) {
    }

    /**
     * Each key gets a revision of its own, except for {@link KeyInterpreter#sharesRevision}. The transactions are sent in the order of the lists, without
     * waiting for their answers.
     *
     * @param pause before the stage, if an earlier one has written keys: the application's caches see those meanwhile
     * @param units the writes of a unit follow each other at once. The others depend on the first one, and are made only while its key exists
     * @param isCleanup it removes what is unused only if the whole accident is undone. After a conflict, or in an undo of a part, its keys are conflicts
     */
    public record Stage(Duration pause, List<List<Write>> units, boolean isCleanup) {

        /** A stage that is written whatever happens to the others. */
        public Stage(Duration pause, List<List<Write>> units) {
            this(pause, units, false);
        }
    }

    /**
     * Writes a key. If that was changed since the plan was made, the replanner decides; without one the key is a conflict.
     *
     * @param item         is reported if the key is written
     * @param seenRevision the key's mod revision; 0 if it is absent
     * @param absentKey    another key that no client must have created. If an earlier write of the unit has that key, this one needs its success
     */
    public record Write(RestoreItem item, Supplier<ByteString> value, long seenRevision, Optional<ByteString> absentKey, Role role,
                        Optional<Replanner> replanner) {

        /** Without a replanner. */
        public Write(RestoreItem item, Supplier<ByteString> value, long seenRevision, Optional<ByteString> absentKey, Role role) {
            this(item, value, seenRevision, absentKey, role, Optional.empty());
        }

        /**
         * Deletes a key. The write has the role {@link Role#REMOVED}, and no value.
         *
         * @param item is an {@code OVERWRITE}; the write has it with the detail {@code DELETION}
         */
        public static Write deletion(RestoreItem item, long seenRevision) {
            return new Write(new RestoreItem(item.key(), item.kind(), item.outcome(), item.reason(), RestoreItem.Detail.DELETION), () -> {
                throw new IllegalStateException("a deletion has no value");
            }, seenRevision, Optional.empty(), Role.REMOVED);
        }

        /** The same write with a replanner. */
        public Write replannedBy(Replanner other) {
            return new Write(item, value, seenRevision, absentKey, role, Optional.of(other));
        }
    }

    /** Decides again about a key that a client has changed or created since the plan was made. Called on the thread of the restore, a few times at most. */
    @FunctionalInterface
    public interface Replanner {

        /** @param present the key as it is now */
        Replanned replan(KeyValue present);
    }

    /**
     * A new decision about a key.
     *
     * @param item  is reported
     * @param value replaces the present one; empty if the key stays as it is
     */
    public record Replanned(RestoreItem item, Optional<ByteString> value) {
    }

    /** How a written key is checked. */
    public enum Role {
        /** It is expected to stay, and is watched. */
        OBJECT,
        /** It is not watched. */
        TRANSIENT,
        /** The application may create it first or again, which is as good. It is watched. */
        DERIVED,
        /** It is deleted, and not watched. See {@link Write#deletion}. */
        REMOVED
    }
}
