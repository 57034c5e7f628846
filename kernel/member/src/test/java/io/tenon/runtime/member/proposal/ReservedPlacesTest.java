package io.tenon.runtime.member.proposal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.google.protobuf.ByteString;
import io.tenon.api.Refusals;
import io.tenon.api.config.Compat;
import io.tenon.api.consensus.Consensus;
import io.tenon.api.consensus.LogMark;
import io.tenon.api.consensus.Proposal;
import io.tenon.testkit.state.RecordedReply;
import io.tenon.wire.etcdserverpb.AlarmRequest;
import io.tenon.wire.etcdserverpb.CompactionRequest;
import io.tenon.wire.etcdserverpb.InternalRaftRequest;
import io.tenon.wire.etcdserverpb.LeaseCheckpoint;
import io.tenon.wire.etcdserverpb.LeaseCheckpointRequest;
import io.tenon.wire.etcdserverpb.LeaseRevokeRequest;
import io.tenon.wire.etcdserverpb.PutRequest;
import io.tenon.wire.etcdserverpb.Request;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Requests that keep the cluster working pass each limit that the writes of clients have reached. */
class ReservedPlacesTest {
    private static final int MAX_WAITING = 10;
    private static final int MAX_WAITING_BYTES = 10_000;
    private static final long TIMEOUT_NANOS = 1_000;
    private static final InternalRaftRequest REVOKE = InternalRaftRequest.newBuilder().setLeaseRevoke(LeaseRevokeRequest.newBuilder().setID(7)).build();
    private static final InternalRaftRequest ALARM = InternalRaftRequest.newBuilder().setAlarm(AlarmRequest.getDefaultInstance()).build();

    private long entriesBehind;
    private final List<Proposal> proposed = new ArrayList<>();
    private final ProposalPipeline pipeline = new ProposalPipeline(new RequestCodec(Compat.V3_5), new RequestIds(1, 1),
            new ProposalPipeline.Bounds(1 << 20, TIMEOUT_NANOS, MAX_WAITING, MAX_WAITING_BYTES, Duration.ofDays(1)),
            new ProposalPipeline.Environment(ProposalCheck.unlessBehind(() -> entriesBehind, (_, _) -> Optional.empty()), TestPipeline.UNKNOWN, () -> 0,
                    () -> { }));

    @BeforeEach
    void start() {
        pipeline.consensus().started((Consensus) Proxy.newProxyInstance(Consensus.class.getClassLoader(), new Class<?>[] {Consensus.class},
                (_, _, arguments) -> proposed.add((Proposal) arguments[0])));
    }

    @Test
    void urgentRequestsPassTheLimitOfRequests() {
        for (int count = 0; count < MAX_WAITING; count++) {
            assertFalse(put(1).done());
        }
        assertOnlyUrgentRequestsPass();
    }

    @Test
    void urgentRequestsPassTheLimitOfBytes() {
        assertFalse(put(MAX_WAITING_BYTES).done());
        assertOnlyUrgentRequestsPass();
    }

    @Test
    void urgentRequestsPassTheLimitOfUnappliedEntries() {
        entriesBehind = ProposalCheck.MAX_ENTRIES_BEHIND + 1;
        assertOnlyUrgentRequestsPass();
    }

    @Test
    void checkpointBeyondTheReservedMemoryStaysUrgent() {
        var many = LeaseCheckpointRequest.newBuilder().addAllCheckpoints(Collections.nCopies(100_000, LeaseCheckpoint.newBuilder().setID(7).build()));
        InternalRaftRequest request = InternalRaftRequest.newBuilder().setLeaseCheckpoint(many).build();
        assertFalse(RecordedReply.<Object>of(reply -> pipeline.propose(request, OptionalLong.of(2), reply)).done());
        assertEquals(List.of(true), proposed.stream().map(Proposal::isUrgent).toList());
    }

    @Test
    void attributesOfAMemberAreUrgentAsAV2Request() {
        entriesBehind = ProposalCheck.MAX_ENTRIES_BEHIND + 1;
        Request.Builder put = Request.newBuilder().setMethod("PUT");
        assertFalse(propose(InternalRaftRequest.newBuilder().setV2(put.setPath("/0/members/1/attributes")).build()).done());
        assertEquals(Refusals.TOO_MANY_REQUESTS, propose(InternalRaftRequest.newBuilder().setV2(put.setPath("/1/key")).build()).refusal());
    }

    @Test
    void floodOfAlarmsIsLimitedAndLeavesExpiryItsPlaces() {
        for (int count = 0; count < ProposalPipeline.MAX_RESERVED_BYTES / ProposalPipeline.MIN_RESERVATION_BYTES; count++) {
            assertFalse(propose(ALARM).done());
        }
        assertEquals(Refusals.TOO_MANY_REQUESTS, propose(ALARM).refusal());
        assertFalse(expire().done());

        pipeline.tick(TIMEOUT_NANOS, LogMark.ZERO);
        entriesBehind = ProposalCheck.MAX_ENTRIES_BEHIND + 1;
        assertOnlyUrgentRequestsPass();
    }

    private void assertOnlyUrgentRequestsPass() {
        proposed.clear();
        assertEquals(Refusals.TOO_MANY_REQUESTS, put(1).refusal());
        assertEquals(Refusals.TOO_MANY_REQUESTS, propose(REVOKE).refusal(), "the revocation by a client");
        expire();
        propose(ALARM);
        propose(InternalRaftRequest.newBuilder().setCompaction(CompactionRequest.newBuilder().setRevision(5)).build());
        propose(InternalRaftRequest.newBuilder().setLeaseCheckpoint(LeaseCheckpointRequest.getDefaultInstance()).build());
        assertEquals(List.of(true, true, true, true), proposed.stream().map(Proposal::isUrgent).toList());
    }

    private RecordedReply<Object> put(int valueBytes) {
        return propose(InternalRaftRequest.newBuilder().setPut(PutRequest.newBuilder().setValue(ByteString.copyFrom(new byte[valueBytes]))).build());
    }

    private RecordedReply<Object> expire() {
        return RecordedReply.of(reply -> pipeline.propose(REVOKE, OptionalLong.of(2), reply));
    }

    private RecordedReply<Object> propose(InternalRaftRequest request) {
        return RecordedReply.of(reply -> pipeline.propose(request, reply));
    }
}
