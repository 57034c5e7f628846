package io.tenon.runtime.member.start;

import io.tenon.api.cluster.Cluster;
import io.tenon.api.config.DataVersions;
import io.tenon.api.config.NodeConfig;
import io.tenon.api.disk.DurableFiles;
import io.tenon.runtime.member.LifecycleExecutor;
import io.tenon.wire.etcdserverpb.DowngradeInfo;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Saves the versions of the data in a file, so that the next start knows the etcd version to follow before it opens the store. The store
 * is authoritative: if the file was not updated in time, the start notices and restarts.
 */
public final class VersionsFile {
    private static final Logger LOG = LoggerFactory.getLogger(VersionsFile.class);

    private final Path dataDirectory;
    private final String played;
    private final Cluster cluster;
    private final LifecycleExecutor thread;
    /** The versions in the file, or those that could not be written. Changed by the lifecycle thread. */
    private volatile Optional<DataVersions> kept = Optional.empty();

    public VersionsFile(NodeConfig config, Cluster cluster, LifecycleExecutor thread) {
        dataDirectory = config.dataDirectory();
        played = config.compat().minorVersion();
        this.cluster = cluster;
        this.thread = thread;
    }

    /** Schedules a write if the versions have changed. Thread-safe; does not block. */
    public void look() {
        if (isChanged(now())) {
            thread.execute(this::keep);
        }
    }

    /** Writes a change; durable on return. A disk error does not stop the node. Called on the lifecycle thread. */
    public void keep() {
        DataVersions now = now();
        if (!isChanged(now)) {
            return;
        }
        try {
            write(DataVersions.file(dataDirectory), now.text().getBytes(StandardCharsets.UTF_8));
        } catch (IOException refused) {
            LOG.warn("cannot save the versions of the data, so the next start may take longer reason=\"{}\"", refused.toString());
        }
        kept = Optional.of(now);
    }

    /** False until the cluster has decided on its version. */
    private boolean isChanged(DataVersions now) {
        return now.cluster().isPresent() && !kept.equals(Optional.of(now));
    }

    private DataVersions now() {
        DowngradeInfo downgrade = cluster.downgradeInfo();
        // A leader of etcd 3.5 may end a downgrade before this member has restarted. The next start must still follow the cluster.
        boolean downgraded = !downgrade.getEnabled() && kept.filter(last -> last.downgrade().isPresent() || last.played().isEmpty()).isPresent();
        return new DataVersions(downgraded ? Optional.empty() : Optional.of(played), cluster.clusterVersion(),
                downgrade.getEnabled() ? Optional.of(downgrade.getTargetVersion()) : Optional.empty());
    }

    private static void write(Path file, byte[] text) throws IOException {
        if (!Files.exists(file) || !Arrays.equals(Files.readAllBytes(file), text)) {
            DurableFiles.replace(file, text);
        }
    }
}
