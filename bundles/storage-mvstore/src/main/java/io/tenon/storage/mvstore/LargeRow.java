package io.tenon.storage.mvstore;

import io.tenon.spi.storage.RowDigest;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;
import java.util.zip.CRC32C;

/**
 * What the map of the keyspace has in the place of a large row, in format 2. The row itself is in the map of large rows under the same key, compressed. So a
 * start reads no large value, and the removal of a row rewrites no other large one (ADR 48).
 *
 * @param rowBytes    length of the row
 * @param storedBytes length in the map of large rows; that of the row if it is not compressed
 * @param checksum    CRC-32C of key and row
 * @param digest      {@link RowDigest} of key and row
 * @param head        the row without its value
 */
record LargeRow(int rowBytes, int storedBytes, int checksum, long digest, byte[] head) {
    /** A smaller value gains too little from compression to pay for a head and a second lookup. */
    static final int MIN_VALUE_BYTES = 2 << 10;

    /** The first byte of a head in the map. No {@code KeyValue} begins with it; any other row that does is stored as a large one. */
    private static final byte MARK = (byte) 0xFF;
    private static final int FIXED_BYTES = 1 + 3 * Integer.BYTES + Long.BYTES;
    private static final int KEY_TAG = 0x0a;
    private static final int VALUE_TAG = 0x2a;
    private static final int WIRE_TYPE_MASK = 7;
    private static final int MAX_VARINT_BYTES = 10;

    /** Whether a value of the keyspace's map stands for a large row. */
    static boolean isMarked(byte[] stored) {
        return stored.length > 0 && stored[0] == MARK;
    }

    static LargeRow parse(byte[] stored) {
        if (stored.length < FIXED_BYTES) {
            throw ByteArrayType.corrupt("the head of a large row has " + stored.length + " bytes");
        }
        ByteBuffer fields = ByteBuffer.wrap(stored, 1, FIXED_BYTES - 1);
        return new LargeRow(fields.getInt(), fields.getInt(), fields.getInt(), fields.getLong(), Arrays.copyOfRange(stored, FIXED_BYTES, stored.length));
    }

    byte[] toBytes() {
        return ByteBuffer.allocate(FIXED_BYTES + head.length).put(MARK).putInt(rowBytes).putInt(storedBytes).putInt(checksum).putLong(digest).put(head).array();
    }

    static int checksumOf(byte[] key, byte[] row) {
        CRC32C crc = new CRC32C();
        crc.update(key);
        crc.update(row);
        return (int) crc.getValue();
    }

    /** The head of a row that is to be stored as a large one; empty for a row that stays in the map of the keyspace. */
    static Optional<byte[]> headOf(byte[] row) {
        if (isMarked(row)) {
            return Optional.of(row);
        }
        int at = 0;
        // The fields before the value are the key and numbers. A row of any other form stays as it is.
        while (row.length - at > MIN_VALUE_BYTES) {
            int tag = row[at];
            int afterNumber = endOfVarint(row, at + 1);
            boolean hasBytes = tag == KEY_TAG || tag == VALUE_TAG;
            long length = hasBytes ? varint(row, at + 1, afterNumber) : 0;
            if (!hasBytes && (tag <= 0 || (tag & WIRE_TYPE_MASK) != 0) || row[afterNumber - 1] < 0 || length < 0 || length > row.length - afterNumber) {
                break;
            }
            int end = afterNumber + (int) length;
            if (tag == VALUE_TAG) {
                return length < MIN_VALUE_BYTES ? Optional.empty() : Optional.of(without(row, at, end));
            }
            at = end;
        }
        return Optional.empty();
    }

    private static int endOfVarint(byte[] row, int start) {
        int last = start;
        while (row[last] < 0 && last - start < MAX_VARINT_BYTES - 1) {
            last++;
        }
        return last + 1;
    }

    private static long varint(byte[] row, int start, int end) {
        long value = 0;
        for (int at = start; at < end; at++) {
            value |= (row[at] & 0x7FL) << 7 * (at - start);
        }
        return value;
    }

    private static byte[] without(byte[] row, int from, int to) {
        byte[] rest = Arrays.copyOf(row, row.length - (to - from));
        System.arraycopy(row, to, rest, from, row.length - to);
        return rest;
    }
}
