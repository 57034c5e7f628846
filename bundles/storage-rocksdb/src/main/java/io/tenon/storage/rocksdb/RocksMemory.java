package io.tenon.storage.rocksdb;

import io.tenon.api.memory.NativeBudget;
import io.tenon.spi.storage.EngineOptions;

/**
 * Divides the engine's share of the memory outside of the heap into four parts: the block cache, two memtables, and the buffers of a commit and of the
 * background jobs. With enough memory, the settings are lower than a part, and apply unchanged.
 */
record RocksMemory(NativeBudget budget, EngineOptions engine) {
    /** The smallest memory limit that leaves {@link #MIN_BUDGET_BYTES} with the default heap. */
    static final int MIN_LIMIT_MIB = 384;
    /** For the largest commit twice, the cache and the background jobs, beside large requests and compressed streams. */
    private static final long MIN_BUDGET_BYTES = 96L << 20;
    private static final int PARTS = 4;
    /** The cache is outside the heap; by default its size is at most this fraction of the heap. */
    private static final int HEAP_PARTS_PER_CACHE = 8;

    /** True if the largest commits may exceed the budget. The kernel's batches have up to 16 MiB, whatever the limit. */
    boolean isTooLow() {
        return budget.bytes() < MIN_BUDGET_BYTES;
    }

    /** The size that the operator has set applies also if it exceeds a part. */
    long cacheBytes() {
        return engine.cacheBytes() > 0 ? engine.cacheBytes() : Math.min(engine.cacheBytesOr(HEAP_PARTS_PER_CACHE), partBytes());
    }

    long writeBufferBytes(RocksSettings settings) {
        return Math.min(settings.writeBufferBytes(), partBytes());
    }

    /** True if a commit fits beside a memtable that is being written to a file. Its rows are in memory twice: in the write batch and in the next memtable. */
    boolean fitsBeside(long memtableBytes, long commitBytes) {
        return memtableBytes + 2 * commitBytes <= (PARTS - 1) * partBytes();
    }

    /** Reserves all four parts for an open store. */
    NativeBudget.Reservation reserve(RocksSettings settings) {
        return budget.reserve(cacheBytes() + (PARTS - 1) * writeBufferBytes(settings));
    }

    private long partBytes() {
        return budget.bytes(NativeBudget.Share.ENGINE) / PARTS;
    }
}
