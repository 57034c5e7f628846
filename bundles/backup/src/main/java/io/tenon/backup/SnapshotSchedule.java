package io.tenon.backup;

import com.google.protobuf.ByteString;
import io.tenon.api.ClientAddresses;
import io.tenon.api.RefusedException;
import io.tenon.api.ReplyFuture;
import io.tenon.api.Slot;
import io.tenon.api.auth.NodeOwner;
import io.tenon.api.backup.BackupStatus;
import io.tenon.api.config.NodeConfig;
import io.tenon.api.config.RetentionWait;
import io.tenon.api.encryption.Keyring;
import io.tenon.api.maintenance.DatabaseSnapshot;
import io.tenon.api.maintenance.Maintenance;
import io.tenon.api.metrics.MetricSink;
import io.tenon.api.metrics.MetricSource;
import io.tenon.api.status.Problem;
import io.tenon.backup.SnapshotFolder.Newest;
import io.tenon.backup.SnapshotFolder.Saved;
import io.tenon.backup.archive.FailureText;
import io.tenon.spi.backup.ChoiceSource;
import io.tenon.spi.encryption.KeyFollower;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferencePolicyOption;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Saves a snapshot whenever the newest one in the folder is older than the interval, so a restart neither skips one nor adds one. A snapshot makes
 * way only for one that was verified. The thread {@code tenon-backup} does all of it, and is never interrupted: that would close the engine's file.
 */
