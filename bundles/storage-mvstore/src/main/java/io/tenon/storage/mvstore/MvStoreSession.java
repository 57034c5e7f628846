package io.tenon.storage.mvstore;

import io.tenon.api.consensus.LogMark;
import io.tenon.spi.storage.EngineCorruptException;
import io.tenon.spi.storage.EngineException;
import io.tenon.spi.storage.EngineSession;
import io.tenon.spi.storage.EngineSize;
import io.tenon.spi.storage.EngineView;
import io.tenon.spi.storage.SealedBatch;
import io.tenon.spi.storage.session.AppliedRows;
import io.tenon.spi.storage.session.DiskSpace;
import io.tenon.spi.storage.session.HeldSnapshots;
import io.tenon.spi.storage.session.SessionGuard;
import io.tenon.storage.mvstore.file.BlockFileStore.Effort;
import java.io.IOException;
import org.h2.mvstore.DataUtils;
import org.h2.mvstore.MVStoreException;

/**
 * A session on MVStore. A commit is written but not synced; {@link #flush} syncs. Until then, nothing that the last flushed state needs is overwritten, so a
 * power failure leads back to that state or to a later commit.
 */
final class MvStoreSession implements EngineSession {
    /**
     * Limit of unsynced bytes, which keep the space of older states in use; beyond it, a commit syncs by itself. In a small store the limit is a fraction of
     * the live bytes.
     */
    private static final long MOST_UNSYNCED_BYTES = 64L << 20;
    private static final long LEAST_UNSYNCED_BYTES = 8L << 20;
    private static final int LIVE_PARTS_UNSYNCED = 4;
    private static final long RECLAIM_BYTES_PER_SECOND = 200L << 20;
    private static final int LEAST_RECLAIM_BYTES = 256 << 10;
    private static final int MOST_RECLAIM_BYTES = 16 << 20;
    /** Moved pages are written in pieces small enough to fit into gaps. */
    private static final int PIECE_BYTES = 512 << 10;
    /** Bytes that may be moved for each committed byte. */
    private static final int MOVED_PER_COMMITTED_BYTE = 3;
    private static final long LEAST_BYTES_TO_SETTLE = 4L << 20;
    /** Limit of commits that only free space: a reader may hold a view, and then they free nothing. */
    private static final int MOST_EMPTY_COMMITS = 4;

    private final MvStoreFolder folder;
    private final SessionGuard guard;
    private final HeldSnapshots<BucketStore.Snapshot> snapshots;
    private BucketStore store;
    /**
     * Bytes that {@link #reclaim} may write. The space that moved pages leave is free only when no view needs it, so with an open view the same pages could
     * be moved endlessly. So only commits add to this budget, and a store without commits stops writing. It begins at the size of the file, which is enough
     * to remove the waste of earlier sessions.
     */
    private long movableBytes;
    /** Bytes that commits and moves have written since the last commit that freed all dead space. */
    private long bytesSinceSettled;
    private int emptyCommits;
    /** True if there was a commit since the last {@link #reclaim}. Further commits then free space as well, without extra ones. */
    private boolean changing;
    private volatile EngineSize size;

    private MvStoreSession(MvStoreFolder folder, BucketStore store) {
        this.folder = folder;
        this.store = store;
        guard = new SessionGuard(folder.path(), this::translated);
        snapshots = new HeldSnapshots<>(store.applied(folder.path()), store.snapshot(), this::free);
        size = measure();
        movableBytes = store.file().storedBytes();
    }

    static MvStoreSession open(MvStoreFolder folder) throws IOException {
        try {
            folder.createIfEmpty();
            BucketStore store = folder.openStore();
            store.sync();
            return new MvStoreSession(folder, store);
        } catch (EngineCorruptException damage) {
            throw damage;
        } catch (RuntimeException | AssertionError failure) {
            if (failure instanceof MVStoreException mv
                    && (mv.getErrorCode() == DataUtils.ERROR_WRITING_FAILED || mv.getErrorCode() == DataUtils.ERROR_READING_FAILED)) {
                throw new IOException(mv.getMessage(), mv);
            }
            // MVStore fails in many ways when it opens a damaged file.
            throw folder.corrupt(failure);
        }
    }

    /** MVStore's exceptions: damage if the file has other bytes than were written, or else a failure of the disk. */
    private Throwable translated(Throwable failure) {
        if (failure instanceof MVStoreException mv) {
            boolean damage = mv.getErrorCode() == DataUtils.ERROR_FILE_CORRUPT || mv.getErrorCode() == DataUtils.ERROR_CHUNK_NOT_FOUND;
            return damage ? folder.corrupt(mv) : new IOException(mv.getMessage(), mv);
        }
        return failure;
    }

    /** A store that was replaced by a rewritten one is closed with its last snapshot. */
    private void free(BucketStore.Snapshot snapshot) {
        snapshot.free();
        BucketStore of = snapshot.store();
        if (of != snapshots.newest().store() && snapshots.held().noneMatch(other -> other.store() == of)) {
            of.abandon();
        }
    }

