package io.tenon.raft.driver;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.tenon.api.consensus.ConsensusStatus.Role;
import io.tenon.api.consensus.Entry;
import io.tenon.api.consensus.EntryType;
import io.tenon.api.consensus.LogMark;
import io.tenon.api.consensus.Message;
import io.tenon.api.consensus.MessageType;
import io.tenon.api.consensus.Proposal;
import io.tenon.api.consensus.Snapshot;
import io.tenon.raft.driver.DriverHarness.RecordedProposal;
import io.tenon.spi.consensus.MessageSink.Forwarding;
import io.tenon.wire.raftpb.ConfChange;
import io.tenon.wire.raftpb.ConfChangeType;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Proposals that are forwarded during a change of leader, and a member that is leaving. */
class LeaderChangeTest {
    private static final long SELF = DriverHarness.SELF;
    private static final int ELECTION_TICKS = 10;

    private final DriverHarness harness = new DriverHarness();

    private static Message proposal(long term, int bytes) {
        return new Message(MessageType.PROPOSE, SELF, 2, term, 0, 0, List.of(new Entry(0, 0, EntryType.NORMAL, ByteString.copyFrom(new byte[bytes]))), 0,
                Snapshot.EMPTY, false, 0, ByteString.EMPTY);
    }

    private RaftDriver follow(long term) {
        RaftDriver driver = harness.start(DriverHarness.THREE, LogMark.ZERO);
        receive(driver, Message.of(MessageType.HEARTBEAT, SELF, 2, term));
        return driver;
    }

    private RaftDriver transferring() {
        RaftDriver driver = harness.lead();
        driver.transferLeadership(3);
        harness.settle();
        return driver;
    }

    private void receive(RaftDriver driver, Message message) {
        driver.receive(message);
        harness.settle();
    }

    private void ticks(int count) {
        for (int i = 0; i < count; i++) {
            harness.tick();
            harness.settle();
        }
    }

    @Test
    void proposalNamesTheTermForALeaderThatAcceptsIt() {
        harness.forwarding = Forwarding.WITH_TERM;
        RaftDriver driver = follow(4);
        RecordedProposal proposal = new RecordedProposal("a");
        driver.propose(proposal);
        harness.settle();
        assertEquals(List.of(4L), proposal.forwardedTerms);
        Message sent = harness.sent(MessageType.PROPOSE).getFirst();
        assertEquals(List.of(2L, 4L), List.of(sent.to(), sent.term()));
    }

    @Test
    void proposalWaitsWhileTheLeaderIsUnreachable() {
        harness.forwarding = Forwarding.UNREACHABLE;
        RaftDriver driver = follow(4);
        RecordedProposal proposal = new RecordedProposal("a");
        driver.propose(proposal);
        harness.settle();
        assertEquals(List.of(Proposal.DropReason.NO_LEADER), proposal.dropped);
    }

    @Test
    void proposalWithATermIsNeverPassedOn() {
        RaftDriver driver = transferring();
        long term = driver.status().term();
        receive(driver, proposal(term, 1));
        receive(driver, proposal(0, 2));
        assertTrue(driver.holdsForwardedProposals());
        receive(driver, Message.of(MessageType.HEARTBEAT, SELF, 3, term + 1));
        receive(driver, proposal(term, 3));
        receive(driver, proposal(term + 1, 4));
        assertEquals(List.of(2), harness.sent(MessageType.PROPOSE).stream().map(sent -> sent.entries().getFirst().data().size()).toList(), "without a tick");
        assertFalse(driver.holdsForwardedProposals());
    }

    @Test
    void proposalAbandonedInTheQueueIsNotForwarded() {
        RaftDriver driver = follow(4);
        RecordedProposal proposal = new RecordedProposal("a");
        driver.propose(proposal);
        proposal.abandoned = true;
        harness.settle();
        assertEquals(List.of(Proposal.DropReason.ABANDONED), proposal.dropped);
        assertEquals(List.of(), harness.sent(MessageType.PROPOSE));
    }

    @Test
    void keptChangeOfMembersIsNotPassedOn() {
        RaftDriver driver = transferring();
        ByteString removal = ConfChange.newBuilder().setType(ConfChangeType.ConfChangeRemoveNode).setNodeId(2).build().toByteString();
        receive(driver, new Message(MessageType.PROPOSE, SELF, 2, 0, 0, 0, List.of(new Entry(0, 0, EntryType.CONF_CHANGE, removal)), 0, Snapshot.EMPTY,
                false, 0, ByteString.EMPTY));
        receive(driver, proposal(0, 1));
        receive(driver, Message.of(MessageType.HEARTBEAT, SELF, 3, driver.status().term() + 1));
        assertEquals(List.of(EntryType.NORMAL), harness.sent(MessageType.PROPOSE).stream().map(sent -> sent.entries().getFirst().type()).toList());
    }

