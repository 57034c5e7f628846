package io.tenon.runtime.member.apply;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.tenon.api.Refusals;
import io.tenon.api.config.Compat;
import io.tenon.api.consensus.ConfState;
import io.tenon.api.consensus.Entry;
import io.tenon.api.consensus.EntryType;
import io.tenon.api.consensus.LogMark;
import io.tenon.api.consensus.Proposal;
import io.tenon.api.consensus.Snapshot;
import io.tenon.api.proposal.Precondition;
import io.tenon.runtime.member.proposal.ProposalCheck;
import io.tenon.runtime.member.proposal.ProposalPipeline;
import io.tenon.runtime.member.proposal.RequestCodec;
import io.tenon.runtime.member.proposal.TestPipeline;
import io.tenon.runtime.member.storage.ChangeBuffer;
import io.tenon.runtime.member.storage.FakeEngineSession;
import io.tenon.runtime.member.storage.StorageCoordinator;
import io.tenon.spi.state.MembershipPort;
import io.tenon.testkit.ManualLoopHost;
import io.tenon.testkit.state.RecordedReply;
import io.tenon.wire.etcdserverpb.DowngradeVersionTestRequest;
import io.tenon.wire.etcdserverpb.InternalRaftRequest;
import io.tenon.wire.etcdserverpb.LeaseGrantRequest;
import io.tenon.wire.etcdserverpb.PutRequest;
import io.tenon.wire.etcdserverpb.PutResponse;
import io.tenon.wire.etcdserverpb.RequestHeader;
import io.tenon.wire.etcdserverpb.ResponseHeader;
import io.tenon.wire.etcdserverpb.TxnRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ApplyLoopTest {
    private static final long TIMEOUT_NANOS = Duration.ofSeconds(7).toNanos();

    private final FakeConsensus consensus = new FakeConsensus();
    private final RecordingMachine machine = new RecordingMachine();
    private final StateMachines machines = new StateMachines();
    private final ManualLoopHost host = new ManualLoopHost();
    private final StorageCoordinator storage = new StorageCoordinator(host,
            new StorageCoordinator.BatchLimits(TimeUnit.MILLISECONDS.toNanos(100), 1000, 1 << 20, 1 << 24), Runnable::run,
            ChangeBuffer.off());
    private final ProposalPipeline pipeline = TestPipeline.of(1000, TIMEOUT_NANOS, 16, host::nowNanos);
    private final ApplyLoop loop = new ApplyLoop(machines, storage, pipeline,
            new ApplyLoop.Environment(LogMark.ZERO, TIMEOUT_NANOS, host, revision -> ResponseHeader.newBuilder().setRevision(revision).build(),
                    members -> { }, this::beginReplacing));

    private void beginReplacing(Snapshot snapshot) {
        loop.replacing(new LogMark(snapshot.term(), snapshot.index()));
    }

    @BeforeEach
    void start() {
        machines.add(machine);
        storage.attach(new FakeEngineSession());
        pipeline.consensus().started(consensus);
        loop.mustRun(() -> loop.pause(false));
        step();
        machine.happened.clear();
    }

    private void step() {
        host.advance(Duration.ofNanos(1));
        loop.step(host.nowNanos());
    }

    private RecordedReply<Object> put(String key) {
        RecordedReply<Object> reply = new RecordedReply<>();
        PutRequest put = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build();
        pipeline.propose(InternalRaftRequest.newBuilder().setPut(put).build(), reply);
        return reply;
    }

    @Test
    void answerFollowsPublication() {
        RecordedReply<Object> reply = put("a");
        step();
        assertFalse(reply.done());
        loop.committed(consensus.commit());
        step();
        assertEquals(List.of("apply a awaited", "publish"), machine.happened);
        assertTrue(reply.done());
        assertEquals(new LogMark(2, 1), loop.applied());
    }

    @Test
    void entriesOfOneBatchArePublishedOnce() {
        put("a");
        put("b");
        put("c");
        loop.committed(consensus.commit());
        step();
        assertEquals(List.of("apply a awaited", "apply b awaited", "apply c awaited", "publish"), machine.happened);
    }

    @Test
    void entryOfOtherMemberIsAppliedWithoutCaller() {
        put("a");
        Entry foreign = consensus.commit().getFirst();
        InternalRaftRequest request = RequestCodec.parse(foreign.data()).toBuilder().clearHeader().build();
        loop.committed(List.of(new Entry(2, 1, EntryType.NORMAL, new RequestCodec(Compat.V3_5).encode(request, 4711))));
        step();
        assertEquals(List.of("apply a", "publish"), machine.happened);
    }

    @Test
    void refusedEntryCountsAsApplied() {
        RecordedReply<Object> reply = put("refused");
        loop.committed(consensus.commit());
        step();
        assertEquals(Refusals.KEY_NOT_FOUND, reply.refusal());
        assertEquals(1, loop.applied().index());
    }

    @Test
    void entryWithoutMachineStopsApplying() {
        RecordedReply<Object> before = put("a");
        RecordedReply<Object> lease = new RecordedReply<>();
        pipeline.propose(InternalRaftRequest.newBuilder().setLeaseGrant(LeaseGrantRequest.newBuilder().setTTL(1)).build(), lease);
        RecordedReply<Object> after = put("b");
        loop.committed(consensus.commit());
        step();
        step();
        assertTrue(before.done());
        assertFalse(lease.done());
        assertFalse(after.done());
        assertEquals(1, loop.applied().index());
    }

    @Test
    void malformedEntryStopsApplying() {
        InternalRaftRequest nothing = InternalRaftRequest.newBuilder().setHeader(RequestHeader.newBuilder().setID(5)).build();
        InternalRaftRequest ofTests = nothing.toBuilder().setDowngradeVersionTest(DowngradeVersionTestRequest.getDefaultInstance()).build();
        loop.committed(List.of(new Entry(2, 1, EntryType.NORMAL, nothing.toByteString()), new Entry(2, 2, EntryType.NORMAL, ofTests.toByteString()),
                new Entry(2, 3, EntryType.NORMAL, ByteString.copyFrom(new byte[] {-1, -1}))));
        step();
        step();
        assertEquals(2, loop.applied().index());
    }

    private RecordedReply<Object> putBy(String user, String key) {
        RecordedReply<Object> reply = new RecordedReply<>();
        loop.precheck().propose(InternalRaftRequest.newBuilder().setHeader(RequestHeader.newBuilder().setUsername(user))
                .setPut(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key))).build(), Precondition.NONE, reply);
        return reply;
    }

    @Test
    void permissionIsCheckedBeforeLogging() {
        FakePermissions users = new FakePermissions();
        machines.add(users);
        RecordedReply<Object> denied = putBy("bob", "b");
        RecordedReply<Object> allowed = putBy("root", "a");
        assertFalse(denied.done());
        step();
        assertEquals(Refusals.PERMISSION_DENIED, denied.refusal());
        assertEquals(1, consensus.proposed.size());
        users.alarmed = true;
        users.authOn = false;
        loop.committed(consensus.commit());
        step();
        assertTrue(allowed.done());
    }

    @Test
    void transactionIsCheckedBeforeLoggingInEveryVersion() {
        FakePermissions users = new FakePermissions();
        users.mayBeAlarmed = false;
        machines.add(users);
        RecordedReply<Object> denied = RecordedReply.of(reply -> loop.precheck()
                .propose(InternalRaftRequest.newBuilder().setTxn(TxnRequest.getDefaultInstance()).build(), Precondition.NONE, reply));
        step();
        assertEquals(Refusals.PERMISSION_DENIED, denied.refusal());
        assertEquals(List.of(), consensus.proposed);
    }

    /** With the token's revision, only this member would refuse the entry if authentication were turned off and on again before it. */
    @ParameterizedTest
    @CsvSource({"true, 1000, 7", "true, 6, 6", "false, 1000, 0"})
    void transactionIsLoggedWithTheCheckedAuthRevision(boolean authOn, long ofToken, long logged) throws InvalidProtocolBufferException {
        FakePermissions users = new FakePermissions();
        users.authOn = authOn;
        machines.add(users);
        var request = InternalRaftRequest.newBuilder().setHeader(RequestHeader.newBuilder().setUsername("root").setAuthRevision(ofToken));
        request.getTxnBuilder().addSuccessBuilder().getRequestPutBuilder().setKey(ByteString.copyFromUtf8("a"));
        request.getTxnBuilder().addSuccessBuilder().getRequestRangeBuilder().setKey(ByteString.copyFromUtf8("a"));
        loop.precheck().propose(request.build(), Precondition.NONE, new RecordedReply<>());
        step();
        List<Entry> entries = consensus.commit();
        assertEquals(1, entries.size());
        assertEquals(logged, InternalRaftRequest.parseFrom(entries.getFirst().data()).getHeader().getAuthRevision());
    }

    /** Otherwise further writes would be admitted during a long step, and take the state above its maximum. */
    @Test
    void writeCountsUntilTheSizeOfTheStateHasIt() {
        put("a");
        long waitingBytes = pipeline.uncountedStateBytes();
        List<Long> duringTheStep = new ArrayList<>();
        machine.meanwhile = () -> duringTheStep.add(pipeline.uncountedStateBytes());
        loop.committed(consensus.commit());
        step();
        assertTrue(waitingBytes > 0);
        assertEquals(List.of(waitingBytes), duringTheStep);
        assertEquals(0, pipeline.uncountedStateBytes());
        assertEquals(0, pipeline.uncountedRowBytes());
    }

    @Test
    void undecidedEntryIsAppliedLaterAndAnswered() {
        machine.meanwhile = () -> {
            throw MembershipPort.UNDECIDED.asException();
        };
        RecordedReply<Object> reply = put("a");
        loop.committed(consensus.commit());
        step();
        assertEquals(List.of(0L, false), List.of(loop.applied().index(), reply.done()));
        machine.meanwhile = () -> { };
        step();
        assertTrue(reply.answer() instanceof PutResponse);
    }

    @Test
    void permissionIsCheckedAgainBeforeARetry() {
        FakePermissions users = new FakePermissions();
        machines.add(users);
        RecordedReply<Object> reply = putBy("root", "a");
        step();
        consensus.proposed.removeFirst().dropped(Proposal.DropReason.TRANSFERRING);
        users.permitted = "bob";
        host.advance(Duration.ofSeconds(1));
        step();
        assertEquals(List.of(), consensus.proposed);
        assertEquals(Refusals.PERMISSION_DENIED, reply.refusal());
    }

    @Test
    void permissionIsNotCheckedOnApplyDuringAlarm() {
        FakePermissions users = new FakePermissions();
        machines.add(users);
        users.mayBeAlarmed = false;
        RecordedReply<Object> checked = putBy("bob", "b");
        loop.committed(consensus.commit());
        step();
        assertEquals(Refusals.PERMISSION_DENIED, checked.refusal());
        users.alarmed = true;
        RecordedReply<Object> unchecked = putBy("bob", "b");
        loop.committed(consensus.commit());
        step();
        assertTrue(unchecked.answer() instanceof PutResponse);
    }

    @Test
    void permissionCheckWaitsWhileLoopIsPaused() {
        machines.add(new FakePermissions());
        loop.mustRun(() -> loop.pause(true));
        step();
        RecordedReply<Object> reply = putBy("bob", "b");
        step();
        assertFalse(reply.done());
        loop.mustRun(() -> loop.pause(false));
        step();
        assertEquals(Refusals.PERMISSION_DENIED, reply.refusal());
        RecordedReply<Object> last = putBy("bob", "b");
        loop.stop();
        assertEquals(Refusals.SERVER_STOPPED, last.refusal());
    }

    @Test
    void pausedLoopResumesWhereItStopped() {
        loop.mustRun(() -> loop.pause(true));
        RecordedReply<Object> reply = put("a");
        loop.committed(consensus.commit());
        step();
        assertEquals(List.of(), machine.happened);
        assertEquals(0, loop.entriesBehind(), "what waits for a replacement is no lag");
        loop.mustRun(() -> loop.pause(false));
        step();
        assertTrue(reply.done());
    }

    /** Calls that waited at the slots arrive as soon as the loop goes on, and must not be refused because of its backlog. */
    @Test
    void backlogOfReplacementDoesNotCountAsLag() {
        loop.mustRun(() -> loop.pause(true));
        step();
        consensus.commitFar(3 * ProposalCheck.MAX_ENTRIES_BEHIND);
        loop.mustRun(() -> loop.pause(false));
        step();
        assertEquals(0, loop.entriesBehind());
        consensus.commitFar(0);
        step();
        consensus.commitFar(3 * ProposalCheck.MAX_ENTRIES_BEHIND);
        step();
        assertEquals(3 * ProposalCheck.MAX_ENTRIES_BEHIND, loop.entriesBehind(), "it had caught up");
    }

    @Test
    void withoutAnEngineNothingIsApplied() {
        storage.detach();
        RecordedReply<Object> reply = put("a");
        loop.committed(consensus.commit());
        step();
        assertFalse(reply.done());
        storage.attach(new FakeEngineSession());
        step();
        assertTrue(reply.done());
    }

    @Test
    void entriesCoveredBySnapshotAreSkipped() {
        LogMark five = new LogMark(2, 5);
        RecordedReply<Object> overtaken = put("a");
        put("b");
        List<Entry> entries = consensus.commit();
        loop.committed(entries.subList(0, 1));
        loop.committed(entries.subList(1, 2));
        loop.snapshot(new Snapshot(5, 2, ConfState.EMPTY, ByteString.EMPTY));
        put("c");
        loop.committed(List.of(new Entry(2, 6, EntryType.NORMAL, consensus.commit().getFirst().data())));
        RecordedReply<Long> read = new RecordedReply<>();
        loop.awaitLinearizable(read);
        consensus.reads.removeFirst().confirmed(5);
        step();
        step();
        assertEquals(List.of(), machine.happened);
        assertEquals(0, loop.applied().index());
        assertFalse(read.done());
        loop.mustRun(() -> loop.replaced(five));
        step();
        assertEquals(List.of("apply c awaited", "publish"), machine.happened);
        assertEquals(6, loop.applied().index());
        assertEquals(5L, read.answer());
        assertFalse(overtaken.done(), "its time goes by");
    }

    @Test
    void entryAfterSnapshotWaitsForItsInstallation() {
        LogMark five = new LogMark(2, 5);
        put("a");
        loop.committed(consensus.commit());
        put("c");
        List<Entry> behind = List.of(new Entry(2, 6, EntryType.NORMAL, consensus.commit().getFirst().data()));
        machine.meanwhile = () -> {
            machine.meanwhile = () -> { };
            loop.snapshot(new Snapshot(5, 2, ConfState.EMPTY, ByteString.EMPTY));
            loop.committed(behind);
        };
        step();
        step();
        assertEquals(1, loop.applied().index());
        loop.mustRun(() -> loop.replaced(five));
        step();
        assertEquals(List.of("apply a awaited", "publish", "apply c awaited", "publish"), machine.happened);
        assertEquals(6, loop.applied().index());
    }

    @Test
    void olderSnapshotFails() {
        put("a");
        loop.committed(consensus.commit());
        step();
        loop.snapshot(new Snapshot(1, 2, ConfState.EMPTY, ByteString.EMPTY));
        assertThrows(IllegalStateException.class, this::step);
    }

    @Test
    void gapInCommittedEntriesFails() {
        put("a");
        put("b");
        loop.committed(consensus.commit().subList(1, 2));
        assertThrows(IllegalStateException.class, this::step);
    }

    @Test
    void linearizableReadWaitsForItsIndex() {
        put("a");
        RecordedReply<Long> read = new RecordedReply<>();
        loop.awaitLinearizable(read);
        consensus.reads.removeFirst().confirmed(1);
        step();
        assertFalse(read.done());
        loop.committed(consensus.commit());
        step();
        assertEquals(1L, read.answer());
    }

    @Test
    void soleVoterIsCurrentOnceEarlierEntriesAreVisible() {
        assertFalse(loop.isCurrent());
        consensus.aloneSince = 2;
        put("a");
        loop.committed(consensus.commit());
        step();
        assertFalse(loop.isCurrent());
        put("b");
        loop.committed(consensus.commit());
        machine.meanwhile = () -> assertFalse(loop.isCurrent(), "applied and not yet shown");
        step();
        machine.meanwhile = () -> { };
        assertTrue(loop.isCurrent());

        loop.pause(true);
        assertFalse(loop.isCurrent(), "its machine may be replaced");
        loop.pause(false);
        assertFalse(loop.isCurrent(), "the new machine has shown nothing yet");
        loop.invalidate();
        step();
        assertTrue(loop.isCurrent());
        consensus.aloneSince = Long.MAX_VALUE;
        assertFalse(loop.isCurrent());
    }

    @Test
    void linearizableReadTimesOutIfIndexIsNotApplied() {
        put("a");
        RecordedReply<Long> read = new RecordedReply<>();
        loop.awaitLinearizable(read);
        consensus.reads.removeFirst().confirmed(1);
        host.advance(Duration.ofNanos(TIMEOUT_NANOS / 2));
        step();
        assertFalse(read.done());
        host.advance(Duration.ofNanos(2 * TIMEOUT_NANOS));
        step();
        assertEquals(Refusals.REQUEST_TIMED_OUT, read.refusal());
    }

    @Test
    void failedReadIndexIsRetriedUntilTimeout() {
        RecordedReply<Long> read = new RecordedReply<>();
        loop.awaitLinearizable(read);
        consensus.reads.removeFirst().failed();
        host.advance(Duration.ofMillis(200));
        step();
        assertEquals(1, consensus.reads.size(), "asked again");
        consensus.reads.removeFirst().failed();
        host.advance(Duration.ofNanos(2 * TIMEOUT_NANOS));
        step();
        assertEquals(Refusals.REQUEST_TIMED_OUT, read.refusal());
    }

    @Test
    void waitingRequestsAreSentOnceLeaderIsKnown() {
        put("a");
        consensus.proposed.removeFirst().dropped(Proposal.DropReason.NO_LEADER);
        loop.awaitLinearizable(new RecordedReply<>());
        consensus.reads.removeFirst().failed();
        step();
        assertEquals(List.of(), consensus.proposed);
        loop.statusChanged(consensus.status());
        step();
        step();
        assertEquals(1, consensus.proposed.size());
        assertEquals(1, consensus.reads.size());
    }

    @Test
    void uncommittedProposalTimesOut() {
        RecordedReply<Object> reply = put("a");
        host.advance(Duration.ofNanos(2 * TIMEOUT_NANOS));
        step();
        assertEquals(Refusals.REQUEST_TIMED_OUT, reply.refusal());
    }

    @Test
    void idleLoopTicksLessOften() {
        machine.atRest = true;
        long second = Duration.ofSeconds(1).toNanos();
        for (long tick = 0; loop.wakeAtNanos() - host.nowNanos() < second; tick++) {
            assertTrue(tick < 20, "it does not come to rest");
            host.advance(Duration.ofNanos(loop.wakeAtNanos() - host.nowNanos()));
            loop.step(host.nowNanos());
        }
        host.advance(Duration.ofMillis(600));
        machine.happened.clear();
        put("a");
        loop.committed(consensus.commit());
        loop.step(host.nowNanos());
        assertEquals(List.of("tick", "apply a awaited", "publish"), machine.happened);
        assertEquals(Duration.ofMillis(100).toNanos(), loop.wakeAtNanos() - host.nowNanos());
    }

    @Test
    void machineWithTimersTicksTenTimesASecond() {
        host.advance(Duration.ofMinutes(1));
        step();
        assertEquals(Duration.ofMillis(100).toNanos(), loop.wakeAtNanos() - host.nowNanos());
    }

    @Test
    void confirmedReadsLeaveRenewalsTheirPlaces() {
        for (int count = 0; count < LinearizableReads.MOST_WAITING; count++) {
            loop.awaitLinearizable(new RecordedReply<>());
        }
        consensus.reads.forEach(read -> read.confirmed(0));
        int taken = 0;
        while (loop.run(() -> { })) {
            taken++;
        }
        assertEquals(16_384, taken);
    }

    @Test
    void noMoreProposalsWaitThanTheLimit() {
        for (int count = 0; count < 16; count++) {
            put("a");
        }
        assertEquals(Refusals.TOO_MANY_REQUESTS, put("one more").refusal());
    }

    @Test
    void oversizedRequestIsRefusedBeforeLogging() {
        assertEquals(Refusals.REQUEST_IS_TOO_LARGE, put("k".repeat(1001)).refusal());
        assertEquals(0, consensus.proposed.size());
    }

    @Test
    void waitingProposalsAreRefusedOnStop() {
        RecordedReply<Object> reply = put("a");
        loop.stop();
        assertEquals(Refusals.SERVER_STOPPED, reply.refusal());
        assertEquals(Refusals.SERVER_STOPPED, put("b").refusal());
    }
}
