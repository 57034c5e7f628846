package io.tenon.storage.bolt;

import io.tenon.spi.storage.EngineException;
import io.tenon.spi.storage.EngineOptions;
import io.tenon.spi.storage.EngineSession;
import io.tenon.spi.storage.StorageEngine;
import io.tenon.spi.storage.session.FileDisk;
import io.tenon.spi.storage.session.StoreDisk;
import io.tenon.spi.storage.session.StoreFolder;
import java.nio.file.Path;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;

/** The engine that works on etcd's own database file, so that etcd can use the directory of a stopped member. */
@Component(service = StorageEngine.class, immediate = true)
public final class BoltEngine implements StorageEngine {
    private final StoreDisk.Opener disks;

    @Activate
    public BoltEngine() {
        this(FileDisk::open);
    }

    /** Uses other disks: for tools that must not change the file, and for tests with failures and crashes. */
    public BoltEngine(StoreDisk.Opener disks) {
        this.disks = disks;
    }

    @Override
    public String id() {
        return "bolt";
    }

    @Override
    public int formatVersion() {
        return 1;
    }

    @Override
    public boolean keepsEtcdDatabase() {
        return true;
    }

    @Override
    public EngineSession open(Path path, EngineOptions options) throws EngineException {
        return StoreFolder.open(path, options.sync(), folder -> BoltSession.open(new BoltFolder(folder, disks, options)));
    }

    @Override
    public EngineSession openInUse(Path path, Path etcdDatabase, EngineOptions options) throws EngineException {
        return StoreFolder.open(path, options.sync(), folder -> {
            BoltFolder files = new BoltFolder(folder, disks, options);
            files.inUse(etcdDatabase);
            return BoltSession.open(files);
        });
    }
}
