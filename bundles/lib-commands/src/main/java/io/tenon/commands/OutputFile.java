package io.tenon.commands;

import io.tenon.api.disk.DurableFiles;
import io.tenon.spi.command.CommandException;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;

/**
 * A new file that a command writes, for its owner alone. It has the suffix {@code .part} until it is complete; an existing file is never overwritten. Used by
 * one thread, and calls block on the disk.
 */
public final class OutputFile implements AutoCloseable {
    private final Path file;
    private final Path part;
    private final FileChannel channel;

    private OutputFile(Path file, Path part, FileChannel channel) {
        this.file = file;
        this.part = part;
        this.channel = channel;
    }

    /** @throws CommandException the file exists, or another process is writing it */
    public static OutputFile at(Path file) throws IOException {
        if (Files.exists(file)) {
            throw new CommandException(file + " exists; choose another name or remove it");
        }
        Path part = file.resolveSibling(file.getFileName() + ".part");
        FileChannel channel = FileChannel.open(part, Set.of(StandardOpenOption.CREATE, StandardOpenOption.WRITE),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        if (channel.tryLock() == null) {
            channel.close();
            throw new CommandException(part + " is being written by another process");
        }
        // Drop the rest of an interrupted command.
        channel.truncate(0);
        return new OutputFile(file, part, channel);
    }

    /** Writes the content, without a buffer. The caller does not close it. */
    public OutputStream stream() {
        return Channels.newOutputStream(channel);
    }

    /** The file under its name before {@link #finish}, for checks of the content. */
    public Path part() {
        return part;
    }

    /** Gives the file its name; durable on return. */
    public void finish() throws IOException {
        channel.force(true);
        Files.move(part, file);
        DurableFiles.sync(file.toAbsolutePath().getParent());
    }

    /** Deletes an unfinished file. */
    @Override
    public void close() throws IOException {
        Files.deleteIfExists(part);
        channel.close();
    }
}
