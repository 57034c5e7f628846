package io.tenon.watch;

import com.google.protobuf.ByteString;
import io.tenon.api.Refusals;
import io.tenon.api.RefusedException;
import io.tenon.api.kv.KeyHistory;
import io.tenon.watch.PrevKvLookup.UnreadValue;
import io.tenon.watch.WatcherSpec.Trait;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Reads some past revisions for many watchers at once. Runs on a worker, or on the loop if all is in memory: it only reads the immutable parts of a
 * watcher, and works on copies of the rest.
 */
final class HistoryPass {
    private final HistoryAccess past;
    private final List<LateWatcher> members;
    private final WatcherIndex<LateWatcher> index = new WatcherIndex<>();
    private final IdentityHashMap<EncodedChange, Optional<ByteString>> readAhead = new IdentityHashMap<>();
    private long compactRevision = -1;
    private int collected;
    /** Bytes of previous values, whose size is not known before they are read. */
    private long previousBytes;
    /** The only watcher for which values are read once the pass is full, so that each pass decides about at least one. */
    private Optional<LateWatcher> favoured = Optional.empty();

    /** A watcher as it was when the pass began. */
    static final class LateWatcher extends WatcherIndex.Entry {
        private final Watcher watcher;
        private final long cursor;
        private final List<ByteString> events = new ArrayList<>();
        private long previousBytes;
        /** The newest revision with a change for this watcher, and the number of its events before that revision. */
        private long lastRevision;
        private int earlierEvents;
        /** Its changes of that revision, if it wants previous values. */
        private final List<EncodedChange> lastChanges = new ArrayList<>(0);
        private boolean interrupted;

        LateWatcher(Watcher watcher) {
            super(watcher.range());
            this.watcher = watcher;
            cursor = watcher.cursor();
        }

        /** For the loop alone. */
        Watcher watcher() {
            return watcher;
        }

        long cursor() {
            return cursor;
        }

        List<ByteString> events() {
            return events;
        }

        /** The revision for whose previous values the pass had no memory. The events end before it. */
        OptionalLong missedRevision() {
            return interrupted ? OptionalLong.of(lastRevision) : OptionalLong.empty();
        }

        /** True if this watcher alone needs too many previous values, so that the events of its last revision have none. */
        boolean exceedsLimit() {
            return previousBytes > WatchLimits.MAX_PREVIOUS_BYTES;
        }

        private void enter(long revision) {
            if (revision != lastRevision) {
                lastRevision = revision;
                earlierEvents = events.size();
                previousBytes = 0;
                lastChanges.clear();
            }
        }

        private void interrupt() {
            interrupted = true;
            events.subList(earlierEvents, events.size()).clear();
        }

        private void omitPrevious() {
            events.subList(earlierEvents, events.size()).clear();
            lastChanges.forEach(change -> events.addAll(change.plain()));
        }

        private boolean wantsPrevious() {
            return watcher.spec().has(Trait.PREVIOUS);
        }

        private boolean wants(EncodedChange change, long revision) {
            return !interrupted && revision >= cursor && watcher.wants(change.change().type());
        }
    }

    /**
     * @param nextRevision    where the members continue, except those that are compacted or have missed a revision
     * @param current         the newest revision when this was read
     * @param compactRevision members below it are compacted
     */
    record Outcome(List<LateWatcher> members, long nextRevision, long current, long compactRevision) {
    }

    HistoryPass(HistoryAccess past, List<Watcher> watchers) {
        this.past = past;
        members = watchers.stream().map(LateWatcher::new).toList();
    }

    /** Reads the log before a revision; the log was seen to reach back to the first member. */
    Outcome readLog(long toExclusive) {
        members.forEach(index::add);
        long revision = firstCursor();
        long end = Math.min(toExclusive, revision + WatchLimits.MOST_PASS_REVISIONS);
        readAhead(LongStream.range(revision, end).mapToObj(past.log()::find).takeWhile(Optional::isPresent).map(Optional::get));
        long sizeBytes = 0;
        while (revision < end && sizeBytes + previousBytes < WatchLimits.MOST_PASS_BYTES && collected < WatchLimits.MOST_PASS_EVENTS) {
            Optional<LoggedRevision> logged = past.log().find(revision);
            if (logged.isEmpty()) {
                break;
            }
            match(logged.get());
            sizeBytes += logged.get().sizeBytes();
            revision++;
        }
        return new Outcome(members, revision, past.log().published(), compactRevision);
    }

    /** Reads history. Blocks, so only workers call it. */
    Outcome readHistory() {
        while (true) {
            long before = compactRevision;
            compactRevision = past.history().compactRevision();
            try {
                return read(firstCursor());
            } catch (RefusedException e) {
                // A compaction came between the two reads: read again. Any other refusal is retried later.
                if (!e.refusal().equals(Refusals.COMPACTED) || compactRevision == before) {
                    throw e;
                }
            }
        }
    }

