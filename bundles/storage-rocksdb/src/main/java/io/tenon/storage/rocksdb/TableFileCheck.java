package io.tenon.storage.rocksdb;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.Options;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.Slice;
import org.rocksdb.SstFileReader;
import org.rocksdb.SstFileReaderIterator;
import org.rocksdb.Status;

/**
 * Reads a range of stored keys from each {@code *.sst} file that has a part of it, so that RocksDB verifies the blocks. An iterator of the store takes blocks
 * from the cache whatever its options say, so each file gets a reader of its own. Used by one thread.
 */
final class TableFileCheck {
    private final RocksStore store;
    private final byte[] from;
    private final byte[] toExclusive;

    TableFileCheck(RocksStore store, byte[] from, byte[] toExclusive) {
        this.store = store;
        this.from = from;
        this.toExclusive = toExclusive;
    }

    /**
     * @throws io.tenon.spi.storage.EngineCorruptException a file is damaged or missing
     * @throws UncheckedIOException a file cannot be opened for another reason, such as the limit of open files
     */
    void run(NativeGuard calls) {
        for (Path file : calls.read(this::files)) {
            calls.read(() -> check(file));
        }
    }

    private List<Path> files() {
        return store.tableFiles().stream().filter(this::overlaps).map(file -> Path.of(file.path(), file.fileName())).toList();
    }

    private boolean overlaps(LiveFileMetaData file) {
        return Arrays.compareUnsigned(file.smallestKey(), toExclusive) < 0 && Arrays.compareUnsigned(file.largestKey(), from) >= 0;
    }

    /** False if a compaction has replaced the file meanwhile. That has verified its blocks. */
    private boolean check(Path file) throws RocksDBException {
        try (Options options = new Options().setTableFormatConfig(new BlockBasedTableConfig().setNoBlockCache(true));
             SstFileReader reader = new SstFileReader(options)) {
            if (!open(reader, file)) {
                return false;
            }
            try (Slice end = new Slice(toExclusive); ReadOptions reading = new ReadOptions().setIterateUpperBound(end);
                 SstFileReaderIterator rows = reader.newIterator(reading)) {
                rows.seek(from);
                while (rows.isValid()) {
                    rows.next();
                }
                rows.status();
            }
            return true;
        }
    }

    private boolean open(SstFileReader reader, Path file) throws RocksDBException {
        try {
            reader.open(file.toString());
            return true;
        } catch (RocksDBException failure) {
            // In this order, because RocksDB takes a file from its list before it deletes it.
            boolean missing = Files.notExists(file);
            if (!files().contains(file)) {
                return false;
            }
            if (!missing && failure.getStatus() != null && failure.getStatus().getCode() == Status.Code.IOError) {
                throw new UncheckedIOException(new IOException(failure.getMessage(), failure));
            }
            throw failure;
        }
    }
}
