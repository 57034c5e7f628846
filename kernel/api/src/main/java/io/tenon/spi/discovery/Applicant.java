package io.tenon.spi.discovery;

import io.tenon.api.cluster.ClusterMember;
import io.tenon.api.cluster.NodeIdentity;
import java.io.IOException;
import java.util.List;
import org.osgi.annotation.versioning.ProviderType;

/**
 * A process with managed membership that has no log and waits for its place in a cluster (ADR 52). The kernel registers this service for as long as it
 * waits. Meanwhile the transport serves the peer port with the endpoints that have the property {@link #ENDPOINT}. Thread-safe.
 */
@ProviderType
public interface Applicant {
    /** Service property of a {@code PeerEndpoint} that answers for an applicant; its value is {@code true}. */
    String ENDPOINT = "tenon.applicant";

    /** The id of this disk. It is durable, and no member has voted or acknowledged an entry under it. */
    long memberId();

    /**
     * Replaces the id, which a cluster has removed. Blocks on the disk; the new id is durable on return.
     *
     * @throws IOException the old id stays
     */
    void renewMemberId() throws IOException;

    /** The cluster from which this disk's earlier member was removed; 0 if there is none. */
    long formerClusterId();

    /** Sets the reason that the status of the node shows. */
    void waitsFor(String reason);

    /**
     * Starts the member as one of the first voters of a cluster. Returns at once; only the first call of this method or of {@link #join} counts.
     *
     * @param founders the same on all of them, this member included
     */
    void found(NodeIdentity self, List<ClusterMember> founders);

    /**
     * Starts the member with an empty log. Returns at once.
     *
     * @param members of the cluster, this member included
     */
    void join(NodeIdentity self, List<ClusterMember> members);
}
