package io.tenon.raft.driver;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.tenon.api.consensus.ConfChange;
import io.tenon.api.consensus.ConfChange.Kind;
import io.tenon.api.consensus.ConfChange.Step;
import io.tenon.api.consensus.ConfChange.Transition;
import io.tenon.api.consensus.ConfState;
import io.tenon.api.consensus.ConsensusStatus.Role;
import io.tenon.api.consensus.Entry;
import io.tenon.api.consensus.EntryType;
import io.tenon.api.consensus.HardState;
import io.tenon.api.consensus.LogMark;
import io.tenon.api.consensus.Message;
import io.tenon.api.consensus.MessageType;
import io.tenon.api.consensus.Proposal.DropReason;
import io.tenon.api.consensus.Snapshot;
import io.tenon.raft.core.ConfChangeCodec;
import io.tenon.raft.driver.DriverHarness.RecordedProposal;
import io.tenon.raft.driver.DriverHarness.RecordedRead;
import io.tenon.spi.election.ElectionRule;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The driver of a member with peers; the test plays these. */
class ThreeMemberDriverTest {
    private final DriverHarness driverHarness = new DriverHarness();
    private final ConfState three = DriverHarness.THREE;

    private static Entry entry(long term, long index) {
        return new Entry(term, index, EntryType.NORMAL, ByteString.copyFromUtf8("e" + index));
    }

    private static Message append(long term, LogMark previous, long commit, Entry... entries) {
        return new Message(MessageType.APPEND, DriverHarness.SELF, 2, term, previous.term(), previous.index(), List.of(entries), commit,
                Snapshot.EMPTY, false, 0, ByteString.EMPTY);
    }

    /** The apply loop may release entries before consensus has learned that they are applied. */
    @Test
    void followerCampaignsWithLogReleasedBeyondAppliedIndex() {
        var driver = driverHarness.start(three, LogMark.ZERO);
        driver.receive(append(1, LogMark.ZERO, 3, entry(1, 1), entry(1, 2), entry(1, 3)));
        driverHarness.settle();
        assertEquals(3, driverHarness.committed.size());
        driverHarness.log.release(3);
        driver.compact(3);
        driverHarness.settle();
        driver.receive(Message.of(MessageType.TIMEOUT_NOW, DriverHarness.SELF, 2, 1));
        driverHarness.settle();
        assertEquals(Role.CANDIDATE, driver.status().role());
    }

    @Test
    void waitsForItsTimerBeforeItCampaigns() {
        var driver = driverHarness.start(three, LogMark.ZERO);
        driverHarness.settle();
        driverHarness.tick();
        assertEquals(Role.FOLLOWER, driver.status().role());
    }

    private static int ticksToCampaign(DriverHarness driverHarness, RaftDriver driver) {
        driverHarness.settle();
        int ticks = 0;
        while (driver.status().role() == Role.FOLLOWER) {
            driverHarness.tick();
            ticks++;
        }
        return ticks;
    }

    @Test
    void campaignsSoonerWhenMostVotersAreConnected() {
        DriverHarness alone = new DriverHarness();
        int patient = ticksToCampaign(alone, alone.start(three, LogMark.ZERO));
        var driver = driverHarness.start(three, LogMark.ZERO);
        driver.votersConnected();
        assertEquals(patient - (10 - 2), ticksToCampaign(driverHarness, driver), "two ticks are left of the shortest election timeout");
    }

    @Test
    void firstVoterSendsPreVotesWhenMostAreConnected() {
        var driver = driverHarness.start(three, LogMark.ZERO);
        driver.changeRules(Set.of(ElectionRule.POLL_BEFORE_CAMPAIGN, ElectionRule.PROTECT_LIVE_LEADER));
        driverHarness.settle();
        driverHarness.tick();
        driver.votersConnected();
        driverHarness.steps();
        assertEquals(3 - 1, driverHarness.sent(MessageType.PRE_VOTE).size());
    }

