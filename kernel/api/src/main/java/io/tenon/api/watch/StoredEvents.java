package io.tenon.api.watch;

import com.google.protobuf.ByteString;
import io.tenon.api.Refusals;
import io.tenon.api.kv.KeyHistory;
import io.tenon.api.kv.KeyHistory.Place;
import io.tenon.spi.state.Change;
import io.tenon.wire.etcdserverpb.WatchCreateRequest;
import io.tenon.wire.etcdserverpb.WatchCreateRequest.FilterType;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.Optional;

/**
 * Events of one watcher in one revision that are not held in memory, but read from the store when they are sent (ADR 100). Rows are never rewritten, so each
 * reading finds the same events. Only their previous values may disappear, when a compaction of that revision no longer waits for them.
 *
 * @param selection its key, range end, filters and {@code prev_kv} say which changes are events, and what these contain
 * @param from      not after the first event
 * @param count     at least 1; the revision may have further events of this selection
 */
public record StoredEvents(WatchCreateRequest selection, Place from, long count) {
    private static final int PAGE_BYTES = 64 << 10;
    private static final ByteString NO_END = ByteString.copyFrom(new byte[1]);
    private static final Comparator<ByteString> KEY_ORDER = ByteString.unsignedLexicographicalComparator();

    /** Begins to read the events. */
    public Reader read(KeyHistory history) {
        return new Reader(this, history);
    }

    private boolean selects(Change change) {
        ByteString key = change.key();
        ByteString end = selection.getRangeEnd();
        boolean inRange = end.isEmpty() ? key.equals(selection.getKey())
                : KEY_ORDER.compare(key, selection.getKey()) >= 0 && (end.equals(NO_END) || KEY_ORDER.compare(key, end) < 0);
        return inRange && !selection.getFiltersList().contains(change.type() == Change.Type.PUT ? FilterType.NOPUT : FilterType.NODELETE);
    }

    /** Returns encoded {@code mvccpb.Event} messages in their order, and holds one small page of changes. Used by one thread at a time. */
    public static final class Reader implements Iterator<ByteString> {
        private final StoredEvents events;
        private final KeyHistory history;
        private final long revision;
        private Iterator<KeyHistory.Revision> runs = Collections.emptyIterator();
        private Iterator<Change> changes = Collections.emptyIterator();
        /** The sub-revision of the next change. */
        private long sub;
        private long unread;

        private Reader(StoredEvents events, KeyHistory history) {
            this.events = events;
            this.history = history;
            revision = events.from.revision();
            sub = events.from.sub();
            unread = events.count;
        }

        @Override
        public boolean hasNext() {
            return unread > 0;
        }

        /**
         * May block on the disk: never call it from a loop.
         *
         * @throws io.tenon.api.RefusedException {@link Refusals#COMPACTED} if a compaction has removed the event, and {@link Refusals#FUTURE_REVISION}
         *                                       if readers do not see its revision yet
         */
        @Override
        public ByteString next() {
            if (!hasNext()) {
                throw new NoSuchElementException();
            }
            Change change = nextChange();
            while (!events.selects(change)) {
                change = nextChange();
            }
            unread--;
            boolean hasPrevious = events.selection.getPrevKv() && !change.created();
            return change.toEvent(hasPrevious ? history.retainedBefore(change.key(), revision) : Optional.empty());
        }

        private Change nextChange() {
            if (!changes.hasNext()) {
                if (!runs.hasNext()) {
                    runs = readPage().revisions().stream().filter(run -> run.revision() == revision).iterator();
                }
                if (!runs.hasNext()) {
                    // Of a key that a transaction has changed twice, a compaction at this very revision keeps only the last change.
                    throw Refusals.COMPACTED.asException();
                }
                KeyHistory.Revision run = runs.next();
                sub = run.firstSub();
                changes = run.changes().iterator();
            }
            sub++;
            return changes.next();
        }

        private KeyHistory.Page readPage() {
            KeyHistory.Page page = history.readRetained(new Place(revision, sub), 1, PAGE_BYTES);
            if (page.current() < revision) {
                // The revision was announced, but the keyspace is being replaced.
                throw Refusals.FUTURE_REVISION.asException();
            }
            return page;
        }

        /** The events that {@link #next} has not returned yet. */
        public Optional<StoredEvents> rest() {
            return hasNext() ? Optional.of(new StoredEvents(events.selection, new Place(revision, sub), unread)) : Optional.empty();
        }
    }
}
