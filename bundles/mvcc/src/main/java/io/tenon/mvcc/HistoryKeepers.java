package io.tenon.mvcc;

import io.tenon.api.proposal.Proposals;
import io.tenon.mvcc.CatchUpCheck.Role;
import io.tenon.mvcc.read.MvccView;
import io.tenon.spi.history.HistoryKeeper;
import io.tenon.spi.history.HistoryKeeper.Deletion;
import io.tenon.spi.state.RevisionConsumer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells history keepers what was deleted, and has compactions wait until they have saved values, and until each {@link RevisionConsumer} has read its
 * revisions. Puts cost nothing here, and a deletion a short note. Owned by the apply loop; other threads add and remove keepers, note their reads, and ask
 * which rows are removed.
 */
final class HistoryKeepers {
    /** A compaction waits this long after the start of its wait, or after the last read of its rows by a consumer. */
    static final Duration LONGEST_SAVING = Duration.ofSeconds(30);
    /** The limit of the whole wait, so that a slow client cannot keep a full store from shrinking. */
    static final Duration MAX_WAIT = Duration.ofMinutes(5);
    /** Bundles of keepers start some seconds after the keyspace. */
    static final Duration LONGEST_START = Duration.ofSeconds(30);
    private static final Logger LOG = LoggerFactory.getLogger(HistoryKeepers.class);

    /** Bundles start in any order, so each kind of keeper has its own news: the backup must not use up the notes that wait for the recycle bin. */
    private final KeeperGroup ofDeletions;
    private final KeeperGroup ofRevisions;
    private final boolean keeperExpected;
    /** Time of the first tick since the keyspace was restored. */
    private OptionalLong startNanos = OptionalLong.empty();
    private final CatchUpCheck catchUp;
    /**
     * The last compaction that keepers were asked about. It waits while it is above {@link #removedRevision}. Later ones are asked about after it, so that each
     * wait has its own limits, and frequent compactions do not change the question before consumers have answered it.
     */
    private long askedRevision = MvccView.NEVER_COMPACTED;
    private List<CompletableFuture<?>> saving = List.of();
    private long waitStartNanos;
    private long progressNanos;
    /** Of the reads since the last tick of a wait. */
    private final AtomicLong lowestReadRevision = new AtomicLong(Long.MAX_VALUE);
    /** No row from this revision on is removed. Unlike {@link #removedRevision}, it allows for a compaction that a restored store has partly carried out. */
    private volatile long retainedRevision = MvccView.NEVER_COMPACTED;
    /** Rows of deleted keys may be gone up to this revision. */
    private volatile long removedRevision = MvccView.NEVER_COMPACTED;

    /** @param records exist if a keeper of deletions ran on this member before: then compactions wait for its start, too */
    HistoryKeepers(Path records, Proposals proposals) {
        catchUp = new CatchUpCheck(proposals);
        ofDeletions = new KeeperGroup(KeeperGroup.Content.DELETIONS, catchUp);
        ofRevisions = new KeeperGroup(KeeperGroup.Content.ONLY_REVISIONS, catchUp);
        keeperExpected = Files.exists(records);
    }

    void add(HistoryKeeper keeper) {
        (keeper.followsDeletions() ? ofDeletions : ofRevisions).add(keeper);
    }

    void remove(HistoryKeeper keeper) {
        ofDeletions.remove(keeper);
        ofRevisions.remove(keeper);
    }

    /** Compactions have begun to remove rows up to this revision. */
    long removedRevision() {
        return removedRevision;
    }

    long retainedRevision() {
        return retainedRevision;
    }

    /** A consumer has read rows of this revision. */
    void noteRead(long revision) {
        lowestReadRevision.accumulateAndGet(revision, Math::min);
    }

    /** The keyspace was read from its rows, or taken over. */
    void restored(Keyspace keyspace) {
        ofDeletions.restart(keyspace.revision());
        ofRevisions.restart(keyspace.revision());
        askedRevision = keyspace.finishedCompactRevision();
        removedRevision = askedRevision;
        retainedRevision = keyspace.compactRevision();
        saving = List.of();
        startNanos = OptionalLong.empty();
        catchUp.restart();
    }

