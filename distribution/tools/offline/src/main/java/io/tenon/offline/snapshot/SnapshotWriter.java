package io.tenon.offline.snapshot;

import io.tenon.api.backup.ChoiceFiles;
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
    private final Path path;
    private final OutputFile file;

    private SnapshotWriter(Path path, OutputFile file) {
        this.path = path;
        this.file = file;
    }

    public static SnapshotWriter at(Path file) throws IOException {
        return new SnapshotWriter(file, OutputFile.at(file));
    }

    /** For an operator who has given a key. */
    public static String plainNote(Path file) {
        return file + " is not encrypted, because a snapshot has etcd's format";
    }

    /** Writes a whole database. */
    public interface Writing {
        void to(OutputStream stream) throws IOException;
    }

    /** Writes a database, and its hash behind it. */
    public void database(Writing database) throws IOException {
        SnapshotTrailer.write(database::to, file.stream());
        finish();
    }

    /** Writes a snapshot from a server, which ends with the hash. */
    void received(Writing snapshot) throws IOException {
        snapshot.to(file.stream());
        SnapshotFile received = SnapshotFile.of(file.part());
        if (!received.hashed()) {
            throw new CommandException("sha256 checksum not found [bytes: " + Files.size(file.part()) + "]: the server ended the snapshot early");
        }
        received.check(ProgressLine.onTerminal());
        finish();
    }

    /** A removed snapshot of this name may have left its choices, which a restore would take for those of the new one. */
    private void finish() throws IOException {
        Files.deleteIfExists(ChoiceFiles.laterBeside(path));
        Files.deleteIfExists(ChoiceFiles.beside(path));
        file.finish();
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
