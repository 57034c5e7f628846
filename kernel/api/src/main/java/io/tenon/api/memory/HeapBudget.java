package io.tenon.api.memory;

/**
 * The limits of the heap's users, in 64ths of the heap (ADR 100). Each limit of memory that follows the heap is one of these, or a fraction of one.
 *
 * <p>The heap has three parts, which add up: a pool that the users with a {@link HeapAccount} share, a minimum for each user that {@linkplain Kind#YIELDS
 * yields}, and a reserve for the node's own objects and for garbage. A limit below is the most that one user gets while the others need little. Thread-safe.
 */
public enum HeapBudget {
    /** Replicated state: the index of the keys and their revisions, the summaries of rows, leases, users and roles. It gets less of a heap below 256 MiB. */
    STATE(40, Kind.GUARANTEED),
    /** The payloads of writes in progress. */
    PROPOSALS(4, Kind.GUARANTEED),

    /** Large requests of clients. */
    REQUESTS(8, Kind.YIELDS),
    /** The rows of answers that clients have not read yet. */
    ANSWERS(8, Kind.YIELDS),
    /** The lists that name the rows of those answers, and the memory for sorting them. */
    LISTS(8, Kind.YIELDS),
    /** Watch responses that are being sent in pieces. */
    WATCH_RESPONSES(16, Kind.YIELDS),
    /** Messages in JSON that clients have not read yet. */
    JSON_RESPONSES(4, Kind.YIELDS),

    /** Rows that are applied, and that the engine has not saved yet. */
    UNSAVED_ROWS(8, Kind.COUNTED),
    /** Requests on the peer port. */
    PEER_REQUESTS(8, Kind.COUNTED),

    /** Open calls: their metadata, small requests, and places in queues. Each of these has a fraction. */
    OPEN_CALLS(8, Kind.SEPARATE),
    /** Calls that wait for their turn among the clients. */
    FAIR_QUEUES(16, Kind.SEPARATE),
    /** Watchers, with their keys. */
    WATCHERS(8, Kind.SEPARATE),
    /** The rows of applied entries that a reader of the change feed has not taken yet. */
    CHANGE_FEED(8, Kind.SEPARATE),
    /** The tree of the v2 API. Its events, answers and text have fractions. */
    V2_STORE(16, Kind.SEPARATE),
    /** One task, such as an undo, a recovery, or reading the store at a start. Its lists have fractions. */
    TASK(16, Kind.SEPARATE);

    /** The heap is divided into this many units. */
    static final int UNITS = 64;
    static final int POOL_UNITS = 45;
    /** For each user that yields. */
    static final int MIN_UNITS = 1;
    static final int RESERVE_UNITS = 14;
    private static final long HEAP_BYTES = Runtime.getRuntime().maxMemory();
    /** The node's own objects and its unsaved rows do not shrink with the heap. The state leaves them this much of three quarters of it. */
    private static final long FIXED_RESERVE_BYTES = 32L << 20;

    final int units;
    final Kind kind;

    /** How a user takes part in the pool. */
    enum Kind {
        /** The pool is large enough for all of these at their limits. */
        GUARANTEED,
        /** Gets only the memory that is free in the pool, and at least its minimum. Its requests wait or are refused. */
        YIELDS,
        /** Cannot wait for clients, so only its limit restricts it. Its memory is not free for those that yield. */
        COUNTED,
        /** Has no account. Only its limit restricts it. */
        SEPARATE
    }

    HeapBudget(int units, Kind kind) {
        this.units = units;
        this.kind = kind;
    }

    /** The maximum size of this process's heap: for messages, and for limits of memory outside of the heap. */
    public static long heapBytes() {
        return HEAP_BYTES;
    }

    /** The limit in this process. */
    public long bytes() {
        return bytesOf(HEAP_BYTES);
    }

    /** The limit in a heap of the given size. */
    public long bytesOf(long heapBytes) {
        long bytes = heapBytes / UNITS * units;
        long quarterBytes = heapBytes / 4;
        return this == STATE ? Math.min(bytes, Math.max(quarterBytes, 3 * quarterBytes - FIXED_RESERVE_BYTES)) : bytes;
    }

    /** The smallest heap in which the limit has the given size: the advice for an operator. */
    public long heapBytesFor(long partBytes) {
        long bytes = Math.ceilDiv(partBytes, units) * UNITS;
        return this == STATE ? Math.max(bytes, 4 * Math.min(partBytes, Math.ceilDiv(partBytes + FIXED_RESERVE_BYTES, 3))) : bytes;
    }
}
