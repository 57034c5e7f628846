package io.tenon.spi.state;

import io.tenon.api.consensus.LogMark;
import io.tenon.spi.storage.Bucket;
import io.tenon.wire.etcdserverpb.ResponseHeader;

/** The services that a state machine may use while it applies one entry (or in a tick). Valid during that call only. */
public interface ApplyContext {

    /** The entry's place in the log; in a tick, of the last applied entry. */
    LogMark mark();

    /** Writes a row. The caller must not change the arrays afterwards. */
    void put(Bucket bucket, byte[] key, byte[] value);

    /** Writes new rows of the keyspace. The kernel copies them only if they fit into its memory, and otherwise reads them again until they are saved. */
    default void putAll(DerivedRows rows) {
        rows.scan(DerivedRows.EarlierRows.of(rows()), (key, value) -> {
            put(Bucket.KEY, key, value);
            return true;
        });
    }

    void delete(Bucket bucket, byte[] key);

    /**
     * Returns how many rows a tick may delete next; 0 while the engine is behind. The kernel may give the rows so far to the engine first, so they have to be a
     * state that a restart can begin with. Called only in a tick.
     */
    default int makeRoomForDeletions() {
        return Integer.MAX_VALUE;
    }

    /** All rows, with those written so far in this and earlier entries. */
    Rows rows();

    /** A complete response header with this revision. */
    ResponseHeader header(long revision);

    /** False when no client of this member waits for the answer, so an expensive answer may be left out. */
    boolean answered();

    long nowNanos();

    Ports ports();
}
