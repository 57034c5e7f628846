package io.tenon.history;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.tenon.api.RefusedException;
import io.tenon.api.history.DeletedGroup.Request;
import io.tenon.api.history.RestoreRequest.Mode;
import io.tenon.api.kv.KeyHistory;
import io.tenon.api.kv.KeyHistory.DeletedKey;
import io.tenon.api.kv.KeyHistory.DeletedPage;
import io.tenon.api.kv.KeyHistory.Place;
import io.tenon.history.DeletedGroups.Group;
import io.tenon.spi.history.HistoryKeeper;
import io.tenon.spi.history.HistoryKeeper.Deletion;
import io.tenon.spi.history.HistoryKeeper.News;
import io.tenon.spi.history.KeyInterpreter.Action;
import io.tenon.wire.mvccpb.KeyValue;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;
import java.util.function.ObjLongConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records deletions and times of revisions, and saves values into the recycle bin. Called by one thread, which may block on the disk; other threads read
 * {@link #groups}.
 */
final class DeletionRecorder implements Closeable {
    private static final Logger LOG = LoggerFactory.getLogger(DeletionRecorder.class);

    /** The names of keys that went with their lease may take this part of the size of the bin, in addition. */
    private static final int LEASED_PART_OF_BIN = 16;

    private final KeyHistory history;
    private final Supplier<LongPredicate> leases;
    private final RevisionTimes times;
    private final GroupFile file;
    private final DeletedGroups deletedGroups;
    private final RecycleBin bin;
    private final RecycleBin leasedNames;
    private final PastPurges purges;
    private final EarlierVersions earlier;
    private final MissedRevisions missed;
    /** The first of the missed revisions, while it is being read. */
    private Optional<Gap> gap = Optional.empty();
    /** The bin has the values up to this revision. */
    private long savedRevision;
    /** The last news were late, and no revision has a time yet. The members of a new cluster get their first news live. */
    private boolean isJoining;
    /** Deletions up to this revision are recorded, or are among the missed revisions. */
    private long recordedRevision;
    /** True until the first saving. That may repeat a compaction which had removed some rows before a crash. */
    private boolean mayBeRepeated = true;
    private final SingleDeletions singles = new SingleDeletions();
    /** The numbers of the groups whose values the last call of {@link #forget} did not find. */
    private Set<Long> withoutSource = Set.of();
    /** The numbers of the lines whose purge is incomplete. */
    private final Set<Long> pinned = ConcurrentHashMap.newKeySet();
    private volatile List<Group> groups;

    /**
     * @param history to read missed deletions and values from
     * @param leases  returns a test for whether a lease exists now
     */
    DeletionRecorder(KeyHistory history, Supplier<LongPredicate> leases, Files files, EarlierVersions earlier) throws IOException {
        this.history = history;
        this.earlier = earlier;
        this.leases = leases;
        times = files.times;
        file = files.file;
        bin = files.bin;
        leasedNames = bin.openBeside("leased", LEASED_PART_OF_BIN);
        purges = new PastPurges(bin.sibling("purges"), bin.purgedRevision(), bin.keyring());
        missed = files.missed;
        deletedGroups = file.groups();
        groups = deletedGroups.all();
        savedRevision = bin.purgedRevision();
        // Revisions that were applied late have no time, so the other files may know later ones.
        recordedRevision = LongStream.concat(LongStream.of(times.lastRevision(), missed.lastRevision(), savedRevision),
                groups.stream().mapToLong(Group::lastRevision)).max().orElseThrow();
    }

    /** The files that the recorder writes. */
    record Files(RevisionTimes times, GroupFile file, RecycleBin bin, MissedRevisions missed) {
    }

    /** Recorded deletions, oldest first. */
    List<Group> groups() {
        return groups;
    }

    /** Callable from any thread. */
    EarlierVersions earlier() {
        return earlier;
    }

    /** Callable from any thread. */
    SpecChanges changes() {
        return earlier.changes();
    }

    /**
     * The plain keys that went with their lease, so that an undo can name them. Their values are not kept: a lease is often meant to end a secret. Callable
     * from any thread.
     */
    RecycleBin leasedNames() {
        return leasedNames;
    }

    /** Visits the keys of {@link #leasedNames} from a revision on, each with the revision of its end. Callable from any thread. */
    void visitLeased(long fromRevision, ObjLongConsumer<ByteString> visitor) throws IOException {
        try (RecycleBin.Values ended = leasedNames.read(Place.of(fromRevision), Long.MAX_VALUE)) {
            ended.forEachRemaining(deleted -> visitor.accept(keyValue(deleted).getKey(), deleted.place().revision()));
        }
    }

    /** Callable from any thread. */
    PastPurges purges() {
        return purges;
    }

    /** An index of {@link #groups}. Callable from any thread. */
    GroupIndex index() {
        return new GroupIndex(groups, singles::mayContain);
    }

    /** Records what happened. Revisions that were recorded before are left out: a restart applies some of them again. */
    void record(News news, long seconds) throws IOException {
        long known = recordedRevision;
        boolean late = news.timing() == HistoryKeeper.Timing.UNKNOWN;
        singles.add(news);
        isJoining = late && times.lastRevision() == 0;
        skipCompactionsBeforeJoining();
        if (news.completeAfter() > known || late) {
            times.pause(); // revisions were missed or come late, for example by a snapshot
        }
        long from = Math.max(known + 1, history.deletedFrom());
        // Late revisions leave no time, so after a restart only the bin may know that they were recorded.
        noteUnseen(Math.max(known, bin.completeRevision()) + 1, Math.min(news.completeAfter(), from - 1), seconds);
        if (from <= news.completeAfter()) {
            missed.add(new MissedRevisions.Span(from, news.completeAfter(), seconds));
        }
        for (Deletion deletion : news.deletions()) {
            if (deletion.revision() > known) {
                addToGroup(seconds, deletion, late ? Request.UNKNOWN : request(deletion));
            }
        }
        recordedRevision = Math.max(known, news.revision());
        if (!news.deletions().isEmpty()) {
            publish();
        }
        if (!late) {
            times.add(seconds, news.completeAfter()); // ends a pause, so that the later revisions have a time
            times.add(seconds, news.revision());
        }
    }

    /**
     * A new member may get the whole log, with values that the others have purged. So it saves nothing of the compactions that it applies while it first
     * catches up.
     */
    private void skipCompactionsBeforeJoining() {
        if (isJoining) {
            savedRevision = Math.max(savedRevision, history.compactRevision());
        }
    }

    /** A compaction has removed the rows of these revisions, both included, before their deletions were recorded. */
    private void noteUnseen(long fromRevision, long toRevision, long seconds) throws IOException {
        if (fromRevision <= toRevision) {
            missed.addUnseen(new MissedRevisions.Span(fromRevision, toRevision, seconds));
        }
    }

    /** Callable from any thread. */
    List<MissedRevisions.Span> unseen() {
        return missed.unseen();
    }

    /** Lines up to this revision may have been dropped; 0 if none was. Callable from any thread. */
    long droppedRevision() {
        return deletedGroups.droppedRevision();
    }

    private void addToGroup(long seconds, Deletion deletion, Request request) throws IOException {
        Optional<Action> action = deletion.keys() == 1 ? earlier.interpretation().action(deletion.revision(), deletion.first()) : Optional.empty();
        if (action.isPresent()) {
            file.save(deletedGroups.add(seconds, deletion, request, action.get()));
        } else if (deletion.keys() == 1 && earlier.interpretation().isRoutine(deletion.revision(), deletion.first())) {
            file.save(deletedGroups.addRoutine(seconds, deletion, request));
        } else {
            file.save(deletedGroups.add(seconds, deletion, request));
        }
    }

    /** Records how far a restore has undone groups. That is durable on return. */
    void mark(List<UndoneLines.Mark> marks) throws IOException {
        for (UndoneLines.Mark mark : marks) {
            Optional<Group> changed = deletedGroups.markUndone(mark.group(), mark.undone());
            if (changed.isPresent()) {
                file.saveMarks(changed.get());
            }
        }
        publish();
        file.sync();
    }

    private static Request request(Deletion deletion) {
        return deletion.request() == HistoryKeeper.Request.TRANSACTION ? Request.TRANSACTION : Request.RANGE;
    }

    private void publish() throws IOException {
        groups = deletedGroups.all();
        file.flush(deletedGroups);
    }

    /** Whether deletions are still to be found that were made while this bundle did not run. */
    boolean hasGap() {
        return !missed.isEmpty();
    }

    /** Reads a piece of the rows of that time, and returns how long that took. */
    Duration readGap() throws IOException {
        long startNanos = System.nanoTime();
        Gap now = gap.orElseGet(() -> new Gap(missed.first(), leases.get()));
        gap = Optional.of(now);
        long readable = history.deletedFrom();
        if (now.place.revision() < readable) {
            noteUnseen(now.place.revision(), Math.min(now.toRevision, readable - 1), now.seconds);
            now.place = Place.of(readable);
        }
        Optional<Place> next = now.place.revision() > now.toRevision ? Optional.empty() : now.read(history.deleted(now.place, now.toRevision));
        if (next.isPresent()) {
            now.place = next.get();
        } else {
            now.end();
            gap = Optional.empty();
        }
        // In this order: after a crash a piece is rather found twice than never.
        publish();
        file.sync();
        missed.readBefore(next.map(Place::revision).orElse(now.toRevision + 1));
        return Duration.ofNanos(System.nanoTime() - startNanos);
    }

    /** Saves the values of the deletions that a compaction is about to remove. They are durable on return. */
    void save(long revision) throws IOException {
        while (hasGap() && missed.first().from() <= revision) {
            readGap();
        }
        skipCompactionsBeforeJoining();
        // The compaction before may not have removed its rows yet.
        long from = Math.max(history.deletedFrom(), savedRevision + 1);
        List<Group> due = groups.stream().filter(group -> group.overlaps(from, revision)).toList();
        if (bin.size().limitBytes() > 0 && from <= revision) {
            long startNanos = System.nanoTime();
            // Only its record tells the deletion of a key with a lease from the end of that lease.
            var recorded = new CompleteRevisions.Span(from, Math.min(revision, recordedRevision));
            // A start may apply many compactions again, and join them. Values that they have saved must not displace others, or return after their removal.
            long unsaved = bin.completeRevision() + 1;
            Due span = new Due(from, revision, unsaved, earlier.new Saving(revision), changes().new Saving(recorded));
            try (RecycleBin.Writer writer = bin.new Writer(); RecycleBin.Writer names = leasedNames.new Writer()) {
                long savedKeys = save(due, writer, names, span);
                writer.finish();
                names.finish();
                savedRevision = revision;
                if (mayBeRepeated && savedKeys < due.stream().filter(group -> group.firstRevision() >= from && group.lastRevision() <= revision)
                        .mapToLong(Group::keys).sum()) {
                    span.changes.giveUp();
                } else {
                    bin.markComplete(Math.max(recorded.from(), unsaved), recorded.to());
                    leasedNames.markComplete(Math.max(recorded.from(), unsaved), recorded.to());
                }
                mayBeRepeated = false;
                span.finishVersions();
                writer.checkAllKept();
            }
            if (!due.isEmpty()) {
                LOG.info("saved values of deleted keys before a compaction revision={} bin-bytes={} took-ms={}", revision, bin.size().sizeBytes(),
                        TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos));
            }
        }
        expire(Instant.now());
    }

    /**
     * The revisions whose deletions a compaction removes, both included, and the collectors of earlier versions.
     *
     * @param unsaved the bin needs values from this revision on. The collectors get all, because a crash may have come before they finished
     */
    private record Due(long from, long revision, long unsaved, EarlierVersions.Saving versions, SpecChanges.Saving changes) {

        /** @param group empty if its line was dropped */
        void collect(KeyValue deleted, Optional<Group> group) {
            changes.add(deleted);
            if (group.map(Group::isOfSingleKeys).orElse(true)) {
                versions.add(deleted);
            }
        }

        /** A compaction does not wait for ever, so the versions that an undelete needs come first. */
        void finishVersions() throws IOException {
            try (Closeable _ = changes::finish) {
                versions.finish();
            }
        }
    }

    /** Removes the values that are too old. */
    void expire(Instant now) throws IOException {
        for (RecycleBin each : bins()) {
            each.trim(now);
        }
    }

    /** Callable from any thread. */
    List<RecycleBin> bins() {
        return List.of(bin, leasedNames, earlier.bin(), changes().bin());
    }

    /** Rewrites the files beside the bins with the current key. Durable on return. */
    void rewriteRecords() throws IOException {
        purges.rewrite();
        file.rewrite(deletedGroups);
    }

    /** Returns the number of saved keys that have a line. The others are saved too, because each may be the second deletion of a key. */
    private long save(List<Group> due, RecycleBin.Writer writer, RecycleBin.Writer names, Due span) throws IOException {
        long savedKeys = 0;
        GroupIndex index = new GroupIndex(due, singles::mayContain);
        Optional<Place> place = Optional.of(Place.of(span.from));
        while (place.isPresent()) {
            DeletedPage page;
            try {
                page = history.deleted(place.get(), span.revision);
            } catch (RefusedException compacted) {
                writer.finish(); // the time is over, but these values are saved
                throw compacted;
            }
            for (DeletedKey key : page.keys()) {
                KeyValue kv = keyValue(key);
                Optional<Group> group = index.find(key.place().revision(), kv.getKey());
                boolean isUnsaved = key.place().revision() >= span.unsaved;
                if (group.isEmpty() && kv.getLease() != 0) {
                    if (isUnsaved && earlier.interpretation().of(kv.getKey()).flatMap(known -> known.kind(kv)).isEmpty()) {
                        names.add(new DeletedKey(key.place(), kv.toBuilder().clearValue().build().toByteString()));
                    }
                    continue;
                }
                savedKeys += group.isPresent() ? 1 : 0;
                boolean isExpendable = earlier.interpretation().isExpendable(kv);
                if (isUnsaved && isExpendable) {
                    writer.addExpendable(key, kv.getKey());
                } else if (isUnsaved) {
                    writer.add(key);
                }
                if (!isExpendable) {
                    span.collect(kv, group);
                }
            }
            place = page.next();
        }
        return savedKeys;
    }

    /**
     * Removes deleted keys from the bin and the records, or plans that. Values go first: after a crash the record is still there, so the purge of a deletion
     * can be repeated by its number.
     */
    KeyPurge purge(PurgeTarget target, Mode mode) throws IOException {
        long saved = Math.max(savedRevision, Math.min(history.deletedFrom() - 1, history.revision()));
        List<Group> changeable = target instanceof PurgeTarget.Line ? groups.stream().filter(this::isRemovable).toList() : groups;
        KeyPurge purge = new KeyPurge(target, changeable, index(), saved);
        purge.plan(bin, earlier, leasedNames);
        if (mode == Mode.WRITE) {
            purges.add(purge.removed(), saved);
            savedRevision = saved;
            changes().bin().purge(purge::purgesEarlier, saved);
            earlier.bin().purge(purge::purgesEarlier, saved);
            leasedNames.purge(purge::purges, saved);
            bin.purge(purge::purges, saved);
            purge.change(deletedGroups);
            publish();
        }
        return purge;
    }

    /** Keeps a line until {@link #unpin} or a restart, even without its values, unless its keys are purged by name. Callable from any thread. */
    void pin(long number) {
        pinned.add(number);
    }

    /** Callable from any thread. */
    void unpin(long number) {
        pinned.remove(number);
    }

    private boolean isRemovable(Group group) {
        return !pinned.contains(group.number());
    }

    /**
     * Removes the deletions whose values no source has, neither now nor at the call before: a snapshot that was being written is listed only later. Their names
     * have left the disk on return.
     *
     * @param isElsewhere true for a group whose values the backup or a snapshot may have; does not block
     */
    void forget(Predicate<Group> isElsewhere) throws IOException {
        long readable = history.deletedFrom();
        List<Group> lost = groups.stream().filter(group -> group.lastRevision() < readable && !bin.has(group.firstRevision(), group.lastRevision()))
                .filter(isElsewhere.negate()).filter(this::isRemovable).toList();
        List<Group> gone = lost.stream().filter(group -> withoutSource.contains(group.number())).toList();
        withoutSource = lost.stream().map(Group::number).collect(Collectors.toSet());
        if (!gone.isEmpty()) {
            deletedGroups.drop(gone);
            publish();
        }
    }

    static KeyValue keyValue(DeletedKey deleted) {
        try {
            return KeyValue.parseFrom(deleted.kv());
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("the value that was deleted in revision " + deleted.place().revision() + " is no KeyValue", e);
        }
    }

    /** Records that nothing was missed up to this time. Called before {@link #close}. */
    void end(long seconds) throws IOException {
        times.end(seconds);
    }

    @Override
    public void close() throws IOException {
        try (times) {
            file.close();
        }
    }

    /** Revisions whose deletions were not told: they are read from the rows, a piece at a time. */
    private final class Gap {
        private final long toRevision;
        private final long seconds;
        private final LongPredicate leaseExists;
        private Place place;
        private OptionalLong revision = OptionalLong.empty();
        private final List<ByteString> keys = new ArrayList<>();
        private long count;

        Gap(MissedRevisions.Span span, LongPredicate leaseExists) {
            place = Place.of(span.from());
            toRevision = span.to();
            seconds = span.seconds();
            this.leaseExists = leaseExists;
        }

        Optional<Place> read(DeletedPage page) throws IOException {
            for (DeletedKey deleted : page.keys()) {
                KeyValue kv = keyValue(deleted);
                if (kv.getLease() == 0 || leaseExists.test(kv.getLease())) {
                    add(deleted.place().revision(), kv.getKey());
                }
            }
            if (page.next().isPresent() && page.next().get().revision() > revision.orElse(Long.MAX_VALUE)) {
                end();
            }
            return page.next();
        }

        private void add(long of, ByteString key) throws IOException {
            if (revision.orElse(of) != of) {
                end();
            }
            revision = OptionalLong.of(of);
            count++;
            if (keys.size() == 2) {
                keys.removeLast();
            }
            keys.add(key); // the first and the last one: a range is deleted in key order
        }

        void end() throws IOException {
            if (revision.isPresent()) {
                Deletion deletion = new Deletion(revision.getAsLong(), count, keys.getFirst(), keys.getLast(), HistoryKeeper.Request.RANGE, "");
                addToGroup(seconds, deletion, Request.UNKNOWN);
            }
            revision = OptionalLong.empty();
            keys.clear();
            count = 0;
        }
    }
}
