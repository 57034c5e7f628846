package io.tenon.cluster;

import io.tenon.api.cluster.ClusterMember;
import io.tenon.api.cluster.JsonFields;
import io.tenon.api.cluster.MemberIds;
import io.tenon.api.cluster.MemberJson;
import io.tenon.api.consensus.ConfChange;
import io.tenon.cluster.ClusterState.ConfChangeRules;
import io.tenon.spi.state.MemberReplay;
import io.tenon.spi.state.RequestKind;
import io.tenon.wire.etcdserverpb.InternalRaftRequest;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Follows the members of a snapshot through later entries, without any effect on the present ones. */
final class MembershipReplay implements MemberReplay {
    private static final String REMOVED_PATH = "/0/removed_members/";
    private static final String RAFT_ATTRIBUTES = "/raftAttributes";

    private final ConfChangeRules rules;
    private Membership membership = Membership.NONE;

    /** @param files of etcd's v2 tree, by path */
    MembershipReplay(ConfChangeRules rules, Map<String, String> files) {
        this.rules = rules;
        files.forEach(this::load);
    }

    private void load(String path, String value) {
        if (path.startsWith(REMOVED_PATH)) {
            membership = membership.withRemoved(MemberIds.parseHex(path.substring(REMOVED_PATH.length())));
        } else if (path.startsWith(ClusterEntry.MEMBERS_PATH) && path.endsWith(RAFT_ATTRIBUTES)) {
            JsonFields fields = JsonFields.parse(value);
            long id = MemberIds.parseHex(path.substring(ClusterEntry.MEMBERS_PATH.length(), path.length() - RAFT_ATTRIBUTES.length()));
            membership = membership.with(new ClusterMember(id, fields.texts("peerURLs"), fields.flag("isLearner"), "", List.of()));
        }
    }

    @Override
    public int apply(ConfChange change) {
        if (!change.v1() || change.steps().isEmpty()) {
            return 0;
        }
        ConfChange.Step step = change.steps().getFirst();
        Optional<MemberJson.Context> parsed = ClusterState.parse(step, change.context());
        if (step.nodeId() == 0 || parsed.isEmpty() || rules.refusal(membership, step, parsed.get()).isPresent()) {
            return 0;
        }
        membership = switch (step.kind()) {
            case ADD_VOTER, ADD_LEARNER -> membership.with(ClusterState.added(membership, parsed.get()));
            case UPDATE -> membership.with(ClusterState.updated(membership, parsed.get().member()));
            case REMOVE -> membership.withRemoved(step.nodeId());
        };
        return ClusterState.mirrored(step.kind());
    }

    @Override
    public int apply(RequestKind kind, InternalRaftRequest request) {
        Optional<ClusterEntry> entry = switch (kind) {
            case V2 -> ClusterEntry.of(request.getV2());
            case CLUSTER_VERSION_SET -> ClusterEntry.of(request.getClusterVersionSet());
            case CLUSTER_MEMBER_ATTR_SET -> Optional.of(ClusterEntry.of(request.getClusterMemberAttrSet()));
            case RANGE, PUT, DELETE_RANGE, TXN, COMPACTION, LEASE_GRANT, LEASE_REVOKE, LEASE_CHECKPOINT, ALARM, AUTH, DOWNGRADE_INFO_SET -> Optional.empty();
        };
        return entry.map(this::changes).orElse(0);
    }

    private int changes(ClusterEntry entry) {
        return switch (entry) {
            case ClusterEntry.MemberAttributes attributes -> membership.member(attributes.memberId()).isPresent() ? 1 : 0;
            case ClusterEntry.Version _ -> 1;
            case ClusterEntry.DowngradeSet _ -> 0;
        };
    }
}
