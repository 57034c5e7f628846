package io.tenon.fairness.limit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.tenon.api.Refusals;
import io.tenon.api.call.CallOutcome;
import io.tenon.api.call.Client;
import io.tenon.api.call.ClientCall;
import io.tenon.api.call.ClientLimits;
import io.tenon.api.call.ClientLimits.Mode;
import io.tenon.api.call.KeyAccess;
import io.tenon.api.call.KeyAccess.Branch;
import io.tenon.spi.call.CallPermit;
import io.tenon.testkit.state.RecordedReply;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class QuotaGuardTest {
    private final ManualTimer timer = new ManualTimer();
    private final ScriptedStore store = new ScriptedStore();
    private Mode mode = Mode.ENFORCE;
    private final QuotaGuard guard = new QuotaGuard(store.slots(), timer, () -> mode);

    private void limit(String flag) {
        guard.configure(LimitFlags.quotas(flag));
        timer.pass(Duration.ZERO);
    }

    private static KeyAccess access(String key, int valueBytes, Branch branch) {
        return new KeyAccess(KeyAccess.Use.PUT, ByteString.copyFromUtf8(key), ByteString.EMPTY, valueBytes, branch);
    }

    private RecordedReply<CallPermit> write(KeyAccess... keys) {
        Client client = new Client(Client.Edge.GRPC, "", "", "10.0.0.1", 1);
        ClientCall call = new ClientCall(client, ClientCall.Kind.WRITE, "Txn", List.of(keys), "", 10, timer.nowNanos(), OptionalLong.empty());
        RecordedReply<CallPermit> reply = RecordedReply.of(recorded -> guard.admit(call, recorded));
        timer.pass(Duration.ZERO);
        return reply;
    }

    private RecordedReply<CallPermit> put(String key, int valueBytes) {
        return write(access(key, valueBytes, Branch.ALWAYS));
    }

    private static CallOutcome changed(long revision) {
        return new CallOutcome(Optional.empty(), revision, true, Branch.ALWAYS, 0);
    }

    private void catchUp() {
        store.deliver();
        timer.pass(Duration.ofMillis(10));
    }

    private void assertUsage(long keys, long bytes) {
        ClientLimits.Quota quota = guard.state().getFirst();
        assertEquals(List.of(OptionalLong.of(keys), OptionalLong.of(bytes)), List.of(quota.keys(), quota.bytes()));
    }

    private static void assertExceeds(String prefix, RecordedReply<CallPermit> reply) {
        assertEquals("etcdserver: quota of the prefix " + prefix + " exceeded (tenon shell: limits)", reply.refusal().text());
    }

    @Test
    void usageFollowsWritesThatThisMemberHasNotAdmitted() {
        store.put("a/1", 7);
        store.put("a/2", 17);
        store.put("b/1", 100);
        limit("a/=9keys");
        assertUsage(2, 30);
        store.put("a/3", 7);
        store.put("a/1", 1);
        store.delete("a/2");
        catchUp();
        assertUsage(2, 14);
        assertEquals(0, store.openPages);
        assertTrue(timer.isIdle());
    }

    @Test
    void countAfterACrashIncludesTheLastWrites() {
        store.put("a/1", 0);
        store.unapplied.add("a/2");
        store.lacksQuorum = true;
        limit("a/=2keys");
        RecordedReply<CallPermit> early = put("a/3", 0);
        store.lacksQuorum = false;
        timer.pass(Duration.ofSeconds(1));
        catchUp();
        assertExceeds("a/", early);
    }

    @Test
    void memberWithoutAQuorumCountsItsOwnState() {
        store.put("a/1", 7);
        store.lacksQuorum = true;
        limit("a/=2keys");
        assertUsage(1, 10);
    }

    @Test
    void writeFarFromTheQuotaNeedsNoLookUp() {
        limit("a/=9keys,a/=1kB");
        assertNotNull(put("a/1", 100).answer());
        assertNotNull(put("b/1", 100_000).answer());
        assertEquals(0, store.lookUps);
    }

    @Test
    void prefixBeyondItsQuotaTakesWritesThatDoNotGrowIt() {
        store.put("a/1", 50);
        store.put("a/2", 50);
        limit("a/=1keys,a/=60B");
        assertNotNull(put("a/1", 50).answer());
        assertNotNull(put("a/1", 10).answer());
        assertNotNull(write(KeyAccess.of(KeyAccess.Use.DELETE, ByteString.copyFromUtf8("a/1"), ByteString.EMPTY)).answer());
        assertExceeds("a/", put("a/1", 51 + GrowthAllowance.MAX_WRITE_BYTES));
        assertExceeds("a/", put("a/3", 0));
        assertEquals(2, guard.state().getFirst().exceeded());
        assertEquals(0, guard.waiting());
    }

    /** kube-apiserver adds a deletionTimestamp before it deletes a pod. */
    @Test
    void keyOfAFullPrefixGrowsOnlyByItsAllowance() {
        store.put("a/1", 50);
        store.put("a/2", 50);
        limit("a/=60B");
        for (int grownBytes = 512; grownBytes <= GrowthAllowance.MAX_KEY_BYTES; grownBytes += 512) {
            put("a/1", 50 + grownBytes).answer().release(changed(store.put("a/1", 50 + grownBytes)));
            catchUp();
        }
        assertExceeds("a/", put("a/1", 51 + GrowthAllowance.MAX_KEY_BYTES));
        assertExceeds("a/", write(access("a/2", 51, Branch.ALWAYS), access("a/3", 0, Branch.ALWAYS)));
        assertNotNull(put("a/2", 150).answer());
    }

    @Test
    void forgottenKeysDoNotGrowWithoutLimit() {
        Limit quota = new Limit("a/", Limit.UNLIMITED, 60);
        long keys = GrowthAllowance.MAX_KEYS + 1;
        assertFalse(GrowthAllowance.isUsedUp(new Usage(keys, 60 + keys * GrowthAllowance.MAX_KEY_BYTES), quota));
        assertTrue(GrowthAllowance.isUsedUp(new Usage(keys, 61 + keys * GrowthAllowance.MAX_KEY_BYTES), quota));
        assertFalse(GrowthAllowance.isUsedUp(new Usage(3, 3_000_000), quota), "a quota that was lowered below a few large keys");
    }

    @Test
    void allowanceIsRenewedOnlyBelowTheQuota() {
        store.put("a/1", 50);
        limit("a/=60B");
        put("a/1", 100).answer().release(changed(store.put("a/1", 100)));
        // Another member has admitted this.
        store.put("a/1", 20_000);
        catchUp();
        assertExceeds("a/", put("a/1", 20_100));
        limit("a/=20010B");
        put("a/2", 1).answer().release(changed(store.put("a/2", 1)));
        catchUp();
        assertNotNull(put("a/1", 20_100).answer());
    }

    @Test
    void concurrentWritesCannotExceedTheQuotaTogether() {
        limit("a/=1keys");
        CallPermit first = put("a/1", 0).answer();
        RecordedReply<CallPermit> other = put("a/2", 0);
        RecordedReply<CallPermit> same = put("a/1", 0);
        first.release(changed(store.put("a/1", 0)));
        timer.pass(Duration.ofMillis(100));
        assertFalse(other.done(), "the event has not come yet");
        catchUp();
        assertExceeds("a/", other);
        assertNotNull(same.answer());
    }

    @Test
    void failedWriteLeavesItsRoomToTheNext() {
        limit("a/=1keys");
        CallPermit first = put("a/1", 0).answer();
        RecordedReply<CallPermit> next = put("a/2", 0);
        first.release(CallOutcome.refused(Refusals.NO_SPACE));
        catchUp();
        assertNotNull(next.answer());
    }

    @Test
    void transactionThatWroteElsewhereLeavesItsRoom() {
        limit("a/=1keys");
        write(access("a/1", 0, Branch.SUCCESS), access("b/1", 0, Branch.FAILURE)).answer().release(changed(store.put("b/1", 0)));
        RecordedReply<CallPermit> next = put("a/2", 0);
        catchUp();
        assertNotNull(next.answer());
    }

    @Test
    void deleteMakesRoomBeforeItsEventHasCome() {
        store.put("a/1", 0);
        limit("a/=1keys");
        store.delete("a/1");
        RecordedReply<CallPermit> next = put("a/2", 0);
        catchUp();
        assertNotNull(next.answer());
    }

    @Test
    void largerBranchOfATransactionCounts() {
        limit("a/=1keys");
        assertExceeds("a/", write(access("a/1", 0, Branch.FAILURE), access("a/2", 0, Branch.FAILURE)));
        assertNotNull(write(access("a/1", 0, Branch.SUCCESS), access("a/2", 0, Branch.FAILURE)).answer());
    }

    @Test
    void writeRefusedByAnInnerQuotaReservesNothing() {
        limit("a/=1keys,a/b/=0keys");
        assertExceeds("a/b/", put("a/b/1", 0));
        assertNotNull(put("a/1", 0).answer());
    }

    @Test
    void writeIsRefusedIfOthersStayUnanswered() {
        limit("a/=1keys");
        put("a/1", 0);
        RecordedReply<CallPermit> waiting = put("a/2", 0);
        RecordedReply<CallPermit> cancelled = put("a/3", 0);
        cancelled.cancel();
        timer.pass(QuotaGuard.DECISION_TIMEOUT);
        assertEquals(Refusals.TOO_MANY_REQUESTS, waiting.refusal());
        assertEquals(Refusals.REQUEST_CANCELED, cancelled.refusal());
        assertTrue(timer.isIdle());
    }

    @Test
    void reportModeCountsAndRefusesNothing() {
        store.put("a/1", 0);
        mode = Mode.REPORT;
        limit("a/=1keys");
        assertNotNull(put("a/1", 0).answer());
        assertNotNull(put("a/2", 0).answer());
        store.refusesReads = true;
        assertNotNull(put("a/3", 0).answer());
        assertEquals(1, guard.state().getFirst().exceeded());
    }

    @Test
    void firstWritesWaitForTheCount() {
        store.put("a/1", 0);
        store.refusesReads = true;
        limit("a/=1keys");
        store.refusesReads = false;
        RecordedReply<CallPermit> early = put("a/2", 0);
        assertFalse(early.done());
        timer.pass(UsageCounter.RETRY_PAUSE.plusMillis(10));
        assertExceeds("a/", early);
    }

    @Test
    void longCountStopsDelayingWrites() {
        QuotaLedger ledger = new QuotaLedger();
        Limit quota = new Limit("a/", 0, 0);
        assertEquals(QuotaLedger.Verdict.COUNTING, ledger.judge(new Usage(1, 1), quota, 0, 5));
        assertEquals(QuotaLedger.Verdict.FITS, ledger.judge(new Usage(1, 1), quota, 0, 5 + QuotaLedger.COUNT_TIMEOUT.toNanos()));
    }

    @Test
    void fragmentsOfARevisionCountTogether() {
        store.put("a/1", 7);
        store.put("a/2", 7);
        limit("a/=9keys");
        store.delete("a/1");
        store.watchers.getFirst().deliverFragment();
        assertEquals(OptionalLong.of(2), guard.state().getFirst().keys());
        store.delete("a/2");
        catchUp();
        assertUsage(0, 0);
    }

    @Test
    void usageIsCountedAgainAfterACompaction() {
        store.put("a/1", 7);
        limit("a/=9keys");
        store.put("a/1", 17);
        store.forgetPreviousValues();
        catchUp();
        assertEquals(OptionalLong.empty(), guard.state().getFirst().keys());
        timer.pass(UsageCounter.RETRY_PAUSE);
        assertUsage(1, 20);

        store.put("a/2", 7);
        store.watchers.getFirst().compact();
        timer.pass(UsageCounter.RETRY_PAUSE);
        assertUsage(2, 30);
        assertEquals(1, store.watchers.size());
    }

    @Test
    void changedQuotaKeepsItsWatcherAndRemovedOneEndsIt() {
        limit("a/=0keys");
        List<ScriptedStore.Watcher> before = List.copyOf(store.watchers);
        limit("a/=1keys");
        assertEquals(before, store.watchers);
        assertNotNull(put("a/1", 0).answer());
        RecordedReply<CallPermit> waiting = put("a/2", 0);
        limit("");
        catchUp();
        assertNotNull(waiting.answer());
        assertEquals(List.of(), store.watchers);
    }
}
