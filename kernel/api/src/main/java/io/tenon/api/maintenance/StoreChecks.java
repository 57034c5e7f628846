package io.tenon.api.maintenance;

import java.util.Optional;
import org.osgi.annotation.versioning.ProviderType;

/**
 * Reads the whole store of a running node and compares it with what the node has in memory. One check at a time, beside the apply loop and in
 * bounded steps. Damage is only reported: the node continues to serve. Provided by the kernel as a slot. Thread-safe.
 */
@ProviderType
public interface StoreChecks {
    /** A third of the throughput of a slow disk. */
    long DEFAULT_BYTES_PER_SECOND = 64L << 20;

    /**
     * Starts a check; {@link #progress} reports on it.
     *
     * @param bytesPerSecond most bytes of rows that are read in a second
     * @throws IllegalStateException it cannot begin; the message says why
     */
    void begin(long bytesPerSecond);

    /** Cancels the running check; the next one may begin at once. False if there is none. */
    boolean cancel();

    /** The running check, or else the last one since the node was started. */
    Optional<StoreCheck> progress();
}
