package io.tenon.runtime.member.bootstrap;

import io.tenon.api.cluster.ClusterMember;
import io.tenon.api.config.NodeConfig;
import io.tenon.api.config.UrlAddress;
import io.tenon.runtime.member.peer.PeerAddresses;
import io.tenon.spi.log.LogBeginning;
import io.tenon.spi.log.LogIdentity;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A member that was added to a running cluster: the others know its id. Its log begins without entries; until the log names the members, its
 * transport uses those that it found.
 */
record JoiningMember(NodeConfig config, BlockingPeerCalls peerCalls) {
    private static final Logger LOG = LoggerFactory.getLogger(JoiningMember.class);
    private static final Duration LIMIT = Duration.ofSeconds(10);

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
     * an id that has not run is preferred. A learner may lag for any length of time, so its list is used only if no voter answers.
     */
    JoinResult join() throws StartRefusedException {
        List<URI> others = addressesOfOthers();
        List<BlockingPeerCalls.Response> responses = peerCalls.askUntil(some -> !ofVoters(RemoteCluster.of(some)).isEmpty(), others, RemoteCluster.PATH, LIMIT);
        List<RemoteCluster> answers = RemoteCluster.of(responses);
        if (answers.isEmpty()) {
            throw new StartRefusedException("cannot fetch cluster info from peer urls: could not retrieve cluster "
                    + "information from the given URLs " + others + " of --initial-cluster: " + peerCalls.hint(others));
        }
        List<JoinResult> fitting = new ArrayList<>();
        List<StartRefusedException> mismatches = new ArrayList<>();
        List<RemoteCluster> ofVoters = ofVoters(answers);
        for (RemoteCluster cluster : ofVoters.isEmpty() ? answers : ofVoters) {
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

    private static List<RemoteCluster> ofVoters(List<RemoteCluster> answers) {
        return answers.stream().filter(answer -> answer.members().stream()
                .anyMatch(member -> !member.learner() && resolve(member.peerUrls()).contains(resolved(answer.source().toString())))).toList();
    }

    /**
     * If this member and the voters that do not answer are a quorum, they may have committed entries of which no answer knows. The start goes on,
     * because a member that is really new may be needed to restore the quorum (ADR 44).
     */
    private static void warnOfSilentQuorum(JoinResult result, List<BlockingPeerCalls.Response> responses) {
        Set<String> answered = resolve(responses.stream().map(BlockingPeerCalls.Response::base).toList());
        List<ClusterMember> voters = result.members().stream().filter(member -> !member.learner()).toList();
        List<String> silent = voters.stream().filter(voter -> resolve(voter.peerUrls()).stream().noneMatch(answered::contains))
                .map(voter -> Long.toHexString(voter.id())).toList();
        if (silent.size() > voters.size() / 2 && silent.contains(Long.toHexString(result.self()))) {
            LOG.warn("too few members answer to be sure that this member has never run; if it has lost its data, stop it and replace it "
                    + "member={} without-answer={}", Long.toHexString(result.self()), silent);
        }
    }

    static List<URI> urlsOfOthers(long self, List<ClusterMember> members) {
        return members.stream().filter(member -> member.id() != self).flatMap(member -> PeerAddresses.urls(member).stream()).toList();
    }

    private List<URI> addressesOfOthers() {
        return config.bootstrap().initialCluster().entrySet().stream().filter(member -> !member.getKey().equals(config.name()))
                .flatMap(member -> member.getValue().stream()).toList();
    }

    /** The members of the cluster that a member has joined, if one that knows it answers. */
    Optional<List<ClusterMember>> others(LogIdentity joined) {
        Optional<List<ClusterMember>> members = RemoteCluster.of(peerCalls.ask(addressesOfOthers(), RemoteCluster.PATH, LIMIT)).stream()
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
            Set<String> wanted = resolve(member.getValue());
            ClusterMember match = left.stream().filter(other -> resolve(other.peerUrls()).equals(wanted)).findFirst()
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

    /** True if the URLs name the same addresses. Looks host names up only if the texts differ. */
    static boolean areSame(Collection<String> texts, Collection<URI> urls) {
        return Set.copyOf(texts).equals(urls.stream().map(URI::toString).collect(Collectors.toSet())) || resolve(texts).equals(resolve(urls));
    }

    /** @param urls URIs, or their texts */
    private static Set<String> resolve(Collection<?> urls) {
        return urls.stream().map(Object::toString).map(JoiningMember::resolved).collect(Collectors.toSet());
    }

    /** A text that is no URL stays as it is. */
    private static String resolved(String text) {
        try {
            return UrlAddress.resolved(URI.create(UrlAddress.withBareIpv4(text)), UrlAddress::lookUp);
        } catch (IllegalArgumentException noUrl) {
            return text;
        }
    }
}
