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

    /**
     * The first step of a change of the key, which includes turning encryption on or off: begins a segment from which on the log has the current key of
     * {@link LogLocation#keys}. Blocks until that is durable: never call it from a loop. It needs no new entries, and may be repeated.
     *
     * <p>The caller then needs a durable snapshot at the returned index or later. The newest one will do if it is that recent, whatever its key. The entry
     * may be uncommitted, and a new leader may drop it, so a caller that waits in vain for it to be applied begins again.
     *
     * @return the index of the last entry that was accepted before, for {@link #removeBefore}
     * @throws LogException the log has ended, is too busy, or knows no encryption
     */
    default long beginSegment() throws LogException {
        throw new LogException("this version of the log cannot change its key");
    }

    /**
     * The last step of a change of the key. On return, all data in the files of the log have the current key, durably. Whatever the retention rule says, it
     * removes the segments before that of {@link #beginSegment}, the snapshot files before the newest, and all copies and leftovers. It writes the newest
     * snapshot's file again if that has another key. Blocks on the disk: never call it from a loop. One caller at a time.
     *
     * @param index as {@link #beginSegment} has returned it, also in an earlier session, or that of a later snapshot. Entries up to it may become
     *              unreadable, so consensus has been compacted to it.
     * @throws LogException the newest snapshot is before the index, the key has changed again, or a file cannot be changed. The log stays valid, and the
     *                      caller tries again from {@link #beginSegment}.
     */
    default void removeBefore(long index) throws LogException {
        throw new LogException("this version of the log cannot change its key");
    }

    /** Index of the first entry that can be read. */
    long firstIndex();

    /** Index of the last durable entry. */
    long lastIndex();

    /**
     * Closes the log like {@link #close}, and returns its state for {@link LogStore#takeOver}. Everything that was accepted is durable then. Empty if the log
     * has failed, was closed before, or has no such state.
     */
    default Optional<Handover> handOver() {
        close();
        return Optional.empty();
    }

    /** Writes what was accepted, syncs, closes the files and detaches the loop. Idempotent. */
    @Override
    void close();
}
