package io.tenon.testkit.disk;

import java.io.IOException;
import java.net.URI;
import java.nio.channels.FileChannel;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.AccessMode;
import java.nio.file.CopyOption;
import java.nio.file.DirectoryStream;
import java.nio.file.FileStore;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.FileAttributeView;
import java.nio.file.spi.FileSystemProvider;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Passes operations on to the default file system, and reports those that change it to a {@link PowerLossDisk}. */
final class ObservedProvider extends FileSystemProvider {
    private final FileSystemProvider real = FileSystems.getDefault().provider();
    private final ObservedFileSystem system;
    private final PowerLossDisk disk;

    ObservedProvider(ObservedFileSystem system, PowerLossDisk disk) {
        this.system = system;
        this.disk = disk;
    }

    private static Path plain(Path path) {
        return ObservedFileSystem.unwrap(path).toAbsolutePath().normalize();
    }

    @Override
    public FileChannel newFileChannel(Path path, Set<? extends OpenOption> options, FileAttribute<?>... attributes) throws IOException {
        Path file = plain(path);
        boolean existed = Files.exists(file);
        boolean writes = options.contains(StandardOpenOption.WRITE) || options.contains(StandardOpenOption.APPEND);
        if (writes) {
            disk.beginStep();
        }
        FileChannel channel = real.newFileChannel(file, options, attributes);
        if (!existed) {
            disk.onCreated(file);
        } else if (writes) {
            disk.onWritten(disk.inode(file));
        }
        return new ObservedChannel(channel, disk, disk.inode(file));
    }

    @Override
    public SeekableByteChannel newByteChannel(Path path, Set<? extends OpenOption> options, FileAttribute<?>... attributes) throws IOException {
        return newFileChannel(path, options, attributes);
    }

    @Override
    public void createDirectory(Path directory, FileAttribute<?>... attributes) throws IOException {
        disk.beginStep();
        real.createDirectory(plain(directory), attributes);
        disk.onCreated(plain(directory));
    }

    @Override
    public void delete(Path path) throws IOException {
        disk.beginStep();
        real.delete(plain(path));
        disk.onDeleted(plain(path));
    }

    @Override
    public void move(Path from, Path to, CopyOption... options) throws IOException {
        if (Files.exists(plain(to)) && List.of(options).equals(List.of(StandardCopyOption.REPLACE_EXISTING))) {
            // Unless a move is atomic, the JDK deletes its target first.
            delete(to);
        }
        disk.beginStep();
        real.move(plain(from), plain(to), options);
        disk.onRenamed(plain(from), plain(to));
    }

    @Override
    public DirectoryStream<Path> newDirectoryStream(Path directory, DirectoryStream.Filter<? super Path> filter) throws IOException {
        List<Path> entries = new ArrayList<>();
        try (DirectoryStream<Path> all = real.newDirectoryStream(plain(directory), entry -> filter.accept(system.wrap(entry)))) {
            all.forEach(entry -> entries.add(system.wrap(entry)));
        }
        return new DirectoryStream<>() {
            @Override
            public Iterator<Path> iterator() {
                return entries.iterator();
            }
        
            @Override
            public void close() {
                // The directory is closed already.
            }
        };
    }

    @Override
    public void checkAccess(Path path, AccessMode... modes) throws IOException {
        real.checkAccess(plain(path), modes);
    }

    @Override
    public <A extends BasicFileAttributes> A readAttributes(Path path, Class<A> type, LinkOption... options) throws IOException {
        return real.readAttributes(plain(path), type, options);
    }

    @Override
    public Map<String, Object> readAttributes(Path path, String attributes, LinkOption... options) throws IOException {
        return real.readAttributes(plain(path), attributes, options);
    }

    @Override
    public <V extends FileAttributeView> V getFileAttributeView(Path path, Class<V> type, LinkOption... options) {
        return real.getFileAttributeView(plain(path), type, options);
    }

    @Override
    public void setAttribute(Path path, String attribute, Object value, LinkOption... options) throws IOException {
        real.setAttribute(plain(path), attribute, value, options);
    }

    @Override
    public boolean isSameFile(Path one, Path other) throws IOException {
        return real.isSameFile(plain(one), plain(other));
    }

    @Override
    public boolean isHidden(Path path) throws IOException {
        return real.isHidden(plain(path));
    }

    @Override
    public FileStore getFileStore(Path path) {
        throw new UnsupportedOperationException("use DiskSpace instead");
    }

    @Override
    public String getScheme() {
        return "observed";
    }

    @Override
    public void copy(Path from, Path to, CopyOption... options) {
        throw new UnsupportedOperationException();
    }

    @Override
    public FileSystem newFileSystem(URI uri, Map<String, ?> environment) {
        throw new UnsupportedOperationException();
    }

    @Override
    public FileSystem getFileSystem(URI uri) {
        throw new UnsupportedOperationException();
    }

    @Override
    public Path getPath(URI uri) {
        throw new UnsupportedOperationException();
    }
}
