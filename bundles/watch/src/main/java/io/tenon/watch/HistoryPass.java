package io.tenon.watch;

import com.google.protobuf.ByteString;
import io.tenon.api.Refusals;
import io.tenon.api.RefusedException;
import io.tenon.api.kv.KeyHistory;
import io.tenon.api.kv.KeyHistory.Place;
import io.tenon.api.watch.StoredEvents;
import io.tenon.spi.storage.EngineClosedException;
import io.tenon.watch.PassOutcome.Found;
import io.tenon.watch.PrevKvLookup.UnreadValue;
import io.tenon.watch.WatcherSpec.Trait;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Reads some past revisions for many watchers at once. Runs on a worker, or on the loop if all is in memory: it only reads the immutable parts of a
 * watcher, and works on copies of the rest.
 *
 * <p>A pass ends between revisions, and holds a bounded amount of events. Once it is full, it only counts the events of a watcher in the current revision, and
 * leaves all of them in the store.
 */
final class HistoryPass {
    private final HistoryAccess past;
    private final List<LateWatcher> members;
    private final WatcherIndex<LateWatcher> index = new WatcherIndex<>();
    private final IdentityHashMap<EncodedChange, Optional<ByteString>> readAhead = new IdentityHashMap<>();
    private long firstReadable = -1;
    private long compactRevision = -1;
    private int collected;
    /** The memory of the collected events, with their previous values. An event that several watchers share counts once. */
    private long heldBytes;
    private long previousBytes;

    /** A watcher as it was when the pass began. */
    private static final class LateWatcher extends WatcherIndex.Entry {
        private final Watcher watcher;
        private final long cursor;
        private final List<ByteString> events = new ArrayList<>();
        /** Its first event in the newest revision that has any, and their number. */
        private Place first = Place.of(0);
        private long count;
        /** True if these were removed from {@link #events}. */
        private boolean leftInStore;

        LateWatcher(Watcher watcher) {
            super(watcher.range());
            this.watcher = watcher;
            cursor = watcher.cursor();
        }

        long cursor() {
            return cursor;
        }

        private void count(long revision, long sub) {
            if (revision != first.revision()) {
                first = new Place(revision, sub);
                count = 0;
            }
            count++;
        }

        /** Called after the event that does not fit was counted. */
        private void leaveInStore() {
            if (!leftInStore) {
                leftInStore = true;
                events.subList(events.size() - (int) (count - 1), events.size()).clear();
            }
        }

        private boolean wantsPrevious() {
            return watcher.spec().has(Trait.PREVIOUS);
        }

        private boolean wants(EncodedChange change, long revision) {
            return revision >= cursor && watcher.wants(change.change().type());
        }

        private Found found(long nextRevision) {
            return leftInStore ? new Found(watcher, events, Optional.of(new StoredEvents(watcher.spec().selection(), first, count)), first.revision())
                    : new Found(watcher, events, Optional.empty(), Math.max(cursor, nextRevision));
        }
    }

    HistoryPass(HistoryAccess past, List<Watcher> watchers) {
        this.past = past;
        members = watchers.stream().map(LateWatcher::new).toList();
    }

    /** Reads the log before a revision; the log was seen to reach back to the first member. */
    PassOutcome readLog(long toExclusive) {
        members.forEach(index::add);
        long revision = firstCursor();
        long end = Math.min(toExclusive, revision + WatchLimits.MOST_PASS_REVISIONS);
        readAhead(LongStream.range(revision, end).mapToObj(past.log()::find).takeWhile(Optional::isPresent).map(Optional::get));
        long sizeBytes = 0;
        while (revision < end && sizeBytes + previousBytes < WatchLimits.MOST_PASS_BYTES && collected < WatchLimits.MOST_PASS_EVENTS && !isFull()) {
            Optional<LoggedRevision> logged = past.log().find(revision);
            if (logged.isEmpty() || needsStore(logged.get())) {
                break;
            }
            match(logged.get(), 0);
            sizeBytes += logged.get().sizeBytes();
            revision++;
        }
        return outcome(revision, past.log().published());
    }

    private boolean needsStore(LoggedRevision logged) {
        return logged.isOnlyInStore() && members.stream().anyMatch(member -> member.cursor <= logged.revision() && logged.lacksChangesOf(member.range()));
    }

    private boolean isFull() {
        return heldBytes >= past.maxEventBytes();
    }

    private PassOutcome outcome(long nextRevision, long current) {
        return new PassOutcome(members.stream().map(member -> member.found(nextRevision)).toList(), current, firstReadable, compactRevision);
    }

    /** One of the methods of {@link KeyHistory} that read a page. */
    private interface PageSource {
        KeyHistory.Page read(Place from, int maxRevisions, long maxBytes);
    }

    /** Reads history. Blocks, so only workers call it. */
    PassOutcome readHistory() {
        return readStore(past.history()::compactRevision, past.history()::read);
    }

    /**
     * As {@link #readHistory}, for the loop. Empty if a worker has to read: the changes up to the newest revision are more than a small page, or the history
     * has to be checked or waited for.
     */
    Optional<PassOutcome> readRecent() {
        long from = firstCursor();
        if (past.log().published() - from >= WatchLimits.MAX_RECENT_REVISIONS || members.stream().anyMatch(LateWatcher::wantsPrevious)) {
            return Optional.empty();
        }
        KeyHistory.Page page;
        try {
            // Not timed: a page takes longer than a get, and would move the gets off their loops.
            page = past.history().readNow(Place.of(from), WatchLimits.MOST_PASS_REVISIONS, WatchLimits.MAX_RECENT_BYTES);
        } catch (RefusedException | EngineClosedException compactedOrAway) {
            return Optional.empty();
        }
        if (page.current() < from || page.next().revision() <= page.current()) {
            return Optional.empty();
        }
        members.forEach(index::add);
        return Optional.of(matchFrom(page, past.history()::readNow));
    }

