package io.tenon.api.disk;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Replaces and renames files, syncs directories, and deletes trees (ADR 62). The content of a file is durable after a sync of the file, and its name after a
 * sync of its directory.
 *
 * <p>All methods block on the disk, and may be called on any thread that may block. A sync fails on an interrupted thread. No method knows
 * {@code --unsafe-no-fsync}: a caller that obeys the flag uses {@link #renameUnsynced} and leaves out {@link #sync}.
 */
public final class DurableFiles {

    private DurableFiles() {
    }

    /**
     * Creates or replaces a file; durable on return. After a crash or an error, the file has its old or its new content, and a file with the suffix
     * {@code .tmp} may be left beside it, which the next call overwrites. Only one thread at a time may replace a file.
     *
     * @param attributes of the new file, such as its permissions
     */
    public static void replace(Path file, byte[] content, FileAttribute<?>... attributes) throws IOException {
        rename(writeReplacement(file, content, attributes), file);
    }

    /**
     * The first step of {@link #replace}, for a caller that has to know whether an error has left the old content: this step never changes the file.
     *
     * @return the synced file to pass to {@link #rename}
     */
    public static Path writeReplacement(Path file, byte[] content, FileAttribute<?>... attributes) throws IOException {
        Path next = file.resolveSibling(file.getFileName() + ".tmp");
        // A file that a crash has left would keep its own permissions.
        if (Files.isRegularFile(next, LinkOption.NOFOLLOW_LINKS)) {
            Files.delete(next);
        }
        try (FileChannel channel = FileChannel.open(next, Set.of(StandardOpenOption.CREATE, StandardOpenOption.WRITE, StandardOpenOption.TRUNCATE_EXISTING),
                attributes)) {
            for (ByteBuffer rest = ByteBuffer.wrap(content); rest.hasRemaining();) {
                channel.write(rest);
            }
            channel.force(true);
        }
        return next;
    }

    /**
     * Renames a file or a directory atomically, and replaces a file that has the new name. The new name is durable on return. After an error, a crash may
     * leave either name.
     *
     * @param from already synced. If it is in another directory, and its old name must not return after a crash, the caller also syncs that directory
     * @param to   on the same file system
     */
    public static void rename(Path from, Path to) throws IOException {
        renameUnsynced(from, to);
        sync(to.toAbsolutePath().getParent());
    }

    /** As {@link #rename}, but a power failure may undo it until the directory is synced. */
    public static void renameUnsynced(Path from, Path to) throws IOException {
        Files.move(from, to, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    }

    /**
     * Makes the created, renamed and deleted names in a directory durable, or the content of a file. The sync of a file releases all POSIX locks that this
     * process has on it.
     */
    public static void sync(Path path) throws IOException {
        try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ)) {
            channel.force(true);
        }
    }

    /**
     * Deletes a directory with its content, or a file; does nothing if there is none. Symbolic links are deleted and not followed. The deletion is neither
     * atomic nor durable: a crash may leave any part of the tree until the directory above it is synced.
     */
    public static void deleteTree(Path root) throws IOException {
        deleteTree(root, Files::deleteIfExists);
    }

    /** As {@link #deleteTree(Path)}, with the caller's way to delete each entry. The entries come in descending order, so a directory follows its content. */
    public static void deleteTree(Path root, Deletion deletion) throws IOException {
        if (!Files.exists(root, LinkOption.NOFOLLOW_LINKS)) {
            return;
        }
        List<Path> entries;
        try (Stream<Path> tree = Files.walk(root)) {
            entries = tree.sorted(Comparator.reverseOrder()).toList();
        } catch (UncheckedIOException unreadable) {
            throw unreadable.getCause();
        }
        for (Path entry : entries) {
            deletion.delete(entry);
        }
    }

    /** Deletes one entry of a tree. */
    @FunctionalInterface
    public interface Deletion {
        /** @param entry a file, a symbolic link, or a directory that is empty by now */
        void delete(Path entry) throws IOException;
    }

    /**
     * The free bytes on the disk of a folder. A {@code FileStore} would need a line in the table of mounts, which the root of a chroot lacks.
     *
     * @throws IOException the folder does not exist
     */
    public static long usableBytes(Path folder) throws IOException {
        return folder.toRealPath().toFile().getUsableSpace();
    }
}
