package io.tenon.raft.prevote;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.tenon.api.config.DeclaredFlags;
import io.tenon.spi.election.ElectionRule;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class PreVoteTest {

    @Test
    void pollsAndAnswersAStaleLeader() {
        assertEquals(Set.of(ElectionRule.POLL_BEFORE_CAMPAIGN, ElectionRule.ANSWER_STALE_LEADER), new PreVote().rules());
    }

    @Test
    void etcdsFlagIsTheSwitchOfTheBundle() {
        assertEquals(Optional.of("raft-prevote"), DeclaredFlags.switchedBy("pre-vote"));
    }
}
