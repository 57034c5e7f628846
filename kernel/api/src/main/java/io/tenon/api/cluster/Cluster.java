package io.tenon.api.cluster;

import io.tenon.api.CallContext;
import io.tenon.api.Refusal;
import io.tenon.api.Reply;
import io.tenon.wire.etcdserverpb.DowngradeInfo;
import io.tenon.wire.etcdserverpb.DowngradeRequest;
import io.tenon.wire.etcdserverpb.DowngradeResponse;
import io.tenon.wire.etcdserverpb.MemberAddRequest;
import io.tenon.wire.etcdserverpb.MemberAddResponse;
import io.tenon.wire.etcdserverpb.MemberListRequest;
import io.tenon.wire.etcdserverpb.MemberListResponse;
import io.tenon.wire.etcdserverpb.MemberPromoteRequest;
import io.tenon.wire.etcdserverpb.MemberPromoteResponse;
import io.tenon.wire.etcdserverpb.MemberRemoveRequest;
import io.tenon.wire.etcdserverpb.MemberRemoveResponse;
import io.tenon.wire.etcdserverpb.MemberUpdateRequest;
import io.tenon.wire.etcdserverpb.MemberUpdateResponse;
import java.util.Optional;
import org.osgi.annotation.versioning.ProviderType;

/** Members and versions: etcd's Cluster service, and Downgrade of its Maintenance service. Thread-safe; nothing blocks. */
@ProviderType
public interface Cluster {

    void memberList(MemberListRequest request, CallContext context, Reply<MemberListResponse> reply);

    /** Adds a voter or a learner, under an id that was never used. */
    void memberAdd(MemberAddRequest request, CallContext context, Reply<MemberAddResponse> reply);

    /** The refusal of a malformed addition; {@link #memberAdd} refuses the same. For edges that check permissions: etcd checks the form first. */
    default Optional<Refusal> complaint(MemberAddRequest request) {
        return Optional.empty();
    }

    void memberRemove(MemberRemoveRequest request, CallContext context, Reply<MemberRemoveResponse> reply);

    /** Changes a member's peer URLs, which are not checked. */
    void memberUpdate(MemberUpdateRequest request, CallContext context, Reply<MemberUpdateResponse> reply);

    /** Makes a learner a voter once it has caught up. Only the leader knows that, so any other member asks it. */
    void memberPromote(MemberPromoteRequest request, CallContext context, Reply<MemberPromoteResponse> reply);

    /** Begins, ends or checks a downgrade of the cluster's version. */
    void downgrade(DowngradeRequest request, CallContext context, Reply<DowngradeResponse> reply);

    /** The cluster version as {@code 3.5.0}, empty before it is decided. */
    Optional<String> clusterVersion();

    /** The downgrade in progress; the default instance if there is none. */
    DowngradeInfo downgradeInfo();

    /** True if this member restarts by itself with the version that the other members have moved to. */
    default boolean followsPeers() {
        return false;
    }

    /** A sentence for the operator while the cluster's version, or the end of its downgrade, waits for this member. */
    default Optional<String> versionHold() {
        return Optional.empty();
    }
}
