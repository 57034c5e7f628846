package io.tenon.lease;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.tenon.api.Refusal;
import io.tenon.api.Refusals;
import io.tenon.api.loop.Loop;
import io.tenon.lease.LeaseNode.ManualPeers;
import io.tenon.spi.transport.PeerAnswer;
import io.tenon.spi.transport.PeerRequest;
import io.tenon.testkit.state.RecordedReply;
import io.tenon.testkit.state.StateNode;
import io.tenon.wire.etcdserverpb.LeaseKeepAliveResponse;
import io.tenon.wire.etcdserverpb.LeaseTimeToLiveResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A member that does not lead asks the leader; the answers on the peer port are those recorded from etcd 3.5.30. */
class LeaseForwarderTest {
    private static final Duration RETRY = Duration.ofNanos(LeaseForwarder.RETRY_NANOS);
    private static final Refusal UNREACHABLE = Refusal.unknown("connection refused");

    /** Knows lease 7 and follows another member. */
    private final LeaseNode node = LeaseNode.leading();

    @BeforeEach
    void follow() {
        node.grant(7, 10);
        node.node.leadershipChanged(false);
        node.proposals.leader(ManualPeers.LEADER);
    }

    @Test
    void forwardedRenewalHasHeaderOfThisMember() {
        RecordedReply<LeaseKeepAliveResponse> reply = node.keepAlive(7);
        node.forward();
        ManualPeers.SentCall sentCall = node.peers.asked.remove();
        assertEquals(ManualPeers.FIRST, sentCall.base());
        assertEquals(PeerRequest.post("/leases", "application/protobuf", bytes("0807")), sentCall.request());
        assertEquals(Duration.ofNanos(LeaseForwarder.MOST_ATTEMPT_NANOS), sentCall.limit());
        sentCall.reply().accept(PeerAnswer.of(200, "application/protobuf", bytes("1007180a")));
        assertEquals(10, reply.answer().getTTL());
        assertEquals(StateNode.MEMBER_ID, reply.answer().getHeader().getMemberId());
    }

    @Test
    void timeToLiveHasTheLeadersTimeAndTheCurrentOwnKeys() {
        RecordedReply<LeaseTimeToLiveResponse> reply = node.timeToLive(7);
        node.forward();
        ManualPeers.SentCall sentCall = node.peers.asked.remove();
        assertEquals(PeerRequest.post("/leases/internal", "application/protobuf", bytes("0a020807")), sentCall.request());
        node.proposals.holdReads = true;
        sentCall.reply().accept(PeerAnswer.of(200, "application/protobuf", bytes("0a080a0010071803200a")));
        assertFalse(reply.done());
        node.put("lk", 7);
        node.proposals.release();
        assertEquals(3, reply.answer().getTTL());
        assertEquals(10, reply.answer().getGrantedTTL());
        assertEquals("lk", reply.answer().getKeys(0).toStringUtf8());
        assertEquals(StateNode.MEMBER_ID, reply.answer().getHeader().getMemberId());
    }

    @Test
    void leaseThatTheLeaderDoesNotKnowIsNoError() {
        RecordedReply<LeaseKeepAliveResponse> renewal = node.keepAlive(8);
        RecordedReply<LeaseTimeToLiveResponse> left = node.timeToLive(8);
        node.forward();
        node.peers.asked.remove().reply().accept(PeerAnswer.text(404, "lease not found"));
        node.peers.asked.remove().reply().accept(PeerAnswer.text(404, "lease not found"));
        assertEquals(0, renewal.answer().getTTL());
        assertEquals(-1, left.answer().getTTL());
    }

    @Test
    void cancelledRenewalIsNotSentAgain() {
        RecordedReply<LeaseKeepAliveResponse> reply = node.keepAlive(7);
        node.forward();
        reply.cancel();
        node.peers.asked.remove().reply().refuse(UNREACHABLE);
        node.forward();
        assertEquals(List.of(), List.copyOf(node.peers.asked));
        assertEquals(Refusals.REQUEST_CANCELED, reply.refusal());
    }

    @Test
    void leaderDuringHandoverIsAskedAgain() {
        RecordedReply<LeaseKeepAliveResponse> reply = node.keepAlive(7);
        for (PeerAnswer away : List.of(PeerAnswer.text(404, "404 page not found"), PeerAnswer.text(503, "not served at the moment"))) {
            node.forward();
            node.peers.asked.remove().reply().accept(away);
            assertFalse(reply.done());
        }
        node.forward();
        node.pass(RETRY);
        node.forward();
        node.peers.asked.remove().reply().accept(PeerAnswer.of(200, "application/protobuf", bytes("1007180a")));
        assertEquals(10, reply.answer().getTTL());
    }

