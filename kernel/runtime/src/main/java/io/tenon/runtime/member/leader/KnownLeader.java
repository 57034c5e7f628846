package io.tenon.runtime.member.leader;

import io.tenon.api.config.NodeConfig.Timing;
import io.tenon.api.consensus.Consensus;
import io.tenon.api.consensus.ConsensusStatus;
import io.tenon.api.consensus.Message;
import io.tenon.api.consensus.MessageType;
import io.tenon.runtime.member.NodeParts;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The leader that this member knows, while its consensus is replaced. The next consensus learns of it at once, and a member that led before takes leadership
 * back. Used by the lifecycle thread, except for {@link #look}.
 */
public final class KnownLeader {
    private static final Logger LOG = LoggerFactory.getLogger(KnownLeader.class);

    private final NodeParts parts;
    private final LeadershipHandover leadership;
    private final long electionNanos;
    private Optional<ConsensusStatus> last = Optional.empty();
    private long lastNanos;
    private boolean led;
    /** Set by the lifecycle thread, and removed by either. */
    private volatile Optional<Deputy> deputy = Optional.empty();

    /** The member that leads in the place of this one, and when this one asks for leadership. */
    private record Deputy(long id, long untilNanos) {
    }

    public KnownLeader(NodeParts parts, LeadershipHandover leadership, Timing timing) {
        this.parts = parts;
        this.leadership = leadership;
        electionNanos = timing.election().toNanos();
        parts.applyLoop().onTick(this::look);
    }

    /** Consensus is about to stop: another member becomes the leader if this one leads. */
    public void leave() {
        // An update may follow before leadership is back.
        led = deputy.isPresent() || leads();
        deputy = Optional.empty();
        leadership.leave();
        last = parts.consensus().get().map(Consensus::status);
        lastNanos = parts.host().nowNanos();
    }

    private boolean leads() {
        return parts.consensus().get().filter(now -> now.status().isLeader()).isPresent();
    }

    /**
     * Consensus has started again. It would wait for the next heartbeat to know the leader, and proposals with it. So it gets the last one again, which Raft
     * tolerates of every message; the leader then sends the entries that were missed. After an election timeout there may be another leader.
     */
    public void resume(Consensus consensus) {
        long nowNanos = parts.host().nowNanos();
        Optional<ConsensusStatus> follower = last.filter(status -> status.leader() != 0 && !status.isLeader());
        if (follower.isEmpty() || nowNanos - lastNanos >= electionNanos) {
            return;
        }
        long leader = follower.get().leader();
        consensus.receive(Message.of(MessageType.HEARTBEAT, follower.get().id(), leader, follower.get().term()));
        if (led) {
            deputy = Optional.of(new Deputy(leader, nowNanos + electionNanos));
        }
    }

    /**
     * Asks the deputy for leadership an election timeout after the start: by then this member has the entries that it missed, and its new version has passed
     * its check. Called on the apply loop, at ticks.
     */
    private void look(long nowNanos) {
        Optional<Deputy> due = deputy.filter(one -> nowNanos - one.untilNanos >= 0);
        Optional<Consensus> consensus = parts.consensus().get();
        if (due.isEmpty() || consensus.isEmpty()) {
            return;
        }
        deputy = Optional.empty();
        ConsensusStatus now = consensus.get().status();
        if (now.leader() == due.get().id) {
            LOG.info("takes leadership back from={}", Long.toHexString(now.leader()));
            consensus.get().transferLeadership(now.id());
        }
    }
}
