package io.tenon.spi.consensus;

import io.tenon.api.consensus.ConsensusStatus;
import io.tenon.api.consensus.Entry;
import io.tenon.api.consensus.Snapshot;
import io.tenon.api.consensus.Stall;
import java.util.List;
import java.util.Optional;

/** Where committed entries go. Called on the raft loop; returns at once. Provided by the kernel. */
public interface CommitSink {

    /**
     * Committed entries, in order and without a gap; each is durable on this member and on a quorum.
     *
     * @return false when the queue to the apply loop is full: nothing was taken, offer the same entries again after
     *         {@link io.tenon.api.consensus.Consensus#applied}
     */
    boolean committed(List<Entry> entries);

    /** A snapshot from the leader replaces the state; it is durable in the log's snapshot folder. */
    void snapshot(Snapshot snapshot);

    /** Role, leader or term changed. */
    void statusChanged(ConsensusStatus status);

    /**
     * The stall that keeps this member from a leader's work apart from the log: applying entries, renewing and expiring leases, sending snapshots.
     * Consensus asks at every tick, and keeps leadership away from a member whose stall lasts (ADR 55).
     */
    default Optional<Stall> stall() {
        return Optional.empty();
    }

    /**
     * The most bytes of committed entries that may wait for the apply loop before a follower of etcd stops taking further ones. Such a leader does not know
     * this member's heap, and the alarm NOSPACE comes after all that it has logged (ADR 100).
     */
    default long maxBacklogBytes() {
        return Long.MAX_VALUE;
    }
}