@Component(service = {KeyFollower.class, MetricSource.class, SnapshotSchedule.class}, immediate = true)
public final class SnapshotSchedule implements KeyFollower, MetricSource {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotSchedule.class);
    /** Doubles with each failure, up to the interval: an attempt reads the whole state. */
    private static final Duration FIRST_RETRY_PAUSE = Duration.ofMinutes(1);
    private static final Duration SERVING_POLL = Duration.ofMillis(200);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);
    private static final Duration LONGEST_STOP = Duration.ofMillis(500);

    private final Maintenance maintenance;
    private final Duration interval;
    /** False beside a continuous backup, or its key, without a schedule, where the alert on the age of snapshots would fire. */
    private final boolean hasMetrics;
    private final RetentionWait retentions;
    private final SnapshotFolder folder;
    private final SnapshotChoices choices;
    private final KeyFile keyFile;
    private final SnapshotEncryption encryption;
    private final CountDownLatch stopped = new CountDownLatch(1);
    private final Thread thread = Thread.ofPlatform().name("tenon-backup").daemon().unstarted(this::run);
    @Reference
    private volatile List<ClientAddresses> openPorts = List.of();
    @Reference(policyOption = ReferencePolicyOption.GREEDY)
    private volatile List<ChoiceSource> choiceSources = List.of();
    private final SharedRequest<Path> requests = new SharedRequest<>();
    /** Released by a request and by the stop. */
    private final Semaphore wakeUps = new Semaphore(0);
    private volatile Optional<String> problem = Optional.empty();
    private volatile long newestEpochSeconds;
    private volatile long failures;

    @Activate
    public SnapshotSchedule(@Reference NodeConfig config, @Reference(target = Slot.TARGET) Maintenance maintenance, @Reference Keyring keys) {
        this.maintenance = maintenance;
        RetentionWarnings.of(config).forEach(LOG::warn);
        interval = config.duration("tenon-snapshot-every");
        hasMetrics = interval.isPositive() || config.text("tenon-backup-url").isEmpty() && config.text(KeyFile.FLAG).isEmpty();
        retentions = new RetentionWait(config, InstantSource.system());
        String named = config.text("tenon-snapshot-dir");
        Path path = named.isEmpty() ? config.dataDirectory().resolve("snapshots") : Path.of(named);
        boolean isPrivate = path.toAbsolutePath().normalize().startsWith(config.dataDirectory().toAbsolutePath().normalize());
        folder = new SnapshotFolder(path, config.name(), isPrivate ? Optional.empty() : Optional.of(FolderMemory.of(config)), this::isStopped);
        choices = new SnapshotChoices(folder);
        keyFile = KeyFile.of(config);
        encryption = new SnapshotEncryption(folder, keys, keyFile);
    }

    @Activate
    void start() {
        thread.start();
    }

    /** The backup's key, which the continuous backup shares. */
    KeyFile keyFile() {
        return keyFile;
    }

    @Override
    public String folder() {
        return "backup";
    }

    /** The kernel then finds no plain snapshot in the data directory. A folder elsewhere may hang, and must not hold up the change of the key. */
    @Override
    public void rewrite() {
        if (folder.isInDataDirectory()) {
            encryption.encryptAll();
        }
    }

    private void run() {
        try {
            // Without a schedule, the folder may still have the snapshots of an earlier one.
            while (!interval.isPositive()) {
                if (stopped.await(encryption.step() ? 0 : POLL_INTERVAL.toMillis(), TimeUnit.MILLISECONDS)) {
                    return;
                }
            }
            Duration pause = firstPause();
            long listedNanos = System.nanoTime();
            awaitServing();
            pause = pause.minusNanos(System.nanoTime() - listedNanos);
            Duration retryPause = FIRST_RETRY_PAUSE;
            while (awaitTurn(pause)) {
                long beginNanos = System.nanoTime();
                if (attempt()) {
                    pause = nextPause(interval, Duration.ofNanos(System.nanoTime() - beginNanos));
                    retryPause = FIRST_RETRY_PAUSE;
                } else {
                    pause = interval.compareTo(retryPause) < 0 ? interval : retryPause;
                    retryPause = pause.multipliedBy(2);
                }
            }
        } catch (InterruptedException stop) {
            Thread.currentThread().interrupt();
        }
    }

    /** Waits until the pause has passed or a snapshot is asked for. False after the stop. */
    private boolean awaitTurn(Duration pause) throws InterruptedException {
        long endNanos = System.nanoTime() + pause.toNanos();
        while (endNanos - System.nanoTime() > 0 && !isStopped() && !requests.isAsked()) {
            Duration poll = followChoices();
            if (!encryption.step()) {
                var _ = wakeUps.tryAcquire(Math.min(poll.toNanos(), endNanos - System.nanoTime()), TimeUnit.NANOSECONDS);
            }
        }
        if (isStopped()) {
            followChoices();
        }
        return !isStopped();
    }

    /** The cluster's choices; empty while this member knows none. Thread-safe. */
    Optional<ByteString> choices() {
        return choiceSources.stream().flatMap(source -> source.document().stream()).findFirst();
    }

    /** Returns the time until the next call. */
    private Duration followChoices() {
        try {
            choices.follow(choices());
            return POLL_INTERVAL;
        } catch (IOException failure) {
            fail(failure);
            return FIRST_RETRY_PAUSE;
        }
    }

    /** Empty without a schedule. The next snapshot of the schedule comes one interval after this one. */
    Optional<CompletionStage<Path>> saveNow() {
        if (!interval.isPositive()) {
            return Optional.empty();
        }
        CompletionStage<Path> saved = requests.ask();
        wakeUps.release();
        return Optional.of(saved);
    }

    /** Empty without a schedule. */
    Optional<BackupStatus.Schedule> status() {
        if (!interval.isPositive()) {
            return Optional.empty();
        }
        try {
            return Optional.of(new BackupStatus.Schedule(folder.path(), interval, snapshots(), problem));
        } catch (IOException unreadable) {
            return Optional.of(new BackupStatus.Schedule(folder.path(), interval, List.of(), Optional.of(FailureText.of(unreadable))));
        }
    }

    /** A failed snapshot until the next one is saved, and plain ones beside an encrypted store. Does not block. */
    Stream<Problem> problems() {
        return Stream.concat(problem.map(reason -> new Problem(Problem.Kind.BACKUP, "snapshots in " + folder.path(), "cannot save a scheduled snapshot: " + reason))
                .stream(), encryption.problem().stream());
    }

    /** Newest first; none without a schedule. A file that was removed since the listing has the length 0. */
    List<BackupStatus.Snapshot> snapshots() throws IOException {
        return !interval.isPositive() ? List.of()
                : folder.list().stream().map(saved -> new BackupStatus.Snapshot(saved.file(), saved.time(), saved.file().toFile().length())).toList();
    }

    /** Until then a member with a new disk has an empty or old state, whose snapshots would displace the good ones. */
    private void awaitServing() throws InterruptedException {
        boolean stops = false;
        while (!stops && openPorts.isEmpty()) {
            stops = stopped.await(SERVING_POLL.toMillis(), TimeUnit.MILLISECONDS);
        }
    }

    private Duration firstPause() {
        try {
            Instant now = Instant.now();
            Optional<Saved> newest = folder.list().stream().filter(saved -> !saved.time().isAfter(now)).findFirst();
            newestEpochSeconds = newest.map(saved -> saved.time().getEpochSecond()).orElse(0L);
            return newest.isPresent() && encryption.canOpen(newest.get()) ? Duration.between(now, newest.get().time().plus(interval)) : Duration.ZERO;
        } catch (IOException unreadable) {
            fail(unreadable);
            return Duration.ZERO;
        }
    }

    /** Snapshots that take longer than their interval leave the disk alone for half of the time. */
    static Duration nextPause(Duration interval, Duration taken) {
        return taken.compareTo(interval) < 0 ? interval.minus(taken) : taken;
    }

    private boolean attempt() throws InterruptedException {
        // The schedule is one more caller, so that an operator who has asked by now gets this snapshot.
        CompletableFuture<Path> saved = requests.ask().toCompletableFuture();
        requests.serve(this::save);
        return !saved.isCompletedExceptionally();
    }

    private Path save() throws IOException, InterruptedException {
        Instant time = Instant.now();
        // An operator who lowers the number to free the disk cannot wait for a new snapshot.
        removeOldest(time);
        try {
            Optional<ByteString> document = choices();
            Saved saved = encryption.save(this::open, time);
            choices.onSaved(saved.file(), document);
            newestEpochSeconds = time.getEpochSecond();
            problem = Optional.empty();
            LOG.atInfo().addKeyValue("path", saved.file().toString()).addKeyValue("bytes", Files.size(saved.file()))
                    .addKeyValue("took-ms", Duration.between(time, Instant.now()).toMillis()).log("saved and verified a scheduled snapshot");
            removeOldest(saved.time());
            return saved.file();
        } catch (IOException | RuntimeException failure) {
            fail(failure);
            throw failure;
        }
    }

    private DatabaseSnapshot open() throws InterruptedException {
        ReplyFuture<DatabaseSnapshot> asked = ReplyFuture.begin(reply -> maintenance.snapshot(NodeOwner.READER, reply));
        try {
            return asked.await();
        } catch (IllegalStateException | InterruptedException late) {
            // A snapshot that comes after all would hold the engine's old state for ever.
            asked.answer().thenAccept(DatabaseSnapshot::close);
            throw late;
        }
    }

    /** A failure here is no reason to save another snapshot early. */
    private void removeOldest(Instant now) {
        try {
            folder.keep(kept(retentions, now), now);
        } catch (IOException failure) {
            failures++;
            LOG.atWarn().addKeyValue("error", failure.toString()).log("cannot remove old scheduled snapshots");
        }
    }

    /** A shorter interval would displace the earlier snapshots within minutes, so those stay that the former schedule would still have. */
    static List<Newest> kept(RetentionWait retentions, Instant now) {
        List<Newest> kept = new ArrayList<>(List.of(new Newest(retentions.highest(SnapshotSchedule::keptCount), now)));
        for (RetentionWait.Former former : retentions.former()) {
            Duration every = former.config().duration("tenon-snapshot-every");
            long displaced = every.isZero() ? 0 : Math.max(0, Duration.between(former.replaced(), now).dividedBy(every));
            kept.add(new Newest(Math.max(0, keptCount(former.config()) - displaced), former.replaced()));
        }
        return kept;
    }

    private static long keptCount(NodeConfig config) {
        long count = config.number("tenon-snapshot-keep");
        return count == 0 ? Long.MAX_VALUE : count;
    }

    private void fail(Exception failure) {
        if (!isStopped()) {
            failures++;
            boolean isExplained = failure.getClass() == IOException.class || failure instanceof RefusedException;
            problem = Optional.of(isExplained ? failure.getMessage() : failure.toString());
            LOG.atWarn().addKeyValue("error", problem.get()).log("cannot save a scheduled snapshot");
        }
    }

    private boolean isStopped() {
        return stopped.getCount() == 0;
    }

    @Override
    public void report(MetricSink sink) {
        if (!hasMetrics) {
            return;
        }
        sink.gauge("tenon_backup_last_success_timestamp_seconds", "Time of the newest scheduled snapshot; 0 if there is none.", newestEpochSeconds);
        sink.counter("tenon_backup_failures_total", "Scheduled snapshots that could not be saved, verified or removed.", failures);
    }

    @Deactivate
    void stop() throws InterruptedException {
        stopped.countDown();
        wakeUps.release();
        requests.close();
        if (thread.isAlive() && !thread.join(LONGEST_STOP)) {
            LOG.info("a scheduled snapshot is still being cancelled");
        }
    }
}
