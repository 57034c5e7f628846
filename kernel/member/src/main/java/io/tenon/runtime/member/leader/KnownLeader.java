package io.tenon.runtime.member.leader;

import io.tenon.api.config.NodeConfig.Timing;
import io.tenon.api.consensus.Consensus;
import io.tenon.api.consensus.ConsensusStatus;
import io.tenon.api.consensus.Message;
import io.tenon.api.consensus.MessageType;
import io.tenon.runtime.member.NodeParts;
import java.util.Optional;

/** The leader that this member knows, while its consensus is replaced: the next consensus learns of it at once. Used by the lifecycle thread. */
public final class KnownLeader {
    private final NodeParts parts;
    private final LeadershipHandover leadership;
    private final long electionNanos;
    private Optional<ConsensusStatus> last = Optional.empty();
    private long lastNanos;

    public KnownLeader(NodeParts parts, LeadershipHandover leadership, Timing timing) {
        this.parts = parts;
        this.leadership = leadership;
        electionNanos = timing.election().toNanos();
    }

    /** Consensus is about to stop: another member becomes the leader if this one leads. */
    public void leave() {
        leadership.leave(LeadershipHandover.Reason.CONSENSUS);
        last = parts.consensus().get().map(Consensus::status);
        lastNanos = parts.host().nowNanos();
    }

    /**
     * Consensus has started again. It would wait for the next heartbeat to know the leader, and proposals with it. So it gets the last one again, which Raft
     * tolerates of every message; the leader then sends the entries that were missed. After an election timeout there may be another leader.
     */
    public void resume(Consensus consensus) {
        leadership.stay(LeadershipHandover.Reason.CONSENSUS);
        last.filter(status -> status.leader() != 0 && !status.isLeader() && parts.host().nowNanos() - lastNanos < electionNanos)
                .ifPresent(follower -> consensus.receive(Message.of(MessageType.HEARTBEAT, follower.id(), follower.leader(), follower.term())));
    }
}
