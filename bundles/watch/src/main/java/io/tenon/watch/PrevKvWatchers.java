package io.tenon.watch;

import com.google.protobuf.ByteString;
import io.tenon.api.kv.KeyHistory;
import io.tenon.api.loop.ShortReads;
import io.tenon.spi.state.Change;
import io.tenon.watch.PrevKvLookup.UnreadValue;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The watchers that want previous values. It reads ahead of the revisions that it delivers: recent small values are in memory, and the others are
 * read from the store, once per change for all watchers. The loop itself reads a few cached rows; other threads read many, or those on the disk. Delivery
 * waits meanwhile, which keeps the order.
 */
final class PrevKvWatchers extends SyncedWatchers {
    private final KeyHistory history;
    private final BlockingTasks blockingTasks;
    private final PrevKvCache values = new PrevKvCache();
    private final PrevKvEvents events = new PrevKvEvents();
    /** Revisions up to here passed through {@link #values}. */
    private long seen;
    /** Threads that work on the current lookup. */
    private int readers;
    private boolean lookupFailed;

    PrevKvWatchers(EventLog log, WatchReplies replies, Consumer<Watcher> onLate, HistoryAccess past) {
        super(log, replies, onLate);
        history = past.history();
        blockingTasks = past.blockingTasks();
    }

    @Override
    List<ByteString> events(EncodedChange change) {
        return events.of(change);
    }

    @Override
    boolean ready(LoggedRevision revision, long upTo) {
        lookAhead(upTo);
        if (unknown(revision).isEmpty()) {
            return true;
        }
        if (readers > 0) {
            return false;
        }
        read(unknownUpTo(seen));
        return readers == 0 && unknown(revision).isEmpty();
    }

    @Override
    void forget(LoggedRevision revision) {
        revision.forEach(events::forget);
    }

    @Override
    void forgetAll() {
        events.clear();
    }

    private void lookAhead(long upTo) {
        if (seen < delivered()) {
            values.clear(); // revisions were skipped, and their changes not seen
            seen = delivered();
        }
        long end = Math.min(upTo, delivered() + WatchLimits.MOST_LOOKED_AHEAD);
        while (seen < end && events.haveRoom()) {
            Optional<LoggedRevision> next = log().find(seen + 1);
            if (next.isEmpty()) {
                return;
            }
            next.get().forEach(this::look);
            seen++;
        }
    }

    private void look(EncodedChange change) {
        if (!watches(change.key())) {
            values.pass(change.change());
            return;
        }
        if (!events.know(change)) {
            Optional<ByteString> before = values.before(change.change());
            if (before.isPresent()) {
                events.add(change, before);
            }
        }
        values.keep(change.change());
    }

    private List<UnreadValue> unknown(LoggedRevision revision) {
        List<UnreadValue> unknown = new ArrayList<>();
        revision.forEach(change -> {
            if (!events.know(change) && watches(change.key())) {
                unknown.add(new UnreadValue(change, revision.revision()));
            }
        });
        return unknown;
    }

    private List<UnreadValue> unknownUpTo(long last) {
        List<UnreadValue> unknown = new ArrayList<>();
        for (long revision = delivered() + 1; revision <= last; revision++) {
            log().find(revision).ifPresent(logged -> unknown.addAll(unknown(logged)));
        }
        return unknown;
    }

    private void read(List<UnreadValue> unknown) {
        ShortReads reads = blockingTasks.shortReads();
        PrevKvLookup lookup = new PrevKvLookup(unknown, history, reads);
        if (unknown.size() > WatchLimits.MAX_READS_ON_LOOP) {
            startReaders(lookup, reads.areFast() ? 1 : WatchLimits.MAX_DISK_READERS);
            return;
        }
        blockingTasks.runHere(() -> {
            for (int left = unknown.size(); left > 0; left--) {
                if (!reads.areFast()) {
                    int count = Math.min(left, WatchLimits.MAX_DISK_READERS);
                    return () -> startReaders(lookup, count);
                }
                lookup.readNext();
            }
            return () -> learn(lookup);
        });
    }

