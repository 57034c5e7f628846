package io.tenon.storage.memory;

import io.tenon.spi.storage.EngineException;
import io.tenon.spi.storage.EngineOptions;
import io.tenon.spi.storage.EngineSession;
import io.tenon.spi.storage.StorageEngine;
import io.tenon.spi.storage.WholeStoreFlusher;
import io.tenon.spi.storage.session.StoreFolder;
import java.nio.file.Path;
import org.osgi.service.component.annotations.Component;

/** Keeps all rows in the heap, for tests and for small stores; durable at each flush, like every engine. */
@Component(service = StorageEngine.class, immediate = true)
public final class MemoryEngine implements StorageEngine, WholeStoreFlusher {

    @Override
    public String id() {
        return "memory";
    }

    @Override
    public int formatVersion() {
        return 1;
    }

    @Override
    public long heapBytesFor(long rows, long sizeBytes) {
        return MemoryState.heapBytesFor(rows, sizeBytes);
    }

    @Override
    public EngineSession open(Path path, EngineOptions options) throws EngineException {
        return StoreFolder.open(path, options.sync(), folder -> new MemorySession(new CheckpointFolder(folder)));
    }
}
