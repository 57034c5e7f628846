package io.tenon.blackbox.update;

import io.tenon.servers.Await;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAccumulator;

/** The results of the clients of a load: errors, progress and waiting times. Thread-safe. */
public final class LoadFindings {
    private static final int MOST_WRONG = 20;
    private static final long PAUSE_MILLIS = 50;
    private static final int MAX_FAST_POLLS = 1_000;

    private final ConcurrentLinkedQueue<String> wrong = new ConcurrentLinkedQueue<>();
    private final LongAccumulator longestNanos = new LongAccumulator(Math::max, 0);
    private final AtomicLong answered = new AtomicLong();
    private final Set<String> clients = ConcurrentHashMap.newKeySet();
    /** Completed requests by client. */
    private final Map<String, AtomicLong> progress = new ConcurrentHashMap<>();
    /** The clients that call {@link #pause}. */
    private final Set<String> pausing = ConcurrentHashMap.newKeySet();
    /** Open while the clients must not pause. */
    private volatile CountDownLatch fullSpeed = new CountDownLatch(1);

    /** A change of the node that clients must not notice. */
    interface Change {
        void run() throws Exception;
    }

    /** Adds a client that calls {@link #pause} between its requests. */
    void addPausing(String client) {
        add(client);
        pausing.add(client);
    }

    /** Waits a moment, except {@link #during} a change. */
    void pause() throws InterruptedException {
        fullSpeed.await(PAUSE_MILLIS, TimeUnit.MILLISECONDS);
    }

    /** Makes a change, and waits for the progress of all clients. No client pauses from before the change until it is served again. One caller at a time. */
    void during(Change change) throws Exception {
        fullSpeed.countDown();
        try {
            awaitPausingClients();
            change.run();
            awaitPausingClients();
        } finally {
            fullSpeed = new CountDownLatch(1);
        }
        awaitProgress(clients.stream().filter(client -> !pausing.contains(client)).toList());
    }

    /** Polls more often than {@link Await} at first, because the clients run at full speed meanwhile. */
    private void awaitPausingClients() throws InterruptedException {
        Map<String, Long> enough = nextProgress(pausing);
        for (int poll = 0; poll < MAX_FAST_POLLS && !hasReached(enough); poll++) {
            TimeUnit.MILLISECONDS.sleep(1);
        }
        await(enough);
    }

    /** Adds clients for {@link #awaitProgress()}. */
    void add(String... more) {
        clients.addAll(List.of(more));
    }

    void wrong(String what) {
        if (!isFull()) {
            wrong.add(what);
        }
    }

    /** True if no more errors are recorded. */
    boolean isFull() {
        return wrong.size() >= MOST_WRONG;
    }

    /** All errors so far. */
    public List<String> wrong() {
        return List.copyOf(wrong);
    }

    /** Records an answer. */
    void answered(long startNanos) {
        longestNanos.accumulate(System.nanoTime() - startNanos);
        answered.incrementAndGet();
    }

    /** Records a correct answer. */
    void answered(String client, long startNanos) {
        answered(startNanos);
        progressed(client);
    }

    void progressed(String client) {
        count(client).incrementAndGet();
    }

    private AtomicLong count(String client) {
        return progress.computeIfAbsent(client, _ -> new AtomicLong());
    }

    /** Requests that were answered. */
    long answered() {
        return answered.get();
    }

    /** The longest wait for an answer since the last call. */
    long longestMillis() {
        return TimeUnit.NANOSECONDS.toMillis(longestNanos.getThenReset());
    }

    /** Waits until every client has completed a request that it started after this call, or one has found an error. */
    public void awaitProgress() {
        awaitProgress(clients);
    }

    void awaitProgress(Collection<String> some) {
        await(nextProgress(some));
    }

    private Map<String, Long> nextProgress(Collection<String> some) {
        Map<String, Long> enough = new TreeMap<>();
        some.forEach(client -> enough.put(client, count(client).get() + 2));
        return enough;
    }

    private void await(Map<String, Long> enough) {
        Await.value("progress of each client to " + enough, () -> progress, _ -> hasReached(enough));
    }

    private boolean hasReached(Map<String, Long> enough) {
        return !wrong.isEmpty() || enough.entrySet().stream().allMatch(client -> count(client.getKey()).get() >= client.getValue());
    }
}
