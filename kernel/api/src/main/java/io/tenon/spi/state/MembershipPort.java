package io.tenon.spi.state;

import com.google.protobuf.ByteString;
import io.tenon.api.Refusal;
import io.tenon.api.cluster.ClusterMember;
import io.tenon.api.config.Compat;
import io.tenon.api.consensus.ConfChange;
import io.tenon.api.consensus.ConfState;
import io.tenon.wire.etcdserverpb.InternalRaftRequest;
import io.tenon.wire.etcdserverpb.Request;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Membership for the kernel. Called on the apply loop unless said otherwise. */
public interface MembershipPort {
    /** The refusal, before any change, of an entry whose effect depends on an answer of the peers. The kernel applies the entry again later. */
    Refusal UNDECIDED = Refusal.unknown("the effect of the entry is not known yet");

    /** The rules that etcd has from 3.7 on. Each member of etcd applies them by the version of its program, not by that of the cluster. */
    enum PeerRule { CHECKS_REVISIONS_OF_RANGES, CHECKS_PERMISSIONS_OF_RANGES, ORDERS_PERMISSIONS_BY_END }

    /** Checks a committed change against the members, and applies it. */
    Outcome applyConfChange(ApplyContext context, ConfChange change);

    /**
     * Outcome of a change.
     *
     * @param change  what consensus is to apply: the change itself, or one with node id 0 when it has no effect
     * @param refusal why it has no effect, for the proposer
     */
    record Outcome(ConfChange change, Optional<Refusal> refusal) {
    }

    /** Stores the configuration that holds from this entry on (row {@code confState} of bucket {@code meta}, JSON as etcd writes it). */
    void storeConfState(ApplyContext context, ConfState confState);

    /** The stored configuration; {@link ConfState#EMPTY} before the first change. */
    ConfState confState();

    /** All members, learners too, by ascending unsigned id. The same list as long as nothing changes. Thread-safe. */
    List<ClusterMember> members();

    /** Ids that were removed and may never be added again. Thread-safe. */
    Set<Long> removed();

    /**
     * The etcd release whose rules apply to entries. The cluster's version in the log decides it, so all members use the same one, whatever
     * version they report to clients. Thread-safe.
     */
    Compat release();

    /** Whether the other members apply a transaction by this rule. Ask only if its effect depends on that (ADR 21). May throw {@link #UNDECIDED}. */
    boolean peersFollow(PeerRule rule, ApplyContext context, InternalRaftRequest request);

    /**
     * Applies a request of the v2 API that is about the cluster: a member's attributes or the cluster's version, as etcd up to 3.5 logs
     * them. No other request has a path below {@code /0}.
     *
     * @return the answer for the proposer
     */
    Object applyV2(ApplyContext context, Request request);

    /**
     * Follows the members through entries that are read again.
     *
     * @param files values of the files below {@code /0} of etcd's v2 tree before the first of these entries, by path
     */
    default MemberReplay replay(Map<String, String> files) {
        return MemberReplay.UNCHECKED;
    }

    /** Membership and the tree of the v2 API as the JSON that etcd puts into a Raft snapshot. */
    ByteString snapshotData();

    /** As {@link #snapshotData} without the keys of the v2 API, for a member of etcd 3.6 or later. */
    default ByteString snapshotDataWithoutV2Keys() {
        return snapshotData();
    }
}
