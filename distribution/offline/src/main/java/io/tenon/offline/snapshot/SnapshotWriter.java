package io.tenon.offline.snapshot;

import io.tenon.api.disk.DurableFiles;
import io.tenon.api.maintenance.SnapshotTrailer;
import io.tenon.offline.command.ProgressLine;
import io.tenon.offline.store.PrivateFiles;
import io.tenon.spi.command.CommandException;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Set;

/** Writes a snapshot. It has the suffix {@code .part} until it is complete; an existing file is never overwritten. */
public final class SnapshotWriter implements AutoCloseable {
    private final Path file;
    private final Path part;
    private final FileChannel channel;

    private SnapshotWriter(Path file, Path part, FileChannel channel) {
        this.file = file;
        this.part = part;
        this.channel = channel;
    }

    public static SnapshotWriter at(Path file) throws IOException {
        if (Files.exists(file)) {
            throw new CommandException(file + " exists; choose another name or remove it");
        }
        Path part = file.resolveSibling(file.getFileName() + ".part");
        FileChannel channel = FileChannel.open(part, Set.of(StandardOpenOption.CREATE, StandardOpenOption.WRITE), PrivateFiles.OWNER_FILE);
        if (channel.tryLock() == null) {
            channel.close();
            throw new CommandException(part + " is being written by another process");
        }
        // Drop the rest of an interrupted command.
        channel.truncate(0);
        return new SnapshotWriter(file, part, channel);
    }

    /** Writes a whole database. */
    public interface Writing {
        void to(OutputStream stream) throws IOException;
    }

    /** Writes a database, and its hash behind it. */
    public void database(Writing database) throws IOException {
        SnapshotTrailer.write(database::to, Channels.newOutputStream(channel));
        finish();
    }

    /** Writes a snapshot from a server, which ends with the hash. */
    void received(Writing snapshot) throws IOException {
        snapshot.to(Channels.newOutputStream(channel));
        SnapshotFile received = SnapshotFile.of(part);
        if (!received.hashed()) {
            throw new CommandException("sha256 checksum not found [bytes: " + channel.size() + "]: the server ended the snapshot early");
        }
        received.check(ProgressLine.onTerminal());
        finish();
    }

    private void finish() throws IOException {
        channel.force(true);
        Files.move(part, file);
        DurableFiles.sync(file.toAbsolutePath().getParent());
    }

    @Override
    public void close() throws IOException {
        Files.deleteIfExists(part);
        channel.close();
    }
}
