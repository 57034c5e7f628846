package io.tenon.watch;

import io.tenon.api.memory.HeapBudget;

/** Every limit of the watch engine, by name. */
final class WatchLimits {
    /** Revisions the event log reaches back at most; a power of two. */
    static final int MOST_LOGGED_REVISIONS = 1 << 16;
    /** Bytes of keys and values the event log keeps alive at most, unless one revision alone is larger. */
    static final long MOST_LOGGED_BYTES = Math.min(16L << 20, HeapBudget.EVENT_LOG.bytes());
    /** Watchers of one shard; a create beyond it is refused with {@link #TOO_MANY_WATCHERS}. */
    static final int MOST_WATCHERS = 1 << 20;
    /** Heap that the watchers of one shard take, with their keys, of which each may have a megabyte; a create beyond it is refused, too. */
    static final long MOST_WATCHER_BYTES = HeapBudget.WATCHERS.bytes();
    /** A watcher without its keys: 400 bytes here, and 220 for the description that its edge keeps for the filters of calls (ADR 71). */
    static final int WATCHER_BYTES = 620;
    static final String TOO_MANY_WATCHERS = "etcdserver: too many watchers";
    /** Requests of edges that may wait for the loop; a stream whose request finds the queue full is ended. A power of two. */
    static final int MOST_WAITING_REQUESTS = 1 << 16;
    /** Heap that the creates among them take. */
    static final long MOST_WAITING_BYTES = HeapBudget.WATCHERS.bytes() / 4;
    /** Responses (created, canceled, refused) kept for one client that does not read; its stream is ended beyond it. */
    static final int MOST_PENDING_RESPONSES = 1 << 16;
    /** Progress requests of one stream that may wait for an answer; more are ignored, as etcd does with all that it cannot answer. */
    static final int MOST_WAITING_PROGRESS = 128;

    /** Requests of edges worked on in one step. */
    static final int REQUESTS_PER_STEP = 512;
    /** Revisions and responses of one group in one step; a revision that was begun is completed. */
    static final int WORK_PER_STEP = 4096;

    /** Watchers that share one pass over history. */
    static final int MOST_PASS_WATCHERS = 512;
    /** Revisions read in one pass. */
    static final int MOST_PASS_REVISIONS = 1000;
    /** Bytes read in one pass; a revision that was begun is completed. */
    static final long MOST_PASS_BYTES = 1L << 20;
    /** A watcher that starts fewer revisions ago is served on the loop, if they have fewer bytes. Two changes of threads would cost more than the read. */
    static final int MAX_RECENT_REVISIONS = 256;
    static final long MAX_RECENT_BYTES = 128L << 10;
    /** Events collected, of all watchers together, in one pass that is read on the loop; a revision that was begun is completed. */
    static final int MOST_PASS_EVENTS = 1 << 14;
    /** Memory for the events of one pass, or for the previous values of one revision. Further events of the revision are left in the store (ADR 100). */
    static final long MAX_EVENT_BYTES = 4L << 20;
    /** The objects around an event. */
    static final int EVENT_OVERHEAD_BYTES = 128;
    /** Events of one revision for all synced watchers together, besides the first of each; beyond it, they catch up in passes. */
    static final int MAX_SYNCED_EVENTS = 1 << 19;
    /** Passes that read history at once; the other workers are for range reads. */
    static final int MOST_PASSES_ON_WORKERS = 2;
    /** Outcomes of workers that can be pending: passes, a lookup of previous values, the first revision. */
    static final int MOST_BACKGROUND_ANSWERS = 16;
    /** How long to wait when the workers are full or history is unavailable. */
    static final long RETRY_NANOS = 20_000_000;

    /** Revisions for which previous values are looked up at once. */
    static final int MOST_LOOKED_AHEAD = 256;
    /** Bytes of previous values that are read ahead; one revision may have more. */
    static final long MOST_AHEAD_BYTES = 4L << 20;
    /** Newest values kept so that the next change of a key finds its previous value in memory. */
    static final int MOST_CACHED_VALUES = 8192;
    static final long MOST_CACHED_BYTES = 4L << 20;
    /** Larger values would displace the small ones within a second, and each pause of the collector would have to copy the whole cache. */
    static final int MAX_CACHED_VALUE_BYTES = 2 << 10;
    /** Previous values that the loop reads by itself, while the store is cached. */
    static final int MAX_READS_ON_LOOP = 16;
    /** Threads that read previous values from a disk at once. */
    static final int MAX_DISK_READERS = 8;

    private WatchLimits() {
    }
}
