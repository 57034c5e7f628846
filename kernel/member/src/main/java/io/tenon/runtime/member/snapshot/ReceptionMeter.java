package io.tenon.runtime.member.snapshot;

import java.io.IOException;

/** Counts the bytes of a snapshot that arrives. Reports progress, and refuses the snapshot before it fills the disk of the serving store. One owner. */
final class ReceptionMeter {
    /** Left for the log and the serving engine. */
    static final long MIN_FREE_BYTES = 128L << 20;
    static final long BYTES_BETWEEN_CHECKS = 16L << 20;

    private final Disk disk;
    private final Runnable onProgress;
    private long uncheckedBytes;

    /** The disk of the data directory. */
    interface Disk {
        long freeBytes() throws IOException;
    }

    /** The disk has too little space for the snapshot. */
    static final class DiskFullException extends IOException {
        private static final long serialVersionUID = 1L;

        DiskFullException(long freeBytes) {
            super("the disk has only " + (freeBytes >> 20) + " MiB left, and a snapshot needs space for another copy of the store plus a reserve of "
                    + (MIN_FREE_BYTES >> 20) + " MiB");
        }
    }

    /** @param onProgress lets a service manager wait for a new member, which is not ready before it has its snapshot */
    ReceptionMeter(Disk disk, Runnable onProgress) {
        this.disk = disk;
        this.onProgress = onProgress;
    }

    /** @throws IOException the disk is nearly full */
    void add(long bytes) throws IOException {
        uncheckedBytes += bytes;
        if (uncheckedBytes >= BYTES_BETWEEN_CHECKS) {
            uncheckedBytes = 0;
            onProgress.run();
            long freeBytes = disk.freeBytes();
            if (freeBytes < MIN_FREE_BYTES) {
                throw new DiskFullException(freeBytes);
            }
        }
    }
}
