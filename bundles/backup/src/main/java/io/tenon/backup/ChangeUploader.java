package io.tenon.backup;

import io.tenon.api.backup.ChangeFeed;
import io.tenon.api.backup.ChangeFeed.Backlog;
import io.tenon.api.backup.ChangeFeed.Position;
import io.tenon.api.backup.ChangeFeed.StoreView;
import io.tenon.backup.archive.BackupFile;
import io.tenon.backup.archive.FileUpload;
import io.tenon.backup.archive.KeyRows;
import io.tenon.spi.storage.EngineClosedException;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.stream.LongStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Uploads the changes of the cluster. There is no lock among members: each one uploads what the target still lacks after a delay, and the member that has
 * written last has the shorter delay. Files of two members may overlap, which a recovery skips (ADR 51).
 *
 * <p>One thread calls {@link #step}, and is never interrupted. Other threads read the state.
 */
final class ChangeUploader implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ChangeUploader.class);
    /** Leaves time for a listing and an upload within 5 s, also after a failure of the member that uploads. */
    static final long UPLOADER_DELAY_MILLIS = 2_000;
    static final long STANDBY_DELAY_MILLIS = 3_500;
    private static final long MIN_INTERVAL_MILLIS = 200;
    /** Such a long delay behind the target may mean that the timeline is another cluster's. */
    private static final long BEHIND_TIMEOUT_MILLIS = 10_000;
    private static final long LEADER_TIMEOUT_MILLIS = 10_000;
    private static final long ORIGIN_TIMEOUT_MILLIS = 60_000;
    /** Leaves space for one more entry, so that most files are one object. */
    private static final long FILE_BYTES = FileUpload.PART_BYTES * 7L / 8;

    private final MemberState member;
    private final TimelineChoice choice;
    private final TargetConnection connection;
    private final LongSupplier wallMillis;
    private final AtomicLong lateRevision = new AtomicLong();
    private final AtomicLong uploadedBytes = new AtomicLong();
    /** The target has all changes up to its head, apart from recorded gaps. */
    private volatile Optional<TimelineChoice.Joined> joined = Optional.empty();
    /** Since when changes are missing that the feed no longer has; 0 if none are. */
    private volatile long missingSinceMillis;
    private volatile long waitingSinceMillis;
    private volatile long gapIndex;
    private volatile boolean isHeadDoubted;
    private final AtomicLong joins = new AtomicLong();
    /** When the member last had all committed entries. */
    private volatile long currentMillis;

    private Optional<FileUpload> upload = Optional.empty();
    private Optional<StoreView> origin = Optional.empty();
    /** The times of entries are unknown until the member has caught up. */
    private boolean isCatchingUp;
    private long lookedMillis;
    private long behindSinceMillis;

    /** What a listing has found beyond the head. */
    private enum Beyond {
        NOTHING,
        /** Changes that this member has not applied yet. */
        LATER_CHANGES,
        /** A hole that this member can close. */
        HOLE,
        /** The target lacks the head, or has changes that this member has not made. */
        OTHER_HISTORY
    }

    /** Whether a step waits for the delays. */
    enum Haste { USUAL, AT_ONCE }

    ChangeUploader(MemberState member, BackupSettings settings, TargetConnection connection, LongSupplier wallMillis) {
        this.member = member;
        this.connection = connection;
        this.wallMillis = wallMillis;
        choice = new TimelineChoice(member, settings);
        missingSinceMillis = wallMillis.getAsLong();
        currentMillis = missingSinceMillis;
    }

    /** Empty until the target has answered. */
    Optional<TimelineChoice.Joined> joined() {
        return joined;
    }

    /** Revisions up to this one were applied at an unknown time after their commit. */
    void lateUntil(long revision) {
        lateRevision.accumulateAndGet(revision, Math::max);
    }

    /** The end of the last gap that the head has passed; 0 if there was none. */
    long gapIndex() {
        return gapIndex;
    }

    /** A listing has not found the head, so the next step looks for the timeline again. */
    void doubtHead() {
        isHeadDoubted = true;
    }

    /** Grows whenever the member has looked for its timeline, which may then have changed in any way. */
    long joins() {
        return joins.get();
    }

    Optional<TimelineChoice.Loss> loss() {
        return choice.loss();
    }

    long uploadedBytes() {
        return uploadedBytes.get();
    }

    /** Present if the member has not reached the leader for some time: it then does not know which changes the cluster has. */
    Optional<Instant> cutOffSince() {
        return Optional.of(currentMillis).filter(millis -> wallMillis.getAsLong() - millis > LEADER_TIMEOUT_MILLIS).map(Instant::ofEpochMilli);
    }

    /** Does not wait for the answer. Called every few seconds, on a thread that the target cannot hold up. */
    void askLeader() {
        long nowMillis = wallMillis.getAsLong();
        member.whenCurrent(() -> currentMillis = nowMillis);
    }

    /** The age of the oldest change that is not known to be in the target. */
    Duration lag() {
        long oldestMillis = LongStream.of(missingSinceMillis, waitingSinceMillis, member.feed().backlog().map(Backlog::oldestEpochMillis).orElse(0L),
                cutOffSince().map(Instant::toEpochMilli).orElse(0L)).filter(millis -> millis > 0).min().orElse(Long.MAX_VALUE);
        return Duration.ofMillis(Math.max(0, wallMillis.getAsLong() - oldestMillis));
    }

    /**
     * Does what is due. After a failure the next step continues.
     *
     * @return true if the target was used
     */
    boolean step(Haste haste) throws IOException, InterruptedException {
        if (member.feed().backlog().isEmpty()) {
            return false;
        }
        followOrigin();
        if (isCatchingUp && haste == Haste.USUAL) {
            member.catchUp();
            lateUntil(member.backlog().applied().revision());
            isCatchingUp = false;
        }
        if (joined.isEmpty()) {
            if (haste == Haste.USUAL) {
                join();
            }
            return haste == Haste.USUAL;
        }
        if (haste == Haste.USUAL && isHeadDoubted) {
            join();
            return true;
        }
        if (!isDue(haste)) {
            return false;
        }
        // Under a high load the uploader writes several files a second. Files of others may overlap with these, so it need not list before each.
        if (haste == Haste.USUAL && isUploader() && behindSinceMillis == 0 && ageMillis(lookedMillis) < UPLOADER_DELAY_MILLIS
                && member.backlog().sizeBytes() >= FILE_BYTES && member.backlog().start().index() <= head().index()) {
            upload();
            return true;
        }
        lookedMillis = wallMillis.getAsLong();
        Beyond beyond = look();
        behindSinceMillis = beyond != Beyond.LATER_CHANGES ? 0 : behindSinceMillis == 0 ? lookedMillis : behindSinceMillis;
        if (beyond == Beyond.OTHER_HISTORY || behindSinceMillis != 0 && lookedMillis - behindSinceMillis > BEHIND_TIMEOUT_MILLIS) {
            behindSinceMillis = 0;
            join();
        } else if (beyond == Beyond.HOLE || beyond == Beyond.NOTHING && (haste == Haste.AT_ONCE ? oldestMillis() != 0 : isOwnTurn())) {
            upload();
        }
        return true;
    }

    private void followOrigin() {
        Optional<StoreView> taken = member.feed().takeOrigin();
        long headIndex = joined.map(now -> now.head().index()).orElse(-1L);
        if (taken.isPresent() || origin.filter(view -> view.position().index() <= headIndex
                || Math.abs(wallMillis.getAsLong() - view.epochMillis()) > ORIGIN_TIMEOUT_MILLIS).isPresent()) {
            close();
            origin = taken;
        }
        isCatchingUp |= taken.isPresent();
    }

    private void join() throws IOException, InterruptedException {
        TimelineChoice.Joined found = choice.join(connection.store());
        upload = Optional.of(new FileUpload(found.timeline()));
        gapIndex = 0;
        isHeadDoubted = false;
        joins.incrementAndGet();
        joined = Optional.of(found);
        advance(found.head());
        LOG.info("the continuous backup is connected timeline={} revision={}", found.timeline().name(), found.head().revision());
    }

    private BackupFile head() {
        return joined.orElseThrow().head();
    }

    private void advance(BackupFile file) {
        gapIndex = file.fromIndex() > head().index() ? file.index() : gapIndex;
        joined = Optional.of(new TimelineChoice.Joined(joined.orElseThrow().timeline(), file));
        member.feed().release(file.index());
        waitingSinceMillis = 0;
        missingSinceMillis = member.backlog().start().index() > file.index() ? missingSinceMillis : 0;
    }

    /** The time of the oldest change after the head; 0 if there is none. */
    private long oldestMillis() {
        Backlog backlog = member.backlog();
        if (backlog.start().index() <= head().index()) {
            waitingSinceMillis = backlog.oldestEpochMillis();
            return waitingSinceMillis;
        }
        if (missingSinceMillis == 0) {
            missingSinceMillis = waitingSinceMillis == 0 ? wallMillis.getAsLong() : waitingSinceMillis;
        }
        return missingSinceMillis;
    }

    /** Whether this member has written the head. */
    boolean isUploader() {
        return joined.filter(now -> now.head().member() == member.backlog().node().memberId()).isPresent();
    }

    /** The absolute value is for a clock that was set back. */
    private long ageMillis(long epochMillis) {
        return Math.abs(wallMillis.getAsLong() - epochMillis);
    }

    private boolean isDue(Haste haste) {
        if (haste == Haste.AT_ONCE) {
            return oldestMillis() != 0;
        }
        // A member that is not the uploader looks at the target early, too, so that it can release its buffer.
        return oldestMillis() != 0 && (isOwnTurn() || member.backlog().isUrgent())
                && (ageMillis(lookedMillis) >= MIN_INTERVAL_MILLIS || isUploader() && member.backlog().sizeBytes() >= FILE_BYTES);
    }

    private boolean isOwnTurn() {
        long oldestMillis = oldestMillis();
        Backlog backlog = member.backlog();
        return oldestMillis != 0 && (isUploader() ? ageMillis(oldestMillis) >= UPLOADER_DELAY_MILLIS || backlog.isUrgent() || backlog.sizeBytes() >= FILE_BYTES
                : ageMillis(oldestMillis) >= STANDBY_DELAY_MILLIS);
    }

    /** Moves the head over the files that other members have written. */
    private Beyond look() throws IOException {
        Beyond[] beyond = {Beyond.NOTHING};
        boolean[] hasHead = {false};
        joined.orElseThrow().timeline().changesAfter(head().index() - 1, file -> {
            hasHead[0] = true;
            Backlog backlog = member.backlog();
            if (file.index() > backlog.applied().index()) {
                beyond[0] = Beyond.LATER_CHANGES;
            } else if (member.feed().position(file.index()).map(own -> !own.mayEqual(file.end())).orElse(file.revision() > backlog.applied().revision())) {
                beyond[0] = Beyond.OTHER_HISTORY;
            } else if (file.fromIndex() > head().index() && backlog.start().index() <= head().index()) {
                beyond[0] = Beyond.HOLE;
            } else if (file.index() > head().index()) {
                advance(file);
                beyond[0] = Beyond.NOTHING;
            }
            return beyond[0] == Beyond.NOTHING || beyond[0] == Beyond.HOLE;
        });
        return hasHead[0] ? beyond[0] : Beyond.OTHER_HISTORY;
    }

    private void upload() throws IOException, InterruptedException {
        Backlog backlog = member.backlog();
        Optional<List<ChangeFeed.Entry>> read = member.feed().read(head().index(), FILE_BYTES);
        BackupFile written = read.isPresent() ? uploadEntries(read.get(), backlog) : uploadFromStore(backlog);
        uploadedBytes.addAndGet(written.size().totalBytes());
        advance(written);
    }

    /** Without entries, the file closes a hole in which no row was written. */
    private BackupFile uploadEntries(List<ChangeFeed.Entry> entries, Backlog before) throws IOException {
        BackupFile.State end = new BackupFile.State(before.applied(), wallMillis.getAsLong());
        if (!entries.isEmpty()) {
            ChangeFeed.Entry last = entries.getLast();
            end = new BackupFile.State(member.feed().position(last.index()).orElseGet(() -> new Position(last.index(), last.term(), last.revision(), 0)),
                    last.epochMillis());
        }
        if (end.position().anchor() == 0 && end.position().revision() == head().revision()) {
            // The feed knows no row from before the start.
            end = new BackupFile.State(new Position(end.position().index(), end.position().term(), head().revision(), head().end().anchor()),
                    end.epochMillis());
        }
        return upload.orElseThrow().changes(draft(BackupFile.Kind.CHANGES, head().index(), end), head(), entries, lateRevision.get());
    }

    private BackupFile draft(BackupFile.Kind kind, long fromIndex, BackupFile.State end) {
        return BackupFile.draft(kind, fromIndex, end, member.backlog().node().memberId());
    }

    /** The feed lacks changes after the head. The store still has their keys, unless a compaction has passed them. */
    private BackupFile uploadFromStore(Backlog before) throws IOException, InterruptedException {
        Optional<StoreView> atStart = origin.filter(view -> view.position().index() > head().index());
        if (atStart.isEmpty()) {
            close();
        }
        // After a failure the view of the origin is kept for the next attempt: a compaction may have followed it.
        StoreView view = atStart.isPresent() ? atStart.get() : member.view();
        try {
            BackupFile.State end = MemberState.stateOf(view, atStart.isPresent() ? 0 : before.applied().index());
            String reason = "a compaction had removed them from the store";
            try {
                if (KeyRows.compactRevision(view.rows()) <= head().revision() || end.position().revision() == head().revision()) {
                    return upload.orElseThrow().bridge(draft(BackupFile.Kind.BRIDGE, head().index(), end), head(), view.rows(), member.diskGuard(_ -> { }));
                }
            } catch (FileUpload.MissingRevisionException missing) {
                reason = missing.getMessage();
            }
            return recordGap(end, reason);
        } catch (EngineClosedException replaced) {
            close();
            throw new IOException("the storage engine was replaced during the upload", replaced);
        } finally {
            if (atStart.isEmpty()) {
                view.close();
            }
        }
    }

    private BackupFile recordGap(BackupFile.State end, String cause) throws IOException {
        String reason = "the changes after revision " + head().revision() + " were not in the buffer of member "
                + Long.toHexString(member.backlog().node().memberId()) + ", and " + cause;
        BackupFile marker = upload.orElseThrow().marker(draft(BackupFile.Kind.GAP, end.position().index(), end), reason);
        LOG.warn("the backup has a gap, and continues with a new base after-revision={} revision={} reason=\"{}\"", head().revision(), marker.revision(),
                reason);
        return marker;
    }

    /** Closes the view of the origin. Called on the thread of the steps. */
    @Override
    public void close() {
        origin.ifPresent(StoreView::close);
        origin = Optional.empty();
    }
}
