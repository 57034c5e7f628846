package io.tenon.cluster;

import io.tenon.api.NodeControl;
import io.tenon.api.Slot;
import io.tenon.api.cluster.Reconfiguration;
import io.tenon.spi.transport.PeerCalls;
import io.tenon.spi.transport.PeerLinks;
import java.time.InstantSource;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/**
 * The services that membership needs beside the log: the other members, progress of the members, node shutdown, the time of day.
 *
 * @param restart for following the version of the other members
 * @param clock   for the ids of new members
 */
@Component(service = ClusterServices.class)
public record ClusterServices(Reconfiguration reconfiguration, PeerCalls calls, PeerLinks links, NodeControl control, VersionRestart restart,
                              InstantSource clock) {

    @Activate
    public ClusterServices(@Reference(target = Slot.TARGET) Reconfiguration reconfiguration, @Reference(target = Slot.TARGET) PeerCalls calls,
                    @Reference(target = Slot.TARGET) PeerLinks links, @Reference(target = Slot.TARGET) NodeControl control,
                    @Reference VersionRestart restart) {
        this(reconfiguration, calls, links, control, restart, InstantSource.system());
    }
}
