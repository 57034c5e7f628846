package io.tenon.spi.storage.session;

import java.io.File;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/** The free space on the disk of a store, so that a commit is refused before it starts, not in its middle. */
public final class DiskSpace {
    /** Left alone: the log and the system need some. */
    public static final long SPARE_BYTES = 4L << 20;

    /** Not a {@code FileStore}: that needs a line in the table of mounts, which the root of a chroot lacks. */
    private final File folder;

    private DiskSpace(File folder) {
        this.folder = folder;
    }

    /** @throws IOException the folder does not exist */
    public static DiskSpace of(Path folder) throws IOException {
        return new DiskSpace(folder.toRealPath().toFile());
    }

    /** @throws IOException the folder is gone */
    public long usableBytes() throws IOException {
        long usable = folder.getUsableSpace();
        if (usable == 0 && !folder.exists()) {
            throw new NoSuchFileException(folder.toString());
        }
        return usable;
    }

    /** @throws IOException less is left than is needed */
    public void require(long neededBytes) throws IOException {
        long usable = usableBytes();
        if (usable < neededBytes + SPARE_BYTES) {
            throw new IOException("disk is full: " + usable + " bytes are free, " + (neededBytes + SPARE_BYTES) + " are needed");
        }
    }
}
