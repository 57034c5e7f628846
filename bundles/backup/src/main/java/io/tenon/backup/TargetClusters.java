package io.tenon.backup;

import io.tenon.api.config.NodeConfig;
import io.tenon.backup.archive.BackupStore;
import io.tenon.backup.archive.FailureText;
import io.tenon.backup.archive.Timeline;
import io.tenon.spi.backup.BackedUpClusters;
import io.tenon.spi.backup.BackupTargetProvider;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferencePolicyOption;

/** Lists the clusters in the target. It connects for each call, because only a process without a log asks. Thread-safe. */
@Component
public final class TargetClusters implements BackedUpClusters {
    private final Optional<BackupFlags> flags;
    @Reference(policyOption = ReferencePolicyOption.GREEDY)
    private volatile List<BackupTargetProvider> providers = List.of();

    @Activate
    public TargetClusters(@Reference NodeConfig config) {
        flags = BackupFlags.of(config, KeyFile.of(config));
    }

    @Override
    public List<Long> clusterIds() throws IOException {
        BackupFlags configured = flags.orElseThrow(() -> new IOException("--tenon-backup-url is not set"));
        try (TargetConnection connection = new TargetConnection(configured, () -> providers);
             BackupStore store = new BackupStore(connection, Optional.empty())) {
            return store.timelines().stream().map(Timeline.Name::clusterId).distinct().toList();
        } catch (IOException failure) {
            throw new IOException(FailureText.of(failure), failure);
        }
    }
}
