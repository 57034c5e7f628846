package io.tenon.runtime.member.folder;

import io.tenon.api.config.NodeConfig;
import io.tenon.api.disk.DurableFiles;
import io.tenon.spi.log.LogLocation;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The layout of a data directory: {@code member/wal} and {@code member/snap} are etcd's, {@code member/tenon} is Tenon's.
 *
 * @param wal     segments
 * @param snap    snapshot files
 * @param engines MANIFEST and the engines' folders
 */
public record DataDirectory(Path root, Path wal, Path snap, Path engines) {
    /** Present in a data directory while a snapshot is being restored: the node must not start on it. */
    public static final String UNFINISHED_RESTORE = "restore.unfinished";
    private static final Logger LOG = LoggerFactory.getLogger(DataDirectory.class);
    private static final FileAttribute<Set<PosixFilePermission>> OWNER_ONLY =
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------"));
    private static final Set<PosixFilePermission> OTHERS = PosixFilePermissions.fromString("---rwxrwx");
    private static final int ENGINE_FILES_DEPTH = 2;

    public static DataDirectory of(NodeConfig config) {
        Path member = config.dataDirectory().resolve("member");
        return new DataDirectory(config.dataDirectory(), config.walDirectory().orElse(member.resolve("wal")), member.resolve("snap"),
                member.resolve("tenon"));
    }

    /** The path of etcd's database, or of the placeholder. */
    Path database() {
        return snap.resolve("db");
    }

    /**
     * Makes missing folders, for the owner alone. On return all names in the directory are durable, also those that another process has just
     * made or renamed: later steps, such as removing an engine's old folder, rely on them.
     */
    public void create() throws IOException {
        Path unfinished = root.resolve(UNFINISHED_RESTORE);
        if (Files.exists(unfinished)) {
            // An empty start would hide that the data is missing.
            throw new IOException("data directory " + root + " has a restore that was interrupted or still runs; remove " + unfinished
                    + " and restore the snapshot again");
        }
        for (Path folder : new Path[] {root, snap, engines}) {
            try {
                Files.createDirectories(folder, OWNER_ONLY);
            } catch (IOException failure) {
                throw new IOException("cannot create data directory " + folder + ": " + failure + "; choose another --data-dir or give the "
                        + "user of this process write permission", failure);
            }
        }
        closeToOthers();
        for (Path folder : new Path[] {engines, snap, engines.getParent(), root}) {
            DurableFiles.sync(folder);
        }
        syncAbove();
    }

    /** Earlier versions let others read files of engines. Their folder kept others out, but a copy of a file may be anywhere. */
    private void closeToOthers() {
        try (Stream<Path> files = Files.find(engines, ENGINE_FILES_DEPTH, (file, attributes) -> attributes.isRegularFile())) {
            for (Path file : files.toList()) {
                if (Files.getPosixFilePermissions(file).stream().anyMatch(OTHERS::contains)) {
                    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
                }
            }
        } catch (IOException | UncheckedIOException refused) {
            LOG.info("files in {} keep their modes: {}", engines, refused.getMessage());
        }
    }

    /** That folder may belong to another user, or be on a file system that cannot sync folders. */
    private void syncAbove() {
        Path above = root.toAbsolutePath().getParent();
        try {
            DurableFiles.sync(above);
        } catch (IOException refused) {
            LOG.info("names in {} are not synced: {}", above, refused.getMessage());
        }
    }

    public LogLocation logLocation(NodeConfig config) {
        NodeConfig.Storage storage = config.storage();
        return new LogLocation(wal, snap, LogLocation.SEGMENT_BYTES, storage.sync(),
                new LogLocation.Retention(storage.maxSnapshots(), storage.maxWals()));
    }
}
