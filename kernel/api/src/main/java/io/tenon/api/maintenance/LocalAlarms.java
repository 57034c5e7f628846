package io.tenon.api.maintenance;

import io.tenon.wire.etcdserverpb.AlarmMember;
import java.util.List;
import org.osgi.annotation.versioning.ProviderType;

/**
 * The alarms that this member has applied, for health probes. Unlike {@link Maintenance#alarm}, reading them writes no log entry and needs no other member,
 * so they may be outdated. Provided by the kernel as a slot. Thread-safe; never blocks.
 */
@ProviderType
public interface LocalAlarms {

    /** Returns the active alarms of all members. The list is empty while this member is not running. */
    List<AlarmMember> activeAlarms();
}
