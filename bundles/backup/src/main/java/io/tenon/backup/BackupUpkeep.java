package io.tenon.backup;

import io.tenon.api.backup.BackupStatus;
import io.tenon.api.backup.ChangeFeed.StoreView;
import io.tenon.backup.archive.BackupFile;
import io.tenon.backup.archive.BackupStore;
import io.tenon.backup.archive.Catalog;
import io.tenon.backup.archive.FileUpload;
import io.tenon.backup.archive.Progress;
import io.tenon.backup.archive.Retention;
import io.tenon.backup.archive.Timeline;
import io.tenon.backup.archive.Verification;
import io.tenon.spi.storage.EngineClosedException;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The long work on a timeline: bases, verifications and the removal of old files. The member that uploads the changes does it. One thread calls the methods
 * that block, and is never interrupted; other threads read the state.
 */
final class BackupUpkeep {
    private static final Logger LOG = LoggerFactory.getLogger(BackupUpkeep.class);
    private static final Duration UPDATE_INTERVAL = Duration.ofSeconds(30);
    /** While another member saves the first base. */
    private static final Duration BASE_POLL_INTERVAL = Duration.ofSeconds(3);
    /** Only a listing of all files notices that some were removed. */
    private static final Duration LISTING_INTERVAL = Duration.ofHours(1);
    /** In an idle cluster no member takes the place of an uploader that has gone, so after this time any member saves a missing base. */
    private static final Duration UPLOADER_TIMEOUT = Duration.ofMinutes(10);
    private static final Duration ORPHAN_AGE = Duration.ofDays(1);
    private static final Duration UPLOAD_TIMEOUT = Duration.ofMinutes(1);
    private static final long POLL_MILLIS = 50;

    private final MemberState member;
    private final BackupSettings settings;
    private final ChangeUploader uploader;
    private final Host host;
    private volatile Optional<Summary> summary = Optional.empty();
    private volatile Optional<BackupStatus.Verification> verification = Optional.empty();
    private volatile Optional<String> activity = Optional.empty();

    private Optional<Catalog> catalog = Optional.empty();
    private long catalogHeadIndex;
    private long listedJoins;
    private Instant updated = Instant.EPOCH;
    private Instant listed = Instant.EPOCH;
    private Instant orphansRemoved = Instant.EPOCH;
    private Optional<BackupFile> keptBase = Optional.empty();
    /** The newest base and the changes after it do not give the member's state. */
    private boolean needsRepair;
    private boolean hasSavedLast;
    private final RetentionClock clock = new RetentionClock();

    /** What the threads of the backup provide. */
    interface Host {
        Instant now();

        boolean isStopped();

        BackupStore store() throws IOException;

        /** Has the waiting changes uploaded without the usual delay, and returns after this time at the latest. */
        void hurryUpload(long millis) throws InterruptedException;
    }

    /**
     * The timeline as it was listed last.
     *
     * @param recoverableIndex the end of the last range
     */
    record Summary(Timeline.Name timeline, List<BackupStatus.Range> ranges, List<BackupStatus.Gap> gaps, long sizeBytes, long recoverableIndex,
                   Optional<Instant> newestBase) {
    }

    /** How much a verification reads. */
    enum Scope {
        /** The newest base, and the changes after it. */
        CURRENT_STATE,
        ALL_OBJECTS
    }

    BackupUpkeep(MemberState member, BackupSettings settings, ChangeUploader uploader, Host host) {
        this.member = member;
        this.settings = settings;
        this.uploader = uploader;
        this.host = host;
    }

    Optional<Summary> summary() {
        return summary;
    }

    Optional<BackupStatus.Verification> verification() {
        return verification;
    }

    Optional<String> activity() {
        return activity;
    }

    /** Does the next thing that is due. */
    void step() throws IOException, InterruptedException {
        if (uploader.joined().isEmpty()) {
            return;
        }
        try {
            BackupFile head = joined().head();
            refresh(head);
            if (uploader.isUploader()) {
                // First, because a full target takes no base before; and a target that refuses deletions still gets bases.
                try {
                    removeOld();
                } finally {
                    saveOrVerify(head);
                }
            } else if (lacksBase() && isOlder(head.point().time(), UPLOADER_TIMEOUT)) {
                save();
            }
        } finally {
            activity = Optional.empty();
        }
    }

