package io.tenon.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.tenon.wire.etcdserverpb.RangeRequest;
import io.tenon.wire.etcdserverpb.RangeResponse;
import io.tenon.wire.etcdserverpb.ResponseHeader;
import io.tenon.wire.etcdserverpb.ResponseOp;
import io.tenon.wire.etcdserverpb.TxnRequest;
import io.tenon.wire.etcdserverpb.TxnResponse;
import io.tenon.wire.mvccpb.KeyValue;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Test;

class StmTransactionTest {
    private static final ByteString ONE = ByteString.copyFromUtf8("one");
    private static final ByteString TWO = ByteString.copyFromUtf8("two");

    private final Store store = new Store();
    private final StmTransaction.Attempts attempts = new StmTransaction.Attempts();
    private final List<Status> ends = new ArrayList<>();

    /** Answers at once, as a server does, from the mod revisions of its keys. */
    private static final class Store implements StmTransaction.Calls {
        private final Map<ByteString, Long> modRevisions = new HashMap<>();
        private final List<RangeRequest> ranges = new ArrayList<>();
        private long revision = 5;
        private int othersPuts;
        private Optional<Status> failure = Optional.empty();

        @Override
        public void call(MethodDescriptor<byte[], byte[]> method, byte[] request, BiConsumer<Status, byte[]> answer) {
            try {
                byte[] message = method == RangeCommand.RANGE ? range(RangeRequest.parseFrom(request)).toByteArray()
                        : txn(TxnRequest.parseFrom(request)).toByteArray();
                answer.accept(failure.orElse(Status.OK), message);
            } catch (InvalidProtocolBufferException bad) {
                throw new AssertionError(bad);
            }
        }

        private RangeResponse range(RangeRequest request) {
            ranges.add(request);
            return found(request);
        }

        private RangeResponse found(RangeRequest request) {
            RangeResponse.Builder found = RangeResponse.newBuilder().setHeader(ResponseHeader.newBuilder().setRevision(revision));
            Optional.ofNullable(modRevisions.get(request.getKey()))
                    .ifPresent(mod -> found.addKvs(KeyValue.newBuilder().setKey(request.getKey()).setModRevision(mod)));
            return found.build();
        }

        private TxnResponse txn(TxnRequest txn) {
            if (othersPuts > 0) {
                othersPuts--;
                modRevisions.put(TWO, ++revision);
            }
            TxnResponse.Builder answer = TxnResponse.newBuilder().setSucceeded(
                    txn.getCompareList().stream().allMatch(compare -> modRevisions.getOrDefault(compare.getKey(), 0L) == compare.getModRevision()));
            if (answer.getSucceeded()) {
                revision++;
                txn.getSuccessList().forEach(put -> modRevisions.put(put.getRequestPut().getKey(), revision));
            } else {
                txn.getFailureList().forEach(range -> answer.addResponses(ResponseOp.newBuilder().setResponseRange(found(range.getRequestRange()))));
            }
            return answer.build();
        }
    }

    private void run() {
        new StmTransaction(store, List.of(ONE, TWO), ByteString.EMPTY, attempts, ends::add).start();
    }

    @Test
    void allKeysArePutIfNoneHasChanged() {
        run();
        run();
        assertEquals(List.of(Status.OK, Status.OK), ends);
        assertEquals(Map.of(ONE, 7L, TWO, 7L), store.modRevisions);
        assertEquals(0, attempts.refusedShare());
    }

    @Test
    void allKeysAreReadAtRevisionOfFirstRead() {
        run();
        assertEquals(List.of(RangeRequest.newBuilder().setKey(ONE).build(), RangeRequest.newBuilder().setKey(TWO).setRevision(5).setSerializable(true).build()),
                store.ranges);
    }

    @Test
    void conflictIsRetriedUntilItSucceeds() {
        store.othersPuts = 3;
        run();
        assertEquals(List.of(Status.OK), ends);
        assertEquals(Map.of(ONE, 9L, TWO, 9L), store.modRevisions);
        assertEquals(0.75, attempts.refusedShare());
    }

    @Test
    void failedCallEndsTransaction() {
        store.failure = Optional.of(Status.UNAVAILABLE);
        run();
        assertEquals(List.of(Status.UNAVAILABLE), ends);
        assertEquals(1, store.ranges.size());
    }
}
