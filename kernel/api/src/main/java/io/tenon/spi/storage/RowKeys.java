package io.tenon.spi.storage;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.HexFormat;

/**
 * The keys of the rows in {@link Bucket#KEY}, as etcd writes them: the main revision, {@code _}, and the sub-revision, both eight bytes big-endian; {@code t}
 * behind it marks a tombstone. The methods that read a key allocate nothing. Callable from any thread.
 */
public final class RowKeys {
    public static final int PUT_BYTES = 17;
    public static final int TOMBSTONE_BYTES = 18;
    private static final int SUB_AT = 9;
    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

    private RowKeys() {
    }

    /** The key of a row with a value. */
    public static byte[] put(long main, long sub) {
        return write(new byte[PUT_BYTES], main, sub);
    }

    /** The key of a row that records a deletion. */
    public static byte[] tombstone(long main, long sub) {
        byte[] key = write(new byte[TOMBSTONE_BYTES], main, sub);
        key[PUT_BYTES] = 't';
        return key;
    }

    /** The first key that any row of this main revision could have. */
    public static byte[] first(long main) {
        return put(main, 0);
    }

    private static byte[] write(byte[] key, long main, long sub) {
        LONGS.set(key, 0, main);
        key[Long.BYTES] = '_';
        LONGS.set(key, SUB_AT, sub);
        return key;
    }

    /**
     * The main revision.
     *
     * @throws EngineCorruptException the key is not {@linkplain #isWellFormed well-formed}
     */
    public static long main(byte[] key) {
        if (!isWellFormed(key)) {
            throw new EngineCorruptException("bucket key has a row that is no revision: " + HexFormat.of().formatHex(key));
        }
        return uncheckedMain(key);
    }

    /**
     * The main revision of a key whose other bytes may be damaged or missing.
     *
     * @throws IndexOutOfBoundsException the key has fewer than eight bytes
     */
    public static long uncheckedMain(byte[] key) {
        return (long) LONGS.get(key, 0);
    }

    /** The sub-revision of a well-formed key: the place of the change within its transaction. */
    public static long sub(byte[] key) {
        return (long) LONGS.get(key, SUB_AT);
    }

    /** True if a well-formed key is that of a deletion. */
    public static boolean isTombstone(byte[] key) {
        return key.length == TOMBSTONE_BYTES;
    }

    /** True if the length, the separator and the mark are those of a put or a tombstone. */
    public static boolean isWellFormed(byte[] key) {
        return (key.length == PUT_BYTES || key.length == TOMBSTONE_BYTES && key[PUT_BYTES] == 't') && key[Long.BYTES] == '_';
    }
}
