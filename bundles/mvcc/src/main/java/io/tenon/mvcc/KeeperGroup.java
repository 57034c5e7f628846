package io.tenon.mvcc;

import io.tenon.mvcc.read.MvccView;
import io.tenon.spi.history.HistoryKeeper;
import io.tenon.spi.history.HistoryKeeper.Deletion;
import io.tenon.spi.history.HistoryKeeper.News;
import io.tenon.spi.history.HistoryKeeper.Timing;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/** History keepers that get the same news, and what they have not been told yet. Owned by the apply loop; other threads add and remove keepers. */
final class KeeperGroup {
    /** Of the notes that wait for a keeper; older ones are dropped, and keepers read those revisions from the rows. */
    private static final long MAX_NOTES_BYTES = 1 << 20;
    private static final Logger LOG = LoggerFactory.getLogger(KeeperGroup.class);
    private static final long NOTE_BYTES = 200;
    /** News wait for this time and for the next tick. Both together stay below a second, or a write could be recorded two seconds after its own. */
    private static final long INTERVAL_NANOS = Duration.ofMillis(800).toNanos();

    private final Content content;
    private final CatchUpCheck catchUp;
    private final List<HistoryKeeper> keepers = new CopyOnWriteArrayList<>();
    /** The keepers whose first failure is logged. A compaction calls them at each tick. */
    private final Set<HistoryKeeper> failed = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean hasNewKeeper = new AtomicBoolean();
    private final Deque<Deletion> notes = new ArrayDeque<>();
    private long notesBytes;
    /** The notes have every deletion after this revision. */
    private long completeAfter = MvccView.FIRST_REVISION;
    /** Every keeper knows of this revision. */
    private long toldRevision = MvccView.FIRST_REVISION;
    private long toldNanos;
    /** Revisions up to this one were made at an unknown time: they were applied late, or have waited for a keeper. */
    private long lateRevision = MvccView.FIRST_REVISION;
    /** Since when later revisions wait for a keeper. */
    private OptionalLong waitingNanos = OptionalLong.empty();
    /** Of the last news. Keepers learn from live news that the member has caught up, even if these have no revisions. */
    private Timing toldTiming = Timing.LIVE;

    /** What the news of a group have. */
    enum Content { DELETIONS, ONLY_REVISIONS }

    KeeperGroup(Content content, CatchUpCheck catchUp) {
        this.content = content;
        this.catchUp = catchUp;
    }

    void add(HistoryKeeper keeper) {
        keepers.add(keeper);
        hasNewKeeper.set(true);
    }

    void remove(HistoryKeeper keeper) {
        keepers.remove(keeper);
        failed.remove(keeper);
    }

    boolean isEmpty() {
        return keepers.isEmpty();
    }

    /** The keyspace was replaced by one of this revision. */
    void restart(long revision) {
        notes.clear();
        notesBytes = 0;
        completeAfter = revision;
        toldRevision = MvccView.FIRST_REVISION;
        lateRevision = revision;
    }

    void note(Deletion deletion) {
        notes.add(deletion);
        notesBytes += sizeBytes(deletion);
        while (notesBytes > MAX_NOTES_BYTES) {
            Deletion oldest = notes.remove();
            notesBytes -= sizeBytes(oldest);
            completeAfter = oldest.revision();
        }
    }

    private static long sizeBytes(Deletion deletion) {
        return NOTE_BYTES + deletion.first().size() + deletion.last().size();
    }

    /** The revisions up to this one may have been applied late. */
    void markLate(long revision) {
        lateRevision = revision;
        waitingNanos = OptionalLong.empty();
    }

    /** @param revision the newest */
    void tick(long nowNanos, long revision) {
        if (nowNanos - waitingNanos.orElse(nowNanos) > CatchUpCheck.MAX_DELAY_NANOS) {
            markLate(revision);
        }
        if (hasNewKeeper.getAndSet(false)) {
            // Another keeper may have got the last news. Without any, the new one would not look for the deletions that it has missed until the next write.
            toldRevision = MvccView.FIRST_REVISION;
        }
        if (waitingNanos.isEmpty() && revision > Math.max(lateRevision, toldRevision)) {
            waitingNanos = OptionalLong.of(nowNanos);
        }
        boolean hasNews = revision != toldRevision || toldTiming == Timing.UNKNOWN && !catchUp.isBehind();
        if (hasNews && (toldNanos == 0 || nowNanos - toldNanos >= INTERVAL_NANOS)) {
            tell(nowNanos, revision);
        }
    }

    /** Tells everything up to the newest revision. Without a keeper, the notes go on waiting. */
    void tell(long nowNanos, long revision) {
        if (keepers.isEmpty()) {
            return;
        }
        if (catchUp.isBehind()) {
            lateRevision = revision;
        }
        if (lateRevision > toldRevision && lateRevision >= completeAfter) {
            tellUpTo(lateRevision, Timing.UNKNOWN);
        }
        if (!catchUp.isBehind()) {
            tellUpTo(revision, Timing.LIVE);
        }
        toldNanos = nowNanos;
        waitingNanos = OptionalLong.empty();
    }

    private void tellUpTo(long revision, Timing timing) {
        List<Deletion> deletions = new ArrayList<>();
        while (!notes.isEmpty() && notes.getFirst().revision() <= revision) {
            deletions.add(notes.remove());
            notesBytes -= sizeBytes(deletions.getLast());
        }
        News news = new News(content == Content.DELETIONS ? completeAfter : revision, revision, List.copyOf(deletions), timing);
        completeAfter = revision;
        toldRevision = revision;
        toldTiming = timing;
        call(keeper -> keeper.advanced(news));
    }

    /** Calls code of other bundles, whose errors must not end the node. A keeper that has failed stays: the next news show it which revisions it has missed. */
    void call(Consumer<HistoryKeeper> call) {
        for (HistoryKeeper keeper : List.copyOf(keepers)) {
            try {
                call.accept(keeper);
            } catch (RuntimeException | LinkageError failure) {
                LOG.atLevel(failed.add(keeper) ? Level.WARN : Level.DEBUG).setCause(failure).log("a history keeper has failed, and may miss deleted values");
            }
        }
    }
}
