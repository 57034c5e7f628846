package io.tenon.backup;

import io.tenon.api.backup.BackupStatus;
import io.tenon.api.backup.ChangeFeed.Backlog;
import io.tenon.api.metrics.MetricSink;
import io.tenon.backup.archive.BackupFile;
import io.tenon.backup.archive.BackupStore;
import io.tenon.backup.archive.FailureText;
import io.tenon.backup.archive.Progress;
import io.tenon.backup.archive.Recovery;
import io.tenon.backup.archive.Timeline;
import io.tenon.spi.backup.BackupTargetProvider;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The threads of a continuous backup, and its status. {@code tenon-backup-changes} runs the {@link ChangeUploader}, and {@code tenon-backup-upkeep} the
 * {@link BackupUpkeep}, so a long base does not delay the changes. They are never interrupted, because they read the storage engine. A third
 * one checks that the member still gets the cluster's changes. Thread-safe.
 */
final class ContinuousBackup implements BackupUpkeep.Host, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ContinuousBackup.class);
    private static final long BUSY_POLL_MILLIS = 100;
    private static final long IDLE_POLL_MILLIS = 500;
    private static final long UPKEEP_POLL_MILLIS = 500;
    private static final long LEADER_POLL_MILLIS = 3_000;
    /** Short, because the lag must fall soon after the target is back. */
    private static final Duration MAX_UPLOAD_PAUSE = Duration.ofSeconds(2);
    /** An attempt may read the whole store. */
    private static final Duration MAX_UPKEEP_PAUSE = Duration.ofMinutes(10);
    private static final Duration WARNING_INTERVAL = Duration.ofMinutes(1);
    private static final Duration LOSS_REPORT_TIME = Duration.ofDays(1);
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(2);

    private final BackupSettings settings;
    private final MemberState member;
    private final TargetConnection connection;
    private final ChangeUploader uploader;
    private final BackupUpkeep upkeep;
    private final Worker uploads = new Worker("tenon-backup-changes", "cannot upload changes to the backup", MAX_UPLOAD_PAUSE, this::upload);
    private final Worker longWork = new Worker("tenon-backup-upkeep", "cannot maintain the backup", MAX_UPKEEP_PAUSE, this::maintain);
    private final Worker probes = new Worker("tenon-backup-leader", "cannot ask the leader", MAX_UPLOAD_PAUSE, this::probe);
    private final SharedRequest<BackupFile> saves = new SharedRequest<>();
    private final SharedRequest<BackupStatus.Verification> verifications = new SharedRequest<>();
    private final AtomicBoolean isHurried = new AtomicBoolean();
    private final AtomicLong failures = new AtomicLong();
    private volatile boolean isStopped;

    ContinuousBackup(BackupSettings settings, MemberState member, Supplier<List<BackupTargetProvider>> providers) {
        this.settings = settings;
        this.member = member;
        connection = new TargetConnection(settings, providers);
        uploader = new ChangeUploader(member, settings, connection, System::currentTimeMillis);
        upkeep = new BackupUpkeep(member, settings, uploader, this);
    }

    void start() {
        uploads.thread.start();
        longWork.thread.start();
        probes.thread.start();
    }

    /** One round of a thread; returns the milliseconds until the next one. */
    private interface Round {
        long run() throws IOException, InterruptedException;
    }

    /** A thread that repeats a round, with growing pauses after failures. */
    private final class Worker {
        private final Thread thread;
        private final String failureText;
        private final Duration maxPause;
        private final Round round;
        private final Semaphore wakeUps = new Semaphore(0);
        private volatile Optional<String> problem = Optional.empty();
        private long pauseMillis;
        private Instant warned = Instant.EPOCH;

        Worker(String name, String failureText, Duration maxPause, Round round) {
            thread = Thread.ofPlatform().daemon().name(name).unstarted(this::run);
            this.failureText = failureText;
            this.maxPause = maxPause;
            this.round = round;
        }

        private void run() {
            try {
                boolean isLast = false;
                while (!isLast) {
                    isLast = isStopped;
                    long waitMillis = attempt();
                    if (!isLast && wakeUps.tryAcquire(waitMillis, TimeUnit.MILLISECONDS)) {
                        wakeUps.drainPermits();
                    }
                }
            } catch (InterruptedException unexpected) {
                LOG.error("the continuous backup has ended, because its thread was interrupted");
                Thread.currentThread().interrupt();
            }
        }

        private long attempt() throws InterruptedException {
            try {
                return round.run();
            } catch (IOException | RuntimeException failure) {
                if (!isStopped) {
                    fail(failure);
                }
                pauseMillis = Math.min(Math.max(2 * pauseMillis, IDLE_POLL_MILLIS), maxPause.toMillis());
                return pauseMillis;
            }
        }

        private void fail(Exception failure) {
            failures.incrementAndGet();
            if (problem.isEmpty() || now().isAfter(warned.plus(WARNING_INTERVAL))) {
                warned = now();
                LOG.atWarn().addKeyValue("error", FailureText.of(failure)).log(failureText);
            }
            problem = Optional.of(failureText + ": " + FailureText.of(failure));
        }

        private void succeeded() {
            if (problem.isPresent()) {
                LOG.info("the backup works again thread={}", thread.getName());
            }
            problem = Optional.empty();
            pauseMillis = 0;
        }
    }

    private long upload() throws IOException, InterruptedException {
        if (isStopped) {
            try (uploader) {
                while (uploader.step(ChangeUploader.Haste.AT_ONCE)) {
                    TimeUnit.MILLISECONDS.sleep(1);
                }
            }
            return 0;
        }
        boolean wasJoined = uploader.joined().isPresent();
        if (uploader.step(isHurried.getAndSet(false) ? ChangeUploader.Haste.AT_ONCE : ChangeUploader.Haste.USUAL)) {
            uploads.succeeded();
            if (!wasJoined) {
                longWork.wakeUps.release();
            }
            return 0;
        }
        return uploader.lag().isZero() ? IDLE_POLL_MILLIS : BUSY_POLL_MILLIS;
    }

    private long probe() {
        if (!isStopped) {
            uploader.askLeader();
        }
        return LEADER_POLL_MILLIS;
    }

    private long maintain() throws IOException, InterruptedException {
        if (!isStopped) {
            saves.serve(upkeep::save);
            verifications.serve(() -> upkeep.verify(BackupUpkeep.Scope.ALL_OBJECTS));
            upkeep.step();
            longWork.succeeded();
        }
        return UPKEEP_POLL_MILLIS;
    }

    @Override
    public Instant now() {
        return Instant.now();
    }

    @Override
    public boolean isStopped() {
        return isStopped;
    }

    @Override
    public BackupStore store() throws IOException {
        return connection.store();
    }

    @Override
    public void hurryUpload(long millis) throws InterruptedException {
        // A target that fails is not asked more often than otherwise.
        if (uploads.problem.isEmpty()) {
            isHurried.set(true);
            uploads.wakeUps.release();
        }
        TimeUnit.MILLISECONDS.sleep(millis);
    }

    void lateUntil(long revision) {
        uploader.lateUntil(revision);
    }

    CompletionStage<BackupFile> save() {
        return ask(saves);
    }

    CompletionStage<BackupStatus.Verification> verify() {
        return ask(verifications);
    }

    private <T> CompletionStage<T> ask(SharedRequest<T> request) {
        Optional<String> problem = uploads.problem;
        if (problem.isPresent()) {
            return CompletableFuture.failedStage(new IOException(problem.get()));
        }
        CompletionStage<T> answer = request.ask();
        longWork.wakeUps.release();
        return answer;
    }

    /** Reads from the timeline of this member. */
    Recovery recovery(Consumer<String> progress) throws IOException {
        Timeline timeline = uploader.joined().orElseThrow(() -> new IOException(uploads.problem.orElse("the backup is not connected to its target yet")))
                .timeline();
        return new Recovery(timeline, settings.createFolder(), new Progress(progress));
    }

    BackupStatus.Continuous status() {
        Optional<TimelineChoice.Joined> joined = uploader.joined();
        Optional<BackupUpkeep.Summary> summary = upkeep.summary().filter(listed -> joined.map(now -> now.timeline().name().equals(listed.timeline()))
                .orElse(false));
        List<BackupStatus.Range> ranges = new ArrayList<>(summary.map(BackupUpkeep.Summary::ranges).orElse(List.of()));
        List<BackupStatus.Gap> gaps = summary.map(BackupUpkeep.Summary::gaps).orElse(List.of());
        // The head is newer than the listing, and continues its last range unless a gap was passed since.
        if (!ranges.isEmpty() && isRecoverable(summary.get()) && joined.get().head().index() > summary.get().recoverableIndex()) {
            ranges.add(new BackupStatus.Range(ranges.removeLast().first(), joined.get().head().point()));
        }
        return new BackupStatus.Continuous(settings.url().toString(), joined.map(now -> now.timeline().name().toString()),
                joined.map(now -> now.head().member()).orElse(0L), List.copyOf(ranges), gaps, uploader.lag(),
                summary.map(BackupUpkeep.Summary::sizeBytes).orElse(0L), upkeep.verification(), upkeep.activity(),
                Stream.of(uploads.problem, longWork.problem, uploader.cutOffSince().map(time -> "this member has not reached the leader since "
                        + Recovery.text(time) + ", so it cannot upload later changes"), recentLoss()).flatMap(Optional::stream).toList());
    }

    private Optional<String> recentLoss() {
        return uploader.loss().filter(loss -> now().isBefore(loss.time().plus(LOSS_REPORT_TIME))).map(loss -> "the timeline " + loss.timeline()
                + " was missing from the target at " + Recovery.text(loss.time()) + ": it was removed, or a share is not mounted");
    }

    private boolean isRecoverable(BackupUpkeep.Summary summary) {
        return !summary.ranges().isEmpty() && uploader.gapIndex() <= summary.recoverableIndex()
                && summary.gaps().stream().allMatch(gap -> gap.until().isPresent());
    }

    void report(MetricSink sink) {
        BackupStatus.Continuous status = status();
        Optional<BackupUpkeep.Summary> summary = upkeep.summary();
        sink.gauge("tenon_backup_lag_seconds", "Age of the oldest change that is not in the target.", status.lag().toMillis() / 1e3);
        sink.gauge("tenon_backup_recoverable", "1 if the newest uploaded change can be recovered; 0 before the first base and in a gap.",
                summary.filter(this::isRecoverable).isPresent() ? 1 : 0);
        // Absent until the target was listed: a 0 after each restart would make an old gap look new.
        summary.ifPresent(listed -> sink.gauge("tenon_backup_gaps", "Gaps between the recoverable ranges.", listed.gaps().size()));
        sink.gauge("tenon_backup_timeline_lost", "1 for a day after this member has found its timeline missing.", recentLoss().isPresent() ? 1 : 0);
        sink.gauge("tenon_backup_oldest_timestamp_seconds", "The first time that can be recovered; 0 if there is none.",
                status.ranges().isEmpty() ? 0 : status.ranges().getFirst().first().time().getEpochSecond());
        sink.gauge("tenon_backup_base_timestamp_seconds", "Time of the newest base; 0 if there is none.",
                summary.flatMap(BackupUpkeep.Summary::newestBase).map(Instant::getEpochSecond).orElse(0L));
        sink.gauge("tenon_backup_size_bytes", "Size of the timeline in the target.", status.sizeBytes());
        sink.gauge("tenon_backup_uploader", "1 if this member has written the newest changes.", uploader.isUploader() ? 1 : 0);
        sink.gauge("tenon_backup_buffer_bytes", "Memory of the changes that are not known to be in the target.",
                member.feed().backlog().map(Backlog::sizeBytes).orElse(0L));
        sink.gauge("tenon_backup_verification_failed", "1 if the last verification has found a fault.",
                status.verification().flatMap(BackupStatus.Verification::failure).isPresent() ? 1 : 0);
        sink.gauge("tenon_backup_verification_timestamp_seconds", "Time of the last verification; 0 if there was none.",
                status.verification().map(last -> last.point().time().getEpochSecond()).orElse(0L));
        sink.counter("tenon_backup_uploaded_bytes_total", "Size of the changes that this member has uploaded.", uploader.uploadedBytes());
        sink.counter("tenon_backup_errors_total", "Failed attempts to upload, verify or remove.", failures.get());
    }

    /** Uploads the waiting changes if the target takes them in time, and cancels all else. */
    @Override
    public void close() {
        isStopped = true;
        uploads.wakeUps.release();
        longWork.wakeUps.release();
        probes.wakeUps.release();
        try {
            if (uploads.thread.isAlive() && !uploads.thread.join(STOP_TIMEOUT)) {
                LOG.warn("the last changes were not uploaded before the stop; the next start or another member uploads them");
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
        connection.close();
        saves.close();
        verifications.close();
    }
}
