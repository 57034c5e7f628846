package io.tenon.storage.rocksdb;

import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.CompressionType;
import org.rocksdb.IndexType;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.LRUCache;
import org.rocksdb.Options;
import org.rocksdb.SstPartitionerFixedPrefixFactory;
import org.rocksdb.WALRecoveryMode;

/** The configuration of RocksDB. Has the sizes that the operator cannot set. */
final class RocksOptions {
    private static final int BLOCK_BYTES = 16 << 10;
    private static final int BLOOM_BITS_PER_KEY = 10;
    private static final int TABLE_FORMAT_VERSION = 6;
    /** A memtable grows in these steps, so they must be small compared with the smallest write buffer. */
    private static final long ARENA_BYTES = 32L << 10;
    private static final long FILE_BYTES = 64L << 20;
    private static final long FIRST_LEVEL_BYTES = 256L << 20;
    /** Number of open files; the indexes and filters of their tables are in the block cache and count there. */
    private static final int MOST_OPEN_FILES = 256;
    /** RocksDB must not begin a memtable by itself: see {@link Epochs}. So its limit is the write buffer plus the largest excess of one batch. */
    private static final long MOST_EXCESS_BYTES = 256L << 20;
    /** The active memtable, and one that is being written to a file. */
    private static final int MEMTABLES = 2;
    /** Limit for the history in the list of files, before the list is rewritten. */
    private static final long LIST_OF_FILES_BYTES = 16L << 20;
    private static final long LOG_FILE_BYTES = 1L << 20;
    private static final int LOG_FILES = 2;
    /** Written pages are passed to the disk in steps of this size, not all at a sync. */
    private static final long WRITE_BACK_BYTES = 1L << 20;

    private RocksOptions() {
    }

    static Options options(RocksMemory memory, RocksSettings settings, NativeObjects nativeObjects) {
        Options options = nativeObjects.own(new Options());
        integrity(options);
        memory(options, settings, memory.cacheBytes(), nativeObjects);
        options.setLevel0StopWritesTrigger(memory.maxNewFiles());
        options.setLevel0SlowdownWritesTrigger(Math.min(options.level0SlowdownWritesTrigger(), memory.maxNewFiles()));
        options.setCompressionType(switch (settings.compression()) {
            case NONE -> CompressionType.NO_COMPRESSION;
            case LZ4 -> CompressionType.LZ4_COMPRESSION;
            case ZSTD -> CompressionType.ZSTD_COMPRESSION;
        });
        options.setMaxBackgroundJobs(settings.backgroundJobs());
        options.setTargetFileSizeBase(FILE_BYTES);
        options.setMaxBytesForLevelBase(FIRST_LEVEL_BYTES);
        options.setSstPartitionerFactory(nativeObjects.own(new SstPartitionerFixedPrefixFactory(1)));
        // Otherwise RocksDB would allocate the space of a whole memtable, by its own limit, for each log.
        options.setAllowFAllocate(false);
        options.setBytesPerSync(WRITE_BACK_BYTES);
        options.setWalBytesPerSync(WRITE_BACK_BYTES);
        options.setMaxManifestFileSize(LIST_OF_FILES_BYTES);
        quiet(options);
        return options;
    }

    /**
     * After a crash, the store has the state of some commit: rows are restored from the log up to its first damage. {@link DurableMark} decides whether that
     * is far enough.
     */
    private static void integrity(Options options) {
        options.setParanoidChecks(true);
        options.setWalRecoveryMode(WALRecoveryMode.PointInTimeRecovery);
        options.setRecycleLogFileNum(0);
        options.setManualWalFlush(false);
    }

    private static void memory(Options options, RocksSettings settings, long cacheBytes, NativeObjects nativeObjects) {
        options.setWriteBufferSize(settings.writeBufferBytes() + MOST_EXCESS_BYTES);
        options.setArenaBlockSize(ARENA_BYTES);
        options.setMaxWriteBufferNumber(MEMTABLES);
        options.setMaxOpenFiles(MOST_OPEN_FILES);
        options.setSkipStatsUpdateOnDbOpen(true);
        options.setTableFormatConfig(new BlockBasedTableConfig()
                .setFormatVersion(TABLE_FORMAT_VERSION)
                .setBlockSize(BLOCK_BYTES)
                .setBlockCache(nativeObjects.own(new LRUCache(cacheBytes)))
                .setFilterPolicy(nativeObjects.own(new BloomFilter(BLOOM_BITS_PER_KEY)))
                .setIndexType(IndexType.kTwoLevelIndexSearch)
                .setPartitionFilters(true)
                .setCacheIndexAndFilterBlocks(true)
                .setPinTopLevelIndexAndFilter(true));
    }

    /** RocksDB's own log contains only problems, in two small files beside the data. */
    private static void quiet(Options options) {
        options.setInfoLogLevel(InfoLogLevel.WARN_LEVEL);
        options.setMaxLogFileSize(LOG_FILE_BYTES);
        options.setKeepLogFileNum(LOG_FILES);
        options.setStatsDumpPeriodSec(0);
        options.setStatsPersistPeriodSec(0);
    }
}
