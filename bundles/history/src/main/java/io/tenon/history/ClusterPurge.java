package io.tenon.history;

import io.tenon.api.Refusal;
import io.tenon.api.StatusCode;
import io.tenon.api.history.PurgeRequest;
import io.tenon.api.history.PurgeResult;
import io.tenon.api.history.PurgeResult.Source;
import io.tenon.api.history.RestoreRequest.Mode;
import io.tenon.api.kv.KeyHistory;
import io.tenon.api.swap.PreviousStore;
import io.tenon.api.text.Durations;
import io.tenon.spi.history.HistoryArchive;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Purges values on all members, and finds the places in which they remain. Thread-safe; blocks. */
final class ClusterPurge {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterPurge.class);
    /** After this time, the values of a compaction are reported as not compacted. */
    private static final Duration SAVING_TIMEOUT = Duration.ofSeconds(10);
    private static final long POLL_MILLIS = 20;

    private final Member member;
    private final RecorderThread recorder;
    private final PeerPurges peers;

    /**
     * The member on which this bundle runs.
     *
     * @param dataDirectory   absolute; has the stores that the member has set aside
     * @param snapshotFolder  as {@code --tenon-snapshot-dir}; empty for the default
     * @param isBackupStopped whether flags ask for a backup or for snapshots, which cannot be searched because their bundle does not run
     */
    record Member(String name, Path dataDirectory, CatchUp catchUp, Supplier<Optional<HistoryArchive>> archive, Supplier<ScheduledSnapshots.Listing> snapshots,
                  Supplier<String> snapshotFolder, Supplier<Optional<PreviousStore>> previousStore, BooleanSupplier isBackupStopped, BackupKeys.Access access) {

        /** The default folder may have snapshots from before the flag was set. */
        List<Path> snapshotFolders() {
            return Stream.of(dataDirectory.resolve("snapshots").toString(), snapshotFolder.get()).filter(name -> !name.isEmpty())
                    .map(name -> Path.of(name).toAbsolutePath().normalize()).distinct().toList();
        }
    }

    /** Waits until the member has recorded all that the cluster has committed, and returns a sentence if that has failed. */
    interface CatchUp {
        Optional<String> await() throws InterruptedException;
    }

    ClusterPurge(Member member, RecorderThread recorder, PeerPurges peers) {
        this.member = member;
        this.recorder = recorder;
        this.peers = peers;
    }

    /** Whether these flags ask for the continuous backup or for scheduled snapshots. They lack both without the jar of the bundle {@code backup}. */
    static boolean asksForBackup(Map<String, String> flags) {
        return !flags.getOrDefault("tenon-backup-url", "").isEmpty()
                || Durations.parse(flags.getOrDefault("tenon-snapshot-every", "")).filter(Duration::isPositive).isPresent();
    }

    /** @see io.tenon.api.history.KeyRecovery#purge */
    PurgeResult run(PurgeRequest request, Consumer<String> progress) throws InterruptedException {
        DeletionRecorder records = recorder.await().recorder();
        // A line may still be growing, and the list of members may be outdated.
        Optional<String> lag = member.catchUp.await();
        PurgeTarget target = PurgeTarget.of(request.target(), records);
        // Only this member knows the number of a line. The line therefore stays until the purge is complete, so that the command can be repeated.
        Optional<Long> line = request.target() instanceof PurgeRequest.Group(long number) && request.mode() == Mode.WRITE ? Optional.of(number) : Optional.empty();
        line.ifPresent(records::pin);
        PurgeResult result = purgeHere(target, request.mode(), lag, progress).plus(peers.purge(target, request.mode(), progress));
        if (line.isEmpty() || !result.remaining().isEmpty()) {
            return result;
        }
        records.unpin(line.get());
        return result.plus(removeFromBin(target, Mode.WRITE));
    }

    /** The part of this member in the purge of another one. */
    PurgeResult runForPeer(PurgeTarget target, Mode mode) throws InterruptedException {
        return purgeHere(target, mode, member.catchUp.await(), _ -> { });
    }

    /** @param lag why the member may not have applied the deletion yet; it would then save the value afterwards */
    private PurgeResult purgeHere(PurgeTarget target, Mode mode, Optional<String> lag, Consumer<String> progress) throws InterruptedException {
        Interpretation interpretation = recorder.await().recorder().earlier().interpretation();
        awaitSaved(interpretation.history());
        PurgeResult result = removeFromBin(target, mode);
        if (mode == Mode.WRITE) {
            // Without the key, whose name may be the secret.
            LOG.info("purged deleted keys values={} records={} not-compacted={}", result.values(), result.records(), result.notCompacted());
        }
        RemainingCopies copies = new RemainingCopies(member, target, interpretation, progress);
        lag.ifPresent(reason -> copies.add(Source.MEMBER, reason, "wait until it has caught up"));
        if (result.notCompacted() > 0) {
            copies.add(Source.HISTORY, "the store's history has such values", "run:  etcdctl compact --physical " + result.compactRevision());
        }
        member.previousStore.get().ifPresent(store -> copies.add(Source.TRIAL, "an engine is on trial, and the previous store in " + store.folder()
                + " may have such values", "end the trial with 'storage accept' or 'storage revert'"));
        try {
            copies.listDisplaced(member.dataDirectory());
            copies.searchImported(member.dataDirectory());
        } catch (IOException failure) {
            throw incomplete(failure);
        }
        // Asked before and after the searches, because the bundle may start or stop meanwhile.
        boolean wasBackupStopped = member.isBackupStopped.getAsBoolean();
        ScheduledSnapshots.Listing listing = member.snapshots.get();
        copies.searchSnapshots(listing);
        // A folder that has not answered would block this thread too.
        for (Path folder : listing.failures().isEmpty() ? member.snapshotFolders() : List.<Path>of()) {
            copies.searchUnlisted(folder, listing.newestFirst());
        }
        Optional<HistoryArchive> archive = member.archive.get();
        if (archive.isPresent()) {
            copies.searchBackup(archive.get());
        }
        if (wasBackupStopped || member.isBackupStopped.getAsBoolean()) {
            copies.add(Source.BACKUP, "the bundle backup does not run, so the backup and the snapshots cannot be searched", "start that bundle");
        }
        return result.plus(PurgeResult.of(copies.found()));
    }

    /** {@code etcdctl compact --physical} waits only for the member that it has called. The others may still be saving the values. */
    private static void awaitSaved(KeyHistory history) throws InterruptedException {
        long deadlineNanos = System.nanoTime() + SAVING_TIMEOUT.toNanos();
        long compacted = history.compactRevision();
        while (history.deletedFrom() <= compacted && System.nanoTime() - deadlineNanos < 0) {
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
    }

    private PurgeResult removeFromBin(PurgeTarget target, Mode mode) throws InterruptedException {
        try {
            return recorder.purge(target, mode).result(recorder.await());
        } catch (IOException | UncheckedIOException failure) {
            throw incomplete(failure);
        }
    }

    private static RuntimeException incomplete(Exception failure) {
        return Refusal.of(StatusCode.UNAVAILABLE, "the purge is incomplete, and the same command continues it: " + failure.getMessage()).asException();
    }
}
