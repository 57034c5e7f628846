package io.tenon.testkit.state;

import io.tenon.api.memory.HeapAccount;
import io.tenon.api.memory.HeapBudget;
import java.lang.ref.Reference;
import java.util.concurrent.atomic.AtomicLong;

/** Counts as the whole pool of the process's heap until it is closed, as a large replicated state does. It allocates nothing. Thread-safe. */
public final class FullHeapPool implements AutoCloseable {
    private final AtomicLong usedBytes = new AtomicLong(HeapAccount.poolBytes());
    private final HeapAccount account = HeapAccount.open(HeapBudget.STATE, usedBytes::get);

    /** The bytes that another user still gets. */
    public long minBytes(HeapBudget user) {
        return HeapAccount.open(user, () -> 0).limitBytes();
    }

    @Override
    public void close() {
        try {
            usedBytes.set(0);
        } finally {
            Reference.reachabilityFence(account);
        }
    }
}
