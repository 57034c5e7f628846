package io.tenon.raft.core;

import io.tenon.api.consensus.ConfChange;
import io.tenon.api.consensus.HardState;
import io.tenon.api.consensus.LogMark;
import io.tenon.api.consensus.Message;
import io.tenon.api.consensus.MessageType;
import io.tenon.api.consensus.Snapshot;
import io.tenon.spi.election.ElectionRule;
import java.util.Collections;
import java.util.EnumSet;
import java.util.Set;
import java.util.SplittableRandom;

/** The state that all roles share: term and vote, log, configuration, rules and the election timer; and the changes between roles. */
final class Member {
    /** A stalled member campaigns later by this many election timeouts: the others have two attempts before it. */
    private static final int STALL_DELAY_ELECTIONS = 4;

    private final CoreOptions options;
    private final RaftLog log;
    private final Outbox.Builder out;
    private final SplittableRandom random;
    private Configuration configuration;
    /** The state machine's configuration while a snapshot has overtaken it; else the same as {@code configuration}. */
    private Configuration overtaken;
    /** Immutable; a change replaces the set. */
    private Set<ElectionRule> rules = Set.of();
    /** The place of the snapshot that replaced the log last: the configuration holds everything up to there. */
    private long restoredIndex;
    /** Without data: the node makes that when it sends a snapshot. */
    private Snapshot newestSnapshot;
    private long term;
    private long vote;
    private Role role;
    /** A long, because a learner without a leader counts for as long as it runs. */
    private long electionElapsedTicks;
    /** Drawn from {@code electionTicks} up to twice as many, so that timers of equal members rarely fire together. */
    private int electionTimeoutTicks;
    /** The member is about to stop, or to replace a part that a leader needs. */
    private boolean leaving;
    /** The member could not do a leader's work at the moment. */
    private boolean stalled;

    Member(CoreOptions options, InitialState start, RaftLog log) {
        this.options = options;
        this.log = log;
        out = new Outbox.Builder(options.id());
        random = new SplittableRandom(options.seed());
        configuration = Configuration.of(start.confState());
        overtaken = configuration;
        newestSnapshot = start.snapshot().withoutData();
        term = start.hardState().term();
        vote = start.hardState().vote();
        changeRules(start.rules());
        drawElectionTimeout();
        role = new Follower(this, 0);
    }

    long id() {
        return options.id();
    }

    CoreOptions options() {
        return options;
    }

    RaftLog log() {
        return log;
    }

    Outbox.Builder out() {
        return out;
    }

    Configuration configuration() {
        return configuration;
    }

    Configuration configurationAt(long appliedIndex) {
        return appliedIndex < restoredIndex ? overtaken : configuration;
    }

    Snapshot newestSnapshot() {
        return newestSnapshot;
    }

    long term() {
        return term;
    }

    long vote() {
        return vote;
    }

    Role role() {
        return role;
    }

    HardState hardState() {
        return new HardState(term, vote, log.commit());
    }

    /** The rules in force, in the order of their declaration. */
    Set<ElectionRule> rules() {
        return rules;
    }

    boolean has(ElectionRule rule) {
        return rules.contains(rule);
    }

    boolean hasAllRules() {
        return rules.size() == ElectionRule.values().length;
    }

    void changeRules(Set<ElectionRule> newRules) {
        if (newRules.equals(rules)) {
            return;
        }
        boolean resignedBefore = has(ElectionRule.RESIGN_WITHOUT_QUORUM);
        rules = newRules.isEmpty() ? Set.of() : Collections.unmodifiableSet(EnumSet.copyOf(newRules));
        if (role instanceof Leader leader) {
            leader.rulesChanged();
            if (!resignedBefore && has(ElectionRule.RESIGN_WITHOUT_QUORUM)) {
                // No peer was asked to answer before now: the window begins here, and every member counts as active.
                restartElectionTimer();
                leader.assumeAllActive();
            }
        }
    }

    // --- Messages: what their term says, before a role sees them.

