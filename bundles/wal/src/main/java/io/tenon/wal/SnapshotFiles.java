package io.tenon.wal;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.tenon.api.consensus.Snapshot;
import io.tenon.api.encryption.Keyring;
import io.tenon.spi.encryption.DataKey;
import io.tenon.spi.log.LogException;
import io.tenon.spi.log.LogLocation;
import io.tenon.wal.disk.DiskFile;
import io.tenon.wal.disk.WalDisk;
import io.tenon.wal.format.StoredSnapshot;
import io.tenon.wire.snappb.snapshot;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The {@code *.snap} files of one directory. Each is complete or absent: it gets its name when it is durable. Thread-safe. A write holds the monitor from its
 * choice of the key to the rename, so no file with a former key appears after {@link #removeBefore}.
 */
final class SnapshotFiles {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotFiles.class);
    /** etcd removes leftovers that begin with "tmp" when it starts, and so does Tenon. */
    private static final String UNFINISHED = "tmp-snap-";
    private static final String BROKEN = ".broken";
    private static final Pattern NAME = Pattern.compile("([0-9a-f]{16})-([0-9a-f]{16})\\.snap");

    /** The name of a snapshot file. */
    record SnapshotName(long term, long index) {

        static SnapshotName of(Snapshot snapshot) {
            return new SnapshotName(snapshot.term(), snapshot.index());
        }

        @Override
        public String toString() {
            return "%016x-%016x.snap".formatted(term, index);
        }
    }

    private final WalDisk disk;
    private final Path directory;
    private final Keyring keys;

    SnapshotFiles(WalDisk disk, LogLocation location) {
        this.disk = disk;
        directory = location.snapshotDirectory();
        keys = location.keys();
    }

    /** Makes the directory if it is missing, and removes files that a crash left incomplete. */
    void prepare() throws IOException {
        disk.createDirectories(directory);
        for (String name : disk.names(directory)) {
            if (name.startsWith(UNFINISHED)) {
                disk.delete(directory.resolve(name));
            }
        }
    }

    /** Newest first. */
    List<SnapshotName> names() throws IOException {
        return disk.names(directory).stream().map(NAME::matcher).filter(Matcher::matches)
                .map(name -> new SnapshotName(Long.parseUnsignedLong(name.group(1), 16), Long.parseUnsignedLong(name.group(2), 16)))
                .sorted(Comparator.comparingLong(SnapshotName::term).thenComparingLong(SnapshotName::index).reversed()).toList();
    }

    /** Writes the file; durable on return. */
    void write(Snapshot content, WalSession.Resources resources) throws LogException {
        write(content, resources.loops()::nowNanos, resources.times());
    }

    /** Writes a file although no snapshot is taken, so that no metric counts it; durable on return. */
    void writeUncounted(Snapshot content) throws LogException {
        write(content, () -> 0, new WalCounts());
    }

    private synchronized void write(Snapshot content, LongSupplier nanoClock, WalCounts times) throws LogException {
        long startNanos = nanoClock.getAsLong();
        SnapshotName name = SnapshotName.of(content);
        Path unfinished = directory.resolve(UNFINISHED + name);
        Optional<DataKey> key = keys.current();
        ByteString encoded = key.isPresent() ? ByteString.EMPTY : StoredSnapshot.encode(content);
        long encodedNanos = nanoClock.getAsLong();
        try {
            long syncNanos;
            try (DiskFile file = disk.create(unfinished)) {
                if (key.isPresent()) {
                    StoredSnapshot.writeSealed(content, key.get(), file);
                } else {
                    StoredSnapshot.write(encoded, file, 0);
                }
                long writtenNanos = nanoClock.getAsLong();
                file.sync();
                syncNanos = nanoClock.getAsLong() - writtenNanos;
            }
            disk.rename(unfinished, directory.resolve(name.toString()));
            disk.syncDirectory(directory);
            times.saved(encodedNanos - startNanos, syncNanos, nanoClock.getAsLong() - startNanos);
        } catch (IOException failed) {
            throw LogErrors.io("write snapshot file", directory.resolve(name.toString()), failed);
        }
    }

    /** Reads one and opens its data; empty if it is damaged. */
    Optional<Snapshot> load(SnapshotName name) throws IOException {
        Optional<StoredSnapshot> stored = read(name);
        return stored.isPresent() ? stored.get().open(keys) : Optional.empty();
    }

    /** Reads one without a key; empty if it is damaged. */
    Optional<StoredSnapshot> read(SnapshotName name) throws IOException {
        return StoredSnapshot.decode(read(directory.resolve(name.toString()))).filter(found -> name.equals(SnapshotName.of(found.withoutData())));
    }

    /** Renames a damaged file to {@code *.broken}. */
    void setAside(SnapshotName name) throws IOException {
        Path path = directory.resolve(name.toString());
        LOG.warn("snapshot file is damaged, renamed it to *.broken file={}", path);
        disk.rename(path, directory.resolve(name + BROKEN));
        disk.syncDirectory(directory);
    }

    private ByteString read(Path path) throws IOException {
        try (DiskFile file = disk.openForReading(path)) {
            ByteBuffer bytes = ByteBuffer.allocate(Math.toIntExact(file.size()));
            file.readFully(bytes, 0);
            return UnsafeByteOperations.unsafeWrap(bytes.array());
        }
    }

    /**
     * Leaves only files with the current key. Those before the recorded snapshot are removed. The others are written again if necessary, also later ones,
     * whose record may be on its way. Durable on return.
     *
     * @param recorded the newest snapshot of the log
     * @throws LogException its file is missing or damaged; nothing was removed then
     */
    synchronized void removeBefore(Snapshot recorded) throws IOException {
        SnapshotName needed = SnapshotName.of(recorded);
        if (!recorded.isEmpty() && !(names().contains(needed) && giveCurrentKey(needed))) {
            throw new LogException("the snapshot file " + directory.resolve(needed.toString()) + " is missing or damaged");
        }
        for (SnapshotName name : names()) {
            if (!name.equals(needed) && (name.index <= needed.index || !giveCurrentKey(name))) {
                disk.delete(directory.resolve(name.toString()));
            }
        }
        prepare();
        for (String name : disk.names(directory)) {
            if (name.endsWith(".snap" + BROKEN)) {
                disk.delete(directory.resolve(name));
            }
        }
        disk.syncDirectory(directory);
    }

    /** False if the file is damaged. */
    private boolean giveCurrentKey(SnapshotName name) throws IOException {
        Optional<StoredSnapshot> stored = read(name);
        if (stored.isEmpty() || stored.get().keyId().equals(keys.current().map(DataKey::id))) {
            return stored.isPresent();
        }
        Optional<Snapshot> content = stored.get().open(keys);
        if (content.isPresent()) {
            writeUncounted(content.get());
        }
        return content.isPresent();
    }

    /**
     * Removes all but the one that the log has just recorded and the newest others; 0 keeps all. Files whose saving was cut short may be newer than the
     * recorded one, and a log cannot be opened with those alone. The log goes on if files cannot be removed.
     */
    void keep(Snapshot recorded, int most) {
        try {
            List<SnapshotName> others = names().stream().filter(name -> name.index != recorded.index() || name.term != recorded.term()).toList();
            for (SnapshotName surplus : others.subList(most == 0 ? others.size() : Math.min(most - 1, others.size()), others.size())) {
                disk.delete(directory.resolve(surplus.toString()));
                LOG.info("snapshot file removed file={}", surplus);
            }
        } catch (IOException failed) {
            LOG.warn("surplus snapshot files in {} cannot be removed", directory, failed);
        }
    }
}
