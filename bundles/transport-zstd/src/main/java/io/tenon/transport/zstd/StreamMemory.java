package io.tenon.transport.zstd;

import io.tenon.api.memory.NativeBudget;

/** The memory of compressed streams outside of the heap. A member with little memory compresses with a smaller window, which every receiver accepts. */
record StreamMemory(NativeBudget budget) {
    static final StreamMemory OF_PROCESS = new StreamMemory(NativeBudget.ofProcess());
    /** The share is for eight ends of streams, which a leader of five members has, and their windows take half of it. */
    private static final int WINDOW_PARTS = 16;
    /** Zstandard's largest block. A smaller window would save little. */
    private static final int MIN_WINDOW_BYTES = 128 << 10;
    /** The library's tables and buffers beside the window. */
    private static final int COMPRESSOR_BYTES = 1280 << 10;
    private static final int DECOMPRESSOR_BYTES = 512 << 10;

    /** The binary logarithm of the window with which this member compresses. */
    int windowLog() {
        int bytes = Math.clamp(budget.bytes(NativeBudget.Share.COMPRESSION) / WINDOW_PARTS, MIN_WINDOW_BYTES, 1 << WireFormat.WINDOW_LOG);
        return Integer.numberOfTrailingZeros(Integer.highestOneBit(bytes));
    }

    NativeBudget.Reservation reserveCompressor() {
        return budget.reserve(COMPRESSOR_BYTES + (1L << windowLog()));
    }

    /** The sender chooses the window. The reservation assumes that it has as much memory as this member. */
    NativeBudget.Reservation reserveDecompressor() {
        return budget.reserve(DECOMPRESSOR_BYTES + (1L << windowLog()));
    }
}
