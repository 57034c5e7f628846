package io.tenon.backup;

import io.tenon.api.backup.BackupStatus;
import io.tenon.api.backup.ChangeFeed.StoreView;
import io.tenon.backup.archive.BackupFile;
import io.tenon.backup.archive.BackupStore;
import io.tenon.backup.archive.Catalog;
import io.tenon.backup.archive.DamageCheck;
import io.tenon.backup.archive.FailureText;
import io.tenon.backup.archive.FileUpload;
import io.tenon.backup.archive.Inventory;
import io.tenon.backup.archive.Progress;
import io.tenon.backup.archive.Retention;
import io.tenon.backup.archive.Timeline;
import io.tenon.backup.archive.TimelineExpiry;
import io.tenon.backup.archive.Verification;
import io.tenon.backup.rules.Action;
import io.tenon.backup.rules.Outcome;
import io.tenon.spi.storage.EngineClosedException;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the actions that list, save bases, verify and remove. Used by one thread, which is never interrupted, except for {@link #activity}; blocks. */
final class UpkeepExecutor implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(UpkeepExecutor.class);
    private static final String AGES_MEMORY = "ages";
    private static final int MAX_FAULTS = 100;

    private final BackupMember member;
    private final Surroundings surroundings;
    private final BooleanSupplier isStopped;
    private Held held = new Held.Nothing();
    private volatile Optional<String> activity = Optional.empty();

    /** What waits for the upload of the changes up to its state. */
    private sealed interface Held {

        record Nothing() implements Held {
        }

        record View(StoreView view, BackupFile.State state) implements Held {
        }

        record Hash(BackupMember.Hashed own) implements Held {
        }
    }

    UpkeepExecutor(BackupMember member, Surroundings surroundings, BooleanSupplier isStopped) {
        this.member = member;
        this.surroundings = surroundings;
        this.isStopped = isStopped;
    }

    /** The work that runs, with its progress. */
    Optional<String> activity() {
        return activity;
    }

    Outcome execute(Action.OfUpkeep action) throws IOException, InterruptedException {
        boolean holdsState = false;
        try {
            Outcome outcome = run(action);
            holdsState = outcome instanceof Outcome.StateHeld;
            return outcome;
        } catch (EngineClosedException replaced) {
            throw new IOException("the storage engine was replaced during the upload", replaced);
        } finally {
            if (!holdsState) {
                close();
            }
        }
    }

    private Outcome run(Action.OfUpkeep action) throws IOException, InterruptedException {
        return switch (action) {
            case Action.ReadAges _ -> new Outcome.AgesRead(surroundings.memory().read(AGES_MEMORY).orElse(""));
            case Action.WriteAges(String text) -> {
                surroundings.memory().write(AGES_MEMORY, text);
                yield new Outcome.Done();
            }
            case Action.Survey survey -> survey(survey);
            case Action.OpenView(long seenIndex) -> openView(seenIndex);
            case Action.HashState hashing -> {
                activity = Optional.of("verifying: hashing the member's state");
                BackupMember.Hashed own = member.hash(hashing.seenIndex(), isStopped);
                held = new Held.Hash(own);
                yield new Outcome.StateHeld(own.state().position().index());
            }
            case Action.GiveUp(String reason) -> new Outcome.Failed(reason);
            case Action.SaveBase save -> saveBase(save, (Held.View) held);
            case Action.Verify verify -> verify(verify, ((Held.Hash) held).own);
            case Action.CheckBase(Timeline.Name timeline, BackupFile base) -> checkBase(store().open(timeline), base);
            case Action.Remove(Timeline.Name timeline, BackupFile kept, List<BackupFile> bases) -> {
                Retention retention = new Retention(store().open(timeline));
                retention.removeBefore(kept, bases);
                LOG.info("removed expired objects of the backup objects={} before-revision={}", retention.removedCount(), kept.revision());
                yield new Outcome.Done();
            }
            case Action.RemoveOrphans(Timeline.Name timeline, Set<String> due, Optional<Long> owner) ->
                    new Outcome.Standing(new Retention(store().open(timeline)).removeOrphans(orphan -> due.contains(orphan.key())
                            || orphan.file().kind() == BackupFile.Kind.BASE && owner.equals(Optional.of(orphan.file().member()))));
            case Action.ExpireTimelines(Timeline.Name own, Set<String> due) ->
                    new Outcome.Standing(new TimelineExpiry(store()).expireBefore(own, due, surroundings.clocks().wallMillis().getAsLong()));
        };
    }

    private BackupStore store() throws IOException {
        return surroundings.store().get();
    }

    private Progress progress() {
        return new Progress(line -> activity = Optional.of(line));
    }

    private BackupFile draft(BackupFile.Kind kind, BackupFile.State state) {
        return BackupFile.draft(kind, state.position().index(), state, member.feed().backlog().orElseThrow().node().memberId());
    }

    private Outcome survey(Action.Survey survey) throws IOException {
        Timeline timeline = store().open(survey.timeline());
        Inventory inventory = survey.known().isPresent() ? Catalog.update(timeline, survey.known().get(), survey.unmarked())
                : Catalog.of(timeline, survey.unmarked()).inventory();
        new TimelineExpiry(store()).deleteNotices(survey.timeline());
        return new Outcome.Surveyed(inventory, store().timelines());
    }

    private Outcome openView(long seenIndex) throws InterruptedException {
        activity = Optional.of("saving a base");
        StoreView view = member.view();
        try {
            BackupFile.State state = BackupMember.stateOf(view, seenIndex);
            held = new Held.View(view, state);
            return new Outcome.StateHeld(state.position().index());
        } catch (RuntimeException failure) {
            view.close();
            throw failure;
        }
    }

    private Outcome saveBase(Action.SaveBase save, Held.View from) throws IOException {
        long beginNanos = surroundings.clocks().nanos().getAsLong();
        store().announce(save.timeline());
        FileUpload upload = new FileUpload(store().open(save.timeline()).using(save.space()));
        FileUpload.Watcher diskGuard = ChangesExecutor.diskGuard(member);
        long totalRows = Math.max(1, FileUpload.rowCountOfBase(from.view.rows()));
        BackupFile base = upload.base(draft(BackupFile.Kind.BASE, from.state), from.view.rows(), sentBytes -> {
            activity = Optional.of(String.format(Locale.ROOT, "saving a base: %d %% of %,d rows, %,d MiB uploaded", upload.rowCount() * 100 / totalRows,
                    totalRows, sentBytes >> 20));
            diskGuard.onPart(sentBytes);
        });
        LOG.info("saved a base of the backup revision={} bytes={} took-ms={}", base.revision(), base.size().totalBytes(),
                TimeUnit.NANOSECONDS.toMillis(surroundings.clocks().nanos().getAsLong() - beginNanos));
        return new Outcome.BaseSaved(base);
    }

    private Outcome checkBase(Timeline timeline, BackupFile base) throws IOException {
        DamageCheck check = new DamageCheck(timeline, progress());
        boolean isIntact = check.checkBase(base);
        check.faults().forEach(fault -> LOG.warn("older bases are kept, because a later one is damaged error=\"{}\"", fault));
        return new Outcome.BaseChecked(isIntact, check.mark());
    }

    private Outcome verify(Action.Verify verify, BackupMember.Hashed own) throws IOException {
        Timeline timeline = store().open(verify.timeline());
        Catalog catalog = Catalog.of(timeline, verify.unmarked());
        Verification recovery = new Verification(catalog, Files.createDirectories(surroundings.scratch()), progress());
        recovery.checkHoles();
        boolean isStateRight = recovery.compare(own.state().position(), own.hash());
        DamageCheck check = new DamageCheck(timeline, progress());
        // A recovery that has met damage does not say in which file.
        if (isStateRight && verify.scope() instanceof Action.Scope.ChangesAfter(long index, long expectedBytes)) {
            check.checkChangesAfter(index, expectedBytes);
        } else {
            check.checkAll(catalog.sizeBytes());
        }
        Set<String> unmarked = check.mark();
        if (!check.faults().isEmpty() || !catalog.inventory().damaged().isEmpty()) {
            catalog = Catalog.of(timeline, unmarked);
        }
        List<String> faults = Stream.concat(recovery.faults().stream(),
                check.faults().stream().filter(fault -> recovery.faults().stream().noneMatch(known -> known.contains(fault)))).limit(MAX_FAULTS).toList();
        return new Outcome.Verified(record(catalog, own, faults), isStateRight, catalog.inventory(), unmarked);
    }

    private BackupStatus.Verification record(Catalog catalog, BackupMember.Hashed own, List<String> faults) throws IOException {
        BackupFile draft = draft(faults.isEmpty() ? BackupFile.Kind.VERIFIED : BackupFile.Kind.FAILED, own.state());
        BackupStatus.Verification result = new BackupStatus.Verification(draft.point(), Optional.of(String.join("; ", faults)).filter(_ -> !faults.isEmpty()));
        result.failure().ifPresentOrElse(failure -> LOG.error("the verification of the backup has failed error=\"{}\"", failure),
                () -> LOG.info("verified the backup revision={} keys={}", draft.revision(), own.hash().keys()));
        // An idle cluster uploads nothing.
        List<BackupFile> hashes = catalog.inventory().hashes();
        if (hashes.isEmpty() || hashes.getLast().index() != draft.index() || hashes.getLast().kind() != draft.kind()) {
            try {
                new FileUpload(catalog.timeline()).hash(draft, own.hash());
            } catch (BackupStore.NoSpaceException full) {
                LOG.warn("only this member knows the result of the verification error=\"{}\"", FailureText.of(full));
            }
        }
        return result;
    }

    /** Closes a view that waits. */
    @Override
    public void close() {
        if (held instanceof Held.View waiting) {
            waiting.view.close();
        }
        held = new Held.Nothing();
        activity = Optional.empty();
    }
}
