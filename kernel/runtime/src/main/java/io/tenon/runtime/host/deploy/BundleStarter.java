package io.tenon.runtime.host.deploy;

import io.tenon.api.config.BadFlagException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleException;

/**
 * Starts bundles with a time limit. The limit is for a start that hangs, not for a slow machine: time counts only a tenth while the starting thread is
 * runnable, or may wait for a thread that the busy machine delays. Starts are not persistent: the plan decides what the next start of the node runs.
 */
record BundleStarter(Duration limit, DeployClock clock) {
    /** A version that ran before has no alternative but a restart, so waiting costs nothing. */
    private static final Duration KNOWN_VERSION_TIMEOUT = Duration.ofMinutes(1);
    private static final long SAMPLE_NANOS = Duration.ofMillis(10).toNanos();

    /** A start that hangs and ignores the interrupt: the framework then refuses every change of the bundle. */
    static final class StuckException extends BundleException {
        private static final long serialVersionUID = 1L;

        StuckException() {
            super("its start does not end, not even when interrupted");
        }
    }

    /** Starts a new version, after the check of its flags. */
    void start(Bundle bundle, Runnable flagCheck) throws BundleException {
        check(flagCheck);
        start(bundle, limit);
    }

    /** A check of flags holds no lock of the framework, so its thread is left behind if it hangs. */
    void check(Runnable flagCheck) throws BundleException {
        run(_ -> flagCheck.run(), limit, _ -> new BundleException("the check of its flags takes longer than " + limit.toMillis() + " ms"));
    }

    /** Starts the version that ran before a failed update. */
    void startKnown(Bundle bundle) throws BundleException {
        start(bundle, limit.compareTo(KNOWN_VERSION_TIMEOUT) > 0 ? limit : KNOWN_VERSION_TIMEOUT);
    }

    private void start(Bundle bundle, Duration timeout) throws BundleException {
        Work start = isOverdue -> {
            // A search resolves the bundle. Felix aborts a start that has to resolve it while another thread does so, such as a reader of its entries.
            bundle.findEntries("/", "META-INF", false);
            // A search that waits for Felix's global lock swallows the interrupt. The start would wait again, and later run a version that nothing checks.
            if (!isOverdue.getAsBoolean()) {
                bundle.start(Bundle.START_TRANSIENT);
            }
        };
        run(start, timeout,
                thread -> endsWithin(thread, timeout) ? new BundleException("its start takes longer than " + timeout.toMillis() + " ms") : new StuckException());
    }

    private interface Work {
        /** @param isOverdue becomes true before the thread is interrupted */
        void run(BooleanSupplier isOverdue) throws BundleException;
    }

    /** Gives the failure for a thread that took too long and was interrupted. */
    private interface Overdue {
        BundleException failure(Thread thread) throws InterruptedException;
    }

    private void run(Work work, Duration timeout, Overdue overdue) throws BundleException {
        var isOverdue = new AtomicBoolean();
        FutureTask<Void> task = new FutureTask<>(() -> {
            work.run(isOverdue::get);
            return null;
        });
        Thread thread = Thread.ofPlatform().daemon().name("tenon-deploy-start").start(task);
        try {
            if (!endsWithin(thread, timeout)) {
                isOverdue.set(true);
                thread.interrupt();
                throw overdue.failure(thread);
            }
            task.get();
        } catch (ExecutionException failed) {
            if (failed.getCause() instanceof BundleException cause) {
                throw cause;
            }
            if (failed.getCause() instanceof BadFlagException refused) {
                // Not as the cause, which would replace the message.
                var failure = new BundleException(refused.getMessage());
                Optional.ofNullable(refused.getCause()).ifPresent(failure::addSuppressed);
                throw failure;
            }
            throw new BundleException("its start failed", failed.getCause());
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new BundleException("the node stops", interrupted);
        }
    }

    /** Counts samples instead of reading a clock, so a pause of the whole process does not count. */
    private boolean endsWithin(Thread thread, Duration timeout) throws InterruptedException {
        long countedNanos = 0;
        while (!thread.join(Duration.ofNanos(SAMPLE_NANOS))) {
            countedNanos += thread.getState() == Thread.State.RUNNABLE ? SAMPLE_NANOS / DeployClock.BUSY_DIVISOR : clock.counted(SAMPLE_NANOS);
            if (countedNanos >= timeout.toNanos()) {
                return false;
            }
        }
        return true;
    }
}
