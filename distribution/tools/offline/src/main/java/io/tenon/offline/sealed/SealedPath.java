package io.tenon.offline.sealed;

import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.ProviderMismatchException;
import java.nio.file.WatchEvent;
import java.nio.file.WatchKey;
import java.nio.file.WatchService;

/** A path of a {@link SealedFileSystem}. It has the text of the stored one, so messages and locks name the real file. */
record SealedPath(SealedFileSystem system, Path stored) implements Path {

    /** {@link Path} gives null for a part that is absent. */
    private Path viewOrNull(Path part) {
        return part == null ? null : system.view(part);
    }

    @Override
    public SealedFileSystem getFileSystem() {
        return system;
    }

    @Override
    public boolean isAbsolute() {
        return stored.isAbsolute();
    }

    @Override
    public Path getRoot() {
        return viewOrNull(stored.getRoot());
    }

    @Override
    public Path getFileName() {
        return viewOrNull(stored.getFileName());
    }

    @Override
    public Path getParent() {
        return viewOrNull(stored.getParent());
    }

    @Override
    public int getNameCount() {
        return stored.getNameCount();
    }

    @Override
    public Path getName(int index) {
        return system.view(stored.getName(index));
    }

    @Override
    public Path subpath(int beginIndex, int endIndex) {
        return system.view(stored.subpath(beginIndex, endIndex));
    }

    @Override
    public boolean startsWith(Path other) {
        return stored.startsWith(SealedFileSystem.stored(other));
    }

    @Override
    public boolean endsWith(Path other) {
        return stored.endsWith(SealedFileSystem.stored(other));
    }

    @Override
    public Path normalize() {
        return system.view(stored.normalize());
    }

    @Override
    public Path resolve(Path other) {
        return system.view(stored.resolve(SealedFileSystem.stored(other)));
    }

    @Override
    public Path relativize(Path other) {
        return system.view(stored.relativize(SealedFileSystem.stored(other)));
    }

    @Override
    public Path toAbsolutePath() {
        return system.view(stored.toAbsolutePath());
    }

    @Override
    public Path toRealPath(LinkOption... options) throws IOException {
        return system.view(stored.toRealPath(options));
    }

    /** The stored file, for its time and for the free space of its disk. Its content is not that of this path. */
    @Override
    public File toFile() {
        return stored.toFile();
    }

    @Override
    public URI toUri() {
        throw new UnsupportedOperationException("an encrypted temporary file has no URI");
    }

    @Override
    public WatchKey register(WatchService watcher, WatchEvent.Kind<?>[] events, WatchEvent.Modifier... modifiers) {
        throw new ProviderMismatchException();
    }

    @Override
    public int compareTo(Path other) {
        return stored.compareTo(SealedFileSystem.stored(other));
    }

    @Override
    public String toString() {
        return stored.toString();
    }
}
