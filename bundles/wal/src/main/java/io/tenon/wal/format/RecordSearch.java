package io.tenon.wal.format;

import io.tenon.wal.disk.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * Finds valid records behind a damaged place in a segment. A record's checksum continues that of the record before it, so the first record behind the damage
 * cannot be checked. Its stored checksum is trusted if the next record continues it, and reading goes on with that next record. One owner.
 */
public final class RecordSearch {
    private static final int WINDOW_BYTES = 1 << 20;
    /** The frame's header, the type, and the checksum. */
    private static final int PREFIX_BYTES = Frame.HEADER_BYTES + Frame.PREFIX_MOST_BYTES;
    /** Tags of a record's first two fields, which every record has. */
    private static final int TYPE_TAG = 0x08;
    private static final int CRC_TAG = 0x10;
    private static final int MAX_CRC_BYTES = 5;

    private final DiskFile file;
    private final RecordReader reader;
    private final long endOfData;
    private final ByteBuffer window = ByteBuffer.allocate(WINDOW_BYTES).order(ByteOrder.LITTLE_ENDIAN).limit(0);
    private long windowOffset;

    /**
     * @param reader    of the same file
     * @param endOfData the offset from which the file has only zeros
     */
    public RecordSearch(DiskFile file, RecordReader reader, long endOfData) {
        this.file = file;
        this.reader = reader;
        this.endOfData = endOfData;
    }

    /**
     * Moves the reader before the first record that can be checked.
     *
     * @param broken the offset of the frame that cannot be read
     * @return false if there is no such record
     */
    public boolean continueBehind(long broken) throws IOException {
        // Frames begin at multiples of their header's size.
        for (long offset = broken; offset < endOfData; offset += Frame.HEADER_BYTES) {
            if (offset < windowOffset || offset + PREFIX_BYTES > windowOffset + window.limit()) {
                windowOffset = offset;
                file.readFully(window.clear(), offset);
                if (window.flip().limit() < PREFIX_BYTES) {
                    return false;
                }
            }
            if (continuesBehindFrame(offset)) {
                return true;
            }
        }
        return false;
    }

    private boolean continuesBehindFrame(long offset) throws IOException {
        int header = (int) (offset - windowOffset);
        int start = header + Frame.HEADER_BYTES;
        if (window.get(start) != TYPE_TAG || window.get(start + 2) != CRC_TAG || RecordType.of(window.get(start + 1)).isEmpty()) {
            return false;
        }
        try {
            long next = offset + Frame.frameBytes(Frame.recordBytes(window.getLong(header)));
            if (next >= endOfData) {
                return false;
            }
            int crc = checksumAt(start + 3);
            reader.startAt(next, crc);
            boolean continues = reader.next();
            reader.startAt(next, crc);
            return continues;
        } catch (MalformedRecordException | BrokenRecordException noRecord) {
            return false;
        }
    }

    private int checksumAt(int position) {
        int value = 0;
        for (int i = 0; i < MAX_CRC_BYTES; i++) {
            byte part = window.get(position + i);
            value |= (part & 0x7f) << 7 * i;
            if (part >= 0) {
                break;
            }
        }
        return value;
    }
}
