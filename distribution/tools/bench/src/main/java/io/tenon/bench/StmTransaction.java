package io.tenon.bench;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.tenon.wire.etcdserverpb.Compare;
import io.tenon.wire.etcdserverpb.PutRequest;
import io.tenon.wire.etcdserverpb.RangeRequest;
import io.tenon.wire.etcdserverpb.RangeResponse;
import io.tenon.wire.etcdserverpb.RequestOp;
import io.tenon.wire.etcdserverpb.TxnRequest;
import io.tenon.wire.etcdserverpb.TxnResponse;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * One transaction of software transactional memory. All its reads are of one revision. A refused attempt brings the keys as they are now, so the next one
 * needs no new reads. One call at a time, each made by the callback of the last one.
 */
final class StmTransaction {
    private final Calls calls;
    private final List<ByteString> keys;
    private final ByteString value;
    private final Attempts attempts;
    private final Consumer<Status> done;
    /** By key; 0 for a key that does not exist. */
    private final long[] modRevisions;

    /** @param done gets the status of the transaction once it has succeeded, or that of the first call that failed */
    StmTransaction(Calls calls, List<ByteString> keys, ByteString value, Attempts attempts, Consumer<Status> done) {
        this.calls = calls;
        this.keys = keys;
        this.value = value;
        this.attempts = attempts;
        this.done = done;
        modRevisions = new long[keys.size()];
    }

    /** Makes a call without waiting. */
    interface Calls {
        void call(MethodDescriptor<byte[], byte[]> method, byte[] request, BiConsumer<Status, byte[]> answer);
    }

    /** Of all transactions of a run. */
    static final class Attempts {
        private final LongAdder all = new LongAdder();
        private final LongAdder refused = new LongAdder();

        double refusedShare() {
            return all.sum() == 0 ? 0 : (double) refused.sum() / all.sum();
        }
    }

    private interface Parsed {
        void accept(byte[] message) throws InvalidProtocolBufferException;
    }

    void start() {
        read(0, 0);
    }

    /** @param revision of the first read, or 0 for the newest */
    private void read(int at, long revision) {
        // The first read was linearizable, so this member has the revision and may answer alone.
        RangeRequest range = RangeRequest.newBuilder().setKey(keys.get(at)).setRevision(revision).setSerializable(revision > 0).build();
        call(RangeCommand.RANGE, range.toByteArray(), message -> {
            RangeResponse found = RangeResponse.parseFrom(message);
            modRevisions[at] = modRevision(found);
            if (at + 1 < keys.size()) {
                read(at + 1, revision > 0 ? revision : found.getHeader().getRevision());
            } else {
                commit();
            }
        });
    }

    private void commit() {
        call(TxnMixedCommand.TXN, txn().toByteArray(), message -> {
            TxnResponse answer = TxnResponse.parseFrom(message);
            attempts.all.increment();
            if (answer.getSucceeded()) {
                done.accept(Status.OK);
                return;
            }
            attempts.refused.increment();
            for (int at = 0; at < modRevisions.length; at++) {
                modRevisions[at] = modRevision(answer.getResponses(at).getResponseRange());
            }
            commit();
        });
    }

    private TxnRequest txn() {
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        for (int at = 0; at < modRevisions.length; at++) {
            ByteString key = keys.get(at);
            txn.addCompare(Compare.newBuilder().setKey(key).setTarget(Compare.CompareTarget.MOD).setResult(Compare.CompareResult.EQUAL)
                    .setModRevision(modRevisions[at]));
            txn.addSuccess(RequestOp.newBuilder().setRequestPut(PutRequest.newBuilder().setKey(key).setValue(value)));
            txn.addFailure(RequestOp.newBuilder().setRequestRange(RangeRequest.newBuilder().setKey(key)));
        }
        return txn.build();
    }

    private static long modRevision(RangeResponse found) {
        return found.getKvsCount() == 0 ? 0 : found.getKvs(0).getModRevision();
    }

    private void call(MethodDescriptor<byte[], byte[]> method, byte[] request, Parsed next) {
        calls.call(method, request, (status, message) -> {
            if (!status.isOk()) {
                done.accept(status);
                return;
            }
            try {
                next.accept(message);
            } catch (InvalidProtocolBufferException bad) {
                done.accept(Status.INTERNAL.withDescription("invalid answer: " + bad.getMessage()));
            }
        });
    }
}
