package io.tenon.watch;

import com.google.protobuf.ByteString;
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
    private final HistoryAccess past;
    private final BlockingTasks blockingTasks;
    private final PrevKvCache values = new PrevKvCache();
    private final PrevKvEvents events = new PrevKvEvents();
    /** Revisions up to here passed through {@link #values}. */
    private long seen;
    private boolean reading;
    /** The revision within which the last look-up has reached its limit, or 0. */
    private long tooLargeRevision;

    PrevKvWatchers(EventLog log, WatchReplies replies, Consumer<Watcher> onLate, HistoryAccess past) {
        super(log, replies, onLate);
        this.past = past;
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
        if (reading || blockingTasks.resting() || isTooLarge(revision)) {
            return false;
        }
        read(unknownUpTo(seen));
        return !reading && unknown(revision).isEmpty();
    }

    @Override
    boolean isTooLarge(LoggedRevision revision) {
        return revision.revision() == tooLargeRevision;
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
            if (next.get().isOnlyInStore()) {
                values.clear();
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
        PrevKvLookup lookup = new PrevKvLookup(unknown, past, WatchLimits.MOST_AHEAD_BYTES);
        Supplier<Runnable> finish = () -> {
            List<Optional<ByteString>> before = lookup.finish();
            return () -> learn(unknown, before);
        };
        while (unknown.size() <= WatchLimits.MAX_READS_ON_LOOP && blockingTasks.shortReads().areFast()) {
            if (!lookup.readNext()) {
                blockingTasks.runHere(finish);
                return;
            }
        }
        reading = blockingTasks.startOnDisk(() -> {
            lookup.share();
            return finish.get();
        }, () -> reading = false);
    }

    /** @param before of the first of them: the others are read when these are delivered */
    private void learn(List<UnreadValue> unknown, List<Optional<ByteString>> before) {
        reading = false;
        long lastRevision = before.isEmpty() ? 0 : unknown.get(before.size() - 1).revision();
        tooLargeRevision = before.size() < unknown.size() && unknown.get(before.size()).revision() == lastRevision ? lastRevision : 0;
        for (int i = 0; i < before.size(); i++) {
            if (unknown.get(i).revision() > delivered() && unknown.get(i).revision() != tooLargeRevision) {
                events.add(unknown.get(i).change(), before.get(i));
            }
        }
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
