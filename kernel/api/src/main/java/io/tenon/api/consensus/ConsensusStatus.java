package io.tenon.api.consensus;

import io.tenon.spi.election.ElectionRule;
import java.util.Set;

/**
 * State of consensus at one instant.
 *
 * @param leader   0 when none is known
 * @param rules    election rules in force
 * @param lastTerm the term of the entry at {@code lastIndex}; 0 if the log is empty, or if the provider does not tell it
 */
public record ConsensusStatus(long id, Role role, long leader, long term, long commit, long lastIndex, boolean learner,
                              Set<ElectionRule> rules, long lastTerm) {

    /** The state of a provider that does not tell the term of its last entry. */
    public ConsensusStatus(long id, Role role, long leader, long term, long commit, long lastIndex, boolean learner, Set<ElectionRule> rules) {
        this(id, role, leader, term, commit, lastIndex, learner, rules, 0);
    }

    /** The current role of this member. */
    public enum Role { FOLLOWER, PRE_CANDIDATE, CANDIDATE, LEADER }

    public boolean isLeader() {
        return role == Role.LEADER;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof ConsensusStatus status && id == status.id && role == status.role && leader == status.leader && term == status.term
                && commit == status.commit && lastIndex == status.lastIndex && learner == status.learner && rules.equals(status.rules)
                && lastTerm == status.lastTerm;
    }

    @Override
    public int hashCode() {
        return Long.hashCode(31 * (31 * id + term) + lastIndex);
    }
}
