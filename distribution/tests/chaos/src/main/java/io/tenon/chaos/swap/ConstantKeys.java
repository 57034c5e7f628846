package io.tenon.chaos.swap;

import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import io.tenon.chaos.member.EtcdMethod;
import io.tenon.chaos.member.MemberClient;
import io.tenon.wire.etcdserverpb.PutRequest;
import io.tenon.wire.etcdserverpb.RangeRequest;
import io.tenon.wire.etcdserverpb.RequestOp;
import io.tenon.wire.etcdserverpb.TxnRequest;
import io.tenon.wire.mvccpb.KeyValue;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.LongConsumer;

/**
 * Keys that are written first and never change, so that every read of one can be checked.
 *
 * @param keys       number of keys
 * @param valueBytes of each
 */
record ConstantKeys(int keys, int valueBytes) {
    private static final int KEYS_A_TXN = 100;
    private static final int WRITERS = 8;
    private static final long CALL_MILLIS = 30_000;
    private static final long READ_MILLIS = Long.getLong("chaos.call.millis", 3_000);

    static ByteString key(int number) {
        return ByteString.copyFromUtf8("filling/%024d".formatted(number));
    }

    ByteString value(int number) {
        byte[] value = new byte[valueBytes];
        long state = number * 0x9E3779B97F4A7C15L + 1;
        for (int at = 0; at < valueBytes; at++) {
            state ^= state << 13;
            state ^= state >>> 7;
            state ^= state << 17;
            value[at] = (byte) state;
        }
        return ByteString.copyFrom(value);
    }

    /** Writes all of them through one member, and reports the progress. */
    void write(MemberClient member, LongConsumer written) throws InterruptedException {
        List<Thread> writers = new ArrayList<>();
        List<StatusRuntimeException> failures = new ArrayList<>();
        for (int writer = 0; writer < WRITERS; writer++) {
            int first = writer * KEYS_A_TXN;
            writers.add(Thread.ofVirtual().start(() -> {
                try {
                    for (int from = first; from < keys; from += WRITERS * KEYS_A_TXN) {
                        member.call(EtcdMethod.TXN, txn(from), CALL_MILLIS);
                        written.accept(from);
                    }
                } catch (StatusRuntimeException failure) {
                    synchronized (failures) {
                        failures.add(failure);
                    }
                }
            }));
        }
        for (Thread writer : writers) {
            writer.join();
        }
        if (!failures.isEmpty()) {
            throw failures.getFirst();
        }
    }

    private TxnRequest txn(int from) {
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        for (int number = from; number < Math.min(keys, from + KEYS_A_TXN); number++) {
            txn.addSuccess(RequestOp.newBuilder().setRequestPut(PutRequest.newBuilder().setKey(key(number)).setValue(value(number))));
        }
        return txn.build();
    }

    /**
     * Reads one key, linearizably.
     *
     * @return the error in the answer, if any
     */
    Optional<String> read(MemberClient member, int number) {
        List<KeyValue> found = member.call(EtcdMethod.RANGE, RangeRequest.newBuilder().setKey(key(number)).build(), READ_MILLIS).getKvsList();
        if (found.size() == 1 && found.getFirst().getValue().equals(value(number))) {
            return Optional.empty();
        }
        return Optional.of(key(number).toStringUtf8() + (found.isEmpty() ? " is missing" : " has another value"));
    }
}
