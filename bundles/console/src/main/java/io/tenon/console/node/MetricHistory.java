package io.tenon.console.node;

import io.tenon.api.LogPace;
import io.tenon.api.metrics.Histogram;
import io.tenon.api.metrics.MetricSink;
import io.tenon.api.metrics.MetricSource;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The last hour of a few metrics, for the charts. A sample is taken every {@link #PERIOD}, and up to once a second while a page asks: at most 3,600 of about
 * 130 bytes. Thread-safe.
 */
public final class MetricHistory {
    public static final Duration PERIOD = Duration.ofSeconds(10);
    static final int MOST_SAMPLES = 3600;

    private static final Logger LOG = LoggerFactory.getLogger(MetricHistory.class);
    private static final Duration LENGTH = Duration.ofHours(1);
    /** Shorter than the second between two questions of a page, which varies. */
    private static final long SHORTEST_GAP_MILLIS = 900;

    private final Supplier<List<MetricSource>> sources;
    private final InstantSource clock;
    private final ArrayDeque<Sample> samples = new ArrayDeque<>();
    private final LogPace pace = new LogPace();
    private Totals last = new Totals();
    private long lastMillis;

    /**
     * Rates and means are those since the sample before.
     *
     * @param requests           calls of clients in a second
     * @param failed             those of them that the node could not serve
     * @param logSyncMillis      empty if there was no sync
     * @param engineCommitMillis empty if there was no commit
     */
    record Sample(long time, float requests, float failed, Optional<Float> logSyncMillis, Optional<Float> engineCommitMillis, long storageBytes,
                  long storageInUseBytes, long heapBytes, long heapInUseBytes) {
    }

    public MetricHistory(Supplier<List<MetricSource>> sources, InstantSource clock) {
        this.sources = sources;
        this.clock = clock;
    }

    /** The samples after a time in milliseconds since 1970, oldest first. */
    public synchronized List<?> after(long millis) {
        sample();
        return samples.stream().filter(sample -> sample.time > millis).toList();
    }

    /** Takes a sample, unless the last one is new. */
    public synchronized void sample() {
        Instant now = clock.instant();
        long gapMillis = now.toEpochMilli() - lastMillis;
        if (gapMillis >= 0 && gapMillis < SHORTEST_GAP_MILLIS) {
            return;
        }
        Totals totals = read();
        // The clock may have been set back.
        samples.removeIf(sample -> sample.time <= now.minus(LENGTH).toEpochMilli() || sample.time >= now.toEpochMilli());
        if (lastMillis != 0 && gapMillis > 0) {
            if (samples.size() == MOST_SAMPLES) {
                samples.removeFirst();
            }
            Runtime heap = Runtime.getRuntime();
            samples.add(new Sample(now.toEpochMilli(), perSecond(totals.requests - last.requests, gapMillis), perSecond(totals.failed - last.failed, gapMillis),
                    totals.logSyncs.meanMillisSince(last.logSyncs), totals.engineCommits.meanMillisSince(last.engineCommits), totals.storageBytes,
                    totals.storageInUseBytes, heap.totalMemory(), heap.totalMemory() - heap.freeMemory()));
        }
        last = totals;
        lastMillis = now.toEpochMilli();
    }

    /** Counters start at zero again when their bundle is replaced. */
    private static float perSecond(long increase, long millis) {
        return Math.max(0, increase) * 1000f / millis;
    }

    private Totals read() {
        Totals totals = new Totals();
        for (MetricSource source : sources.get()) {
            try {
                source.report(totals);
            } catch (RuntimeException | Error failure) {
                pace.pass(System.nanoTime()).ifPresent(leftOut -> LOG.warn("charts of the console lack the metrics of a source source={} left-out={}",
                        source.getClass().getName(), leftOut, failure));
            }
        }
        return totals;
    }

    /** The number and the sum of durations. */
    private record Durations(long count, double seconds) {
        static Durations of(Histogram values) {
            long count = 0;
            for (int bucket = 0; bucket <= values.buckets(); bucket++) {
                count += values.count(bucket);
            }
            return new Durations(count, values.sum());
        }

        Optional<Float> meanMillisSince(Durations before) {
            return count > before.count && seconds >= before.seconds ? Optional.of((float) ((seconds - before.seconds) * 1000 / (count - before.count)))
                    : Optional.empty();
        }
    }

    /** Picks the metrics of the charts from all that are reported. */
    private static final class Totals implements MetricSink {
        /** The other codes blame the request. */
        private static final Set<String> FAILURES = Set.of("Unknown", "DeadlineExceeded", "ResourceExhausted", "Internal", "Unavailable", "DataLoss");

        long requests;
        long failed;
        long storageBytes;
        long storageInUseBytes;
        Durations logSyncs = new Durations(0, 0);
        Durations engineCommits = new Durations(0, 0);

        @Override
        public void counter(String name, String help, Number value, String... labels) {
            if (value.longValue() > 0 && name.equals("grpc_server_handled_total") && label(labels, "grpc_type").equals("unary")) {
                requests += value.longValue();
                failed += FAILURES.contains(label(labels, "grpc_code")) ? value.longValue() : 0;
            }
        }

        private static String label(String[] labels, String name) {
            for (int at = 0; at < labels.length; at += 2) {
                if (labels[at].equals(name)) {
                    return labels[at + 1];
                }
            }
            return "";
        }

        @Override
        public void gauge(String name, String help, Number value, String... labels) {
            if (name.equals("etcd_mvcc_db_total_size_in_bytes")) {
                storageBytes = value.longValue();
            } else if (name.equals("etcd_mvcc_db_total_size_in_use_in_bytes")) {
                storageInUseBytes = value.longValue();
            }
        }

        @Override
        public void histogram(String name, String help, Histogram values, String... labels) {
            if (name.equals("etcd_disk_wal_fsync_duration_seconds")) {
                logSyncs = Durations.of(values);
            } else if (name.equals("etcd_disk_backend_commit_duration_seconds")) {
                engineCommits = Durations.of(values);
            }
        }
    }
}
