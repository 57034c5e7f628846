package io.tenon.runtime.member.bootstrap;

import io.tenon.api.config.ManagingBundle;
import io.tenon.api.config.NodeConfig;
import io.tenon.api.status.Lack;
import io.tenon.runtime.member.LifecycleExecutor;
import io.tenon.runtime.member.Node;
import io.tenon.runtime.member.peer.PeerAddresses;
import io.tenon.runtime.member.seat.DeployedProviders;
import io.tenon.spi.discovery.Applicant;
import io.tenon.spi.discovery.ClusterDiscovery;
import io.tenon.spi.log.LogStore;
import java.io.IOException;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The way in which a member without a log finds its cluster: by its flags, by discovery, or by the decision of a bundle. A member with a log restarts
 * from that log, whatever the kind. Used by the lifecycle thread.
 */
public sealed interface StartKind extends Bootstrap, AutoCloseable permits ConfiguredStart, ManagedStart {

    /**
     * What a start needs of the host.
     *
     * @param offer registers the service, and returns the action that withdraws it; the applicant's peer port is closed when that action returns
     * @param again run on the thread when {@link #awaited} may have become empty
     */
    record Host(LifecycleExecutor thread, DeployedProviders providers, PeerAddresses peerAddresses, Function<Applicant, Runnable> offer,
                LifecycleExecutor.Step again) {
    }

    /** The kind that the flags ask for. */
    static StartKind of(NodeConfig config, Host host) {
        Optional<ManagingBundle> managing = ManagingBundle.of(config.flags());
        if (managing.isPresent()) {
            return new ManagedStart(config, managing.get(), host);
        }
        DiscoveryTask discovery = new DiscoveryTask(config, host.thread()::execute, host.again());
        return new ConfiguredStart(config, Optional.of(discovery).filter(DiscoveryTask::isAskedFor), host);
    }

    /** A part that the start needs and no bundle provides. */
    static Lack lack(String part) {
        return new Lack(part, "the start of the node", "no deployed bundle provides it; tenon:bundles lists them");
    }

    /** Why the member cannot start yet; empty if it can. The reason may change over time, and any thread may ask for it. */
    Optional<Supplier<Lack>> awaited(Node node, LogStore log) throws IOException, StartRefusedException;

    /**
     * The peer URLs of the other members, if a member without a log has found a running cluster to join. Called when {@link #awaited} is empty; may block as
     * {@link #decide}. If the result is empty, that method joins no cluster.
     */
    List<URI> peersToJoin(Node node, LogStore log) throws IOException;

    /** The bundle of this provider stops. */
    default void left(ClusterDiscovery provider) {
    }

    /** True if changed peer URLs reach the cluster without the operator. */
    default boolean updatesPeerUrls() {
        return false;
    }

    /** Stops waiting for answers of other members, because the node stops. Thread-safe. */
    void giveUp();

    /** Ends the search for a cluster. Idempotent. */
    @Override
    void close();
}
