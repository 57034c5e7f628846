package io.tenon.runtime.member.bootstrap;

import io.tenon.api.config.NodeConfig;
import io.tenon.api.status.Lack;
import io.tenon.runtime.member.Node;
import io.tenon.spi.discovery.ClusterDiscovery;
import io.tenon.spi.log.LogStore;
import io.tenon.spi.transport.PeerCalls;
import java.io.IOException;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * The start of a member whose flags name the members of a new cluster, or of the cluster that it joins. With a {@link ClusterDiscovery}, the member first
 * learns these flags from that. A {@link ManagedStart} ends with the same steps.
 */
final class ConfiguredStart extends FirstStart implements StartKind {
    private static final long PEERS_AWAITED_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final long MAX_RESULT_AGE_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final Optional<DiscoveryTask> discovery;
    private final Host host;
    private OptionalLong peersAwaitedSinceNanos = OptionalLong.empty();
    private Optional<JoiningMember.JoinResult> found = Optional.empty();
    private long foundNanos;
    private Optional<StartRefusedException> refusal = Optional.empty();

    ConfiguredStart(NodeConfig given, Optional<DiscoveryTask> discovery, Host host) {
        super(() -> discovery.map(DiscoveryTask::config).orElse(given), () -> host.providers().first(PeerCalls.class), host.peerAddresses());
        this.discovery = discovery;
        this.host = host;
    }

    @Override
    public Optional<Supplier<Lack>> awaited(Node node, LogStore log) throws IOException, StartRefusedException {
        if (discovery.isPresent() && node.isNew(log) && discovery.get().awaits(host.providers().first(ClusterDiscovery.class))) {
            return Optional.of(() -> StartKind.lack("the members of the cluster, which discovery looks for"));
        }
        return awaitsPeers() ? Optional.of(() -> StartKind.lack("a transport to ask other members")) : Optional.empty();
    }

    /**
     * A first start that asks other members waits a moment for a transport, which may be deployed last; not for ever, because there are
     * clusters without one.
     */
    private boolean awaitsPeers() {
        if (!asks(configured.get()) || host.providers().first(PeerCalls.class).isPresent()) {
            return false;
        }
        if (peersAwaitedSinceNanos.isEmpty()) {
            peersAwaitedSinceNanos = OptionalLong.of(System.nanoTime());
            host.thread().executeIn(PEERS_AWAITED_NANOS, host.again());
        }
        return System.nanoTime() - peersAwaitedSinceNanos.getAsLong() < PEERS_AWAITED_NANOS;
    }

    @Override
    public List<URI> peersToJoin(Node node, LogStore log) throws IOException {
        NodeConfig config = configured.get();
        if (config.bootstrap().state() != NodeConfig.Bootstrap.State.EXISTING || !node.isNew(log)) {
            return List.of();
        }
        try {
            JoiningMember.JoinResult cluster = findCluster(config);
            found = Optional.of(cluster);
            foundNanos = System.nanoTime();
            return JoiningMember.urlsOfOthers(cluster.self(), cluster.members());
        } catch (StartRefusedException refused) {
            // The boot reports it, like all refusals of a first start.
            refusal = Optional.of(refused);
            return List.of();
        }
    }

    /** A silent peer delays each search, so a recent result is used again. */
    @Override
    JoiningMember.JoinResult findCluster(NodeConfig config) throws StartRefusedException {
        if (refusal.isPresent()) {
            throw refusal.get();
        }
        return found.isPresent() && System.nanoTime() - foundNanos < MAX_RESULT_AGE_NANOS ? found.get() : super.findCluster(config);
    }

    @Override
    public void left(ClusterDiscovery provider) {
        discovery.ifPresent(task -> task.left(provider));
    }

    @Override
    public void close() {
        discovery.ifPresent(DiscoveryTask::close);
    }
}
