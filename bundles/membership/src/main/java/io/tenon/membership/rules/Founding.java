package io.tenon.membership.rules;

import io.tenon.api.cluster.ClusterMember;
import io.tenon.api.cluster.MemberIds;
import io.tenon.api.cluster.MemberJson;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/** The rules by which applicants found a cluster (ADR 52). */
final class Founding {

    private Founding() {
    }

    /**
     * Why the listed peers do not found a cluster now; empty if they do.
     *
     * @param objection of this process. It counts after the silent peers, because one of these may be the member that ends the wait
     */
    static Optional<Notice> obstacle(PeerState.Peer self, Survey survey, Optional<Notice> objection) {
        PeerList list = self.list();
        if (!list.isComplete()) {
            return Optional.of(Notice.waiting("no member answers, and the list of peers is incomplete: " + list.problem()));
        }
        if (!survey.failures().isEmpty()) {
            return Optional.of(Notice.waiting("no member answers. A new cluster is founded only when all " + list.urls().size()
                    + " peers answer with empty disks. No answer: " + survey.failures().entrySet().stream()
                    .map(failure -> failure.getKey() + " (" + failure.getValue() + ")").collect(Collectors.joining(", "))));
        }
        return objection
                .or(() -> list.urls().stream().map(address -> obstacleAt(self, address, survey.answers().get(address))).flatMap(Optional::stream).findFirst())
                .or(() -> duplicate(founders(survey), ClusterMember::name, "name; give each its own --name"))
                .or(() -> duplicate(founders(survey), ClusterMember::id, "id; the list names one process twice, or a data directory was copied"))
                .or(() -> forgottenSource(list, survey));
    }

    /** Only the source of the first peer counts. A peer with one has not asked its backup's target, and its operator expects the saved keys. */
    private static Optional<Notice> forgottenSource(PeerList list, Survey survey) {
        List<String> restoring = survey.all(PeerState.Waiting.class).entrySet().stream().filter(answer -> answer.getValue().restores())
                .map(Map.Entry::getKey).toList();
        return restoring.isEmpty() || restoring.contains(list.urls().getFirst()) ? Optional.empty()
                : Optional.of(Notice.forOperator("no cluster is founded, because " + restoring.getFirst() + " has --tenon-found-from, and the first peer has "
                + "not; restart " + list.urls().getFirst() + " with that flag"));
    }

    private static Optional<Notice> obstacleAt(PeerState.Peer self, String address, PeerState answer) {
        if (!(answer instanceof PeerState.Waiting waiting)) {
            return Optional.of(Notice.waiting(address + " is a member of a cluster"));
        }
        PeerState.Peer peer = waiting.peer();
        if (!waiting.mayFound()) {
            // That process asks for an operator if it needs one.
            return Optional.of(Notice.waiting("no member answers, and no new cluster is founded, because " + peer.name() + " " + waiting.whyNotFound()));
        }
        if (!peer.isAt(address)) {
            return Optional.of(Notice.forOperator("the peer at " + address + " advertises " + peer.urls() + "; the list must have the advertised URLs"));
        }
        if (!peer.token().equals(self.token())) {
            return Optional.of(Notice.forOperator(address + " has another --initial-cluster-token"));
        }
        return peer.list().equals(self.list()) ? Optional.empty() : Optional.of(Notice.waiting(address + " has another list of peers: " + peer.list().urls()));
    }

    private static Optional<Notice> duplicate(List<ClusterMember> founders, Function<ClusterMember, Object> property, String text) {
        return founders.stream().map(property).distinct().count() == founders.size() ? Optional.empty()
                : Optional.of(Notice.forOperator("two peers have the same " + text));
    }

    /** The applicants of this survey as first voters, in the order of their entries. */
    static List<ClusterMember> founders(Survey survey) {
        return asFounders(survey.all(PeerState.Waiting.class).values().stream().map(PeerState.Waiting::peer)
                .map(peer -> ClusterMember.ofBootstrap(peer.id(), peer.name(), peer.urls())).toList());
    }

    /** The first voters of a cluster, if it still has exactly these. */
    static Optional<List<ClusterMember>> foundersOf(PeerState.InCluster cluster) {
        return Optional.of(asFounders(cluster.members()))
                .filter(founders -> clusterId(founders) == cluster.clusterId() && founders.stream().noneMatch(founder -> founder.peerUrls().isEmpty()));
    }

    private static List<ClusterMember> asFounders(List<ClusterMember> members) {
        return members.stream().map(member -> member.withAttributes(member.name(), List.of()))
                .sorted(Comparator.comparing(ClusterMember::id, Long::compareUnsigned)).toList();
    }

    /** Equal ids mean equal first entries, which Raft requires of all logs. */
    static long clusterId(List<ClusterMember> founders) {
        return MemberIds.ofBootstrap(founders.stream().map(MemberJson::write).toList(), "");
    }
}
