package io.tenon.wal;

import io.tenon.spi.log.LogIdentity;
import io.tenon.wal.disk.DiskFile;
import io.tenon.wal.disk.WalDisk;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Optional;
import java.util.zip.CRC32C;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The position up to which the log was synced, in the file {@code SYNCED} beside the segments. Records before it may have been acknowledged, so their loss is
 * damage even if it looks like a torn write or leaves no trace at all, as with a truncated or removed segment.
 *
 * <p>The file is written after each sync of the log and is never synced itself. So it is exact after the end of a process, may be behind after a power
 * failure, and is never ahead. Go etcd and earlier versions leave it behind, too. Format: {@code docs/formats/wal.md}.
 *
 * @param sequence  of the segment
 * @param offset    the end of the synced records in that segment
 * @param lastIndex the last entry of the log at that position
 */
record SyncMark(LogIdentity identity, long sequence, long offset, long lastIndex) {
    static final String FILE = "SYNCED";
    private static final Logger LOG = LoggerFactory.getLogger(SyncMark.class);
    private static final long MAGIC = ByteBuffer.wrap("TENONSY1".getBytes(StandardCharsets.US_ASCII)).getLong();
    private static final int FIELDS_BYTES = 6 * Long.BYTES;
    private static final int FILE_BYTES = FIELDS_BYTES + Integer.BYTES;

    /** True if a log whose records end at this position lacks records that were synced. */
    boolean isBeyond(Segment last, long endOffset) {
        return sequence > last.sequence() || sequence == last.sequence() && offset > endOffset;
    }

    /** The mark in a folder; empty if there is none, or if it is incomplete, as a power failure may leave it. */
    static Optional<SyncMark> read(WalDisk disk, Path directory) throws IOException {
        if (!disk.names(directory).contains(FILE)) {
            return Optional.empty();
        }
        ByteBuffer bytes = ByteBuffer.allocate(FILE_BYTES);
        try (DiskFile file = disk.openForReading(directory.resolve(FILE))) {
            file.readFully(bytes, 0);
        }
        CRC32C crc = new CRC32C();
        crc.update(bytes.array(), 0, FIELDS_BYTES);
        if (bytes.hasRemaining() || bytes.flip().getLong() != MAGIC || bytes.getInt(FIELDS_BYTES) != (int) crc.getValue()) {
            LOG.info("the record of the last sync is incomplete and is ignored file={}", directory.resolve(FILE));
            return Optional.empty();
        }
        return Optional.of(new SyncMark(new LogIdentity(bytes.getLong(), bytes.getLong()), bytes.getLong(), bytes.getLong(), bytes.getLong()));
    }

    /** Overwrites the file in place, with one write and no allocation for each mark. One owner. */
    static final class Writer implements Closeable {
        private final WalDisk disk;
        private final Path directory;
        private final LogIdentity identity;
        private final ByteBuffer bytes = ByteBuffer.allocateDirect(FILE_BYTES);
        private final CRC32C crc = new CRC32C();
        private Optional<DiskFile> file = Optional.empty();

        Writer(WalDisk disk, Path directory, LogIdentity identity) {
            this.disk = disk;
            this.directory = directory;
            this.identity = identity;
        }

        /** Written, not durable. All records of the log before this position have to be durable. */
        void write(Segment segment, long offset, long lastIndex) throws IOException {
            if (file.isEmpty()) {
                Path path = directory.resolve(FILE);
                file = Optional.of(disk.names(directory).contains(FILE) ? disk.open(path) : disk.create(path));
            }
            bytes.clear().putLong(MAGIC).putLong(identity.memberId()).putLong(identity.clusterId()).putLong(segment.sequence()).putLong(offset)
                    .putLong(lastIndex);
            crc.reset();
            crc.update(bytes.flip());
            file.get().writeFully(bytes.limit(FILE_BYTES).putInt((int) crc.getValue()).flip(), 0);
        }

        @Override
        public void close() throws IOException {
            if (file.isPresent()) {
                file.get().close();
            }
        }
    }
}
