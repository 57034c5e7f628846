package io.tenon.runtime.member.bootstrap;

import io.tenon.api.cluster.ClusterMember;
import io.tenon.api.config.NodeConfig;
import io.tenon.api.config.SocketFile;
import io.tenon.api.config.UrlAddress;
import io.tenon.spi.log.LogBeginning;
import io.tenon.spi.log.LogIdentity;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A member that was added to a running cluster: the others know its id. Its log begins without entries; until the log names the members, its
 * transport uses those that it found.
 */
final class JoiningMember {
    private static final Logger LOG = LoggerFactory.getLogger(JoiningMember.class);
    private static final Duration LIMIT = Duration.ofSeconds(10);

    private final NodeConfig config;
    private final BlockingPeerCalls peerCalls;
    private final Addresses addresses;

    JoiningMember(NodeConfig config, BlockingPeerCalls peerCalls, Addresses addresses) {
        this.config = config;
        this.peerCalls = peerCalls;
        this.addresses = addresses;
    }

    /**
     * The start data of a joining member.
     *
     * @param published this member, if a peer says that it has run before
     */
    record JoinResult(LogBeginning beginning, List<ClusterMember> members, Optional<ClusterMember> published) {

        long self() {
            return beginning.identity().memberId();
        }
    }

    /**
     * Asks all other members, since any of them may be stale. A stale one may still list the predecessor of this member under the same URLs, so
     * an id that has not run is preferred.
     */
    JoinResult join() throws StartRefusedException {
        List<URI> others = addressesOfOthers();
        List<BlockingPeerCalls.Response> responses = peerCalls.ask(others, RemoteCluster.PATH, LIMIT);
        List<RemoteCluster> answers = responses.stream().map(RemoteCluster::of).flatMap(Optional::stream).toList();
        if (answers.isEmpty()) {
            throw new StartRefusedException("cannot fetch cluster info from peer urls: could not retrieve cluster "
                    + "information from the given URLs " + others + "; check that --initial-cluster names running members, and that their logs "
                    + "show no rejected connection or certificate");
        }
        List<JoinResult> fitting = new ArrayList<>();
        List<StartRefusedException> mismatches = new ArrayList<>();
        for (RemoteCluster cluster : answers) {
            try {
                long self = ownId(cluster);
                JoinResult result = new JoinResult(LogBeginning.empty(new LogIdentity(self, cluster.clusterId())), cluster.members(),
                        RemoteCluster.published(answers, self));
                if (result.published().isEmpty()) {
                    warnOfSilentQuorum(result, responses);
                    return result;
                }
                fitting.add(result);
            } catch (StartRefusedException mismatch) {
                mismatches.add(mismatch);
            }
        }
        if (fitting.isEmpty()) {
            throw mismatches.getFirst();
        }
        return fitting.getFirst();
    }

    /**
     * If this member and the voters that do not answer are a quorum, they may have committed entries of which no answer knows. The start goes on,
     * because a member that is really new may be needed to restore the quorum (ADR 45).
     */
    private void warnOfSilentQuorum(JoinResult result, List<BlockingPeerCalls.Response> responses) {
        Set<String> answered = addresses.resolve(responses.stream().map(BlockingPeerCalls.Response::base).toList());
        List<ClusterMember> voters = result.members().stream().filter(member -> !member.learner()).toList();
        List<String> silent = voters.stream().filter(voter -> addresses.resolveTexts(voter.peerUrls()).stream().noneMatch(answered::contains))
                .map(voter -> Long.toHexString(voter.id())).toList();
        if (silent.size() > voters.size() / 2 && silent.contains(Long.toHexString(result.self()))) {
            LOG.warn("too few members answer to be sure that this member has never run; if it has lost its data, stop it and replace it "
                    + "member={} without-answer={}", Long.toHexString(result.self()), silent);
        }
    }

    private List<URI> addressesOfOthers() {
        return config.bootstrap().initialCluster().entrySet().stream().filter(member -> !member.getKey().equals(config.name()))
                .flatMap(member -> member.getValue().stream()).toList();
    }

