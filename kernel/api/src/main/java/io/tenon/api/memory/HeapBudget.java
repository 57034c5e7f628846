package io.tenon.api.memory;

import java.util.stream.Stream;

/**
 * The users of the heap, and their limits (ADR 100). Each limit of memory that follows the heap is one of these, or a fraction of one.
 *
 * <p>The heap has five parts, which add up: the state, the buffers, a minimum for each other user, a pool that those users share, and a reserve for the node's
 * own objects and for garbage. A user of the pool has a {@link HeapAccount}. Its limit here is the most that it gets while the others need little. Thread-safe.
 */
public enum HeapBudget {
    /** Replicated state: the index of the keys and their revisions, the summaries of rows, leases, users and roles. It gets less of a heap below 256 MiB. */
    STATE(320),

    /** Entries of the log that are cached, that are on their way to a peer, or that wait for the apply loop. Each of these has a third. */
    LOG_BUFFERS(24),
    /** The newest events, for watchers that are a little behind. */
    EVENT_LOG(8),
    /** Pages of the storage engine. */
    ENGINE_CACHE(8),

    /** The payloads of writes in progress. */
    PROPOSALS(32, 8),
    /** Entries that peers have sent, and all entries that wait for the disk. */
    UNSAVED_ENTRIES(128, 8),
    /** Rows that are applied, and that the engine has not saved yet. */
    UNSAVED_ROWS(64, 8),
    /** The rows of applied entries that a reader of the change feed has not taken yet. */
    CHANGE_FEED(64, 4),
    /** Watchers, with their keys. */
    WATCHERS(64, 4),
    /** Connections of clients, and their open calls of gRPC. */
    OPEN_CALLS(64, 2),
    /** Large requests of clients. */
    REQUESTS(64, 1),
    /** Requests on the peer port. */
    PEER_REQUESTS(64, 1),
    /** Calls that wait for their turn among the clients. */
    FAIR_QUEUES(128, 2),
    /** The rows of answers that clients have not read yet. */
    ANSWERS(64, 2),
    /** The lists that name the rows of those answers, and the memory for sorting them. */
    LISTS(64, 1),
    /** Watch responses that are being sent in pieces. */
    WATCH_RESPONSES(128, 1),
    /** Messages in JSON that clients have not read yet. */
    JSON_RESPONSES(32, 1),
    /** Metadata, small requests and short answers in the queues of calls. Up to {@link #MAX_CALL_QUEUES} accounts share the minimum. */
    CALL_QUEUES(32, 8),
    /** The tree of the v2 API, which counts as state too. Its events, answers and text have fractions. */
    V2_STORE(128, 1),
    /** One task, such as an undo, a recovery, or reading the store at a start. Its lists have fractions. */
    TASK(128, 2);

    /** The heap is divided into this many units. */
    private static final int UNITS = 512;
    private static final int MAX_CALL_QUEUES = 16;
    /** The collector needs free regions for new objects, and to move live ones. */
    private static final int GARBAGE_UNITS = 40;
    /** The objects of an idle node, which do not shrink with the heap. */
    private static final long OWN_BYTES = 20L << 20;
    /** The state leaves this much of three quarters of the heap. */
    private static final long SMALL_HEAP_MARGIN_BYTES = 32L << 20;
    private static final long HEAP_BYTES = Runtime.getRuntime().maxMemory();

    private final int units;
    /** Set aside for this user, whatever the others hold. */
    private final int ownUnits;

    /** A user that does not take part in the pool. */
    HeapBudget(int units) {
        this(units, units);
    }

    HeapBudget(int units, int ownUnits) {
        this.units = units;
        this.ownUnits = ownUnits;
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
        return this == STATE ? Math.min(bytes, Math.max(quarterBytes, 3 * quarterBytes - SMALL_HEAP_MARGIN_BYTES)) : bytes;
    }

    /** The smallest heap in which the limit has the given size: the advice for an operator. */
    public long heapBytesFor(long partBytes) {
        long bytes = Math.ceilDiv(partBytes, units) * UNITS;
        return this == STATE ? Math.max(bytes, 4 * Math.min(partBytes, Math.ceilDiv(partBytes + SMALL_HEAP_MARGIN_BYTES, 3))) : bytes;
    }

    /** The bytes that an account of this user gets without the pool. */
    long minBytes() {
        return this == STATE ? 0 : ownBytesOf(HEAP_BYTES) / (this == CALL_QUEUES ? MAX_CALL_QUEUES : 1);
    }

    private long ownBytesOf(long heapBytes) {
        return this == STATE ? bytesOf(heapBytes) : heapBytes / UNITS * ownUnits;
    }

    /** The rest of a heap of the given size, when the state is at its limit. Negative if the parts do not fit into that heap. */
    static long poolBytesOf(long heapBytes) {
        return heapBytes - OWN_BYTES - heapBytes / UNITS * GARBAGE_UNITS - Stream.of(values()).mapToLong(user -> user.ownBytesOf(heapBytes)).sum();
    }
}