    void note(Deletion deletion) {
        ofDeletions.note(deletion);
    }

    /**
     * @param revision  the newest
     * @param isLearner of this member
     */
    void tick(long nowNanos, long revision, BooleanSupplier isLearner) {
        if (startNanos.isEmpty()) {
            startNanos = OptionalLong.of(nowNanos);
        }
        boolean hasNoKeeper = ofDeletions.isEmpty() && ofRevisions.isEmpty() && !isKeeperStarting(nowNanos);
        if (catchUp.tick(nowNanos, hasNoKeeper ? Role.UNRECORDED : isLearner.getAsBoolean() ? Role.LEARNER : Role.VOTER)) {
            ofDeletions.markLate(revision);
            ofRevisions.markLate(revision);
        }
        ofDeletions.tick(nowNanos, revision);
        ofRevisions.tick(nowNanos, revision);
    }

    private boolean isKeeperStarting(long nowNanos) {
        return keeperExpected && ofDeletions.isEmpty() && nowNanos - startNanos.orElse(nowNanos) < LONGEST_START.toNanos();
    }

    /**
     * Advances {@link #removedRevision} to the compactions whose rows need not stay. Rows stay while a keeper is starting or saving values, or a consumer has
     * yet to read a large revision. Called at each tick of an unfinished compaction.
     */
    void releaseRows(Keyspace keyspace, RevisionConsumer watchers, long nowNanos) {
        while (removedRevision < keyspace.compactRevision() && !isKeeperStarting(nowNanos)) {
            if (askedRevision == removedRevision) {
                ask(keyspace.compactRevision(), keyspace.revision(), nowNanos);
            }
            if (waits(watchers, nowNanos)) {
                return;
            }
            saving = List.of();
            removedRevision = askedRevision;
            retainedRevision = askedRevision;
        }
    }

    private boolean waits(RevisionConsumer watchers, long nowNanos) {
        boolean isUnread = isUnread(watchers, askedRevision);
        if (!isUnread && saving.stream().allMatch(CompletableFuture::isDone)) {
            return false;
        }
        if (lowestReadRevision.getAndSet(Long.MAX_VALUE) <= askedRevision) {
            progressNanos = nowNanos;
        }
        if (nowNanos - progressNanos < LONGEST_SAVING.toNanos() && nowNanos - waitStartNanos < MAX_WAIT.toNanos()) {
            return true;
        }
        LOG.warn("a compaction has waited too long for {}, and removes the rows revision={} waited-seconds={}",
                isUnread ? "a watcher or the backup to read a large revision" : "a history keeper to save deleted values", askedRevision,
                TimeUnit.NANOSECONDS.toSeconds(nowNanos - waitStartNanos));
        return false;
    }

    /** A compaction removes the previous values of its own revision too. */
    private boolean isUnread(RevisionConsumer watchers, long compactRevision) {
        if (retainedRevision == compactRevision) {
            return false;
        }
        boolean[] needed = {watchers.needsRevisions(retainedRevision, compactRevision + 1)};
        for (KeeperGroup group : List.of(ofDeletions, ofRevisions)) {
            group.call(keeper -> needed[0] |= keeper.needsRevisions(retainedRevision, compactRevision + 1));
        }
        return needed[0];
    }

    private void ask(long compactRevision, long newestRevision, long nowNanos) {
        askedRevision = compactRevision;
        waitStartNanos = nowNanos;
        progressNanos = nowNanos;
        List<CompletableFuture<?>> asked = new ArrayList<>();
        for (KeeperGroup group : List.of(ofDeletions, ofRevisions)) {
            group.tell(nowNanos, newestRevision);
            group.call(keeper -> asked.add(keeper.compacting(compactRevision).toCompletableFuture()));
        }
        saving = asked;
    }
}
