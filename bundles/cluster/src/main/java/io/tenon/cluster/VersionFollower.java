package io.tenon.cluster;

import io.tenon.api.Reply;
import io.tenon.api.cluster.ClusterMember;
import io.tenon.api.config.Compat;
import io.tenon.api.proposal.Proposals;
import io.tenon.cluster.FollowingRules.Behind;
import io.tenon.cluster.FollowingRules.Follow;
import io.tenon.cluster.FollowingRules.History;
import io.tenon.cluster.FollowingRules.InStep;
import io.tenon.cluster.FollowingRules.Verdict;
import io.tenon.spi.transport.PeerVersion;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Restarts this member with the version that its peers have moved to, or reports that it holds the cluster back (ADR 53). It asks the peers only while one of
 * them has connected with another version. Owned by the apply loop but for {@link #hold}.
 *
 * <pre>
 * phase       event                                                                           leads to
 * Starting    a tick                                                                          Resting
 * Resting     the period is over, a peer has another version, and this member is in the list  CatchingUp
 * Resting     the period is over otherwise                                                    Resting; the report is cleared
 * CatchingUp  the linearizable read succeeds                                                  CaughtUp
 * CatchingUp  it is refused                                                                   Starting
 * CaughtUp    a tick                                                                          Asking
 * Asking      the poll is over, and all peers have answered                                   Resting, after a new report or a request to restart
 * Asking      the poll is over, and an answer is missing                                      Resting; the report stays
 * </pre>
 */
final class VersionFollower {
    private static final Logger LOG = LoggerFactory.getLogger(VersionFollower.class);
    private static final long PERIOD_NANOS = Duration.ofSeconds(2).toNanos();
    /** The strict check of member changes counts a member as healthy after the same time. */
    private static final long MIN_CONNECTED_NANOS = Duration.ofSeconds(5).toNanos();

    private final Proposals proposals;
    private final ClusterServices services;
    private final ClusterVersion own;
    /** Only the reply of the read ends {@code CatchingUp}, so at most one read is open. */
    private Phase phase = new Starting();
    /** Becomes {@code WAS_IN_STEP} when all peers have this member's version, or a downgrade below it is seen. It never changes back. */
    private History history = History.MAY_BE_AHEAD;
    /** The last report; present while this member holds the version back. Each change is logged once. */
    private volatile Optional<String> hold = Optional.empty();

    private sealed interface Phase {
    }

    private record Starting() implements Phase {
    }

    private record Resting(long untilNanos) implements Phase {
    }

    /** Waits for a linearizable read: a member that lags would miss a downgrade, and follow its peers in the wrong direction. */
    private record CatchingUp() implements Phase {
    }

    private record CaughtUp() implements Phase {
    }

    private record Asking(VersionPoll poll) implements Phase {
    }

    VersionFollower(Proposals proposals, ClusterServices services, Compat compat) {
        this.proposals = proposals;
        this.services = services;
        own = ClusterVersion.of(compat.clusterVersion());
    }

    /** The version that this member keeps the cluster from, and why. Thread-safe. */
    Optional<String> hold() {
        return hold;
    }

    void tick(Membership membership, long self, long nowNanos) {
        // At each tick, because a downgrade can begin and end between two rounds.
        if (history == History.MAY_BE_AHEAD && isInStep(membership, self)) {
            history = History.WAS_IN_STEP;
        }
        switch (phase) {
            case Starting _ -> rest(nowNanos);
            case Resting(long untilNanos) -> {
                if (nowNanos - untilNanos >= 0) {
                    begin(membership, self, nowNanos);
                }
            }
            case CatchingUp _ -> { }
            case CaughtUp _ -> phase = new Asking(VersionPoll.begin(services.calls(), membership.others(self), nowNanos));
            case Asking(VersionPoll poll) -> {
                if (poll.isOver(nowNanos)) {
                    decide(membership, self, poll.answers());
                    rest(nowNanos);
                }
            }
        }
    }

    private void rest(long nowNanos) {
        phase = new Resting(nowNanos + PERIOD_NANOS);
    }

    private void begin(Membership membership, long self, long nowNanos) {
        boolean mixed = membership.others(self).stream().flatMap(member -> services.links().version(member.id()).stream())
                .anyMatch(peer -> peer.major() != own.major() || peer.minor() != own.minor());
        if (mixed && membership.member(self).isPresent()) {
            phase = new CatchingUp();
            proposals.awaitLinearizable(Reply.of(index -> phase = new CaughtUp(), refusal -> phase = new Starting()));
        } else {
            report(Optional.empty());
            rest(nowNanos);
        }
    }

    /** While a member does not answer, the last report stays and nothing restarts: that could cost the quorum. */
    private void decide(Membership membership, long self, List<VersionPoll.Answer> answers) {
        // Only here, after the linearizable read: a member that replays its log passes downgrades that have long ended.
        if (membership.downgrade().target().filter(target -> target.isOlderThan(own)).isPresent()) {
            history = History.WAS_IN_STEP;
        }
        List<ClusterMember> others = membership.others(self);
        if (!answers.stream().map(VersionPoll.Answer::member).toList().equals(others)) {
            return;
        }
        Verdict verdict = new FollowingRules(self, own, history, this::isEtcd).decide(membership, answers);
        Optional<String> obstacle = services.restart().obstacle();
        switch (verdict) {
            case InStep _ -> report(Optional.empty());
            case Behind(ClusterVersion wanted, String reason) -> report(wanted, obstacle.orElse(reason));
            case Follow(ClusterVersion wanted, Compat _) when obstacle.isPresent() -> report(wanted, obstacle.get());
            case Follow(ClusterVersion wanted, Compat _) when !others.stream().allMatch(this::isSteady) ->
                    report(wanted, "it restarts with that version when all members have been connected for 5 s");
            case Follow(ClusterVersion _, Compat version) -> services.restart().begin(version);
        }
    }

    /** A list without this member is an old one from the log that it replays. */
    private boolean isInStep(Membership membership, long self) {
        List<ClusterMember> others = membership.others(self);
        return membership.member(self).isPresent() && !others.isEmpty() && others.stream().allMatch(this::hasOwnVersion);
    }

    private boolean hasOwnVersion(ClusterMember member) {
        return services.links().version(member.id()).filter(peer -> peer.major() == own.major() && peer.minor() == own.minor()).isPresent();
    }

    private boolean isEtcd(long member) {
        return services.links().version(member).filter(peer -> peer.program() == PeerVersion.Program.ETCD).isPresent();
    }

    private boolean isSteady(ClusterMember member) {
        return services.links().connectedForNanos(member.id()).orElse(0) >= MIN_CONNECTED_NANOS;
    }

    private void report(ClusterVersion wanted, String reason) {
        report(Optional.of("other members have moved to %d.%d, and this member stays at %d.%d: %s"
                .formatted(wanted.major(), wanted.minor(), own.major(), own.minor(), reason)));
    }

    private void report(Optional<String> now) {
        if (!now.equals(hold)) {
            now.ifPresentOrElse(text -> LOG.warn("this member holds the cluster's version back reason=\"{}\"", text),
                    () -> LOG.info("this member no longer holds the cluster's version back"));
            hold = now;
        }
    }
}
