package io.tenon.simulator.check;

import io.tenon.api.consensus.ConsensusStatus;
import java.util.HashSet;
import java.util.Set;

/**
 * A member does not become the leader while it is leaving, unless it is the only voter. It would give up its transport as the leader, and lose the
 * proposals that others forward. Source: ADR 46.
 */
public final class LeavingMembersDoNotLead implements Invariant {
    private final ObservedCluster cluster;
    private final Set<Long> leaving = new HashSet<>();

    public LeavingMembersDoNotLead(ObservedCluster cluster) {
        this.cluster = cluster;
    }

    @Override
    public void updateBegins(long member) {
        leaving.add(member);
    }

    @Override
    public void updateEnded(long member) {
        leaving.remove(member);
    }

    @Override
    public void statusChanged(long member, ConsensusStatus before, ConsensusStatus now) {
        if (now.isLeader() && !before.isLeader() && leaving.contains(member) && cluster.member(member).configuration().voters().size() > 1) {
            throw violated("member %x becomes the leader of term %d during its update".formatted(member, now.term()));
        }
    }
}
