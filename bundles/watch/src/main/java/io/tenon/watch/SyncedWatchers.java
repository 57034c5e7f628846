package io.tenon.watch;

import com.google.protobuf.ByteString;
import io.tenon.watch.Watcher.Place;
import io.tenon.wire.etcdserverpb.ResponseHeader;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * A group of watchers that follow the log together; etcd calls them synced. A shard has two groups: watchers that want previous values may have to
 * wait for the disk, and the others must not wait with them.
 *
 * <p>Each watcher in the index has all events in {@code (its start, delivered]} and none beyond. A revision is delivered wholly in
 * one call: one reply per watcher, with the header of that revision. Owned by the loop of the shard.
 */
class SyncedWatchers {
    private final EventLog log;
    private final WatchReplies replies;
    private final Consumer<Watcher> onLate;
    private final WatcherIndex<Watcher> index = new WatcherIndex<>();
    /** Watchers of revisions to come: a watcher with cursor c joins when {@code delivered == c - 1}. */
    private final TreeMap<Long, List<Watcher>> waiting = new TreeMap<>();
    private final List<Watcher> touched = new ArrayList<>();
    /** Collected for {@link #touched} besides the first event of each, or filtered out, which takes time too. */
    private int furtherEvents;
    private long delivered;

    /** @param onLate takes a watcher that can no longer follow; its cursor is set, and it is nowhere */
    SyncedWatchers(EventLog log, WatchReplies replies, Consumer<Watcher> onLate) {
        this.log = log;
        this.replies = replies;
        this.onLate = onLate;
    }

    /** The watchers in the index have all events up to here. */
    final long delivered() {
        return delivered;
    }

    final boolean watches(ByteString key) {
        return index.hasMatch(key);
    }

    final EventLog log() {
        return log;
    }

    /** Adds a watcher that is nowhere. False if it needs revisions that were delivered before: then it is late. */
    final boolean admit(Watcher watcher, long nextRevision) {
        if (nextRevision <= delivered) {
            return false;
        }
        if (nextRevision == delivered + 1) {
            watcher.place(Place.SYNCED, nextRevision);
            index.add(watcher);
        } else {
            watcher.place(Place.WAITING, nextRevision);
            waiting.computeIfAbsent(nextRevision, revision -> new ArrayList<>(1)).add(watcher);
        }
        return true;
    }

    /** Removes a watcher that is synced or waits here. */
    final void remove(Watcher watcher) {
        long cursor = watcher.cursor();
        if (watcher.place() == Place.SYNCED) {
            index.remove(watcher);
        } else {
            List<Watcher> others = waiting.get(cursor);
            others.remove(watcher);
            if (others.isEmpty()) {
                waiting.remove(cursor);
            }
        }
        watcher.place(Place.NOWHERE, cursor);
    }

    /** Delivers events, up to a revision that readers see. Returns the work done; stops at the limit of a step. */
    final int deliver(long upTo) {
        int work = 0;
        while (delivered < upTo && work < WatchLimits.WORK_PER_STEP) {
            int done = index.isEmpty() ? skip(upTo) : deliverNext(upTo);
            if (done == 0) {
                break;
            }
            work += done;
        }
        return work;
    }

    /** Moves on to a revision if no watcher needs an earlier one. */
    final void skipIdle(long upTo) {
        if (index.isEmpty() && delivered < upTo) {
            skip(upTo);
        }
    }

    /** Skips the revisions before the first waiting watcher, which no watcher needs. */
    private int skip(long upTo) {
        long target = waiting.isEmpty() ? upTo : Math.min(upTo, waiting.firstKey() - 1);
        forgetAll();
        moveTo(target);
        return 1;
    }

    private int deliverNext(long upTo) {
        LoggedRevision revision = log.find(delivered + 1).orElse(null);
        if (revision == null) {
            return fallBehind(upTo);
        }
        if (!ready(revision, upTo)) {
            return isTooLarge(revision) ? fallBehindAt(revision, upTo) : 0;
        }
        if (revision.isOnlyInStore()) {
            List<Watcher> behind = takeOut(watcher -> revision.lacksChangesOf(watcher.range()));
            moveTo(revision.revision());
            behind.forEach(onLate);
            return 1 + behind.size();
        }
        if (!collect(revision)) {
            return fallBehindAt(revision, upTo);
        }
        int sent = touched.size();
        send(revision.revision());
        forget(revision);
        moveTo(revision.revision());
        return 1 + sent;
    }

    /** False, with nothing collected, if many watchers have so many events that their lists would take too much memory or time. */
    private boolean collect(LoggedRevision revision) {
        furtherEvents = 0;
        for (int i = 0; i < revision.changeCount(); i++) {
            EncodedChange change = revision.change(i);
            index.match(change.key(), watcher -> collect(watcher, change));
            if (furtherEvents > WatchLimits.MAX_SYNCED_EVENTS) {
                touched.forEach(Watcher::takeBatch);
                touched.clear();
                return false;
            }
        }
        return true;
    }

    private void collect(Watcher watcher, EncodedChange change) {
        if (watcher.wants(change.change().type()) && watcher.collect(events(change))) {
            touched.add(watcher);
        } else {
            furtherEvents++;
        }
    }

    private void send(long revision) {
        if (touched.isEmpty()) {
            return;
        }
        ResponseHeader header = replies.header(revision);
        for (Watcher watcher : touched) {
            if (!replies.offer(watcher, replies.events(watcher, header, watcher.takeBatch()))) {
                index.remove(watcher);
                watcher.place(Place.NOWHERE, revision);
                onLate.accept(watcher);
            }
        }
        touched.clear();
    }

    private void moveTo(long revision) {
        delivered = revision;
        while (!waiting.isEmpty() && waiting.firstKey() <= delivered + 1) {
            Map.Entry<Long, List<Watcher>> due = waiting.pollFirstEntry();
            if (due.getKey() != delivered + 1) {
                throw new IllegalStateException("watchers of revision " + due.getKey() + " skipped at " + delivered);
            }
            for (Watcher watcher : due.getValue()) {
                watcher.place(Place.SYNCED, due.getKey());
                index.add(watcher);
            }
        }
    }

    private int fallBehindAt(LoggedRevision tooLarge, long upTo) {
        log.noteLarge(tooLarge.revision());
        return fallBehind(upTo);
    }

    /** The next revision is too large, or the log does not reach back to it, after a long pause or a snapshot: all watchers read history. */
    private int fallBehind(long upTo) {
        List<Watcher> behind = takeOut(_ -> true);
        skip(upTo);
        behind.forEach(onLate);
        return behind.size();
    }

    /** Removes watchers from the index, with their cursors at the next revision. */
    private List<Watcher> takeOut(Predicate<Watcher> isBehind) {
        List<Watcher> behind = new ArrayList<>();
        index.forEach(watcher -> {
            if (isBehind.test(watcher)) {
                behind.add(watcher);
            }
        });
        for (Watcher watcher : behind) {
            index.remove(watcher);
            watcher.place(Place.NOWHERE, delivered + 1);
        }
        return behind;
    }

    /** True if a revision can be delivered from memory; if not, this is called again at a later step. */
    boolean ready(LoggedRevision revision, long upTo) {
        return true;
    }

    /** True if the events of a revision do not fit into memory for all watchers at once. */
    boolean isTooLarge(LoggedRevision revision) {
        return false;
    }

    /** This revision is delivered to all watchers. */
    void forget(LoggedRevision revision) {
    }

    /** Revisions are skipped. */
    void forgetAll() {
    }

    /** The event as the watchers of this group want it. */
    List<ByteString> events(EncodedChange change) {
        return change.plain();
    }
}
