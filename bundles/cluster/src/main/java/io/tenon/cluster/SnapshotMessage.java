package io.tenon.cluster;

import com.google.protobuf.ByteString;
import io.tenon.api.cluster.ClusterMember;
import io.tenon.spi.storage.Bucket;
import io.tenon.spi.storage.EngineView;
import java.util.List;
import java.util.TreeMap;

/**
 * The description of a cluster in a snapshot's message, for tools that make a log without a node. A node gets it from
 * {@link ClusterMachine#snapshotData}.
 */
public final class SnapshotMessage {

    private SnapshotMessage() {
    }

    /** For a cluster that has only members yet. */
    public static ByteString of(List<ClusterMember> members) {
        Membership membership = Membership.NONE;
        for (ClusterMember member : members) {
            membership = membership.with(member);
        }
        return write(membership);
    }

    /** From a store, without the tree of the v2 API. */
    public static ByteString of(EngineView view) {
        Membership[] membership = {Membership.NONE};
        for (Bucket bucket : List.of(Bucket.CLUSTER, Bucket.MEMBERS, Bucket.MEMBERS_REMOVED)) {
            view.scanVerified(bucket, (key, value) -> {
                membership[0] = new ClusterRow(bucket, key, value).addTo(membership[0]);
                return true;
            });
        }
        return write(membership[0]);
    }

    private static ByteString write(Membership membership) {
        return V2StoreJson.write(membership, 0, new TreeMap<>());
    }
}
