package io.tenon.mapengine;

import io.tenon.spi.storage.EngineSize;
import io.tenon.spi.storage.RowVisitor;
import java.util.List;
import java.util.Optional;

/**
 * A persistent map of bytes, in ascending unsigned order of its keys. It needs neither snapshots nor several tables. A key has up to 32,800 bytes, although
 * most have 21. No key or value is empty, and neither side changes an array that it has passed or received.
 *
 * <p>Any thread calls {@link #scan}, also during a commit, a sync or a compaction, and perhaps with its interrupt flag set. One thread at a time calls the
 * other methods. It is correct to make all methods {@code synchronized}, but reads then wait for writes.
 *
 * <p>A scan may also be interrupted while it runs. That closes a {@code FileChannel}, so a library that uses one has to scan on a thread of your own.
 *
 * <p>A checked exception counts as a failure of the disk, and an unchecked one as a bug, unless {@link MapEngine#isDamage} recognizes it.
 */
public interface OrderedMap {
    /**
     * The new state of a row.
     *
     * @param value empty if the row is deleted
     */
    record Change(byte[] key, Optional<byte[]> value) {
    }

    /**
     * Visits the rows {@code [from, toExclusive)} until the visitor returns false. The range is not empty, and the visitor returns at once. The scan sees every
     * commit that has returned. A row of a running commit may have its old or its new state.
     */
    void scan(byte[] from, byte[] toExclusive, RowVisitor visitor) throws Exception;

    /**
     * Writes the changes in one transaction. After a crash, the map must be as after some commit at or after the last {@link #sync}. After a failure, only
     * {@link #scan} and {@link #close} are called.
     *
     * @param changes in the order of their keys, each key once
     */
    void commit(List<Change> changes) throws Exception;

    /** Makes all commits durable, because the member then deletes their entries from its log. A failure ends writing. */
    void sync() throws Exception;

    /** The size of the files, which counts against the member's quota. It is read after each write, so it has to be cheap. */
    EngineSize size() throws Exception;

    /** Gives unused space back to the file system, for a defragmentation. The map stays usable after a failure. */
    void compact() throws Exception;

    /** Closes the files. It is called once, while no other method runs. */
    void close() throws Exception;
}
