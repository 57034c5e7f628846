package io.tenon.storage.rocksdb;

import io.tenon.api.consensus.LogMark;
import io.tenon.api.disk.DurableFiles;
import io.tenon.spi.storage.EngineCorruptException;
import io.tenon.spi.storage.EngineException;
import io.tenon.spi.storage.EngineOptions;
import io.tenon.spi.storage.session.DiskSpace;
import io.tenon.spi.storage.session.StoreErrors;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.rocksdb.RocksDBException;

/** The folder of a session: RocksDB's files, and {@code durable}, which is locked. That file is valid once the empty store is complete. */
final class RocksFolder implements AutoCloseable {
    private static final String LIST_OF_FILES = "CURRENT";

    private final Path path;
    private final EngineOptions options;
    private final RocksErrors errors;
    private final DurableMark durable;
    private final DiskSpace space;

    private RocksFolder(Path path, EngineOptions options, DiskSpace space, DurableMark durable) {
        this.path = path;
        this.options = options;
        this.space = space;
        this.durable = durable;
        errors = new RocksErrors(path);
    }

    /** Locks the folder, and creates it if it is absent. */
    static RocksFolder open(Path path, EngineOptions options) throws EngineException {
        try {
            Files.createDirectories(path);
            DiskSpace space = DiskSpace.of(path);
            Optional<DurableMark> durable = DurableMark.open(path, options.sync());
            return new RocksFolder(path, options, space, durable.orElseThrow(() -> StoreErrors.inUse(path)));
        } catch (EngineException inUse) {
            throw inUse;
        } catch (IOException failure) {
            throw new EngineException("cannot use " + path + " for the store: " + failure + "; check its owner and permissions", failure);
        }
    }

    Path path() {
        return path;
    }

    RocksErrors errors() {
        return errors;
    }

    /** Opens the store; an empty folder gets an empty one. */
    RocksStore openStore(RocksSettings settings) throws IOException, RocksDBException {
        if (durable.read().isEmpty()) {
            removeUnfinished();
            RocksStore.open(path, options, settings, RocksStore.Begin.EMPTY).close();
            if (options.sync()) {
                DurableFiles.sync(path);
            }
            durable.write(LogMark.ZERO);
        }
        if (!Files.exists(path.resolve(LIST_OF_FILES))) {
            throw errors.corrupt(path.resolve(LIST_OF_FILES) + " is missing");
        }
        LogRecordCheck.check(path, errors);
        return RocksStore.open(path, options, settings, RocksStore.Begin.EXISTING);
    }

    /** Without a mark there is no store, only the rest of an empty one whose creation a crash interrupted. */
    private void removeUnfinished() throws IOException {
        List<Path> others;
        try (Stream<Path> files = Files.list(path)) {
            others = files.filter(file -> !file.getFileName().toString().equals(DurableMark.NAME)).toList();
        }
        for (Path file : others) {
            if (mayHaveRows(file)) {
                throw errors.corrupt(path.resolve(DurableMark.NAME) + " is missing or damaged beside " + file.getFileName());
            }
        }
        for (Path file : others) {
            Files.delete(file);
        }
    }

    private static boolean mayHaveRows(Path file) throws IOException {
        String name = file.getFileName().toString();
        return name.endsWith(".sst") || name.endsWith(".log") && Files.size(file) > 0 || Files.isDirectory(file);
    }

    /** @throws EngineCorruptException if durable commits are missing */
    void requireDurable(LogMark applied) throws IOException {
        LogMark promised = durable.read().orElse(LogMark.ZERO);
        if (applied.index() < promised.index()) {
            throw errors.corrupt("the store has commits up to index " + applied.index() + " only, but they were durable up to "
                    + promised.index());
        }
    }

    /** Marks everything up to here as durable. */
    void promise(LogMark applied) throws IOException {
        durable.write(applied);
    }

    DiskSpace space() {
        return space;
    }

    @Override
    public void close() throws EngineException {
        try {
            durable.close();
        } catch (IOException failure) {
            throw StoreErrors.failed("unlock", path, failure);
        }
    }
}
