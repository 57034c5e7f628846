package io.tenon.corruption;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.tenon.api.call.Client;
import io.tenon.api.call.ClientCall;
import io.tenon.api.call.EtcdCalls;
import io.tenon.api.call.KeyAccess;
import io.tenon.api.cluster.ClusterMember;
import io.tenon.api.comparison.ComparedMember;
import io.tenon.api.comparison.ComparedMember.Verdict;
import io.tenon.api.comparison.ComparisonResult;
import io.tenon.api.consensus.LeaderView;
import io.tenon.spi.call.CallPermit;
import io.tenon.spi.transport.PeerAnswer;
import io.tenon.spi.transport.PeerRequest;
import io.tenon.testkit.state.RecordedReply;
import io.tenon.wire.etcdserverpb.PutRequest;
import io.tenon.wire.etcdserverpb.RangeRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a member serves while its data are uncertain or differ. */
class DifferenceGuardTest implements LeaderView {
    @TempDir
    private Path data;
    private DifferenceGuard guard;
    private boolean isLearner = true;

    @BeforeEach
    void start() throws IOException {
        Files.createDirectories(data.resolve("member/tenon"));
        guard = new DifferenceGuard(this, new FindingFiles(data, Runnable::run));
    }

    @Override
    public boolean hasLeader() {
        return true;
    }

    @Override
    public boolean isLearner() {
        return isLearner;
    }

    static KeyAccess put(String key) {
        return KeyAccess.of(KeyAccess.Use.PUT, ByteString.copyFromUtf8(key), ByteString.EMPTY);
    }

