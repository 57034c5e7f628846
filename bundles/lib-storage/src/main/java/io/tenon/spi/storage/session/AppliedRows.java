package io.tenon.spi.storage.session;

import io.tenon.api.consensus.LogMark;
import io.tenon.spi.storage.Bucket;
import io.tenon.spi.storage.EngineCorruptException;
import io.tenon.spi.storage.SealedBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Optional;

/** The position of a commit in the log, which an engine stores in {@link Bucket#META} as etcd does. */
public final class AppliedRows {
    private static final String INDEX = "consistent_index";
    private static final String TERM = "term";

    private AppliedRows() {
    }

    /** Reads a row of {@link Bucket#META}. */
    @FunctionalInterface
    public interface Source<E extends Exception> {
        Optional<byte[]> get(byte[] key) throws E;
    }

    /** Puts the rows into the commit at this position. */
    public static void put(LogMark applied, SealedBatch.Visitor commit) {
        commit.put(Bucket.META, key(INDEX), ByteBuffer.allocate(Long.BYTES).putLong(applied.index()).array());
        commit.put(Bucket.META, key(TERM), ByteBuffer.allocate(Long.BYTES).putLong(applied.term()).array());
    }

    private static byte[] key(String name) {
        return name.getBytes(StandardCharsets.US_ASCII);
    }

    /**
     * The position of the last commit in a store; {@link LogMark#ZERO} if it has none.
     *
     * @param store its path, for messages
     * @throws EngineCorruptException if a row is not what {@link #put} stores
     */
    public static <E extends Exception> LogMark read(Path store, Source<E> meta) throws E {
        return new LogMark(number(store, meta, TERM), number(store, meta, INDEX));
    }

    private static <E extends Exception> long number(Path store, Source<E> meta, String name) throws E {
        byte[] stored = meta.get(key(name)).orElse(new byte[Long.BYTES]);
        if (stored.length != Long.BYTES) {
            String damage = "meta/" + name + " has " + stored.length + " bytes";
            // The cause is the damage alone, for callers whose users need other advice.
            throw StoreErrors.corrupt(damage, store, new IOException(damage));
        }
        return ByteBuffer.wrap(stored).getLong();
    }
}
