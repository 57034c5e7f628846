package io.tenon.spi.storage;

import java.nio.file.Path;
import org.osgi.annotation.versioning.ProviderType;

/** A kind of storage. Provided by a {@code storage-*} bundle, used by the kernel alone. */
@ProviderType
public interface StorageEngine {

    /** Short name as in MANIFEST and configuration: {@code mvstore}, {@code memory}, … */
    String id();

    /**
     * Version of the files this engine writes. Raise it when older versions of the engine cannot read them. The kernel records it before this version opens
     * an older store, which {@link #open} may then migrate. From then on no version with a lower number gets the store, unless {@code open} has failed
     * without changing a file. After any later failure, the member needs a corrected version to start.
     */
    int formatVersion();

    /**
     * True if this version leaves a store of this older format in that format. Older versions can then still open it, and a swap to the same engine
     * migrates it. Never blocks.
     */
    default boolean keepsFormat(int storedFormat) {
        return false;
    }

    /**
     * Opens the store in a folder that only this session uses; makes an empty store in an empty folder. Blocks on the disk.
     *
     * @throws EngineCorruptException the files are damaged
     * @throws EngineException        the environment failed; the message says what the operator can do
     */
    EngineSession open(Path folder, EngineOptions options) throws EngineException;

    /**
     * Estimates {@link EngineSession#heapBytes} of a store with this many rows, whose keys and values have this size. The kernel refuses a swap if that does
     * not fit. Called on any thread; never blocks.
     */
    default long heapBytesFor(long rows, long sizeBytes) {
        return 0;
    }

    /**
     * True when the store is etcd's own database file. The database in use then lies where etcd has it, {@code member/snap/db}, so that etcd
     * can run on the directory of a stopped member. The kernel says when to move it, and only the engine touches it.
     */
    default boolean keepsEtcdDatabase() {
        return false;
    }

    /**
     * As {@link #open}, for the generation that MANIFEST names. An engine that keeps etcd's database looks for it at its place, and moves it there
     * first when a crash came between MANIFEST and {@link EngineSession#inUse}.
     *
     * @param etcdDatabase {@code member/snap/db}
     */
    default EngineSession openInUse(Path folder, Path etcdDatabase, EngineOptions options) throws EngineException {
        return open(folder, options);
    }
}
