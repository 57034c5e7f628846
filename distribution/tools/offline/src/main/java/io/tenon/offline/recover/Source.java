package io.tenon.offline.recover;

import io.tenon.offline.rescue.RescuedMember.Integrity;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * One timeline, snapshot or data directory, and what it has.
 *
 * @param name  as {@code --from} takes it
 * @param state present if it is {@link Status#USABLE}
 * @param notes sentences for the operator
 */
record Source(String name, Kind kind, Status status, Optional<State> state, Reach reach, List<String> notes) {

    /** Of equal states, the later constant is preferred, because it has more of the history of keys. */
    enum Kind {
        UNKNOWN, BACKUP, SNAPSHOT, DIRECTORY
    }

    enum Status {
        USABLE,
        /** It has only states after {@code --at} or {@code --revision}, or another timeline was asked for. */
        EXCLUDED,
        /** It has no state, and another attempt would find none. */
        DAMAGED,
        /** It may have a state, which a key, a permission or the network would give. */
        UNREADABLE
    }

    /**
     * @param file               a snapshot, or a database without a hash
     * @param time               of the last change, or later
     * @param since              the first time of a timeline; otherwise the same as {@code time}
     * @param unconfirmedEntries at the end of a member's log, which another leader may have replaced
     */
    record State(Path file, Contents contents, Instant time, Instant since, Integrity integrity, long unconfirmedEntries) {
    }

    /** The furthest point that a source proves to have existed, even if it cannot be recovered; 0 stands for an unknown number. */
    record Reach(OptionalLong clusterId, long revision, long index, Optional<Instant> time) {
        static final Reach UNKNOWN = new Reach(OptionalLong.empty(), 0, 0, Optional.empty());
    }

    static Source without(String name, Kind kind, Status status, String reason) {
        return new Source(name, kind, status, Optional.empty(), Reach.UNKNOWN, List.of(reason));
    }

    Source reaching(Reach proven) {
        return new Source(name, kind, status, state, proven, notes);
    }

    /** Only for a usable source. */
    State usable() {
        return state.orElseThrow();
    }

    long revision() {
        return usable().contents().revision();
    }

    /** True if the ids are those of one cluster. A restore with the same flags, or a new start after a loss, gives the same ids again. */
    boolean hasIdsOf(Source other) {
        return reach.clusterId.isPresent() && other.reach.clusterId.isPresent() ? reach.clusterId.equals(other.reach.clusterId)
                : state.isPresent() && other.state.isPresent() && usable().contents.sharesMemberWith(other.usable().contents);
    }
}
