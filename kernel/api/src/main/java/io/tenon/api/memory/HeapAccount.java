package io.tenon.api.memory;

import java.lang.ref.WeakReference;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.LongSupplier;

/**
 * One user of the pool of {@link HeapBudget}. The user counts its own bytes, and asks here how many it may have while the others hold theirs. Two users that
 * ask at the same moment may both get the last free bytes, so the pool can be exceeded by one request of each.
 *
 * <p>The pool belongs to the process, as the heap does. An account counts as long as its user refers to it, so the user of an updated bundle leaves nothing
 * behind. Thread-safe; takes no lock, except to open an account.
 */
public final class HeapAccount {
    private static final long POOL_BYTES = HeapBudget.heapBytes() / HeapBudget.UNITS * HeapBudget.POOL_UNITS;
    private static final long MIN_BYTES = HeapBudget.heapBytes() / HeapBudget.UNITS * HeapBudget.MIN_UNITS;
    private static final List<WeakReference<HeapAccount>> OPEN = new CopyOnWriteArrayList<>();

    private final LongSupplier usedBytes;

    private HeapAccount(LongSupplier usedBytes) {
        this.usedBytes = usedBytes;
    }

    /** @param usedBytes called from now on, on any thread and under the locks of other users: it must not take a lock */
    public static HeapAccount open(LongSupplier usedBytes) {
        HeapAccount account = new HeapAccount(usedBytes);
        OPEN.removeIf(reference -> reference.refersTo(null));
        OPEN.add(new WeakReference<>(account));
        return account;
    }

    /** The size of the pool. */
    public static long poolBytes() {
        return POOL_BYTES;
    }

    /** The bytes of all accounts. */
    public static long totalBytes() {
        return sumExcept(null);
    }

    /** The most that this user may have in all, now. Its own limit applies too. */
    public long limitBytes() {
        return Math.max(MIN_BYTES, POOL_BYTES - sumExcept(this));
    }

    /** True if this many bytes are within {@link #limitBytes}. For few bytes it reads no other account. */
    public boolean admits(long bytes) {
        return bytes <= MIN_BYTES || bytes <= limitBytes();
    }

    private static long sumExcept(HeapAccount omitted) {
        long bytes = 0;
        for (WeakReference<HeapAccount> reference : OPEN) {
            HeapAccount account = reference.get();
            bytes += account == null || account == omitted ? 0 : account.usedBytes.getAsLong();
        }
        return bytes;
    }
}
