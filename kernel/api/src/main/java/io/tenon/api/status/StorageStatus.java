package io.tenon.api.status;

/**
 * The storage engine.
 *
 * @param engine         its id
 * @param state          whether its bundle is there; without it rows wait in memory
 * @param allocatedBytes size that the store would have on disk without compression
 * @param inUseBytes     bytes of that in use, which count against the quota
 * @param diskBytes      size on disk
 */
public record StorageStatus(String engine, State state, long allocatedBytes, long inUseBytes, long diskBytes) {

    /** For an engine that does not compress. */
    public StorageStatus(String engine, State state, long allocatedBytes, long inUseBytes) {
        this(engine, state, allocatedBytes, inUseBytes, allocatedBytes);
    }

    public enum State { ATTACHED, DETACHED }
}
