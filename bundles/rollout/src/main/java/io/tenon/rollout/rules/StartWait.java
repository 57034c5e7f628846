package io.tenon.rollout.rules;

import io.tenon.rollout.record.ClusterRecord;
import io.tenon.rollout.record.PeerView;
import io.tenon.rollout.record.PeerView.Presence;
import io.tenon.rollout.record.Rollout;
import java.util.List;
import java.util.Optional;
import java.util.function.LongUnaryOperator;
import java.util.stream.Collectors;

/** Decides when a starting member knows the cluster's choices well enough to act on them (ADR 96). The wait ends once in each process. Owned by one thread. */
final class StartWait {
    private final long self;
    private final ReplicatedRecord record;
    private long caughtUpMillis = Long.MAX_VALUE;
    private Phase phase = Phase.ASKING;

    private enum Phase { ASKING, INFORMED, GIVEN_UP }

    StartWait(long self, ReplicatedRecord record) {
        this.self = self;
        this.record = record;
    }

    boolean isOver() {
        return phase != Phase.ASKING;
    }

    boolean hasGivenUp() {
        return phase == Phase.GIVEN_UP;
    }

    /**
     * Called at each step between the member's catching up and the end of the wait.
     *
     * @param askedMillis when the question was sent that a peer has last answered; negative if there is none
     */
    void step(List<PeerView> members, long leader, LongUnaryOperator askedMillis, long nowMillis) {
        caughtUpMillis = Math.min(caughtUpMillis, nowMillis);
        if (peerWithRefusedChoices(members).isPresent()) {
            return;
        }
        List<PeerView> heard = members.stream().filter(peer -> peer.id() == self || askedMillis.applyAsLong(peer.id()) >= caughtUpMillis).toList();
        if (hasHeardEnough(members, heard, leader) && hasNewestChoices(members)) {
            phase = Phase.INFORMED;
        } else if (nowMillis - caughtUpMillis >= RolloutMachine.START_TIMEOUT_MILLIS && mayNeverHearEnough(members, leader)) {
            phase = Phase.GIVEN_UP;
        }
    }

    /** A peer that is down does not delay the start. */
    private static boolean hasHeardEnough(List<PeerView> members, List<PeerView> heard, long leader) {
        List<PeerView> present = heard.stream().filter(peer -> peer.presence() == Presence.PRESENT).toList();
        // A member that has caught up has a leader, so the leader's silence is only a lost answer.
        return present.stream().anyMatch(peer -> peer.id() == leader) ? Quorums.isRecordQuorum(members, present::contains)
                : heard.size() == members.size() && answers(heard, leader);
    }

    /** As far as the peers that answer can tell. */
    private boolean hasNewestChoices(List<PeerView> members) {
        ClusterRecord newest = record.newest();
        boolean isNewest = record.isCommitted()
                && members.stream().flatMap(peer -> peer.presentReport().stream()).noneMatch(report -> report.record().version().isAfter(newest.version()));
        // While a rollout runs, its versions follow one another quickly, and each has the same accepted choices.
        return isNewest || (newest.running().isPresent()
                && record.committed().flatMap(ClusterRecord::running).map(Rollout::id).equals(newest.running().map(Rollout::id)));
    }

    /**
     * A member that has caught up has a leader and a quorum, so their reports come sooner or later. But a quorum that includes members without a record, such
     * as those of etcd, may be unable to commit one, and a silent peer may be such a member too.
     */
    private static boolean mayNeverHearEnough(List<PeerView> members, long leader) {
        return answers(members, leader) && members.stream().anyMatch(peer -> peer.presence() == Presence.FOREIGN || peer.presence() == Presence.REFUSING);
    }

    private static boolean answers(List<PeerView> members, long id) {
        return members.stream().anyMatch(peer -> peer.id() == id && peer.presence() != Presence.ABSENT);
    }

    /** A new member must not serve without the cluster's protections only because it exchanges no choices with the peers that have them. */
    private Optional<PeerView> peerWithRefusedChoices(List<PeerView> members) {
        return members.stream().filter(peer -> !record.newest().exists() && peer.presence() == Presence.REFUSING
                && peer.report().filter(report -> report.record().exists()).isPresent()).findFirst();
    }

    /** Why the wait is not over. */
    String reason(List<PeerView> members) {
        return peerWithRefusedChoices(members).map(peer -> peer.name() + " has the cluster's choices, but " + peer.reason()
                        + ". Correct that on all members, or start this one with --tenon-rollout=off to serve without the choices")
                .orElseGet(() -> "it asks the other members for the cluster's choices" + members.stream().filter(peer -> peer.presence() == Presence.ABSENT)
                        .map(peer -> "; " + peer.name() + " " + peer.reason()).collect(Collectors.joining()));
    }
}
