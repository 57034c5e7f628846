package io.tenon.mapengine;

import io.tenon.spi.storage.EngineException;
import io.tenon.spi.storage.EngineOptions;
import io.tenon.spi.storage.EngineSession;
import io.tenon.spi.storage.StorageEngine;
import io.tenon.spi.storage.session.StoreErrors;
import io.tenon.spi.storage.session.StoreFolder;
import java.nio.file.Path;
import java.util.function.UnaryOperator;

/**
 * A storage engine on an {@link OrderedMap}. It locks the folder, and keeps the buckets, their tallies, a checksum of each row, the position in the log, and
 * the isolation of views. Format: {@code docs/formats/map-engine.md}.
 *
 * <p>Each read reports a changed row. A row that the map has lost is reported only by a verified scan, as in the check of the store.
 *
 * <p>A slow reader, such as that of a snapshot, fails if about 400,000 rows change before it is done.
 */
public abstract class MapEngine implements StorageEngine {
    /**
     * Opens the map in a locked folder, or creates an empty one. The names {@code lock}, {@code undo} and those that begin with {@code commits} are taken.
     */
    protected abstract OrderedMap openMap(Path folder, EngineOptions options) throws Exception;

    /** True if this exception of the map means that its files are damaged. The operator then gets the advice for damage. Called by any thread. */
    protected boolean isDamage(Exception failure) {
        return false;
    }

    @Override
    public final EngineSession open(Path path, EngineOptions options) throws EngineException {
        UnaryOperator<Throwable> translation = thrown -> thrown instanceof Exception failure && isDamage(failure)
                ? StoreErrors.corrupt(String.valueOf(failure.getMessage()), path, failure) : thrown;
        return StoreFolder.open(path, options.sync(), folder -> {
            try {
                return MapSession.open(folder, openMap(path, options), translation);
            } catch (Exception failure) {
                throw StoreErrors.of("open", path, translation.apply(failure));
            }
        });
    }
}
