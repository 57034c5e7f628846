package io.tenon.watch;

import io.tenon.api.Refusal;
import io.tenon.api.StatusCode;
import io.tenon.api.memory.HeapAccount;
import io.tenon.api.memory.HeapBudget;
import java.util.function.LongSupplier;

/**
 * The heap of the watchers (ADR 100). A client does not repeat a watcher that was refused, so watchers do not yield to a passing load of other clients. They
 * yield only to the state. Used by the loop of the shard.
 */
final class WatcherMemory {
    static final Refusal NEEDED_FOR_STATE = Refusal.of(StatusCode.UNAVAILABLE, WatchLimits.TOO_MANY_WATCHERS);

    private final LongSupplier usedBytes;
    private final HeapAccount account;
    private volatile Runnable wake = () -> { };
    /** Set by the apply loop, so that a step need not read the other accounts. */
    private volatile boolean isShort;

    /** @param usedBytes of all watchers; called on any thread */
    WatcherMemory(LongSupplier usedBytes) {
        this.usedBytes = usedBytes;
        account = HeapAccount.open(HeapBudget.WATCHERS, usedBytes, _ -> {
            isShort = true;
            wake.run();
        });
    }

    void onShortage(Runnable wakeLoop) {
        wake = wakeLoop;
    }

    /** True if another watcher of this size fits. */
    boolean admits(int bytes) {
        long allBytes = usedBytes.getAsLong() + bytes;
        return allBytes <= WatchLimits.MOST_WATCHER_BYTES && account.admitsLasting(allBytes);
    }

    /** The next engine counts the watchers that it takes over. Called on any thread. */
    void close() {
        account.close();
    }

    /** True while the state has grown into the memory of the watchers. */
    boolean isExceeded() {
        if (isShort && usedBytes.getAsLong() <= account.lastingLimitBytes()) {
            isShort = false;
        }
        return isShort;
    }
}
