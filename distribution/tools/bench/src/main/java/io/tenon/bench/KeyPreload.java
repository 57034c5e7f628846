package io.tenon.bench;

import com.google.protobuf.ByteString;
import io.grpc.MethodDescriptor;
import io.tenon.wire.etcdserverpb.PutRequest;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntFunction;

/** Puts every key of the key space once, before a load that reads them. */
final class KeyPreload {
    private static final int IN_FLIGHT = 256;
    private static final int TXNS_IN_FLIGHT = 16;
    private static final long LONGEST_STALL_SECONDS = 120;

    private KeyPreload() {
    }

    /** One key a request, in order. */
    static void fill(Connections connections, LoadOptions options) throws InterruptedException {
        KeySpace keys = new KeySpace(options);
        ByteString value = KeySpace.value(options.valueSizeBytes, options.seed);
        send(connections, PutCommand.PUT, IN_FLIGHT, keys.space(),
                number -> PutRequest.newBuilder().setKey(keys.of(number)).setValue(value).build().toByteArray());
    }

    /** Many keys a request: for key spaces that would take too long otherwise. */
    static void fill(Connections connections, PreloadTxns txns) throws InterruptedException {
        send(connections, TxnMixedCommand.TXN, TXNS_IN_FLIGHT, txns.count(), txns::of);
    }

    private static void send(Connections connections, MethodDescriptor<byte[], byte[]> method, int inFlight, int requests,
                             IntFunction<byte[]> request) throws InterruptedException {
        Semaphore room = new Semaphore(inFlight);
        AtomicReference<String> failure = new AtomicReference<>();
        for (int number = 0; number < requests && failure.get() == null; number++) {
            acquire(room, 1);
            Connections.call(connections.channel(number), method, request.apply(number), (status, message) -> {
                if (!status.isOk()) {
                    failure.compareAndSet(null, status.getCode() + ": " + status.getDescription());
                }
                room.release();
            });
        }
        acquire(room, inFlight);
        if (failure.get() != null) {
            throw new IllegalStateException("filling the key space failed: " + failure.get());
        }
    }

    private static void acquire(Semaphore room, int permits) throws InterruptedException {
        if (!room.tryAcquire(permits, LONGEST_STALL_SECONDS, TimeUnit.SECONDS)) {
            throw new IllegalStateException("filling the key space failed: no answer within " + LONGEST_STALL_SECONDS + " s");
        }
    }
}
