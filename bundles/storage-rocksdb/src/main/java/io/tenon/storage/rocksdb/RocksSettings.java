package io.tenon.storage.rocksdb;

/**
 * The operator's settings beyond the options of all engines. A change of their flags restarts the bundle, which opens the store again. Existing files keep
 * their compression until they are rewritten.
 *
 * @param writeBufferBytes rows in memory before they are written to a file; at worst, memory use is about twice this, and a start after a crash reads as much
 *     of the log
 * @param backgroundJobs   limit of concurrent flushes and compactions
 */
record RocksSettings(long writeBufferBytes, Compression compression, int backgroundJobs) {
    /** The defaults of the flags, for the offline commands. */
    static final RocksSettings DEFAULT = new RocksSettings(32L << 20, Compression.LZ4, 2);
}
