package io.tenon.embedded.host;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Keeps a second cluster out of a directory before any of its bundles starts; the lock of the log would stop it only after its shell had taken the socket. */
final class DirectoryLock implements AutoCloseable {
    /** A process loses its lock of a file when it closes any channel of it, so it never opens a second one. */
    private static final Set<Path> HELD = ConcurrentHashMap.newKeySet();

    private final Path directory;
    private final FileChannel file;

    /** Creates the directory if it does not exist. */
    DirectoryLock(Path path) throws IOException {
        directory = Files.createDirectories(path).toRealPath();
        if (!HELD.add(directory)) {
            throw inUse();
        }
        try {
            file = FileChannel.open(directory.resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        } catch (IOException failure) {
            HELD.remove(directory);
            throw failure;
        }
        if (file.tryLock() == null) {
            close();
            throw inUse();
        }
    }

    private IllegalStateException inUse() {
        return new IllegalStateException(directory + " is in use by another cluster");
    }

    @Override
    public void close() throws IOException {
        try {
            file.close();
        } finally {
            HELD.remove(directory);
        }
    }
}
