package io.tenon.runtime.member.bootstrap;

import io.tenon.api.cluster.ClusterMember;
import io.tenon.api.config.NodeConfig;
import io.tenon.runtime.member.peer.PeerAddresses;
import io.tenon.spi.log.LogBeginning;
import io.tenon.spi.log.LogIdentity;
import io.tenon.spi.transport.PeerCalls;
import java.net.InetAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Decides the first entries of a member without a log, and asks the other members if necessary: a joining member learns its id, and a member
 * of a new cluster makes sure that it was not started before with data that is lost.
 */
public final class FirstStart implements Bootstrap {
    /**
     * etcd waits one second. A cold process may need that for its first call, and a member that is bootstrapped twice loses data that it had
     * acknowledged. A member that does not run refuses the connection at once.
     */
    private static final Duration BOOTSTRAPPED_LIMIT = Duration.ofSeconds(5);

    private final Supplier<NodeConfig> configured;
    private final BlockingPeerCalls peerCalls;
    private final PeerAddresses peerAddresses;

    /**
     * @param configured called when the start begins, because the members may have to be discovered first
     * @param calls      the way to other members, if there is one
     * @param peerAddresses       gets the members that were found
     */
    public FirstStart(Supplier<NodeConfig> configured, Supplier<Optional<PeerCalls>> calls, PeerAddresses peerAddresses) {
        this.configured = configured;
        this.peerAddresses = peerAddresses;
        peerCalls = new BlockingPeerCalls(calls);
    }

    /** True if a first start with these flags must ask other members. */
    public static boolean asks(NodeConfig config) {
        return config.bootstrap().initialCluster().size() > 1 || config.bootstrap().state() == NodeConfig.Bootstrap.State.EXISTING;
    }

    @Override
    public LogBeginning decide() throws StartRefusedException {
        LogBeginning beginning = ask(configured.get());
        if (peerCalls.givenUp()) {
            throw new StartRefusedException("the node was stopped while it asked the other members; nothing was written");
        }
        return beginning;
    }

    private LogBeginning ask(NodeConfig config) throws StartRefusedException {
        if (config.bootstrap().state() == NodeConfig.Bootstrap.State.EXISTING) {
            JoiningMember.JoinResult joinResult = new JoiningMember(config, peerCalls, FirstStart::address).join();
            peerAddresses.found(joinResult.beginning().identity().memberId(), joinResult.members());
            return joinResult.beginning();
        }
        NewCluster cluster = new NewCluster(config);
        if (asks(config)) {
            refuseSecondBirth(cluster);
        }
        return cluster.decide();
    }

    @Override
    public void resume(LogIdentity identity) {
        NodeConfig config = configured.get();
        if (config.bootstrap().state() == NodeConfig.Bootstrap.State.EXISTING) {
            new JoiningMember(config, peerCalls, FirstStart::address).others(identity)
                    .ifPresent(members -> peerAddresses.found(identity.memberId(), members));
        }
    }

    /** Stops waiting for answers, because the node stops: {@link #decide} then refuses. Thread-safe. */
    public void giveUp() {
        peerCalls.giveUp();
    }

    private void refuseSecondBirth(NewCluster cluster) throws StartRefusedException {
        ClusterMember self = cluster.self();
        List<URI> others = cluster.members().stream().filter(member -> member.id() != self.id())
                .flatMap(member -> PeerAddresses.urls(member).stream()).toList();
        boolean known = peerCalls.ask(others, RemoteCluster.PATH, BOOTSTRAPPED_LIMIT).stream().map(RemoteCluster::of)
                .flatMap(Optional::stream).flatMap(running -> running.member(self.id()).stream())
                .anyMatch(member -> !member.clientUrls().isEmpty());
        if (known) {
            throw new StartRefusedException("member " + Long.toHexString(self.id()) + " has already been bootstrapped");
        }
    }

    /** The address of a host, or its name when it has none. Asks the system's resolver. */
    public static String address(String host) {
        try {
            return InetAddress.getByName(host).getHostAddress();
        } catch (UnknownHostException unknown) {
            return host;
        }
    }
}
