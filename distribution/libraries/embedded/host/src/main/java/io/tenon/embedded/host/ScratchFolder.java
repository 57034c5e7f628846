package io.tenon.embedded.host;

import io.tenon.api.disk.DurableFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The temporary files of a cluster. Its process holds a lock in it, so the next cluster can tell the folder of a killed process, and removes that. */
final class ScratchFolder implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ScratchFolder.class);
    private static final String PREFIX = "tenon-embedded-";
    private static final String OWN_PREFIX = PREFIX + ProcessHandle.current().pid() + "-";
    private static final String LOCK = "lock";

    private final Path path;
    private final FileChannel lock;

    ScratchFolder(Path root) throws IOException {
        path = Files.createTempDirectory(root, OWN_PREFIX);
        lock = FileChannel.open(path.resolve(LOCK), StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
        lock.lock();
        // An empty file is one whose owner is about to lock it.
        lock.write(ByteBuffer.allocate(1));
    }

    Path path() {
        return path;
    }

    /** Never opens a lock of this process: closing the file would release it. */
    void removeAbandoned() throws IOException {
        try (DirectoryStream<Path> others = Files.newDirectoryStream(path.getParent(), PREFIX + "[0-9]*")) {
            for (Path other : others) {
                if (!other.getFileName().toString().startsWith(OWN_PREFIX)) {
                    removeIfAbandoned(other);
                }
            }
        }
    }

    private void removeIfAbandoned(Path other) {
        try {
            if (Files.isDirectory(other, LinkOption.NOFOLLOW_LINKS) && Files.getOwner(other).equals(Files.getOwner(path))) {
                try (FileChannel file = FileChannel.open(other.resolve(LOCK), StandardOpenOption.WRITE)) {
                    if (file.size() > 0 && file.tryLock() != null) {
                        DurableFiles.deleteTree(other);
                    }
                }
            }
        } catch (IOException | OverlappingFileLockException | UncheckedIOException removedByAnother) {
            LOG.debug("{} is left alone", other, removedByAnother);
        }
    }

    @Override
    public void close() throws IOException {
        try (lock) {
            if (lock.isOpen()) {
                lock.truncate(0);
            }
        }
        DurableFiles.deleteTree(path);
    }
}
