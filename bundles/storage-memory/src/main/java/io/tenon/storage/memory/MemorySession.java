package io.tenon.storage.memory;

import io.tenon.api.consensus.LogMark;
import io.tenon.api.memory.StateTooLargeException;
import io.tenon.spi.storage.Bucket;
import io.tenon.spi.storage.EngineException;
import io.tenon.spi.storage.EngineSession;
import io.tenon.spi.storage.EngineSize;
import io.tenon.spi.storage.EngineView;
import io.tenon.spi.storage.SealedBatch;
import io.tenon.spi.storage.session.AppliedRows;
import io.tenon.spi.storage.session.HeldSnapshots;
import io.tenon.spi.storage.session.SessionGuard;
import java.io.IOException;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps all rows in the heap. A flush writes all of them to a file; later commits are lost with the process. */
final class MemorySession implements EngineSession {
    private static final Logger LOG = LoggerFactory.getLogger(MemorySession.class);

    private final CheckpointFolder folder;
    private final SessionGuard guard;
    private final HeldSnapshots<MemoryState> snapshots;
    private MemoryState saved;
    private volatile long checkpointBytes;
    private volatile long heapBytes;

    MemorySession(CheckpointFolder folder) throws IOException {
        this.folder = folder;
        saved = folder.load();
        heapBytes = saved.heapBytes();
        checkpointBytes = folder.checkpointBytes();
        guard = new SessionGuard(folder.path(), UnaryOperator.identity());
        snapshots = new HeldSnapshots<>(AppliedRows.read(folder.path(), saved.rows(Bucket.META)::get), saved, freed -> { });
    }

    @Override
    public LogMark applied() {
        return snapshots.applied();
    }

    @Override
    public void commit(SealedBatch batch, LogMark applied) throws EngineException {
        guard.write("commit to", () -> {
            MemoryState next = snapshots.newest().with(batch, applied);
            // The kernel limits the store in use. A swap or a snapshot fills another one, which gets its place in the log last.
            if (applied.equals(LogMark.ZERO) && next.heapBytes() > StateTooLargeException.maxLoadedBytes()) {
                throw new EngineException("the rows do not fit into the heap; use another engine, or more than "
                        + StateTooLargeException.advice(next.heapBytes()));
            }
            snapshots.publish(applied, next);
            heapBytes = next.heapBytes();
        });
    }

    @Override
    public long heapBytes() {
        return heapBytes;
    }

    @Override
    public LogMark flush() throws EngineException {
        guard.attempt("flush", this::save);
        return applied();
    }

    private void save() throws IOException {
        MemoryState newest = snapshots.newest();
        if (saved != newest) {
            checkpointBytes = folder.save(newest);
            saved = newest;
        }
    }

    /** A damaged checkpoint is written again. A stop of the node would lose the only intact copy of the rows, which is in memory. */
    @Override
    public long checkFiles(long maxBytes) throws EngineException {
        long[] readBytes = new long[1];
        guard.attempt("check", () -> {
            try {
                readBytes[0] = folder.check(maxBytes);
            } catch (IOException damage) {
                LOG.error("the checkpoint is damaged, and is written again from memory error=\"{}\" hint=\"check the disk\"", damage.toString());
                MemoryState newest = snapshots.newest();
                checkpointBytes = folder.save(newest);
                saved = newest;
            }
        });
        return readBytes[0];
    }

    @Override
    public EngineView view() {
        return new MemoryView(snapshots.acquire(), guard);
    }

    /** The size on disk is that of the checkpoint; it is 0 before the first flush, though rows are in use. */
    @Override
    public EngineSize size() {
        long rows = snapshots.newest().sizeBytes();
        return new EngineSize(Math.max(checkpointBytes, rows), rows);
    }

    @Override
    public boolean reclaim(long budgetNanos) {
        return false;
    }

    @Override
    public void defragment() throws EngineException {
        flush();
    }

    @Override
    public void close() throws EngineException {
        guard.close(snapshots, () -> {
            try (folder) {
                save();
            }
        });
    }
}
