package io.tenon.lease;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.tenon.api.Refusals;
import io.tenon.api.config.Flags;
import io.tenon.lease.LeaseMachine.LeaseRow;
import io.tenon.lease.LeaseNode.ManualPeers;
import io.tenon.lease.LeaseNode.TestKeyspace;
import io.tenon.spi.state.Handover;
import io.tenon.spi.storage.Bucket;
import io.tenon.spi.storage.EngineCorruptException;
import io.tenon.testkit.state.MemoryTables;
import io.tenon.testkit.state.RecordedReply;
import io.tenon.testkit.state.StateNode;
import io.tenon.wire.etcdserverpb.InternalRaftRequest;
import io.tenon.wire.etcdserverpb.LeaseKeepAliveResponse;
import io.tenon.wire.etcdserverpb.LeaseLeasesResponse;
import io.tenon.wire.etcdserverpb.LeaseTimeToLiveResponse;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Leases as clients see them. */
class LeaseCallsTest {
    private static final Duration SECOND = Duration.ofSeconds(1);
    private final LeaseNode node = LeaseNode.leading();

    @Test
    void shortestLeaseOutlivesAnElection() {
        assertEquals(2, terms(100, 1000).minTtlSeconds());
        assertEquals(8, terms(500, 5000).minTtlSeconds());
        assertEquals(1, terms(10, 100).minTtlSeconds());
    }

    @Test
    void keepAliveRenewsFullTtl() {
        node.grant(7, 10);
        for (int i = 0; i < 5; i++) {
            node.pass(Duration.ofSeconds(8));
            assertEquals(10, node.keepAlive(7).answer().getTTL());
        }
        node.pass(Duration.ofMillis(9_900));
        assertTrue(node.machine.exists(7));
        node.pass(Duration.ofMillis(700));
        assertFalse(node.machine.exists(7));
        assertEquals(0, node.rows());
    }

    @Test
    void unknownLeaseIsAnsweredAfterLinearizableRead() {
        node.proposals.holdReads = true;
        RecordedReply<LeaseKeepAliveResponse> lost = node.keepAlive(7);
        RecordedReply<LeaseTimeToLiveResponse> lostTtl = node.timeToLive(7);
        assertFalse(lost.done() || lostTtl.done());
        node.proposals.release();
        node.proposals.release();
        assertEquals(0, lost.answer().getTTL());
        assertEquals(-1, lostTtl.answer().getTTL());
        RecordedReply<LeaseKeepAliveResponse> found = node.keepAlive(8);
        node.grant(8, 10);
        node.proposals.release();
        assertEquals(10, found.answer().getTTL());
    }

    @Test
    void knownLeaseIsRenewedWithoutReadIndex() {
        node.grant(7, 10);
        node.keepAlive(7).answer();
        assertEquals(0, node.proposals.reads);
    }

    /** Its predecessor may have revoked the lease and told others so, in an entry that is not applied here yet. */
    @Test
    void newLeaderRenewsOnlyAfterApplyingCommittedEntries() {
        node.grant(7, 10);
        node.grant(8, 10);
        node.node.leadershipChanged(false);
        node.node.leadershipChanged(true);
        node.proposals.holdReads = true;
        RecordedReply<LeaseKeepAliveResponse> revoked = node.keepAlive(7);
        RecordedReply<LeaseKeepAliveResponse> kept = node.keepAlive(8);
        assertFalse(revoked.done() || kept.done());
        node.revoke(7);
        node.proposals.holdReads = false;
        node.proposals.release();
        assertEquals(0, revoked.answer().getTTL());
        assertEquals(10, kept.answer().getTTL());
    }

    /** A renewal right after a pause of this member; no quorum has confirmed yet that it leads. */
    private RecordedReply<LeaseKeepAliveResponse> renewedAfterPause() {
        node.grant(7, 60);
        node.pass(SECOND);
        node.proposals.holdReads = true;
        node.node.tick(SECOND.toNanos() * 3);
        return node.keepAlive(7);
    }

    @Test
    void pausedLeaderRenewsOnlyAfterQuorumConfirmsIt() {
        RecordedReply<LeaseKeepAliveResponse> renewal = renewedAfterPause();
        assertFalse(renewal.done(), "another member may have been elected meanwhile");
        node.proposals.release();
        assertEquals(60, renewal.answer().getTTL());
        assertEquals(60, node.keepAlive(7).answer().getTTL());
        assertEquals(1, node.proposals.reads);
    }

    @Test
    void leaderDeposedDuringPauseForwardsRenewals() {
        RecordedReply<LeaseKeepAliveResponse> renewal = renewedAfterPause();
        node.proposals.leader(ManualPeers.LEADER);
        node.node.leadershipChanged(false);
        node.forward();
        assertFalse(renewal.done(), "this member has nothing to say about it");
        assertEquals(1, node.peers.asked.size());
    }

