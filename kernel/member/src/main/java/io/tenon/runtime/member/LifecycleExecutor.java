package io.tenon.runtime.member;

import io.tenon.api.status.BundleFaults;
import io.tenon.runtime.member.bootstrap.StartRefusedException;
import io.tenon.spi.storage.EngineCorruptException;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The lifecycle thread: starts the node, hands it the bundles that come and go, and stops it. A step that fails stops the node. */
public final class LifecycleExecutor {
    private static final Logger LOG = LoggerFactory.getLogger(LifecycleExecutor.class);

    private final ScheduledExecutorService thread = new ScheduledThreadPoolExecutor(1, Thread.ofPlatform().name("tenon-node").factory());
    private final Consumer<String> onFailure;

    /** A step that may fail because of the disk or a provider. */
    public interface Step {
        void run() throws IOException, StartRefusedException;
    }

    /** @param onFailure called with the reason of a fatal error */
    public LifecycleExecutor(Consumer<String> onFailure) {
        this.onFailure = onFailure;
    }

    /** Queues a step; does nothing once the thread is {@link #close closed}. Thread-safe. */
    public void execute(Step step) {
        executeIn(0, step);
    }

    public void executeIn(long nanos, Step step) {
        try {
            thread.schedule(() -> guarded(step), nanos, TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException rejected) {
            LOG.debug("ignored a lifecycle step after shutdown", rejected);
        }
    }

    /** Waits until the step was run, so that the node no longer uses a bundle when its stop returns. */
    public void inTurn(Step step) {
        try {
            thread.submit(() -> guarded(step)).get();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | RejectedExecutionException over) {
            LOG.error("lifecycle step failed", over);
        }
    }

    /**
     * Runs work in turn and hands back what it returns or throws; a failure is the caller's and does not end the node.
     *
     * @throws RejectedExecutionException the node has ended
     */
    public <T> T call(Callable<T> work) throws Exception {
        try {
            return thread.submit(work).get();
        } catch (ExecutionException failure) {
            if (failure.getCause() instanceof Exception cause) {
                throw cause;
            }
            throw failure;
        }
    }

    private void guarded(Step step) {
        try {
            step.run();
        } catch (AccessDeniedException denied) {
            onFailure.accept(denied.getFile() + ": permission denied; the files of a member have to belong to the user that runs it");
        } catch (FileSystemException failure) {
            // Without a reason, the message is only a path.
            onFailure.accept(failure.getReason() == null ? failure.toString() : failure.getMessage());
        } catch (StartRefusedException | IOException refused) {
            onFailure.accept(refused.getMessage());
        } catch (EngineCorruptException damage) {
            // Only the fatal error is logged, because its advice takes the trial of an engine into account.
            onFailure.accept(damage.toString());
        } catch (RuntimeException | Error bug) {
            LOG.error("lifecycle step failed", bug);
            onFailure.accept(bug + BundleFaults.report(bug));
        }
    }

    public void close() {
        thread.shutdownNow();
    }
}
