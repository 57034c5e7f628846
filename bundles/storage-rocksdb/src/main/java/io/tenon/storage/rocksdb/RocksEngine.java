package io.tenon.storage.rocksdb;

import io.tenon.spi.storage.EngineException;
import io.tenon.spi.storage.EngineOptions;
import io.tenon.spi.storage.EngineSession;
import io.tenon.spi.storage.StorageEngine;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Modified;
import org.osgi.service.metatype.annotations.Designate;
import org.rocksdb.RocksDB;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The engine for data far larger than the memory: an LSM tree of RocksDB. */
@Component(service = StorageEngine.class, immediate = true, configurationPid = RocksEngine.PID)
@Designate(ocd = RocksSettings.Form.class)
public final class RocksEngine implements StorageEngine {
    static final String PID = "io.tenon.storage.rocksdb";
    private static final Logger LOG = LoggerFactory.getLogger(RocksEngine.class);

    private final Set<RocksSession> sessions = ConcurrentHashMap.newKeySet();
    /** Written by the configuration's thread. */
    private volatile RocksSettings settings = RocksSettings.DEFAULT;

    /** Uses the default settings. */
    public RocksEngine() {
        this(RocksSettings.DEFAULT);
    }

    @Activate
    public RocksEngine(RocksSettings.Form form) {
        modified(form);
    }

    RocksEngine(RocksSettings settings) {
        this.settings = settings;
    }

    /** Applies new settings, also to open stores. If that fails, it is logged and the previous settings stay in use. */
    @Modified
    void modified(RocksSettings.Form form) {
        try {
            RocksSettings next = RocksSettings.of(form);
            for (RocksSession session : sessions) {
                session.set(next);
            }
            settings = next;
        } catch (EngineException | RuntimeException refused) {
            LOG.warn("cannot apply the settings of the storage engine, the previous ones stay in use pid={} error=\"{}\"", PID, refused.getMessage());
        }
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
        RocksSession session = RocksSession.open(RocksFolder.open(folder, options), settings, sessions::remove);
        sessions.add(session);
        return session;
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