    @Test
    void unconfirmedLeaderRefusesRenewals() {
        RecordedReply<LeaseKeepAliveResponse> renewal = renewedAfterPause();
        node.proposals.refuse(Refusals.REQUEST_TIMED_OUT);
        node.pass(SECOND);
        assertEquals(2, node.proposals.reads, "it is asked for again while a call waits");
        node.pass(Duration.ofSeconds(7));
        assertEquals(Refusals.REQUEST_TIMED_OUT, renewal.refusal());
    }

    @Test
    void pauseUnnoticedByLoopHoldsRenewals() {
        node.grant(7, 10);
        node.pass(SECOND);
        node.proposals.holdReads = true;
        node.unnoticedNanos = SECOND.toNanos() * 3;
        assertFalse(node.keepAlive(7).done());
    }

    @Test
    void keepAlivesShareAHeaderWhileNothingChanges() {
        node.grant(7, 10);
        LeaseKeepAliveResponse first = node.keepAlive(7).answer();
        assertSame(first.getHeader(), node.keepAlive(7).answer().getHeader());
        node.put("a", 7);
        assertEquals(2, node.keepAlive(7).answer().getHeader().getRevision());
    }

    @Test
    void onlyALeaderCounts() {
        node.grant(7, 10);
        node.node.leadershipChanged(false);
        node.pass(Duration.ofSeconds(100));
        assertTrue(node.machine.exists(7));
    }

    @Test
    void fullQueueRefuses() {
        node.proposals.full = true;
        assertEquals(Refusals.TOO_MANY_REQUESTS, node.keepAlive(7).refusal());
        assertEquals(Refusals.TOO_MANY_REQUESTS, node.leases().refusal());
        node.proposals.full = false;
        LongStream.rangeClosed(1, 1_000).forEach(id -> node.grant(id, 10));
        node.workers.full(true);
        assertEquals(Refusals.TOO_MANY_REQUESTS, node.leases().refusal());
        assertEquals(0, node.lists.takenBytes());
    }

    @Test
    void longListsWaitForTheirMemory() {
        LongStream.rangeClosed(1, 1_000).forEach(id -> node.grant(id, 10));
        List<String> keys = IntStream.range(1_000, 2_000).mapToObj(number -> "k" + number).toList();
        keys.forEach(key -> node.put(key, 7));
        node.lists.pause();
        RecordedReply<LeaseLeasesResponse> leases = node.leases();
        RecordedReply<LeaseTimeToLiveResponse> lease = node.timeToLive(7);
        assertFalse(leases.done() || lease.done());
        node.lists.resume();
        assertEquals(1_000 * (LeaseLists.LEASE_BYTES + LeaseLists.KEY_BYTES), node.lists.takenBytes());
        node.workers.runAll();
        assertEquals(1_000, leases.answer().getLeasesCount());
        assertEquals(keys, lease.answer().getKeysList().stream().map(ByteString::toStringUtf8).toList());
        assertEquals(0, node.lists.takenBytes());
    }

    @Test
    void lateRenewalIsAnsweredWithZeroAfterRevocation() {
        node.grant(7, 2);
        node.put("a", 7);
        node.proposals.hold = true;
        node.pass(Duration.ofSeconds(3));
        RecordedReply<LeaseKeepAliveResponse> late = node.keepAlive(7);
        node.pass(SECOND);
        assertFalse(late.done());
        assertTrue(node.machine.exists(7));
        node.proposals.release();
        node.node.publish();
        assertEquals(0, late.answer().getTTL());
        assertEquals(2, late.answer().getHeader().getRevision(), "the header is older than the end");
    }

    @Test
    void renewalWaitsNoLongerThanARequestMay() {
        node.grant(7, 2);
        node.proposals.hold = true;
        node.pass(Duration.ofSeconds(3));
        RecordedReply<LeaseKeepAliveResponse> late = node.keepAlive(7);
        node.pass(Duration.ofMillis(7_200));
        assertEquals(Refusals.REQUEST_TIMED_OUT, late.refusal());
        RecordedReply<LeaseKeepAliveResponse> deposed = node.keepAlive(7);
        node.proposals.leader(5);
        node.node.leadershipChanged(false);
        node.forward();
        assertFalse(deposed.done(), "the new leader is asked");
        assertEquals("/leases", node.peers.asked.remove().request().path());
    }

    @Test
    void queuedRenewalDoesNotRenewLeaseInRevocation() {
        node.grant(7, 2);
        node.proposals.hold = true;
        node.pass(Duration.ofMillis(2_600));
        node.node.tick(-1_000_000_000L); // the call came a second before its turn
        RecordedReply<LeaseKeepAliveResponse> late = node.keepAlive(7);
        assertFalse(late.done());
        node.proposals.release();
        node.node.publish();
        assertEquals(0, late.answer().getTTL());
    }

