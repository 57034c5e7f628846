package io.tenon.spi.state;

/**
 * Compares the rows of {@link io.tenon.spi.storage.Bucket#KEY}, as they are read, with a keyspace as it was when the comparison was begun. Used by
 * one thread, which may block; the keyspace changes meanwhile.
 */
public interface RowComparison extends AutoCloseable {

    /**
     * Takes the next row, in the order of the store.
     *
     * @throws io.tenon.spi.storage.EngineCorruptException the keyspace does not know it
     * @throws io.tenon.api.RefusedException the heap has no space for the old keyspace beside the changed one; also in {@link #end}
     */
    void row(byte[] key, byte[] value);

    /**
     * The last row was given.
     *
     * @throws io.tenon.spi.storage.EngineCorruptException the keyspace knows revisions without a row
     */
    Agreement end();

    /** Frees the old keyspace. Idempotent. */
    @Override
    default void close() {
    }

    /**
     * Size of the keyspace, whose rows were all found.
     *
     * @param keys      that have a value
     * @param revisions of all keys, deletions included
     */
    record Agreement(long keys, long revisions) {
    }
}
