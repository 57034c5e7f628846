package io.tenon.backup;

import io.tenon.backup.directory.DirectoryProvider;
import io.tenon.spi.backup.BackupTarget;
import io.tenon.spi.backup.BackupTargetProvider;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** A directory that tells of each put, and the provider that opens it. Thread-safe. */
final class WatchedTarget implements BackupTarget, BackupTargetProvider {
    private final Path folder;
    private final BackupTarget directory;
    private boolean isClosed;
    private Runnable afterPut = () -> { };

    WatchedTarget(Path folder) throws IOException {
        this.folder = Files.createDirectories(folder);
        directory = new DirectoryProvider().open(url());
    }

    URI url() {
        return folder.toUri();
    }

    synchronized void afterEachPut(Runnable action) {
        afterPut = action;
    }

    @Override
    public String scheme() {
        return url().getScheme();
    }

    @Override
    public BackupTarget open(URI url) {
        return this;
    }

    @Override
    public synchronized void put(String name, byte[] content) throws IOException {
        if (isClosed) {
            throw new IOException("the target is closed");
        }
        directory.put(name, content);
        afterPut.run();
    }

    @Override
    public synchronized byte[] get(String name, int maxBytes) throws IOException {
        return directory.get(name, maxBytes);
    }

    @Override
    public synchronized List<StoredObject> list(String within, String after) throws IOException {
        return directory.list(within, after);
    }

    @Override
    public synchronized void delete(String name) throws IOException {
        if (isClosed) {
            throw new IOException("the target is closed");
        }
        directory.delete(name);
    }

    /** Returns when no call changes the directory any more, and refuses later changes, so that a test can remove it. */
    @Override
    public synchronized void close() {
        isClosed = true;
    }
}
