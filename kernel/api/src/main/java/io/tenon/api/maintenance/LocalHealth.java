package io.tenon.api.maintenance;

import io.tenon.api.consensus.Stall;
import io.tenon.wire.etcdserverpb.AlarmMember;
import java.util.List;
import java.util.Optional;
import org.osgi.annotation.versioning.ProviderType;

/**
 * The state of this member for health probes. Unlike {@link Maintenance#alarm}, reading it writes no log entry and needs no other member, so alarms may be
 * outdated. Provided by the kernel as a slot. Thread-safe; never blocks.
 */
@ProviderType
public interface LocalHealth {

    /** Returns the active alarms of all members. The list is empty while this member is not running. */
    List<AlarmMember> activeAlarms();

    /** As {@link io.tenon.api.consensus.Consensus#isLogStalled}; false while no consensus runs. */
    boolean isLogStalled();

    /** The stalls that have lasted for several election timeouts. Empty while this member is not running. */
    List<Stall> stalls();

    /**
     * A stall for which the process should be restarted: it blocks requests, has lasted very long, and is neither work that is known to take long nor a
     * state that a restart would keep.
     */
    Optional<Stall> hang();
}
