package io.tenon.spi.storage;

import io.tenon.api.consensus.LogMark;
import java.nio.file.Path;
import org.osgi.annotation.versioning.ProviderType;

/**
 * An open store. {@link #commit}, {@link #flush}, {@link #reclaim} and {@link #defragment} are called by one thread (the
 * engine loop); views are opened and read by any thread.
 *
 * <p>Every value carries a checksum of its own, and each bucket's row count and digest ({@link RowDigest}) are kept in
 * {@link Bucket#TENON} within the same commit, so that a flipped bit or a lost row is reported and never returned as data or absence.
 */
@ProviderType
public interface EngineSession extends AutoCloseable {

    /** The place in the log up to which the last commit had applied; {@link LogMark#ZERO} in a new store. */
    LogMark applied();

    /**
     * Makes a batch and its place in the log visible together. The place is stored as etcd does, in {@link Bucket#META}
     * ({@code consistent_index}, {@code term}; eight bytes, big-endian), by the engine. Not durable before {@link #flush}; after a crash the
     * store is as after some commit at or after the last flush.
     *
     * @throws EngineException nothing of the batch is visible; the session takes no more commits
     */
    void commit(SealedBatch batch, LogMark applied) throws EngineException;

    /** Makes every commit so far durable and returns the place of the last one. */
    LogMark flush() throws EngineException;

    /** A consistent view of the last commit, which later commits do not change. Close it soon: it keeps old pages. */
    EngineView view();

    /** Sizes now. Thread-safe. */
    EngineSize size();

    /**
     * The heap that the rows take and reserve, for an engine that keeps them there. It counts against {@link io.tenon.api.memory.HeapBudget#STATE}, and
     * must not grow by the deletion of keys. A cache of a bounded size does not count. Thread-safe and cheap, also after {@link #close}.
     */
    default long heapBytes() {
        return 0;
    }

    /** Frees unused space in a step of about this length. Called between commits. True when another step would free more. */
    boolean reclaim(long budgetNanos) throws EngineException;

    /**
     * Rewrites the store without unused space; blocks until done. Views stay valid.
     *
     * @throws EngineException for example, there is no disk space for a second store; the session continues with the first, or refuses the next commit
     */
    void defragment() throws EngineException;

    /**
     * Checks the next piece of the files that {@link EngineView#scanStored} does not read, such as the checkpoint of an engine whose rows are in memory.
     * Called by one thread at a time, which is not the engine loop. Blocks on the disk.
     *
     * @return the bytes read, at most {@code maxBytes}; 0 at the end of the files, after which the next call begins again
     * @throws EngineCorruptException the files are damaged, and the engine cannot write them again
     */
    default long checkFiles(long maxBytes) throws EngineException {
        return 0;
    }

    /**
     * MANIFEST names this session's folder from now on, and the session in use before is closed. An engine that keeps etcd's database
     * ({@link StorageEngine#keepsEtcdDatabase}) moves it to its place; nothing happens when it is there. Called on any thread; the session
     * goes on.
     *
     * @param etcdDatabase {@code member/snap/db}
     */
    default void inUse(Path etcdDatabase) throws EngineException {
        // Other engines have no file outside of their folder.
    }

    /**
     * Waits a bounded time for views to be closed, then closes the files. Views that are still open throw
     * {@link EngineClosedException} from then on. What was committed stays. Idempotent.
     */
    @Override
    void close() throws EngineException;
}
