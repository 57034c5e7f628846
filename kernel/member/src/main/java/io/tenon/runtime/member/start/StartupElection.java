package io.tenon.runtime.member.start;

import io.tenon.api.cluster.ClusterMember;
import io.tenon.api.consensus.Consensus;
import io.tenon.runtime.member.NodeParts;
import io.tenon.spi.transport.PeerLinks;
import java.util.List;
import java.util.Optional;

/** Tells consensus after a start when an election can be won, so that a new or restarted cluster soon has a leader. Called on the apply loop. */
public final class StartupElection {
    private final NodeParts parts;
    private final PeerLinks links;
    private boolean over;

    public StartupElection(NodeParts parts, PeerLinks links) {
        this.parts = parts;
        this.links = links;
    }

    /** Called at each tick, until there is a leader or consensus was told. */
    public void look(long nowNanos) {
        Optional<Consensus> consensus = over ? Optional.empty() : parts.consensus().get();
        if (consensus.isEmpty() || !parts.machines().complete()) {
            return;
        }
        if (consensus.get().status().leader() != 0) {
            over = true;
        } else if (isMajorityConnected()) {
            over = true;
            consensus.get().votersConnected();
        }
    }

    private boolean isMajorityConnected() {
        List<Long> voters = parts.machines().membership().members().stream().filter(member -> !member.learner()).map(ClusterMember::id).toList();
        long self = parts.identity().memberId();
        long there = voters.stream().filter(id -> id == self || links.connectedForNanos(id).isPresent()).count();
        return voters.contains(self) && there > voters.size() / 2;
    }
}
