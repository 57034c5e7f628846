package io.tenon.backup;

import io.tenon.backup.directory.DirectoryProvider;
import io.tenon.spi.backup.BackupTarget;
import io.tenon.spi.backup.BackupTargetProvider;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** A directory that can be full or refuse deletions, and the provider that opens it. Thread-safe. */
final class LimitedTarget implements BackupTarget, BackupTargetProvider {
    private final Path folder;
    private final BackupTarget directory;
    private long capacityBytes = Long.MAX_VALUE;
    private boolean refusesDeletions;
    private Runnable afterPut = () -> { };

    LimitedTarget(Path folder) throws IOException {
        this.folder = Files.createDirectories(folder);
        directory = new DirectoryProvider().open(url());
    }

    URI url() {
        return folder.toUri();
    }

    /** From now on it holds no more bytes than it does now. */
    synchronized void fill() throws IOException {
        capacityBytes = usedBytes();
    }

    synchronized void refuseDeletions() {
        refusesDeletions = true;
    }

    synchronized void afterEachPut(Runnable action) {
        afterPut = action;
    }

    private long usedBytes() throws IOException {
        try (Stream<Path> files = Files.walk(folder)) {
            return files.filter(Files::isRegularFile).mapToLong(file -> file.toFile().length()).sum();
        }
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
        if (usedBytes() - folder.resolve(name).toFile().length() + content.length > capacityBytes) {
            throw new IOException("No space left on device");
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
        if (refusesDeletions) {
            throw new IOException("Access denied");
        }
        directory.delete(name);
    }

    /** Returns when no call changes the directory any more, and refuses later changes, so that a test can remove it. */
    @Override
    public synchronized void close() {
        capacityBytes = -1;
        refusesDeletions = true;
    }
}
