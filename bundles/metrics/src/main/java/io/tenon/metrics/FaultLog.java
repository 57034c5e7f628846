package io.tenon.metrics;

import io.tenon.api.metrics.MetricSink;
import io.tenon.api.status.BundleFaults.Kind;
import io.tenon.api.status.Problem;
import io.tenon.metrics.ThreadWatch.ThreadFault;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Counts, logs and describes the faults of added bundles. It keeps only text, because an exception refers to the classes on its stack. Thread-safe. */
final class FaultLog {
    private static final Logger LOG = LoggerFactory.getLogger(FaultLog.class);
    /** Each request of a client may cause the same fault. */
    private static final long LOG_INTERVAL_NANOS = Duration.ofMinutes(1).toNanos();
    private static final int MAX_LOGGED_PER_INTERVAL = 16;
    private static final int MAX_TEXT_CHARS = 300;
    private static final int MAX_SHOWN_FRAMES = 8;
    private static final Comparator<Series> ORDER = Comparator.comparing(Series::bundle).thenComparing(Series::kind);

    private final Map<Series, Long> totals = new TreeMap<>(ORDER);
    private final Map<Series, Recent> sinceBundleStart = new TreeMap<>(ORDER);

    private record Series(String bundle, Kind kind) {
        String label() {
            return kind.name().toLowerCase(Locale.ROOT);
        }

        /** @param suffix of the subject */
        Problem problem(String suffix, String text) {
            return new Problem(Problem.Kind.FAULT, bundle + "/" + label() + suffix, text).ofBundle(bundle);
        }
    }

    /** @param logged the origins of the faults that were logged in the interval that began at {@code sinceNanos} */
    private record Recent(long count, String lastText, long sinceNanos, Set<String> logged) {
    }

    void add(String bundle, Kind kind, Throwable failure) {
        var series = new Series(bundle, kind);
        // Not the message, which may differ for each request.
        String origin = failure.getClass().getName() + Stream.of(failure.getStackTrace()).limit(MAX_SHOWN_FRAMES).toList();
        if (count(series, oneLine(kind == Kind.EXCEPTION ? failure.toString() : String.valueOf(failure.getMessage())), origin)) {
            LOG.error("an added bundle has a fault bundle={} kind={}", bundle, series.label(), failure);
        }
    }

    /** Returns whether the fault is to be logged. */
    private synchronized boolean count(Series series, String text, String origin) {
        totals.merge(series, 1L, Long::sum);
        long nowNanos = System.nanoTime();
        Recent before = sinceBundleStart.getOrDefault(series, new Recent(0, "", nowNanos, new HashSet<>()));
        Recent now = nowNanos - before.sinceNanos >= LOG_INTERVAL_NANOS ? new Recent(before.count + 1, text, nowNanos, new HashSet<>())
                : new Recent(before.count + 1, text, before.sinceNanos, before.logged);
        sinceBundleStart.put(series, now);
        return now.logged.size() < MAX_LOGGED_PER_INTERVAL && now.logged.add(origin);
    }

    /** Each of these is logged, because it takes seconds to confirm one. */
    void addThread(ThreadFault fault) {
        var series = new Series(fault.bundle().name(), fault.kind());
        synchronized (this) {
            totals.merge(series, 1L, Long::sum);
        }
        var stack = new IllegalStateException(describe(fault));
        stack.setStackTrace(fault.thread().stack().toArray(StackTraceElement[]::new));
        LOG.error("an added bundle has a fault bundle={} kind={}", series.bundle, series.label(), stack);
    }

    /** Ends the problems of a bundle that has stopped. Its counters stay. */
    synchronized void forget(String bundle) {
        sinceBundleStart.keySet().removeIf(series -> series.bundle.equals(bundle));
    }

    /** One for each thread that is still blocked or leaked, and for each other kind of fault of each running bundle. */
    synchronized List<Problem> problems(List<ThreadFault> threads) {
        List<Problem> problems = new ArrayList<>();
        threads.forEach(fault -> problems.add(
                new Series(fault.bundle().name(), fault.kind()).problem("/" + fault.thread().id(), describe(fault) + frames(fault))));
        sinceBundleStart.forEach((series, recent) -> problems.add(series.problem("", "the bundle " + series.bundle + " has had " + recent.count
                + (recent.count == 1 ? " fault" : " faults") + " of the kind " + series.label() + "; the latest: " + recent.lastText)));
        return problems;
    }

    private static String describe(ThreadFault fault) {
        return "the bundle " + fault.bundle().name() + (fault.kind() == Kind.LEAKED_THREAD ? " has leaked" : " blocks") + " the thread "
                + oneLine(fault.thread().name());
    }

    /** Begins with the method that the bundle has called. The log has the whole stack. */
    private static String frames(ThreadFault fault) {
        List<StackTraceElement> stack = fault.thread().stack();
        long foreign = stack.stream().takeWhile(frame -> !fault.bundle().has(frame)).count();
        return stack.stream().skip(Math.max(0, foreign - 1)).limit(MAX_SHOWN_FRAMES).map(frame -> ", at " + frame).collect(Collectors.joining());
    }

    private static String oneLine(String text) {
        return text.substring(0, Math.min(text.length(), MAX_TEXT_CHARS)).replaceAll("\\p{Cc}+", " ");
    }

    synchronized void report(MetricSink sink) {
        totals.forEach((series, count) -> sink.counter("tenon_bundle_faults_total", "Faults of added bundles. The command diag and the log describe them.",
                count, "bundle", series.bundle, "kind", series.label()));
    }
}
