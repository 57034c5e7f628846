package io.tenon.raft.prevote;

import io.tenon.spi.election.ElectionOption;
import io.tenon.spi.election.ElectionRule;
import java.util.Set;
import org.osgi.service.component.annotations.Component;

/**
 * etcd's PreVote. A member that was disconnected asks whether it could win before it raises the term, so it does not depose the leader (thesis 9.6).
 * {@code --pre-vote} is the switch of this bundle.
 */
@Component(service = ElectionOption.class, immediate = true)
public final class PreVote implements ElectionOption {
    @Override
    public String name() {
        return "prevote";
    }

    /** A pre-vote does not raise the term, so a stale leader learns of a newer term only by a response. */
    @Override
    public Set<ElectionRule> rules() {
        return Set.of(ElectionRule.POLL_BEFORE_CAMPAIGN, ElectionRule.ANSWER_STALE_LEADER);
    }

    @Override
    public String documentation() {
        return "Sends pre-votes before a campaign, so that a member that was disconnected does not depose the leader when it returns; "
                + "costs one more round of messages per election.";
    }
}
