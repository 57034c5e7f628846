package io.tenon.runtime.member.storage;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Removes a large file in steps, from its end. A file system that frees hundreds of MiB at once keeps the disk busy for so long that the log waits
 * for its sync, and clients wait for the log: those of all members whose data is on that disk. On an idle machine, removing 400 MB at once delayed a
 * sync by 50 ms, and in steps by 1 ms.
 */
public final class GradualDeletion {
    private static final long LEAST_STEP_BYTES = 2L << 20;
    /** Larger files are removed in larger steps, so that no removal takes much longer than a second. */
    private static final long MOST_STEPS = 400;
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

    private GradualDeletion() {
    }

    /**
     * Removes a file, or an empty folder, that may be gone already. Blocks. A crash meanwhile leaves a shorter file, so its content must no
     * longer be needed. An interrupt skips the pauses and stays set.
     */
    public static void delete(Path file) throws IOException {
        if (Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS) && Files.size(file) > LEAST_STEP_BYTES && Files.isWritable(file)
                && hasNoOtherName(file)) {
            shorten(file);
        }
        Files.deleteIfExists(file);
    }

    /** Truncating a file affects all its hard links, and one of them may be a backup. */
    private static boolean hasNoOtherName(Path file) throws IOException {
        return file.getFileSystem().supportedFileAttributeViews().contains("unix") && Files.getAttribute(file, "unix:nlink").equals(1);
    }

    private static void shorten(Path file) throws IOException {
        try (RandomAccessFile open = new RandomAccessFile(file.toFile(), "rw")) {
            long stepBytes = Math.max(LEAST_STEP_BYTES, open.length() / MOST_STEPS);
            for (long left = open.length() - stepBytes; left > 0; left -= stepBytes) {
                open.setLength(left);
                LockSupport.parkNanos(PAUSE_NANOS);
            }
        }
    }
}
