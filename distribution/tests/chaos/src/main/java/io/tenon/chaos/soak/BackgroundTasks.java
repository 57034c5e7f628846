package io.tenon.chaos.soak;

import io.tenon.chaos.history.Anomaly;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** Repeats tasks, each on its own thread, and keeps their failures and findings for the end of the round. Thread-safe. */
final class BackgroundTasks implements AutoCloseable {
    private static final int MAX_ANOMALIES = 20;

    private final ExecutorService threads = Executors.newThreadPerTaskExecutor(Thread.ofPlatform().daemon().name("soak-", 1).factory());
    private final Set<Anomaly> anomalies = new LinkedHashSet<>();

    interface Repeated {
        void run() throws IOException, InterruptedException;
    }

    /** The task runs after each pause. An exception ends it, and is an anomaly. */
    void repeat(String name, Duration pause, Repeated task) {
        threads.execute(() -> {
            try {
                while (true) {
                    Thread.sleep(pause);
                    task.run();
                }
            } catch (InterruptedException closed) {
                Thread.currentThread().interrupt();
            } catch (IOException | RuntimeException | Error failure) {
                report(new Anomaly(Anomaly.Kind.STUCK, name + " has failed: " + failure));
            }
        });
    }

    synchronized void report(Anomaly anomaly) {
        if (anomalies.size() < MAX_ANOMALIES) {
            anomalies.add(anomaly);
        }
    }

    synchronized List<Anomaly> anomalies() {
        return List.copyOf(anomalies);
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
