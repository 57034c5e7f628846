package io.tenon.api.memory;

/** The stored state does not fit into the heap of this process. The message says which heap it needs (ADR 100). */
public final class StateTooLargeException extends RuntimeException {
    private static final long serialVersionUID = 1L;
    private static final long MIB = 1 << 20;
    /** The objects of a member without state, and the rows that a start reads ahead. */
    private static final long BASE_BYTES = 24 * MIB;
    /** The collector needs this part of the heap free. */
    private static final int FREE_PARTS = 8;
    private static final long ADVICE_STEP_MIB = 64;

    /** @param stateBytes the heap that the state would take, with its reserves */
    public StateTooLargeException(long stateBytes) {
        super("the stored keys, leases and users take about " + stateBytes / MIB + " MiB, which do not fit into the heap of " + HeapBudget.heapBytes() / MIB
                + " MiB beside the member's own objects; start the member with " + advice(stateBytes));
    }

    /** The most bytes that a member loads. That is more than {@link HeapBudget#STATE}, so that a member with too much state starts, and can be emptied. */
    public static long maxLoadedBytes() {
        return Math.max(HeapBudget.STATE.bytes(), HeapBudget.heapBytes() - HeapBudget.heapBytes() / FREE_PARTS - BASE_BYTES);
    }

    /** The setting for a heap in which this state takes at most three quarters of its part, and so raises no alert. */
    public static String advice(long stateBytes) {
        return "TENON_HEAP=" + Math.ceilDiv(HeapBudget.STATE.heapBytesFor(stateBytes + stateBytes / 3), ADVICE_STEP_MIB * MIB) * ADVICE_STEP_MIB + "m";
    }
}
