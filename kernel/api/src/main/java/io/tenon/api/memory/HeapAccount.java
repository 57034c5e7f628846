package io.tenon.api.memory;

import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/**
 * One user of the pool of {@link HeapBudget}. The user counts its own bytes, and asks here how many it may have while the others hold theirs. Two users that
 * ask at the same moment may both get the last free bytes, so the pool can be exceeded by one request of each.
 *
 * <p>The pool also lends half of the memory that the state does not use. The state can therefore grow for a while before it needs any of that back. When it
 * does, {@link #reclaim} takes the memory from idle clients.
 *
 * <p>The pool belongs to the process, as the heap does. An account counts as long as its user refers to it, so the user of an updated bundle leaves nothing
 * behind. Thread-safe; takes no lock, except to open an account.
 */
public final class HeapAccount {
    /** While the pool is overdrawn, a client that makes no progress for this long loses its memory, unless it is the only holder of its account. */
    public static final Duration IDLE_TIMEOUT = Duration.ofSeconds(1);

    private static final long STATE_BYTES = HeapBudget.STATE.bytes();
    private static final long POOL_BYTES = Math.max(0, HeapBudget.poolBytesOf(HeapBudget.heapBytes()));
    /** A user leaves this part of the free memory to the others. */
    private static final int SPARED_PARTS = 4;
    private static final Set<HeapBudget> ALL = EnumSet.allOf(HeapBudget.class);
    private static final Set<HeapBudget> STATE = EnumSet.of(HeapBudget.STATE);
    private static final Set<HeapBudget> LASTING = EnumSet.of(HeapBudget.STATE, HeapBudget.WATCHERS, HeapBudget.CHANGE_FEED);
    private static final List<WeakReference<HeapAccount>> OPEN = new CopyOnWriteArrayList<>();

    private final HeapBudget user;
    private final long minBytes;
    private final LongSupplier usedBytes;
    private final LongConsumer onShortage;

    private HeapAccount(HeapBudget user, LongSupplier usedBytes, LongConsumer onShortage) {
        this.user = user;
        minBytes = user.minBytes();
        this.usedBytes = usedBytes;
        this.onShortage = onShortage;
    }

    /**
     * Opens the account of a user whose memory comes back without its doing.
     *
     * @param usedBytes called from now on, on any thread and under the locks of other users: it must not take a lock
     */
    public static HeapAccount open(HeapBudget user, LongSupplier usedBytes) {
        return open(user, usedBytes, _ -> { });
    }

    /**
     * Opens the account of a user whose clients can keep its memory.
     *
     * @param onShortage gets the bytes that the user should give back. Called on the apply loop at each tick of a shortage: it must not block
     */
    public static HeapAccount open(HeapBudget user, LongSupplier usedBytes, LongConsumer onShortage) {
        HeapAccount account = new HeapAccount(user, usedBytes, onShortage);
        OPEN.removeIf(reference -> reference.refersTo(null));
        OPEN.add(new WeakReference<>(account));
        return account;
    }

    /** The most that all accounts may have together, with the state and without their minimums. */
    public static long poolBytes() {
        return POOL_BYTES + STATE_BYTES;
    }

    /** The bytes of all accounts beyond their minimums. */
    public static long totalBytes() {
        return borrowedBy(ALL);
    }

    /** The limit for one {@linkplain HeapBudget#TASK task} beside the present state. A task that needs more is refused. */
    public static long taskBytes() {
        return Math.min(HeapBudget.TASK.bytes(), HeapBudget.TASK.minBytes() + Math.max(0, poolBytes() - borrowedBy(LASTING)));
    }

    /** Asks the users to give memory back, if they hold more than the state leaves. */
    public static void reclaim() {
        long missingBytes = totalBytes() - poolBytes();
        for (WeakReference<HeapAccount> reference : OPEN) {
            HeapAccount account = reference.get();
            if (missingBytes > 0 && account != null && account.borrowedBytes() > 0) {
                account.onShortage.accept(Math.min(missingBytes, account.borrowedBytes()));
            }
        }
    }

    /** The most that this user may have in all, now. Its own limit applies too. */
    public long limitBytes() {
        long stateBytes = borrowedBy(STATE);
        long lentBytes = Math.min(STATE_BYTES - stateBytes, (STATE_BYTES - stateBytes) / 2);
        long freeBytes = Math.max(0, POOL_BYTES + lentBytes - (totalBytes() - stateBytes - borrowedBytes()));
        return minBytes + freeBytes - freeBytes / SPARED_PARTS;
    }

    /** As {@link #limitBytes}, for memory that a passing load must not take away: only the state and other such memory lower this limit. */
    public long lastingLimitBytes() {
        return minBytes + Math.max(0, poolBytes() - (borrowedBy(LASTING) - (LASTING.contains(user) ? borrowedBytes() : 0)));
    }

    /** True if this many bytes are within {@link #limitBytes}. For few bytes it reads no other account. */
    public boolean admits(long bytes) {
        return bytes <= minBytes || bytes <= limitBytes();
    }

    /** As {@link #admits}, for {@link #lastingLimitBytes}. */
    public boolean admitsLasting(long bytes) {
        return bytes <= minBytes || bytes <= lastingLimitBytes();
    }

    /** Ends the account at once, for a user that stops while its count is high. Idempotent. */
    public void close() {
        OPEN.removeIf(reference -> reference.refersTo(this));
    }

    private long borrowedBytes() {
        return Math.max(0, usedBytes.getAsLong() - minBytes);
    }

    private static long borrowedBy(Set<HeapBudget> users) {
        long bytes = 0;
        for (WeakReference<HeapAccount> reference : OPEN) {
            HeapAccount account = reference.get();
            bytes += account != null && users.contains(account.user) ? account.borrowedBytes() : 0;
        }
        return bytes;
    }
}
