package io.tenon.spi.state;

import io.tenon.spi.storage.RowVisitor;

/**
 * Consecutive new rows of the keyspace that a state machine computes from its state on each read, so that they need no memory while they wait for the
 * engine (ADR 100). There is at least one row, and the rows never change. Thread-safe.
 */
public interface DerivedRows {

    /** The key of the first row. */
    byte[] firstKey();

    /** The key of the last row. */
    byte[] lastKey();

    /** The number of rows. A reader of one row may compute all, so they are few. */
    int count();

    /** Bytes of all keys and values. */
    long sizeBytes();

    /** Visits the rows in key order. Returns false if the visitor stopped. Never blocks. */
    boolean scan(RowVisitor visitor);
}
