package io.tenon.raft.driver;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.api.consensus.ConsensusStatus.Role;
import io.tenon.api.consensus.LogMark;
import io.tenon.api.consensus.Message;
import io.tenon.api.consensus.MessageType;
import io.tenon.api.consensus.Stall;
import io.tenon.raft.driver.DriverHarness.RecordedProposal;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A member of three whose log works, while its apply side makes no progress. An election timeout has ten ticks. */
class StalledApplyTest {
    private final DriverHarness harness = new DriverHarness();

    private RaftDriver lead() {
        RaftDriver driver = harness.lead();
        driver.receive(DriverHarness.accepted(2, driver.status().term(), 1));
        driver.receive(DriverHarness.accepted(3, driver.status().term(), 1));
        harness.settle();
        return driver;
    }

    private void stall(Stall.Cause cause) {
        harness.stall = Optional.of(new Stall(cause, Duration.ofHours(1)));
    }

    /** Returns the members that were told to campaign meanwhile. */
    private List<Long> tick(int ticks) {
        for (int tick = 0; tick < ticks; tick++) {
            harness.tick();
            harness.settle();
        }
        return harness.sent(MessageType.TIMEOUT_NOW).stream().map(Message::to).toList();
    }

    private List<Long> stallFor(int ticks) {
        stall(Stall.Cause.STORE);
        List<Long> offered = tick(ticks);
        harness.stall = Optional.empty();
        tick(1);
        return offered;
    }

    /** The reported duration is long from the beginning, as after a pause of the process. */
    @Test
    void leaderTransfersAfterThreeElectionTimeouts() {
        lead();
        stall(Stall.Cause.APPLY_LOOP);
        assertEquals(List.of(), tick(29));
        assertEquals(List.of(2L), tick(1));
    }

    @Test
    void refusedLeaderTriesEachVoterAndKeepsLeading() {
        RaftDriver driver = lead();
        stall(Stall.Cause.STORE);
        assertEquals(List.of(2L, 3L), tick(70));
        assertEquals(List.of(2L, 3L), tick(42));
        assertTrue(driver.status().isLeader());
    }

    @Test
    void leaderThatStillServesRetriesRarely() {
        lead();
        stall(Stall.Cause.STORE_WRITE);
        assertEquals(List.of(2L, 3L), tick(600));
        assertEquals(List.of(2L, 3L), tick(100));
    }

    /** Under heavy load the queue of a working log is often full. All voters have refused, so no member would lead after a step-down. */
    @Test
    void refusedLeaderWithABusyLogKeepsLeading() {
        RaftDriver driver = lead();
        stall(Stall.Cause.STORE_WRITE);
        assertEquals(List.of(2L, 3L), tick(100));
        harness.log.capacity = 1;
        for (int tick = 0; tick < 30; tick++) {
            for (int stores = 0; stores < 2; stores++) {
                driver.propose(new RecordedProposal("load"));
                harness.steps();
            }
            tick(1);
            assertTrue(driver.status().isLeader());
        }
    }

    @Test
    void endOfStallEndsTheTransfer() {
        RaftDriver driver = lead();
        assertEquals(List.of(2L), stallFor(30));
        RecordedProposal proposal = new RecordedProposal("p");
        driver.propose(proposal);
        harness.settle();
        assertEquals(1, proposal.accepted.size());
    }

    @Test
    void repeatedStallsRaiseTheTimeoutForAWhile() {
        lead();
        assertEquals(List.of(2L), stallFor(40));
        assertEquals(List.of(2L), stallFor(40));
        for (int stalls = 0; stalls < 30; stalls++) {
            assertEquals(List.of(), stallFor(40));
        }
        tick(600);
        assertEquals(List.of(2L), stallFor(40));
    }

    @Test
    void raisedTimeoutHasALimit() {
        lead();
        stallFor(100);
        stallFor(100);
        stall(Stall.Cause.STORE);
        assertEquals(List.of(), tick(119));
        assertEquals(List.of(2L), tick(1));
    }

    @Test
    void soleVoterLeadsAlthoughStalled() {
        stall(Stall.Cause.STORE);
        RaftDriver driver = harness.startLeading();
        tick(200);
        assertTrue(driver.status().isLeader());
    }

    @Test
    void stalledFollowerRefusesTransferUntilItRecovers() {
        RaftDriver driver = harness.start(DriverHarness.THREE, LogMark.ZERO);
        stall(Stall.Cause.MISSING_BUNDLE);
        for (int tick = 0; tick < 100; tick++) {
            driver.receive(Message.of(MessageType.HEARTBEAT, DriverHarness.SELF, 2, 1));
            tick(1);
        }
        driver.receive(Message.of(MessageType.TIMEOUT_NOW, DriverHarness.SELF, 2, 1));
        harness.settle();
        assertEquals(Role.FOLLOWER, driver.status().role());
        harness.stall = Optional.empty();
        tick(1);
        driver.receive(Message.of(MessageType.TIMEOUT_NOW, DriverHarness.SELF, 2, 1));
        harness.settle();
        assertEquals(Role.CANDIDATE, driver.status().role());
    }

    @Test
    void stalledFollowerCampaignsOnlyIfNoOtherIsElected() {
        RaftDriver driver = harness.start(DriverHarness.THREE, LogMark.ZERO);
        harness.steps();
        stall(Stall.Cause.STORE);
        tick(49);
        assertEquals(Role.FOLLOWER, driver.status().role());
        tick(11);
        assertEquals(Role.CANDIDATE, driver.status().role());
    }
}
