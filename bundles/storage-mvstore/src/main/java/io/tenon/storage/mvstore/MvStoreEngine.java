package io.tenon.storage.mvstore;

import io.tenon.spi.storage.EngineException;
import io.tenon.spi.storage.EngineOptions;
import io.tenon.spi.storage.EngineSession;
import io.tenon.spi.storage.OlderFormatWriter;
import io.tenon.spi.storage.StorageEngine;
import io.tenon.spi.storage.session.FileDisk;
import io.tenon.spi.storage.session.StoreDisk;
import io.tenon.spi.storage.session.StoreFolder;
import io.tenon.storage.mvstore.file.FileFormat;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;

/** The default engine: one file of H2's MVStore, with a checksum on every block and value, and with large rows compressed. */
@Component(service = StorageEngine.class, immediate = true)
public final class MvStoreEngine implements StorageEngine, OlderFormatWriter {
    static final String ID = "mvstore";
    private static final FileFormat NEWEST_FORMAT = FileFormat.V2;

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
        return NEWEST_FORMAT.number();
    }

    @Override
    public EngineSession open(Path path, EngineOptions options) throws EngineException {
        return open(path, options, NEWEST_FORMAT);
    }

    @Override
    public boolean writesFormat(int formatVersion) {
        return formatOf(formatVersion).isPresent();
    }

    @Override
    public EngineSession create(Path path, EngineOptions options, int formatVersion) throws EngineException {
        return open(path, options, formatOf(formatVersion).orElseThrow(() -> new IllegalArgumentException("there is no format " + formatVersion)));
    }

    private static Optional<FileFormat> formatOf(int formatVersion) {
        return Arrays.stream(FileFormat.values()).filter(format -> format.number() == formatVersion).findFirst();
    }

    /** @param format of a new store; a store that exists keeps its own */
    private EngineSession open(Path path, EngineOptions options, FileFormat format) throws EngineException {
        return StoreFolder.open(path, options.sync(), folder -> MvStoreSession.open(new MvStoreFolder(folder, options, disks), format));
    }
}
