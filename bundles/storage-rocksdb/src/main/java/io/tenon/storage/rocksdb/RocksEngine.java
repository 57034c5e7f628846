package io.tenon.storage.rocksdb;

import io.tenon.api.config.NodeConfig;
import io.tenon.spi.storage.EngineException;
import io.tenon.spi.storage.EngineOptions;
import io.tenon.spi.storage.EngineSession;
import io.tenon.spi.storage.StorageEngine;
import java.nio.file.Path;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.rocksdb.RocksDB;

/** The engine for data far larger than the memory: an LSM tree of RocksDB. */
@Component(service = StorageEngine.class, immediate = true)
public final class RocksEngine implements StorageEngine {
    private final RocksSettings settings;

    /** Uses the default settings. */
    public RocksEngine() {
        this(RocksSettings.DEFAULT);
    }

    @Activate
    public RocksEngine(@Reference NodeConfig config) {
        this(RocksFlags.settings(config));
    }

    RocksEngine(RocksSettings settings) {
        this.settings = settings;
    }

    @Override
    public String id() {
        return "rocksdb";
    }

    @Override
    public int formatVersion() {
        return 1;
    }

    @Override
    public EngineSession open(Path folder, EngineOptions options) throws EngineException {
        NativeLibrary.load();
        return RocksSession.open(RocksFolder.open(folder, options), settings);
    }

    /** The native library. It is loaded with the first store and stays in the process. */
    private static final class NativeLibrary {

        private NativeLibrary() {
        }

        /** @throws EngineException if there is none for this platform, or another version of its bundle has loaded it */
        static void load() throws EngineException {
            try {
                RocksDB.loadLibrary();
            } catch (LinkageError | RuntimeException failure) {
                throw new EngineException("RocksDB's native library cannot be loaded on " + System.getProperty("os.name") + " "
                        + System.getProperty("os.arch") + ": " + failure.getMessage() + "; it needs Linux with glibc on x86-64 or aarch64,"
                        + " and a restart of the node when its bundle was updated; --tenon-storage-engine=mvstore needs no native library",
                        failure);
            }
        }
    }
}
