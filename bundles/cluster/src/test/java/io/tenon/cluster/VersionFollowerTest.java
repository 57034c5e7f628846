package io.tenon.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.api.config.Compat;
import io.tenon.api.consensus.ConfChange.Kind;
import io.tenon.spi.transport.PeerVersion.Program;
import io.tenon.testkit.state.StateNode;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** When a member restarts with the version of its peers. Its id lies between {@link #LOWER} and {@link #HIGHER}. */
class VersionFollowerTest {
    private static final long LOWER = 5;
    private static final long HIGHER = -5;
    private static final int ROUND_TICKS = 25;

    private ClusterFixture fixture = clusterOfThree(Compat.V3_5);

    private static ClusterFixture clusterOfThree(Compat own) {
        ClusterFixture fixture = ClusterFixture.bootstrapped(own);
        for (long id : List.of(LOWER, HIGHER)) {
            addVoter(fixture, id);
        }
        fixture.apply(new ClusterEntry.Version(ClusterVersion.of(own.clusterVersion())));
        fixture.proposals.leader(LOWER);
        return fixture;
    }

    private static void addVoter(ClusterFixture fixture, long id) {
        fixture.change(Kind.ADD_VOTER, id, "{\"id\":%1$s,\"peerURLs\":[\"http://m%1$s:1\"],\"name\":\"m%1$s\"}".formatted(Long.toUnsignedString(id)));
    }

    private void etcdPeers(String lower, String higher) {
        fixture.connect(LOWER, Program.ETCD, lower, "3.5.0");
        fixture.connect(HIGHER, Program.ETCD, higher, "3.5.0");
    }

    private List<Compat> restartsAfterRound() {
        fixture.tick(ROUND_TICKS);
        return fixture.restarts.stream().distinct().toList();
    }

    private void assertHolds(String reason) {
        assertEquals(List.of(), restartsAfterRound());
        String hold = fixture.machine.versionHold().orElseThrow();
        assertTrue(hold.contains(reason), hold);
    }

    @Test
    void memberFollowsOnceAllPeersHaveMovedUp() {
        etcdPeers("3.6", "3.5");
        assertEquals(List.of(), restartsAfterRound());
        assertEquals(Optional.empty(), fixture.machine.versionHold());
        etcdPeers("3.6", "3.7");
        assertEquals(List.of(Compat.V3_6), restartsAfterRound());
    }

    @Test
    void memberAmongEqualVersionsAsksNoPeer() {
        etcdPeers("3.5", "3.5");
        assertEquals(List.of(), restartsAfterRound());
        assertEquals(List.of(), fixture.calls.asked);
    }

    @Test
    void memberWithFlagReportsUntilPeersGoBack() {
        fixture.restartObstacle = Optional.of("the flag");
        etcdPeers("3.6", "3.6");
        assertHolds("other members have moved to 3.6, and this member stays at 3.5: the flag");
        etcdPeers("3.5", "3.5");
        fixture.tick(ROUND_TICKS);
        assertEquals(Optional.empty(), fixture.machine.versionHold());
    }

    @Test
    void memberWaitsForPeerThatDoesNotAnswer() {
        etcdPeers("3.6", "3.6");
        fixture.calls.answers.remove("http://m5:1/version");
        assertEquals(List.of(), restartsAfterRound());
    }

    @Test
    void memberWaitsForPeerThatHasJustConnected() {
        etcdPeers("3.6", "3.6");
        fixture.connectedNanos.put(LOWER, 1_000_000_000L);
        assertHolds("connected for 5 s");
    }

    @Test
    void membersOfTenonFollowInTheOrderOfTheirIds() {
        fixture.connect(HIGHER, Program.ETCD, "3.6", "3.5.0");
        fixture.connect(LOWER, Program.TENON, "3.5", "3.5.0");
        assertHolds("member m5 has to change its version first");
        fixture.connect(LOWER, Program.ETCD, "3.6", "3.5.0");
        fixture.connect(HIGHER, Program.TENON, "3.5", "3.5.0");
        assertEquals(List.of(Compat.V3_6), restartsAfterRound());
    }

    @Test
    void oneMemberOfTenonDoesNotMoveTheOthers() {
        fixture.connect(LOWER, Program.TENON, "3.6", "3.5.0");
        fixture.connect(HIGHER, Program.TENON, "3.5", "3.5.0");
        assertEquals(List.of(), restartsAfterRound());
    }

    @Test
    void learnerAloneMovesNoVoter() {
        fixture = ClusterFixture.bootstrapped(Compat.V3_5);
        fixture.change(Kind.ADD_LEARNER, LOWER, "{\"id\":5,\"peerURLs\":[\"http://m5:1\"],\"isLearner\":true}");
        fixture.connect(LOWER, Program.ETCD, "3.6", "3.5.0");
        assertHolds("only learners have that version");
    }

    @Test
    void memberFollowsUnknownVersionAsFarAsItCan() {
        etcdPeers("3.9", "3.9");
        assertEquals(List.of(Compat.V3_8), restartsAfterRound());
        fixture = clusterOfThree(Compat.V3_8);
        etcdPeers("3.9", "3.9");
        assertHolds("does not support that version");
    }

    @Test
    void downgradedMemberDoesNotFollowUpAgain() {
        fixture.apply(new ClusterEntry.DowngradeSet(new Membership.Downgrade("3.5.0", true)));
        etcdPeers("3.6", "3.6");
        assertEquals(List.of(), restartsAfterRound());
    }

    @Test
    void memberStaysAtOrAboveTheClusterVersion() {
        fixture = clusterOfThree(Compat.V3_6);
        etcdPeers("3.5", "3.5");
        assertEquals(List.of(), restartsAfterRound());
        fixture.apply(new ClusterEntry.DowngradeSet(new Membership.Downgrade("3.5.0", true)));
        assertEquals(List.of(Compat.V3_5), restartsAfterRound());
    }

    /** A leader of etcd 3.5 does not wait for the other servers. */
    private void downgradeAndEnd() {
        fixture.apply(new ClusterEntry.DowngradeSet(new Membership.Downgrade("3.5.0", true)));
        fixture.apply(new ClusterEntry.Version(ClusterVersion.of("3.5.0")));
        fixture.apply(new ClusterEntry.DowngradeSet(Membership.Downgrade.NONE));
    }

    @Test
    void memberFollowsDowngradeThatHasEnded() {
        fixture = clusterOfThree(Compat.V3_6);
        etcdPeers("3.6", "3.6");
        fixture.tick(ROUND_TICKS);
        downgradeAndEnd();
        etcdPeers("3.5", "3.6");
        assertEquals(List.of(), restartsAfterRound());
        etcdPeers("3.5", "3.5");
        assertEquals(List.of(Compat.V3_5), restartsAfterRound());
    }

    @Test
    void memberFollowsDowngradeThatEndsBeforeItsFirstRound() {
        fixture = clusterOfThree(Compat.V3_6);
        etcdPeers("3.6", "3.6");
        fixture.tick(2);
        downgradeAndEnd();
        etcdPeers("3.5", "3.5");
        assertEquals(List.of(Compat.V3_5), restartsAfterRound());
    }

    @Test
    void memberStartedDuringDowngradeFollowsAfterItsEnd() {
        fixture = clusterOfThree(Compat.V3_6);
        fixture.apply(new ClusterEntry.DowngradeSet(new Membership.Downgrade("3.5.0", true)));
        etcdPeers("3.5", "3.6");
        fixture.tick(ROUND_TICKS);
        downgradeAndEnd();
        etcdPeers("3.5", "3.5");
        assertEquals(List.of(Compat.V3_5), restartsAfterRound());
    }

    /** The member replays a time when the only member was the one that has been upgraded. */
    @Test
    void memberThatJoinsDuringAnUpgradeStays() {
        fixture = ClusterFixture.fresh(Compat.V3_6);
        fixture.connect(HIGHER, Program.TENON, "3.6", "3.5.0");
        fixture.connect(LOWER, Program.ETCD, "3.5", "3.5.0");
        for (long id : List.of(HIGHER, LOWER, StateNode.MEMBER_ID)) {
            addVoter(fixture, id);
            fixture.tick(1);
        }
        fixture.apply(new ClusterEntry.Version(ClusterVersion.of("3.5.0")));
        fixture.proposals.leader(LOWER);
        assertEquals(List.of(), restartsAfterRound());
        assertEquals(Optional.empty(), fixture.machine.versionHold());
    }

    @Test
    void firstMemberOfUpgradeStaysAlthoughLogHasDowngrade() {
        fixture = clusterOfThree(Compat.V3_6);
        downgradeAndEnd();
        etcdPeers("3.5", "3.5");
        assertEquals(List.of(), restartsAfterRound());
        assertEquals(Optional.empty(), fixture.machine.versionHold());
    }
}