    /** If both are due they take turns, so that one which takes long or fails does not starve the other. */
    private void saveOrVerify(BackupFile head) throws IOException, InterruptedException {
        hasSavedLast = lacksBase() || needsRepair || isBaseDue(head) && !(hasSavedLast && isVerificationDue());
        if (hasSavedLast) {
            save();
        } else if (isVerificationDue()) {
            verify(verification.flatMap(BackupStatus.Verification::failure).isPresent() ? Scope.ALL_OBJECTS : Scope.CURRENT_STATE);
        }
    }

    private boolean lacksBase() {
        return catalog.orElseThrow().recoverableIndex() < catalogHeadIndex;
    }

    private TimelineChoice.Joined joined() throws IOException {
        return uploader.joined().orElseThrow(() -> new IOException("the backup is not connected to its target yet"));
    }

    private boolean isOlder(Instant time, Duration age) {
        return Duration.between(time, host.now()).abs().compareTo(age) >= 0;
    }

    private void refresh(BackupFile head) throws IOException {
        boolean isCurrent = catalog.isPresent() && catalog.get().timeline().name().equals(joined().timeline().name());
        if (!isCurrent || listedJoins != uploader.joins() || isOlder(listed, LISTING_INTERVAL)) {
            listAll();
            return;
        }
        if (uploader.gapIndex() > catalogHeadIndex) {
            listAll();
        } else if (lacksBase() ? isOlder(updated, BASE_POLL_INTERVAL) : head.index() != catalogHeadIndex && isOlder(updated, UPDATE_INTERVAL)) {
            long headIndex = joined().head().index();
            catalog.get().update();
            publish(headIndex);
        }
    }

    private Catalog listAll() throws IOException {
        long joins = uploader.joins();
        TimelineChoice.Joined now = joined();
        if (catalog.filter(old -> !old.timeline().name().equals(now.timeline().name())).isPresent()) {
            verification = Optional.empty();
        }
        catalog = Optional.of(Catalog.of(now.timeline()));
        publish(now.head().index());
        if (catalog.get().headIndex() < now.head().index()) {
            uploader.doubtHead();
            listed = Instant.EPOCH;
            throw new IOException("the target has lost the changes up to revision " + now.head().revision());
        }
        listed = host.now();
        listedJoins = joins;
        return catalog.get();
    }

    /** @param headIndex was in the target before the listing began */
    private void publish(long headIndex) {
        Catalog now = catalog.orElseThrow();
        catalogHeadIndex = headIndex;
        updated = host.now();
        summary = Optional.of(new Summary(now.timeline().name(), now.ranges(), now.gaps(), now.sizeBytes(), now.recoverableIndex(),
                now.bases().isEmpty() ? Optional.empty() : Optional.of(now.bases().getLast().point().time())));
        now.hashes().stream().max(Comparator.comparingLong(BackupFile::epochMillis))
                .filter(file -> verification.map(own -> own.point().time().isBefore(file.point().time())).orElse(true))
                .ifPresent(file -> verification = Optional.of(new BackupStatus.Verification(file.point(), file.kind() == BackupFile.Kind.VERIFIED
                        ? Optional.empty() : Optional.of("it has failed on member " + Long.toHexString(file.member()) + "; 'backup verify' shows the cause"))));
    }

    private boolean isBaseDue(BackupFile head) {
        BackupFile newest = catalog.orElseThrow().bases().getLast();
        return settings.baseEvery().isPositive() && head.index() > newest.index() && isOlder(newest.point().time(), settings.baseEvery());
    }

    private boolean isVerificationDue() {
        return settings.verifyEvery().isPositive() && verification.map(last -> isOlder(last.point().time(), settings.verifyEvery())).orElse(true);
    }

    private Progress progress() {
        return new Progress(line -> activity = Optional.of(line));
    }

