package io.tenon.cluster;

import io.tenon.api.config.Compat;
import io.tenon.cluster.VersionPoll.Answer;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.LongPredicate;

/**
 * Decides whether the other members have left this member's version behind, in an upgrade or in a downgrade, and whether it is this member's turn to
 * restart (ADR 53).
 *
 * @param own     the version of this member, without its patch number
 * @param history what this member has seen of the others since its start
 * @param isEtcd  whether the member with this id runs etcd
 */
record FollowingRules(long self, ClusterVersion own, History history, LongPredicate isEtcd) {

    /** Tells the two cases apart in which the others are older than this member although no downgrade is enabled. */
    enum History {
        /** The others have not been seen with this member's version, so this member may be the first one of an upgrade. */
        MAY_BE_AHEAD,
        /** All others have had this member's version, or a downgrade from it was enabled. If they are older now, they have gone back. */
        WAS_IN_STEP
    }

    /** The result of a round of answers. */
    sealed interface Verdict {
    }

    /** This member keeps nothing from ending. */
    record InStep() implements Verdict {
    }

    /** The cluster's version, or the end of its downgrade, waits for this member, which stays as it is for now. */
    record Behind(ClusterVersion wanted, String reason) implements Verdict {
    }

    /** This member restarts with the version, if it can. */
    record Follow(ClusterVersion wanted, Compat version) implements Verdict {
    }

    /** @param peers the answers of all other members */
    Verdict decide(Membership membership, List<Answer> peers) {
        // Members of Tenon would wait for one another for ever, so the members of etcd alone can set the version too.
        List<Answer> etcd = peers.stream().filter(peer -> isEtcd.test(peer.member().id())).toList();
        Optional<ClusterVersion> byAll = reached(membership, peers);
        Optional<ClusterVersion> wanted = byAll.or(() -> reached(membership, etcd));
        if (wanted.isEmpty()) {
            return new InStep();
        }
        if ((byAll.isPresent() ? peers : etcd).stream().allMatch(peer -> peer.member().learner())) {
            return new Behind(wanted.get(), "only learners have that version");
        }
        Optional<Compat> version = supported(wanted.get());
        if (version.isEmpty()) {
            return new Behind(wanted.get(), "this release of Tenon does not support that version");
        }
        ClusterVersion next = ClusterVersion.of(version.get().clusterVersion());
        List<Answer> left = peers.stream().filter(peer -> isBefore(peer.server(), next)).toList();
        // One restart at a time keeps the quorum. The member whose turn it is has to answer with its new version before the next one begins.
        return left.stream().filter(peer -> !peer.followsPeers() || Long.compareUnsigned(peer.member().id(), self) < 0).findFirst()
                .<Verdict>map(peer -> new Behind(wanted.get(), "member " + peer.member().name() + " has to change its version first"))
                .orElse(new Follow(wanted.get(), version.get()));
    }

    /** The version that all of these members have reached and this member has not. */
    private Optional<ClusterVersion> reached(Membership membership, List<Answer> peers) {
        Optional<ClusterVersion> target = membership.downgrade().target();
        Optional<ClusterVersion> back = target.or(() -> targetOfEndedDowngrade(membership))
                .filter(lower -> lower.isOlderThan(own) && !peers.isEmpty() && peers.stream().allMatch(peer -> peer.server().equals(lower)));
        return target.isPresent() ? back : back.or(() -> peers.stream().map(Answer::server).min(Comparator.naturalOrder()).filter(own::isOlderThan));
    }

    /** A leader of etcd 3.5 ends a downgrade as soon as all members know the lower cluster version, whatever their own version is. */
    private Optional<ClusterVersion> targetOfEndedDowngrade(Membership membership) {
        return membership.clusterVersion().filter(version -> history == History.WAS_IN_STEP && !Compat.isOlderThanAll(version.toString()));
    }

    private boolean isBefore(ClusterVersion server, ClusterVersion next) {
        return next.isOlderThan(own) ? next.isOlderThan(server) : server.isOlderThan(next);
    }

    /** The wanted version, or the newest one on the way to it. */
    private Optional<Compat> supported(ClusterVersion wanted) {
        return Optional.of(wanted.release()).filter(release -> !own.equals(ClusterVersion.of(release.clusterVersion()))
                && !Compat.isOlderThanAll(wanted.toString()));
    }
}
