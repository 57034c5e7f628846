package io.tenon.spi.history;

import com.google.protobuf.ByteString;
import io.tenon.api.history.RestoreItem;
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
     * @param pause before the stage, if an earlier one has written keys: the application's caches see those meanwhile
     * @param units in any order. Each is one transaction; if it is too large, its beginning is committed before the rest
     */
    public record Stage(Duration pause, List<List<Write>> units) {
    }

    /**
     * Writes a key, unless it was changed since the plan was made.
     *
     * @param item         is reported if the key is written
     * @param seenRevision the key's mod revision; 0 if it is absent
     * @param absentKey    another key that must not exist
     */
    public record Write(RestoreItem item, Supplier<ByteString> value, long seenRevision, Optional<ByteString> absentKey, Role role) {
    }

    /** How a written key is checked. */
    public enum Role {
        /** It is expected to stay, and is watched. */
        OBJECT,
        /** It is not watched. */
        TRANSIENT,
        /** The application may create it first, which is as good. It is not watched. */
        DERIVED
    }
}
