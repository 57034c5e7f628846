package io.tenon.bench;

import com.google.protobuf.ByteString;
import io.tenon.wire.etcdserverpb.PutRequest;
import io.tenon.wire.etcdserverpb.RequestOp;
import io.tenon.wire.etcdserverpb.TxnRequest;
import java.util.SplittableRandom;
import java.util.function.IntConsumer;

/**
 * Transactions that put every key of a key space once, in random order: keys written together are seldom read together, and no index
 * gets the order that suits it best. Every value is its own random bytes, so that engines that compress gain nothing by it. One thread.
 */
final class PreloadTxns {
    /** Servers take 128 unless told otherwise. */
    static final int PUTS = 100;
    private static final int POOL_BYTES = 1 << 24;

    private final KeySpace keys;
    private final int[] order;
    private final int valueSizeBytes;
    private final ByteString pool;
    private final SplittableRandom random;
    private final IntConsumer progress;

    /** @param progress gets the number of keys put before each transaction */
    PreloadTxns(LoadOptions options, IntConsumer progress) {
        keys = new KeySpace(options);
        valueSizeBytes = options.valueSizeBytes;
        pool = KeySpace.value(POOL_BYTES + valueSizeBytes, options.seed);
        random = new SplittableRandom(options.seed);
        order = shuffled(keys.space());
        this.progress = progress;
    }

    private int[] shuffled(int size) {
        int[] numbers = new int[size];
        for (int at = 0; at < size; at++) {
            int other = random.nextInt(at + 1);
            numbers[at] = numbers[other];
            numbers[other] = at;
        }
        return numbers;
    }

    int count() {
        return Math.ceilDiv(order.length, PUTS);
    }

    byte[] of(int number) {
        int from = number * PUTS;
        progress.accept(from);
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        for (int at = from; at < Math.min(from + PUTS, order.length); at++) {
            int valueAt = random.nextInt(POOL_BYTES);
            txn.addSuccess(RequestOp.newBuilder().setRequestPut(PutRequest.newBuilder().setKey(keys.of(order[at]))
                    .setValue(pool.substring(valueAt, valueAt + valueSizeBytes))));
        }
        return txn.build().toByteArray();
    }
}
