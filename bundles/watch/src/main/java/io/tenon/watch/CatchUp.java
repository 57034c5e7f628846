package io.tenon.watch;

import io.tenon.api.watch.StoredEvents;
import io.tenon.api.watch.WatchReply;
import io.tenon.watch.PassOutcome.Found;
import io.tenon.watch.Watcher.Place;
import io.tenon.watch.WatcherSpec.Trait;
import io.tenon.wire.etcdserverpb.ResponseHeader;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;

/**
 * Sends late watchers what they missed, in bounded pieces, until they are back in their group; etcd calls them unsynced. Events come from the log while
 * it reaches back, else a worker reads history. Nothing is kept for a client that does not read: its watchers wait at their cursors. Owned by the loop of
 * the shard.
 */
final class CatchUp {
    private final HistoryAccess past;
    private final WatchReplies replies;
    private final WatcherRegistry registry;
    private final Map<Source, UnsyncedQueue> queues = new EnumMap<>(Source.class);
    /** The sources that workers read; the one that has waited longest is first. */
    private final List<Source> workerTurns = new ArrayList<>(List.of(Source.HISTORY, Source.RETAINED, Source.LOG_AND_VALUES, Source.STORED));
    /** The streams that are not blocked, and have parked watchers. */
    private final Set<ClientStream> resumed = new LinkedHashSet<>();
    private int passesOnWorkers;
    private int lateWatchers;

    /** Where the next events of a watcher are read. */
    private enum Source {
        /** On the loop: all is in memory. */
        LOG,
        /** On a worker: the log, and previous values. */
        LOG_AND_VALUES,
        /** The store, for a watcher that starts in the past: on a worker, unless a few cached rows are all that it needs. */
        HISTORY,
        /** On a worker: the store, with the rows that a compaction has not removed yet. */
        RETAINED,
        /** On a worker: the events that an earlier pass has left in the store. */
        STORED
    }

    CatchUp(HistoryAccess past, WatchReplies replies, WatcherRegistry registry) {
        this.past = past;
        this.replies = replies;
        this.registry = registry;
        for (Source source : Source.values()) {
            queues.put(source, new UnsyncedQueue());
        }
    }

    /** Adds a watcher that is nowhere, at its cursor. */
    void add(Watcher watcher) {
        watcher.place(Place.LATE);
        if (watcher.stream().late().add(watcher)) {
            lateWatchers++;
            replies.counts().fellBehind();
        }
        enqueue(watcher);
    }

    /** Removes a watcher that is late or in a pass. */
    void remove(Watcher watcher) {
        queues.values().forEach(queue -> queue.remove(watcher));
        watcher.stream().parked().remove(watcher);
        if (watcher.stream().late().remove(watcher)) {
            lateWatchers--;
            replies.counts().caughtUp();
        }
        watcher.place(Place.NOWHERE);
    }

    boolean isEmpty() {
        return lateWatchers == 0;
    }

    /** The client reads again. */
    void unblocked(ClientStream stream) {
        resumed.add(stream);
    }

    /** A stream may block again after one response, and the work for its other watchers is then lost. So only one pass of them is under way at a time. */
    private void unpark() {
        resumed.removeIf(stream -> {
            while (!stream.blocked() && !stream.parked().isEmpty() && stream.late().size() - stream.parked().size() < WatchLimits.MOST_PASS_WATCHERS) {
                Watcher watcher = stream.parked().removeFirst();
                queues.get(source(watcher)).add(watcher);
            }
            return stream.blocked() || stream.parked().isEmpty();
        });
    }

    private void park(Watcher watcher) {
        watcher.stream().parked().add(watcher);
        if (!watcher.stream().blocked()) {
            resumed.add(watcher.stream());
        }
    }

    /** Reads one piece on the loop and starts pieces on workers. Returns how many. */
    int step() {
        unpark();
        if (isEmpty()) {
            return 0;
        }
        int work = readLog();
        for (Source source : List.copyOf(workerTurns)) {
            if (start(source)) {
                work++;
                workerTurns.remove(source);
                workerTurns.add(source);
            }
        }
        return work;
    }

    private void enqueue(Watcher watcher) {
        if ((watcher.stream().blocked() || !watcher.stream().parked().isEmpty()) && needsClient(watcher)) {
            park(watcher);
        } else {
            queues.get(source(watcher)).add(watcher);
        }
    }

    /**
     * A watcher between the outer keys of a large revision may have no event in it. It learns that without its client, so that it does not depend on the rows
     * while the stream is blocked.
     */
    private boolean needsClient(Watcher watcher) {
        return source(watcher) != Source.RETAINED || past.log().find(watcher.cursor()).isEmpty();
    }

    /** A watcher that starts in the past is checked against the compact revision first, so its first piece is read from history. */
    private Source source(Watcher watcher) {
        if (watcher.stored().isPresent()) {
            return Source.STORED;
        }
        if (watcher.historic()) {
            return Source.HISTORY;
        }
        if (past.log().find(watcher.cursor()).filter(logged -> !logged.lacksChangesOf(watcher.range())).isEmpty()) {
            return Source.RETAINED;
        }
        return watcher.spec().has(Trait.PREVIOUS) ? Source.LOG_AND_VALUES : Source.LOG;
    }

    private int readLog() {
        List<Watcher> group = take(Source.LOG);
        if (group.isEmpty()) {
            return 0;
        }
        finish(pass(Source.LOG, group).get());
        return group.size();
    }