    /** Saves a base. */
    BackupFile save() throws IOException, InterruptedException {
        TimelineChoice.Joined before = joined();
        long beginNanos = System.nanoTime();
        activity = Optional.of("saving a base");
        BackupFile base;
        try (StoreView view = member.view()) {
            BackupFile.State state = MemberState.stateOf(view, before.head().index());
            // Members find the head of a timeline by its newest base, so no base may be ahead of the changes.
            awaitUpload(before, state.position().index());
            host.store().announce(before.timeline().name());
            base = new FileUpload(before.timeline()).base(BackupFile.draft(BackupFile.Kind.BASE, state.position().index(), state,
                    member.backlog().node().memberId()), view.rows(), member.diskGuard(bytes -> activity = Optional.of(
                            String.format(Locale.ROOT, "saving a base: %,d MiB uploaded", bytes >> 20))));
        } catch (EngineClosedException replaced) {
            throw new IOException("the storage engine was replaced during the upload", replaced);
        } finally {
            activity = Optional.empty();
        }
        needsRepair = false;
        LOG.info("saved a base of the backup revision={} bytes={} took-ms={}", base.revision(), base.size().totalBytes(),
                TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - beginNanos));
        listAll();
        return base;
    }

    private void awaitUpload(TimelineChoice.Joined before, long index) throws IOException, InterruptedException {
        long endNanos = System.nanoTime() + UPLOAD_TIMEOUT.toNanos();
        while (joined().head().index() < index) {
            if (host.isStopped() || System.nanoTime() - endNanos > 0) {
                throw new IOException("the newest changes were not uploaded within " + UPLOAD_TIMEOUT.toSeconds() + " s");
            }
            host.hurryUpload(POLL_MILLIS);
        }
        if (!joined().timeline().name().equals(before.timeline().name())) {
            throw new IOException("the timeline has changed meanwhile");
        }
    }

    private void removeOld() throws IOException {
        Instant from = clock.trustedTime(host.now(), System.nanoTime(), catalog.orElseThrow().bases(), settings.baseEvery()).minus(settings.keep());
        List<BackupFile> old = Catalog.basesUntil(catalog.orElseThrow().bases(), from);
        long removed = 0;
        // If that base is damaged nothing is removed, and it is not read again.
        if (settings.keep().isPositive() && old.size() > 1 && !keptBase.equals(Optional.of(old.getLast()))) {
            removed = new Retention(listAll(), progress()).keepFrom(from);
            keptBase = Optional.of(old.getLast());
        } else if (isOlder(orphansRemoved, ORPHAN_AGE)) {
            removed = new Retention(catalog.orElseThrow(), progress()).removeOrphans(host.now().minus(ORPHAN_AGE));
            orphansRemoved = host.now();
        }
        if (removed > 0) {
            LOG.info("removed objects of the backup that no recoverable point needs objects={}", removed);
            listAll();
        }
    }

    /** Returns the result; a fault of the backup is no exception. */
    BackupStatus.Verification verify(Scope scope) throws IOException, InterruptedException {
        try {
            TimelineChoice.Joined before = joined();
            activity = Optional.of("verifying: hashing the member's state");
            MemberState.Hashed own = member.hash(before.head().index(), host::isStopped);
            awaitUpload(before, own.state().position().index());
            Verification check = new Verification(listAll(), settings.createFolder(), progress());
            check.checkHoles();
            needsRepair = !check.compare(own.state().position(), own.hash());
            if (scope == Scope.ALL_OBJECTS) {
                check.checkObjects();
            }
            return record(own, check.faults());
        } finally {
            activity = Optional.empty();
        }
    }

    private BackupStatus.Verification record(MemberState.Hashed own, List<String> faults) throws IOException {
        BackupFile draft = BackupFile.draft(faults.isEmpty() ? BackupFile.Kind.VERIFIED : BackupFile.Kind.FAILED, own.state().position().index(), own.state(),
                member.backlog().node().memberId());
        BackupStatus.Verification result = new BackupStatus.Verification(draft.point(), Optional.of(String.join("; ", faults)).filter(_ -> !faults.isEmpty()));
        verification = Optional.of(result);
        result.failure().ifPresentOrElse(failure -> LOG.error("the verification of the backup has failed error=\"{}\"", failure),
                () -> LOG.info("verified the backup revision={} keys={}", draft.revision(), own.hash().keys()));
        // An idle cluster uploads nothing.
        List<BackupFile> hashes = catalog.orElseThrow().hashes();
        if (hashes.stream().max(Comparator.comparingLong(BackupFile::epochMillis)).filter(last -> last.index() == draft.index() && last.kind() == draft.kind())
                .isEmpty()) {
            new FileUpload(joined().timeline()).hash(draft, own.hash());
        }
        return result;
    }
}
