package io.tenon.history;

import io.tenon.api.Refusal;
import io.tenon.api.StatusCode;
import io.tenon.api.config.NodeConfig;
import io.tenon.api.encryption.Keyring;
import io.tenon.api.history.RestoreRequest.Mode;
import io.tenon.api.loop.LoopHost;
import io.tenon.spi.history.HistoryKeeper;
import io.tenon.spi.history.HistoryKeeper.News;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives the recorder its work in turn, on a thread that may block. There is no thread while there is nothing to record. Thread-safe; only {@link #await},
 * {@link #awaitRecorded}, {@link #purge}, {@link #followKey}, {@link #mark} and {@link #close} wait.
 */
final class RecorderThread {
    private static final Logger LOG = LoggerFactory.getLogger(RecorderThread.class);
    /** Of a MiB each at most. What does not find a place here is read from the rows later. */
    private static final int MOST_NEWS = 16;
    private static final long PATIENCE_SECONDS = 10;
    private static final long LONGEST_PAUSE_MILLIS = 500;
    /** The keyspace tells news once a second, and times have no fractions. */
    private static final long LATEST_NEWS_SECONDS = 2;
    private static final int EARLIER_PART_OF_BIN = 4;
    private static final int CHANGES_PART_OF_BIN = 2;

    private final LoopHost host;
    private final CompletableFuture<Opened> opened = new CompletableFuture<>();
    private final Deque<Task> tasks = new ArrayDeque<>();
    private final LongAdder failures = new LongAdder();
    private int newsWaiting;
    /** Records the newest news that found no place. No later ones may come, and only they show that revisions were missed. */
    private Optional<Task> overflow = Optional.empty();
    private boolean running;
    private boolean closed;
    /** Used by tasks alone. */
    private boolean gapQueued;
    /** The news up to this revision are recorded. An empty keyspace has the revision 1, and tells no news. */
    private long recordedRevision = 1;
    /** Whether deletions of revisions that came without news are still being read. */
    private boolean hasGap;

    /** Work of the recorder. */
    private interface Task {
        void run(Opened open) throws IOException, InterruptedException;
    }

    /** Work of the recorder for which a caller waits. */
    private interface Call<T> {
        T run(Opened open) throws IOException;
    }

    /** Opens the files. */
    interface Opener {
        Opened open() throws IOException;
    }

    /** The recorder and its files, of which other threads read. */
    record Opened(DeletionRecorder recorder, RevisionTimes times, RecycleBin bin) {
    }

    RecorderThread(LoopHost host, Opener opener) {
        this.host = host;
        boolean started = start(() -> {
            try {
                opened.complete(opener.open());
            } catch (IOException | RuntimeException failure) {
                LOG.warn("deletions are not recorded, because the files for that cannot be opened", failure);
                opened.completeExceptionally(failure);
            }
            work();
        });
        if (!started) {
            opened.completeExceptionally(new IOException("the member has stopped"));
        }
    }

    /** False if the member has stopped. It stops before the bundles do, so this bundle may still get work then, or only start. */
    private synchronized boolean start(Runnable work) {
        running = true;
        try {
            host.runBlocking("history", work);
            return true;
        } catch (RejectedExecutionException stopped) {
            tasks.clear();
            running = false;
            return false;
        }
    }

    static Path folder(NodeConfig config) {
        return config.dataDirectory().resolve(HistoryKeeper.FOLDER);
    }

    static Opened open(Interpretation interpretation, NodeRequests node, NodeConfig config, Keyring keyring) throws IOException {
        Path folder = folder(config);
        Files.createDirectories(folder, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        RecycleBinWarnings.of(config).forEach(LOG::warn);
        BinLimits limits = new BinLimits(config, InstantSource.system());
        RecycleBin bin = RecycleBin.open(folder.resolve("bin"), () -> limits.part(1), keyring);
        var earlier = new EarlierVersions(interpretation, RecycleBin.open(folder.resolve("earlier"), () -> limits.part(EARLIER_PART_OF_BIN), keyring),
                RecycleBin.open(folder.resolve("changes"), () -> limits.part(CHANGES_PART_OF_BIN), keyring));
        RevisionTimes times = new RevisionTimes(folder, RevisionTimes.MOST_FILE_BYTES);
        var files = new DeletionRecorder.Files(times, GroupFile.open(folder, keyring), bin, new MissedRevisions(folder));
        return new Opened(new DeletionRecorder(interpretation.history(), () -> leases(node), files, earlier), times, bin);
    }

    private static LongPredicate leases(NodeRequests node) {
        try {
            Set<Long> all = node.leases();
            return all::contains;
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
            return lease -> true;
        }
    }

    /** Records what the keyspace tells, at the time of this call. */
    void record(News news) {
        long seconds = TimeUnit.MILLISECONDS.toSeconds(System.currentTimeMillis());
        Task recording = open -> {
            open.recorder.record(news, seconds);
            onRecorded(news.revision(), open);
            readGapSoon(open);
        };
        synchronized (this) {
            if (newsWaiting == MOST_NEWS) {
                overflow = Optional.of(recording);
            } else {
                addNews(recording);
            }
        }
    }

    private synchronized void addNews(Task recording) {
        newsWaiting++;
        add(open -> {
            onNewsTaken();
            recording.run(open);
        });
    }

    private synchronized void onNewsTaken() {
        newsWaiting--;
        overflow.ifPresent(this::addNews);
        overflow = Optional.empty();
    }

    private void readGapSoon(Opened open) {
        if (open.recorder.hasGap() && !gapQueued) {
            gapQueued = add(this::readGap);
        }
    }

    /** Reads missed deletions half of the time, so that clients do not notice. */
    private void readGap(Opened open) throws IOException, InterruptedException {
        gapQueued = false;
        if (open.recorder.hasGap()) {
            TimeUnit.MILLISECONDS.sleep(Math.min(LONGEST_PAUSE_MILLIS, open.recorder.readGap().toMillis()));
            readGapSoon(open);
        }
        onRecorded(0, open);
    }

    private synchronized void onRecorded(long revision, Opened open) {
        recordedRevision = Math.max(recordedRevision, revision);
        hasGap = open.recorder.hasGap();
        notifyAll();
    }

    /** Waits until all deletions up to a revision are recorded. The keyspace tells them once a second. Returns false after the timeout. */
    synchronized boolean awaitRecorded(long revision, Duration timeout) throws InterruptedException {
        long untilNanos = System.nanoTime() + timeout.toNanos();
        while (recordedRevision < revision || hasGap) {
            long leftNanos = untilNanos - System.nanoTime();
            if (leftNanos <= 0) {
                return false;
            }
            TimeUnit.NANOSECONDS.timedWait(this, leftNanos);
        }
        return true;
    }

    /** Saves the values of deleted keys before a compaction. */
    CompletableFuture<?> save(long revision) {
        CompletableFuture<Void> saved = new CompletableFuture<>();
        boolean taken = add(open -> {
            try {
                open.recorder.save(revision);
            } catch (IOException | RuntimeException failure) {
                failures.increment();
                throw failure;
            } finally {
                saved.complete(null);
            }
        });
        return taken ? saved : CompletableFuture.completedFuture(null);
    }

    /** Purges after the work that waits, and blocks until that is done. */
    KeyPurge purge(PurgeTarget target, Mode mode) throws IOException, InterruptedException {
        return call(open -> open.recorder.purge(target, mode));
    }

    /**
     * Rewrites the files with the current key, and blocks until that is durable. Only this thread writes files, and no task leaves one unfinished. So a file
     * either is listed here or gets the current key at once. Each file is a task of its own, because a compaction waits only briefly for its turn.
     */
    void followKey() throws IOException, InterruptedException {
        DeletionRecorder recorder = await().recorder;
        call(_ -> {
            recorder.rewriteRecords();
            return recorder;
        });
        for (RecycleBin bin : recorder.bins()) {
            for (Path file : call(_ -> bin.beginKeyChange())) {
                call(_ -> {
                    bin.followKey(file);
                    return file;
                });
            }
        }
    }

    private <T> T call(Call<T> work) throws IOException, InterruptedException {
        CompletableFuture<T> done = new CompletableFuture<>();
        boolean taken = add(open -> {
            try {
                done.complete(work.run(open));
            } catch (IOException | RuntimeException failure) {
                done.completeExceptionally(failure);
            }
        });
        if (!taken) {
            throw unusable("the bundle history stops");
        }
        try {
            return done.get();
        } catch (ExecutionException failed) {
            throw new IOException(failed.getCause().toString(), failed);
        }
    }

    /** Records how far a restore has undone deletions, and blocks until that is durable. A failure is logged, because the keys are restored all the same. */
    void mark(List<UndoneLines.Mark> marks) throws InterruptedException {
        CountDownLatch done = new CountDownLatch(1);
        boolean taken = !marks.isEmpty() && add(open -> {
            try {
                open.recorder.mark(marks);
            } finally {
                done.countDown();
            }
        });
        if (taken && !done.await(PATIENCE_SECONDS, TimeUnit.SECONDS)) {
            LOG.warn("deletions are marked as undone later, because the recorder is busy deletions={}", marks.size());
        }
    }

    /** @see DeletionRecorder#forget */
    void forget(Predicate<DeletedGroups.Group> isElsewhere) {
        add(open -> open.recorder.forget(isElsewhere));
    }

    /** Removes saved values that are too old. */
    void expire() {
        if (opened().filter(open -> open.bin.size().sizeBytes() + open.recorder.earlier().sizeBytes() > 0
                || !open.recorder.groups().isEmpty()).isPresent()) {
            add(open -> open.recorder.expire(Instant.now()));
        }
    }

    long failures() {
        return failures.sum();
    }

    /** False if the files cannot be used or are being closed, or if the member has stopped. */
    private synchronized boolean add(Task task) {
        if (closed || opened.isCompletedExceptionally()) {
            return false;
        }
        tasks.add(task);
        return running || start(this::work);
    }

    private void work() {
        for (Optional<Task> task = next(); task.isPresent(); task = next()) {
            try {
                task.get().run(opened.join());
            } catch (IOException | RuntimeException failure) {
                LOG.warn("a deletion could not be recorded, or its values not be saved", failure);
            } catch (InterruptedException stopping) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private synchronized Optional<Task> next() {
        Optional<Task> task = opened.isCompletedExceptionally() ? Optional.empty() : Optional.ofNullable(tasks.poll());
        if (task.isEmpty()) {
            tasks.clear();
            running = false;
            notifyAll();
        }
        return task;
    }

    /** Empty until the files are open, and if that failed. */
    Optional<Opened> opened() {
        return opened.isDone() && !opened.isCompletedExceptionally() ? Optional.of(opened.join()) : Optional.empty();
    }

    /** @throws io.tenon.api.RefusedException the files cannot be used */
    Opened await() {
        try {
            return opened.get(PATIENCE_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw unusable("interrupted");
        } catch (ExecutionException | TimeoutException failure) {
            throw unusable(String.valueOf(failure.getCause() == null ? "they take long to open" : failure.getCause().getMessage()));
        }
    }

    private static RuntimeException unusable(String reason) {
        return Refusal.of(StatusCode.UNAVAILABLE, "the files below member/tenon/history cannot be used: " + reason).asException();
    }

    /** Ends the work that waits, and closes the files. */
    void close() throws InterruptedException {
        long untilNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(PATIENCE_SECONDS);
        boolean idle;
        synchronized (this) {
            closed = true;
            for (long left = untilNanos - System.nanoTime(); running && left > 0; left = untilNanos - System.nanoTime()) {
                TimeUnit.NANOSECONDS.timedWait(this, left);
            }
            idle = !running;
        }
        opened().ifPresent(open -> {
            try (DeletionRecorder recorder = open.recorder) {
                if (idle) {
                    recorder.end(TimeUnit.MILLISECONDS.toSeconds(System.currentTimeMillis()) - LATEST_NEWS_SECONDS);
                }
            } catch (IOException failure) {
                LOG.warn("the records of deletions cannot be closed", failure);
            }
        });
    }
}
