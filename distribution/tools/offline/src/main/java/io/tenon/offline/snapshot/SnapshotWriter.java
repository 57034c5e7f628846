package io.tenon.offline.snapshot;

import io.tenon.api.maintenance.SnapshotTrailer;
import io.tenon.commands.OutputFile;
import io.tenon.offline.command.ProgressLine;
import io.tenon.spi.command.CommandException;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;

/** Writes a snapshot as an {@link OutputFile}. */
public final class SnapshotWriter implements AutoCloseable {
    private final OutputFile file;

    private SnapshotWriter(OutputFile file) {
        this.file = file;
    }

    public static SnapshotWriter at(Path file) throws IOException {
        return new SnapshotWriter(OutputFile.at(file));
    }

    /** Writes a whole database. */
    public interface Writing {
        void to(OutputStream stream) throws IOException;
    }

    /** Writes a database, and its hash behind it. */
    public void database(Writing database) throws IOException {
        SnapshotTrailer.write(database::to, file.stream());
        file.finish();
    }

    /** Writes a snapshot from a server, which ends with the hash. */
    void received(Writing snapshot) throws IOException {
        snapshot.to(file.stream());
        SnapshotFile received = SnapshotFile.of(file.part());
        if (!received.hashed()) {
            throw new CommandException("sha256 checksum not found [bytes: " + Files.size(file.part()) + "]: the server ended the snapshot early");
        }
        received.check(ProgressLine.onTerminal());
        file.finish();
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
