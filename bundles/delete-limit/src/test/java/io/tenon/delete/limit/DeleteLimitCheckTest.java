package io.tenon.delete.limit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.tenon.api.CallContext;
import io.tenon.api.Refusal;
import io.tenon.api.Refusals;
import io.tenon.api.Reply;
import io.tenon.api.StatusCode;
import io.tenon.api.auth.Admission;
import io.tenon.api.auth.Demand;
import io.tenon.api.auth.Gate;
import io.tenon.api.config.Flags;
import io.tenon.api.kv.DeleteLimit.State;
import io.tenon.wire.etcdserverpb.DeleteRangeRequest;
import io.tenon.wire.etcdserverpb.RequestOp;
import io.tenon.wire.etcdserverpb.TxnRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class DeleteLimitCheckTest {
    private static final String ADVICE = " (tenon shell: allow deletes 5m)";
    private static final Map<String, String> THREE = Map.of("tenon-delete-limit", "3");
    private static final String REFUSED_FOUR = "etcdserver: would delete 4 keys, the limit of this member is 3" + ADVICE;

    private final TreeSet<String> keys = new TreeSet<>(List.of("a1", "a2", "a3", "a4", "b1", "b2"));
    private final TestGate gate = new TestGate();
    private long nowNanos = Long.MAX_VALUE - 5; // a clock may overflow

    /** With auth on it refuses, or permits everything. */
    private static final class TestGate implements Gate {
        private boolean open = true;
        private boolean permits;

        @Override
        public boolean isOpen() {
            return open;
        }

        @Override
        public void admit(Demand demand, CallContext call, Reply<Admission> reply) {
            if (permits) {
                reply.accept(new Admission() {
                    @Override
                    public CallContext call() {
                        return call;
                    }

                    @Override
                    public boolean holds() {
                        return true;
                    }
                });
            } else {
                reply.refuse(Refusals.PERMISSION_DENIED);
            }
        }
    }

    private DeleteLimitCheck limit(Map<String, String> flags) {
        return new DeleteLimitCheck(Flags.parse(flags), gate, () -> nowNanos);
    }

    private long count(ByteString key, ByteString end) {
        String from = key.toStringUtf8();
        if (end.isEmpty()) {
            return keys.contains(from) ? 1 : 0;
        }
        return end.toStringUtf8().equals("\0") ? keys.tailSet(from).size() : keys.subSet(from, end.toStringUtf8()).size();
    }

    /** The text of the refusal; empty if the request is admitted. */
    private String ask(DeleteLimitCheck limit, MessageLite request) {
        List<Refusal> refusals = new ArrayList<>();
        boolean admitted = limit.admits(request, this::count, new CallContext(Runnable::run, ""), refusals::add);
        assertEquals(admitted ? 0 : 1, refusals.size());
        return admitted ? "" : refusals.getFirst().text();
    }

    private static DeleteRangeRequest range(String from, String to) {
        return DeleteRangeRequest.newBuilder().setKey(ByteString.copyFromUtf8(from)).setRangeEnd(ByteString.copyFromUtf8(to)).build();
    }

    private static RequestOp op(String from, String to) {
        return RequestOp.newBuilder().setRequestDeleteRange(range(from, to)).build();
    }

    private static RequestOp nested(TxnRequest.Builder txn) {
        return RequestOp.newBuilder().setRequestTxn(txn).build();
    }

    @Test
    void rangeAboveTheLimitIsRefused() {
        DeleteLimitCheck limit = limit(THREE);
        assertEquals("", ask(limit, range("a1", "a4")));
        assertEquals(REFUSED_FOUR, ask(limit, range("a", "b")));
        assertEquals("etcdserver: would delete 6 keys, the limit of this member is 3" + ADVICE, ask(limit, range("a", "\0")));
        assertEquals(2, limit.state().refused());
    }

    @Test
    void refusalIsAFailedPreconditionWithThousandsMarked() {
        List<Refusal> refusals = new ArrayList<>();
        limit(Map.of()).admits(range("a", "z"), (key, end) -> 5_214, new CallContext(Runnable::run, ""), refusals::add);
        assertEquals(List.of(Refusal.of(StatusCode.FAILED_PRECONDITION,
                "etcdserver: would delete 5,214 keys, the limit of this member is 1,000 (tenon shell: allow deletes 5m)")), refusals);
    }

    @Test
    void transactionCountsItsLargerBranch() {
        DeleteLimitCheck limit = limit(THREE);
        assertEquals("", ask(limit, TxnRequest.newBuilder().addSuccess(op("a1", "a4")).addFailure(op("b1", "c")).build()));
        assertEquals(REFUSED_FOUR, ask(limit, TxnRequest.newBuilder().addSuccess(op("a1", "")).addFailure(op("a1", "a3")).addFailure(op("b", "c")).build()));
        TxnRequest.Builder inner = TxnRequest.newBuilder().addSuccess(op("a1", "a4")).addFailure(op("b", "c"));
        assertEquals(REFUSED_FOUR, ask(limit, TxnRequest.newBuilder().addFailure(nested(inner)).addFailure(op("b1", "")).build()));
    }

    @Test
    void protectedPrefixLosesSingleKeysOnly() {
        DeleteLimitCheck limit = limit(Map.of("tenon-protect", "b,/registry/"));
        assertEquals("", ask(limit, range("b1", "")));
        assertEquals("", ask(limit, range("b1", "b2")));
        assertEquals("", ask(limit, range("a", "b2")));
        String refused = "etcdserver: would delete 2 keys below b, where this member allows single keys only" + ADVICE;
        for (String end : List.of("b3", "c", "z", "\0")) {
            assertEquals(refused, ask(limit, range("a", end)));
        }
        assertEquals(refused, ask(limit, TxnRequest.newBuilder().addFailure(op("b", "c")).build()));
        assertEquals(new State(OptionalLong.empty(), List.of("b", "/registry/"), Duration.ZERO, 5), limit.state());
    }

    @Test
    void protectedKeysAreAddedUpOverATransaction() {
        DeleteLimitCheck limit = limit(Map.of("tenon-protect", "a,b"));
        TxnRequest.Builder inner = TxnRequest.newBuilder().addSuccess(op("a2", "")).addSuccess(op("a3", "a4"));
        assertEquals("etcdserver: would delete 3 keys below a, where this member allows single keys only" + ADVICE,
                ask(limit, TxnRequest.newBuilder().addSuccess(op("a1", "")).addSuccess(nested(inner)).build()));
        assertEquals("", ask(limit, TxnRequest.newBuilder().addSuccess(op("a1", "")).addFailure(op("a2", "")).build()), "only one branch runs");
        assertEquals("", ask(limit, TxnRequest.newBuilder().addSuccess(op("a1", "")).addSuccess(op("b1", "")).build()), "each prefix counts for itself");
        assertEquals("", ask(limit, TxnRequest.newBuilder().addSuccess(op("a1", "")).addSuccess(op("a9", "")).build()), "a9 does not exist");
    }

    @Test
    void suspensionEndsByItself() {
        DeleteLimitCheck limit = limit(THREE);
        limit.allow(Duration.ofMinutes(5));
        assertEquals("", ask(limit, range("a", "b")));
        nowNanos += Duration.ofMinutes(4).toNanos();
        assertEquals(Duration.ofMinutes(1), limit.state().allowedFor());
        nowNanos += Duration.ofMinutes(1).toNanos();
        assertEquals(REFUSED_FOUR, ask(limit, range("a", "b")));
        limit.allow(Duration.ofMinutes(5));
        limit.allow(Duration.ZERO);
        assertEquals(REFUSED_FOUR, ask(limit, range("a", "b")));
        assertThrows(IllegalArgumentException.class, () -> limit.allow(Duration.ofHours(25)));
    }

    @Test
    void userWithoutPermissionDoesNotLearnTheCount() {
        gate.open = false;
        assertEquals(Refusals.PERMISSION_DENIED.text(), ask(limit(THREE), range("a", "b")));
        gate.permits = true;
        assertEquals(REFUSED_FOUR, ask(limit(THREE), range("a", "b")));
    }
}
