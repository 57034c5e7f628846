package io.tenon.spi.encryption;

import java.nio.ByteBuffer;

/**
 * Authenticated encryption with one key. Thread-safe, and never blocks. A method reads the remaining bytes of its buffer, which may be read-only, and does
 * not change its position.
 *
 * <p>The <em>context</em> names the place of the bytes, such as a row's key. It is neither stored nor hidden, and the bytes open only with the same one.
 */
public interface DataKey {
    /** Sealed bytes begin with the key's {@link #id} in this many bytes. */
    int ID_BYTES = 4;
    /** Sealed bytes are at most this much longer than the plain ones. */
    int MAX_OVERHEAD_BYTES = 64;

    /** Eight hexadecimal digits that name the key without revealing it. */
    String id();

    /** Encrypts. Equal bytes give a different result each time. */
    byte[] seal(ByteBuffer plain, byte[] context);

    /** As {@link #seal}, but compresses first if that saves space, since sealed bytes cannot be compressed. */
    byte[] compressAndSeal(ByteBuffer plain, byte[] context);

    /**
     * The plain bytes of a result of {@link #seal} or {@link #compressAndSeal}.
     *
     * @throws BrokenSealException the bytes were changed, or were sealed with another key or context
     */
    byte[] open(ByteBuffer sealed, byte[] context) throws BrokenSealException;

    /** A keyed hash of 32 bytes, to look up a name that must not be readable. Equal names give equal results. */
    byte[] digest(byte[] name);
}
