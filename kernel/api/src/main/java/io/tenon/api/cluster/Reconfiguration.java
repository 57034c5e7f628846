package io.tenon.api.cluster;

import io.tenon.api.Reply;
import io.tenon.api.consensus.ConfChange;
import io.tenon.api.consensus.PeerProgress;
import io.tenon.api.proposal.Precondition;
import java.util.List;
import java.util.SortedMap;

/** Membership changes: logs them, and asks the leader for the members' progress. Provided by the kernel as a slot. Thread-safe; nothing blocks. */
public interface Reconfiguration {

    /**
     * Logs a change of one member and answers with the new list of members once the change is applied here. Refused by the membership rules
     * when it is applied, or like other requests when that takes too long. Makes one attempt: a change that is lost in a change of leader, or finds none, is
     * refused with {@link io.tenon.api.Refusals#LEADER_CHANGED} when there is a leader again. It has had no effect then, and the caller decides anew.
     *
     * @param context the member as JSON; empty for a removal
     * @param reply   called on the apply loop
     */
    void change(ConfChange.Step step, String context, Reply<List<ClusterMember>> reply);

    /** As {@link #change(ConfChange.Step, String, Reply)}, but a lost change is proposed again while the precondition holds and the reply is wanted. */
    default void change(ConfChange.Step step, String context, Precondition precondition, Reply<List<ClusterMember>> reply) {
        change(step, context, reply);
    }

    /**
     * How far the logs of all members are known to reach. Refuses unless this member leads.
     *
     * @param reply called on the raft loop; not at all once the node stops
     */
    void progress(Reply<LeaderProgress> reply);

    /** Begins to move leadership to this voter. A follower asks its leader. No answer comes; the status of consensus shows the result. */
    default void transferLeadership(long target) {
        throw new UnsupportedOperationException("this kernel cannot transfer leadership for a bundle");
    }

    /**
     * A leader's view.
     *
     * @param commit  index of the last committed entry
     * @param members every member's progress by its id, the leader's own too
     */
    record LeaderProgress(long commit, SortedMap<Long, PeerProgress> members) {
    }
}