    @Test
    void firstVoterWaitsIfCampaignCouldDeposeLeader() {
        var driver = driverHarness.start(three, LogMark.ZERO);
        driver.changeRules(Set.of(ElectionRule.POLL_BEFORE_CAMPAIGN));
        driverHarness.settle();
        driverHarness.tick();
        driver.votersConnected();
        driverHarness.steps();
        assertEquals(List.of(), driverHarness.sent(MessageType.PRE_VOTE));
    }

    @Test
    void followerWithLeaderIgnoresNewConnections() {
        var driver = driverHarness.start(three, LogMark.ZERO);
        driver.changeRules(Set.of(ElectionRule.POLL_BEFORE_CAMPAIGN, ElectionRule.PROTECT_LIVE_LEADER));
        driverHarness.settle();
        driverHarness.tick();
        driver.receive(append(1, LogMark.ZERO, 0));
        driverHarness.settle();
        driver.votersConnected();
        driverHarness.steps();
        assertEquals(Role.FOLLOWER, driver.status().role());
        assertEquals(2, driver.status().leader());
    }

    @Test
    void requestsVotesOnlyWhenOwnVoteIsDurable() {
        var driver = driverHarness.start(three, LogMark.ZERO);
        driverHarness.steps();
        while (driver.status().role() != Role.CANDIDATE) {
            driverHarness.tick();
        }
        assertEquals(List.of(), driverHarness.sent(MessageType.VOTE));
        assertEquals(1, driverHarness.log.waiting.size());
        driverHarness.log.sync();
        driverHarness.steps();
        assertEquals(2, driverHarness.sent(MessageType.VOTE).size());
        assertEquals(DriverHarness.SELF, driverHarness.log.durableState.vote());
    }

    @Test
    void acknowledgesAppendOnlyWhenDurable() {
        var driver = driverHarness.start(three, LogMark.ZERO);
        driverHarness.steps();
        driver.receive(append(1, LogMark.ZERO, 0, entry(1, 1)));
        driverHarness.steps();
        assertEquals(List.of(), driverHarness.sent(MessageType.APPEND_RESPONSE));
        driverHarness.log.sync();
        driverHarness.steps();
        assertEquals(1, driverHarness.sent(MessageType.APPEND_RESPONSE).getFirst().index());
        assertEquals(2, driver.status().leader());
    }

    @Test
    void responseWithoutWriteWaitsForEarlierWrites() {
        var driver = driverHarness.start(three, LogMark.ZERO);
        driver.receive(append(1, LogMark.ZERO, 0, entry(1, 1)));
        driverHarness.steps();
        driver.receive(append(1, LogMark.ZERO, 0, entry(1, 1)));
        driverHarness.steps();
        assertEquals(1, driverHarness.log.waiting.size());
        assertEquals(List.of(), driverHarness.sent(MessageType.APPEND_RESPONSE));
        driverHarness.settle();
        assertEquals(2, driverHarness.sent(MessageType.APPEND_RESPONSE).size());
        driver.receive(append(1, LogMark.ZERO, 1, entry(1, 1)));
        driverHarness.steps();
        assertEquals(1, driverHarness.sent(MessageType.APPEND_RESPONSE).size());
        assertEquals(List.of("e1"), driverHarness.committedText());
    }

    @Test
    void leaderReplicatesBeforeOwnWriteIsDurable() {
        var driver = driverHarness.lead();
        driverHarness.sent(MessageType.APPEND);
        for (long peer = 2; peer <= 3; peer++) {
            driver.receive(DriverHarness.accepted(peer, driver.status().term(), 1));
        }
        driverHarness.settle();
        driverHarness.sent(MessageType.APPEND);
        for (int i = 0; i < 100; i++) {
            driver.propose(new RecordedProposal("p" + i));
        }
        driverHarness.steps();
        List<Message> appends = driverHarness.sent(MessageType.APPEND);
        assertEquals(2, appends.size());
        assertEquals(100, appends.getFirst().entries().size());
        driver.receive(DriverHarness.accepted(2, driver.status().term(), 101));
        driverHarness.steps();
        assertEquals(1, driver.status().commit());
        driverHarness.settle();
        assertEquals(101, driver.status().commit());
    }

