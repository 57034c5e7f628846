package io.tenon.runtime.member.loop;

import io.tenon.api.loop.Loop;
import io.tenon.api.loop.LoopHandle;
import io.tenon.api.loop.LoopHost;
import io.tenon.api.loop.LoopRole;
import io.tenon.api.metrics.MetricSink;
import java.lang.management.ManagementFactory;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The threads of the node, made when the first loop of each is attached. */
public final class LoopThreads implements LoopHost, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LoopThreads.class);
    private static final long LONGEST_BLOCKING_SECONDS = 5;
    private static final double NANOS = 1e9;

    private final ThreadPlan plan;
    private final long maxParkNanos;
    private final BiConsumer<String, Throwable> onFailure;
    /** Changed under this object's monitor, and read by any thread. */
    private final Map<String, LoopThread> threads = new ConcurrentSkipListMap<>();
    /** Members on one machine start at different times, so their periodic work, and the elections that it starts, do not coincide. */
    private final long beatsSinceNanos = System.nanoTime();
    private final ExecutorService blocking = Executors.newCachedThreadPool(Thread.ofPlatform().name("tenon-blocking-", 0).daemon().factory());
    private boolean closed;

    /** @param onFailure called once when a loop's step threw: its thread has stopped, and the node must stop */
    public LoopThreads(ThreadPlan plan, BiConsumer<String, Throwable> onFailure) {
        this(plan, LoopThread.LONGEST_PARK_NANOS, onFailure);
    }

    /** @param maxParkNanos a thread that is not woken looks at its loops after this time */
    LoopThreads(ThreadPlan plan, long maxParkNanos, BiConsumer<String, Throwable> onFailure) {
        this.plan = plan;
        this.maxParkNanos = maxParkNanos;
        this.onFailure = onFailure;
    }

    @Override
    public synchronized LoopHandle attach(LoopRole role, String name, Loop loop) {
        if (closed) {
            throw new IllegalStateException("the node is stopped; loop " + name + " has no thread");
        }
        return threads.computeIfAbsent(plan.threadOf(role), thread -> new LoopThread(thread, onFailure, this::runBlocking, maxParkNanos))
                .attach(role, name, loop);
    }

    /**
     * Moves loops to a new thread if theirs is blocked in a step of another loop, for example by a disk. Called about ten times a second, by one
     * thread that never waits for a disk.
     *
     * @return false if all threads have slept since the last look; then the next one may come later
     */
    public boolean look() {
        boolean active = false;
        for (LoopThread thread : threads.values()) {
            active |= thread.look();
        }
        return active;
    }

    @Override
    public synchronized long runningStepNanos(LoopRole role) {
        LoopThread thread = threads.get(plan.threadOf(role));
        return thread == null ? 0 : thread.runningStepNanos(role);
    }

    /** Reports the threads, for which clients wait. Thread-safe. */
    public void report(MetricSink sink) {
        threads.forEach((name, thread) -> sink.counter("tenon_loop_cpu_seconds_total",
                "CPU time of a thread that runs loops; near one second a second it is the bottleneck.",
                Math.max(0, ManagementFactory.getThreadMXBean().getThreadCpuTime(thread.id())) / NANOS, "thread", name));
    }

    @Override
    public long nowNanos() {
        return System.nanoTime();
    }

    /** Skips a time that is nearer than half an interval, so that no loop runs twice in a row. */
    @Override
    public long nextBeatNanos(long nowNanos, long intervalNanos) {
        long half = intervalNanos / 2;
        return nowNanos + half + intervalNanos - Math.floorMod(nowNanos + half - beatsSinceNanos, intervalNanos);
    }

    @Override
    public void runBlocking(String name, Runnable work) {
        blocking.execute(() -> runNamed(name, work));
    }

    private void runNamed(String name, Runnable work) {
        Thread thread = Thread.currentThread();
        String idleName = thread.getName();
        thread.setName("tenon-" + name);
        try {
            work.run();
        } catch (Throwable failure) {
            onFailure.accept(name, failure);
        } finally {
            thread.setName(idleName);
        }
    }

    /** Stops every thread; each gets a bounded time. */
    @Override
    public void close() {
        Map<String, LoopThread> stopping;
        synchronized (this) {
            closed = true;
            stopping = Map.copyOf(threads);
            threads.clear();
        }
        for (LoopThread thread : stopping.values()) {
            thread.stop();
        }
        endBlocking();
    }

    private void endBlocking() {
        blocking.shutdown();
        try {
            if (!blocking.awaitTermination(LONGEST_BLOCKING_SECONDS, TimeUnit.SECONDS)) {
                LOG.warn("work that waits for the disk did not end in time limit-seconds={}", LONGEST_BLOCKING_SECONDS);
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
