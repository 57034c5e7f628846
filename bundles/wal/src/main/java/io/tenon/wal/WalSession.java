package io.tenon.wal;

import io.tenon.api.consensus.Entry;
import io.tenon.api.consensus.Snapshot;
import io.tenon.api.loop.LoopHandle;
import io.tenon.api.loop.LoopHost;
import io.tenon.api.loop.LoopRole;
import io.tenon.spi.encryption.DataKey;
import io.tenon.spi.log.LogAppend;
import io.tenon.spi.log.LogException;
import io.tenon.spi.log.LogIdentity;
import io.tenon.spi.log.LogLocation;
import io.tenon.spi.log.LogRecovery;
import io.tenon.spi.log.LogSession;
import io.tenon.spi.state.Handover;
import io.tenon.wal.disk.WalDisk;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** An open log: queues writes for the {@link LogWriter} and reads the files directly. */
final class WalSession implements LogSession {
    private static final Logger LOG = LoggerFactory.getLogger(WalSession.class);
    /** For a caller that waits for the LOG loop, which the host may have stopped. */
    private static final Duration WRITER_TIMEOUT = Duration.ofMinutes(1);
    private static final long POLL_MILLIS = 50;

    private final WalDisk disk;
    private final LogLocation location;
    private final LogIdentity identity;
    private volatile LogRecovery recovery;
    private final SnapshotFiles snapshots;
    private final Resources resources;
    private final LogWriter writer;
    private final LoopHandle handle;
    private volatile boolean closed;

    /**
     * The services that a session uses.
     *
     * @param background for work that no caller waits for; closed with the session
     */
    record Resources(BackgroundExecutor background, LoopHost loops, WalCounts times) {
    }

    WalSession(WalDisk disk, LogLocation location, RecoveredLog recovered, Resources resources) {
        this.disk = disk;
        this.location = location;
        this.resources = resources;
        identity = recovered.identity();
        recovery = recovered.recovery();
        snapshots = new SnapshotFiles(disk, location);
        writer = new LogWriter(disk, location, recovered, resources);
        handle = resources.loops.attach(LoopRole.LOG, "wal", writer);
        writer.inbox().onOffer(handle::wake);
        resources.times.queue(writer.inbox());
    }

    @Override
    public LogIdentity identity() {
        return identity;
    }

    @Override
    public LogRecovery recovery() {
        return recovery;
    }

    @Override
    public void releaseSnapshotData() {
        recovery = new LogRecovery(recovery.snapshot().withoutData(), recovery.hardState(), recovery.firstIndex(), recovery.lastIndex(), recovery.lastTerm(),
                recovery.repaired());
    }

    @Override
    public boolean append(LogAppend append) {
        return offer(new LogWriter.WriteRequest.Append(append));
    }

    private boolean offer(LogWriter.WriteRequest request) {
        return !closed && !writer.hasEnded() && writer.inbox().offer(request);
    }

    @Override
    public List<Entry> read(long fromIndex, long toIndexExclusive, long mostBytes) throws LogException {
        return new LogReader(disk, location.keys(), writer.view(), mostBytes).read(fromIndex, toIndexExclusive);
    }

    @Override
    public void saveSnapshot(Snapshot snapshot, Runnable onDurable) throws LogException {
        if (snapshot.isEmpty()) {
            throw new IllegalArgumentException("an empty snapshot");
        }
        snapshots.write(snapshot, resources);
        if (!offer(new LogWriter.WriteRequest.SnapshotRecord(snapshot, () -> recorded(snapshot, onDurable)))) {
            throw new LogException("the log has ended, or its queue is full; snapshot " + snapshot.index() + " was not recorded");
        }
    }

    private void recorded(Snapshot snapshot, Runnable onDurable) {
        onDurable.run();
        resources.background.execute(() -> snapshots.keep(snapshot, location.retention().maxSnapshots()));
    }

    @Override
    public void release(long index) {
        writer.releaseUpTo(index);
        handle.wake();
    }

    @Override
    public long beginSegment() throws LogException {
        return callWriter(LogWriter.WriteRequest.BeginSegment::new);
    }

    @Override
    public void removeBefore(long index) throws LogException {
        Optional<String> keyId = location.keys().current().map(DataKey::id);
        Snapshot newest = writer.snapshot();
        if (newest.index() < index) {
            throw new LogException("the log needs its entries up to " + index + ", because its newest snapshot is at " + newest.index());
        }
        try {
            // First, because it verifies the file that replaces the segments.
            snapshots.removeBefore(newest);
            List<Segment> remaining = callWriter(result -> new LogWriter.WriteRequest.ForgetBefore(index, result));
            SegmentPurger.deleteBefore(disk, remaining.getFirst());
            new LogOfRestore(disk, location).remove();
            for (Segment segment : remaining) {
                if (!LogScan.ofHeader(disk, segment).keyId().equals(keyId)) {
                    throw new LogException("the log still needs " + segment.path() + ", which does not have the current key");
                }
            }
        } catch (IOException failed) {
            throw LogErrors.io("remove the older files of the log in", location.walDirectory(), failed);
        }
        if (!location.keys().current().map(DataKey::id).equals(keyId)) {
            throw new LogException("the key has changed while the older files of the log were removed");
        }
    }

    /** Queues a request and waits for its result. A writer that fails completes no request, so the wait also looks for its end. */
    private <T> T callWriter(Function<CompletableFuture<T>, LogWriter.WriteRequest> request) throws LogException {
        CompletableFuture<T> result = new CompletableFuture<>();
        if (!offer(request.apply(result))) {
            throw new LogException("the log has ended, or its queue is full");
        }
        for (long waitedMillis = 0;; waitedMillis += POLL_MILLIS) {
            try {
                return result.get(POLL_MILLIS, TimeUnit.MILLISECONDS);
            } catch (TimeoutException pending) {
                if (writer.hasEnded() || waitedMillis >= WRITER_TIMEOUT.toMillis()) {
                    throw new LogException("the log has ended, or has not answered in " + WRITER_TIMEOUT.toSeconds() + " seconds", pending);
                }
            } catch (ExecutionException failed) {
                throw new LogException(failed.getCause().getMessage(), failed.getCause());
            } catch (InterruptedException interrupted) {
                Thread.currentThread().interrupt();
                throw new LogException("the wait for the log was interrupted", interrupted);
            }
        }
    }

    @Override
    public long firstIndex() {
        return writer.view().firstIndex();
    }

    @Override
    public long lastIndex() {
        return writer.view().lastIndex();
    }

    @Override
    public void close() {
        end(() -> {
            writer.close();
            return Optional.empty();
        });
    }

    @Override
    public Optional<Handover> handOver() {
        return end(writer::handOver);
    }

    /** The last work of the writer. */
    private interface Ending {
        Optional<Handover> run() throws IOException;
    }

    private Optional<Handover> end(Ending ending) {
        if (closed) {
            return Optional.empty();
        }
        closed = true;
        handle.close();
        // An interrupt would close the channel under the last write.
        boolean interrupted = Thread.interrupted();
        try {
            return ending.run();
        } catch (IOException failed) {
            LOG.error("log in {} did not close cleanly", location.walDirectory(), failed);
            return Optional.empty();
        } finally {
            resources.background.close();
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
