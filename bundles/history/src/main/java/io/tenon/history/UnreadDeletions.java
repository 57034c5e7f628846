package io.tenon.history;

import com.google.protobuf.ByteString;
import io.tenon.history.CompleteRevisions.Span;
import io.tenon.history.DeletedGroups.Group;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The deletions whose keys a restore has not read, because they are compacted and its source lacks them. Each may have deleted a key again on purpose. */
record UnreadDeletions(List<Doubt> doubts) {
    static final UnreadDeletions NONE = new UnreadDeletions(List.of());

    /**
     * @param name         for the operator
     * @param lastRevision the last one of these deletions that was not read
     */
    record Doubt(String name, long lastRevision, Predicate<ByteString> mayHave) {
    }

    /**
     * A line has only its first and its last key, so every key between them is in doubt. Revisions that the member has never seen, or whose lines it
     * has dropped, may have any key.
     *
     * @param unread ascending
     */
    static UnreadDeletions in(List<Span> unread, DeletionRecorder recorder, Predicate<Group> isUndone) {
        Stream<Doubt> lines = recorder.groups().stream().filter(isUndone.negate()).flatMap(line -> last(unread, line.firstRevision(), line.lastRevision())
                .map(last -> new Doubt("line " + line.number(), last, line::spans)).stream());
        Stream<Doubt> unseen = recorder.unseen().stream().flatMap(span -> last(unread, span.from(), span.to())
                .map(last -> new Doubt("the revisions " + span.from() + "-" + span.to() + ", which this member has not seen,", last, _ -> true)).stream());
        Stream<Doubt> dropped = last(unread, 1, recorder.droppedRevision())
                .map(last -> new Doubt("a line up to revision " + last + ", which this member has dropped,", last, _ -> true)).stream();
        return new UnreadDeletions(Stream.of(lines, unseen, dropped).flatMap(doubts -> doubts)
                .sorted(Comparator.comparingLong(Doubt::lastRevision).reversed()).toList());
    }

    /** The last unread revision from one to another. */
    private static Optional<Long> last(List<Span> unread, long from, long to) {
        return unread.reversed().stream().filter(span -> span.from() <= to && span.to() >= from).findFirst().map(span -> Math.min(span.to(), to));
    }

    /** The last deletions that may have removed a key after a revision. */
    Optional<Doubt> find(ByteString key, long afterRevision) {
        return doubts.stream().filter(doubt -> doubt.lastRevision > afterRevision && doubt.mayHave.test(key)).findFirst();
    }
}