    StepResult receive(Message message) {
        if (message.term() > term) {
            if (isVoteRequest(message) && protectsLeaderFrom(message)) {
                return StepResult.TAKEN;
            }
            takeHigherTerm(message);
        } else if (message.term() != 0 && message.term() < term) {
            answerLowerTerm(message);
            return StepResult.TAKEN;
        }
        if (isVoteRequest(message)) {
            if (role instanceof Follower follower) {
                follower.otherCampaigns();
            }
            voteOn(message);
            return StepResult.TAKEN;
        }
        return role.receive(message);
    }

    private static boolean isVoteRequest(Message message) {
        return message.type() == MessageType.VOTE || message.type() == MessageType.PRE_VOTE;
    }

    /** A leader that was heard of within an election timeout is live: vote requests of other members are not even answered (thesis 4.2.3). */
    private boolean protectsLeaderFrom(Message message) {
        return has(ElectionRule.PROTECT_LIVE_LEADER) && role.leader() != 0 && electionElapsedTicks < options.electionTicks()
                && !CampaignType.isForced(message.context());
    }

    private void takeHigherTerm(Message message) {
        switch (message.type()) {
            // A pre-vote never changes a term, and a granted one is for a term that has not begun.
            case PRE_VOTE -> { }
            case PRE_VOTE_RESPONSE -> {
                // An early campaign must not restart the election timer; the higher term is learned when the timer has fired.
                if (message.reject() && !(role instanceof Follower follower && follower.campaignsEarly())) {
                    becomeFollower(message.term(), 0);
                }
            }
            case APPEND, HEARTBEAT, SNAPSHOT -> becomeFollower(message.term(), message.from());
            default -> becomeFollower(message.term(), 0);
        }
    }

    private void answerLowerTerm(Message message) {
        switch (message.type()) {
            case HEARTBEAT, APPEND -> {
                // Without an answer, a deposed leader would never step down, and a member whose term ran ahead while it was cut off could never
                // rejoin: the others ignore votes at its higher term (checkquorum.txt).
                if (has(ElectionRule.ANSWER_STALE_LEADER)) {
                    out.appendAccepted(message.from(), term, 0);
                }
            }
            // Pre-votes of an older term are answered, or members that differ in their rules can block each other.
            case PRE_VOTE -> out.voteRefused(MessageType.PRE_VOTE_RESPONSE, message.from(), term);
            default -> { }
        }
    }

    /** Learners vote too: the candidate may know a newer configuration in which they are voters (campaign_learner_must_vote.txt). */
    private void voteOn(Message message) {
        boolean preVote = message.type() == MessageType.PRE_VOTE;
        MessageType answer = preVote ? MessageType.PRE_VOTE_RESPONSE : MessageType.VOTE_RESPONSE;
        boolean free = vote == message.from() || (vote == 0 && role.leader() == 0) || (preVote && message.term() > term);
        boolean granted = free && log.isUpToDate(message.index(), message.logTerm());
        if (!granted) {
            out.voteRefused(answer, message.from(), term);
        } else {
            // A pre-vote is answered with the requested term: with this member's older term the answer would be ignored.
            out.voteGranted(answer, message.from(), message.term());
            if (!preVote) {
                restartElectionTimer();
                vote = message.from();
            }
        }
        out.trace(new TraceEvent.Voted(message.from(), message.term(), granted));
    }

    // --- The election timer.

    void tickElection() {
        electionElapsedTicks++;
        if (isPromotable() && electionElapsedTicks >= electionTimeoutTicks && !yieldsToOthers()) {
            restartElectionTimer();
            campaign();
        }
    }

    long electionElapsedTicks() {
        return electionElapsedTicks;
    }

    /** Counts a tick for a leader; true when a whole election timeout has passed. */
    boolean tickLeaderSpan() {
        if (++electionElapsedTicks < options.electionTicks()) {
            return false;
        }
        restartElectionTimer();
        return true;
    }

    void restartElectionTimer() {
        electionElapsedTicks = 0;
    }

    void setElectionTimeout(int ticks) {
        electionTimeoutTicks = ticks;
    }

    private void drawElectionTimeout() {
        electionTimeoutTicks = options.electionTicks() + random.nextInt(options.electionTicks());
    }

