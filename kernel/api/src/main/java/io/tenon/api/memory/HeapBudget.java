package io.tenon.api.memory;

/**
 * The parts of the heap (ADR 100). A limit of memory is a part of this budget, or a fraction of one. Thread-safe.
 */
public enum HeapBudget {
    /** Replicated state: the index of the keys and their revisions, the summaries of rows, leases, users and roles. */
    STATE(32),
    /** Rows that are applied, and that the engine has not saved yet. */
    UNSAVED_ROWS(8),
    /** Answers that clients have not read yet. */
    ANSWERS(8),
    /** The lists that name the rows of those answers, and the memory for sorting them. */
    LISTS(8);

    /** The heap is divided into this many units. */
    private static final int UNITS = 64;

    private final int units;

    HeapBudget(int units) {
        this.units = units;
    }

    /** The maximum size of this process's heap. */
    public static long heapBytes() {
        return Runtime.getRuntime().maxMemory();
    }

    /** The size of this part in this process. */
    public long bytes() {
        return bytesOf(heapBytes());
    }

    /** The size of this part in a heap of the given size. */
    public long bytesOf(long heapBytes) {
        return heapBytes / UNITS * units;
    }

    /** The smallest heap in which this part has the given size: the advice for an operator. */
    public long heapBytesFor(long partBytes) {
        return Math.ceilDiv(partBytes, units) * UNITS;
    }
}
