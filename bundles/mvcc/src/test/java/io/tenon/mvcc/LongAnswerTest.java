package io.tenon.mvcc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.tenon.api.Refusal;
import io.tenon.api.Refusals;
import io.tenon.api.Reply;
import io.tenon.api.StatusCode;
import io.tenon.api.answer.LongAnswer;
import io.tenon.api.answer.LongReply;
import io.tenon.api.kv.RangeResult;
import io.tenon.wire.etcdserverpb.DeleteRangeRequest;
import io.tenon.wire.etcdserverpb.DeleteRangeResponse;
import io.tenon.wire.etcdserverpb.InternalRaftRequest;
import io.tenon.wire.etcdserverpb.PutRequest;
import io.tenon.wire.etcdserverpb.PutResponse;
import io.tenon.wire.etcdserverpb.RangeRequest;
import io.tenon.wire.etcdserverpb.RangeResponse;
import io.tenon.wire.etcdserverpb.RequestOp;
import io.tenon.wire.etcdserverpb.TxnRequest;
import io.tenon.wire.etcdserverpb.TxnResponse;
import io.tenon.wire.mvccpb.KeyValue;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Answers that are longer than what the node holds of them. */
class LongAnswerTest {
    private static final int KEYS = 300;
    private static final int LARGEST_VALUE = 40_000;
    private static final RangeRequest ALL = RangeRequest.newBuilder().setKey(MvccNode.bytes("\0")).setRangeEnd(MvccNode.bytes("\0")).build();

    private final MvccNode node = MvccNode.start();
    private final Random random = new Random(5);

    /** A client that takes its answer in pieces, and can be asked to stop in between. */
    private final class Client<T> implements LongReply<T>, LongAnswer.Taker {
        private final List<ByteString> pieces = new ArrayList<>();
        private Optional<LongAnswer> answer = Optional.empty();
        private Optional<Refusal> refusal = Optional.empty();
        private boolean wanted = true;

        @Override
        public void accept(T all) {
            throw new AssertionError("in one piece");
        }

        @Override
        public void refuse(Refusal why) {
            refusal = Optional.of(why);
        }

        @Override
        public void acceptLong(LongAnswer given) {
            answer = Optional.of(given);
        }

        @Override
        public boolean isWanted() {
            return wanted;
        }

        @Override
        public void piece(ByteString bytes) {
            assertFalse(bytes.isEmpty());
            pieces.add(bytes);
        }

        @Override
        public void failed(Refusal why) {
            refusal = Optional.of(why);
        }

        long takenBytes() {
            return pieces.stream().mapToLong(ByteString::size).sum();
        }

        void takeOne() {
            answer.orElseThrow().next(this);
            node.workers.runAll();
            answer.get().taken();
        }

        <M extends MessageLite> M takeAll(Parser<M> parser) throws Exception {
            LongAnswer long_ = answer.orElseThrow();
            while (takenBytes() < long_.sizeBytes() && refusal.isEmpty()) {
                takeOne();
            }
            long_.close();
            assertEquals(Optional.empty(), refusal);
            return parser.parseFrom(ByteString.copyFrom(pieces));
        }
    }

    private <T> Client<T> ask(Consumer<Reply<T>> call) {
        Client<T> client = new Client<>();
        call.accept(client);
        node.workers.runAll();
        return client;
    }

    private void fill() {
        for (int i = 0; i < KEYS; i++) {
            node.put(key(i), String.valueOf((char) ('a' + random.nextInt(26))).repeat(random.nextInt(LARGEST_VALUE)));
        }
    }

    private static String key(int i) {
        return "k%04d".formatted(i);
    }

    /** What the same request finds one key at a time. */
    private List<KeyValue> expected(long revision) {
        List<KeyValue> all = new ArrayList<>();
        for (int i = 0; i < KEYS; i++) {
            RangeRequest one = RangeRequest.newBuilder().setKey(MvccNode.bytes(key(i))).setRevision(revision).build();
            all.addAll(MvccNode.message(node.range(one).answer()).getKvsList());
        }
        return all;
    }

    private RangeResponse takeRange(RangeRequest request) throws Exception {
        return this.<io.tenon.api.kv.RangeResult>ask(reply -> node.mvcc.range(request, MvccNode.CALLER, reply)).takeAll(RangeResponse.parser());
    }

    @Test
    void rowsAreHeldOnlyIfOneTurnReadsThem() throws Exception {
        fill();
        Client<RangeResult> all = ask(reply -> node.mvcc.range(ALL, MvccNode.CALLER, reply));
        assertEquals(0, node.memory.takenBytes());
        Client<RangeResult> some = ask(reply -> node.mvcc.range(ALL.toBuilder().setLimit(50).build(), MvccNode.CALLER, reply));
        assertTrue(node.memory.takenBytes() > 0);
        assertEquals(expected(0), all.takeAll(RangeResponse.parser()).getKvsList());
        assertEquals(expected(0).subList(0, 50), some.takeAll(RangeResponse.parser()).getKvsList());
    }

