package io.tenon.spi.history;

import com.google.protobuf.ByteString;
import io.tenon.api.history.RestoreRequest.Created;
import io.tenon.spi.history.RestorePlan.Version;
import java.util.List;
import java.util.Optional;

/**
 * The objects that were written or deleted in a span of revisions, whose deletions and changes an operator wants undone (ADR 50).
 *
 * @param firstRevision the first one of the span
 * @param keys          each key once
 */
public record UndoTask(long firstRevision, List<ChangedKey> keys, Created created) {

    /** Keeps created objects. */
    public UndoTask(long firstRevision, List<ChangedKey> keys) {
        this(firstRevision, keys, Created.KEEP);
    }

    /**
     * What happened to one key in the span. A deletion that began in the span and ended after it belongs to the span.
     *
     * @param kind            as {@link KeyInterpreter#kind} gives it; that method accepts all of these versions
     * @param before          the version at the start of the span; empty if the key did not exist then
     * @param versions        newest first, and not empty. The first is the last version in the span, or the last before the deletion; it may be {@code before}.
     *                        If its deletion had begun, or may have, earlier ones follow as in {@link RestorePlan.Candidate}
     * @param createRevision  of the first of the versions. If it is beyond the revision of {@code before}, the key was deleted and created again
     * @param deletedRevision in which the first of the versions was deleted; 0 if the span has not deleted it
     */
    public record ChangedKey(ByteString key, String kind, Optional<Version> before, List<Version> versions, long createRevision, long deletedRevision) {
    }
}