    @Test
    void waitingReadsShareOneRoundAndFailWithLeader() {
        var driver = driverHarness.lead();
        driver.receive(DriverHarness.accepted(2, driver.status().term(), 1));
        driverHarness.settle();
        driverHarness.sent(MessageType.HEARTBEAT);
        var first = new RecordedRead();
        var second = new RecordedRead();
        driver.readIndex(first);
        driver.readIndex(second);
        driverHarness.steps();
        List<Message> round = driverHarness.sent(MessageType.HEARTBEAT);
        assertEquals(2, round.size());
        driver.receive(new Message(MessageType.HEARTBEAT_RESPONSE, DriverHarness.SELF, 3, driver.status().term(), 0, 0, List.of(), 0, Snapshot.EMPTY,
                false, 0, round.getFirst().context()));
        driverHarness.steps();
        assertEquals(List.of(1L), first.confirmed);
        assertEquals(List.of(1L), second.confirmed);
        var third = new RecordedRead();
        driver.readIndex(third);
        driverHarness.steps();
        driver.receive(append(driver.status().term() + 1, new LogMark(1, 1), 1));
        driverHarness.steps();
        assertEquals(1, third.failures);
    }

    /** A follower that has asked its leader for a read index. */
    private RaftDriver follow(RecordedRead recordedRead) {
        var driver = driverHarness.start(three, LogMark.ZERO);
        driver.receive(append(1, LogMark.ZERO, 0));
        driverHarness.settle();
        driver.readIndex(recordedRead);
        driverHarness.steps();
        return driver;
    }

    @Test
    void forwardedReadFailsAfterElectionTimeout() {
        var recordedRead = new RecordedRead();
        var driver = follow(recordedRead);
        assertEquals(1, driverHarness.sent(MessageType.READ_INDEX).size());
        for (int i = 0; i < 9; i++) {
            driver.receive(append(1, LogMark.ZERO, 0));
            driverHarness.tick();
        }
        assertEquals(0, recordedRead.failures);
        driverHarness.tick();
        assertEquals(1, recordedRead.failures);
    }

