package io.tenon.audit;

import io.tenon.audit.AuditLines.Predecessor;
import io.tenon.spi.state.Handover;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves records from the queue to the files. After an error it keeps the lines that were not written, and tries again, so a failure of the disk loses records
 * only when the queue is full. One thread calls {@link #run}, or {@link #step} and {@link #finish}; any thread reads the state.
 */
final class AuditWriter {
    /** A write or a sync that takes longer counts as a failure of the output until it returns. */
    static final Duration STALL_TIMEOUT = Duration.ofSeconds(5);
    private static final Logger LOG = LoggerFactory.getLogger(AuditWriter.class);
    private static final Duration GATHER_TIMEOUT = Duration.ofMillis(20);
    private static final Duration SYNC_INTERVAL = Duration.ofSeconds(1);
    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(1);
    private static final Duration NO_TIMEOUT = Duration.ofNanos(Long.MAX_VALUE);
    /** Changes with the content in {@link #handoverOf}, and with {@link AuditLines#FORMAT}, because the records are encoded lines. */
    private static final int HANDOVER_FORMAT = 1;

    private final AuditQueue queue;
    private final AuditFiles files;
    private final AuditLines lines;
    private final Path directory;
    private final LongSupplier clockNanos;
    /** The batch that is being written, and its lines that report counts. */
    private Optional<AuditQueue.Batch> batch = Optional.empty();
    private final Deque<byte[]> counts = new ArrayDeque<>();
    /** Opens when the first attempt to write a line of the type stop has ended. */
    private final CountDownLatch stopAttempted = new CountDownLatch(1);
    private final CompletableFuture<Void> firstAttempt = new CompletableFuture<>();
    private final CompletableFuture<Optional<Handover>> handover = new CompletableFuture<>();
    private long syncedNanos;
    private volatile State state = State.OPENING;
    private volatile OptionalLong busySinceNanos;
    private volatile long writtenTotal;
    private volatile long errorsTotal;

    private enum State { OPENING, WRITING, FAILING }

    /** Where the log is written, and how large it may become. */
    record Output(AuditFolder folder, LongSupplier maxBytes, AuditFiles.Disk disk) {
    }

    AuditWriter(AuditQueue queue, AuditLines lines, Output output, LongSupplier clockNanos) {
        this.queue = queue;
        this.lines = lines;
        this.clockNanos = clockNanos;
        files = new AuditFiles(output.folder, lines, output.maxBytes, output.disk);
        directory = output.folder.path();
        syncedNanos = clockNanos.getAsLong();
        busySinceNanos = OptionalLong.of(syncedNanos);
        // A writer that waits for the disk may outlive its bundle, whose class loader then finds no further classes. It needs these for its handover.
        var _ = List.of(Handover.class, Predecessor.class, AuditQueue.Batch.class);
    }

    /** Writes until the queue is closed. An idle writer does not wake up. */
    void run() {
        try {
            do {
                step();
                if (state == State.FAILING) {
                    queue.awaitClosing(RETRY_INTERVAL);
                } else {
                    queue.awaitBatch(files.isUnsynced() ? SYNC_INTERVAL : NO_TIMEOUT, GATHER_TIMEOUT);
                }
            } while (!queue.isClosing());
        } catch (InterruptedException interrupted) {
            LOG.warn("the writer of the audit log was interrupted, and stops directory={}", directory);
        } finally {
            finish();
        }
    }

    /** Writes the records that wait, and syncs if that is due. */
    void step() {
        busySinceNanos = OptionalLong.of(clockNanos.getAsLong());
        try {
            writeBatch();
            begin(queue.take());
            writeBatch();
            if (state == State.FAILING || clockNanos.getAsLong() - syncedNanos >= SYNC_INTERVAL.toNanos()) {
                files.sync();
                syncedNanos = clockNanos.getAsLong();
            }
            if (state != State.WRITING) {
                LOG.info("the audit log is being written directory={} dropped-records={}", directory, queue.droppedTotal());
                state = State.WRITING;
            }
        } catch (IOException | RuntimeException failure) {
            onFailure(failure);
        } finally {
            busySinceNanos = OptionalLong.empty();
            firstAttempt.complete(null);
        }
    }

    private void begin(AuditQueue.Batch next) {
        batch = Optional.of(next);
        if (next.dropped() > 0) {
            counts.add(lines.dropped(next.dropped()));
        }
        if (next.refused() > 0) {
            counts.add(lines.refused(next.refused()));
        }
        if (next.endsWithStop()) {
            counts.add(lines.stop());
        }
    }

    private void writeBatch() throws IOException {
        if (batch.isEmpty()) {
            return;
        }
        Deque<byte[]> records = batch.get().records();
        int before = records.size();
        try {
            files.append(records);
            if (!counts.isEmpty()) {
                files.append(counts);
            }
        } finally {
            writtenTotal = writtenTotal + before - records.size();
            if (batch.get().endsWithStop()) {
                stopAttempted.countDown();
            }
        }
        queue.release(batch.get());
        batch = Optional.empty();
    }

    private void onFailure(Exception failure) {
        closeFiles();
        errorsTotal = errorsTotal + 1;
        if (state != State.FAILING) {
            state = State.FAILING;
            LOG.error("the audit log cannot be written; free the disk or repair the directory directory={} error={}", directory, failure.toString());
        }
    }

    /** Waits until the batch of {@link AuditQueue#markStop} is written, or has failed. Returns false after the deadline. Called by another thread. */
    boolean awaitStop(long deadlineNanos) throws InterruptedException {
        return state == State.FAILING || stopAttempted.await(deadlineNanos - clockNanos.getAsLong(), TimeUnit.NANOSECONDS);
    }

    /** Writes the last records and the line of the type stop, before a sync can delay them. If that fails, the next writer gets the rest. */
    void finish() {
        Optional<AuditQueue.Batch> last = Optional.empty();
        Optional<Handover> rest = Optional.empty();
        try {
            last = Optional.of(queue.takeLast());
            writeBatch();
            begin(last.get());
            last = Optional.empty();
            writeBatch();
            files.sync();
        } catch (IOException | RuntimeException | LinkageError failure) {
            rest = Optional.of(handoverOf(Stream.concat(batch.map(this::withoutWrittenCounts).stream(), last.stream()).toList(), failure));
        } finally {
            state = State.FAILING;
            closeFiles();
            handover.complete(rest);
        }
    }

    /** The lines of {@link #begin} leave {@link #counts} in their order: dropped, refused, stop. */
    private AuditQueue.Batch withoutWrittenCounts(AuditQueue.Batch begun) {
        int linesAfterRefused = begun.endsWithStop() ? 1 : 0;
        int linesAfterDropped = linesAfterRefused + (begun.refused() > 0 ? 1 : 0);
        return new AuditQueue.Batch(begun.records(), begun.sizeBytes(), counts.size() > linesAfterDropped ? begun.dropped() : 0,
                counts.size() > linesAfterRefused ? begun.refused() : 0, begun.endsWithStop());
    }

    private Handover handoverOf(List<AuditQueue.Batch> unwritten, Throwable failure) {
        byte[][] records = unwritten.stream().flatMap(each -> each.records().stream()).toArray(byte[][]::new);
        long dropped = unwritten.stream().mapToLong(AuditQueue.Batch::dropped).sum();
        long refused = unwritten.stream().mapToLong(AuditQueue.Batch::refused).sum();
        LOG.error("the audit log was closed with records that could not be written; they are lost if the node stops before the bundle has written them"
                + " directory={} unwritten-records={} dropped-records={} error={}", directory, records.length, dropped, failure.toString());
        return new Handover("audit", HANDOVER_FORMAT,
                Map.of("records", records, "dropped", dropped, "refused", refused, "after", files.predecessorOfNext().map(Predecessor::name)));
    }

    /** Completes when this writer has released the directory. It is empty if everything was written, and has at most {@link AuditQueue#MAX_BYTES}. */
    CompletionStage<Optional<Handover>> handover() {
        return handover;
    }

    /** Queues the rest of the previous writer, within the usual limit. Called before the writer's thread starts. */
    void takeOver(Handover previous) {
        if (previous.format() != HANDOVER_FORMAT || !(previous.content() instanceof Map<?, ?> content)) {
            throw new IllegalArgumentException("the handover has the unknown format " + previous.format());
        }
        for (byte[] record : (byte[][]) content.get("records")) {
            queue.add(record, AuditQueue.Share.ALL);
        }
        queue.countDropped((Long) content.get("dropped"));
        queue.countRefused((Long) content.get("refused"));
        ((Optional<?>) content.get("after")).ifPresent(name -> files.notePredecessor(Predecessor.valueOf((String) name)));
    }

    private void closeFiles() {
        try {
            files.close();
        } catch (IOException failure) {
            LOG.warn("a file of the audit log could not be closed directory={} error={}", directory, failure.toString());
        }
    }

    /** True until the first attempt to write has ended or stalled. */
    boolean isOpening() {
        return state == State.OPENING && !isFailing();
    }

    /** Runs an action when the first attempt to write has ended, or after {@link #STALL_TIMEOUT}, on any thread. */
    void afterOpening(Runnable action) {
        var _ = firstAttempt.completeOnTimeout(null, STALL_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS).thenRun(action);
    }

    boolean isFailing() {
        OptionalLong since = busySinceNanos;
        return state == State.FAILING || (since.isPresent() && clockNanos.getAsLong() - since.getAsLong() >= STALL_TIMEOUT.toNanos());
    }

    Path directory() {
        return directory;
    }

    long writtenTotal() {
        return writtenTotal;
    }

    long errorsTotal() {
        return errorsTotal;
    }
}
