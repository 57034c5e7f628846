package io.tenon.membership.rules;

import io.tenon.api.cluster.ClusterMember;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The members of a cluster, compared with the list and with a survey that began after the members were read. */
record ClusterView(long clusterId, List<ClusterMember> members, PeerList list, Survey survey) {

    /** The addresses at which these members can be asked. */
    static Set<String> addressesOf(List<ClusterMember> members) {
        return addresses(members.stream().flatMap(member -> member.peerUrls().stream()).filter(url -> !url.endsWith(Coordinator.PLACEHOLDER)));
    }

    /** The normalized forms of those URLs that have one. */
    static Set<String> addresses(Stream<String> urls) {
        return urls.distinct().map(PeersChoice::normalize).flatMap(Optional::stream).collect(Collectors.toCollection(TreeSet::new));
    }

    Optional<PeerState.InCluster> answerOf(ClusterMember member) {
        return survey.of(clusterId, member);
    }

    Optional<ClusterMember> member(long id) {
        return members.stream().filter(member -> member.id() == id).findFirst();
    }

    /** The processes that claim the listed address at which they answer, by that address. */
    <T extends PeerState.Managed> SortedMap<String, T> listed(Class<T> kind) {
        SortedMap<String, T> listed = survey.all(kind);
        listed.entrySet().removeIf(answer -> !list.urls().contains(answer.getKey()) || !answer.getValue().peer().isAt(answer.getKey()));
        return listed;
    }

    /** The member that the cluster has at one of these URLs, other than the one with this id. */
    Optional<ClusterMember> otherAt(Collection<String> urls, long id) {
        return members.stream().filter(member -> member.id() != id && !Collections.disjoint(PeerList.keys(member.peerUrls()), PeerList.keys(urls))).findFirst();
    }

    /** True if a list has the URL at which this member is registered, or one at which it has answered. */
    boolean isIn(PeerList peers, ClusterMember member) {
        return peers.hasAny(member.peerUrls()) || survey.all(PeerState.Running.class).entrySet().stream().anyMatch(answer ->
                answer.getValue().clusterId() == clusterId && answer.getValue().peer().id() == member.id() && peers.urls().contains(answer.getKey()));
    }

    /** True if an applicant has taken this member's place. */
    boolean isLost(ClusterMember member) {
        return listed(PeerState.Waiting.class).values().stream().anyMatch(applicant -> replaces(applicant.peer(), member));
    }

    /**
     * The name identifies a member, because its address may go to another one. If the member is expected at another listed URL, two processes have one name
     * by mistake. A member without a name was added by hand, and has never run.
     */
    boolean replaces(PeerState.Peer applicant, ClusterMember member) {
        boolean atItsUrl = !Collections.disjoint(PeerList.keys(applicant.urls()), PeerList.keys(member.peerUrls()));
        boolean named = member.name().equals(applicant.name()) && (atItsUrl || !mayRunAtListedUrl(member));
        return applicant.id() != member.id() && answerOf(member).isEmpty() && (named || member.name().isEmpty() && atItsUrl);
    }

    private boolean mayRunAtListedUrl(ClusterMember member) {
        return PeerList.keys(member.peerUrls()).stream().anyMatch(url -> list.urls().contains(url) && !survey.answers().containsKey(url));
    }

    /** True if the member answers, and has applied all changes of the voters. */
    boolean isLive(ClusterMember member) {
        return answerOf(member).filter(answer -> voterIds(answer.members()).equals(voterIds(members))).isPresent();
    }

    private static Set<Long> voterIds(List<ClusterMember> members) {
        return members.stream().filter(member -> !member.learner()).map(ClusterMember::id).collect(Collectors.toSet());
    }

    /** A member that does not answer, or has no such phase, counts as staying. */
    PeerState.StopPhase stopPhase(ClusterMember member) {
        return answerOf(member).orElse(null) instanceof PeerState.Running state ? state.stop() : PeerState.StopPhase.STAYING;
    }

    /** True if the member may stop without asking again (ADR 68). */
    boolean isLeaving(ClusterMember member) {
        return stopPhase(member) == PeerState.StopPhase.CLAIMING || stopPhase(member) == PeerState.StopPhase.LEAVING;
    }

    /** True if the live ones that are not leaving are a majority of the members that meet the condition. */
    boolean hasQuorumOf(Predicate<ClusterMember> isVoter) {
        List<ClusterMember> voters = members.stream().filter(isVoter).toList();
        return voters.stream().filter(voter -> isLive(voter) && !isLeaving(voter)).count() > voters.size() / 2;
    }
}
