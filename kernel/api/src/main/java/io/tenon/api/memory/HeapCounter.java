package io.tenon.api.memory;

import java.util.concurrent.atomic.AtomicLong;

/** Counts the bytes of a queue with a {@link HeapAccount}. An empty queue takes any one item, so that no request is impossible. Thread-safe; takes no lock. */
public final class HeapCounter {
    private final long maxBytes;
    private final AtomicLong usedBytes = new AtomicLong();
    private final HeapAccount account;

    /** @param maxBytes the limit while the pool has enough memory */
    public HeapCounter(HeapBudget user, long maxBytes) {
        this.maxBytes = maxBytes;
        account = HeapAccount.open(user, usedBytes::get);
    }

    /** Counts the bytes if they fit; otherwise counts nothing, and returns false. */
    public boolean tryTake(long bytes) {
        boolean fits = fits(usedBytes.getAndAdd(bytes), bytes);
        if (!fits) {
            release(bytes);
        }
        return fits;
    }

    /** True if {@link #tryTake} would succeed now. Counts nothing. */
    public boolean hasRoomFor(long bytes) {
        return fits(usedBytes.get(), bytes);
    }

    /** True if the queue is below its limit, apart from a passing load of other users. */
    public boolean hasLastingRoom() {
        long heldBytes = usedBytes.get();
        return heldBytes < maxBytes && account.admitsLasting(heldBytes);
    }

    private boolean fits(long heldBytes, long moreBytes) {
        return heldBytes == 0 || (heldBytes + moreBytes <= maxBytes && account.admits(heldBytes + moreBytes));
    }

    /** The bytes that are counted now. */
    public long usedBytes() {
        return usedBytes.get();
    }

    /** Counts bytes that cannot be refused. */
    public void take(long bytes) {
        usedBytes.addAndGet(bytes);
    }

    /** Gives back bytes that were counted. */
    public void release(long bytes) {
        usedBytes.addAndGet(-bytes);
    }
}
