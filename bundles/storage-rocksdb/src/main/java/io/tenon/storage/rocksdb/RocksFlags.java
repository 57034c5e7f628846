package io.tenon.storage.rocksdb;

import io.tenon.api.config.BadFlagException;
import io.tenon.api.config.NodeConfig;
import io.tenon.spi.node.FlagCheck;
import java.util.stream.Stream;

/** Reads the engine's flags, or throws {@link BadFlagException}. It uses no class of RocksDB, which a check at the start cannot load. */
public final class RocksFlags implements FlagCheck {
    static final String WRITE_BUFFER = "tenon-rocksdb-write-buffer-bytes";
    static final String COMPRESSION = "tenon-rocksdb-compression";
    static final String BACKGROUND_JOBS = "tenon-rocksdb-background-jobs";
    private static final long MIN_WRITE_BUFFER_BYTES = 1L << 18;
    private static final long MAX_WRITE_BUFFER_BYTES = 1L << 30;
    private static final int MAX_BACKGROUND_JOBS = 64;

    @Override
    public void check(NodeConfig config) {
        settings(config);
    }

    static RocksSettings settings(NodeConfig config) {
        Compression compression = Stream.of(Compression.values()).filter(one -> one.name().equalsIgnoreCase(config.text(COMPRESSION))).findFirst()
                .orElseThrow(() -> BadFlagException.refused("--" + COMPRESSION + " must be none, lz4 or zstd"));
        return new RocksSettings(within(config, WRITE_BUFFER, MIN_WRITE_BUFFER_BYTES, MAX_WRITE_BUFFER_BYTES), compression,
                (int) within(config, BACKGROUND_JOBS, 1, MAX_BACKGROUND_JOBS));
    }

    private static long within(NodeConfig config, String flag, long min, long max) {
        long value = config.number(flag);
        if (value < min || value > max) {
            throw BadFlagException.refused("--" + flag + " is " + config.text(flag) + ", and must be from " + min + " to " + max);
        }
        return value;
    }
}
