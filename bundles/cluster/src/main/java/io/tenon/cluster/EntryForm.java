package io.tenon.cluster;

import io.tenon.spi.transport.PeerLinks;
import io.tenon.spi.transport.PeerVersion;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The form of a member's attributes and of the cluster's version in the log. The other members decide it, never this member's version (ADR 53). */
enum EntryForm {
    /** A v2 request, which etcd reads up to 3.6. */
    V2_REQUEST,
    /** {@code ClusterMemberAttrSet} or {@code ClusterVersionSet}, which etcd reads from 3.5 on. */
    V3_REQUEST;

    private static final ClusterVersion V3_0 = new ClusterVersion(3, 0, 0);
    private static final ClusterVersion V3_5 = new ClusterVersion(3, 5, 0);

    /**
     * The form, if the other members need not be asked for it: the usual case, in which nothing points to a member of 3.4.
     *
     * @param others the ids of the other members
     */
    static Optional<EntryForm> withoutAsking(Membership membership, List<Long> others, PeerLinks links) {
        List<ClusterVersion> known = connected(others, links).toList();
        boolean decided = membership.clusterVersion().filter(version -> !version.equals(V3_0)).isPresent();
        boolean old = admitsOldMembers(membership.clusterVersion(), membership) || known.stream().anyMatch(EntryForm::isOld);
        return !old && (decided || known.size() == others.size()) ? Optional.of(V3_REQUEST) : Optional.empty();
    }

    /** The form after the other members were asked. A member that has neither answered nor been connected is taken to be of 3.5 or later. */
    static EntryForm of(Membership membership, List<Long> others, PeerLinks links, List<VersionPoll.Answer> answers) {
        List<Long> silent = others.stream().filter(id -> answers.stream().noneMatch(answer -> answer.member().id() == id)).toList();
        List<ClusterVersion> servers = Stream.concat(answers.stream().map(VersionPoll.Answer::server), connected(silent, links)).toList();
        if (servers.stream().anyMatch(EntryForm::isOld)) {
            return V2_REQUEST;
        }
        // After a long absence this member's own copy of the cluster's version is outdated.
        Optional<ClusterVersion> cluster = Stream.concat(membership.clusterVersion().stream(), answers.stream().flatMap(answer -> answer.cluster().stream()))
                .max(Comparator.naturalOrder());
        return admitsOldMembers(cluster, membership) && servers.stream().noneMatch(V3_5::isOlderThan) ? V2_REQUEST : V3_REQUEST;
    }

    /** True while a member may go back to 3.4. The version 3.0 only says that a member had not answered when the cluster was founded. */
    private static boolean admitsOldMembers(Optional<ClusterVersion> cluster, Membership membership) {
        return cluster.filter(version -> isOld(version) && !version.equals(V3_0)).isPresent()
                || membership.downgrade().target().filter(EntryForm::isOld).isPresent();
    }

    private static Stream<ClusterVersion> connected(List<Long> members, PeerLinks links) {
        return members.stream().flatMap(id -> links.version(id).stream()).map(EntryForm::serverVersion);
    }

    private static ClusterVersion serverVersion(PeerVersion peer) {
        return new ClusterVersion(peer.major(), peer.minor(), 0);
    }

    private static boolean isOld(ClusterVersion version) {
        return version.isOlderThan(V3_5);
    }
}
