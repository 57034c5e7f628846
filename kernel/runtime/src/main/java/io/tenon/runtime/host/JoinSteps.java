package io.tenon.runtime.host;

import io.tenon.api.status.Lack;
import io.tenon.runtime.member.seat.DeployedProviders;
import io.tenon.spi.node.JoinStep;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the bundles' {@link JoinStep}s on the thread {@code tenon-join}, until all have succeeded. Thread-safe. */
final class JoinSteps {
    private static final Logger LOG = LoggerFactory.getLogger(JoinSteps.class);
    private static final Duration START_POLL_INTERVAL = Duration.ofMillis(20);
    private static final Duration RETRY_DELAY = Duration.ofSeconds(2);

    private final DeployedProviders providers;
    private final BooleanSupplier bundlesStart;
    private final Runnable startAddedJars;
    private final Runnable onDone;
    private final Thread thread = Thread.ofPlatform().daemon().name("tenon-join").unstarted(this::run);
    private volatile List<URI> peers = List.of();
    private volatile String reason = "the bundles prepare the member";
    private volatile boolean isDone;

    /**
     * @param bundlesStart   true while a bundle of the installation may still bring a step
     * @param startAddedJars blocks until the added jars have started too
     */
    JoinSteps(DeployedProviders providers, BooleanSupplier bundlesStart, Runnable startAddedJars, Runnable onDone) {
        this.providers = providers;
        this.bundlesStart = bundlesStart;
        this.startAddedJars = startAddedJars;
        this.onDone = onDone;
    }

    /** Called at most once. */
    void begin(List<URI> others) {
        peers = List.copyOf(others);
        thread.start();
    }

    boolean hasBegun() {
        return thread.getState() != Thread.State.NEW;
    }

    boolean isDone() {
        return isDone;
    }

    Lack lack() {
        return new Lack("the preparation for joining the cluster", "the start of the node", reason);
    }

    void stop() {
        thread.interrupt();
    }

    private void run() {
        try {
            while (bundlesStart.getAsBoolean()) {
                Thread.sleep(START_POLL_INTERVAL);
            }
            while (!attempt()) {
                Thread.sleep(RETRY_DELAY);
            }
            isDone = true;
            onDone.run();
        } catch (InterruptedException stopping) {
            LOG.debug("the node stops before it has joined");
        }
    }

    private boolean attempt() throws InterruptedException {
        try {
            startAddedJars.run();
            for (JoinStep step : providers.all(JoinStep.class)) {
                step.beforeJoin(peers);
            }
            return true;
        } catch (IOException | RuntimeException | Error failure) {
            LOG.debug("a step before joining has failed", failure);
            reason = failure instanceof IOException ? failure.getMessage() : "a bundle has failed: " + failure;
            return false;
        }
    }
}
