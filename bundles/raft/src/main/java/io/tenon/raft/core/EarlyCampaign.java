package io.tenon.raft.core;

import io.tenon.api.consensus.Message;
import io.tenon.spi.election.ElectionRule;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The early campaign of a follower whose leader's process has ended. Before the election timer fires, it sends PreVote requests (thesis
 * section 9.6) to all other voters, and becomes a candidate when every one of them has granted its own. Until then this changes the state
 * of no member, and the election timers run on: so no election takes longer than without early campaigns (ADR 37).
 */
final class EarlyCampaign {
    /** Between the requests of two members: enough for the first one's election. */
    private static final int TURN_TICKS = 2;

    private final Member member;
    private final long leader;
    /** The voters that have not granted PreVote yet; empty while no request is open. */
    private final Set<Long> awaited = new HashSet<>();
    /** Sends requests when the election timer has counted so many ticks. */
    private long nextTick;

    EarlyCampaign(Member member, long leader) {
        this.member = member;
        this.leader = leader;
        // The other voters may have heard the leader a tick later, and ignore requests until an election timeout after that.
        nextTick = Math.max(member.electionElapsedTicks(), member.options().electionTicks()) + 1 + TURN_TICKS * rank();
    }

    private List<Long> otherVoters() {
        return member.configuration().voters().ids().stream().filter(voter -> voter != leader && voter != member.id()).toList();
    }

    /** How many voters have their turn before this one. */
    private long rank() {
        return otherVoters().stream().filter(voter -> Long.compareUnsigned(voter, member.id()) < 0).count();
    }

    void tick() {
        if (member.electionElapsedTicks() < nextTick || member.yieldsToOthers()) {
            return;
        }
        List<Long> others = otherVoters();
        nextTick = member.electionElapsedTicks() + TURN_TICKS * (others.size() + 1L);
        awaited.clear();
        if (member.has(ElectionRule.POLL_BEFORE_CAMPAIGN) && member.mayCampaign() && isQuorumWithoutLeader()) {
            awaited.addAll(others);
            others.forEach(voter -> member.requestVote(voter, member.term() + 1, CampaignType.PRE_VOTE));
        }
    }

    private boolean isQuorumWithoutLeader() {
        return member.configuration().voters().isQuorum(voter -> voter != leader);
    }

    /** A majority is not enough: a voter that did not answer may campaign at this moment, and the votes could be split. */
    void answered(Message preVoteResponse) {
        if (preVoteResponse.reject()) {
            awaited.clear();
        } else if (awaited.remove(preVoteResponse.from()) && awaited.isEmpty() && member.mayCampaign()) {
            member.becomeCandidate(CampaignType.ELECTION);
        }
    }

    /** Another member campaigns. If both sent their requests at once, the one with the lower id repeats them first. */
    void withdraw() {
        long elapsed = member.electionElapsedTicks();
        nextTick = awaited.isEmpty() ? Math.max(nextTick, elapsed + TURN_TICKS) : elapsed + TURN_TICKS * (1 + rank());
        awaited.clear();
    }
}
