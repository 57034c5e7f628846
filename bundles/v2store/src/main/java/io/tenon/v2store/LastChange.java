package io.tenon.v2store;

import io.tenon.spi.storage.EngineCorruptException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * The row that says where in the log the other rows are. etcd applies entries without changing them, and if the snapshot lacks the keys, the tree has to
 * continue from the rows.
 *
 * @param treeIndex  the index of the tree after the entry; the row is out of date if the tree has another one
 * @param entryIndex an entry of the log
 */
record LastChange(long treeIndex, long entryIndex) {
    static final byte[] KEY = "last-change".getBytes(StandardCharsets.US_ASCII);
    private static final int SIZE_BYTES = 2 * Long.BYTES;

    /** A later release may add bytes. */
    static LastChange read(byte[] value) {
        if (value.length < SIZE_BYTES) {
            throw new EngineCorruptException("row last-change of bucket tenon_v2 has " + value.length + " bytes");
        }
        ByteBuffer bytes = ByteBuffer.wrap(value);
        return new LastChange(bytes.getLong(), bytes.getLong());
    }

    byte[] toBytes() {
        return ByteBuffer.allocate(SIZE_BYTES).putLong(treeIndex).putLong(entryIndex).array();
    }
}