    static RecordedReply<CallPermit> read(DifferenceGuard guard, String key, String end) {
        return admit(guard, RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).setRangeEnd(ByteString.copyFromUtf8(end)).build());
    }

    private static RecordedReply<CallPermit> admit(DifferenceGuard guard, MessageLite request) {
        ClientCall call = EtcdCalls.describe(EtcdCalls.Arrival.now(new Client(Client.Edge.GRPC, "", "", "host", 1)), "Any", request);
        return RecordedReply.of(reply -> guard.admit(call, reply));
    }

    private int promotionStatus() {
        return RecordedReply.<PeerAnswer>of(reply -> guard.handle(PeerRequest.get("/tenon/promotion"), reply)).answer().status();
    }

    private void compare(Verdict own, Verdict other) {
        guard.onResult(new ComparisonResult(8, Instant.EPOCH, 1, ComparisonResult.Finding.NO_MAJORITY, List.of(
                new ComparedMember(new ClusterMember(1, List.of(), isLearner, "", List.of()), "", Optional.empty(), own, Optional.empty()),
                new ComparedMember(new ClusterMember(2, List.of(), false, "", List.of()), "", Optional.empty(), other, Optional.empty()))));
    }

    @Test
    void onlyReadsOfUncertainKeysWait() {
        guard.onUncertainEntry(7, List.of(put("k")));
        assertTrue(Stream.of(read(guard, "j", ""), read(guard, "a", "k"), read(guard, "k0", "\0")).allMatch(RecordedReply::done));
        assertTrue(admit(guard, PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")).build()).done());
        List<RecordedReply<CallPermit>> reads = List.of(read(guard, "k", ""), read(guard, "a", "l"), read(guard, "\0", "\0"));
        assertTrue(reads.stream().noneMatch(RecordedReply::done));
        assertEquals(412, promotionStatus());
        guard.confirm(guard.uncertainty().orElseThrow());
        reads.forEach(read -> assertEquals(CallPermit.NONE, read.answer()));
        assertEquals(200, promotionStatus());
    }

    @Test
    void laterEntryNeedsALaterComparison() {
        guard.onUncertainEntry(7, List.of(put("k"), put("first")));
        RecordedReply<CallPermit> early = read(guard, "k", "");
        DifferenceGuard.Uncertainty compared = guard.uncertainty().orElseThrow();
        guard.onUncertainEntry(8, List.of(put("k")));
        RecordedReply<CallPermit> late = read(guard, "k", "");
        guard.confirm(compared);
        assertEquals(List.of(true, true, false), List.of(early.done(), read(guard, "first", "").done(), late.done()));
        guard.leaveUnconfirmed();
        assertEquals(DifferenceGuard.UNCONFIRMED, late.refusal());
        assertEquals(DifferenceGuard.UNCONFIRMED, read(guard, "k", "").refusal());
    }

    @Test
    void rangesAndWaitingCallsAreLimited() {
        guard.onUncertainEntry(7, List.of(put("k".repeat(DifferenceGuard.MAX_RANGE_BYTES))));
        IntStream.range(0, DifferenceGuard.MAX_WAITING_CALLS).forEach(_ -> assertFalse(read(guard, "other", "").done()));
        assertEquals(DifferenceGuard.UNCONFIRMED, read(guard, "other", "").refusal());
    }

    @Test
    void learnerThatDiffersObjectsAndServesNoKeysAsAVoter() {
        compare(Verdict.UNDECIDED, Verdict.UNDECIDED);
        assertEquals(412, promotionStatus());
        assertEquals(CallPermit.NONE, read(guard, "k", "").answer(), "the operator has to be able to save its keys");
        isLearner = false;
        compare(Verdict.AGREES, Verdict.NO_ANSWER);
        assertEquals(DifferenceGuard.PROMOTED, read(guard, "k", "").refusal());
        compare(Verdict.AGREES, Verdict.AGREES);
        assertEquals(CallPermit.NONE, read(guard, "k", "").answer());
    }

    @Test
    void voterThatDiffersServesAsInEtcd() {
        isLearner = false;
        compare(Verdict.DIFFERS, Verdict.AGREES);
        assertEquals(CallPermit.NONE, read(guard, "k", "").answer());
    }

    @Test
    void differenceIsRememberedAfterARestart() throws IOException {
        compare(Verdict.UNDECIDED, Verdict.UNDECIDED);
        assertTrue(Files.exists(data.resolve("member/tenon/DIFFERS")));
        start();
        assertEquals(412, promotionStatus());
        compare(Verdict.AGREES, Verdict.AGREES);
        start();
        assertEquals(200, promotionStatus());
    }

    @Test
    void uncertainKeysAreRememberedAfterARestart() throws IOException {
        guard.onUncertainEntry(7, List.of(put("k")));
        assertTrue(Files.exists(data.resolve("member/tenon/UNCONFIRMED")));
        start();
        RecordedReply<CallPermit> read = read(guard, "k", "");
        assertFalse(read.done());
        guard.confirm(guard.uncertainty().orElseThrow());
        assertEquals(CallPermit.NONE, read.answer());
        start();
        assertTrue(read(guard, "k", "").done());
    }

    /** As after --force-new-cluster, or a restore into the same directory. */
    @Test
    void onlyMemberOfItsClusterServesAgain() throws IOException {
        compare(Verdict.UNDECIDED, Verdict.UNDECIDED);
        isLearner = false;
        start();
        assertTrue(guard.uncertainty().isPresent(), "a comparison is wanted");
        guard.onResult(new ComparisonResult(8, Instant.EPOCH, 1, ComparisonResult.Finding.NO_MAJORITY, List.of(
                new ComparedMember(new ClusterMember(1, List.of(), false, "", List.of()), "", Optional.empty(), Verdict.NOT_COMPARED, Optional.empty()))));
        assertEquals(CallPermit.NONE, read(guard, "k", "").answer());
    }

    @Test
    void failedWriteOfAFindingIsRepeated() throws IOException {
        Files.delete(data.resolve("member/tenon"));
        compare(Verdict.UNDECIDED, Verdict.UNDECIDED);
        Files.createDirectory(data.resolve("member/tenon"));
        compare(Verdict.UNDECIDED, Verdict.UNDECIDED);
        assertTrue(Files.exists(data.resolve("member/tenon/DIFFERS")));
    }

    @Test
    void updateWaitsForTheFiles() {
        List<Runnable> delayed = new ArrayList<>();
        guard = new DifferenceGuard(this, new FindingFiles(data, delayed::add));
        compare(Verdict.UNDECIDED, Verdict.UNDECIDED);
        guard.close();
        assertTrue(Files.exists(data.resolve("member/tenon/DIFFERS")));
    }
}
