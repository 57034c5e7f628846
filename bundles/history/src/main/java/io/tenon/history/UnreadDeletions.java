package io.tenon.history;

import com.google.protobuf.ByteString;
import io.tenon.history.CompleteRevisions.Span;
import io.tenon.history.DeletedGroups.Group;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The recorded deletions whose keys a restore has not read, because they are compacted and its source lacks them. Each may have deleted a key again on
 * purpose. A record has only the first and the last key, so every key between them is in doubt.
 *
 * @param revisions those that were not read
 */
record UnreadDeletions(List<Group> lines, List<Span> revisions) {
    static final UnreadDeletions NONE = new UnreadDeletions(List.of(), List.of());

    UnreadDeletions {
        lines = lines.stream().filter(line -> revisions.stream().anyMatch(span -> line.overlaps(span.from(), span.to()))).toList();
    }

    /** The last line that may have deleted a key after a revision. */
    Optional<Group> find(ByteString key, long afterRevision) {
        return lines.stream().filter(line -> line.spans(key)
                && revisions.stream().anyMatch(span -> span.to() > afterRevision && line.overlaps(Math.max(span.from(), afterRevision + 1), span.to())))
                .max(Comparator.comparingLong(Group::lastRevision));
    }
}
