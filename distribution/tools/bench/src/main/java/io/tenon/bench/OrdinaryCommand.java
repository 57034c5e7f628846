package io.tenon.bench;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.tenon.bench.ClusterUnderTest.Security;
import io.tenon.wire.etcdserverpb.RangeRequest;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.DoubleStream;
import java.util.stream.Stream;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code tenon-bench ordinary}: the latency of members that have just started and get the few requests of a usual cluster. */
@Command(name = "ordinary", description = {
    "Starts new clusters of each server in turn and sends puts and linearizable reads at a given rate; prints latencies, processor time and garbage "
        + "collections, window by window, in Markdown.",
    "",
    "Requests have planned times, from which their latency counts. The generator is slow at first, too: before it measures, it runs the same load on a "
        + "cluster of its own, which is the last --server."})
final class OrdinaryCommand extends Preset {
    /** How long the load goes on beside a restart. */
    private static final int RESTART_SECONDS = 15;
    private static final int KEYS = 1_000;
    private static final long LONGEST_NANOS = 120_000_000_000L;
    private static final int DIGITS = 2;

    @Option(names = "--members", defaultValue = "3", description = "members of a cluster (default: ${DEFAULT-VALUE})")
    private int members;

    @Mixin
    private RequestRate rate;

    @Option(names = "--tls", description = "clients connect with TLS and certificates of their own, as kube-apiserver does")
    private boolean tls;

    @Option(names = "--windows", converter = UnitConverter.Seconds.class, split = ",", defaultValue = "30,30",
            description = "lengths of the measured windows in seconds, one after the other "
            + "(default: ${DEFAULT-VALUE})")
    private List<Integer> windows;

    @Option(names = "--rest", converter = UnitConverter.Seconds.class, defaultValue = "0",
            description = "seconds between a cluster's first answers and the load (default: ${DEFAULT-VALUE})")
    private int restSeconds;

    @Option(names = "--warmup", converter = UnitConverter.Seconds.class, defaultValue = "10",
            description = "seconds of load before the first measurement (default: ${DEFAULT-VALUE})")
    private int warmupSeconds;

    @Option(names = "--restarts", defaultValue = "0", description = "after the windows, kill a follower this many times and measure how long it takes until it "
            + "answers again, while the other members are under load (default: ${DEFAULT-VALUE})")
    private int restarts;

    /** The latencies of a window in nanoseconds, and what the members had used when it began and when it ended. */
    private static final class Window {
        private final Histogram puts = new ConcurrentHistogram(LONGEST_NANOS, DIGITS);
        private final Histogram reads = new ConcurrentHistogram(LONGEST_NANOS, DIGITS);
        private final LongAdder failed = new LongAdder();
        private Usage used = new Usage(0, 0, 0);

        private void record(boolean put, Status status, long nanos) {
            if (status.isOk()) {
                (put ? puts : reads).recordValue(Math.min(nanos, LONGEST_NANOS));
            } else {
                failed.increment();
            }
        }

        /** In the order of the table's columns. */
        private double[] values() {
            DoubleStream millis = Stream.of(puts, reads).flatMapToDouble(nanos -> DoubleStream.of(50, 99, 100).map(at -> nanos.getValueAtPercentile(at) / 1e6));
            return DoubleStream.concat(millis, DoubleStream.of(used.cpuSeconds, used.collections, used.collectionSeconds * 1e3, failed.doubleValue()))
                    .toArray();
        }
    }

    /** Of all members together. */
    private record Usage(double cpuSeconds, double collections, double collectionSeconds) {

        static Usage of(ClusterUnderTest cluster) throws IOException {
            double cpuSeconds = cluster.cpuSeconds();
            double collections = 0;
            double collectionSeconds = 0;
            for (MemberUnderTest member : cluster.members()) {
                Optional<Map<String, Double>> metrics = member.metrics();
                collections += ofCollector(metrics, "count");
                collectionSeconds += ofCollector(metrics, "sum");
            }
            return new Usage(cpuSeconds, collections, collectionSeconds);
        }

        /** Of the JVM or of Go; no number if the server does not tell. */
        private static double ofCollector(Optional<Map<String, Double>> metrics, String figure) {
            return metrics.map(all -> all.getOrDefault("jvm_gc_collection_seconds_" + figure, 0.0) + all.getOrDefault("go_gc_duration_seconds_" + figure, 0.0))
                    .orElse(Double.NaN);
        }

