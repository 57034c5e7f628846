package io.tenon.cli;

import io.tenon.api.config.ManagedDirectory;
import io.tenon.api.config.NodeConfig;
import io.tenon.runtime.plan.ChoiceStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves the data of a managed member aside after its removal, so that the next start applies as a new member. The main thread does that after the stop, and
 * the watchdog if the stop is too slow: otherwise every start would find the old id, and time out again. Thread-safe.
 */
final class RemovedMember {
    /** Set by the kernel when a member with managed membership was removed from the cluster with this id. */
    static final String REMOVED_FROM = "tenon.removed.from";
    private static final Logger LOG = LoggerFactory.getLogger(RemovedMember.class);

    /** Guarded by the class. A second move would delete the result of the first. */
    private static boolean moved;

    private RemovedMember() {
    }

    /** Returns false if the member was not removed. A member that still runs leaves its files as a crash would. */
    static synchronized boolean setAside(NodeConfig config) throws IOException {
        Optional<String> cluster = Optional.ofNullable(System.getProperty(REMOVED_FROM));
        if (cluster.isPresent() && !moved) {
            Path folder = new ManagedDirectory(config.dataDirectory()).setAside(cluster.get());
            moved = true;
            ChoiceStore.ofMember(folder).moveTo(ChoiceStore.in(config.dataDirectory()));
            LOG.info("moved the data of the removed member aside folder=\"{}\"", folder);
        }
        return cluster.isPresent();
    }
}
