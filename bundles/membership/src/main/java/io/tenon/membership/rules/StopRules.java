package io.tenon.membership.rules;

import io.tenon.api.cluster.ClusterMember;
import io.tenon.api.consensus.ConsensusStatus;
import io.tenon.membership.rules.PeerState.StopPhase;
import io.tenon.membership.rules.StopGuard.Release;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Decides when a member that was asked to stop may do so (ADR 68). It has no clock and no I/O. Owned by the thread of the rules.
 *
 * <p>A member announces a claim, then asks the others, and counts on no member that claims. Among members that leave at the same time, the last one to claim
 * has therefore seen the claims of all others, and a majority without them.
 */
final class StopRules {
    /** A restart of another voter or an election must not end the wait, because this member may not come back. */
    static final Duration NO_QUORUM_TIMEOUT = Duration.ofSeconds(30);
    /** How long a member with a leader waits while no voter answers. A name server restarts within this time, and Helm waits five minutes for an uninstall. */
    static final Duration NO_ANSWER_TIMEOUT = Duration.ofMinutes(2);
    /** The same after a voter has answered as staying. In a shutdown, the voters that were asked later have no such answer, and their stop ends the quorum. */
    static final Duration STAYING_TIMEOUT = Duration.ofMinutes(10);
    /** One of two voters can never stop without an outage. It waits only for a list without it, which a kubelet delivers within about a minute. */
    static final Duration TWO_VOTERS_TIMEOUT = Duration.ofMinutes(2);
    /** A change that the coordinator chose before it saw a claim has been made after this time: its survey has ended, and its proposal too. */
    static final Duration CHANGE_TIMEOUT = Duration.ofSeconds(15);
    /** One failed call does not prove that a voter is down. */
    static final Duration SILENCE_TIMEOUT = Duration.ofSeconds(3);
    /** A shorter wait is normal while another member restarts, or while a shorter list is on its way. */
    static final Duration OPERATOR_TIMEOUT = Duration.ofMinutes(2);

    private final long askedNanos;
    /** The last answer of each other voter since the request, by id. */
    private final Map<Long, Sighting> sightings = new HashMap<>();
    /** Since when the claim is announced without a gap; empty while the member only waits. */
    private OptionalLong claimedNanos;
    private OptionalLong twoVotersSinceNanos = OptionalLong.empty();
    private boolean majorityHasAnswered;

    /** The result of a round. */
    sealed interface Step {

        /** The member stops. */
        record Leave(Release release) implements Step {
        }

        /** The member stops together with all others. */
        record ShutDown() implements Step {
        }

        /** The member announces its claim, or keeps it, and asks again. */
        record Claim() implements Step {
        }

        /**
         * The member withdraws its claim and serves on.
         *
         * @param successor the voter to which this leader hands over: Kubernetes no longer updates the list of a pod that terminates
         */
        record Wait(Notice notice, Optional<ClusterMember> successor) implements Step {
        }
    }

    private record Sighting(StopPhase phase, long atNanos) {
    }

    /** The caller has announced a claim. */
    StopRules(long nowNanos) {
        askedNanos = nowNanos;
        claimedNanos = OptionalLong.of(nowNanos);
    }

