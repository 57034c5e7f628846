package io.tenon.spi.storage.session;

import io.tenon.api.disk.DurableFiles;
import io.tenon.spi.storage.EngineCorruptException;
import io.tenon.spi.storage.EngineException;
import io.tenon.spi.storage.EngineSession;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.stream.Stream;

/** The folder of an open store. No other session uses it, of this process or another one. Its methods block on the disk, and are called by the writer. */
public final class StoreFolder implements AutoCloseable {
    /** The file that is locked. It is empty and nothing else, because closing any channel of a file releases all locks that the process has on it. */
    private static final String LOCK = "lock";

    private final Path path;
    private final boolean synced;
    private final FileChannel lock;

    private StoreFolder(Path path, boolean synced, FileChannel lock) {
        this.path = path;
        this.synced = synced;
        this.lock = lock;
    }

    /**
     * Opens a session's store in its folder. Its method names no class of the engine, so that Declarative Services can inspect a component with a lambda of
     * this type even if the engine lacks classes: it then fails when it opens a store, and the node goes back to the previous version at once.
     */
    @FunctionalInterface
    public interface Opener {
        EngineSession open(StoreFolder folder) throws Exception;
    }

    /**
     * Locks a folder, creates it if it is absent, and opens the store in it; unlocks it if that fails.
     *
     * @param synced false if the operator has disabled syncs
     * @throws EngineException if the folder is in use or cannot be used, or as {@link StoreErrors#of} says
     */
    public static EngineSession open(Path path, boolean synced, Opener store) throws EngineException {
        StoreFolder folder = new StoreFolder(path, synced, lock(path));
        try {
            return store.open(folder);
        } catch (Exception | Error failure) {
            try (folder) {
                throw StoreErrors.of("open", path, failure);
            }
        }
    }

    private static FileChannel lock(Path path) throws EngineException {
        try {
            Files.createDirectories(path);
            FileChannel channel = FileChannel.open(path.resolve(LOCK), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
            if (isLocked(channel)) {
                return channel;
            }
            channel.close();
        } catch (IOException failure) {
            throw new EngineException("cannot use " + path + " for the store: " + failure + "; check its owner and permissions", failure);
        }
        throw StoreErrors.inUse(path);
    }

    private static boolean isLocked(FileChannel channel) throws IOException {
        try {
            return channel.tryLock() != null;
        } catch (OverlappingFileLockException ofThisProcess) {
            return false;
        } catch (IOException failure) {
            channel.close();
            throw failure;
        }
    }

    public Path path() {
        return path;
    }

    /** Called before an empty store is created. @throws EngineCorruptException if the folder has files, so that this one must have been lost */
    public void requireEmpty(Path missing) throws IOException {
        try (Stream<Path> files = Files.list(path)) {
            List<String> others = files.map(file -> file.getFileName().toString()).filter(name -> !name.equals(LOCK)).toList();
            if (!others.isEmpty()) {
                throw StoreErrors.corrupt(missing + " is missing beside " + others, path);
            }
        }
    }

    /**
     * Gives a complete, synced file the name of another one, which it replaces; durable on return, unless the operator has disabled syncs. If the file comes
     * from another folder, the caller also syncs that one.
     */
    public void rename(Path made, Path place) throws IOException {
        DurableFiles.renameUnsynced(made, place);
        sync(place.toAbsolutePath().getParent());
    }

    /** Makes a file, or the names in a folder, durable, unless the operator has disabled syncs. */
    public void sync(Path file) throws IOException {
        if (synced) {
            DurableFiles.sync(file);
        }
    }

    @Override
    public void close() throws EngineException {
        try {
            lock.close();
        } catch (IOException failure) {
            throw StoreErrors.failed("unlock", path, failure);
        }
    }
}
