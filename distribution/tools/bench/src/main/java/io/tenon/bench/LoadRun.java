package io.tenon.bench;

import io.grpc.Status;
import io.tenon.servers.ProcessUsage;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.DelayQueue;
import java.util.concurrent.Delayed;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/**
 * Runs a load: every client starts its next request when the last one is done. With a rate, requests have a planned start, and latency
 * counts from it, so that a stalled server cannot hide behind clients that wait for it.
 */
final class LoadRun {
    private static final long DRAIN_SECONDS = 10;
    /** A measurement in which no request has ended says nothing, so it goes on for this long at most. A new server may take seconds for its handshakes. */
    private static final int FIRST_ANSWER_SECONDS = 30;
    private static final long LOOK_MILLIS = 10;

    private final LoadOptions options;
    private final Load load;
    private final LatencyRecorder recorder = new LatencyRecorder();
    private final AtomicLong planned = new AtomicLong();
    private final AtomicLong inFlight = new AtomicLong();
    private volatile boolean stopping;
    /** Requests that may be planned, those of the warm-up included. */
    private volatile long limit = Long.MAX_VALUE;
    private long startNanos;
    private Optional<Future<?>> end = Optional.empty();

    LoadRun(LoadOptions options, Load load) {
        this.options = options;
        this.load = load;
    }

    LoadResult go() throws Exception {
        load.prepare();
        List<ProcessUsage> servers = options.pids.stream().map(ProcessUsage::new).toList();
        startNanos = System.nanoTime();
        for (int client = 0; client < options.clients; client++) {
            inFlight.incrementAndGet();
            next(client);
        }
        await("warming up", options.warmupSeconds, () -> false);
        double cpuBefore = cpuSeconds(servers);
        double ownCpuBefore = ownCpuSeconds();
        recorder.count(true);
        long from = System.nanoTime();
        long doneBefore = recorder.done();
        if (options.total > 0) {
            limit = planned.get() - inFlight.get() + options.total;
        }
        await("measuring", options.seconds, () -> false);
        await("waiting for the first answer", FIRST_ANSWER_SECONDS, () -> recorder.done() > doneBefore);
        recorder.count(false);
        double seconds = (System.nanoTime() - from) / 1e9;
        long requests = recorder.done() - doneBefore;
        double cpu = cpuSeconds(servers) - cpuBefore;
        double ownCpu = ownCpuSeconds() - ownCpuBefore;
        stopping = true;
        drain();
        return new LoadResult(seconds, requests, recorder.histogram(), recorder.errors(), servers.isEmpty() ? Optional.empty() : Optional.of(cpu),
                servers.isEmpty() ? Optional.empty() : Optional.of(servers.stream().mapToLong(ProcessUsage::residentBytes).sum()), Optional.empty(),
                ownCpu);
    }

    /** Of this process, since its start. */
    static double ownCpuSeconds() {
        return ProcessHandle.current().info().totalCpuDuration().orElse(Duration.ZERO).toNanos() / 1e9;
    }

    private static double cpuSeconds(List<ProcessUsage> servers) {
        return servers.stream().mapToDouble(ProcessUsage::cpuSeconds).sum();
    }

    /** Measures no longer than until this is done. */
    LoadRun until(Future<?> done) {
        end = Optional.of(done);
        return this;
    }

    private void next(int client) {
        if (stopping || planned.get() >= limit) {
            inFlight.decrementAndGet();
            return;
        }
        long number = planned.getAndIncrement();
        long startAt = System.nanoTime();
        if (options.ratePerSecond > 0) {
            startAt = startNanos + number * TimeUnit.SECONDS.toNanos(1) / options.ratePerSecond;
            if (startAt - System.nanoTime() > 0) {
                RequestPacer.at(startAt, () -> start(client, System.nanoTime()));
                return;
            }
        }
        start(client, startAt);
    }

    private void start(int client, long startAt) {
        load.start(client, status -> {
            recorder.record(status, System.nanoTime() - startAt);
            if (status.getCode() == Status.Code.UNAVAILABLE && !stopping) {
                // A stopped server refuses at once: do not retry in a tight loop.
                RequestPacer.at(System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(100), () -> next(client));
            } else {
                next(client);
            }
        });
    }

    /** Lets the load run for this time, or until its requests are done. */
    private void await(String what, int seconds, BooleanSupplier enough) throws InterruptedException {
        long nowNanos = System.nanoTime();
        long until = nowNanos + TimeUnit.SECONDS.toNanos(seconds);
        RunProgress progress = RunProgress.start(nowNanos, recorder.done());
        while (until - nowNanos > 0 && end.filter(Future::isDone).isEmpty() && inFlight.get() > 0 && !enough.getAsBoolean()) {
            TimeUnit.MILLISECONDS.sleep(Math.min(LOOK_MILLIS, TimeUnit.NANOSECONDS.toMillis(until - nowNanos) + 1));
            nowNanos = System.nanoTime();
            long secondsLeft = Math.max(0, TimeUnit.NANOSECONDS.toSeconds(until - nowNanos));
            long done = recorder.done();
            // A run with a number of requests ends long before its time limit.
            progress.show(nowNanos, done, () -> options.total > 0 ? String.format("%s: %,d done", what, done)
                    : String.format("%s: %d s left, %,d done", what, secondsLeft, done));
        }
        progress.end();
    }

    private void drain() {
        long until = System.nanoTime() + TimeUnit.SECONDS.toNanos(DRAIN_SECONDS);
        while (inFlight.get() > 0 && until - System.nanoTime() > 0) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
        }
    }

    /** Starts work at planned times, on one thread with precise sleeps. */
    static final class RequestPacer {
        private static final DelayQueue<Planned> QUEUE = new DelayQueue<>();

        static {
            Thread.ofPlatform().daemon().name("pace").start(RequestPacer::run);
        }

        private RequestPacer() {
        }

        private record Planned(long nanos, Runnable work) implements Delayed {

            @Override
            public long getDelay(TimeUnit unit) {
                return unit.convert(nanos - System.nanoTime(), TimeUnit.NANOSECONDS);
            }

            @Override
            public int compareTo(Delayed other) {
                return Long.compare(nanos - ((Planned) other).nanos, 0);
            }
        }

        static void at(long nanos, Runnable work) {
            QUEUE.add(new Planned(nanos, work));
        }

        private static void run() {
            try {
                while (true) {
                    QUEUE.take().work.run();
                }
            } catch (InterruptedException end) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