        Usage minus(Usage before) {
            return new Usage(cpuSeconds - before.cpuSeconds, collections - before.collections, collectionSeconds - before.collectionSeconds);
        }
    }

    OrdinaryCommand() {
        super(1);
    }

    @Override
    void run(Runner runner) throws Exception {
        rate.validate();
        windows.forEach(seconds -> requirePositive("--members and --windows", members, seconds));
        require(restarts < 1 || members >= 3, "--restarts needs --members 3 or more: the others must serve while one is down");
        ColumnTable latencies = ColumnTable.rowForEachServer("seconds", ColumnTable.SERVER).spread(1, "put p50 ms", "p99").max(1, "longest")
                .spread(1, "read p50 ms", "p99").max(1, "longest").median(1, "CPU s").median(0, "collections").median(0, "ms in them").median(0, "failed");
        ColumnTable restartTimes = ColumnTable.rowForEachServer(ColumnTable.SERVER).sum("restarts").median(0, "median ms").max(0, "longest");
        if (warmupSeconds > 0) {
            runner.warmGenerator(turn -> measure(turn.start(members, Security.of(tls)), List.of(warmupSeconds)));
        }
        runner.rounds(turn -> {
            ClusterUnderTest cluster = turn.start(members, Security.of(tls));
            List<Window> measured = measure(cluster, windows);
            for (int at = 0, from = 0; at < windows.size(); from += windows.get(at), at++) {
                turn.row(latencies, from + " to " + (from + windows.get(at)), measured.get(at).values());
            }
            for (int kill = 0; kill < restarts; kill++) {
                double millis = restartMillis(cluster);
                turn.row(restartTimes, "", 1, millis, millis);
            }
        });
    }

    private List<Window> measure(ClusterUnderTest cluster, List<Integer> lengths) throws Exception {
        TimeUnit.SECONDS.sleep(restSeconds);
        List<Window> all = lengths.stream().map(_ -> new Window()).toList();
        // Looking at the members must not delay a request.
        try (ExecutorService looking = Executors.newSingleThreadExecutor()) {
            // No scrape competes with the first requests, so the first window also counts the collections of the start.
            List<Future<Usage>> looks = new ArrayList<>(List.of(looking.submit(() -> new Usage(cluster.cpuSeconds(), 0, 0))));
            long fromNanos = System.nanoTime();
            for (int at = 0; at < all.size(); at++) {
                send(cluster.members(), all.get(at), fromNanos, lengths.get(at));
                fromNanos += TimeUnit.SECONDS.toNanos(lengths.get(at));
                looks.add(looking.submit(() -> Usage.of(cluster)));
            }
            for (int at = 0; at < all.size(); at++) {
                all.get(at).used = looks.get(at + 1).get().minus(looks.get(at).get());
            }
        }
        return all;
    }

    private double restartMillis(ClusterUnderTest cluster) throws Exception {
        MemberUnderTest member = cluster.followers().getFirst();
        List<MemberUnderTest> others = cluster.members().stream().filter(other -> other != member).toList();
        try (ExecutorService loading = Executors.newSingleThreadExecutor()) {
            Future<?> load = loading.submit(() -> send(others, new Window(), System.nanoTime(), RESTART_SECONDS));
            member.kill();
            double millis = 1e3 * cluster.relaunchSeconds(member);
            load.get();
            return millis;
        }
    }

    /** Starts the requests of a window at their times, answered or not, spread evenly over the members. */
    private void send(List<MemberUnderTest> targets, Window window, long fromNanos, int seconds) {
        KeySpace keys = new KeySpace(LoadOptions.of(List.of(), "--key-space", Integer.toString(KEYS)));
        ByteString value = KeySpace.value(256, 1);
        for (long number = 0; number < (long) rate.perSecond() * seconds; number++) {
            long plannedNanos = rate.awaitTurn(fromNanos, number);
            boolean put = rate.isPut(number);
            byte[] request = put ? PutCommand.put(keys, value) : RangeRequest.newBuilder().setKey(keys.next()).build().toByteArray();
            MemberUnderTest member = targets.get((int) (number / 2 % targets.size()));
            Connections.call(member.connection().channel(0), put ? PutCommand.PUT : RangeCommand.RANGE, request,
                    (status, _) -> window.record(put, status, System.nanoTime() - plannedNanos));
        }
    }
}
