package io.tenon.runtime.host;

import io.tenon.api.NodeControl;
import io.tenon.api.cluster.MemberIds;
import io.tenon.api.config.ManagingBundle;
import io.tenon.api.config.NodeConfig;
import io.tenon.api.status.BundleFaults;
import io.tenon.runtime.host.deploy.Supervisor;
import io.tenon.runtime.member.bootstrap.MembershipAdvice;
import io.tenon.runtime.member.bootstrap.StartRefusedException;
import io.tenon.runtime.member.swap.EngineTrial;
import io.tenon.spi.state.NewerClusterException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Stops the process: orderly, or after a fatal error. Thread-safe. */
final class NodeShutdown implements NodeControl {
    private static final Logger LOG = LoggerFactory.getLogger(NodeShutdown.class);
    private static final String EXIT_CODE_PROPERTY = "tenon.exit.code";
    /** Read by the launcher, which restarts the node with that version, or logs why it cannot. */
    private static final String CLUSTER_VERSION_PROPERTY = "tenon.cluster.version";
    /** Read by the launcher, which moves the data aside and restarts the node. The value is the cluster's id. */
    private static final String REMOVED_FROM_PROPERTY = "tenon.removed.from";

    private final BundleContext bundles;
    private final boolean appliesAgain;
    private final MembershipAdvice advice;
    private final AtomicBoolean failed = new AtomicBoolean();
    private final AtomicBoolean finished = new AtomicBoolean();
    private volatile boolean served;
    private volatile long clusterId;
    private volatile Supplier<Optional<String>> trialAdvice = Optional::empty;

    NodeShutdown(BundleContext bundles, NodeConfig config) {
        this.bundles = bundles;
        advice = new MembershipAdvice(config);
        // A log in another directory cannot be moved aside in one step with the store.
        appliesAgain = ManagingBundle.of(config.flags()).isPresent() && config.walDirectory().isEmpty();
    }

    @Override
    public void fail(String message) {
        if (failed.compareAndSet(false, true)) {
            LOG.error("fatal error, the node stops error=\"{}\"",
                    trialAdvice.get().map(wayBack -> EngineTrial.withoutRecoveryAdvice(message + ". " + wayBack)
                            + ". If that fails too, see docs/recovery.md").orElse(message));
            System.setProperty(EXIT_CODE_PROPERTY, "1");
            Thread.ofPlatform().name("tenon-fail").start(this::stopFramework);
        }
    }

    /** A loop's step threw: its state may be half changed and is not served. */
    void loopFailed(String loop, Throwable failure) {
        if (!outgrown(failure)) {
            LOG.error("loop failed loop={}", loop, failure);
            fail(loop + ": " + failure.getMessage() + BundleFaults.report(failure));
        }
    }

    /**
     * Stops the node if it failed because its cluster has a newer version.
     *
     * @return false for any other failure, which is not handled here
     */
    boolean outgrown(Throwable failure) {
        Throwable reason = failure instanceof StartRefusedException ? failure.getCause() : failure;
        if (!(reason instanceof NewerClusterException newer)) {
            return false;
        }
        if (failed.compareAndSet(false, true)) {
            LOG.info("the node stops, because the cluster has a newer version cluster-version={}", newer.clusterVersion());
            System.setProperty(CLUSTER_VERSION_PROPERTY, newer.clusterVersion());
            System.setProperty(EXIT_CODE_PROPERTY, "1");
            Thread.ofPlatform().name("tenon-outgrown").start(this::stopFramework);
        }
        return true;
    }

    /** @param wayBack from an engine on trial, for the message of a fatal error; it must not block */
    void adviseOnFailure(Supplier<Optional<String>> wayBack) {
        trialAdvice = wayBack;
    }

    /** The log is open. */
    void memberOf(long cluster) {
        clusterId = cluster;
    }

    /** The node begins to serve clients. */
    void serving() {
        served = true;
    }

    /** A member that is removed while it serves exits with 0, as etcd does. A start on the data of a removed member has failed. */
    @Override
    public void finish(String message) {
        if (appliesAgain) {
            if (finished.compareAndSet(false, true)) {
                LOG.warn("the node restarts without its data reason=\"{}\"", message);
                System.setProperty(REMOVED_FROM_PROPERTY, MemberIds.hex(clusterId));
                Thread.ofPlatform().name("tenon-finish").start(this::stopFramework);
            }
        } else if (!served) {
            fail(advice.removed(message));
        } else if (finished.compareAndSet(false, true)) {
            LOG.warn("the node stops for good reason=\"{}\"", advice.removed(message));
            Thread.ofPlatform().name("tenon-finish").start(this::stopFramework);
        }
    }

    /** Stops orderly, after a second in which the shell can answer. Where the process cannot restart itself, the exit code asks a service manager to. */
    void restart() {
        LOG.warn("the node restarts with its previous store");
        System.setProperty(Supervisor.AGAIN_PROPERTY, "false");
        System.setProperty(EXIT_CODE_PROPERTY, "1");
        CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS).execute(this::stopFramework);
    }

    /** True after a fatal error: nothing new is started, and state in memory may be half changed. */
    boolean isFailure() {
        return failed.get();
    }

    private void stopFramework() {
        try {
            bundles.getBundle(0).stop();
        } catch (BundleException failure) {
            LOG.error("cannot stop the framework", failure);
        }
    }
}
