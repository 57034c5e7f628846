package io.tenon.chaos.machine;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** A file that takes all free space of a file system. */
final class DiskFiller {
    private static final int PIECE_BYTES = 1 << 16;
    /** Only this much is written, the rest is allocated; a file system needs some space for itself. */
    private static final long WRITTEN_BYTES = 8 << 20;

    private final Path file;

    DiskFiller(Path fileSystem) {
        file = fileSystem.resolve("filler");
    }

    /** Leaves no free space. */
    void fill() {
        long allocated = file.getParent().toFile().getUsableSpace() - WRITTEN_BYTES;
        if (allocated > 0) {
            // Not an error if a member was faster: the rest is written.
            SystemCommand.whyNot("", "fallocate", "--length", Long.toString(allocated), file.toString())
                    .ifPresent(reason -> System.out.println("  filled by writing: " + reason));
        }
        try (OutputStream out = Files.newOutputStream(file, StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
            byte[] zeroes = new byte[PIECE_BYTES];
            while (true) {
                out.write(zeroes);
            }
        } catch (IOException full) {
            // The disk is full, as wanted.
        }
    }

    /** Frees the space. */
    void free() {
        try {
            Files.deleteIfExists(file);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }
}
