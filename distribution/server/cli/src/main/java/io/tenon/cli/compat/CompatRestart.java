package io.tenon.cli.compat;

import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The request of a running member to start again with the etcd version that its peers have moved to (ADR 53). Thread-safe. */
public final class CompatRestart {
    private static final Logger LOG = LoggerFactory.getLogger(CompatRestart.class);

    private final Function<String, Optional<String>> refusalOfStart;
    private boolean requested;
    private volatile Optional<String> obstacle;

    /**
     * @param fixedBy        the setting that fixes the version, if there is one
     * @param refusalOfStart why a start with this version would be refused; may read files
     */
    public CompatRestart(Optional<String> fixedBy, Function<String, Optional<String>> refusalOfStart) {
        this.refusalOfStart = refusalOfStart;
        obstacle = fixedBy.map(setting -> setting + " fixes its version; change that and restart it");
    }

    /** Why the member cannot restart with another version. */
    public Optional<String> obstacle() {
        return obstacle;
    }

    /**
     * Stops the node, unless it could not start again: its files or its state may have changed since its start. Blocks.
     *
     * @param version       of a cluster, such as {@code 3.6.0}
     * @param refusalOfNode why the replicated state forbids a restart
     * @param stop          stops the node in order, for a restart
     */
    public synchronized void request(String version, Supplier<Optional<String>> refusalOfNode, Runnable stop) {
        if (obstacle.isPresent() || requested) {
            return;
        }
        obstacle = refusalOfStart.apply(version).or(refusalOfNode)
                .map(refusal -> "it cannot safely restart itself (" + refusal + "); check that and restart it");
        if (obstacle.isEmpty()) {
            LOG.info("the node stops, because the other members have moved to another version version={}", version);
            requested = true;
            stop.run();
        }
    }
}
