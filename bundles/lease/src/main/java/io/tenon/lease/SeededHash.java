package io.tenon.lease;

import com.google.protobuf.ByteString;
import java.nio.ByteBuffer;
import java.util.SplittableRandom;

/**
 * Hashes for the tables of this bundle. Clients choose the keys and the ids, and could make all of them collide under a known function. So each process has
 * its own seed. No result depends on it, because the tables are never walked in the order of their hashes.
 */
final class SeededHash {
    private static final long SEED = new SplittableRandom().nextLong();
    private static final long GOLDEN = 0x9E3779B97F4A7C15L;

    private SeededHash() {
    }

    static int of(long id) {
        return (int) mix(SEED ^ id);
    }

    static int of(ByteString key) {
        ByteBuffer bytes = key.asReadOnlyByteBuffer();
        long hash = mix(SEED ^ key.size());
        while (bytes.remaining() >= Long.BYTES) {
            hash = mix(hash ^ bytes.getLong());
        }
        long rest = 0;
        while (bytes.hasRemaining()) {
            rest = rest << Byte.SIZE | Byte.toUnsignedLong(bytes.get());
        }
        return (int) mix(hash ^ rest);
    }

    /** Each round folds the high half of a product into its low half, so every bit of the result depends on every bit of the value. */
    private static long mix(long value) {
        long once = value * GOLDEN ^ Math.unsignedMultiplyHigh(value, GOLDEN);
        return once * GOLDEN ^ Math.unsignedMultiplyHigh(once, GOLDEN);
    }
}
