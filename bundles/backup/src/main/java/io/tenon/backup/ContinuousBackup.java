package io.tenon.backup;

import io.tenon.api.backup.BackupStatus;
import io.tenon.api.backup.ChangeFeed.Backlog;
import io.tenon.api.encryption.Keyring;
import io.tenon.api.metrics.MetricSink;
import io.tenon.api.status.Problem;
import io.tenon.backup.archive.Inventory;
import io.tenon.backup.archive.Lineage;
import io.tenon.backup.archive.Progress;
import io.tenon.backup.archive.Timeline;
import io.tenon.backup.rules.BackupMachine;
import io.tenon.backup.rules.BackupSettings;
import io.tenon.backup.rules.Lane;
import io.tenon.backup.rules.Restrictions;
import io.tenon.spi.backup.ChoiceSource;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The threads of a {@link BackupDriver}, and its metrics. {@code tenon-backup-changes} and {@code tenon-backup-upkeep} run its lanes. They are never
 * interrupted, because they read the storage engine. {@code tenon-backup-probes} asks the leader and the peers, and the target cannot hold it up.
 * {@code tenon-backup-check} runs the {@link WriteCheck}. Thread-safe.
 */
final class ContinuousBackup implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ContinuousBackup.class);
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration FAILURE_PAUSE = Duration.ofSeconds(10);
    /** The bundle of the target may start after this one, which is no problem. */
    private static final Duration PROVIDER_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration PROVIDER_INTERVAL = Duration.ofMillis(100);

    private final long startNanos = System.nanoTime();
    private final BackupSettings settings;
    private final Path folder;
    private final BackupMember member;
    private final TargetConnection connection;
    private final Keyring keys;
    private final BackupDriver driver;
    private final WriteCheck writeCheck;
    private final Map<Lane, Worker> lanes = Map.of(Lane.CHANGES, new Worker("tenon-backup-changes", () -> runLane(Lane.CHANGES)),
            Lane.UPKEEP, new Worker("tenon-backup-upkeep", () -> runLane(Lane.UPKEEP)));
    private final Worker probes = new Worker("tenon-backup-probes", this::runProbes);
    private final Worker checks = new Worker("tenon-backup-check", this::runChecks);
    private final Worker choices = new Worker("tenon-backup-choices", this::runChoices);
    private final ChoiceUploads choiceUploads;
    private volatile ChoiceSource choiceSource = Optional::empty;
    private final Map<Timeline.Name, Lineage.Searched> branches = new ConcurrentHashMap<>();
    private volatile Supplier<Restrictions> restrictions = () -> Restrictions.UNKNOWN;
    private volatile boolean isStopped;

    ContinuousBackup(TargetConnection connection, BackupMember member, Surroundings.Peers peers, Keyring keys) {
        this.connection = connection;
        this.member = member;
        this.keys = keys;
        BackupFlags flags = connection.flags();
        settings = flags.settings();
        folder = flags.memory().folder();
        var origin = new OriginCheck(flags);
        var surroundings = new Surroundings(new Surroundings.Clocks(System::currentTimeMillis, System::nanoTime), () -> origin.require(connection.store(keys)),
                peers, flags.memory(), folder, lane -> lanes.get(lane).wakeUps.release());
        driver = new BackupDriver(flags.settings(), member, surroundings);
        driver.restrict(Restrictions.UNKNOWN);
        writeCheck = new WriteCheck(driver, member, surroundings.store());
        choiceUploads = new ChoiceUploads(member.feed(), surroundings);
    }

    /** Returns the time until it is repeated. */
    private interface Step {
        Duration run() throws InterruptedException;
    }

    private final class Worker {
        private final Thread thread;
        private final Semaphore wakeUps = new Semaphore(0);

        Worker(String name, Runnable work) {
            thread = Thread.ofPlatform().daemon().name(name).unstarted(work);
        }

        /** After the stop, it repeats the last step until that has nothing to do. */
        void repeat(Step step, Step last) {
            try {
                while (!isStopped) {
                    if (wakeUps.tryAcquire(attempt(step).toNanos(), TimeUnit.NANOSECONDS)) {
                        wakeUps.drainPermits();
                    }
                }
                Duration pause = Duration.ZERO;
                while (pause.isZero()) {
                    pause = attempt(last);
                }
            } catch (InterruptedException unexpected) {
                LOG.error("the continuous backup has ended, because its thread was interrupted");
                Thread.currentThread().interrupt();
            }
        }

        private Duration attempt(Step step) throws InterruptedException {
            try {
                return step.run();
            } catch (RuntimeException failure) {
                if (!isStopped) {
                    LOG.error("a step of the continuous backup has failed thread={}", thread.getName(), failure);
                }
                return FAILURE_PAUSE;
            }
        }
    }

    /** @param source is asked about once a second, on one thread */
    void start(Supplier<Restrictions> source, ChoiceSource chosen) {
        restrictions = source;
        choiceSource = chosen;
        choices.thread.start();
        lanes.values().forEach(worker -> worker.thread.start());
        probes.thread.start();
        checks.thread.start();
    }

    private void runLane(Lane lane) {
        try {
            lanes.get(lane).repeat(() -> awaitsProvider() ? PROVIDER_INTERVAL : driver.step(lane), () -> lane == Lane.CHANGES ? driver.step(lane) : STOP_TIMEOUT);
        } finally {
            driver.close(lane);
        }
    }

    private boolean awaitsProvider() {
        return System.nanoTime() - startNanos < PROVIDER_TIMEOUT.toNanos() && connection.provider().isEmpty();
    }

    private void runProbes() {
        probes.repeat(() -> {
            driver.restrict(restrictions.get());
            return driver.probe();
        }, () -> STOP_TIMEOUT);
    }

    private void runChecks() {
        checks.repeat(writeCheck::step, () -> STOP_TIMEOUT);
    }

    private void runChoices() {
        Step upload = () -> choiceUploads.step(choiceSource, driver.ask(rules -> rules.timeline().filter(_ -> rules.uploadProblem().isEmpty())));
        choices.repeat(upload, upload);
    }

    BackupDriver driver() {
        return driver;
    }

    BackupStatus.Continuous status() {
        return driver.status().withProblems(problems().stream().map(Problem::text).toList());
    }

    /** A failed upload says more than the failed check, so only one of them is listed. */
    List<Problem> problems() {
        List<Problem> problems = driver.problems();
        // On a quiet cluster, no upload fails when the bundle of the target stops.
        Optional<String> lost = Optional.of(connection.lackOfProvider()).filter(_ -> writeCheck.canWrite() && connection.provider().isEmpty());
        Optional<Problem> failedCheck = Optional.of(KeyFile.LACK).filter(_ -> connection.lacksKey(keys)).or(() -> lost).or(writeCheck::failure)
                .or(choiceUploads::failure).map(settings::uploadProblem)
                .filter(check -> problems.stream().noneMatch(known -> known.subject().equals(check.subject())));
        return Stream.of(problems.stream(), failedCheck.stream(), plainTimelines().stream()).flatMap(some -> some).toList();
    }

    /**
     * Those of other cluster ids count, because a recovery changes the id. They were there before the change that turns encryption on, so their kind does not
     * fail its trial.
     */
    private Optional<Problem> plainTimelines() {
        List<String> plain = driver.timelines().stream().filter(name -> name.keyId().isEmpty()).map(Timeline.Name::toString).toList();
        return plain.stream().findFirst().filter(_ -> keys.current().isPresent()).map(first -> new Problem(Problem.Kind.CONFIGURATION,
                "plain timelines in " + settings.url(), "the store is encrypted, but these timelines of the backup are not: " + first
                + (plain.size() > 1 ? " and " + (plain.size() - 1) + " more" : "") + ". When you no longer need their states, and a day after their last write, "
                + "remove each with: "
                + "tenon util backup remove '" + settings.url() + "' --timeline " + first + " --yes. The member notices that within an hour, or at 'backup save'"));
    }

    /** Present until this member has written to the target, or has failed to. */
    Optional<String> pending() {
        return writeCheck.canWrite() || writeCheck.failure().isPresent() || driver.ask(BackupMachine::uploadProblem).isPresent() ? Optional.empty()
                : Optional.of("the first upload to " + settings.url());
    }

    /** Reads from the timeline of this member, and from those before its recoveries. */
    Lineage lineage(Consumer<String> progress) throws IOException {
        Timeline.Name timeline = driver.ask(BackupMachine::timeline)
                .orElseThrow(() -> new IOException(driver.ask(BackupMachine::uploadProblem).orElse("the backup is not connected to its target yet")));
        return new Lineage(new Lineage.Context(connection.store(keys), Files.createDirectories(folder), new Progress(progress), branches), timeline);
    }

    /** Knows an earlier timeline only after a command has read it. The revision after a branch is the first one of the next timeline. */
    boolean covers(long firstRevision, long lastRevision) {
        return status().ranges().stream().anyMatch(range -> range.first().revision() <= firstRevision && lastRevision <= range.last().revision())
                || branches.values().stream().flatMap(searched -> searched.branch().stream())
                .anyMatch(branch -> branch.firstRevision() <= firstRevision && firstRevision <= branch.revision() && lastRevision <= branch.revision() + 1);
    }

    void report(MetricSink sink) {
        BackupStatus.Continuous status = status();
        Optional<Inventory> inventory = driver.ask(BackupMachine::inventory);
        Optional<Backlog> backlog = member.feed().backlog();
        sink.gauge("tenon_backup_lag_seconds", "Age of the oldest change that is not in the target.", status.lag().toMillis() / 1e3);
        sink.gauge("tenon_backup_recoverable", "1 if the newest uploaded change can be recovered; 0 before the first base and in a gap.",
                inventory.filter(Inventory::isHeadRecoverable).isPresent() ? 1 : 0);
        // Absent until the target was listed: a 0 after each restart would make an old gap look new.
        inventory.ifPresent(listed -> sink.gauge("tenon_backup_gaps", "Gaps between the recoverable ranges.", listed.gaps().size()));
        sink.gauge("tenon_backup_timeline_lost", "1 for a day after this member has found its timeline missing.",
                driver.ask(BackupMachine::recentLoss).isPresent() ? 1 : 0);
        sink.gauge("tenon_backup_oldest_timestamp_seconds", "The first time that can be recovered; 0 if there is none.",
                status.ranges().isEmpty() ? 0 : status.ranges().getFirst().first().time().getEpochSecond());
        sink.gauge("tenon_backup_base_timestamp_seconds", "Time of the newest base; 0 if there is none.", inventory.map(Inventory::bases)
                .filter(bases -> !bases.isEmpty()).map(bases -> bases.getLast().point().time().getEpochSecond()).orElse(0L));
        sink.gauge("tenon_backup_size_bytes", "Size of the timeline in the target.", status.sizeBytes());
        sink.gauge("tenon_backup_uploader", "1 if this member has written the newest changes.",
                backlog.filter(own -> own.node().memberId() == status.uploader()).isPresent() ? 1 : 0);
        sink.gauge("tenon_backup_buffer_bytes", "Memory of the changes that are not known to be in the target.", backlog.map(Backlog::sizeBytes).orElse(0L));
        sink.gauge("tenon_backup_verification_failed", "1 if the last verification has found a fault.",
                status.verification().flatMap(BackupStatus.Verification::failure).isPresent() ? 1 : 0);
        sink.gauge("tenon_backup_verification_timestamp_seconds", "Time of the last verification; 0 if there was none.",
                status.verification().map(last -> last.point().time().getEpochSecond()).orElse(0L));
        sink.counter("tenon_backup_uploaded_bytes_total", "Size of the changes that this member has uploaded.", driver.uploadedBytes());
        sink.counter("tenon_backup_peer_reports_total", "Reports of other members, which spare this one the listings of the target.", driver.reports());
        sink.counter("tenon_backup_errors_total", "Failed attempts to upload, verify or remove.", driver.failures());
    }

    /** Uploads the waiting changes if the target takes them in time, and cancels all else. */
    @Override
    public void close() {
        driver.stop();
        isStopped = true;
        lanes.values().forEach(worker -> worker.wakeUps.release());
        probes.wakeUps.release();
        checks.wakeUps.release();
        choices.wakeUps.release();
        try {
            Thread uploads = lanes.get(Lane.CHANGES).thread;
            if (uploads.isAlive() && !uploads.join(STOP_TIMEOUT) || choices.thread.isAlive() && !choices.thread.join(STOP_TIMEOUT)) {
                LOG.warn("the last changes were not uploaded before the stop; the next start or another member uploads them");
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
        connection.close();
    }
}
