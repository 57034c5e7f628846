package io.tenon.runtime.member.bootstrap;

import io.tenon.api.status.Lack;
import io.tenon.runtime.member.Node;
import io.tenon.runtime.member.seat.DeployedProviders;
import io.tenon.spi.discovery.ClusterDiscovery;
import io.tenon.spi.log.LogBeginning;
import io.tenon.spi.log.LogIdentity;
import io.tenon.spi.log.LogStore;
import java.io.IOException;
import java.util.Optional;
import java.util.function.Supplier;

/** The start of a member that learns the members of its new cluster from a {@link ClusterDiscovery}, and then starts as if its flags had named them. */
final class DiscoveredStart implements StartKind {
    private final DeployedProviders providers;
    private final DiscoveryTask discovery;
    private final ConfiguredStart withMembers;

    DiscoveredStart(DiscoveryTask discovery, Host host) {
        providers = host.providers();
        this.discovery = discovery;
        withMembers = new ConfiguredStart(discovery::config, host);
    }

    @Override
    public Optional<Supplier<Lack>> awaited(Node node, LogStore log) throws IOException, StartRefusedException {
        if (node.isNew(log) && discovery.awaits(providers.first(ClusterDiscovery.class))) {
            return Optional.of(() -> StartKind.lack("the members of the cluster, which discovery looks for"));
        }
        return withMembers.awaited(node, log);
    }

    @Override
    public void left(ClusterDiscovery provider) {
        discovery.left(provider);
    }

    @Override
    public LogBeginning decide() throws StartRefusedException {
        return withMembers.decide();
    }

    @Override
    public void resume(LogIdentity identity) {
        withMembers.resume(identity);
    }

    @Override
    public void giveUp() {
        withMembers.giveUp();
    }

    @Override
    public void close() {
        discovery.close();
    }
}
