package io.tenon.watch;

import io.tenon.api.Refusal;
import io.tenon.api.watch.StoreReadingSink;
import io.tenon.api.watch.StoredEvents;
import io.tenon.api.watch.WatchReply;
import io.tenon.api.watch.WatchSink;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.SequencedSet;
import java.util.Set;

/**
 * The watch stream of a client: its watchers, its sink, and the responses that wait while the client does not read. Owned by the loop of its shard;
 * only {@link #close} and {@link #overflow} are thread-safe.
 */
final class ClientStream {
    private final long number;
    private final WatchSink sink;
    private final Map<Long, Watcher> watchers = new LinkedHashMap<>();
    /** Watchers that are late or in a pass, those first that wait longest. */
    private final Set<Watcher> late = new LinkedHashSet<>();
    /** The late watchers that wait for the client or for their turn, and are in no queue of passes. */
    private final SequencedSet<Watcher> parked = new LinkedHashSet<>();
    private final Queue<WatchReply> pending = new ArrayDeque<>(2);
    private long nextId;
    /** For each progress request that is not answered yet, the revision that was current when it came. */
    private final Queue<Long> progressTargets = new ArrayDeque<>(2);
    private boolean blocked;
    /** The revision whose events the sink is reading from the store. The stream is blocked meanwhile. */
    private OptionalLong sendingRevision = OptionalLong.empty();
    /** The highest revision in the header of a sent response. */
    private long sentRevision;
    private Optional<ProgressTimer.Due> clock = Optional.empty();
    private volatile boolean closed;
    private volatile boolean overflown;

    ClientStream(long number, WatchSink sink) {
        this.number = number;
        this.sink = sink;
    }

    long number() {
        return number;
    }

    Collection<Watcher> watchers() {
        return watchers.values();
    }

    Optional<Watcher> watcher(long id) {
        return Optional.ofNullable(watchers.get(id));
    }

    void add(Watcher watcher) {
        watchers.put(watcher.spec().id(), watcher);
    }

    void remove(Watcher watcher) {
        watchers.remove(watcher.spec().id());
    }

    SequencedSet<Watcher> parked() {
        return parked;
    }

    Set<Watcher> late() {
        return late;
    }

    /** The requested id, or the next free one for 0, as etcd counts. Empty when it is in use. */
    Optional<Long> claimId(long requested) {
        if (requested != 0) {
            return watchers.containsKey(requested) ? Optional.empty() : Optional.of(requested);
        }
        while (watchers.containsKey(nextId)) {
            nextId++;
        }
        return Optional.of(nextId++);
    }

    long nextId() {
        return nextId;
    }

    void nextId(long id) {
        nextId = id;
    }

    /** The client reads too slowly: only {@link #answer} may be called, nothing is sent. */
    boolean blocked() {
        return blocked;
    }

    /** Sends now. Not while blocked. */
    void send(WatchReply reply) {
        noteSent(reply.header().getRevision());
        if (!closed && !sink.send(reply)) {
            blocked = true;
        }
    }

    /** Sends events now. False if the stream is blocked, or becomes so because its sink has no memory for them. */
    boolean offer(WatchReply events) {
        blocked = blocked || (!closed && !sink.hasMemoryFor(events));
        if (blocked) {
            return false;
        }
        send(events);
        return true;
    }

    boolean readsStore() {
        return sink instanceof StoreReadingSink reading && reading.readsStore();
    }

    /** Sends events that the sink reads itself, and blocks the stream. False if it was blocked, or its sink has no memory for them. */
    boolean offer(WatchReply reply, StoredEvents events) {
        boolean sent = !blocked && (closed || ((StoreReadingSink) sink).offer(reply, events));
        blocked = true;
        if (sent) {
            noteSent(reply.header().getRevision());
            sendingRevision = OptionalLong.of(events.from().revision());
        }
        return sent;
    }

    OptionalLong sendingRevision() {
        return sendingRevision;
    }

    /** The client may have seen this revision. */
    void noteSent(long revision) {
        sentRevision = Math.max(sentRevision, revision);
    }

    long sentRevision() {
        return sentRevision;
    }

    /** Sends the response to a request, or keeps it while blocked. False if too many are kept. */
    boolean answer(WatchReply reply) {
        if (!blocked) {
            send(reply);
            return true;
        }
        return pending.size() < WatchLimits.MOST_PENDING_RESPONSES && pending.add(reply);
    }

    /** The client reads again: sends the pending responses, in order, until it is blocked again. */
    void unblock() {
        blocked = false;
        sendingRevision = OptionalLong.empty();
        while (!blocked && !pending.isEmpty()) {
            send(pending.remove());
        }
    }

    Queue<WatchReply> pending() {
        return pending;
    }

    Queue<Long> progressTargets() {
        return progressTargets;
    }

    /** The next round of its progress notifications; empty while no watcher wants them. */
    Optional<ProgressTimer.Due> clock() {
        return clock;
    }

    void clock(Optional<ProgressTimer.Due> next) {
        clock = next;
    }

    /** Nothing is sent after this, except by a call of the sink that is still running. Thread-safe. */
    void close() {
        closed = true;
    }

    boolean closed() {
        return closed;
    }

    /** The queue was full for a request of this stream. Thread-safe. */
    void overflow() {
        overflown = true;
    }

    boolean overflown() {
        return overflown;
    }

    void end(Refusal refusal) {
        if (!closed) {
            closed = true;
            sink.end(refusal);
        }
    }
}
