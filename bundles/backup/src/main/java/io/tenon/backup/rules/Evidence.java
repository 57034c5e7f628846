package io.tenon.backup.rules;

import io.tenon.api.backup.ChangeFeed.Backlog;
import io.tenon.api.backup.ChangeFeed.Position;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * What a member knows of the state at the end of a file. Neither the id of a cluster nor a row identifies a history: a recreated or restored cluster may have
 * the same id, and may run the same writes.
 *
 * @param own          the member's position at that index, if its feed still has it
 * @param backlog      read after {@code own}
 * @param fileChecksum of the log's entry at that index, like {@code ownChecksum}
 */
public record Evidence(Position end, Optional<Position> own, Backlog backlog, OptionalInt fileChecksum, OptionalInt ownChecksum) {

    /** Whether a file is of the member's history. */
    public enum Match {
        /** The member has applied the same entry of the log, and so the same entries before it. */
        PROVEN,
        /** Nothing differs, but the entries cannot be compared. */
        POSSIBLE,
        /** The member has not applied that index yet. */
        LATER,
        DIFFERENT
    }

    public Match match() {
        if (end.index() > backlog.applied().index()) {
            return Match.LATER;
        }
        if (end.term() > backlog.applied().term() || end.revision() > backlog.applied().revision()) {
            return Match.DIFFERENT;
        }
        if (own.isPresent() && !own.get().mayEqual(end)) {
            return Match.DIFFERENT;
        }
        if (end.index() < backlog.start().index() && end.revision() > backlog.start().revision()) {
            return Match.DIFFERENT;
        }
        if (fileChecksum.isEmpty() || ownChecksum.isEmpty()) {
            return Match.POSSIBLE;
        }
        return fileChecksum.equals(ownChecksum) ? Match.PROVEN : Match.DIFFERENT;
    }

    /**
     * Compares the first row of the revision with the member's store, for a match that is only possible.
     *
     * @param storedAnchor 0 if the store lacks that row
     */
    public Match matchInStore(int storedAnchor, long compactRevision) {
        if (end.anchor() == 0 || storedAnchor == end.anchor()) {
            return Match.POSSIBLE;
        }
        return storedAnchor == 0 && compactRevision >= end.revision() ? Match.POSSIBLE : Match.DIFFERENT;
    }
}
