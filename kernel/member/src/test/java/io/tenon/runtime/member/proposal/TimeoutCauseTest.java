package io.tenon.runtime.member.proposal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.tenon.api.Refusal;
import io.tenon.api.Refusals;
import io.tenon.api.cluster.ClusterMember;
import io.tenon.api.consensus.ConsensusStatus;
import io.tenon.api.consensus.ConsensusStatus.Role;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The clock of these tests counts election timeouts. */
class TimeoutCauseTest {
    private static final long SELF = 1;
    private static final int NOW = 100;

    private final Map<Long, Long> connectedFor = new HashMap<>();
    private long leader = SELF;
    private final TimeoutCause cause = new TimeoutCause(1, () -> Optional.of(status()),
            () -> Stream.of(1L, 2L, 3L).map(id -> new ClusterMember(id, List.of(), false, "", List.of())).toList(),
            member -> connectedFor.containsKey(member) ? OptionalLong.of(connectedFor.get(member)) : OptionalLong.empty());

    private ConsensusStatus status() {
        return new ConsensusStatus(SELF, leader == SELF ? Role.LEADER : Role.FOLLOWER, leader, 1, 1, 1, false, Set.of(), 0);
    }

    private Refusal proposedAt(long time) {
        return cause.of(time, NOW);
    }

    @Test
    void newLeaderReportsFailureOfPreviousLeader() {
        connectedFor.put(2L, 1_000L);
        cause.elected(95);
        assertEquals(Refusals.REQUEST_TIMED_OUT, proposedAt(93));
        assertEquals(Refusals.REQUEST_TIMED_OUT_POSSIBLY_DUE_TO_PREVIOUS_LEADER_FAILURE, proposedAt(94));
        assertEquals(Refusals.REQUEST_TIMED_OUT, proposedAt(95));
    }

    @Test
    void leaderWithoutMajorityReportsLostConnection() {
        connectedFor.put(2L, 5L);
        assertEquals(Refusals.REQUEST_TIMED_OUT, proposedAt(96));
        assertEquals(Refusals.REQUEST_TIMED_OUT_POSSIBLY_DUE_TO_CONNECTION_LOST, proposedAt(94));
    }

    @Test
    void followerWithoutLeaderReportsLostConnection() {
        leader = 2;
        connectedFor.put(3L, 1_000L);
        assertEquals(Refusals.REQUEST_TIMED_OUT_POSSIBLY_DUE_TO_CONNECTION_LOST, proposedAt(96));
        connectedFor.put(2L, 5L);
        assertEquals(Refusals.REQUEST_TIMED_OUT, proposedAt(96));
    }

    @Test
    void timeoutWithoutKnownLeaderHasNoCause() {
        leader = 0;
        assertEquals(Refusals.REQUEST_TIMED_OUT, proposedAt(96));
    }
}
