package io.tenon.mvcc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.tenon.api.Refusal;
import io.tenon.api.StatusCode;
import io.tenon.api.answer.LongAnswer;
import io.tenon.api.answer.LongReply;
import io.tenon.testkit.state.RecordedReply;
import io.tenon.wire.etcdserverpb.InternalRaftRequest;
import io.tenon.wire.etcdserverpb.TxnRequest;
import io.tenon.wire.etcdserverpb.TxnResponse;
import org.junit.jupiter.api.Test;

/** The answers of applied writes while readers occupy the workers or the memory. */
class WriteAnswerTest {
    private static final int SMALL_BYTES = 32 << 10;
    private static final int LARGE_BYTES = 128 << 10;
    /** Their rows exceed the length of one message. */
    private static final int EARLIER_WRITES = 16;

    private final MvccNode node = MvccNode.start();
    private final Client client = new Client();

    /** Takes pieces, as the client port does. Its outcome is the length of the value that it has got. */
    private static final class Client implements LongReply<TxnResponse>, LongAnswer.Taker {
        final RecordedReply<Integer> outcome = new RecordedReply<>();

        @Override
        public void accept(TxnResponse response) {
            outcome.accept(response.getResponses(0).getResponseRange().getKvs(0).getValue().size());
        }

        @Override
        public void refuse(Refusal refusal) {
            outcome.refuse(refusal);
        }

        @Override
        public void acceptLong(LongAnswer answer) {
            answer.next(this);
        }

        @Override
        public boolean isWanted() {
            return true;
        }

        @Override
        public void piece(ByteString bytes) {
            throw new AssertionError("no test has memory and a worker for a piece");
        }

        @Override
        public void failed(Refusal refusal) {
            outcome.refuse(refusal);
        }
    }

    /** Applies an update whose guard fails, as the last of a step of such updates. */
    private void update(int valueBytes) {
        node.put("pod", "x".repeat(valueBytes));
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        txn.addCompareBuilder().setKey(MvccNode.bytes("pod")).setVersion(0);
        txn.addSuccessBuilder().getRequestPutBuilder().setKey(MvccNode.bytes("pod"));
        txn.addFailureBuilder().getRequestRangeBuilder().setKey(MvccNode.bytes("pod"));
        for (int write = 0; write < EARLIER_WRITES; write++) {
            assertNotNull(node.state.applyUnpublished(InternalRaftRequest.newBuilder().setTxn(txn).build(), true));
        }
        node.mvcc.txn(txn.build(), MvccNode.CALLER, client);
    }

    private void assertSaysApplied() {
        assertEquals(StatusCode.RESOURCE_EXHAUSTED, client.outcome.refusal().code());
        assertTrue(client.outcome.refusal().text().contains("was applied"), client.outcome.refusal().text());
    }

    @Test
    void guardedUpdatesOfAStepNeedNoWorker() {
        node.workers.full(true);
        node.memory.pause();
        update(SMALL_BYTES);
        assertEquals(SMALL_BYTES, client.outcome.answer());
    }

    @Test
    void smallAnswerBeyondTheStepsLimitNeedsNoShare() {
        node.memory.lists().limit(1 << 20);
        node.memory.pause();
        update(SMALL_BYTES);
        assertFalse(client.outcome.done());
        node.workers.runAll();
        assertTrue(client.outcome.done());
        assertEquals(SMALL_BYTES, client.outcome.answer());
    }

    @Test
    void writeWithoutAWorkerSaysThatItWasApplied() {
        node.workers.full(true);
        update(LARGE_BYTES);
        assertSaysApplied();
    }

    @Test
    void pieceWithoutAWorkerSaysThatItWasApplied() {
        update(LARGE_BYTES);
        node.workers.full(true);
        node.workers.runAll();
        assertSaysApplied();
    }

    @Test
    void pieceWaitsBeforeThoseOfReads() {
        node.memory.pause();
        update(LARGE_BYTES);
        node.workers.runAll();
        assertEquals(1, node.memory.firstCount());
    }

    @Test
    void pieceWithoutMemorySaysThatItWasApplied() {
        node.memory.limit(1);
        update(LARGE_BYTES);
        node.workers.runAll();
        assertSaysApplied();
    }
}
