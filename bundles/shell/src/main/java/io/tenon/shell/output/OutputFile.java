package io.tenon.shell.output;

import io.tenon.api.disk.DurableFiles;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.channels.WritableByteChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import java.util.UUID;

/**
 * The output of a command on its way to a file. It waits in a temporary file beside that one, so its size takes no memory, and a failure of the command or of
 * the disk leaves the file as it was. Owned by the thread of the redirection; the commands write to {@link #channel} on their own threads.
 */
final class OutputFile implements AutoCloseable {
    private static final Path NULL_DEVICE = Path.of("/dev/null");

    enum Mode { REPLACE, APPEND }

    private final Path file;
    private final Mode mode;
    /** Is the file itself for {@link #NULL_DEVICE}. */
    private final Path pending;
    private final OutputStream out;
    /** Commands print to a {@link PrintStream}, which hides errors such as a full disk. */
    private volatile Optional<IOException> writeFailure = Optional.empty();

    private OutputFile(Path file, Mode mode, Path pending, OutputStream out) {
        this.file = file;
        this.mode = mode;
        this.pending = pending;
        this.out = out;
    }

    /** Called before the command, which does not run if its output has no place. A symbolic link stays, and its target gets the output. */
    static OutputFile open(Path path, Mode mode) throws IOException {
        try {
            boolean exists = Files.exists(path);
            Path file = exists ? path.toRealPath() : path;
            if (file.equals(NULL_DEVICE)) {
                return new OutputFile(file, mode, file, OutputStream.nullOutputStream());
            } else if (exists ? !Files.isRegularFile(file) : Files.isSymbolicLink(file)) {
                throw new IOException("it is no regular file");
            } else if (exists && !Files.isWritable(file)) {
                throw new AccessDeniedException(file.toString());
            }
            Path pending = file.resolveSibling(".tenon-" + UUID.randomUUID() + ".tmp");
            OutputStream out = Files.newOutputStream(pending, StandardOpenOption.CREATE_NEW);
            return new OutputFile(file, mode, pending, out).withPermissionsOfFile();
        } catch (IOException failure) {
            throw unwritable(path, failure);
        }
    }

    private OutputFile withPermissionsOfFile() throws IOException {
        try {
            if (Files.exists(file)) {
                Files.setPosixFilePermissions(pending, Files.getPosixFilePermissions(file));
            }
            return this;
        } catch (IOException failure) {
            close();
            throw failure;
        }
    }

    private static IOException unwritable(Path path, IOException failure) {
        String reason = switch (failure) {
            case AccessDeniedException _ -> "the node's user needs permission to write the file and its folder";
            case NoSuchFileException _ -> "the node sees no such folder";
            default -> failure.getMessage();
        };
        return new IOException(path + " cannot be written: " + reason, failure);
    }

    /** Takes the output. Gogo closes it when the command ends, which has no effect. */
    WritableByteChannel channel() {
        return new WritableByteChannel() {
            @Override
            public int write(ByteBuffer bytes) {
                byte[] piece = new byte[bytes.remaining()];
                bytes.get(piece);
                try {
                    out.write(piece);
                } catch (IOException failure) {
                    writeFailure = Optional.of(failure);
                }
                return piece.length;
            }

            @Override
            public boolean isOpen() {
                return true;
            }

            @Override
            public void close() {
                // The result of the command follows.
            }
        };
    }

    /** Shows the output of a failed command, which may say why it has failed. */
    void showOn(PrintStream screen) throws IOException {
        Files.copy(pending, screen);
    }

    /** Puts the output into the file; durable on return. */
    void commit() throws IOException {
        try {
            out.close();
            if (writeFailure.isPresent()) {
                throw writeFailure.get();
            } else if (pending.equals(file)) {
                return;
            } else if (mode == Mode.APPEND && Files.exists(file)) {
                append();
                return;
            }
            DurableFiles.sync(pending);
            DurableFiles.rename(pending, file);
        } catch (IOException failure) {
            throw unwritable(file, failure);
        }
    }

    private void append() throws IOException {
        try (FileChannel end = FileChannel.open(file, StandardOpenOption.APPEND)) {
            long sizeBefore = end.size();
            try {
                Files.copy(pending, Channels.newOutputStream(end));
                end.force(true);
            } catch (IOException failure) {
                // After an interrupt, the channel is closed.
                try (var same = new RandomAccessFile(file.toFile(), "rw")) {
                    same.setLength(sizeBefore);
                }
                throw failure;
            }
        }
    }

    @Override
    public void close() throws IOException {
        try (out) {
            if (!pending.equals(file)) {
                Files.deleteIfExists(pending);
            }
        }
    }
}
