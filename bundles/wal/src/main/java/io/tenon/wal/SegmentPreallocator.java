package io.tenon.wal;

import io.tenon.spi.log.LogLocation;
import io.tenon.wal.disk.DiskFile;
import io.tenon.wal.disk.WalDisk;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/**
 * Prepares the next segment's file before it is needed, so that the writer does not wait for 64 MB.
 *
 * <p>The space is claimed and then filled with zeros. Claimed space alone makes each sync that touches new blocks also write the file
 * system's journal; see docs/formats/wal.md for the measurement. Filling begins when the current segment is half full. Claimed space reads
 * as zeros too, so filling may end anywhere.
 */
final class SegmentPreallocator {
    /** Zeros between two syncs. A sync of the log queues behind them, and behind a whole segment it would wait for 100 ms or more. */
    static final int PORTION_BYTES = 1 << 20;
    /** With syncs of this mean size, the journal costs less than writing each block twice. */
    static final int MAX_BYTES_PER_SYNC = 32 << 10;
    /** A file of zeros under a temporary name, locked. */
    record Prepared(Path path, DiskFile file, Closeable lock) {

        void close() throws IOException {
            file.close();
            lock.close();
        }

        void discard(WalDisk disk) throws IOException {
            close();
            disk.delete(path);
        }
    }

    private final WalDisk disk;
    private final LogLocation location;
    private final BackgroundExecutor background;
    private Optional<CompletableFuture<Prepared>> next;
    /** Cleared by the writer when zeros are not worth their time; read by the background. */
    private volatile boolean filling;
    /** The syncs of the log since the last file was taken, and their bytes. */
    private long syncs;
    private long syncedBytes;

    /** @param prepared by the session before */
    SegmentPreallocator(WalDisk disk, LogLocation location, BackgroundExecutor background, Optional<Prepared> prepared) {
        this.disk = disk;
        this.location = location;
        this.background = background;
        next = prepared.map(CompletableFuture::completedFuture);
    }

    /** The writer has synced a batch of this size. */
    void onSynced(long sizeBytes) {
        syncs++;
        syncedBytes += sizeBytes;
    }

    /** Begins to prepare the file for a segment; nothing happens when that was begun before. */
    void prepare(long sequence) {
        if (next.isEmpty()) {
            filling = syncedBytes <= syncs * MAX_BYTES_PER_SYNC;
            next = Optional.of(CompletableFuture.supplyAsync(() -> make(sequence), background));
        }
    }

    /**
     * Returns the file for a segment, and waits for it if necessary. The caller then owns it. A failed preparation is retried: a disk that was
     * full may have space now.
     */
    Prepared take(long sequence) throws IOException {
        next = next.filter(made -> !made.isCompletedExceptionally());
        prepare(sequence);
        filling = false;
        syncs = 0;
        syncedBytes = 0;
        CompletableFuture<Prepared> made = next.orElseThrow();
        next = Optional.empty();
        try {
            return made.join();
        } catch (CompletionException failed) {
            if (failed.getCause() instanceof UncheckedIOException io) {
                throw io.getCause();
            }
            throw failed;
        }
    }

    /** The name of the file for a segment until it is used, which is etcd's. A leftover is overwritten when its name is needed next. */
    static Path path(LogLocation location, long sequence) {
        return location.walDirectory().resolve(sequence % 2 + ".tmp");
    }

    private Prepared make(long sequence) {
        Path path = path(location, sequence);
        try {
            DiskFile file = disk.create(path);
            try {
                file.reserve(location.segmentBytes());
                fill(file);
                file.sync();
                return new Prepared(path, file, disk.lock(path));
            } catch (IOException failed) {
                giveBack(path, file, failed);
                throw failed;
            }
        } catch (IOException failed) {
            throw new UncheckedIOException(LogErrors.io("prepare the next segment", path, failed));
        }
    }

    /** Leaves the last portion unsynced. */
    private void fill(DiskFile file) throws IOException {
        for (long from = 0; filling && from < location.segmentBytes(); from += PORTION_BYTES) {
            if (from > 0) {
                file.sync();
            }
            file.writeZeros(from, Math.min(from + PORTION_BYTES, location.segmentBytes()));
        }
    }

    /** Deletes the file: a full disk may need its space. */
    private void giveBack(Path path, DiskFile file, IOException failed) {
        try {
            file.close();
            disk.delete(path);
        } catch (IOException more) {
            failed.addSuppressed(more);
        }
    }

    /** Takes the file if its preparation was begun, and waits for it; a failed one no longer matters. The background must still run. */
    Optional<Prepared> takeBegun() {
        filling = false;
        Optional<Prepared> made = next.flatMap(begun -> begun.handle((file, failed) -> Optional.ofNullable(file)).join());
        next = Optional.empty();
        return made;
    }

    /** Deletes the prepared file. */
    void close() throws IOException {
        Optional<Prepared> unused = takeBegun();
        if (unused.isPresent()) {
            unused.get().discard(disk);
        }
    }
}