    private Stream<RemoteCluster> ask(List<URI> others) {
        return peerCalls.ask(others, RemoteCluster.PATH, LIMIT).stream().map(RemoteCluster::of).flatMap(Optional::stream);
    }

    /** The members of the cluster that a member has joined, if one that knows it answers. */
    Optional<List<ClusterMember>> others(LogIdentity joined) {
        Optional<List<ClusterMember>> members = ask(addressesOfOthers())
                .filter(cluster -> cluster.clusterId() == joined.clusterId() && cluster.member(joined.memberId()).isPresent())
                .map(RemoteCluster::members).findFirst();
        LOG.info("this member joined and has no entries yet, so it asked the others for the members again member={} found={}",
                Long.toHexString(joined.memberId()), members.map(List::size).orElse(0));
        return members;
    }

    /** The flags and the cluster must name the same members; they are matched by their addresses. */
    private long ownId(RemoteCluster cluster) throws StartRefusedException {
        if (cluster.members().size() != config.bootstrap().initialCluster().size()) {
            throw mismatch(cluster, "member count is unequal");
        }
        List<ClusterMember> left = new ArrayList<>(cluster.members());
        Optional<ClusterMember> self = Optional.empty();
        for (var member : config.bootstrap().initialCluster().entrySet()) {
            Set<String> wanted = addresses.resolve(member.getValue());
            ClusterMember match = left.stream().filter(other -> addresses.resolveTexts(other.peerUrls()).equals(wanted)).findFirst()
                    .orElseThrow(() -> mismatch(cluster, "no member of it has the peer URLs of " + member.getKey() + " " + member.getValue()));
            left.remove(match);
            self = member.getKey().equals(config.name()) ? Optional.of(match) : self;
        }
        return self.orElseThrow(() -> mismatch(cluster, "no member of it is " + config.name())).id();
    }

    private static StartRefusedException mismatch(RemoteCluster cluster, String why) {
        return new StartRefusedException("error validating peerURLs {ClusterID:" + Long.toHexString(cluster.clusterId()) + " Members:["
                + cluster.members().stream().map(JoiningMember::text).collect(Collectors.joining(" ")) + "] RemovedMemberIDs:[]}: " + why
                + "; add this member with \"etcdctl member add\" if it is not in this list, and start it with the --initial-cluster that etcdctl prints");
    }

    private static String text(ClusterMember member) {
        return "&{ID:" + Long.toHexString(member.id()) + " RaftAttributes:{PeerURLs:" + spaced(member.peerUrls()) + " IsLearner:" + member.learner()
                + "} Attributes:{Name:" + member.name() + " ClientURLs:" + spaced(member.clientUrls()) + "}}";
    }

    private static String spaced(Collection<String> texts) {
        return "[" + String.join(" ", texts) + "]";
    }

    /** URLs with their hosts as addresses, so that different names of one address are the same. */
    interface Addresses {

        /** The address of a host, or the name itself when it has none. */
        String of(String host);

        /** Asks for addresses only if the texts differ. */
        default boolean areSame(Collection<String> texts, Collection<URI> urls) {
            return Set.copyOf(texts).equals(urls.stream().map(URI::toString).collect(Collectors.toSet())) || resolveTexts(texts).equals(resolve(urls));
        }

        default Set<String> resolve(Collection<URI> urls) {
            return resolveTexts(urls.stream().map(URI::toString).toList());
        }

        /** A text that is no URL stays as it is. */
        default Set<String> resolveTexts(Collection<String> urls) {
            return urls.stream().map(this::resolved).collect(Collectors.toCollection(TreeSet::new));
        }

        private String resolved(String text) {
            try {
                URI url = URI.create(text);
                return UrlAddress.of(url).filter(_ -> SocketFile.of(url).isEmpty())
                        .map(address -> url.getScheme() + "://" + of(address.host()) + ":" + address.port()).orElse(text);
            } catch (IllegalArgumentException noUrl) {
                return text;
            }
        }
    }
}
