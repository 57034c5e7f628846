package io.tenon.spi.state;

import io.tenon.spi.storage.Bucket;
import io.tenon.spi.storage.RowVisitor;
import java.util.Optional;

/**
 * Consecutive new rows of the keyspace that a state machine computes on each read, from its state or from earlier rows, so that they need no
 * memory while they wait for the engine (ADR 100). There is at least one row, and the rows never change. Thread-safe.
 */
public interface DerivedRows {

    /** The rows of the keyspace that precede the derived ones. The kernel provides them for each read, because the engine may be replaced meanwhile. */
    @FunctionalInterface
    interface EarlierRows {

        /** May block on the disk, and fails as {@link Rows#get} does. */
        Optional<byte[]> get(byte[] key);

        /** The keyspace of these rows. */
        static EarlierRows of(Rows rows) {
            return key -> rows.get(Bucket.KEY, key);
        }
    }

    /** The key of the first row. */
    byte[] firstKey();

    /** The key of the last row. */
    byte[] lastKey();

    /** The number of rows. A reader of one row may compute all, so they are few. */
    int count();

    /** Bytes of all keys and values. */
    long sizeBytes();

    /**
     * Visits the rows in key order. Returns false if the visitor stopped. Blocks only to read an earlier row.
     *
     * @param earlier has the rows that were current before the entry, because no later entry, and so no later compaction, is applied before these are saved
     */
    boolean scan(EarlierRows earlier, RowVisitor visitor);
}
