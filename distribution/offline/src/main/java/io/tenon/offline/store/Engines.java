package io.tenon.offline.store;

import io.tenon.spi.command.CommandException;
import io.tenon.spi.storage.EngineOptions;
import io.tenon.spi.storage.StorageEngine;
import io.tenon.storage.bolt.BoltEngine;
import io.tenon.storage.memory.MemoryEngine;
import io.tenon.storage.mvstore.MvStoreEngine;
import io.tenon.storage.rocksdb.RocksEngine;

/** The storage engines of the image. */
public final class Engines {
    /** A small cache: a whole store is read or written once, and a larger one would not help. */
    public static final EngineOptions OPTIONS = new EngineOptions(32L << 20, true);

    private Engines() {
    }

    public static StorageEngine of(String id) throws CommandException {
        return switch (id) {
            case "bolt" -> new BoltEngine();
            case "memory" -> new MemoryEngine();
            case "mvstore" -> new MvStoreEngine();
            case "rocksdb" -> new RocksEngine();
            default -> throw new CommandException("no storage engine " + id + " (there are bolt, memory, mvstore and rocksdb)");
        };
    }
}
