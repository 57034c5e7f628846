package io.tenon.sdk.check;

import java.io.IOException;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Shows the progress of steps, and enforces their time limits. The steps run on a thread of their own, so that they may block for ever. Thread-safe. */
final class StepRunner {
    private static final long POLL_MILLIS = 100;
    private static final int STEP_SHARE = 3;

    private final long startNanos = System.nanoTime();
    private final Duration timeout;
    private final Consumer<String> printer;
    private volatile String activity = "";
    private volatile long activityNanos;

    /** Work that may reject the jar. */
    interface Action {
        void run() throws IOException, InterruptedException;
    }

    StepRunner(Duration timeout, Consumer<String> printer) {
        this.timeout = timeout;
        this.printer = printer;
    }

    void begin(String step) {
        printer.accept(String.format(Locale.ROOT, "%3d s  %s", TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - startNanos), step));
        beginQuietly(step);
    }

    /** Begins a part of a step, which has its own time limit. */
    void beginQuietly(String part) {
        activityNanos = System.nanoTime();
        activity = part;
    }

    void note(String text) {
        printer.accept("         " + text);
    }

    /** @param monitor runs repeatedly, and after the steps. Its failure takes precedence, because it has the cause where a step has only the symptom */
    void supervise(Action steps, Action monitor) throws IOException, InterruptedException {
        FutureTask<Boolean> task = new FutureTask<>(() -> {
            steps.run();
            return true;
        });
        Thread thread = Thread.ofPlatform().daemon().name("check-steps").start(task);
        try {
            while (!thread.join(Duration.ofMillis(POLL_MILLIS))) {
                monitor.run();
                requireTimeLeft();
            }
            Thread.sleep(POLL_MILLIS);
            monitor.run();
            task.get();
        } catch (ExecutionException failed) {
            throw failed.getCause() instanceof IOException known ? known : new IOException(failed.getCause());
        } finally {
            task.cancel(true);
        }
    }

    private void requireTimeLeft() throws IOException {
        String advice = " s. If the machine is slow or busy, try --timeout " + timeout.toSeconds() * STEP_SHARE;
        if (System.nanoTime() - activityNanos > timeout.toNanos() / STEP_SHARE) {
            throw new RejectedJarException("\"" + activity + "\" did not end within " + timeout.toSeconds() / STEP_SHARE + advice);
        }
        if (System.nanoTime() - startNanos > timeout.toNanos()) {
            // Each step has made progress, so this says nothing about the jar.
            throw new IOException("it did not end within " + timeout.toSeconds() + advice);
        }
    }
}
