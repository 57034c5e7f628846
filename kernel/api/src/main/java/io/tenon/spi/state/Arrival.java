package io.tenon.spi.state;

import io.tenon.spi.storage.Bucket;
import io.tenon.spi.storage.EngineView;

/**
 * Builds a machine's new state from the rows of a snapshot while they are received and stored, so that they need not be read back. The old
 * state is still in use meanwhile. Discarded without notice when the snapshot is not used.
 */
public interface Arrival {

    /**
     * A verified row of the machine's buckets. Rows come bucket by bucket, in key order. Called on the receiving thread.
     *
     * @throws io.tenon.spi.storage.EngineCorruptException the rows are not a consistent state; the snapshot is refused
     */
    void row(Bucket bucket, byte[] key, byte[] value);

    /** The heap that the rows so far take. If the old state leaves no space for it, this object is discarded. Called on the receiving thread. */
    long heapBytes();

    /**
     * The last row has come. Called on the receiving thread.
     *
     * @throws io.tenon.spi.storage.EngineCorruptException as {@link #row}
     */
    void complete();

    /** Called instead of {@link StateMachine#restore}, on the apply loop, after {@link #complete}. The store holds exactly the received rows. */
    void restore(EngineView view, Ports ports);
}
