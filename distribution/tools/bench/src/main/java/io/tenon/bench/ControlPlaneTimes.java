package io.tenon.bench;

import io.grpc.Status;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;

/** The latencies and failures of one phase of {@code control-plane}. Thread-safe. */
final class ControlPlaneTimes {
    private static final long MAX_NANOS = TimeUnit.MINUTES.toNanos(2);
    private static final int DIGITS = 2;

    private final Map<Kind, Histogram> latencies = new EnumMap<>(Kind.class);
    private final Map<String, Long> failures = new ConcurrentHashMap<>();
    private final List<Window> windows = new CopyOnWriteArrayList<>();

    /** The requests that were planned in {@code [fromNanos, toNanos)}. */
    private record Window(long fromNanos, long toNanos, ControlPlaneTimes times) {
    }

    enum Kind {
        NODE_LEASE("node lease"), POD("pod update"), GET("get"), EVENT("event"), WATCH("watch delay");

        private final String title;

        Kind(String title) {
            this.title = title;
        }

        String title() {
            return title;
        }
    }

    ControlPlaneTimes() {
        for (Kind kind : Kind.values()) {
            latencies.put(kind, new ConcurrentHistogram(MAX_NANOS, DIGITS));
        }
    }

    /** A failed request counts with its time, too: otherwise timeouts would improve the percentiles. */
    void record(Kind kind, Status status, long plannedNanos) {
        latencies.get(kind).recordValue(Math.clamp(System.nanoTime() - plannedNanos, 0, MAX_NANOS));
        if (!status.isOk()) {
            fail(kind.title + ": " + status.getCode() + ": " + status.getDescription());
        }
        for (Window window : windows) {
            if (plannedNanos - window.fromNanos >= 0 && plannedNanos - window.toNanos < 0) {
                window.times.record(kind, status, plannedNanos);
            }
        }
    }

    /** Also records the requests that are planned in {@code [fromNanos, toNanos)} in the returned object, however late they end. */
    ControlPlaneTimes window(long fromNanos, long toNanos) {
        Window window = new Window(fromNanos, toNanos, new ControlPlaneTimes());
        windows.add(window);
        return window.times;
    }

    void fail(String reason) {
        failures.merge(reason, 1L, Long::sum);
    }

    double millis(Kind kind, double percentile) {
        return latencies.get(kind).getValueAtPercentile(percentile) / 1e6;
    }

    /** The latencies of all kinds of request together, in nanoseconds. */
    Histogram requests() {
        Histogram all = new Histogram(MAX_NANOS, DIGITS);
        EnumSet.complementOf(EnumSet.of(Kind.WATCH)).forEach(kind -> all.add(latencies.get(kind)));
        return all;
    }

    /** How often each reason occurred. */
    Map<String, Long> failures() {
        return Map.copyOf(failures);
    }

    /** Prints the reasons to standard error, and returns the number of failures. */
    long printFailures(String server) {
        failures.forEach((reason, count) -> System.err.printf("%s: %,d times: %s%n", server, count, reason));
        return failures.values().stream().mapToLong(count -> count).sum();
    }
}
