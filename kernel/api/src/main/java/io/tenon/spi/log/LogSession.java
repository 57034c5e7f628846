package io.tenon.spi.log;

import io.tenon.api.consensus.Entry;
import io.tenon.api.consensus.Snapshot;
import io.tenon.spi.state.Handover;
import java.util.List;
import java.util.Optional;
import org.osgi.annotation.versioning.ProviderType;

/**
 * An open log: one ordered stream of entries, hard states and snapshot records, written by the LOG loop that the session attached to the
 * host when it was opened.
 *
 * <p>Durability words: an append is <em>accepted</em> when {@link #append} returns, <em>written</em> when it left the buffers, and
 * <em>durable</em> when {@link LogAppend#onDurable} was called.
 */
@ProviderType
public interface LogSession extends AutoCloseable {

    LogIdentity identity();

    /** What opening found; the same value for the life of the session, apart from {@link #releaseSnapshotData}. */
    LogRecovery recovery();

    /** Lets {@link #recovery} forget the data of its snapshot, which may be large. The node calls it when its state has taken the data. */
    default void releaseSnapshotData() {
    }

    /**
     * Queues one append; appends become durable in order, and all that wait together share one write and one sync. An entry whose
     * index is not beyond the last one replaces it and everything after it. A single producer: the raft loop.
     *
     * @return false when the queue is full; nothing was taken
     */
    boolean append(LogAppend append);

    /**
     * Entries {@code [fromIndex, toIndexExclusive)}, cut so that their data stays within {@code mostBytes} but at least one; read from the
     * files, so it blocks. Only entries that were durable when this was called. Thread-safe.
     *
     * @throws LogException the range was released, or the bytes fail their checksum
     */
    List<Entry> read(long fromIndex, long toIndexExclusive, long mostBytes) throws LogException;

    /**
     * Writes the {@code .snap} file, durable on return, then queues the snapshot record with the state it belongs to. Blocks on the disk:
     * never call it from a loop. Surplus files are removed later.
     *
     * @param onDurable called on the LOG loop when the record is durable too; returns at once
     * @throws LogException nothing was queued and {@code onDurable} will not be called
     */
    void saveSnapshot(Snapshot snapshot, Runnable onDurable) throws LogException;

    /** Segments that hold only entries up to this index may be removed (by the retention rule, in the background). */
    void release(long index);

    /** Index of the first entry that can be read. */
    long firstIndex();

    /** Index of the last durable entry. */
    long lastIndex();

    /**
     * Closes the log like {@link #close}, and returns its state for {@link LogStore#takeOver}. Everything that was accepted is durable then. Empty if the log
     * has failed or was closed before.
     */
    Optional<Handover> handOver();

    /** Writes what was accepted, syncs, closes the files and detaches the loop. Idempotent. */
    @Override
    void close();
}