    /** As {@link #readHistory}, but a revision counts as compacted only when the removal of its rows has begun. */
    PassOutcome readRetained() {
        return readStore(past.history()::retainedRevision, past.history()::readRetained);
    }

    private PassOutcome readStore(LongSupplier limit, PageSource pages) {
        while (true) {
            long before = firstReadable;
            firstReadable = limit.getAsLong();
            compactRevision = past.history().compactRevision();
            long from = firstCursor();
            if (from == Long.MAX_VALUE) {
                return outcome(0, past.history().revision());
            }
            KeyHistory.Page page;
            try {
                page = read(pages, Place.of(from), WatchLimits.MOST_PASS_REVISIONS);
            } catch (RefusedException e) {
                // A compaction came between the two reads: read again. Any other refusal is retried later.
                if (!e.refusal().equals(Refusals.COMPACTED) || firstReadable == before) {
                    throw e;
                }
                continue;
            }
            members.stream().filter(this::live).forEach(index::add);
            return matchFrom(page, pages);
        }
    }

    private static KeyHistory.Page read(PageSource pages, Place from, int maxRevisions) {
        KeyHistory.Page page = pages.read(from, maxRevisions, WatchLimits.MOST_PASS_BYTES);
        if (page.current() < from.revision()) {
            // Readers do not see this revision yet, although it was published: the keyspace is being replaced.
            throw Refusals.FUTURE_REVISION.asException();
        }
        return page;
    }

    /** Matches a page, and the rest of the revision within which it ends. */
    private PassOutcome matchFrom(KeyHistory.Page first, PageSource pages) {
        long revision = 0;
        for (KeyHistory.Page page = first; ; page = read(pages, page.next(), 1)) {
            List<LoggedRevision> runs = page.revisions().stream().map(run -> new LoggedRevision(run.revision(), run.changes())).toList();
            readAhead(runs.stream());
            for (int i = 0; i < runs.size(); i++) {
                if (revision != 0 && runs.get(i).revision() != revision && (isFull() || previousBytes >= WatchLimits.MOST_PASS_BYTES)) {
                    return outcome(revision + 1, page.current());
                }
                revision = runs.get(i).revision();
                match(runs.get(i), page.revisions().get(i).firstSub());
            }
            if (page.next().sub() == 0) {
                return outcome(page.next().revision(), page.current());
            }
            if (past.log().find(revision).filter(logged -> logged.isOnlyInStore() && !needsStore(logged)).isPresent()) {
                return outcome(revision + 1, page.current());
            }
        }
    }

    /** One at a time, previous values may come from a disk more slowly than clients change keys, and a watcher would never catch up. */
    private void readAhead(Stream<LoggedRevision> revisions) {
        readAhead.clear();
        if (isFull() || past.blockingTasks().shortReads().areFast() || members.stream().noneMatch(LateWatcher::wantsPrevious)) {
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
        return lateWatcher.cursor >= firstReadable;
    }

    private long firstCursor() {
        return members.stream().filter(this::live).mapToLong(LateWatcher::cursor).min().orElse(Long.MAX_VALUE);
    }

    private void match(LoggedRevision run, long firstSub) {
        for (int i = 0; i < run.changeCount(); i++) {
            index.match(run.change(i).key(), new Matched(run.change(i), run.revision(), firstSub + i)::collect);
        }
    }

    /** A change and, for watchers that want it, the previous key-value, which is read once. */
    private final class Matched {
        private final EncodedChange change;
        private final long revision;
        private final long sub;
        /** Decided before the first watcher, so that a large event that many share fits for all or for none. */
        private final boolean fits = !isFull();
        private boolean counted;
        private Optional<List<ByteString>> withPrevious = Optional.empty();

        Matched(EncodedChange change, long revision, long sub) {
            this.change = change;
            this.revision = revision;
            this.sub = sub;
        }

        void collect(LateWatcher lateWatcher) {
            if (!lateWatcher.wants(change, revision)) {
                return;
            }
            lateWatcher.count(revision, sub);
            if (!fits) {
                lateWatcher.leaveInStore();
                return;
            }
            collected++;
            heldBytes += Long.BYTES + (counted ? 0 : WatchLimits.EVENT_OVERHEAD_BYTES + change.change().kv().size());
            counted = true;
            lateWatcher.events.addAll(lateWatcher.wantsPrevious() && !change.change().created() ? withPrevious() : change.plain());
        }

        private List<ByteString> withPrevious() {
            if (withPrevious.isEmpty()) {
                Optional<ByteString> before = revision <= firstReadable ? Optional.empty() : readAhead.containsKey(change) ? readAhead.remove(change)
                        : past.blockingTasks().shortReads().timed(() -> past.history().retainedBefore(change.key(), revision));
                int valueBytes = before.map(ByteString::size).orElse(0);
                previousBytes += valueBytes;
                heldBytes += valueBytes;
                withPrevious = Optional.of(change.withPrevious(before));
            }
            return withPrevious.get();
        }
    }
}
