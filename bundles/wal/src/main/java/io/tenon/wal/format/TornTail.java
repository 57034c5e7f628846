package io.tenon.wal.format;

import io.tenon.wal.disk.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * Tells a write that a crash cut short from damage to records that had been acknowledged. The first may be dropped: it was never acknowledged.
 * The second must not be: dropping it would undo votes and commits.
 *
 * <p>A segment is zeros until it is written. A batch that never was synced may have reached the disk up to some byte, or with any of
 * its sectors missing. So a broken record is torn when one of its sectors is still all zeros (etcd's rule), or when it lacks its end
 * and nothing follows. Everything else is damage, the last segment's last record included. Only the last segment can be torn: a segment is synced
 * before the next one gets its name.
 *
 * <p>A disk that loses a sector later leaves the same zeros. The two cases differ in the records behind the gap: see {@link #precedesSyncedRecords}.
 */
public final class TornTail {
    private static final int SECTOR_BYTES = 512;
    private static final int CHUNK_BYTES = 1 << 20;
    private static final byte[] ZEROS = new byte[4 << 10];

    private final DiskFile file;
    private final long fileBytes;
    private final ByteBuffer chunk;

    public TornTail(DiskFile file) throws IOException {
        this.file = file;
        fileBytes = file.size();
        chunk = ByteBuffer.allocate((int) Math.min(CHUNK_BYTES, fileBytes));
    }

    /** One past the last byte from {@code offset} on that is not zero; {@code offset} when all are. */
    public long endOfData(long offset) throws IOException {
        long end = fileBytes;
        while (end > offset) {
            long from = Math.max(offset, end - chunk.capacity());
            int dataBytes = endOfDataInChunk(read(from, (int) (end - from)));
            if (dataBytes > 0) {
                return from + dataBytes;
            }
            end = from;
        }
        return offset;
    }

    /**
     * One past the last byte of the chunk that is not zero; 0 when all are. Each start looks at tens of megabytes of zeros before the JVM has compiled this
     * method, so it compares whole blocks and not bytes: in a loop over bytes, a member that restarted beside others spent half a second here.
     */
    private int endOfDataInChunk(int count) {
        byte[] bytes = chunk.array();
        int end = count;
        while (end > 0) {
            int from = Math.max(0, end - ZEROS.length);
            if (Arrays.mismatch(bytes, from, end, ZEROS, 0, end - from) >= 0) {
                while (bytes[end - 1] == 0) {
                    end--;
                }
                return end;
            }
            end = from;
        }
        return 0;
    }

    /** True if the file ends inside the broken record. */
    public boolean isCutOff(BrokenRecordException broken) {
        return broken.endOffset() > fileBytes || broken.offset() + Frame.HEADER_BYTES > fileBytes;
    }

    /** True when the broken record is a write that never finished. */
    public boolean explains(BrokenRecordException broken) throws IOException {
        long offset = broken.offset();
        long recordStart = offset + Frame.HEADER_BYTES;
        long dataEnd = endOfData(offset);
        return switch (broken.extent()) {
            case NOTHING_LOST -> false;
            // A length field never spans two sectors, so only its own bytes can be missing, and with them all that follows.
            case HEADER -> dataEnd <= recordStart;
            case PREFIX -> dataEnd <= recordStart + Frame.PREFIX_MOST_BYTES
                    || lostSector(recordStart, Math.min(recordStart + Frame.PREFIX_MOST_BYTES, broken.endOffset()));
            case DATA -> broken.endOffset() > fileBytes || lostSector(offset, broken.endOffset())
                    || dataEnd < broken.endOffset() - paddingOf(offset);
        };
    }

    /**
     * True if the valid records behind a gap prove that the log was synced after the gap's bytes were written. A batch has at most one state record, as its
     * last, and a batch with an entry is synced before the next one is written; Go etcd writes in the same order. So an entry, a later state, and any record
     * behind that state cannot all be part of the one batch that a crash interrupted.
     *
     * @param gap the offset of the first frame that cannot be read
     */
    public boolean precedesSyncedRecords(long gap) throws IOException {
        RecordReader reader = new RecordReader(file, RecordReader.SCAN_BYTES);
        RecordSearch search = new RecordSearch(file, reader, endOfData(gap));
        boolean hasEntry = false;
        boolean synced = false;
        for (long broken = gap; search.continueBehind(broken); broken = reader.offset()) {
            while (hasNext(reader)) {
                if (synced) {
                    return true;
                }
                hasEntry |= reader.type().isEntry();
                synced = hasEntry && reader.type() == RecordType.STATE;
            }
        }
        return false;
    }

    private static boolean hasNext(RecordReader reader) throws IOException {
        try {
            return reader.next();
        } catch (BrokenRecordException anotherGap) {
            return false;
        }
    }

    private int paddingOf(long offset) throws IOException {
        read(offset, Frame.HEADER_BYTES);
        return chunk.get(Frame.HEADER_BYTES - 1) & 7;
    }

    /** Is any sector that has bytes between these offsets all zeros? */
    private boolean lostSector(long from, long to) throws IOException {
        for (long sector = from - from % SECTOR_BYTES; sector < Math.min(to, fileBytes); sector += SECTOR_BYTES) {
            int count = read(sector, (int) Math.min(SECTOR_BYTES, fileBytes - sector));
            int zeros = 0;
            while (zeros < count && chunk.get(zeros) == 0) {
                zeros++;
            }
            if (zeros == count) {
                return true;
            }
        }
        return false;
    }

    private int read(long offset, int count) throws IOException {
        chunk.clear().limit(count);
        return file.readFully(chunk, offset);
    }
}
