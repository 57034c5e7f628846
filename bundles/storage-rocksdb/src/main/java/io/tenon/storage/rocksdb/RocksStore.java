package io.tenon.storage.rocksdb;

import io.tenon.api.memory.NativeBudget;
import io.tenon.spi.storage.EngineOptions;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.CompactRangeOptions.BottommostLevelCompaction;
import org.rocksdb.FlushOptions;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.Options;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Snapshot;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/**
 * An open RocksDB with its native objects. It is one ordered map; {@link RowFormat} separates the buckets. The caller must not use it after {@link #close}:
 * {@link NativeGuard} ensures this for readers, the session for its owner.
 */
final class RocksStore implements AutoCloseable {
    private final NativeObjects nativeObjects;
    private final RocksDB db;
    private final ReadOptions latest;
    private final WriteOptions unsynced;
    private final boolean sync;
    private final RocksMemory memory;
    private final NativeBudget.Reservation reservation;
    private final long writeBufferBytes;
    /** Written by the owner. */
    private volatile long logBytes;
    /** Log size of the memtable that is being written to a file. */
    private volatile long waitingLogBytes;

    private RocksStore(NativeObjects nativeObjects, RocksDB db, RocksMemory memory, RocksSettings settings) {
        this.nativeObjects = nativeObjects;
        this.db = db;
        this.memory = memory;
        sync = memory.engine().sync();
        latest = nativeObjects.own(new ReadOptions());
        unsynced = nativeObjects.own(new WriteOptions());
        writeBufferBytes = memory.writeBufferBytes(settings);
        reservation = memory.reserve(settings);
    }

    /** Whether to create a store in the folder, or to require one. */
    enum Begin { EMPTY, EXISTING }

    static RocksStore open(Path folder, EngineOptions engine, RocksSettings settings, Begin begin) throws RocksDBException {
        NativeObjects nativeObjects = new NativeObjects();
        var memory = new RocksMemory(NativeBudget.ofProcess(), engine);
        try {
            Options options = RocksOptions.options(memory, settings, nativeObjects);
            options.setCreateIfMissing(begin == Begin.EMPTY);
            options.setErrorIfExists(begin == Begin.EMPTY);
            return new RocksStore(nativeObjects, nativeObjects.own(RocksDB.open(options, folder.toString())), memory, settings);
        } catch (RocksDBException | RuntimeException | Error failure) {
            nativeObjects.close();
            throw failure;
        }
    }

    /** True if there is memory for a commit of this size while the present memtable is written to a file. */
    boolean fitsBesideMemtable(long commitBytes) throws RocksDBException {
        return memory.fitsBeside(memtableBytes(), commitBytes);
    }

    /** The size at which the session begins the next memtable. */
    long writeBufferBytes() {
        return writeBufferBytes;
    }

    Optional<byte[]> get(ReadOptions reading, byte[] storedKey) throws RocksDBException {
        return Optional.ofNullable(db.get(reading, storedKey));
    }

    Optional<byte[]> get(byte[] storedKey) throws RocksDBException {
        return get(latest, storedKey);
    }

    /** Returns the values in the order of the keys. A row that this call does not find is read again alone, because only a single read reports failures. */
    List<Optional<byte[]>> getAll(List<byte[]> storedKeys) throws RocksDBException {
        List<byte[]> found = db.multiGetAsList(latest, storedKeys);
        List<Optional<byte[]>> values = new ArrayList<>(found.size());
        for (int i = 0; i < found.size(); i++) {
            values.add(found.get(i) == null ? get(storedKeys.get(i)) : Optional.of(found.get(i)));
        }
        return values;
    }

    /** The last stored key below a bound, if any. */
    Optional<byte[]> lastBelow(byte[] bound) throws RocksDBException {
        try (RocksIterator rows = db.newIterator(latest)) {
            rows.seekForPrev(bound);
            rows.status();
            return rows.isValid() ? Optional.of(rows.key()) : Optional.empty();
        }
    }

    RocksIterator iterator(ReadOptions options) {
        return db.newIterator(options);
    }

    /** The {@code *.sst} files of the newest state. */
    List<LiveFileMetaData> tableFiles() {
        return db.getLiveFilesMetaData();
    }

    Snapshot keepState() {
        return db.getSnapshot();
    }

    void dropState(Snapshot state) {
        db.releaseSnapshot(state);
        state.close();
    }

    /** Makes all changes visible, or none. They are in the log, which is not synced. */
    void write(WriteBatch changes) throws RocksDBException {
        db.write(unsynced, changes);
        logBytes += changes.getDataSize();
    }

    /** Makes all writes durable, unless the node runs without syncs. */
    void syncLog() throws RocksDBException {
        if (sync) {
            db.syncWal();
        }
    }

    /** Begins a new memtable and a new log; the rows of the old one are written to a file. Blocks only while the previous memtable is still being written. */
    void beginMemtable() throws RocksDBException {
        flush(false);
    }

    /** As {@link #beginMemtable}, but waits for the file. */
    void saveMemtable() throws RocksDBException {
        flush(true);
    }

    private void flush(boolean wait) throws RocksDBException {
        try (FlushOptions options = new FlushOptions().setWaitForFlush(wait)) {
            db.flush(options);
        }
        waitingLogBytes = logBytes;
        logBytes = 0;
    }

    /** Memory of the active memtable, with overhead. */
    long memtableBytes() throws RocksDBException {
        return db.getLongProperty("rocksdb.cur-size-active-mem-table");
    }

    /** Bytes on disk: all files, also those that only a snapshot needs, and logs of rows that are not in files yet. */
    long allocatedBytes() throws RocksDBException {
        long waiting = db.getLongProperty("rocksdb.num-immutable-mem-table") > 0 ? waitingLogBytes : 0;
        return db.getLongProperty("rocksdb.total-sst-files-size") + waiting + logBytes;
    }

    /** Whether RocksDB's own threads have work. At the end of a compaction, {@link #allocatedBytes} counts both its input and its output. */
    boolean hasBackgroundWork() throws RocksDBException {
        // Work moves from each stage to the next, so this order misses none.
        for (String stage : List.of("num-immutable-mem-table", "num-running-flushes", "compaction-pending", "num-running-compactions")) {
            if (db.getLongProperty("rocksdb." + stage) > 0) {
                return true;
            }
        }
        return false;
    }

    /** Rewrites all files without removed and replaced rows, and waits for the end. */
    void rewrite() throws RocksDBException {
        try (ColumnFamilyHandle rows = db.getDefaultColumnFamily(); CompactRangeOptions options = new CompactRangeOptions()) {
            options.setBottommostLevelCompaction(BottommostLevelCompaction.kForceOptimized).setExclusiveManualCompaction(false);
            db.compactRange(rows, null, null, options);
        }
    }

    /** Does not wait for compactions: unfinished ones start again later. */
    @Override
    public void close() {
        db.cancelAllBackgroundWork(true);
        nativeObjects.close();
        reservation.close();
    }
}
