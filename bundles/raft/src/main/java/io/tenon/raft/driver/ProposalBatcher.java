package io.tenon.raft.driver;

import com.google.protobuf.ByteString;
import io.tenon.api.consensus.ConsensusStatus;
import io.tenon.api.consensus.Entry;
import io.tenon.api.consensus.EntryType;
import io.tenon.api.consensus.LogMark;
import io.tenon.api.consensus.Message;
import io.tenon.api.consensus.MessageType;
import io.tenon.api.consensus.Proposal;
import io.tenon.api.consensus.Proposal.DropReason;
import io.tenon.api.consensus.Snapshot;
import io.tenon.api.loop.Inbox;
import io.tenon.raft.core.Input;
import io.tenon.raft.core.RaftCore;
import io.tenon.raft.core.StepResult;
import io.tenon.spi.consensus.MessageSink;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/** Gives this member's own proposals to the core or forwards them to the leader, and tells each its outcome. Owned by the raft loop. */
final class ProposalBatcher {
    /** Proposals in one core step, and their payload bytes (exceeded by one chunk at most). */
    static final int MAX_PROPOSALS_PER_STEP = 2_048;
    static final long MAX_PROPOSAL_BYTES_PER_STEP = 1 << 20;
    static final int PROPOSAL_CHUNK = 16;

    private final RaftCore core;
    private final Inbox<Proposal> inbox;
    private final Inbox<Proposal> urgent;
    private final AtomicInteger urgentInInbox;
    private final MessageSink peers;
    /** Made once: until a method is optimized, the JVM makes such an object by a native call. */
    private final Consumer<Proposal> gatherProposal = this::gatherFromInbox;
    private final Consumer<Proposal> gatherUrgent = this::gather;
    /** Proposals for the next core step, and the payloads of those that are normal entries. */
    private final List<Proposal> proposals = new ArrayList<>();
    private List<ByteString> payloads = new ArrayList<>();
    private long proposalBytes;

    ProposalBatcher(RaftCore core, RaftDriver.Inboxes inboxes, MessageSink peers) {
        this.core = core;
        inbox = inboxes.proposals;
        urgent = inboxes.urgent;
        urgentInInbox = inboxes.urgentInProposals;
        this.peers = peers;
    }

    /** Makes one core step of all that wait: one append to the log and one message to each follower, however many there are. */
    int take() {
        proposalBytes = 0;
        // An urgent proposal that found fewer than a chunk waiting is usually in the first chunk, and later urgent ones must not overtake it.
        int chunk = inbox.drain(gatherProposal, PROPOSAL_CHUNK);
        int taken = chunk + takeUrgent();
        while (chunk == PROPOSAL_CHUNK && taken < MAX_PROPOSALS_PER_STEP && proposalBytes < MAX_PROPOSAL_BYTES_PER_STEP) {
            chunk = inbox.drain(gatherProposal, PROPOSAL_CHUNK);
            taken += chunk;
        }
        proposeGathered();
        return taken;
    }

    /** The proposer limits the memory of urgent proposals. Their number is read first, because one that comes later may follow a new one in the inbox. */
    private int takeUrgent() {
        int count = Math.min(urgent.size(), MAX_PROPOSALS_PER_STEP / 2);
        return urgentInInbox.get() == 0 ? urgent.drain(gatherUrgent, count) : 0;
    }

    private void gatherFromInbox(Proposal proposal) {
        if (proposal.isUrgent()) {
            urgentInInbox.decrementAndGet();
        }
        gather(proposal);
    }

    private void gather(Proposal proposal) {
        if (proposal.isAbandoned()) {
            proposal.dropped(DropReason.ABANDONED);
            return;
        }
        OptionalLong term = proposal.onlyInTerm();
        if (term.isPresent() && !(core.status().isLeader() && core.status().term() == term.getAsLong())) {
            proposal.dropped(DropReason.DEPOSED);
            return;
        }
        proposalBytes += proposal.data().size();
        if (proposal.type() == EntryType.NORMAL) {
            proposals.add(proposal);
            payloads.add(proposal.data());
        } else if (core.awaitsInheritedEntries()) {
            // The core would log an empty entry instead, as etcd does, and the change would time out. The change of leader is not over yet.
            proposal.dropped(DropReason.TRANSFERRING);
        } else {
            // Earlier proposals keep their place in the order.
            proposeGathered();
            proposals.add(proposal);
            propose(new Input.ProposeConfChange(proposal.type(), proposal.data()));
        }
    }

    private void proposeGathered() {
        if (!proposals.isEmpty()) {
            List<ByteString> step = payloads;
            payloads = new ArrayList<>(step.size());
            propose(new Input.Propose(step));
        }
    }

    /** The core forwards proposals as etcd does. A leader that accepts their term gets them from here, so that a change of leader loses none (ADR 46). */
    private void propose(Input gathered) {
        ConsensusStatus now = core.status();
        if (now.isLeader() || now.leader() == 0) {
            answerProposals(core.step(gathered));
            return;
        }
        switch (peers.forwardingTo(now.leader())) {
            case UNREACHABLE -> answerProposals(StepResult.NO_LEADER);
            case WITHOUT_TERM -> answerProposals(core.step(gathered));
            case WITH_TERM -> {
                List<Entry> entries = new ArrayList<>(proposals.size());
                for (Proposal proposal : proposals) {
                    entries.add(new Entry(0, 0, proposal.type(), proposal.data()));
                    proposal.forwarded(now.term());
                }
                proposals.clear();
                peers.send(List.of(new Message(MessageType.PROPOSE, now.leader(), now.id(), now.term(), 0, 0, entries, 0, Snapshot.EMPTY, false, 0,
                        ByteString.EMPTY)));
            }
        }
    }

    private void answerProposals(StepResult result) {
        switch (result) {
            case TAKEN -> {
                ConsensusStatus now = core.status();
                long index = now.lastIndex() - proposals.size();
                for (Proposal proposal : proposals) {
                    proposal.accepted(now.isLeader() ? new LogMark(now.term(), ++index) : LogMark.ZERO);
                }
            }
            case NO_LEADER, UNKNOWN_PEER -> proposals.forEach(proposal -> proposal.dropped(DropReason.NO_LEADER));
            case TRANSFERRING -> proposals.forEach(proposal -> proposal.dropped(DropReason.TRANSFERRING));
            case TOO_MUCH_UNCOMMITTED -> proposals.forEach(proposal -> proposal.dropped(DropReason.TOO_MUCH_UNCOMMITTED));
        }
        proposals.clear();
    }
}
