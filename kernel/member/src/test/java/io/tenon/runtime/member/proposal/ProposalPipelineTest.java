package io.tenon.runtime.member.proposal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;

import com.google.protobuf.ByteString;
import io.tenon.api.Refusal;
import io.tenon.api.Refusals;
import io.tenon.api.Reply;
import io.tenon.api.consensus.ConfChange;
import io.tenon.api.consensus.Consensus;
import io.tenon.api.consensus.LogMark;
import io.tenon.api.consensus.Proposal;
import io.tenon.api.proposal.Precondition;
import io.tenon.testkit.state.RecordedReply;
import io.tenon.wire.etcdserverpb.InternalRaftRequest;
import io.tenon.wire.etcdserverpb.PutRequest;
import io.tenon.wire.etcdserverpb.Request;
import io.tenon.wire.membershippb.ClusterMemberAttrSetRequest;
import io.tenon.wire.membershippb.ClusterVersionSetRequest;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class ProposalPipelineTest {
    private static final int MOST_BYTES = 10_000;
    private final ProposalPipeline pipeline = TestPipeline.of(
            new ProposalPipeline.Bounds(1 << 20, 1_000_000_000, 100, MOST_BYTES, Duration.ofDays(1)), () -> 0);
    private final List<Refusal> refusals = new ArrayList<>();
    private final Reply<Object> reply = new Reply<>() {
        @Override
        public void accept(Object answer) {
            throw new AssertionError("nothing is applied here");
        }

        @Override
        public void refuse(Refusal refusal) {
            refusals.add(refusal);
        }
    };

    private void propose(int valueBytes) {
        pipeline.propose(InternalRaftRequest.newBuilder().setPut(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("k"))
                .setValue(ByteString.copyFrom(new byte[valueBytes]))).build(), reply);
    }

    @Test
    void memoryOfWaitingProposalsIsBounded() {
        propose(4000);
        propose(4000);
        propose(4000);
        assertEquals(List.of(Refusals.TOO_MANY_REQUESTS), refusals);
        propose(100);
        assertEquals(1, refusals.size());
        pipeline.tick(2_000_000_000L, LogMark.ZERO);
        refusals.clear();
        propose(4000);
        propose(4000);
        assertEquals(List.of(), refusals);
    }

    @Test
    void singleLargeProposalIsAccepted() {
        propose(500_000);
        assertEquals(List.of(), refusals);
    }

    @Test
    void tinyRequestLimitAdmitsOnlyTheEntriesOfAStart() {
        ProposalPipeline tiny = TestPipeline.of(0, 1_000_000_000, 100, () -> 0);
        tiny.propose(InternalRaftRequest.newBuilder().setClusterMemberAttrSet(ClusterMemberAttrSetRequest.newBuilder().setMemberID(1)).build(), reply);
        tiny.propose(InternalRaftRequest.newBuilder().setClusterVersionSet(ClusterVersionSetRequest.newBuilder().setVer("3.5.0")).build(), reply);
        tiny.propose(v2Put("/0/members/1/attributes"), reply);
        tiny.propose(v2Put("/0/version"), reply);
        assertEquals(List.of(), refusals);
        tiny.propose(v2Put("/1/key"), reply);
        assertEquals(List.of(Refusals.REQUEST_IS_TOO_LARGE), refusals);
    }

    private static InternalRaftRequest v2Put(String path) {
        return InternalRaftRequest.newBuilder().setV2(Request.newBuilder().setMethod("PUT").setPath(path).setVal("value")).build();
    }

    /** A consensus that keeps its proposals. */
    private List<Proposal> consensus() {
        List<Proposal> given = new ArrayList<>();
        pipeline.consensus().started((Consensus) Proxy.newProxyInstance(Consensus.class.getClassLoader(), new Class<?>[] {Consensus.class},
                (_, method, arguments) -> {
                    assertEquals("propose", method.getName());
                    return given.add((Proposal) arguments[0]) ? null : given;
                }));
        return given;
    }

    private void tick(long appliedIndex) {
        pipeline.tick(0, new LogMark(2, appliedIndex));
    }

    @Test
    void overwrittenEntryIsProposedAgain() {
        List<Proposal> given = consensus();
        propose(10);
        given.getFirst().accepted(new LogMark(2, 7));
        tick(6);
        assertEquals(1, given.size(), "it may still be committed");
        tick(7);
        assertEquals(2, given.size());
        assertSame(given.getFirst(), given.getLast());
        tick(8);
        assertEquals(2, given.size(), "once");
    }

    @Test
    void forwardedRequestIsProposedAgainInALaterTerm() {
        List<Proposal> given = consensus();
        propose(10);
        given.getFirst().forwarded(2);
        tick(1000);
        assertEquals(1, given.size(), "its leader may still log it");
        pipeline.tick(0, new LogMark(3, 1001));
        pipeline.tick(0, new LogMark(3, 1002));
        assertEquals(2, given.size());
    }

    @Test
    void requestForwardedWithoutTermIsNotProposedAgain() {
        List<Proposal> given = consensus();
        propose(10);
        given.getFirst().accepted(LogMark.ZERO);
        pipeline.tick(0, new LogMark(3, 1001));
        assertEquals(1, given.size());
    }

    /** The next leader's log is shorter, and no entry takes the index. */
    @Test
    void ownEntryIsProposedAgainInALaterTerm() {
        List<Proposal> given = consensus();
        propose(10);
        given.getFirst().accepted(new LogMark(2, 7));
        pipeline.tick(0, new LogMark(3, 5));
        assertEquals(2, given.size());
    }

    @Test
    void forwardedRequestMayBeInASnapshotOfItsTerm() {
        List<Proposal> given = consensus();
        propose(10);
        propose(10);
        given.get(0).forwarded(2);
        given.get(1).forwarded(3);
        pipeline.overtaken(new LogMark(2, 20));
        pipeline.tick(0, new LogMark(4, 21));
        assertEquals(List.of(given.get(1)), given.subList(2, given.size()));
    }

    @Test
    void forwardedMemberChangeIsProposedAgainInALaterTerm() {
        List<Proposal> given = consensus();
        pipeline.changes().propose(new ConfChange.Step(ConfChange.Kind.REMOVE, 5), "", Precondition.NONE, new RecordedReply<>());
        given.getFirst().forwarded(2);
        tick(10);
        assertEquals(1, given.size());
        pipeline.tick(0, new LogMark(3, 11));
        assertEquals(2, given.size());
    }

    @Test
    void entryCoveredBySnapshotIsNotProposedAgain() {
        List<Proposal> given = consensus();
        propose(10);
        given.getFirst().accepted(new LogMark(2, 7));
        pipeline.overtaken(new LogMark(2, 20));
        tick(20);
        assertEquals(1, given.size());
        pipeline.tick(2_000_000_000L, new LogMark(3, 21));
        assertEquals(List.of(Refusals.REQUEST_TIMED_OUT), refusals);
    }

    @Test
    void overwrittenEntryBoundToTermIsRefused() {
        List<Proposal> given = consensus();
        pipeline.propose(InternalRaftRequest.newBuilder().setPut(PutRequest.getDefaultInstance()).build(), OptionalLong.of(2), reply);
        given.getFirst().accepted(new LogMark(2, 7));
        tick(7);
        assertEquals(List.of(Refusals.NOT_LEADER), refusals);
        assertEquals(1, given.size());
    }

    @Test
    void proposalsDroppedByClosedConsensusAreRetried() {
        propose(10);
        List<Proposal> given = consensus();
        tick(0);
        assertEquals(1, given.size(), "it waited for a consensus");
        given.getFirst().dropped(Proposal.DropReason.CLOSED);
        tick(0);
        assertEquals(2, given.size());
        assertEquals(List.of(), refusals);
    }

    @Test
    void queuedProposalIsRetriedWhenConsensusIsBusy() {
        propose(10);
        List<Proposal> given = consensus();
        tick(0);
        given.getFirst().dropped(Proposal.DropReason.BUSY);
        assertEquals(List.of(), refusals);
        tick(0);
        assertEquals(2, given.size());
        propose(10);
        given.getLast().dropped(Proposal.DropReason.BUSY);
        assertEquals(List.of(Refusals.TOO_MANY_REQUESTS), refusals, "one that has just come");
    }

    @Test
    void entryWithEqualIdAndOtherPayloadIsNotMatched() {
        List<Proposal> given = consensus();
        propose(10);
        ByteString mine = given.getFirst().data();
        ByteString others = mine.substring(0, mine.size() - 1).concat(ByteString.copyFrom(new byte[] {1}));
        assertEquals(Optional.empty(), pipeline.take(others), "it was logged by the process before, under a clock that was set back");
        assertEquals(mine, pipeline.take(ByteString.copyFrom(mine.toByteArray())).orElseThrow().data());
    }
}