    @Test
    void everyUrlOfTheLeaderIsTriedBeforeAPause() {
        RecordedReply<LeaseKeepAliveResponse> reply = node.keepAlive(7);
        List<Object> bases = new ArrayList<>();
        for (int round = 0; round < 2; round++) {
            node.forward();
            bases.add(node.peers.asked.peek().base());
            node.peers.asked.remove().reply().refuse(UNREACHABLE);
            node.forward();
            bases.add(node.peers.asked.peek().base());
            node.peers.asked.remove().reply().accept(PeerAnswer.text(400, "not a primary lessor"));
            node.forward();
            assertEquals(List.of(), List.copyOf(node.peers.asked), "it pauses");
            assertEquals(node.node.nowNanos() + RETRY.toNanos(), node.leaseForwarder.wakeAtNanos());
            node.pass(RETRY);
        }
        assertEquals(List.of(ManualPeers.FIRST, ManualPeers.SECOND, ManualPeers.FIRST, ManualPeers.SECOND), bases);
        node.forward();
        node.peers.asked.remove().reply().accept(PeerAnswer.of(200, "application/protobuf", bytes("1007180a")));
        assertEquals(10, reply.answer().getTTL());
        assertEquals(Loop.NEVER, node.leaseForwarder.wakeAtNanos());
    }

    @Test
    void callTimesOutWithoutAnswerOfLeader() {
        RecordedReply<LeaseKeepAliveResponse> reply = node.keepAlive(7);
        for (long waited = 0; waited < Duration.ofSeconds(7).toNanos(); waited += RETRY.toNanos()) {
            assertFalse(reply.done());
            node.forward();
            node.peers.asked.forEach(sentCall -> sentCall.reply().refuse(UNREACHABLE));
            node.peers.asked.clear();
            node.pass(RETRY);
        }
        node.forward();
        node.pass(RETRY);
        node.forward();
        assertEquals(Refusals.REQUEST_TIMED_OUT, reply.refusal());
    }

    @Test
    void callWaitsForLeaderAndReportsItsAbsence() {
        node.proposals.leader(0);
        RecordedReply<LeaseKeepAliveResponse> found = node.keepAlive(7);
        node.forward();
        node.pass(RETRY);
        node.proposals.leader(ManualPeers.LEADER);
        node.forward();
        assertEquals(1, node.peers.asked.size());
        assertFalse(found.done());
        node.proposals.leader(0);
        RecordedReply<LeaseTimeToLiveResponse> none = node.timeToLive(7);
        node.forward();
        node.pass(Duration.ofSeconds(7));
        node.forward();
        assertEquals(Refusals.NO_LEADER, none.refusal());
    }

    @Test
    void memberThatBecameLeaderAnswersItself() {
        RecordedReply<LeaseKeepAliveResponse> reply = node.keepAlive(7);
        node.forward();
        node.peers.asked.remove().reply().refuse(UNREACHABLE);
        node.proposals.leader(StateNode.MEMBER_ID);
        node.node.leadershipChanged(true);
        node.forward();
        node.pass(RETRY);
        node.forward();
        assertEquals(10, reply.answer().getTTL());
    }

    @Test
    void renewalCountsFromAnswerOfNewLeader() {
        RecordedReply<LeaseKeepAliveResponse> reply = node.keepAlive(7);
        node.forward();
        node.pass(Duration.ofSeconds(6));
        node.proposals.leader(StateNode.MEMBER_ID);
        node.node.leadershipChanged(true);
        node.peers.asked.remove().reply().refuse(UNREACHABLE);
        node.forward();
        node.pass(RETRY);
        node.forward();
        assertEquals(10, reply.answer().getTTL());
        node.pass(Duration.ofSeconds(9));
        assertTrue(node.machine.exists(7));
    }

    @Test
    void callsInFlightAreLimited() {
        List<RecordedReply<LeaseKeepAliveResponse>> replies = new ArrayList<>();
        for (int i = 0; i < LeaseForwarder.MOST_HELD + 1; i++) {
            replies.add(node.keepAlive(7));
        }
        assertEquals(Refusals.TOO_MANY_REQUESTS, replies.removeLast().refusal());
        int answered = 0;
        for (node.forward(); !node.peers.asked.isEmpty(); node.forward()) {
            assertTrue(node.peers.asked.size() <= LeaseForwarder.MOST_IN_FLIGHT);
            node.peers.asked.remove().reply().accept(PeerAnswer.of(200, "application/protobuf", bytes("1007180a")));
            answered++;
        }
        assertEquals(LeaseForwarder.MOST_HELD, answered);
        assertTrue(replies.stream().allMatch(RecordedReply::done));
    }

