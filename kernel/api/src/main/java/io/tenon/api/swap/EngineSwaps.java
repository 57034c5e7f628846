package io.tenon.api.swap;

import java.util.List;
import java.util.Optional;
import org.osgi.annotation.versioning.ProviderType;

/**
 * Swaps the storage engine while the node serves. One swap at a time. It fails when a snapshot arrives from the leader, or when one of the
 * two engine bundles is stopped. Provided by the kernel as a slot. Thread-safe.
 */
@ProviderType
public interface EngineSwaps {

    /** Ids of the deployed engines, sorted. */
    List<String> engines();

    /**
     * Checks whether a swap could begin, and changes nothing. Blocks on the disk.
     *
     * @throws SwapRefusedException it could not
     */
    SwapCheck check(SwapPlan plan) throws SwapRefusedException;

    /**
     * Checks and begins. Returns when the copy has begun; {@link #progress} reports on it.
     *
     * @throws SwapRefusedException nothing was changed
     */
    SwapProgress begin(SwapPlan plan) throws SwapRefusedException;

    /** Cancels the running swap and waits until it is cleaned up. False if there is none, or it had already switched. */
    boolean cancel();

    /** The running swap, or else the last one since the node was started. */
    Optional<SwapProgress> progress();

    /** The store that is kept after a swap to an engine that Tenon does not ship; empty if there is none. Blocks on the disk. */
    Optional<PreviousStore> previous();

    /**
     * Returns to the {@link #previous} store, without reading the engine that serves. Blocks while that store is checked. The decision is durable on return.
     * The member then restarts, and applies the writes since the swap from its log.
     *
     * @throws SwapRefusedException there is no such store, it is damaged, or its engine does not run
     */
    void revert() throws SwapRefusedException;

    /**
     * Removes the {@link #previous} store. Blocks while all rows of the engine that serves are checked.
     *
     * @throws SwapRefusedException there is no such store, or the check has failed
     */
    void accept() throws SwapRefusedException, InterruptedException;
}
