package io.tenon.runtime.member.snapshot;

import io.tenon.api.config.DatabasePlaceholder;
import io.tenon.api.consensus.LogMark;
import io.tenon.api.disk.DurableFiles;
import io.tenon.api.encryption.EncryptableFile;
import io.tenon.api.encryption.Keyring;
import io.tenon.runtime.member.storage.GradualDeletion;
import io.tenon.spi.storage.Bucket;
import io.tenon.spi.storage.EngineCorruptException;
import io.tenon.spi.storage.export.DatabaseForm;
import io.tenon.spi.storage.export.ExportedRows;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * etcd's database files: the provider that reads and writes them, and the files that were received and not read yet.
 * Thread-safe; calls block on the disk.
 */
public final class EtcdDatabaseFiles {
    private static final Logger LOG = LoggerFactory.getLogger(EtcdDatabaseFiles.class);
    /** etcd removes files of such names at its start, as Tenon does. */
    private static final String RECEIVED = "tmp-%016x.snap.db";
    private static final String ALL_RECEIVED = "tmp-*.snap.db";
    private static final String LIVE = "db";
    private static final String CAME_WITH_SNAPSHOT = "%016x.snap.db";
    private static final int COPY_BYTES = 256 << 10;
    /** A new database has 16 MiB; a much larger file is not read to find out. */
    private static final int MAX_UNUSED_BYTES = 32 << 20;

    private final Optional<Path> folder;
    private volatile Optional<DatabaseForm> form = Optional.empty();
    private final Runnable onImport;

    private EtcdDatabaseFiles(Optional<Path> folder, Runnable onImport) {
        this.folder = folder;
        this.onImport = onImport;
    }

    /** @param folder {@code member/snap} */
    public static EtcdDatabaseFiles in(Path folder) {
        return in(folder, () -> { });
    }

    /** @param onImport called again and again while a first start imports etcd's database, and while a snapshot arrives */
    public static EtcdDatabaseFiles in(Path folder, Runnable onImport) {
        return new EtcdDatabaseFiles(Optional.of(folder), onImport);
    }

    /** For a node without a disk, in a cluster of Tenon members only. */
    public static EtcdDatabaseFiles none() {
        return new EtcdDatabaseFiles(Optional.empty(), () -> { });
    }

    void importing() {
        onImport.run();
    }

    /** Sets the provider that reads and writes the files, while its bundle runs. */
    public void form(Optional<DatabaseForm> now) {
        form = now;
    }

    public boolean available() {
        return form.isPresent();
    }

    /** @throws IOException there is no provider */
    public DatabaseForm form() throws IOException {
        return form.orElseThrow(() -> new IOException("no deployed bundle supports etcd's database file"));
    }

    /** Removes partly received files that a crash left. */
    public void removeLeftovers() throws IOException {
        if (folder.isEmpty() || !Files.isDirectory(folder.get())) {
            return;
        }
        try (DirectoryStream<Path> left = Files.newDirectoryStream(folder.get(), ALL_RECEIVED)) {
            for (Path file : left) {
                LOG.info("removed a received database that a crash left file={}", file);
                Files.delete(file);
            }
        }
    }

    /**
     * Saves a received file; it need not survive a crash. A failure leaves no file.
     *
     * @param key decides whether the file is encrypted
     */
    EncryptableFile save(long index, InputStream database, ReceptionMeter meter, Keyring.Use key) throws IOException {
        var file = EncryptableFile.temporary(folder.orElseThrow(() -> new IOException("this node has no disk")).resolve(RECEIVED.formatted(index)), key);
        try (OutputStream stored = Files.newOutputStream(file.path());
             OutputStream out = file.writer(file.isEncrypted() ? new BufferedOutputStream(stored, COPY_BYTES) : stored)) {
            byte[] piece = new byte[COPY_BYTES];
            for (int count = database.read(piece); count >= 0; count = database.read(piece)) {
                meter.add(count);
                out.write(piece, 0, count);
            }
        } catch (IOException | RuntimeException failure) {
            discard(file.path());
            throw failure;
        }
        return file;
    }

    /** A failure is only a warning, because the next start removes the file. */
    void discard(Path file) {
        try {
            GradualDeletion.delete(file);
        } catch (IOException failure) {
            LOG.warn("cannot remove a received database file={} error=\"{}\"", file, failure.getMessage());
        }
    }

    /**
     * The database that etcd would continue with: the one received with the log's snapshot, if etcd crashed before it installed that, and
     * otherwise its own.
     *
     * @param snapshotIndex of the log's snapshot
     */
    public Optional<Path> inherited(long snapshotIndex) {
        return allInherited(snapshotIndex).findFirst();
    }

    private Stream<Path> allInherited(long snapshotIndex) {
        return folder.stream().flatMap(at -> Stream.of(at.resolve(CAME_WITH_SNAPSHOT.formatted(snapshotIndex)), at.resolve(LIVE)))
                .filter(file -> Files.isRegularFile(file) && !DatabasePlaceholder.isAt(file));
    }

    /** True if the placeholder is at the path of etcd's database. */
    public boolean hasPlaceholder() {
        return folder.filter(at -> DatabasePlaceholder.isAt(at.resolve(LIVE))).isPresent();
    }

    /** The place in the log of a database; reads the whole file. */
    public LogMark placeOf(Path database) throws IOException {
        LogPositionRows position = new LogPositionRows();
        read(database, position::see);
        return position.mark();
    }

    /** True if a database has a version of a key; reads the whole file. */
    public boolean hasKeys(Path database) throws IOException {
        boolean[] found = {false};
        read(database, (bucket, _, _) -> found[0] |= bucket == Bucket.KEY);
        return found[0];
    }

    /** True for the database of an etcd that has ended before its first commit. */
    public boolean isUnused(Path database) {
        try {
            return Files.size(database) <= MAX_UNUSED_BYTES && placeOf(database).equals(LogMark.ZERO) && !hasKeys(database);
        } catch (IOException reportedByTheImport) {
            return false;
        }
    }

    private void read(Path database, ExportedRows rows) throws IOException {
        try {
            form().read(EncryptableFile.plain(database), rows);
        } catch (IOException | EngineCorruptException unreadable) {
            throw new IOException("etcd's database " + database + " cannot be read: " + unreadable.getMessage()
                    + "; remove it if it was copied there by mistake, or run \"tenon util recover\" (docs/recovery.md)", unreadable);
        }
    }

    /**
     * For an engine that continues with etcd's database: if etcd crashed before it installed a snapshot's database, installs it as etcd would
     * have done next.
     */
    public void putReceivedInPlace(long snapshotIndex) throws IOException {
        Optional<Path> received = folder.map(at -> at.resolve(CAME_WITH_SNAPSHOT.formatted(snapshotIndex))).filter(Files::isRegularFile);
        if (received.isPresent()) {
            DurableFiles.rename(received.get(), received.get().resolveSibling(LIVE));
            LOG.info("installed the database of a received snapshot snapshot-index={}", snapshotIndex);
        }
    }

    /** Moves etcd's databases aside after their import into Tenon's engine; they are kept for a return to etcd. */
    public void setInheritedAside(long snapshotIndex) throws IOException {
        // The imported file is renamed last, so the start after a crash still finds it first.
        for (Path file : allInherited(snapshotIndex).toList().reversed()) {
            Path aside = file.resolveSibling(file.getFileName() + ".imported");
            DurableFiles.rename(file, aside);
            LOG.info("etcd's database was imported and renamed; it may be removed file={}", aside);
        }
    }
}