    @Test
    void keysOfLeaseAreDeletedInOneRevisionInOrder() {
        node.grant(7, 60);
        node.grant(8, 60);
        for (String key : List.of("b", "a", "ü", "aa", "moved", "taken")) {
            node.put(key, 7);
        }
        node.put("moved", 8);
        node.put("taken", 0);
        assertEquals(List.of("a", "aa", "b", "ü"),
                node.timeToLive(7).answer().getKeysList().stream().map(ByteString::toStringUtf8).toList());
        long before = node.keyspace.revision();
        assertEquals(before + 1, node.revoke(7).answer().getHeader().getRevision());
        assertEquals(List.of(List.of("a", "aa", "b", "ü")), node.keyspace.deletions);
        assertEquals(8, node.machine.leaseOf(ByteString.copyFromUtf8("moved")));
        assertEquals(0, node.machine.leaseOf(ByteString.copyFromUtf8("taken")));
        assertEquals(Refusals.LEASE_NOT_FOUND, node.revoke(7).refusal());
    }

    @Test
    void onlyTheRevocationThatMadeARevisionClaimsIt() {
        node.grant(7, 60);
        node.grant(8, 60);
        node.put("a", 7);
        assertEquals(List.of(true, false), List.of(node.revokeWithEffect(7).answer().deletedKeys(), node.revokeWithEffect(8).answer().deletedKeys()));
    }

    @Test
    void revokingLeaseWithoutKeysMakesNoRevision() {
        node.grant(7, 60);
        assertEquals(1, node.revoke(7).answer().getHeader().getRevision());
        assertEquals(List.of(), node.keyspace.deletions);
    }

    @Test
    void keyCannotBeAttachedToMissingLease() {
        assertThrows(IllegalStateException.class, () -> node.put("a", 7));
    }

    @Test
    void generatedLeaseIdIsPositive() {
        assertTrue(node.grant(0, 5).answer().getID() > 0);
        assertEquals(-3, node.grant(-3, 5).answer().getID());
        assertEquals(Refusals.LEASE_EXISTS, node.grant(-3, 5).refusal());
        assertEquals(Refusals.LEASE_TTL_TOO_LARGE, node.grant(9, LeaseSettings.MAX_TTL_SECONDS + 1).refusal());
        assertEquals(LeaseSettings.MAX_TTL_SECONDS, node.grant(9, LeaseSettings.MAX_TTL_SECONDS).answer().getTTL());
        assertEquals(LeaseSettings.MAX_TTL_SECONDS, node.timeToLive(9).answer().getTTL());
    }

    @Test
    void leasesAreListedByExpiry() {
        node.grant(1, 30);
        node.grant(2, LeaseSettings.MAX_TTL_SECONDS);
        node.grant(3, 20);
        node.pass(SECOND);
        node.grant(4, 20);
        node.keepAlive(3);
        node.grant(5, 10);
        LeaseLeasesResponse list = node.leases().answer();
        assertEquals(List.of(5L, 3L, 4L, 1L, 2L), list.getLeasesList().stream().map(lease -> lease.getID()).toList());
        assertEquals(1, list.getHeader().getRevision());
    }

    @Test
    void newLeaderExtendsLeasesByElectionTimeout() {
        node.grant(7, 10);
        node.pass(Duration.ofSeconds(9));
        node.node.leadershipChanged(false);
        node.node.leadershipChanged(true);
        assertEquals(11, node.timeToLive(7).answer().getTTL());
        node.node.leadershipChanged(true);
        node.pass(Duration.ofSeconds(5));
        node.node.leadershipChanged(true);
        assertEquals(6, node.timeToLive(7).answer().getTTL(), "told again, it does not count anew");
    }

    @Test
    void restartRenewsFullTtl() {
        node.grant(7, 10);
        node.put("a", 7);
        node.pass(Duration.ofSeconds(9));
        LeaseNode after = node.restarted();
        after.pass(Duration.ofSeconds(20));
        after.node.leadershipChanged(true);
        assertEquals(11, after.timeToLive(7).answer().getTTL());
        after.pass(Duration.ofSeconds(12));
        assertFalse(after.machine.exists(7));
        assertEquals(List.of(List.of("a")), after.keyspace.deletions);
    }

