package io.tenon.runtime.member.proposal;

import io.tenon.api.Refusal;
import io.tenon.api.Refusals;
import io.tenon.api.cluster.ClusterMember;
import io.tenon.api.consensus.ConsensusStatus;
import io.tenon.spi.transport.PeerLinks;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Supplier;

/**
 * Tells the client why its proposal timed out, under the conditions of etcd. Only a new leader names the failure of the leader before it: on the other
 * members etcd 3.5.16 answers such requests without a cause. Owned by the apply loop.
 */
public final class TimeoutCause {
    private final long lossNanos;
    private final Supplier<Optional<ConsensusStatus>> consensus;
    private final Supplier<List<ClusterMember>> members;
    private final PeerLinks links;
    /** When this member last became the leader. */
    private OptionalLong electedNanos = OptionalLong.empty();

    /** @param electionNanos the election timeout; a leader may have been lost for twice as long before the next one was elected */
    public TimeoutCause(long electionNanos, Supplier<Optional<ConsensusStatus>> consensus, Supplier<List<ClusterMember>> members, PeerLinks links) {
        lossNanos = 2 * electionNanos;
        this.consensus = consensus;
        this.members = members;
        this.links = links;
    }

    /** This member leads now. */
    public void elected(long nowNanos) {
        electedNanos = OptionalLong.of(nowNanos);
    }

    Refusal of(long proposedNanos, long nowNanos) {
        if (electedNanos.isPresent()) {
            long beforeElectionNanos = electedNanos.getAsLong() - proposedNanos;
            if (beforeElectionNanos > 0 && beforeElectionNanos < lossNanos) {
                return Refusals.REQUEST_TIMED_OUT_POSSIBLY_DUE_TO_PREVIOUS_LEADER_FAILURE;
            }
        }
        return consensus.get().filter(status -> status.leader() != 0 && !wasConnected(status, nowNanos - proposedNanos)).isPresent()
                ? Refusals.REQUEST_TIMED_OUT_POSSIBLY_DUE_TO_CONNECTION_LOST : Refusals.REQUEST_TIMED_OUT;
    }

    /** A follower needs its leader, a leader a majority of all members. */
    private boolean wasConnected(ConsensusStatus status, long forNanos) {
        if (!status.isLeader()) {
            return isConnected(status.leader(), forNanos);
        }
        List<ClusterMember> all = members.get();
        return all.stream().filter(member -> member.id() == status.id() || isConnected(member.id(), forNanos)).count() > all.size() / 2;
    }

    private boolean isConnected(long member, long forNanos) {
        OptionalLong connected = links.connectedForNanos(member);
        return connected.isPresent() && connected.getAsLong() > forNanos;
    }
}