    /**
     * Decides after one round.
     *
     * @param view its survey began after the previous step was announced
     * @param self read before the survey
     */
    Step next(ClusterView view, ConsensusStatus self, long nowNanos) {
        Round round = new Round(view, self);
        round.others().forEach(voter -> view.answerOf(voter).ifPresent(_ -> sightings.put(voter.id(), new Sighting(view.stopPhase(voter), nowNanos))));
        majorityHasAnswered |= isMajority(round.voters(), voter -> voter.id() == self.id() || view.answerOf(voter).isPresent());
        twoVotersSinceNanos = round.isOneOfTwo() ? OptionalLong.of(twoVotersSinceNanos.orElse(nowNanos)) : OptionalLong.empty();
        if (view.survey().running(view.clusterId()).stream().anyMatch(PeerState.Running::askerRemoved)) {
            return leave(Release.Cause.SAFE, "it was removed from the cluster");
        }
        if (round.isUnawareVoter()) {
            claimedNanos = OptionalLong.of(claimedNanos.orElse(nowNanos));
            return new Step.Claim();
        }
        if (claimedNanos.isPresent() && round.isSpare(round::stays) && (round.isSpareAfterAnyChange() || hasLasted(claimedNanos, CHANGE_TIMEOUT, nowNanos))) {
            return leave(Release.Cause.SAFE, "the other voters are a quorum");
        }
        if (isShutdown(round, nowNanos)) {
            return new Step.ShutDown();
        }
        if (self.leader() == 0 && !majorityHasAnswered) {
            return leave(Release.Cause.NO_QUORUM, "it reaches no quorum");
        }
        if (nowNanos - lastAnswerNanos() >= answerTimeout().toNanos()) {
            // Open connections keep a leader after the peers' names are deleted, but no member can then learn that the others stop too.
            return leave(Release.Cause.NO_QUORUM, "no other voter has answered for " + answerTimeout().toMinutes() + " minutes");
        }
        if (hasLasted(twoVotersSinceNanos, TWO_VOTERS_TIMEOUT, nowNanos)) {
            return leave(Release.Cause.TWO_VOTERS, "a cluster of two voters has no quorum during any restart");
        }
        if (round.isSpare(voter -> round.stays(voter) || round.yields(voter))) {
            claimedNanos = OptionalLong.of(claimedNanos.orElse(nowNanos));
            return new Step.Claim();
        }
        claimedNanos = OptionalLong.empty();
        return new Step.Wait(notice(round, nowNanos), round.successor());
    }

    private Duration answerTimeout() {
        return sightings.values().stream().anyMatch(last -> last.phase() == StopPhase.STAYING) ? STAYING_TIMEOUT : NO_ANSWER_TIMEOUT;
    }

    private long lastAnswerNanos() {
        return sightings.values().stream().mapToLong(Sighting::atNanos).max().orElse(askedNanos);
    }

    private static Step leave(Release.Cause cause, String reason) {
        return new Step.Leave(new Release(cause, reason));
    }

    private static boolean hasLasted(OptionalLong sinceNanos, Duration timeout, long nowNanos) {
        return sinceNanos.isPresent() && nowNanos - sinceNanos.getAsLong() >= timeout.toNanos();
    }

    private static boolean isMajority(List<ClusterMember> voters, Predicate<ClusterMember> counts) {
        return voters.stream().filter(counts).count() > voters.size() / 2;
    }

    /** True if another voter was asked to stop too, and no voter is left to wait for. */
    private boolean isShutdown(Round round, long nowNanos) {
        return round.others().anyMatch(this::wasAsked) && round.others().allMatch(voter -> wasAsked(voter) || isDown(voter, round.self(), nowNanos));
    }

    private boolean wasAsked(ClusterMember voter) {
        return sightings.containsKey(voter.id()) && sightings.get(voter.id()).phase() != StopPhase.STAYING;
    }

    private boolean isDown(ClusterMember voter, ConsensusStatus self, long nowNanos) {
        Sighting last = sightings.get(voter.id());
        return voter.id() != self.leader()
                && (last == null ? nowNanos - askedNanos >= SILENCE_TIMEOUT.toNanos() : nowNanos - last.atNanos() >= NO_QUORUM_TIMEOUT.toNanos());
    }

    private Notice notice(Round round, long nowNanos) {
        String reason = "this member was asked to stop, but serves on, because the other voters would be no quorum";
        List<String> missing = round.others().filter(voter -> !round.stays(voter) && !round.isUnlisted(voter)).map(ClusterMember::name).sorted().toList();
        if (missing.isEmpty()) {
            return Notice.waiting(reason + (twoVotersSinceNanos.isPresent()
                    ? "; as one of two voters it waits at most " + TWO_VOTERS_TIMEOUT.toMinutes() + " minutes for a list without it"
                    : "; it waits for a change of the members"));
        }
        reason += "; down, behind or stopping: " + String.join(", ", missing) + ". A second signal stops it at once";
        return nowNanos - askedNanos < OPERATOR_TIMEOUT.toNanos() ? Notice.waiting(reason) : Notice.forOperator(reason, new Notice.Advice.Start(missing));
    }

