package io.tenon.api.maintenance;

import io.tenon.wire.etcdserverpb.AlarmMember;
import java.util.List;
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
    default boolean isLogStalled() {
        return false;
    }
}
