package io.tenon.harness;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/**
 * Clients that repeat their requests while a test changes a server. Each client has its own thread, and waits for its answers. An exception or a failed
 * assertion ends that client, and {@link #close} throws it. One thread adds the clients and closes the load.
 */
public final class BackgroundLoad implements AutoCloseable {
    private final ExecutorService threads = Executors.newThreadPerTaskExecutor(Thread.ofPlatform().daemon().name("load-", 1).factory());
    private final CountDownLatch closed = new CountDownLatch(1);
    private final List<AssertionError> failures = new CopyOnWriteArrayList<>();

    /** The requests that a client repeats, with the checks of their answers. */
    public interface Step {
        void run() throws Exception;
    }

    /** Starts a client that does not pause between its steps. */
    public void repeat(String client, Step step) {
        repeat(client, Duration.ZERO, step);
    }

    /**
     * Starts a client.
     *
     * @param client its name in the message of a failure
     * @param pause  after each step
     */
    public void repeat(String client, Duration pause, Step step) {
        threads.execute(() -> {
            try {
                for (boolean ends = closed.getCount() == 0; !ends; ends = closed.await(pause.toNanos(), TimeUnit.NANOSECONDS)) {
                    step.run();
                }
            } catch (Exception | Error failure) {
                failures.add(new AssertionError(client + ": " + failure, failure));
            }
        });
    }

    /** True if a client has failed, so that a wait for its progress can end early. */
    public boolean hasFailed() {
        return !failures.isEmpty();
    }

    /**
     * Waits for the end of the steps that have begun. Their effects are visible to the caller afterwards.
     *
     * @throws AssertionError a client has failed; every call throws it
     */
    @Override
    public void close() {
        closed.countDown();
        threads.close();
        if (hasFailed()) {
            throw new AssertionError(String.join("\n", failures.stream().map(AssertionError::getMessage).toList()), failures.getFirst().getCause());
        }
    }
}
