package io.tenon.corruption;

import io.tenon.api.Reply;
import io.tenon.api.cluster.MemberIds;
import io.tenon.api.config.Compat;
import io.tenon.api.proposal.Proposals;
import io.tenon.wire.etcdserverpb.AlarmRequest;
import io.tenon.wire.etcdserverpb.AlarmType;
import io.tenon.wire.etcdserverpb.InternalRaftRequest;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Raises the alarm CORRUPT, for the members that each version of etcd names. Thread-safe. */
final class CorruptAlarm {
    /** Used when it is unknown which member is corrupt. */
    private static final long NO_MEMBER = 0;
    private static final Logger LOG = LoggerFactory.getLogger(CorruptAlarm.class);

    private final Proposals proposals;
    /** False up to 3.5: the leader may be the corrupt one. */
    private final boolean namesMembers;

    CorruptAlarm(Proposals proposals, Compat compat) {
        this.proposals = proposals;
        namesMembers = compat.atLeast(Compat.V3_6);
    }

    /** The hash or the revision of a member is impossible. */
    void impossible(long member, String why) {
        raise(namesMembers ? member : NO_MEMBER, why);
    }

    /** Members differ, and it is unknown which of them is wrong. */
    void undecided(String why) {
        raise(NO_MEMBER, why);
    }

    /**
     * Members differ: names all that differ from a majority of the cluster, and none without a majority.
     *
     * @param memberCount of the whole cluster, also those that did not answer
     */
    void different(Map<Long, List<Long>> membersByHash, int memberCount, String why) {
        boolean majority = membersByHash.values().stream().anyMatch(members -> isMajority(members, memberCount));
        if (namesMembers && majority) {
            membersByHash.values().stream().filter(members -> !isMajority(members, memberCount)).flatMap(List::stream).forEach(member -> raise(member, why));
        } else {
            raise(NO_MEMBER, why);
        }
    }

    private static boolean isMajority(List<Long> members, int memberCount) {
        return members.size() > memberCount / 2;
    }

    private void raise(long member, String why) {
        LOG.error("data is corrupt member={} reason=\"{}\"", MemberIds.hex(member), why);
        AlarmRequest alarm = AlarmRequest.newBuilder().setAction(AlarmRequest.AlarmAction.ACTIVATE).setMemberID(member)
                .setAlarm(AlarmType.CORRUPT).build();
        proposals.propose(InternalRaftRequest.newBuilder().setAlarm(alarm).build(), Reply.of(
                raised -> { }, // Every member logs the alarm when it applies the entry.
                refusal -> LOG.warn("alarm not raised, the next round tries again member={} reason=\"{}\"", MemberIds.hex(member), refusal.text())));
    }
}