    @Test
    void longRangeIsTheSameWithMuchOrLittleMemory() throws Exception {
        fill();
        List<KeyValue> expected = expected(0);
        RangeResponse held = takeRange(ALL);
        assertEquals(expected, held.getKvsList());
        assertEquals(KEYS, held.getCount());
        node.memory.limit(1 << 20);
        RangeResponse readAgain = takeRange(ALL);
        assertEquals(held, readAgain);
        assertEquals(0, node.memory.takenBytes());
        RangeRequest page = ALL.toBuilder().setLimit(KEYS / 2).setSortTarget(RangeRequest.SortTarget.MOD).setSortOrder(RangeRequest.SortOrder.DESCEND).build();
        RangeResponse newest = takeRange(page);
        assertEquals(expected.subList(KEYS / 2, KEYS).reversed(), newest.getKvsList());
        assertTrue(newest.getMore());
    }

    @Test
    void piecesAreReadAheadWithinTheMemoryAndReleased() {
        fill();
        node.memory.limit(4 << 20);
        Client<io.tenon.api.kv.RangeResult> client = ask(reply -> node.mvcc.range(ALL, MvccNode.CALLER, reply));
        client.takeOne();
        long heldBytes = node.memory.takenBytes();
        assertTrue(heldBytes > 0 && heldBytes <= node.memory.limitBytes() / 8, heldBytes + " bytes are held");
        client.answer.orElseThrow().next(client);
        assertEquals(2, client.pieces.size(), "the second piece needs no worker");
        client.answer.orElseThrow().close();
        assertEquals(0, node.memory.takenBytes());
    }

    @Test
    void answerThatHasBegunOutlivesACompactionOfItsRows() throws Exception {
        fill();
        node.memory.limit(1 << 20);
        long revision = node.mvcc.revision();
        List<KeyValue> expected = expected(revision);
        Client<io.tenon.api.kv.RangeResult> client = ask(reply -> node.mvcc.range(ALL, MvccNode.CALLER, reply));
        client.takeOne();
        for (int i = 0; i < KEYS; i++) {
            node.put(key(i), "new");
        }
        node.compactNow(node.mvcc.revision());
        assertEquals(expected, client.takeAll(RangeResponse.parser()).getKvsList());
        assertEquals(0, node.state.published().holders());
    }

    @Test
    void answerThatHasBegunOutlivesItsKeyspace() throws Exception {
        fill();
        node.memory.limit(1 << 20);
        List<KeyValue> expected = expected(0);
        Client<io.tenon.api.kv.RangeResult> client = ask(reply -> node.mvcc.range(ALL, MvccNode.CALLER, reply));
        client.takeOne();
        assertTrue(node.mvcc.handOver().isPresent());
        assertEquals(expected, client.takeAll(RangeResponse.parser()).getKvsList());
    }

    @Test
    void transactionsAndDeletionsReturnLongAnswers() throws Exception {
        fill();
        node.memory.limit(1 << 20);
        List<KeyValue> before = expected(0);
        RequestOp all = RequestOp.newBuilder().setRequestRange(ALL).build();
        Client<TxnResponse> reading = ask(reply -> node.mvcc.txn(TxnRequest.newBuilder().addSuccess(all).addSuccess(all).build(), MvccNode.CALLER, reply));
        TxnResponse read = reading.takeAll(TxnResponse.parser());
        assertEquals(List.of(before, before), read.getResponsesList().stream().map(one -> one.getResponseRange().getKvsList()).toList());

        TxnRequest writing = TxnRequest.newBuilder().addSuccess(all)
                .addSuccess(RequestOp.newBuilder().setRequestPut(PutRequest.newBuilder().setKey(MvccNode.bytes(key(0))).setPrevKv(true)))
                .addSuccess(RequestOp.newBuilder().setRequestTxn(TxnRequest.newBuilder().addSuccess(all))).build();
        TxnResponse written = this.<TxnResponse>ask(reply -> node.mvcc.txn(writing, MvccNode.CALLER, reply)).takeAll(TxnResponse.parser());
        List<KeyValue> after = expected(0);
        assertEquals(before, written.getResponses(0).getResponseRange().getKvsList());
        assertEquals(before.getFirst(), written.getResponses(1).getResponsePut().getPrevKv());
        assertEquals(after, written.getResponses(2).getResponseTxn().getResponses(0).getResponseRange().getKvsList());

        DeleteRangeRequest everything = DeleteRangeRequest.newBuilder().setKey(ALL.getKey()).setRangeEnd(ALL.getRangeEnd()).setPrevKv(true).build();
        DeleteRangeResponse deleted = this.<DeleteRangeResponse>ask(reply -> node.mvcc.deleteRange(everything, MvccNode.CALLER, reply))
                .takeAll(DeleteRangeResponse.parser());
        assertEquals(after, deleted.getPrevKvsList());
        assertEquals(KEYS, deleted.getDeleted());
    }

