package io.tenon.api.history;

import com.google.protobuf.ByteString;

/**
 * What a restore does with one key, or would do.
 *
 * @param kind   of the object in the value, such as {@code Secret}; empty if no bundle knows the value
 * @param reason why, as a part of a sentence; may be empty for a key that is written. It is for people, and its words may change
 * @param detail the part of the reason on which programs may decide
 */
public record RestoreItem(ByteString key, String kind, Outcome outcome, String reason, Detail detail) {

    /** Without a detail. */
    public RestoreItem(ByteString key, String kind, Outcome outcome, String reason) {
        this(key, kind, outcome, reason, Detail.NONE);
    }

    /** Whether it is one of the many skipped objects that Kubernetes makes again. A preview only counts these. */
    public boolean isRoutine() {
        return outcome == Outcome.SKIP && kind.matches("Event|Pod|Lease|EndpointSlice");
    }

    /** Whether the restore deletes the key. For programs that know no other outcome, that is an {@code OVERWRITE}. */
    public boolean isDeletion() {
        return outcome == Outcome.OVERWRITE && detail == Detail.DELETION;
    }

    /**
     * Refines an outcome. Later versions may have more.
     *
     * <ul>
     * <li>{@code DELETION}: the write deletes the key.
     * <li>{@code RESCUE}: the write stops a deletion that has begun.
     * <li>{@code LEFT_TO_CONTROLLER}: the application sets the object back by itself.
     * <li>{@code NEEDS_LONGER_SPAN}: the advice works only with a span that reaches to the present.
     * <li>{@code NEEDS_RAW}: the reason advises {@link RestoreOptions.Handling#RAW}.
     * <li>{@code LEASED}: only {@link RestoreOptions.Leased#FORCE} writes the key.
     * <li>{@code LEASE_ENDED}: only {@link RestoreRequest.Leaseless#RESTORE_WITHOUT_LEASE} writes the key.
     * <li>{@code OTHER_VALUE}: the key exists with another value, which a restore of missing keys does not replace.
     * <li>{@code DELETED_LATER}: the key was deleted again after the deletion that is undone, or may have been.
     * </ul>
     */
    public enum Detail { NONE, DELETION, RESCUE, LEFT_TO_CONTROLLER, NEEDS_LONGER_SPAN, NEEDS_RAW, LEASED, LEASE_ENDED, OTHER_VALUE, DELETED_LATER }

    /** What happens to a key. */
    public enum Outcome {
        /** It is absent, and is written. */
        CREATE,
        /** Its present value is replaced. */
        OVERWRITE,
        /** It has this value already. */
        UNCHANGED,
        /** It is left out on purpose, which is no difference: its application makes it again, for example. */
        SKIP,
        /** It does not end as asked: writing it would do harm or not last. After {@link RestoreListener#onWatch}: it was written, and then changed again. */
        CONFLICT,
        /** It was written, and then deleted by the application. This is the second item of its key. */
        DELETED_AGAIN
    }
}