    private boolean start(Source source) {
        if (past.blockingTasks().resting() || passesOnWorkers >= WatchLimits.MOST_PASSES_ON_WORKERS) {
            return false;
        }
        List<Watcher> group = take(source);
        if (group.isEmpty()) {
            return false;
        }
        Optional<PassOutcome> recent = source == Source.HISTORY && past.blockingTasks().shortReads().areFast() ? new HistoryPass(past, group).readRecent()
                : Optional.empty();
        if (recent.isPresent()) {
            finish(recent.get());
            return true;
        }
        Supplier<PassOutcome> pass = pass(source, group);
        passesOnWorkers++;
        boolean started = past.blockingTasks().start(() -> {
            PassOutcome outcome = pass.get();
            return () -> {
                passesOnWorkers--;
                finish(outcome);
            };
        }, () -> putBack(group));
        if (!started) {
            putBack(group);
        }
        return started;
    }

    private Supplier<PassOutcome> pass(Source source, List<Watcher> group) {
        return switch (source) {
            case LOG, LOG_AND_VALUES -> {
                long end = group.getFirst().group().delivered() + 1;
                HistoryPass pass = new HistoryPass(past, group);
                yield () -> pass.readLog(end);
            }
            case HISTORY -> new HistoryPass(past, group)::readHistory;
            case RETAINED -> new HistoryPass(past, group)::readRetained;
            case STORED -> new StoredPass(past, group)::read;
        };
    }

    /** The next watchers of a queue that can be served; the others have to wait for their clients, or to be read elsewhere by now. */
    private List<Watcher> take(Source source) {
        UnsyncedQueue queue = queues.get(source);
        List<Watcher> group = new ArrayList<>();
        while (group.isEmpty() && !queue.isEmpty()) {
            for (Watcher watcher : queue.take()) {
                if (source(watcher) != source) {
                    queues.get(source(watcher)).add(watcher);
                } else if (watcher.stream().blocked() && needsClient(watcher)) {
                    park(watcher);
                } else {
                    watcher.place(Place.IN_PASS);
                    group.add(watcher);
                }
            }
        }
        return group;
    }

    private void putBack(List<Watcher> group) {
        passesOnWorkers--;
        for (Watcher watcher : group) {
            if (watcher.place() == Place.IN_PASS) {
                watcher.place(Place.LATE);
                enqueue(watcher);
            }
        }
    }

    private void finish(PassOutcome outcome) {
        ResponseHeader header = replies.header(outcome.current());
        for (Found found : outcome.members()) {
            Watcher watcher = found.watcher();
            if (watcher.place() != Place.IN_PASS) {
                continue; // cancelled meanwhile
            }
            watcher.place(Place.LATE);
            if (watcher.cursor() < outcome.firstReadable() || found.isLost()) {
                remove(watcher);
                registry.cancel(watcher, replies.compacted(watcher.spec().id(), Math.max(outcome.compactRevision(), watcher.cursor() + 1)));
            } else {
                send(found, header);
            }
        }
    }

    /** If the stream is blocked, the watcher stays late as it is, and its events are read again when it can take them. */
    private void send(Found found, ResponseHeader header) {
        Watcher watcher = found.watcher();
        boolean wasStored = watcher.stored().isPresent();
        if (wasStored && watcher.stream().readsStore()) {
            if (replies.offer(watcher, header, watcher.stored().get())) {
                advance(watcher, Optional.empty(), watcher.cursor() + 1);
            } else {
                park(watcher);
            }
            return;
        }
        WatchReply reply = wasStored && found.stored().isPresent() ? replies.fragment(watcher, header, found.events())
                : replies.events(watcher, header, found.events());
        if (found.events().isEmpty() || replies.offer(watcher, reply)) {
            if (!wasStored && found.stored().isPresent()) {
                replies.counts().tooLarge();
            }
            advance(watcher, found.stored(), found.nextRevision());
        } else {
            park(watcher);
        }
    }

    private void advance(Watcher watcher, Optional<StoredEvents> stored, long nextRevision) {
        watcher.historic(false);
        remove(watcher);
        watcher.stored(stored);
        registry.settle(watcher, nextRevision);
    }

    /**
     * Late watchers that may be served now. The one that waits longest is next, together with those whose cursors are near: so none
     * starves, and a thousand watchers of one revision share a pass.
     */
    private static final class UnsyncedQueue {
        private final Set<Watcher> inOrder = new LinkedHashSet<>();
        private final TreeSet<Watcher> byCursor = new TreeSet<>(Comparator.comparingLong(Watcher::cursor)
                .thenComparingLong(watcher -> watcher.stream().number()).thenComparingLong(watcher -> watcher.spec().id()));

        /** The cursor must not change until the watcher is removed or taken. */
        void add(Watcher watcher) {
            inOrder.add(watcher);
            byCursor.add(watcher);
        }

        boolean remove(Watcher watcher) {
            return inOrder.remove(watcher) && byCursor.remove(watcher);
        }

        boolean isEmpty() {
            return inOrder.isEmpty();
        }

        /** Takes the next watchers out, the first of them first. */
        List<Watcher> take() {
            List<Watcher> group = new ArrayList<>();
            Watcher first = inOrder.iterator().next();
            remove(first);
            group.add(first);
            long end = first.cursor() + WatchLimits.MOST_PASS_REVISIONS;
            Watcher next = byCursor.higher(first);
            while (next != null && next.cursor() < end && group.size() < WatchLimits.MOST_PASS_WATCHERS) {
                remove(next);
                group.add(next);
                next = byCursor.higher(first);
            }
            return group;
        }
    }
}
