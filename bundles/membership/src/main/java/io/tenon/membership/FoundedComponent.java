package io.tenon.membership;

import io.tenon.api.config.NodeConfig;
import io.tenon.membership.rules.ClusterEvidence;
import io.tenon.membership.rules.PeersChoice;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ends the permission to found when the cluster has a leader. A first attempt that never had one leaves no founded file. The work has its own thread, because
 * that file may be on a share that hangs.
 */
@Component(service = {}, immediate = true)
public final class FoundedComponent {
    private static final Logger LOG = LoggerFactory.getLogger(FoundedComponent.class);
    private static final long PAUSE_MILLIS = 500;

    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().daemon().name("tenon-membership-founded").factory());

    @Activate
    public FoundedComponent(@Reference NodeConfig config, @Reference KernelMember member) {
        if (PeersChoice.of(config.flags()).isPresent()) {
            EvidenceFiles files = EvidenceFiles.of(config, () -> ClusterEvidence.Finding.NONE);
            thread.scheduleWithFixedDelay(() -> recordCluster(member, files), 0, PAUSE_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    private void recordCluster(KernelMember member, EvidenceFiles files) {
        try {
            member.progress().filter(now -> now.consensus().leader() != 0).ifPresent(now -> files.recordCluster(now.clusterId()));
        } catch (RuntimeException bug) {
            LOG.error("this member no longer records its cluster; restart the bundle membership", bug);
            thread.shutdown();
        }
    }

    @Deactivate
    void close() {
        thread.shutdown();
    }
}
