package io.tenon.raft.core;

import com.google.protobuf.ByteString;
import io.tenon.api.consensus.ConsensusStatus;
import io.tenon.api.consensus.Entry;
import io.tenon.api.consensus.LogMark;
import io.tenon.api.consensus.Message;
import io.tenon.api.consensus.Snapshot;
import java.util.List;
import java.util.Optional;

/** Follows the leader's messages, and campaigns when none came for an election timeout. */
final class Follower implements Role {
    private final Member member;
    private long leader;
    /** Present while the transport says that the leader's process has ended, until the leader is heard again. */
    private Optional<EarlyCampaign> early = Optional.empty();
    /** The highest index that was acknowledged to this term's leader. */
    private long acknowledged;

    Follower(Member member, long leader) {
        this.member = member;
        this.leader = leader;
    }

    @Override
    public ConsensusStatus.Role kind() {
        return ConsensusStatus.Role.FOLLOWER;
    }

    @Override
    public long leader() {
        return leader;
    }

    void forgetLeader() {
        // Reads by lease rely on followers that do not vote while they know a leader.
        if (!member.options().has(RaftFeature.LEASE_READS)) {
            leader = 0;
            early = Optional.empty();
        }
    }

    /** Often reported long before the election timer fires. */
    void unreachable(long peer) {
        if (peer == leader && early.isEmpty()) {
            early = Optional.of(new EarlyCampaign(member, leader));
        }
    }

    boolean campaignsEarly() {
        return early.isPresent();
    }

    void otherCampaigns() {
        early.ifPresent(EarlyCampaign::withdraw);
    }

    @Override
    public void tick() {
        member.tickElection();
        if (member.role() == this) {
            early.ifPresent(EarlyCampaign::tick);
        }
    }

    @Override
    public StepResult receive(Message message) {
        switch (message.type()) {
            case APPEND -> {
                hear(message);
                append(message);
            }
            case HEARTBEAT -> {
                hear(message);
                member.log().commitTo(message.commit());
                member.out().heartbeatResponse(message.from(), member.term(), message.context());
            }
            case SNAPSHOT -> {
                hear(message);
                accepted(message, restores(message.snapshot()) ? member.log().lastIndex() : member.log().commit());
            }
            case PROPOSE -> {
                return proposeEntries(message.entries());
            }
            case TRANSFER_LEADER -> transferLeader(message.from());
            // A member that was removed, or not yet added, may hear of a transfer that began before.
            case TIMEOUT_NOW -> {
                if (!member.yieldsToOthers()) {
                    member.campaign(CampaignType.TRANSFER);
                }
            }
            case READ_INDEX -> {
                return passOn(message.from(), message.entries().getFirst().data());
            }
            case READ_INDEX_RESPONSE -> member.out().readAnswered(message.index(), message.entries().getFirst().data());
            case PRE_VOTE_RESPONSE -> early.ifPresent(campaign -> campaign.answered(message));
            case APPEND_RESPONSE, HEARTBEAT_RESPONSE, VOTE, VOTE_RESPONSE, PRE_VOTE -> { }
        }
        return StepResult.TAKEN;
    }

    /** The leader lives. */
    private void hear(Message message) {
        member.restartElectionTimer();
        leader = message.from();
        early = Optional.empty();
    }

    private void append(Message message) {
        RaftLog log = member.log();
        if (message.index() < log.commit()) {
            // Committed entries agree with every leader: answer with the commit index, so that they are not sent again.
            accepted(message, log.commit());
        } else if (log.matches(message.index(), message.logTerm())) {
            long before = log.commit();
            long agreed = log.accept(message);
            // A leader that sends entries again, or nothing new, needs the answer.
            boolean tellsCommitAlone = message.entries().isEmpty() && log.commit() > before;
            if (!tellsCommitAlone || agreed > acknowledged || !member.options().has(RaftFeature.QUIET_COMMITS)) {
                accepted(message, agreed);
            }
        } else {
            LogMark hint = log.lastNotAbove(Math.min(message.index(), log.lastIndex()), message.logTerm());
            member.out().appendRefused(message.from(), member.term(), message.index(), hint);
        }
    }

    /** True if the snapshot replaced the log; false if the log already holds its entry, or the snapshot is not for this member. */
    private boolean restores(Snapshot snapshot) {
        RaftLog log = member.log();
        if (snapshot.index() <= log.commit() || !isFor(snapshot)) {
            return false;
        }
        if (log.matches(snapshot.index(), snapshot.term())) {
            log.commitTo(snapshot.index());
            return false;
        }
        member.restore(snapshot);
        return true;
    }

    private boolean isFor(Snapshot snapshot) {
        var state = snapshot.confState();
        return state.voters().contains(member.id()) || state.learners().contains(member.id())
                || state.votersOutgoing().contains(member.id());
    }

    private void accepted(Message message, long index) {
        acknowledged = Math.max(acknowledged, index);
        member.out().appendAccepted(message.from(), member.term(), index);
    }

    @Override
    public StepResult proposeEntries(List<Entry> drafts) {
        if (leader == 0 || member.options().has(RaftFeature.NO_PROPOSAL_FORWARDING)) {
            return StepResult.NO_LEADER;
        }
        member.out().propose(leader, drafts);
        return StepResult.TAKEN;
    }

    @Override
    public StepResult readIndex(ByteString context) {
        return passOn(member.id(), context);
    }

    private StepResult passOn(long origin, ByteString context) {
        if (leader == 0) {
            return StepResult.NO_LEADER;
        }
        member.out().readIndex(leader, origin, context);
        return StepResult.TAKEN;
    }

    @Override
    public void transferLeader(long target) {
        // The leader would refuse writes for an election timeout, while it waits for a campaign that never comes.
        if (leader != 0 && !(target == member.id() && member.refusesLeadership())) {
            member.out().transferLeader(leader, target, member.term());
        }
    }
}
