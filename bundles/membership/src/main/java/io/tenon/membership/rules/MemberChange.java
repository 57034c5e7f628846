package io.tenon.membership.rules;

import io.tenon.api.Reply;
import io.tenon.api.cluster.ClusterMember;
import io.tenon.api.cluster.MemberJson;
import io.tenon.api.cluster.Reconfiguration;
import io.tenon.api.consensus.ConfChange;
import java.util.List;

/**
 * One decision of the coordinator.
 *
 * @param member as it is after the change; for {@link Kind#REMOVE} as it was, and for {@link Kind#HAND_OVER} the next leader
 * @param reason for the log
 */
public record MemberChange(Kind kind, ClusterMember member, String reason) {

    /** All but the last one are logged as a change of the configuration. */
    public enum Kind { ADD, PROMOTE, UPDATE, REMOVE, HAND_OVER }

    /** Logs the change. The reply comes when it is applied here. */
    public void propose(Reconfiguration log, Reply<List<ClusterMember>> reply) {
        switch (kind) {
            case ADD -> log.change(step(ConfChange.Kind.ADD_LEARNER), MemberJson.write(member), reply);
            case PROMOTE -> log.change(step(ConfChange.Kind.ADD_VOTER), MemberJson.writePromotion(member.id()), reply);
            case UPDATE -> log.change(step(ConfChange.Kind.UPDATE), MemberJson.write(member.withAttributes("", List.of())), reply);
            case REMOVE -> log.change(step(ConfChange.Kind.REMOVE), "", reply);
            case HAND_OVER -> throw new IllegalStateException("a transfer of leadership is not logged");
        }
    }

    private ConfChange.Step step(ConfChange.Kind step) {
        return new ConfChange.Step(step, member.id());
    }
}
