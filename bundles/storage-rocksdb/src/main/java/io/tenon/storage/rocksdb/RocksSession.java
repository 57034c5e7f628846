package io.tenon.storage.rocksdb;

import io.tenon.api.consensus.LogMark;
import io.tenon.spi.storage.Bucket;
import io.tenon.spi.storage.EngineClosedException;
import io.tenon.spi.storage.EngineException;
import io.tenon.spi.storage.EngineSession;
import io.tenon.spi.storage.EngineSize;
import io.tenon.spi.storage.EngineView;
import io.tenon.spi.storage.SealedBatch;
import io.tenon.spi.storage.session.AppliedRows;
import io.tenon.spi.storage.session.HeldSnapshots;
import io.tenon.spi.storage.session.SessionGuard;
import io.tenon.spi.storage.session.StoreErrors;
import java.io.IOException;
import java.util.Optional;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;

/**
 * A session on RocksDB. A commit is one write batch in RocksDB's log, which is not synced; {@link #flush} syncs it and stores the position as durable. The
 * session itself begins each memtable: RocksDB would do so in the middle of an epoch.
 */
final class RocksSession implements EngineSession {
    /** More than the tallies and marks that the engine adds to a commit. */
    private static final int OWN_ROWS_BYTES = 4 << 10;

    private final RocksFolder folder;
    private final RocksStore store;
    private final RowWriter rows;
    private final Epochs epochs;
    private final SessionGuard guard;
    private final NativeGuard calls;
    private final HeldSnapshots<RocksSnapshot> snapshots;
    private volatile EngineSize lastSize = new EngineSize(0, 0);

    private RocksSession(RocksFolder folder, RocksStore store) throws IOException, RocksDBException {
        this.folder = folder;
        this.store = store;
        RocksErrors errors = folder.errors();
        rows = new RowWriter(store, errors);
        LogMark applied = AppliedRows.read(folder.path(), key -> rows.read(Bucket.META, key));
        folder.requireDurable(applied);
        epochs = Epochs.check(store, errors, applied);
        saveAll(applied);
        guard = new SessionGuard(folder.path(), errors::translated);
        calls = new NativeGuard(errors);
        snapshots = new HeldSnapshots<>(applied, snapshot(), calls::giveBack);
    }

    private RocksSnapshot snapshot() {
        return calls.lend(() -> new RocksSnapshot(store));
    }

    static RocksSession open(RocksFolder folder, RocksSettings settings) throws EngineException {
        Optional<RocksStore> store = Optional.empty();
        try {
            store = Optional.of(folder.openStore(settings));
            return new RocksSession(folder, store.get());
        } catch (IOException | RocksDBException | RuntimeException | Error failure) {
            store.ifPresent(RocksStore::close);
            try (folder) {
                throw StoreErrors.of("open", folder.path(), folder.errors().translated(failure));
            }
        }
    }

    @Override
    public LogMark applied() {
        return snapshots.applied();
    }

    @Override
    public void commit(SealedBatch batch, LogMark applied) throws EngineException {
        guard.write("commit to", () -> {
            folder.space().require(2 * batch.sizeBytes());
            if (store.memtableBytes() + batch.sizeBytes() > store.writeBufferBytes()) {
                endEpoch(batch.sizeBytes());
            }
            // A write batch that grows is in memory twice while it is copied.
            try (WriteBatch changes = new WriteBatch(Math.clamp(batch.sizeBytes() + OWN_ROWS_BYTES, 0, Integer.MAX_VALUE))) {
                rows.apply(new ChangeSet(batch, applied), changes);
                epochs.mark(changes);
                store.write(changes);
            }
            epochs.committed();
            snapshots.publish(applied, snapshot());
        });
    }

    /**
     * Begins the next memtable if the present one has rows. Its log is synced before the next one has any, so that a power failure cannot remove commits in
     * the middle. Meanwhile RocksDB writes the old memtable to a file. If memory is low, this waits for that file.
     *
     * @param commitBytes of the commit that follows
     */
    private void endEpoch(long commitBytes) throws RocksDBException {
        if (epochs.begun()) {
            epochs.end();
            store.syncLog();
            if (store.fitsBesideMemtable(commitBytes)) {
                store.beginMemtable();
            } else {
                store.saveMemtable();
            }
        }
    }

    /** Saves all rows to files, so that a start need not read a log, and no damage of a log can lose rows. */
    private void saveAll(LogMark applied) throws IOException, RocksDBException {
        if (epochs.begun()) {
            epochs.end();
            store.saveMemtable();
        }
        folder.promise(applied);
    }

    @Override
    public LogMark flush() throws EngineException {
        guard.write("flush", () -> {
            store.syncLog();
            folder.promise(applied());
        });
        return applied();
    }

    @Override
    public EngineView view() {
        return new RocksView(snapshots.acquire(), guard, store, calls);
    }

    @Override
    public EngineSize size() {
        try {
            long allocated = calls.read(store::allocatedBytes);
            lastSize = new EngineSize(allocated, Math.min(allocated, rows.liveBytes()));
        } catch (EngineClosedException closed) {
            return lastSize;
        }
        return lastSize;
    }

    /** Whether {@link #size} may still change without a commit. */
    boolean hasBackgroundWork() {
        return calls.read(store::hasBackgroundWork);
    }

    /** Nothing to do: RocksDB compacts on its own threads, and gives files with many removals priority. */
    @Override
    public boolean reclaim(long budgetNanos) {
        return false;
    }

    /** If there is too little space, the session continues as before. */
    @Override
    public void defragment() throws EngineException {
        guard.attempt("defragment", () -> {
            folder.space().require(rows.liveBytes());
            guard.write("defragment", () -> {
                endEpoch(0);
                store.rewrite();
            });
        });
    }

    @Override
    public void close() throws EngineException {
        guard.close(snapshots, () -> {
            try (folder) {
                saveAndFree();
            }
        });
    }

    private void saveAndFree() throws IOException, RocksDBException {
        try {
            if (!guard.hasFailed()) {
                saveAll(applied());
            }
        } finally {
            calls.close(store::close);
        }
    }
}
