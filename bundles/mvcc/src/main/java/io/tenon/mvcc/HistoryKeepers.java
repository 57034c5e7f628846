package io.tenon.mvcc;

import io.tenon.api.proposal.Proposals;
import io.tenon.mvcc.CatchUpCheck.Role;
import io.tenon.mvcc.read.MvccView;
import io.tenon.spi.history.HistoryKeeper;
import io.tenon.spi.history.HistoryKeeper.Deletion;
import io.tenon.spi.history.HistoryKeeper.News;
import io.tenon.spi.history.HistoryKeeper.Timing;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells history keepers what was deleted, and has compactions wait until they have saved values. Puts cost nothing here, and a deletion a short note. Owned by
 * the apply loop; other threads add and remove keepers, and ask for {@link #removedRevision}.
 */
final class HistoryKeepers {
    static final Duration LONGEST_SAVING = Duration.ofSeconds(30);
    /** Bundles of keepers start some seconds after the keyspace. */
    static final Duration LONGEST_START = Duration.ofSeconds(30);
    /** Of the notes that wait for a keeper; older ones are dropped, and keepers read those revisions from the rows. */
    static final long MOST_BYTES = 1 << 20;
    private static final Logger LOG = LoggerFactory.getLogger(HistoryKeepers.class);
    private static final long NOTE_BYTES = 200;
    private static final long INTERVAL_NANOS = Duration.ofSeconds(1).toNanos();

    private final List<HistoryKeeper> keepers = new CopyOnWriteArrayList<>();
    private final boolean keeperExpected;
    /** Time of the first tick since the keyspace was restored. */
    private OptionalLong startNanos = OptionalLong.empty();
    private final Deque<Deletion> notes = new ArrayDeque<>();
    private long notesBytes;
    /** The notes have every deletion after this revision. */
    private long completeAfter = MvccView.FIRST_REVISION;
    private long toldRevision = MvccView.FIRST_REVISION;
    private long toldNanos;
    private final CatchUpCheck catchUp;
    /** Revisions up to this one were made at an unknown time: they were applied late, or have waited for a keeper. */
    private long lateRevision = MvccView.FIRST_REVISION;
    /** Since when later revisions wait for a keeper. */
    private OptionalLong waitingNanos = OptionalLong.empty();
    /** Of the last news. Keepers learn from live news that the member has caught up, even if these have no revisions. */
    private Timing toldTiming = Timing.LIVE;
    /** The last compaction that keepers were asked about. */
    private long askedRevision = MvccView.NEVER_COMPACTED;
    private List<CompletableFuture<?>> saving = List.of();
    private long saveUntilNanos;
    /** Rows of deleted keys may be gone up to this revision. */
    private volatile long removedRevision = MvccView.NEVER_COMPACTED;

    /** @param records exist if a keeper ran on this member before: then compactions wait for its start, too */
    HistoryKeepers(Path records, Proposals proposals) {
        catchUp = new CatchUpCheck(proposals);
        keeperExpected = Files.exists(records);
    }

    void add(HistoryKeeper keeper) {
        keepers.add(keeper);
    }

    void remove(HistoryKeeper keeper) {
        keepers.remove(keeper);
    }

    /** Compactions have begun to remove rows up to this revision. */
    long removedRevision() {
        return removedRevision;
    }

    /** The keyspace was read from its rows, or taken over. */
    void restored(Keyspace keyspace) {
        notes.clear();
        notesBytes = 0;
        completeAfter = keyspace.revision();
        toldRevision = MvccView.FIRST_REVISION;
        askedRevision = keyspace.finishedCompactRevision();
        removedRevision = askedRevision;
        saving = List.of();
        startNanos = OptionalLong.empty();
        lateRevision = keyspace.revision();
        catchUp.restart();
    }

    void note(Deletion deletion) {
        notes.add(deletion);
        notesBytes += sizeBytes(deletion);
        while (notesBytes > MOST_BYTES) {
            Deletion oldest = notes.remove();
            notesBytes -= sizeBytes(oldest);
            completeAfter = oldest.revision();
        }
    }

    private static long sizeBytes(Deletion deletion) {
        return NOTE_BYTES + deletion.first().size() + deletion.last().size();
    }

    /**
     * @param revision  the newest
     * @param isLearner of this member
     */
    void tick(long nowNanos, long revision, BooleanSupplier isLearner) {
        if (startNanos.isEmpty()) {
            startNanos = OptionalLong.of(nowNanos);
        }
        Role role = keepers.isEmpty() && !isKeeperStarting(nowNanos) ? Role.UNRECORDED : isLearner.getAsBoolean() ? Role.LEARNER : Role.VOTER;
        if (catchUp.tick(nowNanos, role) || nowNanos - waitingNanos.orElse(nowNanos) > CatchUpCheck.MAX_DELAY_NANOS) {
            lateRevision = revision;
            waitingNanos = OptionalLong.empty();
        }
        if (waitingNanos.isEmpty() && revision > Math.max(lateRevision, toldRevision)) {
            waitingNanos = OptionalLong.of(nowNanos);
        }
        boolean hasNews = revision != toldRevision || toldTiming == Timing.UNKNOWN && !catchUp.isBehind();
        if (hasNews && !keepers.isEmpty() && (toldNanos == 0 || nowNanos - toldNanos >= INTERVAL_NANOS)) {
            tell(nowNanos, revision);
        }
    }

    private void tell(long nowNanos, long revision) {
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
        News news = new News(completeAfter, revision, List.copyOf(deletions), timing);
        completeAfter = revision;
        toldRevision = revision;
        toldTiming = timing;
        call(keeper -> keeper.advanced(news));
    }

    private boolean isKeeperStarting(long nowNanos) {
        return keeperExpected && keepers.isEmpty() && nowNanos - startNanos.orElse(nowNanos) < LONGEST_START.toNanos();
    }

    /**
     * Whether the rows of a compaction must stay, because a keeper is starting or saving values. Called before the first of them is removed, and until this is
     * false.
     */
    boolean areSaving(Keyspace keyspace, long nowNanos) {
        if (isKeeperStarting(nowNanos)) {
            return true;
        }
        long compactRevision = keyspace.compactRevision();
        if (askedRevision != compactRevision) {
            ask(compactRevision, keyspace.revision(), nowNanos);
        }
        if (saving.stream().allMatch(CompletableFuture::isDone)) {
            removedRevision = compactRevision;
            return false;
        }
        if (nowNanos - saveUntilNanos < 0) {
            return true;
        }
        LOG.warn("a history keeper did not save deleted values in time, they are removed revision={} limit-seconds={}", compactRevision,
                LONGEST_SAVING.toSeconds());
        saving = List.of();
        removedRevision = compactRevision;
        return false;
    }

    private void ask(long compactRevision, long newestRevision, long nowNanos) {
        askedRevision = compactRevision;
        if (saving.stream().allMatch(CompletableFuture::isDone)) {
            saveUntilNanos = nowNanos + LONGEST_SAVING.toNanos(); // otherwise frequent compactions would wait for ever
        }
        List<CompletableFuture<?>> asked = new ArrayList<>();
        if (!keepers.isEmpty()) {
            tell(nowNanos, newestRevision);
            call(keeper -> asked.add(keeper.compacting(compactRevision).toCompletableFuture()));
        }
        saving = asked;
    }

    /** Calls code of other bundles, whose errors must not end the node. */
    private void call(Consumer<HistoryKeeper> call) {
        for (HistoryKeeper keeper : List.copyOf(keepers)) {
            try {
                call.accept(keeper);
            } catch (RuntimeException | LinkageError failure) {
                LOG.warn("a history keeper failed and is not called again", failure);
                keepers.remove(keeper);
            }
        }
    }
}
