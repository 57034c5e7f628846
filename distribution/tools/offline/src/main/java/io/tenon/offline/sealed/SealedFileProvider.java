package io.tenon.offline.sealed;

import static io.tenon.offline.sealed.SealedFileSystem.stored;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.channels.FileChannel;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.AccessMode;
import java.nio.file.CopyOption;
import java.nio.file.DirectoryStream;
import java.nio.file.FileStore;
import java.nio.file.FileSystem;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.FileAttributeView;
import java.nio.file.attribute.FileTime;
import java.nio.file.spi.FileSystemProvider;
import java.util.HashSet;
import java.util.Iterator;
import java.util.Map;
import java.util.Set;
import java.util.stream.StreamSupport;

/** The operations of one {@link SealedFileSystem}. Only the content and the size of a file differ from those of the stored one. Thread-safe. */
final class SealedFileProvider extends FileSystemProvider {
    private final SealedFileSystem system;

    SealedFileProvider(SealedFileSystem system) {
        this.system = system;
    }

    @Override
    public FileChannel newFileChannel(Path path, Set<? extends OpenOption> options, FileAttribute<?>... attributes) throws IOException {
        if (options.contains(StandardOpenOption.APPEND)) {
            throw new UnsupportedOperationException("an encrypted temporary file cannot be opened for appending");
        }
        // A write to a part of a block reads the rest.
        Set<OpenOption> readable = new HashSet<>(options);
        readable.add(StandardOpenOption.READ);
        return new SealedFileChannel(FileChannel.open(stored(path), readable, attributes), system);
    }

    @Override
    public SeekableByteChannel newByteChannel(Path path, Set<? extends OpenOption> options, FileAttribute<?>... attributes) throws IOException {
        return newFileChannel(path, options, attributes);
    }

    @Override
    @SuppressWarnings("StreamResourceLeak") // The result closes the entries.
    public DirectoryStream<Path> newDirectoryStream(Path folder, DirectoryStream.Filter<? super Path> filter) throws IOException {
        DirectoryStream<Path> entries = Files.newDirectoryStream(stored(folder), entry -> filter.accept(system.view(entry)));
        return new DirectoryStream<>() {
            @Override
            public Iterator<Path> iterator() {
                return StreamSupport.stream(entries.spliterator(), false).map(system::view).iterator();
            }

            @Override
            public void close() throws IOException {
                entries.close();
            }
        };
    }

    @Override
    public void createDirectory(Path folder, FileAttribute<?>... attributes) throws IOException {
        Files.createDirectory(stored(folder), attributes);
    }

    @Override
    public void delete(Path path) throws IOException {
        Files.delete(stored(path));
    }

    /** The JDK calls this only for two paths of this view, which have the same key. It copies other files through their channels. */
    @Override
    public void copy(Path source, Path target, CopyOption... options) throws IOException {
        Files.copy(stored(source), stored(target), options);
    }

    @Override
    public void move(Path source, Path target, CopyOption... options) throws IOException {
        Files.move(stored(source), stored(target), options);
    }

    @Override
    public boolean isSameFile(Path one, Path other) throws IOException {
        return other.getFileSystem() == system && Files.isSameFile(stored(one), stored(other));
    }

    @Override
    public boolean isHidden(Path path) throws IOException {
        return Files.isHidden(stored(path));
    }

    @Override
    public FileStore getFileStore(Path path) {
        throw new UnsupportedOperationException("the root of a chroot has no file store, so DiskSpace reads the free space");
    }

    @Override
    public void checkAccess(Path path, AccessMode... modes) throws IOException {
        stored(path).getFileSystem().provider().checkAccess(stored(path), modes);
    }

    @Override
    public <A extends BasicFileAttributes> A readAttributes(Path path, Class<A> type, LinkOption... options) throws IOException {
        if (type != BasicFileAttributes.class) {
            throw onlyBasicAttributes();
        }
        return type.cast(new Attributes(path, Files.readAttributes(stored(path), BasicFileAttributes.class, options)));
    }

    @Override
    public Map<String, Object> readAttributes(Path path, String attributes, LinkOption... options) {
        throw onlyBasicAttributes();
    }

    /** Null stands for a view that is not available. */
    @Override
    public <V extends FileAttributeView> V getFileAttributeView(Path path, Class<V> type, LinkOption... options) {
        return null;
    }

    @Override
    public void setAttribute(Path path, String attribute, Object value, LinkOption... options) {
        throw onlyBasicAttributes();
    }

    private static UnsupportedOperationException onlyBasicAttributes() {
        return new UnsupportedOperationException("an encrypted temporary file has only basic attributes");
    }

    @Override
    public String getScheme() {
        return "sealed";
    }

    @Override
    public FileSystem newFileSystem(URI uri, Map<String, ?> environment) {
        return getFileSystem(uri);
    }

    @Override
    public FileSystem getFileSystem(URI uri) {
        return getPath(uri).getFileSystem();
    }

    @Override
    public Path getPath(URI uri) {
        throw new UnsupportedOperationException("an encrypted temporary file has no URI");
    }

    private record Attributes(Path path, BasicFileAttributes stored) implements BasicFileAttributes {

        @Override
        public long size() {
            if (!stored.isRegularFile()) {
                return stored.size();
            }
            try (FileChannel file = FileChannel.open(path)) {
                return file.size();
            } catch (IOException unreadable) {
                throw new UncheckedIOException(unreadable);
            }
        }

        @Override
        public FileTime lastModifiedTime() {
            return stored.lastModifiedTime();
        }

        @Override
        public FileTime lastAccessTime() {
            return stored.lastAccessTime();
        }

        @Override
        public FileTime creationTime() {
            return stored.creationTime();
        }

        @Override
        public boolean isRegularFile() {
            return stored.isRegularFile();
        }

        @Override
        public boolean isDirectory() {
            return stored.isDirectory();
        }

        @Override
        public boolean isSymbolicLink() {
            return stored.isSymbolicLink();
        }

        @Override
        public boolean isOther() {
            return stored.isOther();
        }

        @Override
        public Object fileKey() {
            return stored.fileKey();
        }
    }
}
