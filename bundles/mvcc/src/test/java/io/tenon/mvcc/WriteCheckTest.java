package io.tenon.mvcc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.tenon.api.CallContext;
import io.tenon.api.Refusal;
import io.tenon.api.Refusals;
import io.tenon.api.Reply;
import io.tenon.api.StatusCode;
import io.tenon.api.auth.Admission;
import io.tenon.api.auth.Demand;
import io.tenon.api.auth.Gate;
import io.tenon.spi.call.FilterChain;
import io.tenon.spi.kv.WriteCheck;
import io.tenon.testkit.state.MemoryTables;
import io.tenon.testkit.state.RecordedReply;
import io.tenon.wire.etcdserverpb.DeleteRangeRequest;
import io.tenon.wire.etcdserverpb.PutRequest;
import io.tenon.wire.etcdserverpb.PutResponse;
import io.tenon.wire.etcdserverpb.RequestHeader;
import io.tenon.wire.etcdserverpb.TxnRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class WriteCheckTest {
    private static final Refusal REFUSAL = Refusal.of(StatusCode.INVALID_ARGUMENT, "etcdserver: write refused: no");
    private static final PutRequest GOOD = PutRequest.newBuilder().setKey(MvccNode.bytes("a")).setValue(MvccNode.bytes("good")).build();
    private static final PutRequest BAD = PutRequest.newBuilder().setKey(MvccNode.bytes("b")).setValue(MvccNode.bytes("bad")).build();

    private final HeldGate gate = new HeldGate();
    private final MvccNode node = new MvccNode(new MemoryTables(), Map.of(), Optional.of(gate));
    private final DeleteCheckTest.FakeProvider bundle = new DeleteCheckTest.FakeProvider();
    private final List<PutRequest> seen = new ArrayList<>();
    private final WriteCheck check = (put, _) -> {
        seen.add(put);
        return put.equals(BAD) ? Optional.of("no") : Optional.empty();
    };

    /** Leaves the answer to the test. */
    private static final class HeldGate implements Gate, Admission {
        boolean open = true;
        CallContext call;
        Reply<Admission> reply;

        @Override
        public boolean isOpen() {
            return open;
        }

        @Override
        public void admit(Demand demand, CallContext call, Reply<Admission> reply) {
            this.call = call;
            this.reply = reply;
        }

        @Override
        public CallContext call() {
            return call;
        }

        @Override
        public boolean holds() {
            return true;
        }
    }

    @BeforeEach
    void start() {
        node.state.restore();
        node.successor.set(node.mvcc);
        node.mvcc.writeChecks.add(check, bundle);
    }

    @Test
    void onlyAllowedPutsAreProposed() {
        assertEquals(REFUSAL, node.put(BAD).refusal());
        assertEquals(2, node.put(GOOD).answer().getHeader().getRevision());
        assertEquals(1, node.proposals.proposed().size());
    }

    @Test
    void nestedPutInTheOtherBranchRefusesTheTransaction() {
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        txn.addSuccessBuilder().setRequestPut(GOOD);
        txn.addFailureBuilder().getRequestTxnBuilder().addFailureBuilder().setRequestPut(BAD);
        assertEquals(REFUSAL, node.txn(txn.build()).refusal());
        assertEquals(List.of(GOOD, BAD), seen);
        assertEquals(0, node.proposals.proposed().size());
    }

    @Test
    void deleteIsAllowedUnlessOneCheckRefuses() {
        DeleteRangeRequest delete = DeleteRangeRequest.newBuilder().setKey(GOOD.getKey()).build();
        assertEquals(0, node.delete(delete).answer().getDeleted());
        node.mvcc.writeChecks.add(new WriteCheck() {
            @Override
            public Optional<String> checkPut(PutRequest put, CallContext call) {
                return Optional.empty();
            }

            @Override
            public Optional<String> checkDelete(DeleteRangeRequest request, CallContext call) {
                return Optional.of("no");
            }
        }, bundle);
        assertEquals(REFUSAL, node.delete(delete).refusal());
    }

    @Test
    void putThatKeepsItsValueIsCheckedAsItIs() {
        PutRequest touch = GOOD.toBuilder().clearValue().setIgnoreValue(true).build();
        node.put(GOOD).answer();
        node.put(touch).answer();
        assertEquals(List.of(GOOD, touch), seen);
    }

    @Test
    void checkThatThrowsOrReturnsNullRefuses() {
        WriteCheck throwing = (_, _) -> {
            throw new StackOverflowError();
        };
        Map<PutRequest, Optional<String>> noAnswers = Map.of();
        for (WriteCheck faulty : List.<WriteCheck>of(throwing, (put, _) -> noAnswers.get(put))) {
            node.mvcc.writeChecks.add(faulty, bundle);
            assertEquals(CheckCalls.FAILED, node.put(GOOD).refusal());
            node.mvcc.writeChecks.remove(faulty, bundle);
        }
        assertEquals(0, node.proposals.proposed().size());
    }

    @Test
    void longReasonIsCutOff() {
        node.mvcc.writeChecks.add((_, _) -> Optional.of("x".repeat(100_000)), bundle);
        assertEquals("etcdserver: write refused: " + "x".repeat(CheckCalls.MAX_REASON_CHARS), node.put(GOOD).refusal().text());
    }

    @Test
    void clientWithoutPermissionNeverReachesTheCheck() {
        gate.open = false;
        RecordedReply<PutResponse> reply = node.put(BAD);
        gate.reply.refuse(Refusals.PERMISSION_DENIED);
        assertEquals(Refusals.PERMISSION_DENIED, reply.refusal());
        assertEquals(List.of(), seen);
    }

    @Test
    void ownerIsAdmittedByNameAndThenChecked() {
        gate.open = false;
        RecordedReply<PutResponse> reply = new RecordedReply<>();
        node.mvcc.put(BAD, MvccNode.CALLER.by(RequestHeader.newBuilder().setUsername("root").build()), reply);
        assertEquals(Optional.of("root"), gate.call.certificate());
        gate.reply.accept(gate);
        assertEquals(REFUSAL, reply.refusal());
    }

    @Test
    void putAdmittedAfterTheHandoverGetsTheNextChecks() {
        gate.open = false;
        RecordedReply<PutResponse> reply = node.put(GOOD);
        MvccNode next = node.restarted();
        next.mvcc.writeChecks.add((_, _) -> Optional.of("no"), bundle);
        node.successor.set(next.mvcc);
        node.mvcc.handOver();
        gate.reply.accept(gate);
        assertEquals(REFUSAL, reply.refusal());
    }

    @Test
    void putsDuringAnUpdateGetTheNextCheck() {
        bundle.replaced = true;
        node.mvcc.writeChecks.remove(check, bundle);
        RecordedReply<PutResponse> bad = node.put(BAD);
        RecordedReply<PutResponse> good = node.put(GOOD);
        assertFalse(good.done());
        node.mvcc.writeChecks.add(check, bundle);
        assertEquals(REFUSAL, bad.refusal());
        assertEquals(2, good.answer().getHeader().getRevision());
    }

    @Test
    void putIsRefusedIfNoVersionComesBack() {
        bundle.replaced = true;
        node.mvcc.writeChecks.remove(check, bundle);
        RecordedReply<PutResponse> reply = node.put(GOOD);
        node.state.tick(MvccNode.TICK_NANOS);
        node.state.tick(FilterChain.SUCCESSOR_TIMEOUT.toNanos());
        assertEquals(node.mvcc.writeChecks.absent, reply.refusal());
    }
}
