package io.tenon.bolt;

import java.io.IOException;
import java.util.List;

/** The content of a file to write. It is read twice and must return the same rows both times. */
public interface BoltSource {

    /** Names of the buckets, strictly ascending in unsigned byte order. */
    List<byte[]> buckets();

    /** Passes on every row of a bucket, keys strictly ascending in unsigned byte order. */
    void rows(byte[] bucket, Rows rows) throws IOException;

    /** As {@link #rows}, to compute the layout: a value may be any bytes of the right length. */
    default void rowsForLayout(byte[] bucket, Rows rows) throws IOException {
        rows(bucket, rows);
    }

    /** Receives the rows of a bucket. */
    @FunctionalInterface
    interface Rows {

        /** @param key not empty; both arrays are kept until the page they are in is full, and must not change until then */
        void row(byte[] key, byte[] value) throws IOException;
    }
}
