package io.tenon.rollout.probe;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.tenon.api.Refusal;
import io.tenon.api.Refusals;
import io.tenon.api.StatusCode;
import io.tenon.rollout.rules.ProbeResult;
import io.tenon.rollout.rules.ProbeResult.Kind;
import io.tenon.wire.etcdserverpb.RequestOp;
import io.tenon.wire.etcdserverpb.TxnRequest;
import io.tenon.wire.mvccpb.KeyValue;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A store in which each key is its own value, and whose rule each test changes. */
class WriteProbeTest implements WriteProbe.Store {
    private static final Refusal RULE = Refusal.of(StatusCode.INVALID_ARGUMENT, "a rule");
    private static final Refusal BUG = Refusal.of(StatusCode.INTERNAL, "a check has failed");

    private final TreeSet<ByteString> keys = new TreeSet<>(ByteString.unsignedLexicographicalComparator());
    private final List<TxnRequest> sent = new ArrayList<>();
    private Predicate<RequestOp> isRefused = _ -> false;
    private Refusal refusal = RULE;

    @Override
    public Optional<KeyValue> firstFrom(ByteString key) {
        return firstKeyFrom(key).map(found -> KeyValue.newBuilder().setKey(found).setValue(found).build());
    }

    @Override
    public Optional<ByteString> firstKeyFrom(ByteString key) {
        return Optional.ofNullable(keys.ceiling(key));
    }

    @Override
    public void write(TxnRequest txn) {
        assertEquals(0, txn.getCompareCount() + txn.getSuccessCount(), "a transaction that may change a key");
        sent.add(txn);
        if (isRefused.test(txn.getFailure(0))) {
            throw refusal.asException();
        }
    }

    private void store(String... more) {
        List.of(more).forEach(key -> keys.add(ByteString.copyFromUtf8(key)));
    }

    private WriteProbe begin() throws InterruptedException {
        return new WriteProbe(this, System.nanoTime() + Duration.ofMinutes(1).toNanos());
    }

    private ProbeResult afterChange(Refusal next, Predicate<RequestOp> refused) throws InterruptedException {
        WriteProbe probe = begin();
        refusal = next;
        isRefused = refused;
        return probe.check(this);
    }

    private static boolean putsBelow(String prefix, RequestOp operation) {
        return operation.getRequestPut().getKey().toStringUtf8().startsWith(prefix);
    }

    @Test
    void refusalOfEveryPutCounts() throws InterruptedException {
        store("a", "b");
        ProbeResult result = afterChange(RULE, RequestOp::hasRequestPut);
        assertTrue(result.kind() == Kind.REFUSED && result.text().contains("\"a rule\""), result::toString);
    }

    @Test
    void ruleForASmallPrefixAmongLargeOnesPasses() throws InterruptedException {
        IntStream.range(0, 5_000).forEach(number -> store("/aaa/" + number, "/abc/" + number + "/x", "/zzz/" + number));
        store("/app/only");
        assertEquals(ProbeResult.HEALTHY, afterChange(RULE, operation -> !putsBelow("/app/", operation) || operation.getRequestPut().getValue().isEmpty()));
    }

    @Test
    void ruleAgainstDeletesPasses() throws InterruptedException {
        assertEquals(ProbeResult.HEALTHY, afterChange(RULE, RequestOp::hasRequestDeleteRange));
    }

    @Test
    void exceptionOfADeleteFails() throws InterruptedException {
        assertEquals(Kind.FAILED, afterChange(BUG, RequestOp::hasRequestDeleteRange).kind());
    }

    @Test
    void exceptionForOnePrefixFails() throws InterruptedException {
        store("/a/1", "/b/1", "/c/1");
        assertEquals(Kind.FAILED, afterChange(BUG, operation -> putsBelow("/c/", operation)).kind());
    }

    @Test
    void timeoutCountsAlthoughAnotherPutPasses() throws InterruptedException {
        store("/a/1");
        assertEquals(Kind.REFUSED, afterChange(Refusals.REQUEST_TIMED_OUT, operation -> putsBelow("/a/", operation)).kind());
    }

    @Test
    void failuresFromBeforeTheChangeDoNotCount() throws InterruptedException {
        store("a");
        isRefused = RequestOp::hasRequestPut;
        for (Refusal before : List.of(Refusals.NO_SPACE, BUG)) {
            refusal = before;
            assertEquals(ProbeResult.HEALTHY, begin().check(this));
        }
    }

    @Test
    void electionBeforeTheChangeHidesNoRefusal() throws InterruptedException {
        refusal = Refusals.NO_LEADER;
        isRefused = _ -> sent.size() <= 2;
        assertEquals(Kind.REFUSED, afterChange(RULE, _ -> true).kind());
    }

    @Test
    void stallBeforeTheChangeHidesNoRefusal() throws InterruptedException {
        refusal = Refusals.REQUEST_TIMED_OUT;
        isRefused = RequestOp::hasRequestDeleteRange;
        var probe = new WriteProbe(this, System.nanoTime());
        refusal = RULE;
        isRefused = _ -> true;
        assertEquals(Kind.REFUSED, probe.check(this).kind());
    }

    @Test
    void laterRoundsSendTwoWritesWithoutADeletedValue() throws InterruptedException {
        store("/a/1", "/b/secret", "/b/" + "z".repeat(1_000));
        isRefused = operation -> !putsBelow("/b/", operation);
        WriteProbe probe = begin();
        probe.check(this);
        keys.remove(ByteString.copyFromUtf8("/b/secret"));
        sent.clear();
        assertEquals(ProbeResult.HEALTHY, probe.check(this));
        assertEquals(List.of(ByteString.EMPTY, keys.last()), sent.stream().map(txn -> txn.getFailure(0).getRequestPut().getValue()).toList());
    }
}
