package io.tenon.spi.transport;

import io.tenon.api.config.NodeConfig;
import java.io.IOException;
import org.osgi.annotation.versioning.ConsumerType;

/** What a member without a log asks before there is a framework (ADR 5). The launcher finds a provider with {@code ServiceLoader}. */
@ConsumerType
public interface ClusterLookup {

    /**
     * Returns the same configuration, with the members that {@code --discovery-srv} finds as its initial cluster. Blocks for a bounded time.
     *
     * @throws io.tenon.api.config.BadFlagException no member was found
     */
    NodeConfig withMembers(NodeConfig config);

    /**
     * Returns the version, such as {@code 3.6.0}, that a voter among the other members of {@code --initial-cluster} reports. Blocks for a bounded time.
     *
     * @throws IOException no voter has reported one; the message has the causes
     */
    String clusterVersion(NodeConfig config) throws IOException;
}