    private void startReaders(PrevKvLookup lookup, int count) {
        lookupFailed = false;
        Supplier<Runnable> work = () -> {
            lookup.readRest();
            return () -> readerEnded(lookup, false);
        };
        while (readers < count && blockingTasks.startOnDisk(work, () -> readerEnded(lookup, true))) {
            readers++;
        }
    }

    private void readerEnded(PrevKvLookup lookup, boolean failed) {
        lookupFailed |= failed;
        if (--readers == 0 && !lookupFailed) {
            learn(lookup);
        }
    }

    /** What the lookup has left out is read when these are delivered. */
    private void learn(PrevKvLookup lookup) {
        lookup.forEach((unread, before) -> {
            if (unread.revision() > delivered()) {
                events.add(unread.change(), before);
            }
        });
    }

    /**
     * The newest values of keys that were seen lately, so that most changes find their previous value in memory. Exact, because every change of
     * the log passes through it in order: an entry is the value at the last revision seen, or absent.
     */
    private static final class PrevKvCache {
        private final LinkedHashMap<ByteString, ByteString> values = new LinkedHashMap<>(16, 0.75f, true);
        private long keptBytes;

        /** The key's value before this change, if it is known here. */
        Optional<ByteString> before(Change change) {
            return Optional.ofNullable(values.get(change.key()));
        }

        /** Notes a change of a watched key. */
        void keep(Change change) {
            pass(change);
            if (change.type() == Change.Type.PUT && !values.containsKey(change.key())) {
                put(change);
            }
        }

        /** Notes a change of a key without watchers: only a value that is known already has to stay correct. */
        void pass(Change change) {
            ByteString old = values.remove(change.key());
            if (old != null) {
                keptBytes -= size(change.key(), old);
                if (change.type() == Change.Type.PUT) {
                    put(change);
                }
            }
        }

        void clear() {
            values.clear();
            keptBytes = 0;
        }

        private void put(Change change) {
            if (change.kv().size() > WatchLimits.MAX_CACHED_VALUE_BYTES) {
                return;
            }
            values.put(change.key(), change.kv());
            keptBytes += size(change.key(), change.kv());
            while (values.size() > WatchLimits.MOST_CACHED_VALUES || keptBytes > WatchLimits.MOST_CACHED_BYTES) {
                Map.Entry<ByteString, ByteString> eldest = values.pollFirstEntry();
                keptBytes -= size(eldest.getKey(), eldest.getValue());
            }
        }

        private static long size(ByteString key, ByteString kv) {
            return (long) key.size() + kv.size();
        }
    }

    /** The events with previous values that are delivered next. They are not kept in the log, whose memory all groups share. */
    private static final class PrevKvEvents {
        private IdentityHashMap<EncodedChange, ReadEvent> known = new IdentityHashMap<>();
        private long keptBytes;
        private boolean used;

        private record ReadEvent(List<ByteString> events, int sizeBytes) {
        }

        /** True if {@link #of} has an answer. */
        boolean know(EncodedChange change) {
            return change.change().created() || known.containsKey(change);
        }

        /** @param before the previous key-value; empty if it is compacted */
        void add(EncodedChange change, Optional<ByteString> before) {
            used = true;
            ReadEvent next = new ReadEvent(change.withPrevious(before), before.map(ByteString::size).orElse(0));
            if (known.putIfAbsent(change, next) == null) {
                keptBytes += next.sizeBytes;
            }
        }

        List<ByteString> of(EncodedChange change) {
            if (change.change().created()) {
                return change.plain();
            }
            ReadEvent found = known.get(change);
            if (found == null) {
                throw new IllegalStateException("previous value of " + change.key() + " asked for before it was read");
            }
            return found.events;
        }

        void forget(EncodedChange change) {
            ReadEvent old = known.remove(change);
            if (old != null) {
                keptBytes -= old.sizeBytes;
            }
        }

        /** Costs nothing if there are no events. */
        void clear() {
            if (used) {
                // A map that was large stays large.
                known = new IdentityHashMap<>();
                keptBytes = 0;
                used = false;
            }
        }

        /** False when it is better to deliver these first. */
        boolean haveRoom() {
            return keptBytes < WatchLimits.MOST_AHEAD_BYTES;
        }
    }
}