    @Test
    void secondRestoreDoesNotDuplicateLeases() {
        node.grant(7, 10);
        node.put("a", 7);
        node.pass(Duration.ofSeconds(9));
        node.node.restore();
        node.node.leadershipChanged(true);
        assertEquals(11, node.timeToLive(7).answer().getTTL());
        assertEquals(7, node.machine.leaseOf(ByteString.copyFromUtf8("a")));
        node.pass(Duration.ofMillis(11_700));
        assertFalse(node.machine.exists(7));
        assertEquals(List.of(List.of("a")), node.keyspace.deletions);
    }

    @Test
    void invalidLeaseRowIsRefused() {
        MemoryTables tables = new MemoryTables();
        tables.put(Bucket.LEASE, LeaseRow.key(7), LeaseRow.value(7, LeaseSettings.MAX_TTL_SECONDS + 1, 0));
        assertThrows(EngineCorruptException.class, () -> node.restarted(tables));
        tables.put(Bucket.LEASE, LeaseRow.key(7), LeaseRow.value(8, 10, 0));
        assertThrows(EngineCorruptException.class, () -> node.restarted(tables));
        tables.put(Bucket.LEASE, LeaseRow.key(7), new byte[] {1});
        assertThrows(EngineCorruptException.class, () -> node.restarted(tables));
    }

    @Test
    void handoverKeepsRemainingTtl() {
        node.grant(7, 10);
        node.grant(8, 2);
        node.put("a", 7);
        node.proposals.hold = true;
        node.pass(Duration.ofSeconds(4));
        RecordedReply<LeaseKeepAliveResponse> waiting = node.keepAlive(8);
        LeaseNode next = node.replaced();
        next.node.leadershipChanged(true);
        assertEquals(6, next.timeToLive(7).answer().getTTL(), "the deadline is the old one");
        assertEquals(7, next.machine.leaseOf(ByteString.copyFromUtf8("a")));
        assertEquals(10, node.keepAlive(7).answer().getTTL(), "a call that reaches the old version goes to the new one");
        assertEquals(1, node.timeToLive(7).answer().getKeysCount());
        next.pass(SECOND);
        assertFalse(next.machine.exists(8), "what ended under the old version is revoked by the new one");
        assertEquals(0, waiting.answer().getTTL());
    }

    @Test
    void listThatGetsItsMemoryAfterAHandoverReturnsIt() {
        LongStream.rangeClosed(1, 1_000).forEach(id -> node.grant(id, 10));
        node.lists.pause();
        RecordedReply<LeaseLeasesResponse> leases = node.leases();
        LeaseNode next = node.replaced();
        node.lists.resume();
        assertEquals(0, node.lists.takenBytes());
        next.workers.runAll();
        assertEquals(1_000, leases.answer().getLeasesCount());
    }

    @Test
    void handoverOfUnknownFormatIsRefused() {
        assertFalse(node.machine.takeOver(new Handover("lease", 99, List.of()), node.node.ports()));
    }

    @Test
    void expiredLeaseIsRevokedAfterLeadershipIsConfirmed() {
        node.grant(7, 2);
        node.pass(Duration.ofSeconds(3));
        InternalRaftRequest last = node.proposals.proposed().getLast();
        assertEquals(7, last.getLeaseRevoke().getID());
        assertEquals(1, node.proposals.reads, "leadership was confirmed first");
    }

    private static LeaseSettings terms(long heartbeatMillis, long electionMillis) {
        return LeaseSettings.of(Flags.parse(Map.of("heartbeat-interval", "" + heartbeatMillis, "election-timeout", "" + electionMillis)));
    }

    @Test
    void receivedSnapshotReplacesLeases() {
        node.grant(7, 10);
        node.grant(8, 20);
        node.put("a", 7);
        node.put("b", 8);
        LeaseNode leader = LeaseNode.leading();
        leader.grant(8, 20);
        leader.grant(9, 30);
        leader.put("c", 8);
        TestKeyspace keyspace = leader.keyspace.copy();
        StateNode after = StateNode.start(leader.node.saved(), node.machine, keyspace);
        node.proposals.connect(after);
        assertFalse(node.machine.exists(7), "it was revoked in entries that this member never saw");
        assertEquals(0, node.machine.leaseOf(ByteString.copyFromUtf8("a")));
        assertEquals(0, node.machine.leaseOf(ByteString.copyFromUtf8("b")));
        assertEquals(8, node.machine.leaseOf(ByteString.copyFromUtf8("c")));
        after.tick(Duration.ofSeconds(60).toNanos());
        after.tick(Duration.ofSeconds(60).toNanos());
        assertTrue(node.machine.exists(8) && node.machine.exists(9), "it does not lead before it is told again");
        after.leadershipChanged(true);
        for (int tick = 0; tick < 1000; tick++) {
            after.tick(Duration.ofMillis(100).toNanos());
        }
        assertFalse(node.machine.exists(8) || node.machine.exists(9));
        assertEquals(List.of(List.of("c")), keyspace.deletions);
    }
}
