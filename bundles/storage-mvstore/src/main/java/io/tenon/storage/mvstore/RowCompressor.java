package io.tenon.storage.mvstore;

import java.nio.ByteBuffer;
import java.util.Arrays;
import net.jpountz.lz4.LZ4Compressor;
import net.jpountz.lz4.LZ4Exception;
import net.jpountz.lz4.LZ4Factory;
import net.jpountz.lz4.LZ4SafeDecompressor;
import org.slf4j.LoggerFactory;

/** Compresses large rows, each by itself, in the block format of LZ4. An instance belongs to the writer of a store; any thread may decompress. */
final class RowCompressor {
    /** A row stays as it is unless compression saves this part of it. */
    private static final int MIN_SAVED_PARTS = 8;
    /** Larger rows get a buffer of their own. */
    private static final int BUFFER_BYTES = 64 << 10;

    private final byte[] buffer = new byte[BUFFER_BYTES];

    /** Loaded with the first large row. */
    private static final class Library {
        private static final LZ4Factory FACTORY = load();
        static final LZ4Compressor COMPRESSOR = FACTORY.fastCompressor();
        static final LZ4SafeDecompressor DECOMPRESSOR = FACTORY.safeDecompressor();

        /** The native code is four times as fast as the compiled Java code, and needs no warm-up. Both read what the other one wrote. */
        @SuppressWarnings("restricted") // Native access is checked first.
        private static LZ4Factory load() {
            if (!Library.class.getModule().isNativeAccessEnabled()) {
                // In a JVM of an application, loading it would print a warning.
                return LZ4Factory.safeInstance();
            }
            try {
                // If this fails, LZ4's own loader would unpack the library into the temp folder and load it from there.
                System.loadLibrary("lz4-java");
                return LZ4Factory.nativeInstance();
            } catch (LinkageError | AssertionError | UnsupportedOperationException unavailable) {
                LoggerFactory.getLogger(RowCompressor.class).info("compressing in Java, since the native LZ4 library cannot be loaded error=\"{}\"",
                        unavailable.toString());
                return LZ4Factory.safeInstance();
            }
        }
    }

    /** Returns the bytes to store: fewer than the row has, or the row itself. */
    byte[] compress(byte[] row) {
        int maxBytes = Library.COMPRESSOR.maxCompressedLength(row.length);
        byte[] target = maxBytes <= buffer.length ? buffer : new byte[maxBytes];
        int length = Library.COMPRESSOR.compress(row, 0, row.length, target, 0, maxBytes);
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
        byte[] row = new byte[head.rowBytes()];
        if (head.storedBytes() == row.length) {
            stored.get(row);
        } else {
            try {
                Library.DECOMPRESSOR.decompress(stored.array(), stored.arrayOffset() + stored.position(), stored.remaining(), row, 0, row.length);
            } catch (LZ4Exception damage) {
                throw ByteArrayType.corrupt("a large row cannot be decompressed: " + damage.getMessage());
            }
        }
        if (LargeRow.checksumOf(key, row) != head.checksum()) {
            throw ByteArrayType.corrupt("checksum of a large row is wrong");
        }
        return row;
    }
}
