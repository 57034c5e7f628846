package io.tenon.watch;

import io.tenon.spi.state.Change;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReferenceArray;

/**
 * The newest revisions, in a ring that is bounded by count and bytes. The apply loop writes; any thread reads; none of them blocks. A reader that does
 * not find a revision reads history instead, so dropping the oldest is always safe.
 *
 * <p>Without watchers nothing is kept, and a change costs one volatile read. Revisions that all watchers have received are dropped early, because
 * the collector would copy them in its pauses.
 */
final class EventLog {
    /** Revisions dropped per change while no watcher needs them, so that no single change pays for the whole ring. */
    private static final int DROPPED_AT_ONCE = 64;
    private final AtomicReferenceArray<LoggedRevision> places;
    private final int mask;
    private final long mostBytes;
    private final AtomicInteger readers = new AtomicInteger();
    private final AtomicLong newestLargeRevision = new AtomicLong();
    private volatile long published;
    private volatile long released;

    /** Revisions {@code [oldest, next)} are kept. These three belong to the apply loop. */
    private long oldest;
    private long next;
    private long keptBytes;

    EventLog() {
        this(WatchLimits.MOST_LOGGED_REVISIONS, WatchLimits.MOST_LOGGED_BYTES);
    }

    /** @param mostRevisions a power of two */
    EventLog(int mostRevisions, long mostBytes) {
        if (Integer.bitCount(mostRevisions) != 1) {
            throw new IllegalArgumentException(mostRevisions + " revisions are not a power of two");
        }
        places = new AtomicReferenceArray<>(mostRevisions);
        mask = mostRevisions - 1;
        this.mostBytes = mostBytes;
    }

    /** A shard got its first watcher. */
    void join() {
        readers.incrementAndGet();
    }

    /** A shard lost its last watcher. */
    void leave() {
        readers.decrementAndGet();
    }

    /** No watcher needs the revisions up to this one. Called on the loop of the only shard. */
    void release(long revision) {
        released = revision;
    }

    boolean read() {
        return readers.get() > 0;
    }

    /** Called on the apply loop. */
    void append(long revision, List<Change> changes) {
        if (read()) {
            append(new LoggedRevision(revision, changes));
        } else {
            drop(DROPPED_AT_ONCE);
        }
    }

    /** Keeps a revision even if there are no watchers. Called on the apply loop. */
    void append(LoggedRevision logged) {
        long revision = logged.revision();
        if (logged.isOnlyInStore() || logged.sizeBytes() > WatchLimits.MAX_EVENT_BYTES) {
            noteLarge(revision);
        }
        if (revision != next) {
            // Changes were skipped while there were no watchers, or the keyspace came from a snapshot.
            drop(Integer.MAX_VALUE);
            oldest = revision;
        }
        drop(Math.clamp(released + 1 - oldest, 0, DROPPED_AT_ONCE));
        while (oldest < revision && (keptBytes + logged.sizeBytes() > mostBytes || revision - oldest > mask)) {
            drop(1);
        }
        places.setRelease((int) revision & mask, logged);
        keptBytes += logged.sizeBytes();
        next = revision + 1;
    }

    /** Watchers may have to read this revision from the store, because of its size. Thread-safe. */
    void noteLarge(long revision) {
        newestLargeRevision.accumulateAndGet(revision, Math::max);
    }

    /** 0 if there was none. */
    long newestLargeRevision() {
        return newestLargeRevision.get();
    }

    private void drop(int most) {
        for (int i = 0; i < most && oldest < next; i++) {
            int place = (int) oldest & mask;
            keptBytes -= places.getPlain(place).sizeBytes();
            places.setRelease(place, null);
            oldest++;
        }
    }

    /** Readers see the keyspace up to this revision. False if they did before. Called on the apply loop. */
    boolean publish(long revision) {
        boolean news = revision != published;
        if (news) {
            published = revision;
        }
        return news;
    }

    /** The newest revision that readers see; 0 before the first batch. */
    long published() {
        return published;
    }

    Optional<LoggedRevision> find(long revision) {
        LoggedRevision logged = places.getAcquire((int) revision & mask);
        return logged != null && logged.revision() == revision ? Optional.of(logged) : Optional.empty();
    }

    /** Bytes kept alive. Called on the apply loop. */
    long keptBytes() {
        return keptBytes;
    }
}