    @Test
    void forwardedReadIsRetriedUntilAnswered() {
        follow(new RecordedRead());
        List<Entry> first = driverHarness.sent(MessageType.READ_INDEX).getFirst().entries();
        driverHarness.tick();
        assertEquals(List.of(), driverHarness.sent(MessageType.READ_INDEX), "the answer may be on its way");
        driverHarness.tick();
        assertRepeatedWithNewContext(first);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void answerToAnyAttemptConfirmsTheReadOnce(int firstAnswered) {
        var driver = driverHarness.start(three, LogMark.ZERO);
        driver.receive(append(1, LogMark.ZERO, 0));
        driverHarness.settle();
        var read = new RecordedRead();
        driver.readIndex(read);
        driverHarness.steps();
        driverHarness.tick();
        driverHarness.tick();
        List<Message> attempts = driverHarness.sent(MessageType.READ_INDEX);

        for (Message attempt : List.of(attempts.get(firstAnswered), attempts.get(1 - firstAnswered))) {
            driver.receive(new Message(MessageType.READ_INDEX_RESPONSE, 1, 2, 1, 0, 7, attempt.entries(), 0, Snapshot.EMPTY, false, 0, ByteString.EMPTY));
            driverHarness.steps();
            assertEquals(List.of(7L), read.confirmed);
        }
    }

    private void assertRepeatedWithNewContext(List<Entry> first) {
        List<Message> repeated = driverHarness.sent(MessageType.READ_INDEX);
        assertEquals(1, repeated.size());
        assertNotEquals(first, repeated.getFirst().entries());
    }

    @Test
    void lostReadIsRepeatedOnceWhenTheLeaderIsHeardAgain() {
        var driver = driverHarness.start(three, LogMark.ZERO);
        driver.receive(append(1, LogMark.ZERO, 0));
        driverHarness.settle();
        driver.readIndex(new RecordedRead());
        driverHarness.steps();
        List<Entry> first = driverHarness.sent(MessageType.READ_INDEX).getFirst().entries();

        for (int loss = 0; loss < 2; loss++) {
            driver.peerUnreachable(2);
            driver.receive(append(1, LogMark.ZERO, 0));
            driverHarness.steps();
        }

        assertRepeatedWithNewContext(first);
    }

    @Test
    void forwardedProposalIsAcceptedWithoutIndex() {
        var driver = driverHarness.start(three, LogMark.ZERO);
        driver.receive(append(1, LogMark.ZERO, 0));
        driverHarness.settle();
        var proposal = new RecordedProposal("a");
        driver.propose(proposal);
        driverHarness.steps();
        assertEquals(List.of(LogMark.ZERO), proposal.accepted);
        assertEquals(2, driverHarness.sent(MessageType.PROPOSE).getFirst().to());
    }

    @Test
    void changedRulesApplyFromNextTick() {
        var driver = driverHarness.lead();
        driver.changeRules(EnumSet.of(ElectionRule.RESIGN_WITHOUT_QUORUM));
        for (int i = 0; i < 21; i++) {
            driverHarness.tick();
        }
        assertEquals(Role.FOLLOWER, driver.status().role());
        assertFalse(driverHarness.statuses.getLast().isLeader());
    }

    @Test
    void repeatedUnreachableReportsLeavePeerInProbe() {
        var driver = driverHarness.lead();
        driver.receive(DriverHarness.accepted(2, driver.status().term(), 1));
        driverHarness.settle();
        driverHarness.sent(MessageType.APPEND);
        for (int report = 0; report < 2 * RaftDriver.MOST_REQUESTS; report++) {
            driver.peerUnreachable(2);
        }
        driverHarness.steps();
        for (int i = 0; i < 10; i++) {
            driver.propose(new RecordedProposal("p" + i));
            driverHarness.settle();
        }
        assertEquals(1, driverHarness.sent(MessageType.APPEND).stream().filter(message -> message.to() == 2).count());
    }

    @Test
    void lastRuleChangeWins() {
        var driver = driverHarness.lead();
        driver.changeRules(EnumSet.of(ElectionRule.RESIGN_WITHOUT_QUORUM));
        driver.changeRules(EnumSet.of(ElectionRule.POLL_BEFORE_CAMPAIGN));
        assertEquals(Set.of(), driver.status().rules());
        driverHarness.tick();
        assertEquals(Set.of(ElectionRule.POLL_BEFORE_CAMPAIGN), driver.status().rules());
        driver.changeRules(EnumSet.of(ElectionRule.RESIGN_WITHOUT_QUORUM));
        driver.changeRules(EnumSet.of(ElectionRule.POLL_BEFORE_CAMPAIGN));
        driverHarness.tick();
        assertEquals(Set.of(ElectionRule.POLL_BEFORE_CAMPAIGN), driver.status().rules());
    }

    @Test
    void snapshotIsSavedAfterEarlierWrites() {
        var driver = driverHarness.start(three, LogMark.ZERO);
        driver.receive(append(1, LogMark.ZERO, 0, entry(1, 1)));
        driverHarness.steps();
        var snapshot = new Snapshot(50, 1, three, ByteString.copyFromUtf8("members"));
        driver.receive(new Message(MessageType.SNAPSHOT, DriverHarness.SELF, 2, 1, 0, 0, List.of(), 0, snapshot, false, 0, ByteString.EMPTY));
        driverHarness.steps();
        assertEquals(List.of(), driverHarness.log.snapshots);
        driverHarness.log.sync();
        driverHarness.steps();
        assertEquals(List.of(snapshot), driverHarness.snapshots);
        assertEquals(List.of(snapshot), driverHarness.log.snapshots);
        driverHarness.settle();
        assertEquals(50, driverHarness.sent(MessageType.APPEND_RESPONSE).getLast().index());
        assertEquals(50, driver.status().commit());
        driver.receive(append(1, new LogMark(1, 50), 51, entry(1, 51)));
        driverHarness.settle();
        assertEquals(List.of("e51"), driverHarness.committedText());
    }

    private Message fifty() {
        return new Message(MessageType.SNAPSHOT, DriverHarness.SELF, 2, 1, 0, 0, List.of(), 0, new Snapshot(50, 1, three, ByteString.EMPTY), false, 0,
                ByteString.EMPTY);
    }

    /** The snapshot's record brings the state of its own term: an older one may not come behind it. */
    @Test
    void deferredCommitIndexIsNotWrittenDuringSnapshotSave() {
        var driver = driverHarness.start(three, LogMark.ZERO);
        driver.receive(append(1, LogMark.ZERO, 0, entry(1, 1)));
        driverHarness.settle();
        driver.receive(append(1, new LogMark(1, 1), 1));
        driverHarness.settle();
        var snapshot = new Snapshot(50, 2, three, ByteString.EMPTY);
        driver.receive(new Message(MessageType.SNAPSHOT, DriverHarness.SELF, 3, 2, 0, 0, List.of(), 0, snapshot, false, 0, ByteString.EMPTY));
        // The second step begins to save. The record is in the log when the next one ticks, and the loop does not know that yet.
        driverHarness.step();
        driverHarness.step();
        int before = driverHarness.log.taken.size();
        driverHarness.tick();
        assertEquals(List.of(snapshot), driverHarness.snapshots);
        assertEquals(List.of(new HardState(2, 0, 50)), driverHarness.log.taken.stream().skip(before).map(append -> append.hardState().orElseThrow()).toList());
    }

    @Test
    void snapshotCallbackRunsAfterSinkReceivedSnapshot() {
        var driver = driverHarness.start(three, LogMark.ZERO);
        driver.receive(append(1, LogMark.ZERO, 0, entry(1, 1)));
        driverHarness.steps();
        driver.receive(fifty());
        var snapshotsSeen = new ArrayList<Integer>();
        driver.afterReceived(() -> snapshotsSeen.add(driverHarness.snapshots.size()));
        driverHarness.steps();
        assertEquals(List.of(), snapshotsSeen, "the entry before it is not durable, so the snapshot is not saved yet");
        driverHarness.log.sync();
        driverHarness.steps();
        assertEquals(List.of(1), snapshotsSeen);
    }

    @Test
    void snapshotCallbackRunsForIgnoredSnapshot() {
        var driver = driverHarness.start(three, LogMark.ZERO);
        driver.receive(append(7, LogMark.ZERO, 0, entry(7, 1)));
        driverHarness.settle();
        driver.receive(fifty());
        var snapshotsSeen = new ArrayList<Integer>();
        driver.afterReceived(() -> snapshotsSeen.add(driverHarness.snapshots.size()));
        driverHarness.steps();
        assertEquals(List.of(0), snapshotsSeen, "the term of its sender is over");
    }

    @Test
    void confChangeCoveredBySnapshotIsNotAppliedTwice() {
        var driver = driverHarness.start(three, LogMark.ZERO);
        var adds9 = new ConfChange(true, 0, Transition.AUTO, List.of(new Step(Kind.ADD_LEARNER, 9)), ByteString.EMPTY);
        var adds10 = new ConfChange(true, 0, Transition.AUTO, List.of(new Step(Kind.ADD_LEARNER, 10)), ByteString.EMPTY);
        driver.receive(append(1, LogMark.ZERO, 1, new Entry(1, 1, EntryType.CONF_CHANGE, ConfChangeCodec.encode(adds9))));
        driverHarness.settle();
        assertEquals(1, driverHarness.committed.size());
        driver.receive(fifty());
        driverHarness.settle();
        driver.receive(append(1, new LogMark(1, 50), 51, new Entry(1, 51, EntryType.CONF_CHANGE, ConfChangeCodec.encode(adds10))));
        driverHarness.settle();
        var states = new ArrayList<ConfState>();
        driver.applied(50);
        driver.applyConfChange(adds10, states::add);
        driverHarness.settle();
        assertEquals(List.of(10L), states.getFirst().learners());
        driver.applied(51);
        var adds11 = new ConfChange(true, 0, Transition.AUTO, List.of(new Step(Kind.ADD_LEARNER, 11)), ByteString.EMPTY);
        driver.receive(append(1, new LogMark(1, 51), 52, new Entry(1, 52, EntryType.CONF_CHANGE, ConfChangeCodec.encode(adds11))));
        driverHarness.settle();
        driver.applyConfChange(adds11, states::add);
        driverHarness.settle();
        assertEquals(List.of(10L, 11L), states.getLast().learners());
    }

    /** A removed member ends when it learns that its removal is committed; a leader that forgot the commit would still need its vote. */
    @Test
    void commitOfConfChangeIsSyncedAtOnce() {
        var driver = driverHarness.lead();
        long term = driver.status().term();
        driver.receive(DriverHarness.accepted(2, term, 1));
        driverHarness.settle();
        var removes3 = new ConfChange(true, 0, Transition.AUTO, List.of(new Step(Kind.REMOVE, 3)), ByteString.EMPTY);
        driver.propose(new RecordedProposal(EntryType.CONF_CHANGE, ConfChangeCodec.encode(removes3)));
        driverHarness.settle();
        driver.receive(DriverHarness.accepted(2, term, 2));
        driverHarness.steps();
        assertTrue(driverHarness.log.waiting.getLast().mustSync());
        assertEquals(2, driverHarness.log.waiting.getLast().hardState().orElseThrow().commit());
    }

    @Test
    void proposalBoundToTermIsDroppedInOtherTerm() {
        var driver = driverHarness.lead();
        long term = driver.status().term();
        var now = new RecordedProposal("now");
        now.onlyInTerm = OptionalLong.of(term);
        driver.propose(now);
        var earlier = new RecordedProposal("earlier");
        earlier.onlyInTerm = OptionalLong.of(term - 1);
        driver.propose(earlier);
        driverHarness.steps();
        assertEquals(List.of(new LogMark(term, 2)), now.accepted);
        assertEquals(List.of(DropReason.DEPOSED), earlier.dropped);
        driver.receive(append(term + 1, LogMark.ZERO, 0));
        var late = new RecordedProposal("late");
        late.onlyInTerm = OptionalLong.of(term);
        driver.propose(late);
        driverHarness.steps();
        assertEquals(2, driver.status().leader());
        assertEquals(List.of(DropReason.DEPOSED), late.dropped);
        assertEquals(List.of(), driverHarness.sent(MessageType.PROPOSE));
    }

    @Test
    void atMostTwoReadRoundsAreInFlight() {
        var driver = driverHarness.lead();
        driver.receive(DriverHarness.accepted(2, driver.status().term(), 1));
        driverHarness.settle();
        driverHarness.sent(MessageType.HEARTBEAT);
        List<RecordedRead> asked = new ArrayList<>();
        for (int i = 0; i < 5; i++) {
            asked.add(new RecordedRead());
            driver.readIndex(asked.getLast());
            driverHarness.steps();
        }
        List<Message> rounds = driverHarness.sent(MessageType.HEARTBEAT).stream().filter(message -> message.to() == 2).toList();
        assertEquals(2, rounds.size());
        for (Message round : rounds) {
            driver.receive(new Message(MessageType.HEARTBEAT_RESPONSE, DriverHarness.SELF, 2, driver.status().term(), 0, 0, List.of(), 0, Snapshot.EMPTY,
                    false, 0, round.context()));
        }
        driverHarness.steps();
        assertEquals(List.of(1, 1, 0, 0, 0), asked.stream().map(one -> one.confirmed.size()).toList());
        rounds = driverHarness.sent(MessageType.HEARTBEAT).stream().filter(message -> message.to() == 2).toList();
        assertEquals(1, rounds.size());
        driver.receive(new Message(MessageType.HEARTBEAT_RESPONSE, DriverHarness.SELF, 2, driver.status().term(), 0, 0, List.of(), 0, Snapshot.EMPTY,
                false, 0, rounds.getFirst().context()));
        driverHarness.steps();
        assertEquals(List.of(1, 1, 1, 1, 1), asked.stream().map(one -> one.confirmed.size()).toList());
    }

    /** A member that forwards a proposal cannot know that it was refused. */
    @Test
    void forwardedProposalDuringTransferReachesNextLeader() {
        RaftDriver driver = driverHarness.lead();
        long term = driver.status().term();
        driver.transferLeadership(3);
        driverHarness.settle();
        driver.receive(new Message(MessageType.PROPOSE, DriverHarness.SELF, 2, 0, 0, 0, List.of(entry(0, 0)), 0, Snapshot.EMPTY, false, 0, ByteString.EMPTY));
        driverHarness.settle();
        assertEquals(List.of(), driverHarness.sent(MessageType.PROPOSE));
        driver.receive(new Message(MessageType.HEARTBEAT, DriverHarness.SELF, 3, term + 1, 0, 0, List.of(), 0, Snapshot.EMPTY, false, 0, ByteString.EMPTY));
        driverHarness.settle();
        driverHarness.tick();
        driverHarness.settle();
        List<Message> forwarded = driverHarness.sent(MessageType.PROPOSE);
        assertEquals(List.of(3L), forwarded.stream().map(Message::to).toList());
        assertEquals(entry(0, 0).data(), forwarded.getFirst().entries().getFirst().data());
        driverHarness.tick();
        driverHarness.settle();
        assertEquals(List.of(), driverHarness.sent(MessageType.PROPOSE), "once");
    }

    @Test
    void probeIsRepeatedWithoutEntriesUntilItIsAnswered() {
        var driver = driverHarness.lead();
        long term = driver.status().term();
        assertEquals(List.of(1), sizesOfAppendsTo(2));

        for (int heartbeat = 0; heartbeat < 3; heartbeat++) {
            driver.receive(Message.of(MessageType.HEARTBEAT_RESPONSE, DriverHarness.SELF, 2, term));
            driverHarness.settle();
            assertEquals(List.of(0), sizesOfAppendsTo(2));
        }

        // The first probe was lost, and the peer accepts an empty one.
        driver.receive(DriverHarness.accepted(2, term, 0));
        driverHarness.settle();
        assertEquals(List.of(1), sizesOfAppendsTo(2));
    }

    @Test
    void proposalDoesNotRepeatAnEmptyProbe() {
        var driver = leadWithRepeatedProbe();
        driver.propose(new RecordedProposal("p"));
        driverHarness.settle();
        assertEquals(List.of(), sizesOfAppendsTo(2));
    }

    @Test
    void probeAfterARejectionHasEntries() {
        var driver = leadWithRepeatedProbe();
        driver.receive(new Message(MessageType.APPEND_RESPONSE, DriverHarness.SELF, 2, driver.status().term(), 0, 0, List.of(), 0, Snapshot.EMPTY, true, 0,
                ByteString.EMPTY));
        driverHarness.settle();
        assertEquals(List.of(1), sizesOfAppendsTo(2));
    }

    private RaftDriver leadWithRepeatedProbe() {
        var driver = driverHarness.lead();
        driver.receive(Message.of(MessageType.HEARTBEAT_RESPONSE, DriverHarness.SELF, 2, driver.status().term()));
        driverHarness.settle();
        assertEquals(List.of(1, 0), sizesOfAppendsTo(2));
        return driver;
    }

    private List<Integer> sizesOfAppendsTo(long peer) {
        return driverHarness.sent(MessageType.APPEND).stream().filter(append -> append.to() == peer).map(append -> append.entries().size()).toList();
    }
}