    /** A member that is no voter, or whose log waits for a snapshot, cannot win. One that is leaving must not, unless no other member can. */
    private boolean isPromotable() {
        return configuration.isVoter(id()) && log.restoring().isEmpty() && (!leaving || configuration.isSoleVoter(id()));
    }

    void beginLeaving() {
        leaving = true;
        if (role instanceof Candidate && !isPromotable()) {
            // The vote for itself stays, so it votes for no other member in this term.
            becomeFollower(term, 0);
        }
    }

    void beginStall() {
        stalled = true;
    }

    void endStall() {
        stalled = false;
    }

    /** A stalled member still campaigns if no other member is elected for long: all may be stalled, or it may have the only log that can win. */
    boolean yieldsToOthers() {
        return stalled && !configuration.isSoleVoter(id())
                && electionElapsedTicks < electionTimeoutTicks + (long) STALL_DELAY_ELECTIONS * options.electionTicks();
    }

    boolean refusesLeadership() {
        return leaving || yieldsToOthers();
    }

    void endLeaving() {
        if (leaving && role instanceof Follower) {
            // Without a transport it has heard no leader, which is no reason to depose one.
            restartElectionTimer();
        }
        leaving = false;
    }

    // --- Changes of role.

    void campaign() {
        campaign(has(ElectionRule.POLL_BEFORE_CAMPAIGN) ? CampaignType.PRE_VOTE : CampaignType.ELECTION);
    }

    boolean mayCampaign() {
        // No term follows the last one; only a broken peer can lead there.
        return !(role instanceof Leader) && isPromotable() && !log.hasUnappliedConfChange() && term != Long.MAX_VALUE;
    }

    void campaign(CampaignType kind) {
        if (!mayCampaign()) {
            return;
        }
        if (kind == CampaignType.PRE_VOTE) {
            become(new Candidate(this, kind)).requestVotes();
        } else {
            becomeCandidate(kind);
        }
    }

    /** Requests a vote or, by its type, a pre-vote. */
    void requestVote(long voter, long requestedTerm, CampaignType kind) {
        out.voteRequest(kind == CampaignType.PRE_VOTE ? MessageType.PRE_VOTE : MessageType.VOTE, voter, requestedTerm,
                new LogMark(log.lastTerm(), log.lastIndex()), kind.context());
    }

    void becomeCandidate(CampaignType kind) {
        enterTerm(term + 1);
        vote = id();
        become(new Candidate(this, kind)).requestVotes();
    }

    void becomeFollower(long newTerm, long leader) {
        enterTerm(newTerm);
        become(new Follower(this, leader));
    }

    void becomeLeader() {
        enterTerm(term);
        become(new Leader(this)).begin();
    }

    private void enterTerm(long newTerm) {
        if (newTerm < term) {
            throw new IllegalStateException("term " + newTerm + " after " + term);
        }
        if (newTerm != term) {
            term = newTerm;
            vote = 0;
        }
        restartElectionTimer();
        drawElectionTimeout();
    }

    private <R extends Role> R become(R next) {
        role = next;
        out.trace(new TraceEvent.RoleChanged(next.kind(), term, next.leader()));
        return next;
    }

    // --- Configuration and snapshots.

    void applyConfChange(long index, ConfChange change) {
        if (index <= restoredIndex) {
            overtaken = ConfChanger.apply(overtaken, change).configuration();
            return;
        }
        ConfChanger.Result result = ConfChanger.apply(configuration, change);
        configuration = result.configuration();
        overtaken = configuration;
        out.trace(new TraceEvent.ConfigurationChanged(configuration));
        if (role instanceof Leader leader) {
            leader.configurationChanged(result.dropped());
        }
    }

    void restore(Snapshot snapshot) {
        log.restore(snapshot);
        restoredIndex = snapshot.index();
        snapshotTaken(snapshot);
        configuration = Configuration.of(snapshot.confState());
        out.trace(new TraceEvent.SnapshotRestored(snapshot.index(), snapshot.term()));
        out.trace(new TraceEvent.ConfigurationChanged(configuration));
    }

    void snapshotTaken(Snapshot snapshot) {
        if (snapshot.index() > newestSnapshot.index()) {
            newestSnapshot = snapshot.withoutData();
        }
    }
}
