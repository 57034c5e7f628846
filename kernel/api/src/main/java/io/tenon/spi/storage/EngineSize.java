package io.tenon.spi.storage;

/**
 * The size of a store.
 *
 * @param allocatedBytes on disk
 * @param inUseBytes     of them in use
 * @param savedBytes     what the rows would take in addition without compression; 0 if the engine does not compress or does not know
 */
public record EngineSize(long allocatedBytes, long inUseBytes, long savedBytes) {

    /** For an engine that does not compress. */
    public EngineSize(long allocatedBytes, long inUseBytes) {
        this(allocatedBytes, inUseBytes, 0);
    }

    /** The size that the store would have without compression. The quota counts it, and etcd's API reports it. */
    public EngineSize uncompressed() {
        return new EngineSize(allocatedBytes + savedBytes, inUseBytes + savedBytes);
    }
}
