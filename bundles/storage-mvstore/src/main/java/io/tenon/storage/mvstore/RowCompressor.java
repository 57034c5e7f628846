package io.tenon.storage.mvstore;

import io.tenon.lz4.Lz4Blocks;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.zip.DataFormatException;

/** Compresses large rows, each by itself, in the block format of LZ4. An instance belongs to the writer of a store; any thread may decompress. */
final class RowCompressor {
    /** A row stays as it is unless compression saves this part of it. */
    private static final int MIN_SAVED_PARTS = 8;
    /** Larger rows get a buffer of their own. */
    private static final int MAX_BUFFER_BYTES = 256 << 10;

    private byte[] buffer = {};

    /** Returns the bytes to store: fewer than the row has, or the row itself. */
    byte[] compress(byte[] row) {
        int maxBytes = Lz4Blocks.maxBlockBytes(row.length);
        byte[] target = maxBytes <= buffer.length ? buffer : new byte[maxBytes];
        buffer = target.length <= MAX_BUFFER_BYTES ? target : buffer;
        int length = Lz4Blocks.compress(row, row.length, target);
        return length < row.length - row.length / MIN_SAVED_PARTS ? Arrays.copyOf(target, length) : row;
    }

    /**
     * Returns a large row, checked against its head.
     *
     * @param stored what {@link #compress} returned, in a buffer with an array
     */
    static byte[] restore(byte[] key, LargeRow head, ByteBuffer stored) {
        if (stored.remaining() != head.storedBytes() || head.rowBytes() < head.storedBytes()) {
            throw ByteArrayType.corrupt("a large row of " + head.rowBytes() + " bytes is stored in " + stored.remaining() + ", recorded is "
                    + head.storedBytes());
        }
        byte[] row;
        if (head.storedBytes() == head.rowBytes()) {
            row = new byte[head.rowBytes()];
            stored.get(row);
        } else {
            try {
                row = Lz4Blocks.decompress(stored, head.rowBytes());
            } catch (DataFormatException damage) {
                throw ByteArrayType.corrupt("a large row cannot be decompressed: " + damage.getMessage());
            }
        }
        if (LargeRow.checksumOf(key, row) != head.checksum()) {
            throw ByteArrayType.corrupt("checksum of a large row is wrong");
        }
        return row;
    }
}