    @Test
    void writesOfOneStepHoldFewRowsTogether() {
        node.memory.lists().limit(4 << 20);
        node.put("a", "x".repeat(60_000));
        node.put("b", "small");
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        txn.addSuccessBuilder().getRequestPutBuilder().setKey(MvccNode.bytes("c"));
        txn.addSuccessBuilder().getRequestRangeBuilder().setKey(MvccNode.bytes("a"));
        InternalRaftRequest large = InternalRaftRequest.newBuilder().setTxn(txn).build();
        txn.getSuccessBuilder(1).getRequestRangeBuilder().setKey(MvccNode.bytes("b"));
        assertEquals((1 << 20) / 60_000, IntStream.range(0, 100).filter(_ -> node.state.applyUnpublished(large, true) instanceof TxnResponse).count());
        assertTrue(node.state.applyUnpublished(InternalRaftRequest.newBuilder().setTxn(txn).build(), true) instanceof TxnResponse);
        node.state.publish();
        assertTrue(node.state.applyUnpublished(large, true) instanceof TxnResponse);
    }

    @Test
    void largePreviousValueIsReturned() throws Exception {
        node.put("a", "x".repeat(1 << 20));
        PutRequest again = PutRequest.newBuilder().setKey(MvccNode.bytes("a")).setPrevKv(true).build();
        PutResponse answer = this.<PutResponse>ask(reply -> node.mvcc.put(again, MvccNode.CALLER, reply)).takeAll(PutResponse.parser());
        assertEquals(1 << 20, answer.getPrevKv().getValue().size());
    }

    @Test
    void cancelledReadStopsReading() {
        fill();
        node.memory.limit(1 << 20);
        Client<io.tenon.api.kv.RangeResult> client = new Client<>();
        client.wanted = false;
        node.mvcc.range(ALL, MvccNode.CALLER, client);
        node.workers.runAll();
        assertEquals(Optional.of(Refusals.REQUEST_CANCELED), client.refusal);
        assertEquals(0, node.memory.takenBytes());
    }

    @Test
    void listStaysReservedWhileAClosedAnswerWaits() {
        fill();
        node.putAll(IntStream.range(KEYS, 2_000).mapToObj(LongAnswerTest::key).toList(), _ -> "v");
        Client<RangeResult> client = ask(reply -> node.mvcc.range(ALL, MvccNode.CALLER, reply));
        node.memory.pause();
        client.answer.orElseThrow().next(client);
        node.memory.lists().reclaim();
        assertEquals(Optional.empty(), client.refusal, "the client is not the cause of the delay");
        client.answer.orElseThrow().close();
        assertTrue(node.memory.lists().takenBytes() > 0);
        node.memory.resume();
        node.workers.runAll();
        assertEquals(0, node.memory.lists().takenBytes());
        assertEquals(0, node.memory.takenBytes());
    }

    @Test
    void onlyAnUnreadAnswerLosesItsList() {
        fill();
        Client<TxnResponse> client = ask(reply -> node.mvcc.txn(TxnRequest.newBuilder().addAllSuccess(Collections.nCopies(5,
                RequestOp.newBuilder().setRequestRange(ALL).build())).build(), MvccNode.CALLER, reply));
        client.takeOne();
        node.memory.reclaim();
        node.memory.lists().reclaim();
        assertEquals(Optional.empty(), client.refusal, "the client has read everything, and waits for the member");
        client.answer.orElseThrow().next(client);
        node.workers.runAll();
        node.memory.lists().reclaim();
        assertEquals(StatusCode.RESOURCE_EXHAUSTED, client.refusal.orElseThrow().code());
        assertEquals(0, node.memory.lists().takenBytes());
    }

    @Test
    void transactionHoldsFewOfItsRows() throws Exception {
        node.put("a", "x".repeat(60_000));
        node.put("b", "x".repeat(100_000));
        TxnRequest.Builder gets = TxnRequest.newBuilder();
        for (int i = 0; i < 100; i++) {
            gets.addSuccessBuilder().getRequestRangeBuilder().setKey(MvccNode.bytes(i % 2 == 0 ? "a" : "b"));
        }
        Client<TxnResponse> client = ask(reply -> node.mvcc.txn(gets.build(), MvccNode.CALLER, reply));
        int heldBytes = client.answer.orElseThrow().outline().orElseThrow().getSerializedSize();
        assertTrue(heldBytes < 300_000 && heldBytes < node.memory.lists().takenBytes(), heldBytes + " bytes are held");
        assertEquals(8_000_000, client.takeAll(TxnResponse.parser()).getResponsesList().stream()
                .mapToInt(get -> get.getResponseRange().getKvs(0).getValue().size()).sum());
        assertEquals(0, node.memory.lists().takenBytes());
    }

    @Test
    void manySmallRowsFitInOneMessage() {
        for (int i = 0; i < 2000; i++) {
            node.put(key(i), "v" + i);
        }
        assertEquals(2000, node.range(ALL).answer().kvs().size());
        assertEquals(0, node.memory.takenBytes());
    }
}
