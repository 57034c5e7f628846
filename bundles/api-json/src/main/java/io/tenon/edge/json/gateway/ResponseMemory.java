package io.tenon.edge.json.gateway;

import io.tenon.api.memory.HeapAccount;
import io.tenon.api.memory.HeapBudget;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * Limits the memory of messages that clients have not read yet, for all calls together. A stream always has one message ready for its client, so many
 * clients that do not read could fill the heap. Messages in pieces, such as those of watches, are counted by their methods. Thread-safe.
 */
final class ResponseMemory {
    /** A client that has messages waiting and reads nothing for this long is disconnected when others need the memory. */
    static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final LongSupplier nanoTime;
    private final long maxBytes;
    private final AtomicLong usedBytes = new AtomicLong();
    private final HeapAccount account = HeapAccount.open(HeapBudget.JSON_RESPONSES, usedBytes::get, this::onShortage);
    private final Set<Share> shares = ConcurrentHashMap.newKeySet();

    ResponseMemory(long bytes, LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        maxBytes = bytes;
    }

    private boolean fits(long bytes) {
        return bytes <= maxBytes && account.admits(bytes);
    }

    /** @param cutOff aborts the answer, which soon closes its share */
    Share share(Runnable cutOff) {
        return new Share(cutOff);
    }

    private void onShortage(long missingBytes) {
        if (shares.size() > 1) {
            cutOff(missingBytes, HeapAccount.IDLE_TIMEOUT.toNanos());
        }
    }

    /** Disconnects clients that have not read for this time; false if that frees too little. */
    private boolean cutOff(long wantedBytes, long idleNanos) {
        long comingBytes = 0;
        for (Share share : shares) {
            if (comingBytes < wantedBytes && share.isStuck(idleNanos)) {
                comingBytes += share.heldBytes.get();
                share.isCutOff = true;
                share.cutOff.run();
            }
        }
        return comingBytes >= wantedBytes;
    }

    /** The share of one answer. */
    final class Share {
        private final Runnable cutOff;
        private final AtomicLong heldBytes = new AtomicLong();
        /** When the client last read something, or had nothing to read. */
        private volatile long tookAtNanos;
        private volatile boolean isCutOff;

        private Share(Runnable cutOff) {
            this.cutOff = cutOff;
        }

        /** False if there is no memory for the message. The only message does not depend on the heap's pool, so that none is impossible. */
        boolean take(int bytes) {
            long allBytes = usedBytes.addAndGet(bytes);
            boolean fitsAlone = allBytes == bytes && bytes <= maxBytes;
            if (!fitsAlone && !fits(allBytes) && !ResponseMemory.this.cutOff(bytes, PATIENCE_NANOS)) {
                usedBytes.addAndGet(-bytes);
                return false;
            }
            if (heldBytes.get() == 0) {
                clientTakes();
            }
            heldBytes.addAndGet(bytes);
            shares.add(this);
            return true;
        }

        /** Takes memory that an answer can do without; false if less than half of all memory would stay free. It disconnects no client. */
        boolean takeSpare(int bytes) {
            if (!fits(2 * usedBytes.addAndGet(bytes))) {
                usedBytes.addAndGet(-bytes);
                return false;
            }
            heldBytes.addAndGet(bytes);
            shares.add(this);
            return true;
        }

        void clientTakes() {
            tookAtNanos = nanoTime.getAsLong();
        }

        void giveBack(int bytes) {
            heldBytes.addAndGet(-bytes);
            usedBytes.addAndGet(-bytes);
        }

        /** Gives everything back. May be called again after a later {@link #take}. */
        void close() {
            usedBytes.addAndGet(-heldBytes.getAndSet(0));
            shares.remove(this);
        }

        private boolean isStuck(long idleNanos) {
            return !isCutOff && heldBytes.get() > 0 && nanoTime.getAsLong() - tookAtNanos > idleNanos;
        }
    }
}
