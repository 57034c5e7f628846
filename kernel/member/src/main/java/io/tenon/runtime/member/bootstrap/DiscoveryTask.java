package io.tenon.runtime.member.bootstrap;

import io.tenon.api.cluster.MemberIds;
import io.tenon.api.config.BadFlagException;
import io.tenon.api.config.BootstrapCheck;
import io.tenon.api.config.DiscoveryChoice;
import io.tenon.api.config.Flags;
import io.tenon.api.config.NodeConfig;
import io.tenon.api.config.UrlAddress;
import io.tenon.runtime.member.LifecycleExecutor.Step;
import io.tenon.spi.discovery.ClusterDiscovery;
import io.tenon.spi.discovery.ClusterDiscovery.Registration;
import io.tenon.spi.discovery.DiscoveryException;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Discovers the members of a new cluster through another etcd ({@code --discovery-token}). It uses a thread of its own, since the answer
 * takes until the last member was started, and the node must be able to stop meanwhile. Used by the lifecycle thread.
 */
public final class DiscoveryTask implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(DiscoveryTask.class);
    private static final Duration STOP = Duration.ofSeconds(1);

    private final Optional<DiscoveryChoice> choice;
    private final Consumer<Step> lifecycle;
    private final Step onKnown;
    private NodeConfig config;
    private boolean known;
    private boolean missed;
    private Optional<Search> asked = Optional.empty();

    /** The provider that is asked, on which thread. */
    private record Search(ClusterDiscovery provider, Thread thread) {
    }

    /**
     * @param lifecycle runs a step on the lifecycle thread, which fails the node if the step refuses
     * @param onKnown   run there when {@link #awaits} has become false
     */
    public DiscoveryTask(NodeConfig config, Consumer<Step> lifecycle, Step onKnown) {
        choice = DiscoveryChoice.of(config.flags());
        this.config = config;
        this.lifecycle = lifecycle;
        this.onKnown = onKnown;
    }

    /** True if the flags ask for discovery. */
    public boolean isAskedFor() {
        return choice.isPresent();
    }

    /** The configuration of the node; it has the members once they are known. */
    public NodeConfig config() {
        return config;
    }

    /**
     * True as long as the members are not known. Starts discovery if there is a provider; otherwise the node waits for its bundle, as for
     * every required part.
     *
     * @throws StartRefusedException the flags ask for a new cluster and for an existing one
     */
    public boolean awaits(Optional<ClusterDiscovery> provider) throws StartRefusedException {
        if (config.bootstrap().state() == NodeConfig.Bootstrap.State.EXISTING) {
            throw new StartRefusedException("--" + DiscoveryChoice.TOKEN + " is for a new cluster and cannot be set with --initial-cluster-state=existing");
        }
        if (known) {
            return false;
        }
        if (provider.isPresent() && asked.isEmpty()) {
            ask(provider.get());
        }
        if (provider.isEmpty() && !missed) {
            missed = true;
            LOG.warn("waiting for the bundle that finds the members of a new cluster");
        }
        return true;
    }

    private void ask(ClusterDiscovery provider) {
        Registration self = self();
        LOG.info("looking for the members of the new cluster member={} token={}", MemberIds.hex(self.memberId()), token());
        Thread thread = Thread.ofPlatform().daemon().name("tenon-discovery").unstarted(() -> find(provider, self));
        asked = Optional.of(new Search(provider, thread));
        thread.start();
    }

    private Registration self() {
        List<String> urls = config.urls().initialAdvertisePeer().stream().map(URI::toString).toList();
        String entry = urls.stream().map(url -> config.name() + "=" + url).collect(Collectors.joining(","));
        return new Registration(MemberIds.ofBootstrap(urls, token()), entry);
    }

    /** Makes this cluster's ids unique, as {@code --initial-cluster-token} does without discovery. */
    private String token() {
        return choice.orElseThrow().token();
    }

    private void find(ClusterDiscovery provider, Registration self) {
        try {
            String cluster = provider.initialCluster(self);
            lifecycle.accept(() -> settle(cluster));
        } catch (DiscoveryException refused) {
            lifecycle.accept(() -> {
                throw new StartRefusedException(refused.getMessage());
            });
        } catch (InterruptedException interrupted) {
            // The node or the provider stops; the interrupting thread waits for this one.
            LOG.info("no longer looking for the members of the new cluster");
        } catch (RuntimeException | Error bug) {
            lifecycle.accept(() -> {
                throw new IllegalStateException("the search for the members of the new cluster failed", bug);
            });
        }
    }

    private void settle(String cluster) throws IOException, StartRefusedException {
        Map<String, String> flags = new HashMap<>(config.flags());
        flags.put("initial-cluster", cluster);
        flags.put("initial-cluster-token", token());
        flags.put(DiscoveryChoice.TOKEN, "");
        flags.put(DiscoveryChoice.ENDPOINTS, "");
        try {
            NodeConfig settled = Flags.parse(flags);
            BootstrapCheck.check(settled, UrlAddress::lookUp);
            config = settled;
        } catch (BadFlagException wrong) {
            throw new StartRefusedException("discovery: " + wrong.getMessage());
        }
        known = true;
        LOG.info("the members of the new cluster are known initial-cluster={}", cluster);
        onKnown.run();
    }

    /** The bundle of this provider stops; the next provider starts over. */
    public void left(ClusterDiscovery provider) {
        if (asked.filter(now -> now.provider() == provider).isPresent()) {
            close();
        }
    }

    /** Ends the search if there is one. */
    @Override
    public void close() {
        Optional<Search> last = asked;
        asked = Optional.empty();
        last.ifPresent(now -> {
            now.thread().interrupt();
            try {
                if (!now.thread().join(STOP)) {
                    LOG.warn("the search for the members of the new cluster does not end thread={}", now.thread().getName());
                }
            } catch (InterruptedException interrupted) {
                Thread.currentThread().interrupt();
            }
        });
    }
}
