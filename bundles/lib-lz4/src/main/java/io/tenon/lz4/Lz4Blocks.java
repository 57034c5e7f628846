package io.tenon.lz4;

import java.nio.ByteBuffer;
import java.util.zip.DataFormatException;
import net.jpountz.lz4.LZ4Compressor;
import net.jpountz.lz4.LZ4Exception;
import net.jpountz.lz4.LZ4Factory;
import net.jpountz.lz4.LZ4SafeDecompressor;
import org.slf4j.LoggerFactory;

/** Compresses and decompresses blocks of LZ4. The first call loads the native code, which reads a file (ADR 62). Any thread may call it. */
public final class Lz4Blocks {
    /** One byte of a block stands for at most 255 bytes of data. */
    private static final long MAX_EXPANSION = 256;
    private static final LZ4Factory FACTORY = load();
    private static final LZ4Compressor COMPRESSOR = FACTORY.fastCompressor();
    private static final LZ4SafeDecompressor DECOMPRESSOR = FACTORY.safeDecompressor();

    private Lz4Blocks() {
    }

    /** The native code is four times as fast as the compiled Java code, and needs no warm-up. Both read what the other one wrote. */
    @SuppressWarnings("restricted") // Native access is checked first.
    private static LZ4Factory load() {
        if (!Lz4Blocks.class.getModule().isNativeAccessEnabled()) {
            // In a JVM of an application, loading it would print a warning.
            return LZ4Factory.safeInstance();
        }
        try {
            // If this fails, LZ4's own loader would unpack the library into the temp folder and load it from there.
            System.loadLibrary("lz4-java");
            return LZ4Factory.nativeInstance();
        } catch (LinkageError | AssertionError | UnsupportedOperationException unavailable) {
            LoggerFactory.getLogger(Lz4Blocks.class).info("compressing in Java, since the native LZ4 library cannot be loaded error=\"{}\"",
                    unavailable.toString());
            return LZ4Factory.safeInstance();
        }
    }

    /** The size of the largest block that {@link #compress} makes of so many bytes. */
    public static int maxBlockBytes(int dataBytes) {
        return COMPRESSOR.maxCompressedLength(dataBytes);
    }

    /**
     * Compresses the range {@code [0, dataBytes)} of {@code data}.
     *
     * @param target gets the block at its beginning; it must have at least {@link #maxBlockBytes} bytes
     * @return the size of the block
     */
    public static int compress(byte[] data, int dataBytes, byte[] target) {
        return COMPRESSOR.compress(data, 0, dataBytes, target, 0, target.length);
    }

    /**
     * Returns the data of a block. The block has no checksum, so the caller has to check the data.
     *
     * @param block     its remaining bytes are the block; it must have an array, and its position does not change
     * @param dataBytes the size of the data. A size that the block cannot have is refused before memory is allocated
     * @throws DataFormatException the block is malformed, or its data has another size
     */
    public static byte[] decompress(ByteBuffer block, int dataBytes) throws DataFormatException {
        if (dataBytes < 0 || dataBytes > MAX_EXPANSION * block.remaining()) {
            throw new DataFormatException("a block of " + block.remaining() + " bytes cannot contain " + dataBytes);
        }
        byte[] data = new byte[dataBytes];
        int foundBytes;
        try {
            foundBytes = DECOMPRESSOR.decompress(block.array(), block.arrayOffset() + block.position(), block.remaining(), data, 0, dataBytes);
        } catch (LZ4Exception malformed) {
            DataFormatException refusal = new DataFormatException(malformed.getMessage());
            refusal.initCause(malformed);
            throw refusal;
        }
        if (foundBytes != dataBytes) {
            throw new DataFormatException("the block contains " + foundBytes + " bytes instead of " + dataBytes);
        }
        return data;
    }
}
