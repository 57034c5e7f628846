package io.tenon.storage.mvstore;

import io.tenon.spi.storage.EngineException;
import io.tenon.spi.storage.EngineOptions;
import io.tenon.spi.storage.EngineSession;
import io.tenon.spi.storage.StorageEngine;
import io.tenon.spi.storage.session.FileDisk;
import io.tenon.spi.storage.session.StoreDisk;
import io.tenon.spi.storage.session.StoreFolder;
import io.tenon.storage.mvstore.file.FileFormat;
import java.nio.file.Path;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;

/** The default engine: one file of H2's MVStore, with a checksum on every block and value, and with large rows compressed. */
@Component(service = StorageEngine.class, immediate = true)
public final class MvStoreEngine implements StorageEngine {
    static final String ID = "mvstore";

    private final StoreDisk.Opener disks;

    @Activate
    public MvStoreEngine() {
        this(FileDisk::open);
    }

    /** Uses other disks, for tests and simulations with failures and crashes. */
    public MvStoreEngine(StoreDisk.Opener disks) {
        this.disks = disks;
    }

    @Override
    public String id() {
        return ID;
    }

    @Override
    public int formatVersion() {
        return FileFormat.V2.number();
    }

    @Override
    public boolean keepsFormat(int storedFormat) {
        return true;
    }

    @Override
    public EngineSession open(Path path, EngineOptions options) throws EngineException {
        return StoreFolder.open(path, options.sync(), folder -> MvStoreSession.open(new MvStoreFolder(folder, options, disks)));
    }
}
