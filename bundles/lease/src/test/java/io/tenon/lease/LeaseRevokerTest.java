package io.tenon.lease;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.api.Refusals;
import io.tenon.wire.etcdserverpb.InternalRaftRequest;
import io.tenon.wire.etcdserverpb.LeaseGrantRequest;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** How the leader revokes ended leases: in batches, in parallel, again after a failure. */
class LeaseRevokerTest {
    private static final int MANY = 100_000;
    private final LeaseNode node = LeaseNode.leading();

    @Test
    void hundredThousandLeasesThatEndAtOnceAreRevokedInBatches() {
        grant(MANY);
        node.pass(Duration.ofMillis(9_900));
        assertEquals(0, node.proposals.proposed().size());
        node.proposals.hold = true;
        int most = 0;
        for (int tick = 0; node.proposals.proposed().size() < MANY; tick++) {
            int before = node.proposals.proposed().size();
            node.node.tick(LeaseNode.TICK_NANOS);
            while (node.proposals.held() > 0) {
                assertTrue(node.proposals.held() <= 500, node.proposals.held() + " on their way");
                node.proposals.release();
            }
            most = Math.max(most, node.proposals.proposed().size() - before);
            assertTrue(tick < 5 * MANY / 500 + 10, node.proposals.proposed().size() + " revoked after " + tick + " ticks");
        }
        assertEquals(500, most);
        assertEquals(0, leases());
        assertEquals(0, node.rows());
    }

    @Test
    void leasesOfOneSearchShareOneRoundThroughTheLog() {
        grant(300);
        node.proposals.hold = true;
        node.pass(Duration.ofMillis(10_600));
        assertEquals(300, node.proposals.held());
    }

    @Test
    void newLeaderSpreadsSimultaneousExpiries() {
        grant(3000);
        node.node.leadershipChanged(false);
        node.node.leadershipChanged(true);
        node.pass(Duration.ofMillis(10_900));
        assertEquals(3000, leases(), "none ends before its TTL and the election");
        int before = 3000;
        for (int second = 0; second < 4; second++) {
            node.pass(Duration.ofSeconds(1));
            assertEquals(750, before - leases(), 125);
            before = leases();
        }
        node.pass(Duration.ofMillis(600));
        assertEquals(0, leases());
    }

    @Test
    void fewLeasesAreNotSpread() {
        grant(1000);
        node.node.leadershipChanged(false);
        node.node.leadershipChanged(true);
        node.pass(Duration.ofMillis(11_000 + 1_200));
        assertEquals(0, leases());
    }

    @Test
    void refusedRevocationIsTriedAgainAfterThreeSeconds() {
        node.grant(7, 2);
        node.proposals.hold = true;
        node.pass(Duration.ofMillis(2_500));
        node.proposals.refuse(Refusals.REQUEST_TIMED_OUT);
        node.pass(Duration.ofMillis(2_800));
        assertEquals(0, node.proposals.held());
        node.pass(Duration.ofMillis(800));
        assertEquals(1, node.proposals.held());
        node.proposals.release();
        assertFalse(node.machine.exists(7));
    }

    @Test
    void leaderThatCannotConfirmItsLeadershipRevokesNothing() {
        node.grant(7, 2);
        node.proposals.holdReads = true;
        node.pass(Duration.ofMillis(2_500));
        assertEquals(1, node.proposals.held());
        node.proposals.refuse(Refusals.REQUEST_TIMED_OUT);
        assertEquals(1, node.proposals.proposed().size(), "the grant alone");
        node.proposals.holdReads = false;
        node.pass(Duration.ofMillis(3_600));
        assertFalse(node.machine.exists(7));
    }

    @Test
    void answerToAnEarlierLeadershipIsIgnored() {
        node.grant(7, 2);
        node.proposals.holdReads = true;
        node.pass(Duration.ofMillis(2_500));
        node.node.leadershipChanged(false);
        node.node.leadershipChanged(true);
        node.proposals.release();
        node.pass(Duration.ofMillis(2_000));
        assertTrue(node.machine.exists(7), "it counts anew, and the old confirmation revokes nothing");
    }

    @Test
    void alreadyRevokedLeaseIsNoError() {
        node.grant(7, 2);
        node.proposals.hold = true;
        node.pass(Duration.ofMillis(2_500));
        node.node.apply(node.proposals.proposed().getLast());
        node.proposals.release();
        node.proposals.hold = false;
        assertEquals(7, node.grant(7, 2).answer().getID());
        assertTrue(node.machine.exists(7));
    }

    private void grant(int count) {
        node.proposals.publish = false;
        for (int id = 1; id <= count; id++) {
            node.node.applyUnpublished(InternalRaftRequest.newBuilder()
                    .setLeaseGrant(LeaseGrantRequest.newBuilder().setID(id).setTTL(10)).build(), false);
        }
    }

    private int leases() {
        return node.leases().answer().getLeasesCount();
    }

    @Test
    void pauseOfProcessDoesNotShortenLeases() {
        node.grant(7, 10);
        node.pass(Duration.ofSeconds(2));
        node.node.tick(Duration.ofSeconds(60).toNanos());
        node.pass(Duration.ofMillis(7_900));
        assertTrue(node.machine.exists(7), "it had eight seconds left when the process stopped");
        node.pass(Duration.ofMillis(700));
        assertFalse(node.machine.exists(7));
    }
}