    @Override
    public LogMark applied() {
        return snapshots.applied();
    }

    @Override
    public void commit(SealedBatch batch, LogMark applied) throws EngineException {
        write("commit to", () -> {
            folder.space().require(2 * batch.sizeBytes());
            store.cacheForFilling(applied.equals(LogMark.ZERO));
            store.apply(batch, applied);
            changing = true;
            long before = store.file().writtenBytes();
            store.commit();
            long written = store.file().writtenBytes() - before;
            long inUseBytes = store.inUseBytes();
            bytesSinceSettled += written;
            movableBytes = Math.min(movableBytes + MOVED_PER_COMMITTED_BYTE * written, MOVED_PER_COMMITTED_BYTE * Math.max(inUseBytes, MOST_RECLAIM_BYTES));
            long mostUnsynced = Math.clamp(inUseBytes / LIVE_PARTS_UNSYNCED, LEAST_UNSYNCED_BYTES, MOST_UNSYNCED_BYTES);
            if (!folder.options().sync() || store.file().unsyncedBytes() > mostUnsynced) {
                store.sync();
            }
            snapshots.publish(applied, store.snapshot());
        });
    }

    @Override
    public LogMark flush() throws EngineException {
        write("flush", store::sync);
        return applied();
    }

    @Override
    public EngineView view() {
        return new MvStoreView(snapshots.acquire(), guard, folder);
    }

    @Override
    public EngineSize size() {
        return size;
    }

    @Override
    public boolean reclaim(long budgetNanos) throws EngineException {
        boolean[] more = new boolean[1];
        write("compact", () -> {
            long bytes = Math.clamp((long) (RECLAIM_BYTES_PER_SECOND * (budgetNanos / 1e9)), LEAST_RECLAIM_BYTES, MOST_RECLAIM_BYTES);
            if (folder.space().usableBytes() > DiskSpace.SPARE_BYTES + 2L * MOST_RECLAIM_BYTES) {
                more[0] = move(bytes);
            }
        });
        return more[0];
    }

    /** False if there was nothing to do. */
    private boolean move(long bytes) {
        long before = store.file().writtenBytes();
        long moved = 0;
        Effort effort = changing ? Effort.UNDER_LOAD : Effort.AT_REST;
        changing = false;
        while (moved < bytes && movableBytes > moved && store.file().clean(PIECE_BYTES, effort)) {
            store.commit();
            moved = store.file().writtenBytes() - before;
        }
        if (moved == 0) {
            return (effort == Effort.AT_REST && settle()) || hasWorkAtRest();
        }
        emptyCommits = 0;
        store.sync();
        snapshots.publish(applied(), store.snapshot());
        movableBytes -= moved;
        bytesSinceSettled += moved;
        return true;
    }

    private boolean hasWorkAtRest() {
        return bytesSinceSettled >= LEAST_BYTES_TO_SETTLE || (movableBytes > 0 && store.file().canClean(PIECE_BYTES, Effort.AT_REST));
    }

    /**
     * MVStore marks space as dead, frees it and shortens the file one commit later each. So after many changes, a store needs some commits that change
     * nothing until all dead space is free.
     */
    private boolean settle() {
        if (bytesSinceSettled < LEAST_BYTES_TO_SETTLE) {
            return false;
        }
        AppliedRows.put(applied(), store);
        store.commit();
        store.sync();
        snapshots.publish(applied(), store.snapshot());
        if (++emptyCommits == MOST_EMPTY_COMMITS) {
            emptyCommits = 0;
            bytesSinceSettled = 0;
        }
        return true;
    }

    /** If the copy fails, the session continues with its present file. */
    @Override
    public void defragment() throws EngineException {
        guard.attempt("defragment", () -> {
            folder.space().require(store.inUseBytes());
            try (EngineView view = view()) {
                folder.makeCopy(view, store.file().format());
            }
            write("defragment", () -> {
                folder.replaceStore();
                store = folder.openStore();
                snapshots.publish(applied(), store.snapshot());
                movableBytes = 0;
            });
        });
    }

    private void write(String what, SessionGuard.Work work) throws EngineException {
        guard.write(what, () -> {
            work.run();
            size = measure();
        });
    }

    /** Bytes written since the file was opened, for tests. */
    long writtenBytes() {
        return store.file().writtenBytes();
    }

    /** Size of the pages in the heap, for tests. */
    int cachedMiB() {
        return store.cachedMiB();
    }

    private EngineSize measure() {
        return new EngineSize(store.file().storedBytes(), store.inUseBytes(), store.savedBytes());
    }

    @Override
    public void close() throws EngineException {
        guard.close(snapshots, () -> {
            try (folder) {
                snapshots.freeAll();
                if (guard.hasFailed()) {
                    store.abandon();
                } else {
                    store.close();
                }
            } catch (MVStoreException failure) {
                throw new IOException(failure.getMessage(), failure);
            }
        });
    }
}