    @Test
    void proposalWithoutATermIsNotKeptThroughAnOutage() {
        RaftDriver driver = harness.start(DriverHarness.THREE, LogMark.ZERO);
        receive(driver, proposal(0, 1));
        assertTrue(driver.holdsForwardedProposals());
        ticks(3 * ELECTION_TICKS);
        assertFalse(driver.holdsForwardedProposals());
    }

    @Test
    void leaderIgnoresAProposalOfItsEarlierTerm() {
        RaftDriver driver = follow(4);
        while (driver.status().role() != Role.CANDIDATE) {
            ticks(1);
        }
        receive(driver, Message.of(MessageType.VOTE_RESPONSE, SELF, 2, 5));
        long last = driver.status().lastIndex();
        receive(driver, proposal(4, 1));
        receive(driver, proposal(5, 1));
        assertEquals(last + 1, driver.status().lastIndex());
    }

    @Test
    void changeOfMembersWaitsForInheritedEntries() {
        RaftDriver driver = follow(4);
        receive(driver, new Message(MessageType.APPEND, SELF, 2, 4, 0, 0, List.of(new Entry(4, 1, EntryType.NORMAL, ByteString.EMPTY)), 0, Snapshot.EMPTY,
                false, 0, ByteString.EMPTY));
        receive(driver, Message.of(MessageType.TIMEOUT_NOW, SELF, 2, 4));
        receive(driver, Message.of(MessageType.VOTE_RESPONSE, SELF, 2, 5));
        ByteString addLearner = ConfChange.newBuilder().setType(ConfChangeType.ConfChangeAddLearnerNode).setNodeId(4).build().toByteString();
        receive(driver, new Message(MessageType.PROPOSE, SELF, 2, 5, 0, 0, List.of(new Entry(0, 0, EntryType.CONF_CHANGE, addLearner)), 0, Snapshot.EMPTY,
                false, 0, ByteString.EMPTY));
        assertEquals(2, driver.status().lastIndex(), "only the leader's empty entry is logged");

        receive(driver, DriverHarness.accepted(2, 5, 2));
        driver.applied(2);
        harness.settle();

        Entry logged = harness.sent(MessageType.APPEND).stream().flatMap(append -> append.entries().stream()).toList().getLast();
        assertEquals(new Entry(5, 3, EntryType.CONF_CHANGE, addLearner), logged);
    }

    @Test
    void failedTransferLogsAllKeptProposals() {
        RaftDriver driver = transferring();
        long last = driver.status().lastIndex();
        for (int i = 0; i < 1000; i++) {
            receive(driver, proposal(i % 2 * driver.status().term(), 1));
        }
        assertEquals(last, driver.status().lastIndex());
        ticks(ELECTION_TICKS);
        assertEquals(last + 1000, driver.status().lastIndex());
    }

    @Test
    void keptProposalsAreLimitedInBytes() {
        RaftDriver driver = transferring();
        long last = driver.status().lastIndex();
        for (int i = 0; i < 20; i++) {
            receive(driver, proposal(0, 1 << 20));
        }
        ticks(ELECTION_TICKS);
        assertEquals(last + (ForwardedProposals.MAX_KEPT_BYTES >> 20), driver.status().lastIndex());
    }

    @Test
    void timeoutNowIsRepeatedAfterAHeartbeat() {
        RaftDriver driver = transferring();
        receive(driver, DriverHarness.accepted(3, driver.status().term(), driver.status().lastIndex()));
        assertEquals(1, harness.sent(MessageType.TIMEOUT_NOW).size());
        receive(driver, Message.of(MessageType.HEARTBEAT_RESPONSE, SELF, 3, driver.status().term()));
        assertEquals(1, harness.sent(MessageType.TIMEOUT_NOW).size());
    }

    @Test
    void leavingMemberNeitherCampaignsNorTakesOver() {
        RaftDriver driver = follow(4);
        driver.beginLeaving(() -> { });
        receive(driver, Message.of(MessageType.TIMEOUT_NOW, SELF, 2, 4));
        ticks(3 * ELECTION_TICKS);
        assertEquals(Role.FOLLOWER, driver.status().role());
        driver.endLeaving();
        ticks(1);
        assertEquals(Role.FOLLOWER, driver.status().role(), "its timer begins again");
        receive(driver, Message.of(MessageType.TIMEOUT_NOW, SELF, 2, 4));
        assertEquals(Role.CANDIDATE, driver.status().role());
    }

    @Test
    void leavingCandidateDoesNotWin() {
        RaftDriver driver = follow(4);
        receive(driver, Message.of(MessageType.TIMEOUT_NOW, SELF, 2, 4));
        List<Role> confirmed = new ArrayList<>();
        driver.beginLeaving(() -> confirmed.add(driver.status().role()));
        receive(driver, Message.of(MessageType.VOTE_RESPONSE, SELF, 2, 5));
        assertEquals(List.of(Role.FOLLOWER), confirmed);
        assertEquals(Role.FOLLOWER, driver.status().role());
    }

    @Test
    void leavingSoleVoterStillLeads() {
        RaftDriver driver = harness.startAlone();
        driver.beginLeaving(() -> { });
        harness.settle();
        assertTrue(driver.status().isLeader());
    }
}