    private Outcome read(long from) {
        if (from == Long.MAX_VALUE) {
            return new Outcome(members, 0, past.history().revision(), compactRevision);
        }
        KeyHistory.Page page = past.history().read(from, WatchLimits.MOST_PASS_REVISIONS, WatchLimits.MOST_PASS_BYTES);
        if (page.nextRevision() <= from) {
            // Readers do not see this revision yet, although it was published: the keyspace is being replaced.
            throw Refusals.FUTURE_REVISION.asException();
        }
        members.stream().filter(this::live).forEach(index::add);
        List<LoggedRevision> revisions = page.revisions().stream().map(one -> new LoggedRevision(one.revision(), one.changes())).toList();
        readAhead(revisions.stream());
        for (LoggedRevision revision : revisions) {
            match(revision);
            if (previousBytes >= WatchLimits.MOST_PASS_BYTES) {
                return new Outcome(members, revision.revision() + 1, page.current(), compactRevision);
            }
        }
        return new Outcome(members, page.nextRevision(), page.current(), compactRevision);
    }

    /** One at a time, previous values may come from a disk more slowly than clients change keys, and a watcher would never catch up. */
    private void readAhead(Stream<LoggedRevision> revisions) {
        if (past.blockingTasks().shortReads().areFast() || members.stream().noneMatch(LateWatcher::wantsPrevious)) {
            return;
        }
        List<UnreadValue> unread = unreadValues(revisions.iterator());
        PrevKvLookup lookup = new PrevKvLookup(unread, past, WatchLimits.MOST_PASS_BYTES);
        lookup.share();
        List<Optional<ByteString>> before = lookup.finish();
        for (int i = 0; i < before.size(); i++) {
            readAhead.put(unread.get(i).change(), before.get(i));
        }
    }

    /** Those within the limits of a pass. */
    private List<UnreadValue> unreadValues(Iterator<LoggedRevision> revisions) {
        List<UnreadValue> unread = new ArrayList<>();
        int[] events = new int[1];
        for (long bytes = 0; revisions.hasNext() && bytes < WatchLimits.MOST_PASS_BYTES && events[0] < WatchLimits.MOST_PASS_EVENTS; ) {
            LoggedRevision revision = revisions.next();
            bytes += revision.sizeBytes();
            revision.forEach(change -> {
                boolean[] wanted = new boolean[1];
                index.match(change.key(), member -> {
                    if (member.wants(change, revision.revision())) {
                        events[0]++;
                        wanted[0] |= member.wantsPrevious();
                    }
                });
                if (wanted[0] && !change.change().created()) {
                    unread.add(new UnreadValue(change, revision.revision()));
                }
            });
        }
        return unread;
    }

    private boolean live(LateWatcher lateWatcher) {
        return lateWatcher.cursor >= compactRevision;
    }

    private long firstCursor() {
        return members.stream().filter(this::live).mapToLong(LateWatcher::cursor).min().orElse(Long.MAX_VALUE);
    }

    private void match(LoggedRevision revision) {
        revision.forEach(change -> {
            Matched matched = new Matched(change, revision.revision());
            index.match(change.key(), matched::collect);
        });
    }

    /** A change and, for watchers that want it, the previous key-value, which is read once. */
    private final class Matched {
        private final EncodedChange change;
        private final long revision;
        private Optional<List<ByteString>> withPrevious = Optional.empty();
        private int valueBytes;

        Matched(EncodedChange change, long revision) {
            this.change = change;
            this.revision = revision;
        }

        void collect(LateWatcher lateWatcher) {
            if (!lateWatcher.wants(change, revision)) {
                return;
            }
            collected++;
            lateWatcher.enter(revision);
            if (lateWatcher.wantsPrevious()) {
                lateWatcher.lastChanges.add(change);
            }
            if (!lateWatcher.wantsPrevious() || change.change().created() || lateWatcher.exceedsLimit()) {
                lateWatcher.events.addAll(change.plain());
            } else if (withPrevious.isPresent() || claimRead(lateWatcher)) {
                lateWatcher.events.addAll(withPrevious());
                lateWatcher.previousBytes += valueBytes;
                if (lateWatcher.exceedsLimit()) {
                    lateWatcher.omitPrevious();
                }
            } else {
                lateWatcher.interrupt();
            }
        }

        private boolean claimRead(LateWatcher lateWatcher) {
            if (previousBytes > WatchLimits.MAX_PREVIOUS_BYTES && favoured.isEmpty()) {
                favoured = Optional.of(lateWatcher);
            }
            return favoured.isEmpty() || favoured.get().equals(lateWatcher);
        }

        private List<ByteString> withPrevious() {
            if (withPrevious.isEmpty()) {
                Optional<ByteString> before = readAhead.containsKey(change) ? readAhead.remove(change)
                        : past.blockingTasks().shortReads().timed(() -> past.history().valueBefore(change.key(), revision));
                valueBytes = before.map(ByteString::size).orElse(0);
                previousBytes += valueBytes;
                withPrevious = Optional.of(change.withPrevious(before));
            }
            return withPrevious.get();
        }
    }
}
