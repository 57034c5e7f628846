package io.tenon.api.status;

import io.tenon.api.cluster.NodeIdentity;
import io.tenon.api.consensus.ConsensusStatus;
import java.util.List;
import java.util.Optional;

/**
 * A node at one instant. The values are read one after the other while the node runs: the applied index may be a step ahead of the revision.
 *
 * @param serverVersion  the etcd version that it follows, such as {@code 3.5.30}
 * @param clusterVersion empty before it is decided
 * @param running        empty until the log is open and the state restored, and after the node has stopped
 * @param options        deployed election options, by name; the status of consensus has the rules in force
 * @param transports     names of the deployed transports, preferred ones first
 * @param versionHold    as {@link io.tenon.api.cluster.Cluster#versionHold}
 */
public record NodeStatus(String name, String serverVersion, Optional<String> clusterVersion, Optional<Running> running,
                         List<OptionStatus> options, List<String> transports, Optional<String> versionHold) {

    /** The status of a member that does not hold the cluster's version back. */
    public NodeStatus(String name, String serverVersion, Optional<String> clusterVersion, Optional<Running> running, List<OptionStatus> options,
                      List<String> transports) {
        this(name, serverVersion, clusterVersion, running, options, transports, Optional.empty());
    }

    /**
     * A node that has booted.
     *
     * @param consensus    empty for the instant before it is started
     * @param appliedIndex the last entry that is in the state
     * @param revision     the newest of the keyspace
     */
    public record Running(NodeIdentity identity, Optional<ConsensusStatus> consensus, long appliedIndex, long revision,
                          StorageStatus storage) {
    }
}
