package io.tenon.raft.driver;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.api.consensus.ConsensusStatus.Role;
import io.tenon.api.consensus.LogMark;
import io.tenon.api.consensus.Message;
import io.tenon.api.consensus.MessageType;
import io.tenon.raft.driver.DriverHarness.RecordedProposal;
import io.tenon.spi.election.ElectionRule;
import java.util.EnumSet;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A leader of three members whose disk stands still, or is slow. */
class StalledLeaderTest {
    private final DriverHarness driverHarness = new DriverHarness();

    @Test
    void soleMemberReportsItsHungDisk() {
        DriverHarness one = new DriverHarness();
        RaftDriver driver = one.startLeading();
        driver.propose(new RecordedProposal("p"));
        one.steps();
        for (int ticks = 0; ticks < 60; ticks++) {
            assertTrue(ticks > 40 || !driver.isLogStalled(), "after " + ticks + " ticks");
            one.tick();
        }
        assertTrue(driver.isLogStalled());
        one.settle();
        one.tick();
        assertFalse(driver.isLogStalled());
    }

    /** A span of CheckQuorum may end with the tick at which the leader gives up: then no other voter counts as active. */
    @Test
    void leaderWithHungDiskTransfersLeadership() {
        for (int ticksBefore = 0; ticksBefore < 10; ticksBefore++) {
            DriverHarness one = new DriverHarness();
            RaftDriver driver = one.start(DriverHarness.THREE, LogMark.ZERO);
            driver.changeRules(EnumSet.allOf(ElectionRule.class));
            one.settle();
            while (driver.status().role() == Role.FOLLOWER) {
                one.tick();
            }
            for (MessageType answer : List.of(MessageType.PRE_VOTE_RESPONSE, MessageType.VOTE_RESPONSE)) {
                long term = driver.status().term() + (answer == MessageType.PRE_VOTE_RESPONSE ? 1 : 0);
                driver.receive(Message.of(answer, DriverHarness.SELF, 2, term));
                one.settle();
            }
            assertTrue(driver.status().isLeader());
            driver.receive(DriverHarness.accepted(2, driver.status().term(), 1));
            one.settle();
            for (int i = 0; i < ticksBefore; i++) {
                tickHeard(one, driver);
                one.settle();
            }
            driver.propose(new RecordedProposal("p"));
            one.steps();
            driver.receive(DriverHarness.accepted(2, driver.status().term(), 2));
            for (int i = 0; i < 13; i++) {
                tickHeard(one, driver);
            }
            assertTrue(one.sent.stream().anyMatch(message -> message.type() == MessageType.TIMEOUT_NOW), "begun after " + ticksBefore + " ticks");
        }
    }

    private static void tickHeard(DriverHarness driverHarness, RaftDriver driver) {
        driverHarness.tick();
        driver.receive(Message.of(MessageType.HEARTBEAT_RESPONSE, DriverHarness.SELF, 2, driver.status().term()));
        driver.receive(Message.of(MessageType.HEARTBEAT_RESPONSE, DriverHarness.SELF, 3, driver.status().term()));
        driverHarness.steps();
    }

    /** The others follow, but this member's disk does not finish a write. */
    private RaftDriver leadOnADiskThatStands() {
        var driver = driverHarness.lead();
        driver.receive(DriverHarness.accepted(2, driver.status().term(), 1));
        driver.receive(DriverHarness.accepted(3, driver.status().term(), 1));
        driverHarness.settle();
        driver.propose(new RecordedProposal("on the way"));
        driverHarness.steps();
        assertEquals(1, driverHarness.log.waiting.size());
        return driver;
    }

    @Test
    void stalledLeaderTransfersToMostUpToDateVoter() {
        var driver = leadOnADiskThatStands();
        driver.receive(DriverHarness.accepted(3, driver.status().term(), 2));
        for (int tick = 0; tick < 10; tick++) {
            assertEquals(List.of(), driverHarness.sent(MessageType.TIMEOUT_NOW));
            driverHarness.tick();
        }
        driverHarness.tick();
        assertEquals(List.of(3L), driverHarness.sent(MessageType.TIMEOUT_NOW).stream().map(Message::to).toList());
    }

    /** The followers answer heartbeats, but acknowledge no entry. No election could succeed, and this leader still serves reads and renewals. */
    @Test
    void leaderKeepsLeadingWhileAllDisksHang() {
        var driver = leadOnADiskThatStands();
        for (int tick = 0; tick < 200; tick++) {
            tickHeard(driverHarness, driver);
            assertTrue(driver.status().isLeader());
        }
    }

    @Test
    void stalledLeaderThatTakesNoMessagesStepsDown() {
        var driver = leadOnADiskThatStands();
        for (int stores = 0; stores < OutboxWriter.MOST_IN_FLIGHT; stores++) {
            driver.propose(new RecordedProposal("more"));
            driverHarness.steps();
        }
        for (int tick = 0; tick < 23; tick++) {
            assertTrue(driver.status().isLeader());
            driverHarness.tick();
        }
        assertEquals(Role.FOLLOWER, driver.status().role());
        assertEquals(0, driver.status().leader());
    }

    @Test
    void leaderWhoseVoteIsNeededKeepsLeading() {
        var driver = driverHarness.lead();
        driver.propose(new RecordedProposal("on the way"));
        driverHarness.steps();
        driver.receive(DriverHarness.accepted(2, driver.status().term(), 2));
        for (int tick = 0; tick < 50; tick++) {
            driverHarness.tick();
        }
        assertEquals(List.of(), driverHarness.sent(MessageType.TIMEOUT_NOW));
    }

    @Test
    void stalledLeaderWithoutLivePeersKeepsLeading() {
        var driver = driverHarness.startLeading();
        driver.propose(new RecordedProposal("on the way"));
        driverHarness.steps();
        for (int tick = 0; tick < 50; tick++) {
            driverHarness.tick();
        }
        assertTrue(driver.status().isLeader());
    }

    @Test
    void slowButWorkingDiskKeepsLeadership() {
        var driver = leadOnADiskThatStands();
        for (int tick = 0; tick < 60; tick++) {
            if (tick % 9 == 0) {
                driverHarness.log.sync();
                driver.propose(new RecordedProposal("more"));
            }
            driverHarness.tick();
        }
        assertTrue(driver.status().isLeader());
        assertEquals(List.of(), driverHarness.sent(MessageType.TIMEOUT_NOW));
    }
}
