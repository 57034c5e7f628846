package io.tenon.testkit.state;

import io.tenon.api.memory.HeapAccount;
import java.lang.ref.Reference;
import java.util.concurrent.atomic.AtomicLong;

/** Counts as the whole pool of the process's heap until it is closed, as a large replicated state does. It allocates nothing. Thread-safe. */
public final class FullHeapPool implements AutoCloseable {
    private final AtomicLong usedBytes = new AtomicLong(HeapAccount.poolBytes());
    private final HeapAccount account = HeapAccount.open(usedBytes::get);

    /** The bytes that each other user still gets. */
    public long minBytes() {
        return HeapAccount.open(() -> 0).limitBytes();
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