    /** The facts of one round. */
    private record Round(ClusterView view, ConsensusStatus self) {

        List<ClusterMember> voters() {
            return view.members().stream().filter(member -> !member.learner()).toList();
        }

        Stream<ClusterMember> others() {
            return voters().stream().filter(voter -> voter.id() != self.id());
        }

        private boolean isVoter() {
            return voters().stream().anyMatch(voter -> voter.id() == self.id());
        }

        /** True if a peer has this member as a voter, and this member has not applied its own addition yet, as just after a start. */
        boolean isUnawareVoter() {
            return view.member(self.id()).isEmpty() && view.survey().all(PeerState.InCluster.class).values().stream()
                    .anyMatch(state -> state.clusterId() == view.clusterId() && state.member(self.id()).filter(member -> !member.learner()).isPresent());
        }

        /** A member without this bundle tells neither its leader nor its position. */
        private boolean isHealthy(ClusterMember member) {
            return member.id() != self.id() && view.isLive(member) && !(view.answerOf(member).orElseThrow() instanceof PeerState.Running state
                    && (state.leader() == 0 || state.applied() < self.commit() - Coordinator.MAX_LAG_ENTRIES));
        }

        boolean stays(ClusterMember member) {
            return isHealthy(member) && !view.isLeaving(member);
        }

        /** Between two claims that exclude each other, the one with the higher id is withdrawn. */
        boolean yields(ClusterMember voter) {
            return isHealthy(voter) && view.stopPhase(voter) == StopPhase.CLAIMING && Long.compareUnsigned(voter.id(), self.id()) > 0;
        }

        /** True if the quorum does not need this member. */
        boolean isSpare(Predicate<ClusterMember> counts) {
            return !isVoter() || isMajority(voters(), counts);
        }

        /** The coordinator makes one change at a time, and may have chosen it before the claim: a promotion, or the removal of a voter that runs. */
        boolean isSpareAfterAnyChange() {
            Stream<List<ClusterMember>> promotions = view.members().stream().filter(ClusterMember::learner)
                    .map(learner -> Stream.concat(voters().stream(), Stream.of(learner)).toList());
            Stream<List<ClusterMember>> removals = others().filter(this::isUnlisted)
                    .map(removed -> voters().stream().filter(voter -> voter.id() != removed.id()).toList());
            return Stream.concat(promotions, removals).filter(next -> next.stream().anyMatch(voter -> voter.id() == self.id()))
                    .allMatch(next -> isMajority(next, this::stays));
        }

        /** The lists of the members that were not asked to stop; the others may be outdated. */
        private Stream<PeerList> currentLists() {
            return view.survey().running(view.clusterId()).stream().filter(state -> state.stop() == StopPhase.STAYING).map(state -> state.peer().list())
                    .filter(PeerList::isComplete);
        }

        boolean isUnlisted(ClusterMember member) {
            return currentLists().anyMatch(list -> !view.isIn(list, member));
        }

        /** True if this member is one of two voters, and no list promises its removal or a third voter. */
        boolean isOneOfTwo() {
            return isVoter() && voters().size() == 2 && !isUnlisted(view.member(self.id()).orElseThrow())
                    && currentLists().noneMatch(list -> list.urls().size() > 2);
        }

        /** A voter that leaves the list is the second choice: it has the current list, and can remove the others that leave. */
        Optional<ClusterMember> successor() {
            return others().filter(voter -> self.isLeader() && isHealthy(voter) && view.stopPhase(voter) == StopPhase.STAYING
                    && view.answerOf(voter).orElseThrow() instanceof PeerState.Running).min(Comparator.comparing(this::isUnlisted));
        }
    }
}
