package io.tenon.backup.directory;

import io.tenon.api.disk.DurableFiles;
import io.tenon.spi.backup.BackupTarget;
import io.tenon.spi.backup.BackupTarget.StoredObject;
import io.tenon.spi.storage.session.DiskSpace;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;

/** Stores each object as a file, for its owner alone. Several members may share the directory. Thread-safe. */
final class DirectoryTarget implements BackupTarget {
    /** The disk may be that of a member, which needs space for its log. */
    private static final long MIN_FREE_BYTES = 256L << 20;
    /** Has the files that are being written. No name of an object begins with a dot. */
    private static final String UNFINISHED = ".unfinished";
    private static final Duration LEFTOVER_AGE = Duration.ofHours(1);
    private static final FileAttribute<?> OWNER_ONLY = PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------"));

    private final Path root;
    private final AtomicBoolean hasRemovedLeftovers = new AtomicBoolean();

    DirectoryTarget(Path root) {
        this.root = root;
    }

    private Path file(String name) throws IOException {
        if (name.startsWith("/") || name.contains("..")) {
            throw new IOException("\"" + name + "\" is no name of an object");
        }
        return root.resolve(name);
    }

    @Override
    public void put(String name, byte[] content) throws IOException {
        Path file = file(name);
        Path unfinished = createFolder(root.resolve(UNFINISHED));
        if (!hasRemovedLeftovers.getAndSet(true)) {
            removeLeftovers(unfinished);
        }
        long freeBytes = DiskSpace.of(root).usableBytes();
        if (freeBytes - content.length < MIN_FREE_BYTES) {
            throw new IOException("the disk of " + root + " is full: it has " + (freeBytes >> 20) + " MiB free, and a backup leaves "
                    + (MIN_FREE_BYTES >> 20));
        }
        Path part = Files.createTempFile(unfinished, "object", "");
        try {
            try (FileChannel channel = FileChannel.open(part, StandardOpenOption.WRITE)) {
                Channels.newOutputStream(channel).write(content);
                channel.force(true);
            }
            createFolder(file.getParent());
            DurableFiles.rename(part, file);
        } finally {
            Files.deleteIfExists(part);
        }
    }

    /** A folder is durable once the folder above it is synced. */
    private static Path createFolder(Path folder) throws IOException {
        if (!Files.isDirectory(folder)) {
            createFolder(folder.getParent());
            try {
                Files.createDirectory(folder, OWNER_ONLY);
            } catch (FileAlreadyExistsException exists) {
                if (!Files.isDirectory(folder)) {
                    throw new IOException(folder + " is a file, and must be a directory", exists);
                }
            }
            DurableFiles.sync(folder.getParent());
        }
        return folder;
    }

    private static void removeLeftovers(Path unfinished) throws IOException {
        for (String name : names(unfinished)) {
            Path file = unfinished.resolve(name);
            if (attributes(file).filter(found -> found.lastModifiedTime().toInstant().plus(LEFTOVER_AGE).isBefore(Instant.now())).isPresent()) {
                Files.deleteIfExists(file);
            }
        }
    }

    @Override
    public byte[] get(String name, int maxBytes) throws IOException {
        Path file = file(name);
        if (Files.size(file) > maxBytes) {
            throw new IOException(file + " has more than the expected " + maxBytes + " bytes");
        }
        return Files.readAllBytes(file);
    }

    @Override
    public List<StoredObject> list(String folder, String after) throws IOException {
        List<StoredObject> found = new ArrayList<>();
        collect(folder, after, found);
        return found;
    }

    /** The names of a backup's folders have one length at each level, so the order of a folder's entries is that of the whole names. */
    private void collect(String folder, String after, List<StoredObject> found) throws IOException {
        List<String> names = names(file(folder)).stream().filter(name -> !name.startsWith(".") && !name.contains("..")).map(name -> folder + name)
                .filter(name -> name.compareTo(after) > 0 || after.startsWith(name + "/")).sorted().toList();
        for (String name : names) {
            Optional<BasicFileAttributes> entry = found.size() < MAX_LISTED ? attributes(file(name)) : Optional.empty();
            if (entry.isPresent() && entry.get().isDirectory()) {
                collect(name + "/", after, found);
            } else if (entry.isPresent() && name.compareTo(after) > 0) {
                found.add(new StoredObject(name, entry.get().size()));
            }
        }
    }

    /** Empty if the folder does not exist. */
    private static List<String> names(Path folder) throws IOException {
        try (Stream<Path> entries = Files.list(folder)) {
            return entries.map(entry -> entry.getFileName().toString()).toList();
        } catch (NoSuchFileException absent) {
            return List.of();
        } catch (NotDirectoryException file) {
            throw new IOException(folder + " is a file, and must be a directory", file);
        } catch (UncheckedIOException unreadable) {
            throw unreadable.getCause();
        }
    }

    /** Empty if another member has removed it meanwhile. */
    private static Optional<BasicFileAttributes> attributes(Path entry) throws IOException {
        try {
            return Optional.of(Files.readAttributes(entry, BasicFileAttributes.class));
        } catch (NoSuchFileException removed) {
            return Optional.empty();
        }
    }

    @Override
    public void delete(String name) throws IOException {
        Path file = file(name);
        Files.deleteIfExists(file);
        try {
            // Only the numbered folders of changes: a member may be about to write into any other.
            for (Path folder = file.getParent(); !folder.equals(root) && folder.getFileName().toString().matches("\\d+"); folder = folder.getParent()) {
                Files.deleteIfExists(folder);
            }
        } catch (DirectoryNotEmptyException inUse) {
            // It stays until its last object is removed.
        }
    }

    @Override
    public void close() {
        // No file stays open.
    }
}
