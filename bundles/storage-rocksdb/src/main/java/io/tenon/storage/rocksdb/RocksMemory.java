package io.tenon.storage.rocksdb;

import io.tenon.api.memory.NativeBudget;
import io.tenon.spi.storage.EngineOptions;

/**
 * Divides the engine's share of the memory outside of the heap into four parts: the block cache, two memtables, and the buffers of a commit and of the
 * background jobs. With enough memory, the settings are lower than a part, and apply unchanged.
 */
record RocksMemory(NativeBudget budget, EngineOptions engine) {
    private static final int PARTS = 4;
    /** A block has at least one row, and the default limit of a request permits rows of this size. */
    private static final long LARGE_BLOCK_BYTES = 1536 << 10;
    /** A compaction begins at four files. The maximum is RocksDB's default. */
    private static final int MIN_NEW_FILES = 6;
    private static final int MAX_NEW_FILES = 36;
    /** The cache is outside the heap; by default its size is at most this fraction of the heap. */
    private static final int HEAP_PARTS_PER_CACHE = 8;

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

    /** The number of files in level 0 at which writes wait. Their compaction holds a block of each file in memory. */
    int maxNewFiles() {
        return Math.clamp(budget.bytes(NativeBudget.Share.ENGINE) / LARGE_BLOCK_BYTES, MIN_NEW_FILES, MAX_NEW_FILES);
    }

    /** Reserves all four parts for an open store. */
    NativeBudget.Reservation reserve(RocksSettings settings) {
        return budget.reserve(cacheBytes() + (PARTS - 1) * writeBufferBytes(settings));
    }

    private long partBytes() {
        return budget.bytes(NativeBudget.Share.ENGINE) / PARTS;
    }
}
