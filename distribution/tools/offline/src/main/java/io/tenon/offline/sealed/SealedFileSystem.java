package io.tenon.offline.sealed;

import io.tenon.spi.encryption.DataKey;
import java.nio.file.FileStore;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Path;
import java.nio.file.PathMatcher;
import java.nio.file.WatchService;
import java.nio.file.attribute.UserPrincipalLookupService;
import java.nio.file.spi.FileSystemProvider;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * A view of the usual file system in which the content of each file is encrypted. The commands pass their states around as databases of etcd, which have no
 * place for a cipher. A path of this view carries the protection instead, and so does every path that is derived from it, such as that of a file beside it.
 * Thread-safe.
 */
public final class SealedFileSystem extends FileSystem {
    private final DataKey key;
    private final SealedFileProvider provider = new SealedFileProvider(this);

    /** @param key is not saved anywhere, so the files that a killed command leaves cannot be read */
    public SealedFileSystem(DataKey key) {
        this.key = key;
    }

    /** The view that a path belongs to; empty for a usual path. */
    public static Optional<SealedFileSystem> of(Path path) {
        return path instanceof SealedPath sealed ? Optional.of(sealed.getFileSystem()) : Optional.empty();
    }

    /** The same place in the usual file system. */
    public static Path stored(Path path) {
        return path instanceof SealedPath sealed ? sealed.stored() : path;
    }

    /** The same place in this view. */
    public Path view(Path path) {
        return new SealedPath(this, stored(path));
    }

    public DataKey key() {
        return key;
    }

    @Override
    public FileSystemProvider provider() {
        return provider;
    }

    @Override
    public Path getPath(String first, String... more) {
        return view(Path.of(first, more));
    }

    @Override
    public String getSeparator() {
        return FileSystems.getDefault().getSeparator();
    }

    @Override
    public Iterable<Path> getRootDirectories() {
        return List.of(getPath(getSeparator()));
    }

    @Override
    public Set<String> supportedFileAttributeViews() {
        return Set.of("basic");
    }

    @Override
    public boolean isOpen() {
        return true;
    }

    @Override
    public boolean isReadOnly() {
        return false;
    }

    @Override
    public Iterable<FileStore> getFileStores() {
        return List.of();
    }

    @Override
    public PathMatcher getPathMatcher(String syntaxAndPattern) {
        PathMatcher matcher = FileSystems.getDefault().getPathMatcher(syntaxAndPattern);
        return path -> matcher.matches(stored(path));
    }

    @Override
    public UserPrincipalLookupService getUserPrincipalLookupService() {
        return FileSystems.getDefault().getUserPrincipalLookupService();
    }

    @Override
    public WatchService newWatchService() {
        throw new UnsupportedOperationException("encrypted temporary files cannot be watched");
    }

    @Override
    public void close() {
        throw new UnsupportedOperationException("a view of the usual file system cannot be closed");
    }
}
