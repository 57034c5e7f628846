package io.tenon.lease;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.tenon.api.Refusal;
import io.tenon.api.Refusals;
import io.tenon.lease.LeaseNode.ManualPeers;
import io.tenon.lease.LeaseNode.ManualPeers.SentCall;
import io.tenon.spi.transport.PeerAnswer;
import io.tenon.spi.transport.PeerRequest;
import io.tenon.testkit.state.RecordedReply;
import io.tenon.wire.etcdserverpb.LeaseKeepAliveResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A follower whose leader has offered batches. */
class RenewalBatchTest {
    private final LeaseNode leader = LeaseNode.leading();
    private final LeaseNode follower = LeaseNode.leading();

    @BeforeEach
    void learnTheOffer() {
        leader.grant(7, 10);
        leader.grant(8, 20);
        follower.node.leadershipChanged(false);
        follower.proposals.leader(ManualPeers.LEADER);
        follower.keepAlive(7);
        assertEquals(List.of("/leases"), exchange());
    }

    /** Lets the leader answer all calls. Returns their paths. */
    private List<String> exchange() {
        List<String> paths = new ArrayList<>();
        for (follower.forward(); !follower.peers.asked.isEmpty(); follower.forward()) {
            SentCall call = follower.peers.asked.remove();
            paths.add(call.request().path());
            leader.machine.handle(call.request(), call.reply());
        }
        return paths;
    }

    private SentCall sendOne() {
        follower.forward();
        return follower.peers.asked.remove();
    }

    @Test
    void waitingRenewalsShareOneCall() {
        leader.pass(Duration.ofSeconds(9));
        List<RecordedReply<LeaseKeepAliveResponse>> replies = List.of(follower.keepAlive(7), follower.keepAlive(8));
        SentCall call = sendOne();
        assertEquals(PeerRequest.post("/tenon/renewals", "application/octet-stream", ByteString.fromHex("00000000000000070000000000000008")), call.request());
        PeerAnswer answer = leader.asked(call.request()).answer();
        assertEquals(ByteString.fromHex("000000000000000a0000000000000014"), answer.body());
        call.reply().accept(answer);
        assertEquals(List.of(10L, 20L), replies.stream().map(reply -> reply.answer().getTTL()).toList());
        leader.pass(Duration.ofSeconds(9));
        assertTrue(leader.machine.exists(7));
    }

    @Test
    void unknownLeaseDelaysNoOtherRenewal() {
        leader.proposals.holdReads = true;
        RecordedReply<LeaseKeepAliveResponse> unknown = follower.keepAlive(9);
        RecordedReply<LeaseKeepAliveResponse> known = follower.keepAlive(7);
        assertEquals(List.of("/tenon/renewals", "/leases"), exchange());
        assertEquals(10, known.answer().getTTL());
        assertFalse(unknown.done());
        leader.proposals.release();
        assertEquals(0, unknown.answer().getTTL());
    }

    @Test
    void leaderRenewsNothingAfterAPauseOrItsTerm() {
        PeerRequest request = PeerRequest.post(RenewalBatch.PATH, RenewalBatch.CONTENT_TYPE, RenewalBatch.encode(new long[] {7}));
        leader.unnoticedNanos = Duration.ofSeconds(1).toNanos();
        assertEquals(RenewalBatch.encode(new long[1]), leader.asked(request).answer().body());
        follower.grant(7, 10);
        assertEquals(RenewalBatch.encode(new long[1]), follower.asked(request).answer().body());
    }

    @Test
    void failedBatchIsRepeatedInSingleCalls() {
        for (PeerAnswer unusable : List.of(PeerAnswer.text(404, "404 page not found"), PeerAnswer.of(200, RenewalBatch.CONTENT_TYPE, ByteString.EMPTY))) {
            RecordedReply<LeaseKeepAliveResponse> reply = follower.keepAlive(7);
            sendOne().reply().accept(unusable);
            follower.keepAlive(8);
            assertEquals(List.of("/leases", "/leases"), exchange());
            assertEquals(10, reply.answer().getTTL());
        }
        RecordedReply<LeaseKeepAliveResponse> reply = follower.keepAlive(7);
        sendOne().reply().refuse(Refusal.unknown("connection refused"));
        assertEquals(List.of("/leases"), exchange());
        assertEquals(10, reply.answer().getTTL());
    }

    @Test
    void batchesAreLimitedInSizeAndNumber() {
        List<RecordedReply<LeaseKeepAliveResponse>> replies = Stream.generate(() -> follower.keepAlive(7)).limit(3L * RenewalBatch.MAX_LEASES).toList();
        follower.forward();
        assertEquals(LeaseForwarder.MAX_BATCHES_IN_FLIGHT, follower.peers.asked.size());
        assertEquals(3, exchange().size());
        assertTrue(replies.stream().allMatch(reply -> reply.answer().getTTL() == 10));
    }

    @Test
    void cancelledRenewalIsLeftOut() {
        RecordedReply<LeaseKeepAliveResponse> reply = follower.keepAlive(7);
        reply.cancel();
        assertEquals(List.of(), exchange());
        assertEquals(Refusals.REQUEST_CANCELED, reply.refusal());
    }

    @Test
    void nextLeaderGetsTheWaitingRenewalsSingly() {
        for (int batch = 0; batch < LeaseForwarder.MAX_BATCHES_IN_FLIGHT; batch++) {
            follower.keepAlive(7);
            sendOne();
        }
        follower.keepAlive(8);
        assertEquals(List.of(), exchange());
        follower.proposals.leader(ManualPeers.NEXT_LEADER);
        SentCall call = sendOne();
        assertEquals(ManualPeers.NEXT, call.base());
        assertEquals("/leases", call.request().path());
    }

    @Test
    void stalledBatchesDelayLaterRenewalsOnlyBriefly() {
        for (int batch = 0; batch < LeaseForwarder.MAX_BATCHES_IN_FLIGHT; batch++) {
            follower.keepAlive(7);
            sendOne();
        }
        RecordedReply<LeaseKeepAliveResponse> later = follower.keepAlive(8);
        follower.pass(Duration.ofNanos(LeaseForwarder.RETRY_NANOS));
        assertEquals(List.of("/leases"), exchange());
        assertEquals(20, later.answer().getTTL());
    }

    @Test
    void renewalsOfAFailedBatchTryTheNextUrl() {
        follower.keepAlive(7);
        SentCall batch = sendOne();
        assertEquals(ManualPeers.FIRST, batch.base());
        batch.reply().refuse(Refusal.unknown("timed out"));
        assertEquals(ManualPeers.SECOND, sendOne().base());
    }

    @Test
    void backlogBehindSlowBatchesStillGoesInBatches() {
        List<RecordedReply<LeaseKeepAliveResponse>> replies = Stream.generate(() -> follower.keepAlive(7)).limit(4L * RenewalBatch.MAX_LEASES).toList();
        follower.forward();
        follower.pass(Duration.ofNanos(LeaseForwarder.RETRY_NANOS));
        assertEquals(LeaseForwarder.MOST_IN_FLIGHT, exchange().stream().filter("/leases"::equals).count());
        assertTrue(replies.stream().allMatch(RecordedReply::done));
    }
}
