package io.tenon.runtime.member.proposal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.tenon.api.Refusal;
import io.tenon.api.Refusals;
import io.tenon.api.cluster.ClusterMember;
import io.tenon.api.config.Compat;
import io.tenon.api.consensus.ConfChange;
import io.tenon.api.consensus.Consensus;
import io.tenon.api.consensus.ConsensusStatus;
import io.tenon.api.consensus.LogMark;
import io.tenon.api.consensus.Proposal;
import io.tenon.api.proposal.Precondition;
import io.tenon.testkit.state.RecordedReply;
import io.tenon.wire.etcdserverpb.InternalRaftRequest;
import io.tenon.wire.etcdserverpb.PutRequest;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The rules for a later attempt, for requests and for changes of members. */
class RetryTest {
    private static final long TIMEOUT_NANOS = 7_000;
    private static final ConfChange.Step REMOVAL = new ConfChange.Step(ConfChange.Kind.REMOVE, 3);
    private static final InternalRaftRequest PUT =
            InternalRaftRequest.newBuilder().setPut(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("k"))).build();

    private final Deque<Proposal> proposed = new ArrayDeque<>();
    private long leader = 2;
    private long term = 1;
    private long entriesBehind;
    private Optional<Refusal> quota = Optional.empty();
    private final ProposalPipeline pipeline = new ProposalPipeline(new RequestCodec(Compat.V3_5), new RequestIds(1, 1),
            new ProposalPipeline.Bounds(1 << 20, TIMEOUT_NANOS, 100, 1 << 20, Duration.ofDays(1)),
            new ProposalPipeline.Environment(ProposalCheck.unlessBehind(() -> entriesBehind, (_, _) -> quota), TestPipeline.UNKNOWN, () -> 0, () -> { }));

    enum Kind { REQUEST, CHANGE }

    @BeforeEach
    void startConsensus() {
        pipeline.consensus().started((Consensus) Proxy.newProxyInstance(Consensus.class.getClassLoader(), new Class<?>[] {Consensus.class},
                (_, method, arguments) -> method.getName().equals("status")
                        ? new ConsensusStatus(1, ConsensusStatus.Role.FOLLOWER, leader, term, 0, 0, false, Set.of(), 0)
                        : proposed.add((Proposal) arguments[0])));
    }

    private RecordedReply<?> propose(Kind kind, Precondition precondition) {
        return switch (kind) {
            case REQUEST -> RecordedReply.of(reply -> pipeline.propose(PUT, precondition, reply));
            case CHANGE -> RecordedReply.<List<ClusterMember>>of(reply -> pipeline.changes().propose(REMOVAL, "", precondition, reply));
        };
    }

    private void tick(long nowNanos) {
        pipeline.tick(nowNanos, new LogMark(term, term));
    }

    /** The leader gets the proposal and fails, and an entry of the next leader is applied. */
    private void lose() {
        proposed.remove().forwarded(term++);
        tick(1);
    }

    @ParameterizedTest
    @EnumSource
    void lostProposalIsRepeatedOnlyWhileItsCallerWaits(Kind kind) {
        RecordedReply<?> reply = propose(kind, Precondition.NONE);
        lose();
        assertEquals(1, proposed.size());
        reply.cancel();
        lose();
        assertEquals(0, proposed.size());
        assertEquals(Refusals.REQUEST_CANCELED, reply.refusal());
        assertTrue(pipeline.isIdle());
    }

    @ParameterizedTest
    @EnumSource
    void cancelledProposalEndsWithoutALeader(Kind kind) {
        leader = 0;
        RecordedReply<?> reply = propose(kind, Precondition.of(Optional::empty));
        proposed.remove().dropped(Proposal.DropReason.NO_LEADER);
        reply.cancel();
        tick(1);
        assertEquals(Refusals.REQUEST_CANCELED, reply.refusal());
    }

    @ParameterizedTest
    @EnumSource
    void queuedProposalIsAbandonedByCancelOrTimeout(Kind kind) {
        RecordedReply<?> cancelled = propose(kind, Precondition.NONE);
        RecordedReply<?> late = propose(kind, Precondition.NONE);
        cancelled.cancel();
        assertEquals(List.of(true, false), proposed.stream().map(Proposal::isAbandoned).toList());
        proposed.remove().dropped(Proposal.DropReason.ABANDONED);
        tick(1);
        assertEquals(Refusals.REQUEST_CANCELED, cancelled.refusal());
        tick(TIMEOUT_NANOS);
        assertEquals(Refusals.REQUEST_TIMED_OUT, late.refusal());
        assertTrue(proposed.remove().isAbandoned());
    }

    @ParameterizedTest
    @EnumSource
    void preconditionIsCheckedBeforeEachLaterAttempt(Kind kind) {
        Deque<Optional<Refusal>> results = new ArrayDeque<>(List.of(Optional.empty(), Optional.of(Refusals.UNHEALTHY_CLUSTER)));
        RecordedReply<?> reply = propose(kind, Precondition.of(results::remove));
        lose();
        assertFalse(reply.done());
        lose();
        assertEquals(0, proposed.size());
        assertEquals(Refusals.UNHEALTHY_CLUSTER, reply.refusal());
    }

    @ParameterizedTest
    @EnumSource
    void preconditionWaitsForALeader(Kind kind) {
        List<Long> leaders = new ArrayList<>();
        propose(kind, (holds, _) -> {
            leaders.add(leader);
            holds.run();
        });
        leader = 0;
        lose();
        leader = 3;
        tick(2);
        assertEquals(List.of(3L), leaders);
        assertEquals(1, proposed.size());
    }

    @ParameterizedTest
    @EnumSource
    void preconditionThatEndsAfterTheTimeoutProposesNothing(Kind kind) {
        List<Runnable> checks = new ArrayList<>();
        RecordedReply<?> reply = propose(kind, (holds, _) -> checks.add(holds));
        lose();
        tick(TIMEOUT_NANOS);
        checks.getFirst().run();
        assertEquals(0, proposed.size());
        assertEquals(Refusals.REQUEST_TIMED_OUT, reply.refusal());
    }

    @Test
    void preconditionOfAReplacedBundleRefuses() {
        RecordedReply<?> reply = propose(Kind.REQUEST, (_, _) -> {
            throw new NoClassDefFoundError("its bundle was updated");
        });
        lose();
        assertEquals(Refusals.LEADER_CHANGED, reply.refusal());
    }

    @Test
    void changeWithoutAPreconditionGetsOneAttempt() {
        RecordedReply<List<ClusterMember>> reply = RecordedReply.of(made -> pipeline.changes().propose(REMOVAL, "", made));
        lose();
        assertEquals(0, proposed.size());
        assertEquals(Refusals.LEADER_CHANGED, reply.refusal());
    }

    @Test
    void quotaIsCheckedAgainButTheLoadIsNot() {
        RecordedReply<?> reply = propose(Kind.REQUEST, Precondition.NONE);
        entriesBehind = ProposalCheck.MAX_ENTRIES_BEHIND + 1;
        lose();
        assertFalse(reply.done());
        quota = Optional.of(Refusals.NO_SPACE);
        lose();
        assertEquals(Refusals.NO_SPACE, reply.refusal());
    }
}