    @Test
    void hungLeaderDoesNotDelayCallsToNextLeader() {
        for (int i = 0; i < LeaseForwarder.MOST_IN_FLIGHT; i++) {
            node.keepAlive(7);
        }
        RecordedReply<LeaseKeepAliveResponse> waiting = node.keepAlive(7);
        node.forward();
        assertEquals(LeaseForwarder.MOST_IN_FLIGHT, node.peers.asked.size());
        List<ManualPeers.SentCall> stuck = List.copyOf(node.peers.asked);
        node.peers.asked.clear();
        node.proposals.leader(ManualPeers.NEXT_LEADER);
        assertEquals(node.node.nowNanos() + RETRY.toNanos(), node.leaseForwarder.wakeAtNanos(), "it looks who leads");
        node.pass(RETRY);
        node.forward();
        ManualPeers.SentCall sentCall = node.peers.asked.remove();
        assertEquals(ManualPeers.NEXT, sentCall.base());
        sentCall.reply().accept(PeerAnswer.of(200, "application/protobuf", bytes("1007180a")));
        assertEquals(10, waiting.answer().getTTL());
        stuck.forEach(one -> one.reply().refuse(UNREACHABLE));
        node.forward();
        assertEquals(LeaseForwarder.MOST_IN_FLIGHT, node.peers.asked.size());
        assertTrue(node.peers.asked.stream().allMatch(one -> one.base().equals(ManualPeers.NEXT)), "the other URL of the old one is not tried");
    }

    @Test
    void attemptEndsAtDeadlineOfCall() {
        node.keepAlive(7);
        node.pass(Duration.ofSeconds(6));
        node.forward();
        assertEquals(Duration.ofSeconds(1), node.peers.asked.remove().limit());
    }

    @Test
    void waitingCallsGoToSuccessorOnStop() {
        RecordedReply<LeaseKeepAliveResponse> underWay = node.keepAlive(7);
        node.forward();
        RecordedReply<LeaseKeepAliveResponse> waiting = node.keepAlive(7);
        LeaseNode next = node.replaced();
        next.node.leadershipChanged(true);
        node.leaseForwarder.close();
        assertEquals(10, waiting.answer().getTTL());
        assertFalse(underWay.done());
        node.peers.asked.remove().reply().refuse(UNREACHABLE);
        assertEquals(10, underWay.answer().getTTL());
        assertEquals(10, node.keepAlive(7).answer().getTTL());
    }

    @Test
    void leaderAnswersItsPeers() {
        LeaseNode leader = LeaseNode.leading();
        leader.grant(0x553aa2038ed31207L, 60);
        leader.put("lk", 0x553aa2038ed31207L);
        leader.pass(Duration.ofMillis(500));
        assertEquals(PeerAnswer.of(200, "application/protobuf", bytes("0a140a001087a4ccf6b8c0a89d55183b203c2a026c6b")),
                leader.asked(post("/leases/internal", "0a0c0887a4ccf6b8c0a89d551001")).answer());
        assertEquals(new PeerAnswer(200, Map.of("Content-Type", "application/protobuf", "X-Tenon-Renewals", "1"), bytes("1087a4ccf6b8c0a89d55183c")),
                leader.asked(post("/leases", "0887a4ccf6b8c0a89d55")).answer());
        assertEquals(PeerAnswer.text(404, "lease not found"), leader.asked(post("/leases", "08b960")).answer());
        assertEquals(PeerAnswer.text(404, "lease not found"), leader.asked(post("/leases/internal", "0a0308b960")).answer());
    }

    @Test
    void followerAnswersPeerThatItDoesNotLead() {
        assertEquals(PeerAnswer.text(400, "not a primary lessor"), node.asked(post("/leases", "0807")).answer());
        assertEquals(PeerAnswer.text(400, "not a primary lessor"), node.asked(post("/leases", "08b960")).answer());
        assertEquals(PeerAnswer.text(400, "not a primary lessor"), node.asked(post("/leases", "")).answer());
        assertEquals(PeerAnswer.text(500, "not a primary lessor"), node.asked(post("/leases/internal", "0a0408071001")).answer());
        assertEquals(PeerAnswer.text(404, "lease not found"), node.asked(post("/leases/internal", "0a0308b960")).answer());
        assertEquals(List.of(), List.copyOf(node.peers.asked), "and asks no other member");
    }

    @Test
    void invalidPeerRequestIsRefused() {
        LeaseNode leader = LeaseNode.leading();
        for (String path : leader.machine.paths()) {
            assertEquals(PeerAnswer.text(405, "Method Not Allowed"), leader.asked(PeerRequest.get(path)).answer());
            assertEquals(PeerAnswer.text(400, "error unmarshalling request"), leader.asked(post(path, "ffffff")).answer());
        }
        assertEquals(65_536, leader.machine.mostBodyBytes());
    }

    @Test
    void peerRequestTimesOutWhileEntriesAreUnapplied() {
        LeaseNode leader = LeaseNode.leading();
        leader.proposals.holdReads = true;
        RecordedReply<PeerAnswer> reply = leader.asked(post("/leases", "0807"));
        leader.pass(Duration.ofMillis(900));
        assertFalse(reply.done());
        leader.pass(Duration.ofMillis(100));
        assertEquals(PeerAnswer.text(408, "waiting for node to catch up its applied index has timed out"), reply.answer());
        // A second answer would fail.
        leader.proposals.release();
    }

    private static PeerRequest post(String path, String body) {
        return PeerRequest.post(path, "application/protobuf", bytes(body));
    }

    private static ByteString bytes(String hex) {
        return ByteString.copyFrom(HexFormat.of().parseHex(hex));
    }
}
