package io.tenon.api.call;

import io.tenon.api.Reply;
import org.osgi.annotation.versioning.ProviderType;

/**
 * Shows the calls of an edge to the {@link io.tenon.spi.call.CallFilter}s (ADR 71). An edge asks the {@link io.tenon.api.auth.Gate} first, so that the call has
 * its user. Provided by the kernel as a slot. Thread-safe; nothing blocks or throws.
 */
@ProviderType
public interface ClientCalls {

    /** False while there is no filter. An edge then need not describe a call that begins. Costs a volatile read. */
    boolean hasFilters();

    /**
     * Asks the filters to admit a call.
     *
     * @param reply answered before this returns, or later on any thread. After a refusal the call has ended, and the filters know that. A call that waits is
     *              refused when its reply is no longer {@linkplain Reply#isWanted wanted}
     */
    void admit(ClientCall call, Reply<AdmittedCall> reply);

    /** Announces a command that begins without asking for admission, and may stop a filter. The edge must {@link #report} its end. Takes a lock. */
    void announce(ClientCall command);

    /** Reports a call that has ended without asking for admission, such as one that the gate has refused. */
    void report(ClientCall call, CallOutcome outcome);

    /**
     * Reports events that were sent to a watcher.
     *
     * @param watcher the call that has created it, whose keys the edge has copied
     */
    void reportEvents(ClientCall watcher, int events, long sizeBytes);
}
