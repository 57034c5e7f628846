package io.tenon.raft.driver;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.tenon.api.consensus.ConfChange;
import io.tenon.api.consensus.ConfChange.Kind;
import io.tenon.api.consensus.ConfChange.Step;
import io.tenon.api.consensus.ConfChange.Transition;
import io.tenon.api.consensus.ConfState;
import io.tenon.api.consensus.Entry;
import io.tenon.api.consensus.EntryType;
import io.tenon.api.consensus.HardState;
import io.tenon.api.consensus.LogMark;
import io.tenon.api.consensus.Proposal.DropReason;
import io.tenon.raft.core.ConfChangeCodec;
import io.tenon.raft.driver.DriverHarness.RecordedProposal;
import io.tenon.raft.driver.DriverHarness.RecordedRead;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class SingleMemberDriverTest {
    private final DriverHarness driverHarness = new DriverHarness();

    @Test
    void campaignsAtOnceAndLeadsOnlyWhenItsVoteIsDurable() {
        var driver = driverHarness.startAlone();
        driverHarness.steps();
        assertFalse(driver.status().isLeader());
        assertEquals(1, driverHarness.log.waiting.size());
        var vote = driverHarness.log.waiting.peek();
        assertEquals(new HardState(1, DriverHarness.SELF, 0), vote.hardState().orElseThrow());
        assertTrue(vote.mustSync());
        assertTrue(vote.entries().isEmpty());

        driverHarness.log.sync();
        driverHarness.steps();
        assertTrue(driver.status().isLeader());
        assertEquals(1, driver.status().term());
        assertEquals(0, driver.status().commit());
        assertTrue(driverHarness.committed.isEmpty());

        driverHarness.log.sync();
        driverHarness.steps();
        assertEquals(1, driver.status().commit());
        assertEquals(1, driverHarness.committed.size());
        assertEquals(driver.status().leader(), driverHarness.statuses.getLast().leader());
    }

    @Test
    void ticksOncePerSecondWithoutPeers() {
        driverHarness.startLeading();
        assertEquals(TimeUnit.MILLISECONDS.toNanos(100), driverHarness.wakeAtNanos(), "its commit index is still to be written");
        driverHarness.tick();
        driverHarness.settle();
        assertTrue(driverHarness.wakeAtNanos() > TimeUnit.SECONDS.toNanos(1));
    }

    @Test
    void entryIsCommittedOnlyWhenDurable() {
        var driver = driverHarness.startLeading();
        var proposal = new RecordedProposal("a");
        driver.propose(proposal);
        driverHarness.steps();
        assertEquals(List.of(new LogMark(1, 2)), proposal.accepted);
        assertEquals(List.of(), driverHarness.committedText());
        assertEquals(1, driver.status().commit());

        driverHarness.log.sync();
        assertEquals(List.of(), driverHarness.committedText());
        driverHarness.steps();
        assertEquals(List.of("a"), driverHarness.committedText());
        assertEquals(2, driver.status().commit());
    }

    @Test
    void proposalsDuringWriteAreCommittedInOrder() {
        var driver = driverHarness.startLeading();
        for (String text : List.of("a", "b", "c")) {
            driver.propose(new RecordedProposal(text));
            driverHarness.steps();
        }
        assertEquals(3, driverHarness.log.waiting.size());
        driverHarness.log.sync();
        driverHarness.steps();
        assertEquals(List.of("a"), driverHarness.committedText());
        driverHarness.log.syncAll();
        driverHarness.steps();
        assertEquals(List.of("a", "b", "c"), driverHarness.committedText());
    }

    @Test
    void waitingProposalsShareOneAppend() {
        var driver = driverHarness.startLeading();
        int before = driverHarness.log.taken.size();
        var proposals = new ArrayList<RecordedProposal>();
        for (int i = 0; i < 500; i++) {
            proposals.add(new RecordedProposal("p" + i));
            driver.propose(proposals.getLast());
        }
        driverHarness.step();
        assertEquals(before + 1, driverHarness.log.taken.size());
        assertEquals(500, driverHarness.log.taken.getLast().entries().size());
        assertEquals(List.of(new LogMark(1, 501)), proposals.getLast().accepted);
        driverHarness.log.sync();
        int offers = driverHarness.offers;
        driverHarness.step();
        assertEquals(offers + 1, driverHarness.offers);
        assertEquals(500, driverHarness.committedText().size());
    }

    @Test
    void writeIncludesCommitIndexOfPreviousBatch() {
        var driver = driverHarness.startLeading();
        driver.propose(new RecordedProposal("a"));
        driverHarness.settle();
        int before = driverHarness.log.taken.size();
        driver.propose(new RecordedProposal("b"));
        driverHarness.settle();
        assertEquals(before + 1, driverHarness.log.taken.size());
        assertEquals(2, driverHarness.log.taken.getLast().hardState().orElseThrow().commit());
        driverHarness.tick();
        assertEquals(before + 2, driverHarness.log.taken.size());
        assertFalse(driverHarness.log.taken.getLast().mustSync());
        assertEquals(3, driverHarness.log.taken.getLast().hardState().orElseThrow().commit());
        driverHarness.settle();
        driverHarness.tick();
        assertEquals(before + 2, driverHarness.log.taken.size());
    }

    @Test
    void entriesRefusedByFullApplyLoopAreOfferedAgain() {
        var driver = driverHarness.startLeading();
        driverHarness.sinkFull = true;
        driver.propose(new RecordedProposal("a"));
        driverHarness.settle();
        driver.propose(new RecordedProposal("b"));
        driverHarness.settle();
        assertEquals(List.of(), driverHarness.committedText());
        driverHarness.sinkFull = false;
        driver.applied(1);
        driverHarness.steps();
        assertEquals(List.of("a", "b"), driverHarness.committedText());
    }

    /** It leads, and has committed neither the entry of an earlier term nor its own. */
    private RaftDriver leadWithAnOldEntry() {
        driverHarness.log.durable.add(new Entry(3, 1, EntryType.NORMAL, ByteString.copyFromUtf8("old")));
        driverHarness.log.durableState = new HardState(3, DriverHarness.SELF, 0);
        var driver = driverHarness.startAlone();
        driverHarness.steps();
        driverHarness.log.sync();
        driverHarness.steps();
        assertTrue(driver.status().isLeader());
        return driver;
    }

    @Test
    void readWaitsForFirstEntryOfTerm() {
        var driver = leadWithAnOldEntry();
        var first = new RecordedRead();
        var second = new RecordedRead();
        driver.readIndex(first);
        driver.readIndex(second);
        driverHarness.steps();
        assertEquals(List.of(), first.confirmed);
        driverHarness.settle();
        assertEquals(List.of(2L), first.confirmed);
        assertEquals(List.of(2L), second.confirmed);
        assertEquals(List.of("old"), driverHarness.committedText());
    }

    @Test
    void soleVoterEndsWhenMemberIsAdded() {
        var driver = leadWithAnOldEntry();
        assertFalse(driver.decidesAloneSince(Long.MAX_VALUE - 1), "the old entry may have been acknowledged, and is not committed here");
        driverHarness.settle();
        assertFalse(driver.decidesAloneSince(1));
        assertTrue(driver.decidesAloneSince(2));
        driver.propose(new RecordedProposal("a"));
        driverHarness.settle();
        assertTrue(driver.decidesAloneSince(2));

        var change = new ConfChange(true, 7, Transition.AUTO, List.of(new Step(Kind.ADD_LEARNER, 9)), ByteString.EMPTY);
        driver.applied(3);
        driver.propose(new RecordedProposal(EntryType.CONF_CHANGE, ConfChangeCodec.encode(change)));
        driverHarness.settle();
        driver.applyConfChange(change, state -> { });
        driverHarness.step();
        assertFalse(driver.decidesAloneSince(Long.MAX_VALUE - 1));
    }

    @Test
    void readFailsWithoutLeader() {
        var driver = driverHarness.startAlone();
        var recordedRead = new RecordedRead();
        driver.readIndex(recordedRead);
        driverHarness.steps();
        assertEquals(1, recordedRead.failures);
        var proposal = new RecordedProposal("a");
        driver.propose(proposal);
        driverHarness.steps();
        assertEquals(List.of(DropReason.NO_LEADER), proposal.dropped);
    }

    @Test
    void refusesProposalsWhenTheInboxIsFull() {
        var driver = driverHarness.startLeading();
        for (int i = 0; i < RaftDriver.MOST_PROPOSALS; i++) {
            driver.propose(new RecordedProposal("x"));
        }
        var last = new RecordedProposal("y");
        driver.propose(last);
        assertEquals(List.of(DropReason.BUSY), last.dropped);
        driverHarness.settle();
        assertEquals(RaftDriver.MOST_PROPOSALS, driverHarness.committedText().size());
    }

    @Test
    void urgentProposalOvertakesAFullInbox() {
        var driver = driverHarness.startLeading();
        for (int i = 0; i < RaftDriver.MOST_PROPOSALS; i++) {
            driver.propose(new RecordedProposal("x"));
        }
        var expiry = new RecordedProposal("expiry");
        expiry.urgent = true;
        driver.propose(expiry);
        driverHarness.settle();
        assertEquals(List.of(), expiry.dropped);
        assertEquals(ProposalBatcher.PROPOSAL_CHUNK, driverHarness.committedText().indexOf("expiry"));
        assertEquals(RaftDriver.MOST_PROPOSALS + 1, driverHarness.committedText().size());
    }

    @Test
    void urgentProposalsKeepTheirOrder() {
        var driver = driverHarness.startLeading();
        for (String text : List.of("checkpoint", "renewal")) {
            var urgent = new RecordedProposal(text);
            urgent.urgent = true;
            driver.propose(urgent);
            for (int i = 0; i < ProposalBatcher.PROPOSAL_CHUNK; i++) {
                driver.propose(new RecordedProposal("x"));
            }
        }
        driverHarness.settle();
        assertEquals(List.of("checkpoint", "renewal"), driverHarness.committedText().stream().filter(text -> !text.equals("x")).toList());
    }

    @Test
    void urgentProposalsThatComeDuringAStepKeepTheirOrder() {
        var driver = driverHarness.startLeading();
        var first = new RecordedProposal("x");
        first.onGathered = () -> List.of("checkpoint", "renewal").forEach(text -> {
            var urgent = new RecordedProposal(text);
            urgent.urgent = true;
            driver.propose(urgent);
        });
        driver.propose(first);
        for (int i = 1; i < ProposalBatcher.PROPOSAL_CHUNK; i++) {
            driver.propose(new RecordedProposal("x"));
        }
        driverHarness.settle();
        assertEquals(List.of("checkpoint", "renewal"), driverHarness.committedText().stream().filter(text -> !text.equals("x")).toList());
    }

    @Test
    void urgentProposalFollowsThoseThatAStepHasLeft() {
        var driver = driverHarness.startLeading();
        var last = new RecordedProposal("last");
        last.urgent = true;
        for (int i = 0; i < ProposalBatcher.PROPOSAL_CHUNK + ProposalBatcher.MAX_PROPOSALS_PER_STEP; i++) {
            var proposal = new RecordedProposal("x");
            proposal.urgent = true;
            if (i == 0) {
                proposal.onAccepted = () -> driver.propose(last);
            }
            driver.propose(proposal);
        }
        driverHarness.settle();
        assertEquals("last", driverHarness.committedText().getLast());
    }

    @Test
    void keepsOrderWhenTheLogRefuses() {
        var driver = driverHarness.startLeading();
        driverHarness.log.capacity = 1;
        for (String text : List.of("a", "b", "c", "d")) {
            driver.propose(new RecordedProposal(text));
            driverHarness.step();
        }
        assertEquals(1, driverHarness.log.waiting.size());
        assertEquals(List.of(), driverHarness.committedText());
        driverHarness.settle();
        assertEquals(List.of("a", "b", "c", "d"), driverHarness.committedText());
    }

    @Test
    void replaysCommittedEntriesFromTheLogInPages() {
        int count = 3_000;
        for (int i = 1; i <= count; i++) {
            driverHarness.log.durable.add(new Entry(1, i, EntryType.NORMAL, ByteString.copyFrom(new byte[1_000])));
        }
        driverHarness.log.durableState = new HardState(1, DriverHarness.SELF, count);
        driverHarness.start(ConfState.ofVoters(List.of(DriverHarness.SELF)), new LogMark(1, 500));
        driverHarness.steps();
        assertEquals(count - 500, driverHarness.committed.size());
        assertEquals(501, driverHarness.committed.getFirst().index());
        assertTrue(driverHarness.log.reads >= 3, "only " + driverHarness.log.reads + " reads");
        driverHarness.settle();
        assertEquals(count + 1, driverHarness.committed.getLast().index());
        assertEquals(2, driverHarness.committed.getLast().term());
    }

    @Test
    void stopsReplayingWhileTheApplyLoopIsFull() {
        for (int i = 1; i <= 5_000; i++) {
            driverHarness.log.durable.add(new Entry(1, i, EntryType.NORMAL, ByteString.copyFrom(new byte[1_000])));
        }
        driverHarness.log.durableState = new HardState(1, DriverHarness.SELF, 5_000);
        driverHarness.sinkFull = true;
        driverHarness.startAlone();
        driverHarness.steps();
        assertTrue(driverHarness.log.reads <= 4, driverHarness.log.reads + " reads");
        driverHarness.sinkFull = false;
        driverHarness.settle();
        assertEquals(5_001, driverHarness.committed.size());
    }

    @Test
    void doesNotCampaignBeforeACommittedConfigurationChangeIsApplied() {
        var change = new ConfChange(true, 7, Transition.AUTO, List.of(new Step(Kind.ADD_VOTER, DriverHarness.SELF)), ByteString.EMPTY);
        driverHarness.log.durable.add(new Entry(1, 1, EntryType.CONF_CHANGE, ConfChangeCodec.encode(change)));
        driverHarness.log.durableState = new HardState(1, 0, 1);
        var driver = driverHarness.start(ConfState.EMPTY, LogMark.ZERO);
        driverHarness.settle();
        assertEquals(1, driverHarness.committed.size());
        assertEquals(1, driver.status().term());
        var states = new ArrayList<ConfState>();
        driver.applyConfChange(change, states::add);
        driver.applied(1);
        driverHarness.settle();
        assertEquals(List.of(ConfState.ofVoters(List.of(DriverHarness.SELF))), states);
        assertTrue(driver.status().isLeader());
        assertEquals(2, driver.status().term());
    }

    @Test
    void confChangeKeepsItsOrderAmongProposals() {
        var driver = driverHarness.startLeading();
        driver.applied(1);
        var change = new ConfChange(true, 7, Transition.AUTO, List.of(new Step(Kind.ADD_LEARNER, 9)), ByteString.EMPTY);
        var first = new RecordedProposal("a");
        var second = new RecordedProposal(EntryType.CONF_CHANGE, ConfChangeCodec.encode(change));
        var third = new RecordedProposal("b");
        driver.propose(first);
        driver.propose(second);
        driver.propose(third);
        driverHarness.settle();
        assertEquals(List.of(new LogMark(1, 2)), first.accepted);
        assertEquals(List.of(new LogMark(1, 3)), second.accepted);
        assertEquals(List.of(new LogMark(1, 4)), third.accepted);
        assertEquals(EntryType.CONF_CHANGE, driverHarness.committed.get(2).type());
    }

    @Test
    void restartKeepsDurableEntries() {
        var driver = driverHarness.startLeading();
        for (int i = 0; i < 50; i++) {
            driver.propose(new RecordedProposal("p" + i));
            driverHarness.settle();
        }
        driver.close();
        var again = new DriverHarness();
        again.log.durable.addAll(driverHarness.log.durable);
        again.log.durableState = driverHarness.log.durableState;
        var restarted = again.startLeading();
        assertEquals(driverHarness.committedText(), again.committedText());
        assertEquals(2, restarted.status().term());
    }

    @Test
    void wakesForTheNextTick() {
        driverHarness.startLeading();
        assertEquals(TimeUnit.MILLISECONDS.toNanos(100), driverHarness.wakeAtNanos());
    }

    @Test
    void closeFailsWaitingCalls() {
        var driver = driverHarness.startLeading();
        var proposal = new RecordedProposal("a");
        var recordedRead = new RecordedRead();
        driver.propose(proposal);
        driver.readIndex(recordedRead);
        driver.close();
        driver.close();
        assertEquals(0, driverHarness.loops.attached());
        assertEquals(List.of(DropReason.CLOSED), proposal.dropped);
        assertEquals(1, recordedRead.failures);
        var late = new RecordedProposal("b");
        driver.propose(late);
        assertEquals(List.of(DropReason.CLOSED), late.dropped);
    }
}
