package io.tenon.runtime.member.bootstrap;

import io.tenon.api.cluster.ClusterMember;
import io.tenon.api.config.NodeConfig;
import io.tenon.runtime.member.peer.PeerAddresses;
import io.tenon.spi.log.LogBeginning;
import io.tenon.spi.log.LogIdentity;
import io.tenon.spi.transport.PeerCalls;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides the first entries of a member without a log, and asks the other members if necessary: a joining member learns its id, and every
 * member makes sure that it has not run before with data that is lost (ADR 44).
 */
public sealed class FirstStart implements Bootstrap permits ConfiguredStart {
    /** Lets a member start without a log under an id that has run. */
    static final String REJOIN_FLAG = "tenon-unsafe-rejoin";
    private static final Logger LOG = LoggerFactory.getLogger(FirstStart.class);
    /**
     * etcd waits one second. A cold process may need that for its first call, and a member that is bootstrapped twice loses data that it had
     * acknowledged. A member that does not run refuses the connection at once.
     */
    private static final Duration BOOTSTRAPPED_LIMIT = Duration.ofSeconds(5);

    final Supplier<NodeConfig> configured;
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
            JoiningMember.JoinResult joinResult = findCluster(config);
            prepareJoin(joinResult.self(), joinResult.members());
            return joinResult.beginning();
        }
        NewCluster cluster = new NewCluster(config);
        LogBeginning beginning = cluster.decide();
        if (asks(config)) {
            checkRunningMembers(config, cluster, beginning.identity());
        }
        return beginning;
    }

    /** Asks for the cluster that has added this member. */
    JoiningMember.JoinResult findCluster(NodeConfig config) throws StartRefusedException {
        JoiningMember.JoinResult joinResult = new JoiningMember(config, peerCalls).join();
        if (joinResult.published().isPresent()) {
            refuseLostData(config, joinResult.published().get());
        }
        return joinResult;
    }

    /** Checks the version of the cluster that has added this member, and tells the transport where its members are. */
    void prepareJoin(long self, List<ClusterMember> members) throws StartRefusedException {
        new VersionCompatibility(configured.get().compat(), peerCalls).check(members.stream().filter(member -> member.id() != self).toList());
        peerAddresses.found(self, members);
    }

    @Override
    public void resume(LogIdentity identity) {
        NodeConfig config = configured.get();
        if (config.bootstrap().state() == NodeConfig.Bootstrap.State.EXISTING) {
            new JoiningMember(config, peerCalls).others(identity)
                    .ifPresent(members -> peerAddresses.found(identity.memberId(), members));
        }
    }

    /** Stops waiting for answers, because the node stops: {@link #decide} then refuses. Thread-safe. */
    public void giveUp() {
        peerCalls.giveUp();
    }

    /** Refuses to bootstrap a member that running peers know better. */
    private void checkRunningMembers(NodeConfig config, NewCluster cluster, LogIdentity self) throws StartRefusedException {
        List<URI> others = cluster.members().stream().filter(member -> member.id() != self.memberId())
                .flatMap(member -> PeerAddresses.urls(member).stream()).toList();
        List<RemoteCluster> answers = RemoteCluster.of(peerCalls.ask(others, RemoteCluster.PATH, BOOTSTRAPPED_LIMIT));
        for (RemoteCluster running : answers) {
            // Until a member has published, the peer may not have applied the entries that add the first members.
            if (running.member(self.memberId()).isEmpty() && running.members().stream().anyMatch(RemoteCluster::hasRun)) {
                checkClusterWithoutOwnId(config, running, self);
            }
        }
        Optional<ClusterMember> published = RemoteCluster.published(answers, self.memberId());
        if (published.isPresent()) {
            refuseLostData(config, published.get());
        }
    }

    /** The running cluster does not have the id that the flags give to this member. */
    private static void checkClusterWithoutOwnId(NodeConfig config, RemoteCluster running, LogIdentity self) throws StartRefusedException {
        MembershipAdvice advice = new MembershipAdvice(config);
        Optional<ClusterMember> atOwnUrls = running.members().stream()
                .filter(member -> JoiningMember.areSame(member.peerUrls(), config.urls().initialAdvertisePeer())).findFirst();
        // Only a member that was added at run time, and has not run, has no name.
        if (atOwnUrls.filter(member -> member.name().isEmpty() && !RemoteCluster.hasRun(member)).isPresent()) {
            throw new StartRefusedException(advice.addedButNew(running.clusterId(), atOwnUrls.get()));
        }
        if (running.clusterId() == self.clusterId()) {
            throw new StartRefusedException(atOwnUrls.map(advice::dataLost).orElseGet(() -> advice.removedWithoutData(self.memberId())));
        }
        // No refusal: the members of a cluster may be replaced by those of a new one, one after the other.
        LOG.warn("a peer belongs to another cluster; to join that one, stop this member, remove its data directory, add it with etcdctl member add, "
                + "and start it with --initial-cluster-state existing cluster={} peer-cluster={}", Long.toHexString(self.clusterId()),
                Long.toHexString(running.clusterId()));
    }

    private static void refuseLostData(NodeConfig config, ClusterMember self) throws StartRefusedException {
        if (!config.isOn(REJOIN_FLAG)) {
            throw new StartRefusedException(new MembershipAdvice(config).dataLost(self));
        }
        LOG.warn("this member has run before and starts without its data, as --{} allows; acknowledged writes may be lost member={}", REJOIN_FLAG,
                Long.toHexString(self.id()));
    }
}
